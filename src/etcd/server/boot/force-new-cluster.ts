import type { System } from '../../../sim/host/system.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { decodeSnapshotState } from '../apply/apply.ts'
import { toConfChange } from '../apply/conf-change.ts'
import { decodeEntry } from '../apply/entry.ts'
import { createMembership, type MemberChange, recoverMembership } from '../apply/membership.ts'
import { readDatabase } from '../files/database.ts'
import { appendAndSync } from '../files/wal.ts'
import { toRaftId } from '../ids.ts'
import { logLine } from '../logger.ts'
import type { Member } from '../member.ts'
import { profileOf } from '../profile.ts'
import type { StartingLog } from './state.ts'

/** How a member that is missing from its own log adds itself, whatever its flags say. */
const DEFAULT_MEMBER = {
  name: '',
  peerUrls: ['http://localhost:2380'],
  clientUrls: [],
  isLearner: false,
}

/**
 * Implements `--force-new-cluster`: forgets the uncommitted entries, and appends ConfChanges that
 * remove all other members. They count as committed, but that commit index reaches the WAL only with
 * the HardState of the next election.
 *
 * The commit index in the WAL can lag behind the database. From 3.5 on, the later of the two counts,
 * even if the log does not reach it. 3.4 discards entries whose writes its database has.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, restartAsStandaloneNode; v3.7.1, etcdserver/bootstrap.go,
 * bootstrapWALFromSnapshot.
 */
export function forceNewCluster(log: StartingLog, system: System): StartingLog {
  const { wal, hardState } = log
  const { id } = wal.metadata
  const { consistentIndex } = readDatabase(wal.dataDir, system.disk)
  const commit = profileOf(system).forcesFromConsistentIndex
    ? Math.max(hardState.commit, consistentIndex)
    : hardState.commit
  const kept = log.entries.filter(({ index }) => index <= commit)
  const lost = log.entries.length - kept.length
  if (lost > 0) logLine(system, 'I', 'etcdserver', `discarding ${lost} uncommitted WAL entries `)
  const members = listLoggedMembers({ ...log, entries: kept }, system)
  const changes = members
    .filter((member) => member.id !== id)
    .map((member): MemberChange => ({ kind: 'remove', member }))
  if (!members.some((member) => member.id === id))
    changes.unshift({ kind: 'add', member: { ...DEFAULT_MEMBER, id } })
  const appended = changes.map(
    (change, position): Entry => ({
      kind: 'conf-change',
      term: hardState.term,
      index: commit + 1 + position,
      data: '',
      change: toConfChange({ id: '', change }),
    }),
  )
  appendAndSync(wal, appended, system.disk)
  system.disk.reach('force-removals')
  const entries = [...kept, ...appended]
  return { ...log, entries, hardState: { ...hardState, commit: entries.at(-1)?.index ?? commit } }
}

/**
 * Returns the members of the snapshot's Raft configuration, updated by the ConfChange entries that
 * follow it. Without `forcesOutLearners`, the learners of the snapshot are overlooked.
 */
export function listLoggedMembers(
  { wal, snapshot, entries }: StartingLog,
  system: System,
): readonly Member[] {
  const membership = createMembership(wal.metadata.clusterId, wal.metadata.id)
  if (snapshot !== undefined)
    recoverMembership(membership, decodeSnapshotState(snapshot.data).nodes)
  const { members } = membership
  const { voters = [], learners = [] } = snapshot?.confState ?? {}
  const counted = profileOf(system).forcesOutLearners ? [...voters, ...learners] : voters
  for (const other of members.keys()) if (!counted.includes(toRaftId(other))) members.delete(other)
  for (const entry of entries) {
    const { command } = decodeEntry(entry)
    if (command.api !== 'members') continue
    const { kind, member } = command.memberChange
    if (kind === 'add' || (kind === 'promote' && !members.has(member.id)))
      members.set(member.id, member)
    if (kind === 'remove') members.delete(member.id)
  }
  return [...members.values()]
}
