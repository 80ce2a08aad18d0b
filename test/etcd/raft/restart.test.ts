import { describe, expect, test } from 'vitest'
import { createRaft } from '../../../src/etcd/raft/create.ts'
import { campaign } from '../../../src/etcd/raft/node.ts'
import { hasReady, ready } from '../../../src/etcd/raft/raw-node.ts'
import { Cluster } from './cluster.ts'
import { BASE_RAFT_CONFIG, confStateOf, createStorage, Member } from './member.ts'
import { createMember, entriesOf, formatMessages, receive } from './single-node.ts'

function storageWith(commit: number, terms: readonly number[]) {
  const storage = createStorage(confStateOf([1, 2, 3]))
  storage.append(entriesOf(3, terms))
  storage.setHardState({ term: 5, vote: 2, commit })
  return storage
}

const context = { drawElectionTimeout: (ticks: number) => ticks, observe: undefined }

// Source: raft.go, newRaft.
describe('a restarted member', () => {
  test('keeps its term, vote and commit index', () => {
    const member = createMember({ terms: [2, 2], hardState: { term: 5, vote: 2, commit: 3 } })
    const requestVote = (from: number) =>
      formatMessages(receive(member, { kind: 'vote', from, term: 5, index: 4, logTerm: 2 }))

    expect(requestVote(3)).toEqual(['1>3 vote-resp t5 no 0'])
    expect(requestVote(2)).toEqual(['1>2 vote-resp t5'])
    expect(member.storage.hardState).toEqual({ term: 5, vote: 2, commit: 3 })
  })

  test('returns committed entries again, without a HardState to write', () => {
    const raft = createRaft({ ...BASE_RAFT_CONFIG, id: 1 }, storageWith(4, [2, 2, 2]), context)

    const result = ready(raft)

    expect(result.committedEntries).toEqual(entriesOf(3, [2, 2]))
    expect([result.hardState, result.softState, result.entries]).toEqual([undefined, undefined, []])
    expect(result.mustSync).toBe(false)
  })

  test('skips entries up to config.applied', () => {
    const raft = createRaft(
      { ...BASE_RAFT_CONFIG, id: 1, applied: 3 },
      storageWith(4, [2, 2, 2]),
      context,
    )

    expect(ready(raft).committedEntries).toEqual(entriesOf(4, [2]))
    const done = createRaft(
      { ...BASE_RAFT_CONFIG, id: 1, applied: 4 },
      storageWith(4, [2, 2, 2]),
      context,
    )
    expect(hasReady(done)).toBe(false)
  })

  test('resumes from a snapshot', () => {
    const storage = storageWith(4, [2, 2, 2])
    storage.createSnapshot(4, confStateOf([1, 2, 3, 4]), '0')
    storage.compact(4)
    const member = new Member({ ...BASE_RAFT_CONFIG, id: 1 }, storage)

    expect(hasReady(member.raft)).toBe(false)
    campaign(member.raft)
    expect(formatMessages(member.settle())).toEqual([
      '1>2 vote t6 2/5',
      '1>3 vote t6 2/5',
      '1>4 vote t6 2/5',
    ])
  })

  test('pages through a long committed log without a gap', () => {
    const terms = Array.from({ length: 40 }, () => 2)
    const options = { maxCommittedSizePerReady: 100 }
    const member = new Member({ ...BASE_RAFT_CONFIG, ...options, id: 1 }, storageWith(42, terms))
    member.settle()

    expect(member.applied).toEqual(entriesOf(3, terms))
  })

  test.each([
    ['beyond its log', 6],
    ['before its log', 1],
  ])('fails an assertion on a commit index %s', (_, commit) => {
    const start = () =>
      createRaft({ ...BASE_RAFT_CONFIG, id: 1 }, storageWith(commit, [2, 2, 2]), context)

    expect(start).toThrow('Assertion failed')
  })

  test('restores a joint configuration, including learnersNext', () => {
    const confState = {
      voters: [1, 2, 4],
      votersOutgoing: [1, 2, 3],
      learners: [5],
      learnersNext: [3],
      autoLeave: true,
    }
    const member = createMember({ confState })
    campaign(member.raft)

    expect(formatMessages(member.settle())).toEqual([2, 3, 4].map((id) => `1>${id} vote t2 1/2`))
  })
})

describe('a cluster', () => {
  test('recovers after all its members crash', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.propose(1, 'a')
    cluster.deliverAll()
    cluster.inFlight = []
    for (const id of [1, 2, 3]) cluster.member(id).crash(0)
    for (const id of [1, 2, 3]) {
      cluster.member(id).restart()
      cluster.settle(id)
    }
    cluster.elect(2)
    cluster.propose(2, 'b')
    cluster.deliverAll()

    const states = [1, 2, 3].map((id) => cluster.member(id).digest)
    expect(new Set(states).size).toBe(1)
    expect(cluster.member(2).applied.at(-1)?.data).toBe('b')
    expect(cluster.checker.violations).toEqual([])
  })
})
