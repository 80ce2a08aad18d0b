// The known upstream bugs of a restart. Each rule needs both the events that have left the files of
// a data directory inconsistent, and the `data-dir.read` with which a member has found them so.
//
// Source: each was measured on the releases that it affects; see docs/etcd-bugs/README.md.

import { type EtcdVersion, hasV3Api, parseEtcdVersion } from '../../../base/version.ts'
import { profileOf, type ServerProfile } from '../../../etcd/server/profile.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { FailureFacts } from '../../engine/failure.ts'
import { listForcedStarts, type RecordOf, type RunView, recordsOf } from '../../engine/run-view.ts'
import {
  between,
  comparesMembers,
  findEnd,
  findKill,
  hadTimeToSync,
  type KnownBugRule,
  toVictim,
} from './rule.ts'
import { followsFromSplit, listForked } from './wrong-voters.ts'

type Read = RecordOf<'data-dir.read'>

interface DataDirBug extends Pick<KnownBugRule, 'name'> {
  readonly affects: (profile: ServerProfile) => boolean
  /** Returns the event that has left the files as this start has found them, if that is the bug. */
  readonly findCause: (run: RunView, read: Read) => TraceRecord | undefined
  /** The errors with which that start exits. */
  readonly exit?: RegExp
  /** Returns true if another failure follows from that start. */
  readonly leadsTo?: (run: RunView, read: Read, failure: FailureFacts) => boolean
  /** Lists the running members that cannot serve because of it. */
  readonly listStuck?: (run: RunView, read: Read) => readonly (string | null)[]
}

/** The errors of a start whose log has a gap, or ends before its commit index. */
const BROKEN_LOG = /slice bounds out of range|missing log entry|state\.commit \d+ is out of range/

/** The errors of a member that applies the attributes of one that it does not list. */
const UNKNOWN_MEMBER = /member unknown|unknown member/

const BUGS: readonly DataDirBug[] = [
  {
    name: 'overwritten-entries-return',
    affects: () => true,
    findCause: findSnapshotBelowOldEntries,
    leadsTo: (run, read, failure) => hasElected(run, read) && followsFromFork(run, failure),
    listStuck: (run, read) => (hasElected(run, read) ? listForked(run) : []),
  },
  {
    name: 'interrupted-restore',
    affects: () => true,
    findCause: findInterruptedRestore,
    exit: UNKNOWN_MEMBER,
    leadsTo: (run, read, failure) =>
      hasIndexOfBackup(read.event) &&
      (followsFromSkipping(run, read, failure) ||
        hasNoVoters(read, failure) ||
        followsFromFailedJoin(run, read, failure)),
    listStuck: (run, read) =>
      hasIndexOfBackup(read.event)
        ? [
            ...listSkipping(run, read),
            ...listMisledJoiners(run, read).map(({ machine }) => machine),
          ]
        : [],
  },
  {
    name: 'snapshot-records-out-of-order',
    affects: (profile) => !profile.readsSnapshotFiles,
    findCause: findOvertakenSnapshot,
    exit: BROKEN_LOG,
  },
  {
    name: 'first-start-with-db-ahead',
    affects: (profile) => profile.readsVotersFromDatabase,
    findCause: findKilledFirstStart,
    leadsTo: followsFromMissingMembers,
    listStuck: (run, read) => (hasElected(run, read) ? listForked(run) : []),
  },
  {
    name: 'forced-start-with-db-ahead',
    affects: (profile) => profile.forcesFromConsistentIndex,
    findCause: findForceBeyondLog,
    exit: BROKEN_LOG,
  },
  {
    name: 'abandoned-snapshot-returns',
    affects: () => true,
    findCause: findForceBelowSnapshot,
    exit: UNKNOWN_MEMBER,
    leadsTo: followsFromOldMembers,
    listStuck: listReturnedVoters,
  },
  {
    name: 'forced-start-splits-members',
    affects: (profile) => !profile.forcesFromConsistentIndex,
    findCause: findForceBeyondCommit,
    leadsTo: followsFromSkipping,
  },
]

export const DATA_DIR_RULES: readonly KnownBugRule[] = BUGS.map((bug) => {
  const listHits = (run: RunView) =>
    recordsOf(run, 'data-dir.read').flatMap((read) => {
      const cause = bug.findCause(run, read)
      if (cause === undefined) return []
      const next = recordsOf(run, 'etcd.configured', read.machine).find(between(read.seq))
      const exit = recordsOf(run, 'etcd.failed', read.machine)
        .filter(between(read.seq, next?.seq))
        .find(({ event }) => bug.exit?.test(event.error))
      return { read, cause, exit }
    })
  return {
    name: bug.name,
    affects: (etcdVersion: EtcdVersion) =>
      hasV3Api(etcdVersion) && bug.affects(profileOf({ etcdVersion })),
    explain: (run, failure) =>
      listHits(run).find(
        ({ read, exit }) =>
          (isExit(failure) && exit?.t === failure.at) ||
          (read.t <= failure.at && bug.leadsTo?.(run, read, failure)),
      )?.cause,
    findVictims: (run) =>
      listHits(run).flatMap(({ read, cause, exit }) => {
        const isDown = exit !== undefined && isStillDown(run, exit, bug)
        const machines = isDown ? [read.machine] : (bug.listStuck?.(run, read) ?? [])
        return machines.map((machine) => toVictim(cause, machine))
      }),
  }
})

const isExit = ({ signature = '' }: FailureFacts) => /^(system|expectation) exit/.test(signature)

/** Returns true if a machine has neither served nor failed in another way since an exit. */
const isStillDown = (run: RunView, { machine, seq }: TraceRecord, { exit }: DataDirBug) =>
  exit?.test(recordsOf(run, 'etcd.failed', machine).at(-1)?.event.error ?? '') &&
  !recordsOf(run, 'server.listening', machine).some(between(seq))

/**
 * The log ends with entries of an earlier term than its snapshot. The member appended them before that
 * snapshot, and has appended nothing above it since.
 */
function findSnapshotBelowOldEntries(run: RunView, { machine, seq, event }: Read) {
  const { snapshotIndex, snapshotTerm, lastTerm } = event
  const last = recordsOf(run, 'raft.appended', machine).findLast(
    (one) => one.seq < seq && one.event.index > snapshotIndex,
  )
  if (lastTerm >= snapshotTerm || (last?.event.term ?? 0) > lastTerm) return undefined
  return [
    ...recordsOf(run, 'raft.snapshot-taken', machine),
    ...recordsOf(run, 'raft.snapshot-restored', machine),
    ...recordsOf(run, 'disk.step', machine),
  ].find(
    ({ seq: at, event: saved }) =>
      at < seq &&
      (saved.kind === 'disk.step'
        ? saved.step === 'snapshot-record'
        : saved.index === snapshotIndex),
  )
}

/** Returns true if the member has won an election, or voted for its winner, with the log that it has read. */
function hasElected(run: RunView, { machine, seq }: Read): boolean {
  const append = recordsOf(run, 'raft.appended', machine).find(between(seq))
  const isBeforeAppend = between(seq, append?.seq)
  const votes = recordsOf(run, 'raft.voted', machine).filter(isBeforeAppend)
  return recordsOf(run, 'raft.became-leader').some((election) =>
    election.machine === machine
      ? isBeforeAppend(election)
      : votes.some(
          ({ event }) =>
            event.peerMachine === election.machine && event.term === election.event.term,
        ),
  )
}

/** A member that meets a leader without its committed entries can also panic. */
const followsFromFork = (run: RunView, failure: FailureFacts): boolean =>
  isExit(failure)
    ? recordsOf(run, 'etcd.failed').some(
        ({ t, event }) => t === failure.at && /conflict with committed entry/.test(event.error),
      )
    : followsFromSplit(run, failure)

/** A fault has stopped a restore, and the member has first started with a database that was ahead of its log. */
function findInterruptedRestore(run: RunView, { machine, seq, event }: Read) {
  const step = recordsOf(run, 'disk.step', machine).findLast(
    (one) => one.seq < seq && one.event.step.startsWith('restore-'),
  )
  if (step === undefined) return undefined
  const restores = recordsOf(run, 'snapshot.restored', machine).filter(between(step.seq, seq))
  const first = recordsOf(run, 'data-dir.read', machine).find(
    (one) => one.seq > step.seq && one.event.dataDir === event.dataDir,
  )?.event
  const isFromBackup = first?.memberId === event.memberId && hasIndexOfBackup(first)
  const isComplete = step.event.step === 'restore-index' && first?.snapshotIndex !== 0
  return isFromBackup && !isComplete && restores.length === 0 ? step : undefined
}

/** A log that a restore has written has no later term than 1. */
const hasIndexOfBackup = ({ lastTerm, databaseIndex, commitIndex }: Read['event']): boolean =>
  lastTerm <= 1 && databaseIndex > commitIndex

/**
 * The member's database has other writes than the log up to its index. It skips requests until there,
 * and from there on it differs from the other members.
 */
function followsFromSkipping(
  run: RunView,
  { machine, event }: Read,
  failure: FailureFacts,
): boolean {
  const { name, data } = failure
  if (name === 'kv-matches-model' && data?.skippedIndex !== undefined)
    return data.machines?.[0] === machine && data.skippedIndex <= event.databaseIndex
  const split = run.violations().find(({ invariant }) => invariant === 'state-machine-safety')
  const isOwn = (split ?? failure).data?.machines?.some((one) => one === machine) ?? false
  return comparesMembers(failure) && isOwn && (!split || split.data?.index === event.databaseIndex)
}

/** 3.7 takes Raft's voters from the database, from which the restore has removed all members. */
const hasNoVoters = ({ machine, event }: Read, { name, data }: FailureFacts): boolean =>
  name === 'voters-match-log' &&
  data?.machines?.[0] === machine &&
  (data.index ?? 0) <= event.databaseIndex

/** Until the member has passed the index of its database, it responds to no request, not even to its own publication. */
function listSkipping(run: RunView, { machine, event }: Read) {
  const view = run.members().find((member) => member.machine === machine)?.view
  return view !== undefined && view.appliedIndex <= event.databaseIndex ? [machine] : []
}

/** Lists the new changes of members that the member skips, as its peers have applied them. */
const listSkippedChanges = (run: RunView, { seq, event: { lastIndex, databaseIndex } }: Read) =>
  recordsOf(run, 'membership.applied')
    .filter(between(seq))
    .filter(({ event: { index } }) => index > lastIndex && index <= databaseIndex)

/** Lists the exits of the machines that have requested the member's list after it had skipped their addition. */
function listMisledJoiners(run: RunView, read: Read) {
  const { machine, seq } = read
  const skipped = listSkippedChanges(run, read)
  return recordsOf(run, 'etcd.failed').filter(
    (exit) =>
      exit.event.error.endsWith('member count is unequal') &&
      skipped.some(between(seq, exit.seq)) &&
      recordsOf(run, 'http.responded', exit.machine).findLast(between(0, exit.seq))?.event.from ===
        machine,
  )
}

/** A join fails if the member skips it, or if it times out while the member, as the only one, skips all requests. */
function followsFromFailedJoin(run: RunView, read: Read, failure: FailureFacts): boolean {
  if (isExit(failure)) return listMisledJoiners(run, read).some(({ t }) => t === failure.at)
  if (hasWrongMemberList(read, failure)) return listSkippedChanges(run, read).length > 0
  const passed = recordsOf(run, 'raft.applied', read.machine).find(
    ({ seq, event }) => seq > read.seq && event.index > read.event.databaseIndex,
  )
  const failed = recordsOf(run, 'member-change.failed').filter(between(read.seq, passed?.seq))
  const [assertion] = failure.expectation?.assertions ?? []
  return (
    assertion?.kind === 'members' &&
    run.world.membership.current.members.join() === read.machine &&
    assertion.machines.every((one) => [read, ...failed].some(({ machine }) => machine === one))
  )
}

/** The member finished a snapshot of its own after it had saved a newer one, and now starts from its own. */
function findOvertakenSnapshot(run: RunView, { machine, seq, event }: Read) {
  return recordsOf(run, 'raft.snapshot-taken', machine).find(
    (own) =>
      own.seq < seq &&
      own.event.index === event.snapshotIndex &&
      recordsOf(run, 'raft.snapshot-restored', machine).some(
        (received) => received.seq < own.seq && received.event.index > own.event.index,
      ),
  )
}

/** A fault has ended the first process when its database had the initial members, and its WAL did not. */
function findKilledFirstStart(run: RunView, { machine, seq, event }: Read) {
  const start = recordsOf(run, 'cluster.bootstrapped', machine).findLast(between(0, seq))
  if (event.lastIndex > 0 || event.databaseIndex !== start?.event.memberIds.length) return undefined
  return hadTimeToSync(run, start) ? undefined : findKill(run, start)
}

/** Returns true if a violation is that a member counts or lists the initial members, which its log does not add. */
function concernsInitialMembers(run: RunView, { name, data }: FailureFacts): boolean {
  const starts = recordsOf(run, 'cluster.bootstrapped')
  const isInitial = (id: string) => starts.some(({ event }) => event.memberIds.includes(id))
  const { wrongIds = [], machines = [] } = data ?? {}
  if (name === 'voters-match-log') return wrongIds.length > 0 && wrongIds.every(isInitial)
  if (name === 'raft-quorum') return starts.some(({ machine }) => machine === machines[0])
  if (name === 'membership-matches-model') return wrongIds.every(isInitial)
  return name === 'membership-agrees'
}

/** A leader reuses the indexes of the entries that added the initial members, so its log never adds them. */
function followsFromMissingMembers(run: RunView, read: Read, failure: FailureFacts): boolean {
  const { name, data } = failure
  const isReused = recordsOf(run, 'raft.became-leader').some(
    ({ machine, seq }) =>
      seq > read.seq &&
      recordsOf(run, 'raft.appended', machine).find(between(seq))?.event.index === 1,
  )
  const isAtStart =
    name === 'state-machine-safety' && (data?.index ?? 0) <= read.event.databaseIndex
  return (
    isReused && (concernsInitialMembers(run, failure) || isAtStart || followsFromFork(run, failure))
  )
}

/** Returns the start of the process that has read the directory, if it forces a new cluster. */
function findForce(run: RunView, { machine, seq }: Read) {
  const start = recordsOf(run, 'etcd.configured', machine).findLast(between(0, seq))
  return listForcedStarts(run).find((forced) => forced.seq === start?.seq)
}

/**
 * This start or an earlier one appends its removals after the index of the database. The log has not
 * reached that index, because a restore was interrupted, or the member has applied an entry before syncing it.
 */
function findForceBeyondLog(run: RunView, read: Read) {
  const { machine, seq, event } = read
  const { databaseIndex, lastIndex, indexAfterGap } = event
  if (databaseIndex <= lastIndex || (indexAfterGap ?? databaseIndex + 1) !== databaseIndex + 1)
    return undefined
  const append = recordsOf(run, 'raft.appended', machine).findLast(
    (one) => one.seq < seq && one.event.index === databaseIndex,
  )
  const mayBeUnsynced =
    !findProfile(run, machine, append?.seq ?? seq).syncsBeforeApplying &&
    !(append && hadTimeToSync(run, append))
  if (!mayBeUnsynced && findInterruptedRestore(run, read) === undefined) return undefined
  const forced = recordsOf(run, 'data-dir.read', machine).find(
    (one) => one.seq <= seq && one.event.databaseIndex === databaseIndex && findForce(run, one),
  )
  return forced && findForce(run, forced)
}

/** The member starts from a received snapshot that it had recorded, but not committed, before a forced start. */
function findForceBelowSnapshot(run: RunView, { machine, seq, event }: Read) {
  const { snapshotIndex, databaseIndex, memberId } = event
  // 3.7 takes its members from the database, so the snapshot matters only if it has replaced that.
  const { readsVotersFromDatabase } = findProfile(run, machine, seq)
  if (readsVotersFromDatabase && databaseIndex > snapshotIndex) return undefined
  const forced = recordsOf(run, 'data-dir.read', machine).find(
    (one) =>
      one.seq < seq &&
      one.event.memberId === memberId &&
      one.event.snapshotFiles.includes(snapshotIndex) &&
      Math.max(one.event.commitIndex, one.event.databaseIndex) < snapshotIndex &&
      findForce(run, one),
  )
  if (forced === undefined) return undefined
  const halt = recordsOf(run, 'disk.step', machine).findLast(between(0, forced.seq))
  const hasOwn = recordsOf(run, 'raft.snapshot-taken', machine).some(
    (own) => own.event.index === snapshotIndex,
  )
  return hasOwn || halt?.event.step === 'receive-file' ? undefined : findForce(run, forced)
}

/** The snapshot has the old member list. The v2 store contains that list, and so differs too. */
function followsFromOldMembers(_: RunView, read: Read, failure: FailureFacts): boolean {
  const hasOtherStore = failure.name === 'state-machine-safety' && concerns(failure, read)
  return hasOtherStore || hasWrongMemberList(read, failure)
}

const concerns = ({ data }: FailureFacts, { machine }: Read): boolean =>
  data?.machines?.some((one) => one === machine) ?? false

const hasWrongMemberList = (read: Read, failure: FailureFacts): boolean =>
  /^membership-(agrees|matches-model)$/.test(failure.name) && concerns(failure, read)

/** Lists the member and the machines that it has removed, unless it has won an election without their votes. */
function listReturnedVoters(run: RunView, { machine, seq }: Read) {
  if (recordsOf(run, 'raft.became-leader', machine).some(between(seq))) return []
  const removals = recordsOf(run, 'member.removed', machine)
  return [machine, ...removals.map(({ event }) => event.peerMachine)]
}

/** Returns the profile of the release that ran on a machine at an event. */
export function findProfile(run: RunView, machine: string | null, seq: number): ServerProfile {
  const start = recordsOf(run, 'etcd.started', machine).findLast(between(0, seq))
  return profileOf({
    etcdVersion: parseEtcdVersion(start?.event.etcdVersion ?? '') ?? run.scenario.etcdVersion,
  })
}

/** The database is ahead of the WAL's commit index, because the process that got that far did not shut down. */
function findForceBeyondCommit(run: RunView, read: Read) {
  const { machine, seq, event } = read
  const force = findForce(run, read)
  if (force === undefined || event.databaseIndex <= event.commitIndex) return undefined
  const applied = recordsOf(run, 'raft.applied', machine).findLast(
    (one) => one.seq < seq && one.event.index === event.databaseIndex,
  )
  const end = applied && findEnd(run, applied)
  if (end?.event.kind !== 'process.exited' || end.event.signal !== 'SIGTERM') return force
  // etcd handles the signal only once it serves.
  const start = recordsOf(run, 'etcd.configured', machine).findLast(between(0, end.seq))
  const hasServed = recordsOf(run, 'server.listening', machine).some(
    between(start?.seq ?? 0, end.seq),
  )
  return hasServed ? undefined : force
}
