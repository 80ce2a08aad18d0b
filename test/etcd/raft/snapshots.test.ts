import { describe, expect, test } from 'vitest'
import type { Snapshot } from '../../../src/etcd/raft/message.ts'
import {
  campaign,
  propose,
  reportSnapshot,
  reportUnreachable,
  tick,
} from '../../../src/etcd/raft/node.ts'
import { Cluster } from './cluster.ts'
import { confStateOf, type Member } from './member.ts'
import {
  acknowledge,
  createLeader,
  createMember,
  entriesOf,
  formatMessages,
  receive,
  stepOnly,
} from './single-node.ts'

function snapshotAt(index: number, term: number, confState = confStateOf([1, 2, 3])): Snapshot {
  return { index, term, confState, data: '7' }
}

/**
 * Returns a leader whose log starts at index 6. Peer 2 is up to date, and peer 3 has not responded
 * since the election.
 */
function compactedLeader(options: Parameters<typeof createLeader>[0] = {}): Member {
  const member = createLeader(options)
  propose(member.raft, 'a')
  propose(member.raft, 'b')
  member.settle()
  acknowledge(member, 5, [2])
  member.compact(0)
  return member
}

const rejection = { kind: 'app-resp', from: 3, term: 2, index: 2, isRejected: true } as const

// Source: raft.go, maybeSendSnapshot.
describe('a leader', () => {
  test('sends a snapshot to an active peer that needs compacted entries', () => {
    const member = compactedLeader()

    const sent = receive(member, { ...rejection, rejectHint: 0 })

    expect(formatMessages(sent)).toEqual(['1>3 snap t2 s2/5'])
  })

  test('does not send a snapshot to a peer that is not recently active', () => {
    const member = createLeader({ checkQuorum: true })
    acknowledge(member, 3, [2, 3])
    propose(member.raft, 'a')
    member.settle()
    acknowledge(member, 4, [2])
    member.compact(0)
    for (let passed = 0; passed < 10; passed += 1) tick(member.raft, 1)
    member.settle()
    reportUnreachable(member.raft, 3)
    propose(member.raft, 'b')

    expect(formatMessages(member.settle())).toEqual(['1>2 app t2 2/4 [2/5] c4'])
    expect(member.eventsOfKind('snapshot-held-back')).not.toEqual([])
    const sent = receive(member, { kind: 'heartbeat-resp', from: 3, term: 2 })
    expect(formatMessages(sent)).toEqual(['1>3 snap t2 s2/4'])
  })

  test('retries later if the snapshot is temporarily unavailable', () => {
    const member = compactedLeader()
    member.isSnapshotAvailable = false

    expect(receive(member, { ...rejection, rejectHint: 0 })).toEqual([])
    member.isSnapshotAvailable = true
    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 3, term: 2 }))).toEqual([
      '1>3 snap t2 s2/5',
    ])
  })

  test('pauses replication to a peer while its snapshot is in flight', () => {
    const member = compactedLeader()
    receive(member, { ...rejection, rejectHint: 0 })
    propose(member.raft, 'c')

    expect(formatMessages(member.settle())).toEqual(['1>2 app t2 2/5 [2/6] c5'])
    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 3, term: 2 }))).toEqual(
      [],
    )
  })

  test('resumes appends after a delivered snapshot on the next heartbeat response', () => {
    const member = compactedLeader()
    receive(member, { ...rejection, rejectHint: 0 })
    propose(member.raft, 'c')
    member.settle()

    reportSnapshot(member.raft, 3, 'finished')
    propose(member.raft, 'd')
    expect(formatMessages(member.settle())).toEqual(['1>2 app t2 2/6 [2/7] c5'])
    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 3, term: 2 }))).toEqual([
      '1>3 app t2 2/5 [2/6 2/7] c5',
    ])
  })

  test('resends a failed snapshot on the next heartbeat response', () => {
    const member = compactedLeader()
    receive(member, { ...rejection, rejectHint: 0 })

    reportSnapshot(member.raft, 3, 'failed')
    propose(member.raft, 'c')
    expect(formatMessages(member.settle())).toEqual(['1>2 app t2 2/5 [2/6] c5'])
    expect(formatMessages(receive(member, { kind: 'heartbeat-resp', from: 3, term: 2 }))).toEqual([
      '1>3 snap t2 s2/5',
    ])
  })

  test('ignores a snapshot report for a peer with no snapshot in flight', () => {
    const member = compactedLeader()
    propose(member.raft, 'c')
    member.settle()

    reportSnapshot(member.raft, 2, 'failed')
    propose(member.raft, 'd')

    expect(formatMessages(member.settle())).toContain('1>2 app t2 2/6 [2/7] c5')
  })

  test('resumes replication once the peer acknowledges the snapshot index', () => {
    const member = compactedLeader()
    receive(member, { ...rejection, rejectHint: 0 })
    propose(member.raft, 'c')
    member.settle()

    expect(formatMessages(acknowledge(member, 5, [3]))).toEqual(['1>3 app t2 2/5 [2/6] c5'])
  })

  test('keeps waiting if the peer acknowledges an index below the snapshot', () => {
    const member = compactedLeader()
    receive(member, { ...rejection, rejectHint: 0 })

    expect(acknowledge(member, 3, [3])).toEqual([])
  })
})

// Source: raft.go, restore.
describe('a follower', () => {
  const snap = { kind: 'snap', from: 2, term: 2 } as const

  test('restores its log and configuration from a snapshot', () => {
    const member = createMember({ terms: [1, 1] })
    const confState = confStateOf([1, 2, 4], [3])

    const sent = receive(member, { ...snap, snapshot: snapshotAt(9, 2, confState) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/9'])
    expect([member.storage.firstIndex, member.storage.lastIndex]).toEqual([10, 9])
    expect(member.storage.hardState).toEqual({ term: 2, vote: 0, commit: 9 })
    campaign(member.raft)
    expect(formatMessages(member.settle())).toEqual(['1>2 vote t3 2/9', '1>4 vote t3 2/9'])
  })

  test('responds to a stale snapshot with its commit index', () => {
    const member = createMember({ terms: [1, 1], hardState: { term: 1, vote: 0, commit: 4 } })

    const sent = receive(member, { ...snap, snapshot: snapshotAt(3, 1) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/4'])
    expect(member.storage.firstIndex).toBe(3)
  })

  test('only advances its commit index if its log contains the last entry of the snapshot', () => {
    const member = createMember({ terms: [1, 1, 1] })

    const sent = receive(member, { ...snap, snapshot: snapshotAt(4, 1) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/4'])
    expect([member.storage.firstIndex, member.storage.lastIndex]).toEqual([3, 5])
    expect(member.storage.hardState.commit).toBe(4)
  })

  test('ignores a snapshot whose configuration does not include it', () => {
    const member = createMember()

    const sent = receive(member, { ...snap, snapshot: snapshotAt(9, 2, confStateOf([2, 3])) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/2'])
    expect(member.eventsOfKind('snapshot-without-self')).toHaveLength(1)
  })

  test.each([
    ['a learner', confStateOf([2, 3], [1])],
    ['an outgoing voter', { ...confStateOf([2, 3]), votersOutgoing: [1, 2] }],
  ])('accepts a snapshot that lists it as %s', (_, confState) => {
    const member = createMember()

    const sent = receive(member, { ...snap, snapshot: snapshotAt(9, 2, confState) })

    expect(formatMessages(sent)).toEqual(['1>2 app-resp t2 0/9'])
    expect(member.confState).toEqual(confState)
  })

  test('neither applies entries nor campaigns until the snapshot is written', () => {
    const member = createMember({ options: { asyncStorageWrites: true } })
    stepOnly(member, { ...snap, snapshot: snapshotAt(9, 2) })
    const entries = entriesOf(10, [2])
    stepOnly(member, { kind: 'app', from: 2, term: 2, index: 9, logTerm: 2, entries, commit: 10 })
    member.handleReady()

    campaign(member.raft)
    expect(member.eventsOfKind('unpromotable')).toHaveLength(1)
    expect(member.applyWork).toEqual([])
    member.settle()
    expect(member.appliedIndex).toBe(10)
    campaign(member.raft)
    expect(member.settle()).toHaveLength(2)
  })
})

describe('a member that fell behind', () => {
  test('catches up from a snapshot and reaches the same state as the leader', () => {
    const cluster = new Cluster({ voters: [1, 2, 3] })
    cluster.elect(1)
    cluster.isolated.add(3)
    for (const data of ['a', 'b', 'c']) {
      cluster.propose(1, data)
      cluster.deliverAll()
    }
    cluster.member(1).compact(0)
    cluster.isolated.clear()
    cluster.propose(1, 'd')
    cluster.deliverAll()
    cluster.run(3)

    const [leader, follower] = [cluster.member(1), cluster.member(3)]
    expect(follower.applied.map(({ data }) => data)).not.toContain('b')
    expect([follower.appliedIndex, follower.digest]).toEqual([leader.appliedIndex, leader.digest])
    expect(cluster.checker.violations).toEqual([])
  })
})
