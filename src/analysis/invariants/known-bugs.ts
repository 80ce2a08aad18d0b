// Bugs of real etcd that the simulator reproduces. Each is recognized by its cause, in one of two
// places:
//
// - An invariant that sees the cause itself, and the version profile of the member, reports a
//   violation with `knownBug`. The `Checker` keeps it as an exemption, which does not fail the run.
// - A rule in harness/verdict/known-bugs/ finds the cause in the trace of a run that has failed.
//
// Each bug has a scenario in scenarios/upstream/, and a row in docs/reference/known-bugs.md.

import { type Cause, describeCause } from './cause.ts'

/** What goes wrong in each known upstream bug, as a clause without a final full stop. */
export const KNOWN_BUGS = {
  'registered-but-never-started':
    'a member that fails between registering for discovery and its first start is rejected as a duplicate from then on',
  'discovery-watch-compacted':
    'a member that waits in v3 discovery and reconnects after the service has compacted its history watches a compacted revision for ever, and sees no more registrations',
  'discovery-watch-without-leader':
    'the watch of a member that waits in v3 discovery does not require a leader, so it stays on a host of the service that is cut off from the others, and sees no more registrations',
  'wal-without-members':
    'a member that fails between creating its WAL and syncing the first entries restarts without a member list, and waits for a leader that cannot be elected without it',
  'joiners-wait-for-each-other':
    'members that join at the same moment ask each other for their version without a timeout, and none answers before it has an answer itself',
  'join-waits-for-frozen-peer':
    'a joining member asks its peers for their version without a timeout, and does not start while one of them stays silent',
  'shutdown-waits-for-frozen-peer':
    'a leader asks its peers for their version without a timeout, and if one stays silent, it can no longer exit after a signal or its removal',
  'writes-refused-after-snapshot':
    'after a snapshot that skips over 5,000 entries, a member rejects writes with `too many requests` until it applies another entry',
  'joiner-of-idle-cluster':
    'a starting member whose snapshot skips over 5,000 entries rejects its own publication with `too many requests`, and serves no client until it applies another entry',
  'proxy-cannot-restart':
    'a surplus machine that falls back to a proxy keeps its member directory, and refuses to start again with both directories (etcd issue 3827)',
  'removed-before-commit-spread':
    'a removed member stops before the others learn that its removal is committed, and they still need its vote',
  'forced-start-undone':
    'a member that restarts between --force-new-cluster and its first election needs the votes of the removed members again',
  'read-from-removed-leader':
    'a leader that has removed itself from a cluster of two serves linearizable reads without asking the remaining member',
  'read-index-retry':
    'a retried ReadIndex has the same request ID, so a late heartbeat response to its first attempt confirms newer reads, which can be stale (etcd issue 20418)',
  'read-before-first-commit':
    'a new leader that is the only voter serves linearizable reads before it has committed an entry of its own term, although its commit index may be outdated',
  'transfer-before-change-applied':
    'the target of a leadership transfer campaigns although it has not applied a committed membership change, and so counts the votes of outdated voters',
  'leader-commits-with-old-voters':
    'a leader that lags in applying tells Raft that a queued membership change is applied, so it accepts another change or campaigns, and still counts its old voters',
  'change-applied-after-snapshot':
    'a member that lags in applying gives Raft an old membership change after Raft has restored a newer snapshot, and keeps the wrong voters (suspected in etcd issue 11510)',
  'queued-revokes-outlive-leader':
    'a leader revokes 16 expired leases at a time, and goes on with the others after it was deposed, although its successor has renewed them',
  'watch-misses-compacted-deletion':
    'a watcher does not receive a deletion at exactly the compacted revision (etcd issue 18089)',
  'progress-overtakes-events':
    'a progress request is answered although a watcher on the stream has not caught up (etcd issues 15220 and 15237)',
  'progress-before-start-revision':
    'a watcher whose start revision is in the future is notified of progress to an earlier revision (etcd issue 20221)',
  'lock-without-lease':
    'a waiter whose key was deleted, as when its lease expired, still gets the lock (etcd issue 11456)',
  'update-unlists-learner':
    'after `member update` a learner is listed as a voter and cannot be promoted, although Raft still gives it no vote (etcd PR 21736)',
  'nested-txn-unchecked': 'permissions are not checked inside a nested transaction',
  'alarm-disables-auth': 'the permissions of writes are not checked during an alarm',
  'open-watch-unchecked': 'a watch from a key onwards needs permission only for that key',
  'watch-restarts-after-snapshot':
    'when its member receives a snapshot, a watcher goes back to the revision at which it last caught up (etcd issue 15271)',
  'watch-forgets-start-revision':
    'when its member receives a snapshot, a watcher whose start revision is in the future gets earlier events (etcd issue 20221)',
  'stalled-leader-keeps-leases':
    'a deposed leader that has not handled its step-down yet, as after a disk stall or a pause, still renews and revokes leases (etcd issue 15247)',
  'resumed-leader-revokes-lease':
    'a leader that was deposed during a pause finds a lease expired by its own clock, and forwards the revocation to the new leader, which has renewed that lease',
  'forced-cluster-keeps-learner':
    '--force-new-cluster does not remove a learner that is in the snapshot (etcd issue 20893)',
  'forced-start-splits-members':
    '--force-new-cluster after a crash discards writes from the log that the database has, so members that join never get them (etcd issue 14009)',
  'forced-start-with-db-ahead':
    '--force-new-cluster on a member whose database is ahead of its WAL panics, and leaves a gap in the WAL that makes every later start fail',
  'abandoned-snapshot-returns':
    'a member that fails while it saves a received snapshot, and is then forced into a new cluster, later restarts from that snapshot and counts the removed members again',
  'overwritten-entries-return':
    'a restart brings back overwritten entries above the snapshot, so the member votes for a candidate that lacks committed writes (etcd issue 22442)',
  'interrupted-restore':
    'a member starts from an incomplete restore, and lacks its members or skips the entries up to the index of the backup',
  'snapshot-records-out-of-order':
    'a member that finishes its own snapshot after it has received a newer one restarts from the older, and cannot read its WAL',
  'first-start-with-db-ahead':
    'a member that fails at its first start, when only its database lists it, leads with a log that never adds it, so a member that joins commits alone',
  'txn-read-splits-members':
    'a transaction with a compacted, future or forbidden read fails on the member that answers it, while the others apply its writes (etcd issue 18667)',
  'told-it-was-removed':
    'an etcd 0.4 member that has not yet learned of a candidate replies that the candidate has been removed',
  'removed-member-hangs':
    'an etcd 0.4 member that has registered for discovery hangs after its removal, instead of becoming a standby that could join again',
  'standby-without-cluster':
    'an etcd 0.4 standby whose first request for the member list fails forgets its peers, and never finds the cluster again',
  'token-state-without-cluster':
    'the etcd 0.4 machine that creates _state fails before it has bootstrapped, and no machine can do so after it',
  'added-but-never-joined':
    'an etcd 0.4 cluster counts a machine whose join it has committed, although that machine missed the response or lost its log, and so lacks the quorum to accept it again',
  'stuck-snapshotting':
    'an etcd 0.4 member that has accepted a snapshot ignores the offer of another one until the next election. It does not campaign either, so the leader is not replaced if all followers joined by a snapshot',
  'logs-block-election':
    'an etcd 0.4 member refuses its vote to a candidate whose log is newer but shorter than its own, so a majority can run without electing a leader',
  'snapshot-from-deposed-leader':
    'an etcd 0.4 member installs the snapshot of a deposed leader, or goes back to the term of a snapshot and follows such a leader or votes twice, so that members panic, lose data or commit different entries',
  'vote-lost-by-restart':
    'an etcd 0.4 member stores neither its term nor its vote, so after a restart it can elect a second leader of a term or follow a deposed one',
  'snapshot-drops-pending-write':
    'a deposed etcd 0.4 leader that installs a snapshot never answers the writes whose entries the snapshot replaces, and if one was its SYNC, it expires no key when it leads again',
  'snapshot-installed-again':
    'an etcd 0.4 member that the leader adds again, as after a removal, panics if the snapshot of that leader is older than its own',
  'restart-forgets-commits':
    'an etcd 0.4 member that starts from a snapshot forgets the changes of members that it has committed since, so a minority can elect a leader and commit, or a majority can fail to elect one',
} as const

/** The name of a known upstream bug, as in docs/reference/known-bugs.md. */
export type KnownBugName = keyof typeof KNOWN_BUGS

/** A known upstream bug that has occurred in a run. Plain JSON data. */
export interface KnownBug {
  /** The name under which docs/reference/known-bugs.md lists the bug. */
  readonly name: KnownBugName
  /** The step or event that set it off. */
  readonly cause: Cause
}

/**
 * Returns full sentences that name and describe a known upstream bug, and give its cause in the run.
 * @param opening The words before the name. Default: those for a bug that explains the outcome.
 */
export const describeKnownBug = ({ name, cause }: KnownBug, opening = 'This is'): string =>
  `${opening} the known upstream bug ${name}: ${KNOWN_BUGS[name]}. ${describeCause(cause)}`
