// The known upstream bugs that violate an invariant or make etcd panic.

import { hasV3Api } from '../../../base/version.ts'
import { profileOf } from '../../../etcd/server/profile.ts'
import type { FailureFacts } from '../failure.ts'
import { type RecordOf, recordsOf } from '../run-view.ts'
import type { Simulation } from '../simulation.ts'
import { between, type KnownBugRule } from './rule.ts'

export const UNSAFE_RULES: readonly KnownBugRule[] = [
  {
    name: 'txn-read-splits-members',
    affects: (etcdVersion) =>
      hasV3Api(etcdVersion) && !profileOf({ etcdVersion }).appliesTxnReadsEverywhere,
    explains: isSplitByTxnRead,
  },
  {
    name: 'snapshot-from-deposed-leader',
    affects: (version) => version === '0.4',
    explains: isDamageByOutdatedSnapshot,
    findVictims: (run) =>
      listOutdatedSnapshots(run).flatMap(({ seq, event: { peerMachine } }) =>
        recordsOf(run, 'raft.became-follower', peerMachine).some(between(seq)) ? [] : peerMachine,
      ),
  },
]

/** The invariants that compare the keys and revisions of different members. */
const COMPARING_INVARIANTS = ['state-machine-safety', 'revisions-increase', 'kv-matches-model']

/**
 * The stores first differ at an entry whose reads a member skipped. Later comparisons between the
 * members then fail too.
 */
function isSplitByTxnRead(run: Simulation, { name, data, at }: FailureFacts): boolean {
  const split = run.violations().find(({ invariant }) => invariant === 'state-machine-safety')
  // `kv-matches-model` also checks each member alone; it names a revision when it compares hashes.
  const isComparison =
    COMPARING_INVARIANTS.includes(name) &&
    (name !== 'kv-matches-model' || data?.revision !== undefined)
  return (
    isComparison &&
    recordsOf(run, 'kv.reads-skipped').some(
      ({ t, event }) => t <= at && event.index === split?.data?.index,
    )
  )
}

/**
 * Returns the snapshots that a deposed leader sent to a member that had already reached their index.
 *
 * Source: etcd v0.4.9, goraft, server.go, processSnapshotRequest, and log.go, compact. Not compared
 * with a run of real etcd.
 */
function listOutdatedSnapshots(run: Simulation): readonly RecordOf<'raft.snapshot-sent'>[] {
  const snapshots = recordsOf(run, 'raft.snapshot-sent')
  return snapshots.filter(({ machine, seq, event: { peerMachine, index } }) => {
    const elections = recordsOf(run, 'raft.became-leader').filter(between(0, seq))
    const own = elections.findLast((election) => election.machine === machine)?.event
    const isDeposed = elections.some(
      ({ event }) => event.clusterId === own?.clusterId && event.term > own.term,
    )
    const received = [
      ...snapshots.filter(({ event }) => event.peerMachine === peerMachine),
      ...recordsOf(run, 'raft.applied', peerMachine),
    ]
    return isDeposed && received.some((record) => record.seq < seq && record.event.index >= index)
  })
}

/** The invariants that a member violates when its log and store go back to an earlier index. */
const ROLLBACK_INVARIANTS = ['committed-entries-durable', 'indexes-increase', 'v2-watch-reliable']

/**
 * Returns true if a member failed because it received an outdated snapshot: it either panicked, or
 * rolled its state back to that snapshot.
 */
function isDamageByOutdatedSnapshot(run: Simulation, failure: FailureFacts): boolean {
  const { kind, name, data, at, expectation, signature } = failure
  const snapshots = listOutdatedSnapshots(run)
  const hasReceived = (machine: string | null, by: number): boolean =>
    snapshots.some(({ t, event }) => event.peerMachine === machine && t <= by)
  if (kind === 'invariant') {
    const machines = data?.machines ?? []
    return ROLLBACK_INVARIANTS.includes(name) && machines.some((one) => hasReceived(one, at))
  }
  const forbidsPanic = expectation?.assertions.every(
    (one) => one.kind === 'event' && one.pattern.kind === 'process.exited' && one.count === 0,
  )
  if (forbidsPanic !== true && signature !== 'system exit 2') return false
  const panics = recordsOf(run, 'etcd.failed').filter(({ event }) => /^panic/.test(event.error))
  return (
    panics.length > 0 &&
    panics.every(
      ({ machine, t, event }) => event.error.includes('slice bounds') && hasReceived(machine, t),
    )
  )
}
