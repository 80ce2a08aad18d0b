// The known upstream bugs that violate an invariant, or make etcd panic or exit. Each `find`
// function returns the event that has set off its bug, if the failure follows from it.

import { capabilitiesOf, hasV3Api } from '../../../base/version.ts'
import { profileOf } from '../../../etcd/server/profile.ts'
import { isEtcd, PANIC_CODE } from '../../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { bindAlias } from '../../engine/assertions/bind-machines.ts'
import { matchesEvent } from '../../engine/assertions/history.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { listForcedStarts, type RecordOf, type RunView, recordsOf } from '../../engine/run-view.ts'
import { deadlineOf, isHistoryAssertion, isNegative } from '../../scenario/timing.ts'
import {
  between,
  comparesMembers,
  hasForked,
  isEtcd04,
  type KnownBugRule,
  toVictim,
  type Victim,
} from './rule.ts'

export const UNSAFE_RULES: readonly KnownBugRule[] = [
  {
    name: 'txn-read-splits-members',
    affects: (etcdVersion) =>
      hasV3Api(etcdVersion) && !profileOf({ etcdVersion }).appliesTxnReadsEverywhere,
    explain: findSkippedReads,
  },
  {
    name: 'proxy-cannot-restart',
    affects: (version) => capabilitiesOf(version).hasProxy,
    explain: findFallbackToProxy,
  },
  {
    name: 'forced-cluster-keeps-learner',
    affects: (etcdVersion) =>
      hasV3Api(etcdVersion) && !profileOf({ etcdVersion }).forcesOutLearners,
    explain: findLearnerBeforeForce,
  },
  {
    name: 'snapshot-from-deposed-leader',
    affects: isEtcd04,
    explain(run, failure) {
      const forks = listLogForks(run, listSnapshotInstalls(run))
      return findCauseOfDamage(run, failure, forks, listOutdatedSnapshots(run))
    },
    findVictims: findMembersDamagedBySnapshot,
  },
  {
    name: 'vote-lost-by-restart',
    affects: isEtcd04,
    explain: (run, failure) =>
      findCauseOfDamage(run, failure, listLogForks(run, listRestarts(run))),
    findVictims: (run) => findForkedMembers(run, listLogForks(run, listRestarts(run))),
  },
  {
    name: 'snapshot-installed-again',
    affects: isEtcd04,
    explain: (run, failure) =>
      explainPanics(run, failure, (panic) => findSnapshotAfterRejoin(run, panic)),
    findVictims: findMembersPanickingAfterRejoin,
  },
  {
    name: 'snapshot-drops-pending-write',
    affects: isEtcd04,
    explain: (run, failure) =>
      findSnapshotOverWrite(run, failure) ?? findSnapshotOverSync(run, failure),
  },
]

/**
 * A leader appends an entry, and accepts a snapshot before it has applied or truncated that entry.
 *
 * Source: etcd v0.4.9, goraft, log.go, compact, which unlike truncate notifies no waiting request;
 * measured, bug-snapshot-drops-pending-write.
 */
function findSnapshotOverWrite(run: RunView, { name, data }: FailureFacts) {
  const [machine] = data?.machines ?? []
  if (name !== 'calls-answered' || machine === undefined) return undefined
  const terms = recordsOf(run, 'raft.became-leader', machine).map(({ event }) => event.term)
  return recordsOf(run, 'raft.snapshot-awaited', machine).find(({ seq }) => {
    const entry = recordsOf(run, 'raft.appended', machine).findLast(between(0, seq))
    if (entry === undefined || !terms.includes(entry.event.term)) return false
    const isSince = between(entry.seq, seq)
    const applied = recordsOf(run, 'raft.applied', machine).filter(isSince)
    return (
      !applied.some(({ event }) => event.index >= entry.event.index) &&
      !recordsOf(run, 'raft.truncated', machine).some(isSince)
    )
  })
}

/**
 * The same happens to a SYNC entry, which the trace omits: a leader steps down, and accepts a snapshot
 * before it has applied or truncated anything. That process never proposes another SYNC.
 */
function findSnapshotOverSync(run: RunView, { name, data, at }: FailureFacts) {
  const [machine] = data?.machines ?? []
  if (name !== 'ttl-expires' || machine === undefined) return undefined
  const start = recordsOf(run, 'etcd.configured', machine).findLast(({ t }) => t <= at)
  const progress = [
    ...recordsOf(run, 'raft.applied', machine),
    ...recordsOf(run, 'raft.truncated', machine),
  ]
  return recordsOf(run, 'raft.became-follower', machine).find(({ seq, event }) => {
    if (event.previousRole !== 'leader' || seq < (start?.seq ?? 0)) return false
    const snapshot = recordsOf(run, 'raft.snapshot-awaited', machine).find(between(seq))
    return snapshot !== undefined && !progress.some(between(seq, snapshot.seq))
  })
}

/**
 * A machine finds its token full and becomes a proxy. Its next process rejects the data directory.
 *
 * Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2 and identifyDataDirOrDie; measured.
 */
function findFallbackToProxy(run: RunView, { at, signature = '' }: FailureFacts) {
  const exit = recordsOf(run, 'etcd.failed').find(
    ({ t, event }) => t === at && /both member and proxy directories/i.test(event.error),
  )
  if (exit === undefined || !/^(system|expectation) exit/.test(signature)) return undefined
  return recordsOf(run, 'discovery.failed', exit.machine).find(
    ({ seq, event }) => event.reason === 'cluster-full' && seq < exit.seq,
  )
}

/**
 * The member list has more members than expected, because a learner that was added before a
 * snapshot has outlasted `--force-new-cluster`.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, getIDs; measured.
 */
function findLearnerBeforeForce(run: RunView, { expectation, at }: FailureFacts) {
  const forced = listForcedStarts(run).findLast(({ t }) => t <= at)
  if (forced === undefined || !expectation?.assertions.every(({ kind }) => kind === 'members'))
    return undefined
  const snapshot = recordsOf(run, 'raft.snapshot-taken', forced.machine).findLast(
    between(0, forced.seq),
  )
  const ended = [...recordsOf(run, 'member.removed'), ...recordsOf(run, 'member.promoted')]
  return recordsOf(run, 'member.learner-added', forced.machine).find(
    ({ seq, event }) =>
      seq < (snapshot?.seq ?? 0) && !ended.some((other) => other.event.peerId === event.peerId),
  )
}

/** The stores first differ at a transaction whose reads were skipped. Later comparisons then fail too. */
function findSkippedReads(run: RunView, failure: FailureFacts) {
  if (!comparesMembers(failure)) return undefined
  const split = run.violations().find(({ invariant }) => invariant === 'state-machine-safety')
  return recordsOf(run, 'kv.reads-skipped').find(
    ({ t, event }) => t <= failure.at && event.index === split?.data?.index,
  )
}

/**
 * Returns the snapshots that a deposed leader sent to a member that had already reached their index.
 *
 * Source: etcd v0.4.9, goraft, server.go, processSnapshotRequest, and log.go, compact. Only the panic
 * is measured, in bug-snapshot-from-deposed-leader.
 */
function listOutdatedSnapshots(run: RunView): readonly RecordOf<'raft.snapshot-sent'>[] {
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

/**
 * A moment at which a member of etcd 0.4 goes back to the term of its last entry. It forgets both
 * promises of the later terms: to follow no earlier leader, and to vote once.
 */
interface TermLoss extends TraceRecord {
  readonly loser: string | null
  /** An index that was committed by then. */
  readonly index: number
}

/** Source: etcd v0.4.9, goraft, server.go, processSnapshotRecoveryRequest. Not compared with a run of real etcd. */
const listSnapshotInstalls = (run: RunView): readonly TermLoss[] =>
  recordsOf(run, 'raft.snapshot-sent').map((sent) => ({
    ...sent,
    loser: sent.event.peerMachine,
    index: sent.event.index,
  }))

/** Source: etcd v0.4.9, goraft, server.go, Init. The second vote is measured, in bug-vote-lost-by-restart. */
const listRestarts = (run: RunView): readonly TermLoss[] =>
  recordsOf(run, 'etcd.configured').flatMap((start) => {
    const applied = recordsOf(run, 'raft.applied', start.machine).findLast(between(0, start.seq))
    const index = applied?.event.index ?? 0
    return start.event.storedMemberId === '' ? [] : { ...start, loser: start.machine, index }
  })

/** Two leaders can have committed different entries from `index` on. */
export interface LogFork {
  readonly index: number
  /** The term of the leader that should have had no majority. */
  readonly term: number
  /** True if that term has another leader too. */
  readonly isTermShared: boolean
  readonly cause: TraceRecord
}

const listLogForks = (run: RunView, losses: readonly TermLoss[]): readonly LogFork[] =>
  losses.flatMap((loss) => [...listDeposedCommits(run, loss), ...listSecondLeaders(run, loss)])

/** The member has helped to elect one leader of a term before the loss, and another one after it. */
function listSecondLeaders(run: RunView, cause: TermLoss): readonly LogFork[] {
  const { loser: voter, seq, index } = cause
  const elections = recordsOf(run, 'raft.became-leader')
  const votes = [
    ...recordsOf(run, 'raft.voted', voter).map((one) => ({ ...one, to: one.event.peerMachine })),
    ...recordsOf(run, 'raft.became-candidate', voter).map((one) => ({ ...one, to: voter })),
  ].filter(({ to, event }) =>
    elections.some((one) => one.machine === to && one.event.term === event.term),
  )
  const earlier = votes.filter(between(0, seq))
  return votes
    .filter(between(seq))
    .filter(({ to, event }) =>
      earlier.some((one) => one.event.term === event.term && one.to !== to),
    )
    .map(({ event: { term } }) => ({ index: index + 1, term, isTermShared: true, cause }))
}

/**
 * The member acknowledges the entries of a deposed leader, which that leader commits. A commit of
 * nothing but SYNC entries is not recognized, since the trace omits those.
 */
function listDeposedCommits(run: RunView, cause: TermLoss): readonly LogFork[] {
  const { loser, seq } = cause
  const lostTerm = findTerm(run, loser, seq)
  const deposed = recordsOf(run, 'raft.became-leader').filter(
    (election) => election.seq < seq && election.event.term < lostTerm,
  )
  return deposed.flatMap(({ machine, event: { clusterId, term } }) => {
    const index = recordsOf(run, 'raft.appended').find(
      (entry) => entry.event.clusterId === clusterId && entry.event.term > term,
    )?.event.index
    if (index === undefined) return []
    const commit = recordsOf(run, 'raft.applied', machine).find((one) => one.event.index >= index)
    if (commit === undefined || findTerm(run, machine, commit.seq) !== term) return []
    const isAcknowledged = recordsOf(run, 'raft.appended', loser)
      .filter(between(seq, commit.seq))
      .some(({ event }) => event.term === term && event.index >= commit.event.index)
    return isAcknowledged ? [{ index, term, isTermShared: false, cause }] : []
  })
}

/** Returns the last term that a member of etcd 0.4 adopted or campaigned in before an event. */
function findTerm(run: RunView, machine: string | null, seq: number): number {
  const changes = [
    ...recordsOf(run, 'raft.term-started', machine),
    ...recordsOf(run, 'raft.became-candidate', machine),
    ...recordsOf(run, 'raft.became-follower', machine),
  ].sort((a, b) => a.seq - b.seq)
  return changes.findLast(between(0, seq))?.event.term ?? 0
}

/** Returns the members that have stayed on an outdated snapshot, or on a branch of the log. */
function findMembersDamagedBySnapshot(run: RunView): readonly Victim[] {
  const rolledBack = listOutdatedSnapshots(run).flatMap((sent) => {
    const returns = recordsOf(run, 'raft.became-follower', sent.event.peerMachine)
    return returns.some(between(sent.seq)) ? [] : toVictim(sent, sent.event.peerMachine)
  })
  return [...rolledBack, ...findForkedMembers(run, listLogForks(run, listSnapshotInstalls(run)))]
}

/** A member on another branch of the log rejects the leader's entries, since its own are committed. */
export function findForkedMembers(run: RunView, forks: readonly LogFork[]): readonly Victim[] {
  return run.members().flatMap(({ machine }) => {
    const last = recordsOf(run, 'raft.applied', machine).at(-1)?.event
    const fork = forks.find(({ index, term }) => last?.term === term && last.index >= index)
    return fork ? toVictim(fork.cause, machine) : []
  })
}

/** The invariants that a member violates when its log and store go back to an earlier index. */
const ROLLBACK_INVARIANTS = ['committed-entries-durable', 'indexes-increase', 'v2-watch-reliable']

/** The invariants that rest on one leader per term. */
const ONE_LEADER_INVARIANTS = ['election-safety', 'log-matching']

/** The panic of a member that installs a snapshot from before the start of its log. */
const OLD_SNAPSHOT_PANIC = 'slice bounds out of range'

/** The panic of a leader whose peer reports a commit index beyond its log. Captures that index. */
const BEYOND_LOG_PANIC = /Index is beyond end of log: \d+ (\d+)/

/** The panic of a leader that receives entries of its own term. Captures that term. */
const SAME_TERM_PANIC = /leader\.elected\.at\.same\.term\.(\d+)/

const PANIC_SIGNATURE = `system exit ${PANIC_CODE}`

const forbidsPanic = ({ expectation }: FailureFacts): boolean =>
  expectation?.assertions.every(
    (one) =>
      (one.kind === 'exit' && one.code === PANIC_CODE) ||
      (one.kind === 'event' &&
        one.pattern.kind === 'process.exited' &&
        isNegative(one, expectation.timing)),
  ) ?? false

/** Returns all exits that a failure stands for, although it has only the time of the first. */
function listFailedExits(run: RunView, failure: FailureFacts): readonly TraceRecord[] {
  const { kind, name, at, signature, expectation } = failure
  const exits = recordsOf(run, 'process.exited')
  if (kind === 'system' && name === 'exit') {
    const until = signature === PANIC_SIGNATURE ? run.now : at
    return exits.filter(
      ({ t, event }) =>
        isEtcd(event.program) && (t === at || (t > at && t <= until && event.code === PANIC_CODE)),
    )
  }
  if (expectation === undefined || !forbidsPanic(failure)) return []
  const { timing, assertions } = expectation
  const isForbidden = (exit: TraceRecord) =>
    assertions.filter(isHistoryAssertion).some((assertion) => {
      const bound = bindAlias(assertion, run.aliases, exit)
      return !('id' in bound) && matchesEvent(bound, exit)
    })
  return exits
    .filter(({ t }) => t >= (timing.from ?? 0) && t <= deadlineOf(timing))
    .filter(isForbidden)
}

/** Returns the first cause, if each exit of a failure is a panic for which `findCause` finds one. */
function explainPanics(
  run: RunView,
  failure: FailureFacts,
  findCause: (panic: RecordOf<'etcd.failed'>) => TraceRecord | undefined,
) {
  const causes = listFailedExits(run, failure).map((exit) => {
    const panic = recordsOf(run, 'etcd.failed', exit.machine).find(({ t }) => t === exit.t)
    return panic && findCause(panic)
  })
  return causes.every(Boolean) ? causes[0] : undefined
}

/** Returns the snapshots that a machine has taken or has been sent, in order. */
export const listSnapshots = (run: RunView, machine: string | null) =>
  [
    ...recordsOf(run, 'raft.snapshot-taken', machine),
    ...recordsOf(run, 'raft.snapshot-sent').filter(({ event }) => event.peerMachine === machine),
  ].sort((a, b) => a.seq - b.seq)

/**
 * Returns the cause of the fork, or the outdated snapshot, behind a failure. Such a snapshot makes its
 * receiver panic or roll back. After a fork of the log, the members differ from that index on,
 * clients see both branches, and a leader panics if the other branch is longer than its own.
 */
export function findCauseOfDamage(
  run: RunView,
  failure: FailureFacts,
  forks: readonly LogFork[],
  outdated: readonly RecordOf<'raft.snapshot-sent'>[] = [],
) {
  const { kind, name, data, at, expectation, signature } = failure
  const findReceived = (machines: readonly (string | null)[], by: number) =>
    outdated.find(({ t, event }) => machines.includes(event.peerMachine) && t <= by)
  const findFork = (index: number, by: number) =>
    forks.find((fork) => fork.index <= index && fork.cause.t <= by)?.cause
  const findSecondLeader = (term: number) =>
    forks.find((fork) => fork.isTermShared && fork.term === term)?.cause
  if (kind === 'invariant') {
    const { machines = [], index = 0, term = 0 } = data ?? {}
    if (ONE_LEADER_INVARIANTS.includes(name)) return findSecondLeader(term)
    const rollback = ROLLBACK_INVARIANTS.includes(name) ? findReceived(machines, at) : undefined
    const comparesLogs = name === 'committed-entries-durable' || name === 'state-machine-safety'
    return rollback ?? (comparesLogs && hasForked(run, index) ? findFork(index, at) : undefined)
  }
  if (expectation?.assertions.every((one) => one.kind === 'linearizable')) {
    const response = recordsOf(run, 'client.responded').find(
      ({ event }) => event.id === data?.requests?.[0],
    )
    return response && forks.find(({ cause }) => cause.seq < response.seq)?.cause
  }
  if (!forbidsPanic(failure) && signature !== PANIC_SIGNATURE) return undefined
  return explainPanics(run, failure, ({ machine, t, event: { error } }) =>
    error.includes(OLD_SNAPSHOT_PANIC)
      ? findReceived([machine], t)
      : (findFork(Number(BEYOND_LOG_PANIC.exec(error)?.[1] ?? 0), t) ??
        findSecondLeader(Number(SAME_TERM_PANIC.exec(error)?.[1]))),
  )
}

/**
 * A leader adds a member again: after its removal, or because the leader had forgotten the join. It then
 * offers its snapshot, which the member accepts unless its log has that entry. If that log begins at a
 * newer snapshot, the member panics.
 *
 * Source: etcd v0.4.9, goraft, server.go, processSnapshotRequest; measured, rejoin-with-newer-snapshot.
 */
function findSnapshotAfterRejoin(run: RunView, panic: RecordOf<'etcd.failed'>) {
  if (!panic.event.error.includes(OLD_SNAPSHOT_PANIC)) return undefined
  const sent = listSnapshots(run, panic.machine).findLast(between(0, panic.seq))
  if (sent?.event.kind !== 'raft.snapshot-sent') return undefined
  const newer = listSnapshots(run, panic.machine).find(
    ({ seq, event }) => seq < sent.seq && event.index > sent.event.index,
  )
  // A leader assumes an empty log only for a peer that it has added since its election.
  const election = recordsOf(run, 'raft.became-leader', sent.machine).findLast(between(0, sent.seq))
  if (newer === undefined || election === undefined) return undefined
  const isAddedAgain = recordsOf(run, 'member.added', sent.machine)
    .filter(between(Math.max(newer.seq, election.seq), sent.seq))
    .some(({ event }) => event.peerMachine === panic.machine)
  return isAddedAgain ? sent : undefined
}

/**
 * Returns the machines whose etcd has last ended with that panic.
 *
 * Departure: each restart repeats it; see `panic-repeats-after-rejoin` in docs/fidelity.md.
 */
function findMembersPanickingAfterRejoin(run: RunView): readonly Victim[] {
  return run.machines().flatMap(({ name }) => {
    const panic = recordsOf(run, 'etcd.failed', name).at(-1)
    if (panic === undefined || run.members().some(({ machine }) => machine === name)) return []
    const snapshot = findSnapshotAfterRejoin(run, panic)
    return snapshot ? toVictim(snapshot, name) : []
  })
}
