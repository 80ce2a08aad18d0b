// Bugs of real etcd that the simulator reproduces, and that faults alone can trigger. A run that
// hits one is reported under the bug's name, and is neither a pass nor a new failure.

import type { Violation } from '../../analysis/invariants/invariant.ts'
import type { SimTime } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { REMOVED_TERM } from '../../etcd/goraft/message.ts'
import type { TraceEvent, TraceRecord } from '../../world/runtime/trace-record.ts'
import type { Trace } from '../../world/trace/trace-store.ts'
import type { Assertion, Scenario } from '../scenario/scenario.ts'
import type { ExpectationResult } from './expectation-monitor.ts'

/** A bug in real etcd that faults alone can trigger. */
export interface KnownUpstreamBug {
  /** The identifier of the bug, such as `registered-but-never-started`. */
  readonly name: string
  /** What goes wrong, as a clause without a final full stop. */
  readonly description: string
}

interface Rule extends KnownUpstreamBug {
  readonly isForV3: boolean
  readonly matches: (trace: Trace) => boolean
}

type RecordOf<K> = TraceRecord<Extract<TraceEvent, { readonly kind: K }>>

/** The cast is safe: `Trace.of` yields only events of the given kinds. */
const recordsOf = <K extends TraceEvent['kind']>(trace: Trace, kind: K) =>
  [...trace.of(new Set([kind]))] as RecordOf<K>[]

/**
 * Returns true if discovery rejected an initial member as a duplicate. Machines beyond the cluster
 * size do not count: they are also rejected when they restart, but the cluster does not wait for
 * them.
 */
function hasRejectedMember(trace: Trace): boolean {
  const failures = recordsOf(trace, 'discovery.failed')
  const machinesWith = (reason: string) =>
    failures.flatMap(({ machine, event }) => (event.reason === reason ? [machine] : []))
  const surplus = machinesWith('cluster-full')
  return machinesWith('previously-registered').some((machine) => !surplus.includes(machine))
}

const RULES: readonly Rule[] = [
  {
    // Source: etcd v3.4.23, v2discovery/discovery.go, ErrDuplicateID.
    name: 'registered-but-never-started',
    description:
      'a member that fails between registering for discovery and its first start is rejected as a duplicate from then on',
    isForV3: true,
    matches: hasRejectedMember,
  },
  {
    // Source: etcd v3.4.23, etcdserver/raft.go, startNode and restartNode. Not compared with a run
    // of real etcd.
    name: 'wal-without-members',
    description:
      'a member that loses power between creating its WAL and syncing the first entries restarts without a member list, and waits for a leader that cannot be elected without it',
    isForV3: true,
    matches: hasMemberWithoutLog,
  },
  {
    // Source: etcd-io/raft, doc.go, "Implementation notes", on removing a member from a cluster of
    // two.
    name: 'removed-before-commit-spread',
    description:
      'a removed member stops before the others learn that its removal is committed, and they still need its vote',
    isForV3: true,
    matches: isRemovalUnknownToSurvivors,
  },
  {
    // Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest.
    name: 'told-it-was-removed',
    description:
      'an etcd 0.4 member with no peers yet replies to candidates that they have been removed',
    isForV3: false,
    matches: (trace) =>
      recordsOf(trace, 'raft.term-started').some(({ event }) => event.term === REMOVED_TERM),
  },
  {
    // Source: etcd v0.4.9, discovery/discovery.go, Do.
    name: 'token-state-without-cluster',
    description:
      'the etcd 0.4 machine that creates _state fails before it has bootstrapped, and no machine can do so after it',
    isForV3: false,
    matches: hasStateButNoLeader,
  },
  {
    // Source: etcd v0.4.9, server/join_command.go. Not compared with a run of real etcd 0.4.9.
    name: 'added-but-never-joined',
    description:
      'an etcd 0.4 cluster counts a machine whose join it has committed, although that machine missed the response or lost its log, and so lacks the quorum to accept it again',
    isForV3: false,
    matches: hasMemberThatNeverJoined,
  },
  {
    // Source: etcd v0.4.9, goraft, server.go, snapshotLoop. Not compared with a run of real etcd.
    name: 'stuck-snapshotting',
    description:
      'an etcd 0.4 member that has accepted a snapshot ignores the offer of another one until the next election',
    isForV3: false,
    matches: hasMemberStuckAfterSnapshot,
  },
]

/** Looks for a member that last restarted in term 0, and has not received an entry since. */
function hasMemberWithoutLog(trace: Trace): boolean {
  const appends = recordsOf(trace, 'raft.appended')
  const crashes = recordsOf(trace, 'machine.crashed')
  const elections = recordsOf(trace, 'raft.became-leader')
  return recordsOf(trace, 'cluster.bootstrapped').some(
    ({ machine, seq: bootstrappedSeq, event }) => {
      const restart = recordsOf(trace, 'raft.became-follower').findLast(
        (record) => record.machine === machine && record.event.term === 0,
      )
      return (
        restart !== undefined &&
        crashes.some(
          (crash) =>
            crash.machine === machine && crash.seq > bootstrappedSeq && crash.seq < restart.seq,
        ) &&
        !appends.some((append) => append.machine === machine && append.seq > restart.seq) &&
        !elections.some(
          (election) => election.event.clusterId === event.clusterId && election.seq > restart.seq,
        )
      )
    },
  )
}

/**
 * Looks for a member that has not become a follower since it accepted a snapshot, and that is still
 * behind the leader's latest snapshot.
 */
function hasMemberStuckAfterSnapshot(trace: Trace): boolean {
  const leader = recordsOf(trace, 'raft.became-leader').at(-1)?.event.name
  const newest = recordsOf(trace, 'raft.snapshot-taken').findLast(
    ({ event }) => event.name === leader,
  )
  return recordsOf(trace, 'raft.snapshot-awaited').some(({ seq, event: { name } }) => {
    const hasRecovered = recordsOf(trace, 'raft.became-follower').some(
      (record) => record.seq > seq && record.event.name === name,
    )
    const applied = recordsOf(trace, 'raft.applied').findLast(({ event }) => event.name === name)
    return !hasRecovered && (applied?.event.index ?? 0) < (newest?.event.index ?? 0)
  })
}

function hasStateButNoLeader(trace: Trace): boolean {
  const registered = new Set(recordsOf(trace, 'discovery.registered').map(({ machine }) => machine))
  const hadLeader = recordsOf(trace, 'raft.became-leader').some(({ machine }) =>
    registered.has(machine),
  )
  return !hadLeader && recordsOf(trace, 'discovery.state-found').length > 0
}

/** Looks for a member that last started without a log, and has not joined since. */
function hasMemberThatNeverJoined(trace: Trace): boolean {
  const starts = recordsOf(trace, 'etcd.configured')
  const joins = [
    ...recordsOf(trace, 'cluster.created'),
    ...recordsOf(trace, 'cluster.join-accepted'),
  ]
  return recordsOf(trace, 'member.added').some(({ event: { peerName } }) => {
    const start = starts.findLast(({ event }) => event.name === peerName)
    return (
      start?.event.storedMemberId === '' &&
      !joins.some(({ seq, event }) => event.name === peerName && seq > start.seq)
    )
  })
}

function isRemovalUnknownToSurvivors(trace: Trace): boolean {
  const removals = recordsOf(trace, 'member.removed')
  const removedIds = new Set(removals.map(({ event }) => event.peerId))
  const removedUrls = new Set(
    recordsOf(trace, 'member.added').flatMap(({ event }) =>
      removedIds.has(event.peerId) ? event.peerUrl : [],
    ),
  )
  const removedMachines = new Set(
    recordsOf(trace, 'etcd.configured').flatMap(({ machine, event }) =>
      event.peerUrls.some((url) => removedUrls.has(url)) ? [machine] : [],
    ),
  )
  return [...removedIds].some((id) =>
    removals.every(
      (removal) =>
        removal.event.peerId !== id ||
        removedMachines.has(removal.machine) ||
        mayHaveForgottenRemoval(trace, removal),
    ),
  )
}

/**
 * Returns true if a member may have forgotten a removal that it applied. The commit index is not
 * fsynced, so this happens if the member loses power and has no snapshot that includes the removal.
 */
function mayHaveForgottenRemoval(trace: Trace, { machine, seq }: TraceRecord): boolean {
  const isLater = (record: TraceRecord) => record.machine === machine && record.seq > seq
  const index = recordsOf(trace, 'membership.applied').find(isLater)?.event.index ?? 0
  const snapshots = [
    ...recordsOf(trace, 'raft.snapshot-taken'),
    ...recordsOf(trace, 'raft.snapshot-restored'),
  ]
  return (
    recordsOf(trace, 'machine.crashed').some(isLater) &&
    !snapshots.some((record) => isLater(record) && record.event.index >= index)
  )
}

/** Returns the known upstream bug that explains why a cluster is stuck, if there is one. */
export function explainStuckCluster(
  { etcdVersion }: Scenario,
  trace: Trace,
): KnownUpstreamBug | null {
  const rule = RULES.find(
    ({ isForV3, matches }) => isForV3 === hasV3Api(etcdVersion) && matches(trace),
  )
  return rule === undefined ? null : { name: rule.name, description: rule.description }
}

// Source: etcd-io/raft v3.6.0, raft.go, stepLeader, which answers a ReadIndex at once if the
// configuration has one voter, without asking whether that voter is the leader. Not compared with a
// run of real etcd.
const READ_FROM_REMOVED_LEADER: KnownUpstreamBug = {
  name: 'read-from-removed-leader',
  description:
    'a leader that has removed itself from a cluster of two serves linearizable reads without asking the remaining member',
}

/** Whether a stale read came from a leader that had applied its own removal. */
function isReadFromRemovedLeader(trace: Trace, { invariant, data, at }: Violation): boolean {
  if (invariant !== 'revisions-increase') return false
  const [machine] = data?.machines ?? []
  const lastBefore = <R extends TraceRecord>(records: readonly R[]) =>
    records.findLast((record) => record.machine === machine && record.t <= at)
  const own = lastBefore(recordsOf(trace, 'etcd.configured'))?.event.peerUrls ?? []
  const id = recordsOf(trace, 'member.added').find(({ event }) => own.includes(event.peerUrl))
    ?.event.peerId
  const removal = lastBefore(
    recordsOf(trace, 'member.removed').filter(({ event }) => event.peerId === id),
  )
  const elected = lastBefore(recordsOf(trace, 'raft.became-leader'))?.t ?? -1
  const deposed = lastBefore(recordsOf(trace, 'raft.became-follower'))?.t ?? -1
  return removal !== undefined && elected > deposed
}

// Source: etcd v0.4.9, goraft, server.go, processSnapshotRequest, and log.go, compact. Not compared
// with a run of real etcd.
const SNAPSHOT_FROM_DEPOSED_LEADER: KnownUpstreamBug = {
  name: 'snapshot-from-deposed-leader',
  description:
    'an etcd 0.4 member installs an outdated snapshot from a deposed leader, and then panics or loses data',
}

/**
 * Returns the first time at which a deposed leader sent a snapshot whose index the receiver had
 * already reached, or undefined if that never happened.
 */
function findOutdatedSnapshot(trace: Trace): SimTime | undefined {
  const snapshots = recordsOf(trace, 'raft.snapshot-sent')
  return snapshots.find(({ seq, event: { name, peerId, index } }) => {
    const isEarlier = (record: TraceRecord) => record.seq < seq
    const elections = recordsOf(trace, 'raft.became-leader').filter(isEarlier)
    const own = elections.findLast(({ event }) => event.name === name)?.event
    const isDeposed = elections.some(
      ({ event }) => event.clusterId === own?.clusterId && event.term > own.term,
    )
    const received = [
      ...snapshots.filter(({ event }) => event.peerId === peerId),
      ...recordsOf(trace, 'raft.applied').filter(({ event }) => event.memberId === peerId),
    ]
    return isDeposed && received.some((record) => isEarlier(record) && record.event.index >= index)
  })?.t
}

/** Returns whether an assertion of a fuzz run is about recovering from the faults. */
export const isRecoveryAssertion = (assertion: Assertion): boolean =>
  assertion.kind === 'event' && assertion.pattern.kind === 'workload.finished'

/** The results of a run that are needed to recognize a known upstream bug. */
export interface CheckedRun {
  readonly scenario: Scenario
  readonly trace: Trace
  readonly violations: readonly Violation[]
  readonly expectations: readonly ExpectationResult[]
}

/**
 * Returns the known upstream bug that made a fuzz run fail, or null. The bugs in `RULES` can
 * explain only a cluster that does not recover, never a violated invariant or a panic.
 */
export function findKnownUpstreamBug(run: CheckedRun): KnownUpstreamBug | null {
  const { scenario, trace, violations } = run
  const failed = run.expectations
    .filter(({ holds }) => !holds)
    .flatMap(({ expectation }) => expectation.assertions)
  if (scenario.fuzz === undefined) return null
  if (violations.length === 0 && failed.length === 0) return null
  const outdatedAt = hasV3Api(scenario.etcdVersion) ? undefined : findOutdatedSnapshot(trace)
  if (outdatedAt !== undefined && violations.every(({ at }) => at > outdatedAt)) {
    return SNAPSHOT_FROM_DEPOSED_LEADER
  }
  if (violations.length === 0) {
    return failed.every(isRecoveryAssertion) ? explainStuckCluster(scenario, trace) : null
  }
  const isStaleRead =
    failed.every(({ kind }) => kind === 'linearizable') &&
    violations.every((violation) => isReadFromRemovedLeader(trace, violation))
  return isStaleRead ? READ_FROM_REMOVED_LEADER : null
}
