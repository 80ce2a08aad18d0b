import { describe, expect, test } from 'vitest'
import { campaign, tick, transferLeader } from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import { createLeader, createMember, formatMessages, receive } from './single-node.ts'

const OPTIONS = { checkQuorum: true }

function advanceTicks(member: Member, ticks: number): string[] {
  for (let passed = 0; passed < ticks; passed += 1) tick(member.raft, 1)
  return formatMessages(member.settle())
}

// Source: raft.go, MsgCheckQuorum.
describe('a leader with checkQuorum', () => {
  test('steps down, keeping its term, after an election timeout without responses', () => {
    const member = createLeader(OPTIONS)
    receive(member, { kind: 'app-resp', from: 2, term: 2, index: 3 })

    advanceTicks(member, 10)
    expect(member.isLeader()).toBe(true)
    advanceTicks(member, 9)
    expect(member.isLeader()).toBe(true)
    advanceTicks(member, 1)
    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState.term).toBe(2)
    expect(member.eventsOfKind('quorum-inactive')).toHaveLength(1)
  })

  test.each(['app-resp', 'heartbeat-resp'] as const)(
    'counts a peer as active after its %s',
    (kind) => {
      const member = createLeader(OPTIONS)

      for (let round = 0; round < 5; round += 1) {
        receive(member, { kind, from: 3, term: 2, index: 3 })
        advanceTicks(member, 10)
      }

      expect(member.isLeader()).toBe(true)
    },
  )

  test('does not count learners toward the quorum', () => {
    const member = createLeader(OPTIONS, { confState: confStateOf([1, 2, 3], [4, 5]) })
    advanceTicks(member, 10)

    for (const from of [4, 5]) receive(member, { kind: 'heartbeat-resp', from, term: 2 })
    advanceTicks(member, 10)

    expect(member.isLeader()).toBe(false)
  })

  test('needs a quorum in both halves of a joint configuration', () => {
    const confState = { ...confStateOf([1, 2, 3]), votersOutgoing: [1, 4, 5] }
    const member = createMember({ confState, options: OPTIONS })
    campaign(member.raft)
    member.settle()
    for (const from of [2, 4]) receive(member, { kind: 'vote-resp', from, term: 2 })
    expect(member.isLeader()).toBe(true)
    advanceTicks(member, 1)

    for (const from of [2, 3]) receive(member, { kind: 'heartbeat-resp', from, term: 2 })
    advanceTicks(member, 20)

    expect(member.isLeader()).toBe(false)
  })

  test('does not step down when checkQuorum is off', () => {
    const member = createLeader()

    advanceTicks(member, 100)

    expect(member.isLeader()).toBe(true)
  })
})

// Source: raft.go, Step.
describe('the leader lease', () => {
  const last = { index: 2, logTerm: 1 }
  /** Returns a follower whose randomized election timeout is much longer than the lease. */
  function follower(): Member {
    const member = createMember({ options: OPTIONS })
    member.timeouts.push(19, 19, 19)
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    return member
  }

  test.each(['vote', 'pre-vote'] as const)(
    'makes a follower ignore a %s request and its higher term',
    (kind) => {
      const member = follower()
      advanceTicks(member, 9)

      expect(receive(member, { kind, from: 3, term: 7, ...last })).toEqual([])
      expect(member.storage.hardState.term).toBe(2)
      expect(member.softState.leader).toBe(2)
    },
  )

  test('lasts electionTicks, not the randomized election timeout', () => {
    const member = follower()
    advanceTicks(member, 10)

    expect(formatMessages(receive(member, { kind: 'vote', from: 3, term: 7, ...last }))).toEqual([
      '1>3 vote-resp t7',
    ])
  })

  test('does not block a leadership transfer', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], options: { ...OPTIONS, preVote: true } })
    cluster.elect(1)
    cluster.run(2)

    cluster.input(1, (raft) => transferLeader(raft, 2))
    cluster.deliverAll()

    expect(cluster.member(2).isLeader()).toBe(true)
  })

  test('does not apply without a leader', () => {
    const member = createMember({ options: OPTIONS })

    expect(formatMessages(receive(member, { kind: 'vote', from: 3, term: 7, ...last }))).toEqual([
      '1>3 vote-resp t7',
    ])
  })

  test('makes the leader ignore vote requests too', () => {
    const member = createLeader(OPTIONS)

    expect(receive(member, { kind: 'vote', from: 3, term: 7, index: 9, logTerm: 6 })).toEqual([])
    expect(member.isLeader()).toBe(true)
  })

  test('does not apply when checkQuorum is off', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })

    expect(formatMessages(receive(member, { kind: 'vote', from: 3, term: 7, ...last }))).toEqual([
      '1>3 vote-resp t7',
    ])
  })
})

describe('with checkQuorum', () => {
  test('a candidate with a higher term rejoins by forcing the leader to step down', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], options: OPTIONS })
    cluster.elect(1)
    cluster.isolated.add(3)
    cluster.run(5)
    for (let round = 0; round < 3; round += 1) cluster.input(3, campaign)
    cluster.deliverAll()
    cluster.isolated.clear()
    const stuck = cluster.member(3).storage.hardState.term

    cluster.run(60)

    const terms = [1, 2, 3].map((id) => cluster.member(id).storage.hardState.term)
    expect(new Set(terms).size).toBe(1)
    expect(terms[0]).toBeGreaterThanOrEqual(stuck)
    expect([1, 2, 3].filter((id) => cluster.member(id).isLeader())).toHaveLength(1)
  })

  test('a partitioned leader steps down and the majority elects a new one', () => {
    const cluster = new Cluster({ voters: [1, 2, 3], options: { ...OPTIONS, preVote: true } })
    cluster.elect(1)
    cluster.isolated.add(1)

    cluster.run(40)

    expect([1, 2, 3].map((id) => cluster.member(id).isLeader())).toEqual([false, true, false])
  })
})
