import { describe, expect, test } from 'vitest'
import { forgetLeader, propose, tick, transferLeader } from '../../../src/etcd/raft/node.ts'
import { RAFT_3_4 } from '../../../src/etcd/raft/version.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import { acknowledge, createLeader, createMember, formatMessages, receive } from './single-node.ts'

function transfer(member: Member, target: number): string[] {
  transferLeader(member.raft, target)
  return formatMessages(member.settle())
}

function settledLeader(options: Parameters<typeof createLeader>[0] = {}): Member {
  const member = createLeader(options)
  acknowledge(member, 3, [2, 3])
  return member
}

// Source: raft.go, MsgTransferLeader.
describe('a leadership transfer', () => {
  test('sends timeout-now immediately to an up-to-date target', () => {
    expect(transfer(settledLeader(), 2)).toEqual(['1>2 timeout-now t2'])
  })

  test('waits for a lagging target to catch up', () => {
    const member = settledLeader()
    propose(member.raft, 'a')
    member.settle()

    expect(transfer(member, 2)).toEqual(['1>2 app t2 2/4 c3'])
    expect(formatMessages(acknowledge(member, 4, [2]))).toContain('1>2 timeout-now t2')
  })

  test('drops proposals while it is in progress', () => {
    const member = settledLeader()
    transfer(member, 2)

    expect(propose(member.raft, 'a')).toBe('proposal-dropped')
    tick(member.raft, 1)
    for (let passed = 1; passed < 10; passed += 1) tick(member.raft, 1)
    expect(propose(member.raft, 'a')).toBeUndefined()
  })

  test('is aborted after one full election timeout', () => {
    const member = settledLeader()
    for (let passed = 0; passed < 9; passed += 1) tick(member.raft, 1)
    transfer(member, 2)
    for (let passed = 0; passed < 9; passed += 1) tick(member.raft, 1)

    expect(propose(member.raft, 'a')).toBe('proposal-dropped')
    tick(member.raft, 1)
    expect(propose(member.raft, 'a')).toBeUndefined()
  })

  test('to the leader itself, a learner or an unknown peer is ignored', () => {
    const member = createLeader({}, { confState: confStateOf([1, 2, 3], [4]) })
    acknowledge(member, 3, [2, 3, 4])

    expect([1, 4, 9].map((target) => transfer(member, target))).toEqual([[], [], []])
    expect(propose(member.raft, 'a')).toBeUndefined()
  })

  test('is restarted for a different target, but not for the same one', () => {
    const member = settledLeader()
    transfer(member, 2)

    expect(transfer(member, 2)).toEqual([])
    expect(transfer(member, 3)).toEqual(['1>3 timeout-now t2'])
  })

  test('requested on a follower is forwarded to the leader with the target as sender', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })

    expect(transfer(member, 3)).toEqual(['3>2 transfer-leader t2'])
  })

  test('requested on a follower without a leader is dropped', () => {
    expect(transfer(createMember(), 3)).toEqual([])
  })

  test('makes the target skip pre-vote and campaign with the CampaignTransfer context', () => {
    const member = createMember({ options: { preVote: true, checkQuorum: true } })
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })

    const sent = receive(member, { kind: 'timeout-now', from: 2, term: 2 })

    expect(formatMessages(sent)).toEqual(['1>2 vote t3 1/2', '1>3 vote t3 1/2'])
    expect(sent.map(({ context }) => context)).toEqual(['CampaignTransfer', 'CampaignTransfer'])
  })

  test('is ignored by a target that is a learner', () => {
    const member = createMember({ id: 4, confState: confStateOf([1, 2, 3], [4]) })

    expect(receive(member, { kind: 'timeout-now', from: 2, term: 2 })).toEqual([])
  })

  test.each([
    ['removed, by aborting', 'remove-node', {}, []],
    ['demoted, by aborting', 'add-learner-node', {}, []],
    [
      'demoted in etcd 3.4, which does not abort the transfer',
      'add-learner-node',
      { version: RAFT_3_4 },
      ['proposal-dropped'],
    ],
  ] as const)('handles a target that is %s', (_, kind, options, expectedErrors) => {
    const cluster = new Cluster({ voters: [1, 2, 3, 4], options })
    cluster.elect(1)
    cluster.isolated.add(2)
    const operations = [{ kind, node: 2 }]
    cluster.proposeConfChange(1, { transition: 'auto', operations, context: '' })
    // The target lags, so the transfer stays pending.
    cluster.input(1, (raft) => transferLeader(raft, 2))
    expect(cluster.propose(1, 'a')).toBe('proposal-dropped')

    cluster.deliverAll()

    const error = cluster.propose(1, 'b')
    expect(error === undefined ? [] : [error]).toEqual(expectedErrors)
  })

  test('completes without any ticks', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.input(2, (raft) => transferLeader(raft, 3))
    cluster.deliverAll()

    expect([1, 2, 3].map((id) => cluster.member(id).softState)).toEqual([
      { leader: 3, role: 'follower' },
      { leader: 3, role: 'follower' },
      { leader: 3, role: 'leader' },
    ])
  })
})

// Source: raft.go, MsgForgetLeader.
describe('forgetLeader', () => {
  test('clears the leader and keeps the term, until the next heartbeat', () => {
    const member = createMember()
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    forgetLeader(member.raft)
    member.settle()

    expect(member.softState).toEqual({ leader: 0, role: 'follower' })
    expect(member.storage.hardState.term).toBe(2)
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    expect(member.softState.leader).toBe(2)
  })

  test('lets a follower grant pre-votes during the leader lease', () => {
    const member = createMember({ options: { checkQuorum: true } })
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    const request = { kind: 'pre-vote', from: 3, term: 3, index: 2, logTerm: 1 } as const

    expect(receive(member, request)).toEqual([])
    forgetLeader(member.raft)
    expect(formatMessages(receive(member, request))).toEqual(['1>3 pre-vote-resp t3'])
  })

  test('is ignored with lease-based reads and on a leader', () => {
    const member = createMember({ options: { checkQuorum: true, readOnly: 'lease-based' } })
    receive(member, { kind: 'heartbeat', from: 2, term: 2 })
    const leader = settledLeader()
    forgetLeader(member.raft)
    forgetLeader(leader.raft)
    member.settle()
    leader.settle()

    expect([member.softState.leader, leader.softState.leader]).toEqual([2, 1])
  })
})
