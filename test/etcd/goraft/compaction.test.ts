import { expect, test } from 'vitest'
import { isSnapshotDue, takeSnapshot } from '../../../src/etcd/goraft/compaction.ts'
import { entriesAfter } from '../../../src/etcd/goraft/log.ts'
import { restoreRaft } from '../../../src/etcd/goraft/raft.ts'
import { applyAll, command, EMPTY_DISK, feed, memberOf, settings } from './cluster.ts'

function leaderWith(commandCount: number) {
  const raft = memberOf('m1', ['m1'])
  feed(raft, { kind: 'election-due' })
  for (let count = 0; count < commandCount; count += 1) {
    feed(raft, { kind: 'propose', command: command('a'), requestId: 0 })
  }
  applyAll(raft, 0, () => {})
  return raft
}

test('a snapshot is due once the entries committed since the last one exceed the threshold', () => {
  const raft = leaderWith(99)

  expect([isSnapshotDue(raft, 100), isSnapshotDue(raft, 101)]).toEqual([true, false])
  takeSnapshot(raft)
  expect(isSnapshotDue(raft, 0)).toBe(false)
})

test('compaction retains the last 200 entries', () => {
  const raft = leaderWith(1000)

  expect(takeSnapshot(raft)).toEqual({
    index: 1002,
    term: 1,
    eventCount: 1002,
    startIndex: 802,
  })
  expect([raft.log.startIndex, raft.log.lastIndex]).toEqual([802, 1002])
})

test('a short log is not compacted', () => {
  expect(takeSnapshot(leaderWith(50))).toMatchObject({ index: 52, startIndex: 0 })
})

test('the leader offers a snapshot to a peer that needs compacted entries', () => {
  const raft = leaderWith(1000)
  takeSnapshot(raft)
  const joined = command('etcd:join', 'm2')
  feed(raft, { kind: 'propose', command: joined, requestId: 0 })
  applyAll(raft, 0, () => {})

  const effects = feed(raft, { kind: 'heartbeat-due', peer: 'm2' })

  expect(effects.at(-1)).toEqual({ kind: 'offer-snapshot', peer: 'm2', attempt: 1 })
})

test('a restart begins the log at the snapshot, and forgets the later commits', () => {
  const former = leaderWith(300)
  const snapshot = takeSnapshot(former)
  const entries = entriesAfter(former.log, snapshot.startIndex, 1000)
  feed(former, { kind: 'propose', command: command('b'), requestId: 0 })

  const raft = restoreRaft(settings('m1'), {
    ...EMPTY_DISK,
    entries: [...entries, { index: 303, term: 1, command: command('b') }],
    snapshotIndex: 302,
    snapshotTerm: 1,
    commitIndex: 303,
  })
  const applied: number[] = []
  applyAll(raft, 0, (entry) => applied.push(entry.index))

  expect(applied).toEqual([])
  expect(raft).toMatchObject({
    term: 1,
    commitIndex: 302,
    log: { startIndex: 302, lastIndex: 303 },
  })
})

test('installing a snapshot drops the pending proposals that it covers', () => {
  const raft = memberOf('m1', ['m1', 'm2', 'm3'])
  feed(raft, { kind: 'election-due' })
  raft.proposals.push({ index: 3, requestId: 7 }, { index: 9, requestId: 8 })
  raft.state = 'snapshotting'

  const message = { leaderName: 'm2', lastIndex: 5, lastTerm: 2, members: [], state: {} }
  feed(raft, { kind: 'snapshot-recovery', requestId: 1, message })

  expect(raft.proposals).toEqual([{ index: 9, requestId: 8 }])
})

test('installing a snapshot replaces the peers, so a member that missed a removal drops that peer', () => {
  const raft = memberOf('m1', ['m1', 'm2', 'm3'])
  raft.state = 'snapshotting'

  const members = ['m1', 'm2', 'm4']
  const message = { leaderName: 'm2', lastIndex: 5, lastTerm: 2, members, state: {} }
  feed(raft, { kind: 'snapshot-recovery', requestId: 1, message })

  expect([...raft.peers.keys()]).toEqual(['m2', 'm4'])
})
