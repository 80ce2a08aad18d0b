// A member of etcd 0.4 that starts from a snapshot has forgotten what it committed since. That does harm
// only if it has forgotten a change of members: until its next commit, it counts the votes and the
// acknowledgements of an outdated member list.
//
// Source: etcd v0.4.9, goraft, server.go, LoadSnapshot; measured, test/fixtures/etcd-0.4-faults.

import { MACHINES_KEY } from '../../../etcd/v04/member.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { clusterVoters, holdMajority, raftVoters } from '../../../world/voters.ts'
import { listActiveMembers, type RecordOf, type RunView, recordsOf } from '../../engine/run-view.ts'
import {
  between,
  findEnd,
  isEtcd04,
  type KnownBugRule,
  listCutOff,
  toVictim,
  type Victim,
} from './rule.ts'
import { findCauseOfDamage, findForkedMembers, type LogFork, listSnapshots } from './unsafe.ts'

export const FORGOTTEN_COMMITS_RULE: KnownBugRule = {
  name: 'restart-forgets-commits',
  affects: isEtcd04,
  explain: (run, failure) => findCauseOfDamage(run, failure, listForks(run)),
  findVictims: (run) => [...findForkedMembers(run, listForks(run)), ...findMissingVoters(run)],
}

/** Returns the start at which a machine forgot a change of members, if it still lacks that change at an event. */
function findForgetfulStart(
  run: RunView,
  machine: string | null,
  seq = Infinity,
): TraceRecord | undefined {
  const processes = recordsOf(run, 'etcd.configured', machine).filter(between(0, seq))
  const emptySeq = processes.findLast(({ event }) => event.storedMemberId === '')?.seq ?? 0
  const process = processes.at(-1)
  if (process === undefined) return undefined
  const start =
    recordsOf(run, 'standby.promoted', machine).findLast(between(process.seq, seq)) ?? process
  const isOnDisk = between(emptySeq, start.seq)
  const snapshots = listSnapshots(run, machine)
  const loaded = snapshots.findLast(isOnDisk)
  if (loaded === undefined) return undefined
  const applied = recordsOf(run, 'raft.applied', machine)
  const changeIndexes = recordsOf(run, 'store.changed', machine)
    .filter((change) => isOnDisk(change) && change.event.key.startsWith(`${MACHINES_KEY}/`))
    .flatMap((change) => applied.find(between(change.seq))?.event.index ?? [])
  const known = [loaded, ...[...snapshots, ...applied].filter(between(start.seq, seq))]
  const isForgotten = (index: number) => known.every(({ event }) => event.index < index)
  return changeIndexes.some(isForgotten) ? start : undefined
}

const listForks = (run: RunView): readonly LogFork[] =>
  recordsOf(run, 'raft.became-leader').flatMap((election) => findFork(run, election) ?? [])

/**
 * Returns the fork that an election with outdated members has caused. The winner's first commit gives
 * it the current members, so a conflict that begins after that commit has another cause.
 */
function findFork(run: RunView, election: RecordOf<'raft.became-leader'>): LogFork | undefined {
  const { machine, seq } = election
  const { clusterId, term } = election.event
  const cause = findForgetfulStart(run, machine, seq)
  const first = cause && recordsOf(run, 'raft.appended', machine).find(between(seq))?.event
  if (cause === undefined || first === undefined) return undefined
  const isInProcess = between(seq, findEnd(run, election)?.seq)
  const applied = recordsOf(run, 'raft.applied', machine).filter(isInProcess)
  const committed = applied.findLast(({ t, event }) => t === applied[0]?.t && event.term === term)
  const conflict = run
    .violations()
    .find(({ invariant }) => invariant === 'committed-entries-durable')
  const conflictIndex =
    conflict && conflict.seq > seq ? (conflict.data?.index ?? Infinity) : Infinity
  const hasConflict = conflictIndex <= (committed?.event ?? first).index
  const isTermShared = recordsOf(run, 'raft.became-leader').some(
    (other) =>
      other.machine !== machine && other.event.clusterId === clusterId && other.event.term === term,
  )
  // A winner that lacks committed entries panics when a peer reports them.
  const hasPanicked =
    applied.length === 0 && recordsOf(run, 'etcd.failed', machine).some(isInProcess)
  if (!hasConflict && !isTermShared && !hasPanicked) return undefined
  if (hadTrueMajority(run, election, applied[0]?.seq)) return undefined
  return { index: Math.min(conflictIndex, first.index), term, isTermShared, cause }
}

/** Returns true if a majority of the cluster's real voters has elected a leader, and held its entries at its first commit. */
function hadTrueMajority(
  run: RunView,
  { machine, t, event: { term } }: RecordOf<'raft.became-leader'>,
  commitSeq?: number,
): boolean {
  // From the election on, the world may take the winner's outdated members for the current ones.
  const configuration = run.world.membership.at(t - 1)
  const isOfTerm = ({ event }: RecordOf<'raft.voted' | 'raft.appended'>) => event.term === term
  const isMajority = (records: readonly TraceRecord[]) =>
    configuration !== undefined &&
    holdMajority(
      [{ machine }, ...records].flatMap((one) => one.machine ?? []),
      clusterVoters(configuration),
    )
  const votes = recordsOf(run, 'raft.voted').filter(({ event }) => event.peerMachine === machine)
  const entries = recordsOf(run, 'raft.appended').filter(between(0, commitSeq))
  return (
    isMajority(votes.filter(isOfTerm)) &&
    (commitSeq === undefined || isMajority(entries.filter(isOfTerm)))
  )
}

/** Returns the absent machines whose votes a member needs only because it has outdated members. */
function findMissingVoters(run: RunView): readonly Victim[] {
  const { membership } = run.world
  const cutOff = listCutOff(run)
  const members = listActiveMembers(run).filter(
    ({ machine }) => membership.current.voters.includes(machine) && !cutOff.includes(machine),
  )
  const present = members.map(({ machine }) => machine)
  if (!holdMajority(present, clusterVoters(membership.current))) return []
  return members.flatMap(({ machine, view }) => {
    const voters = raftVoters(view, membership)
    const start = holdMajority(present, voters) ? undefined : findForgetfulStart(run, machine)
    const absent = voters.listMachines().filter((voter) => !present.includes(voter))
    return start ? absent.map((voter) => toVictim(start, voter)) : []
  })
}
