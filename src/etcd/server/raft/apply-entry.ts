import { hashCombine } from '../../../base/hash.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { emitEvent, emitTransientEvent } from '../../shared/emit.ts'
import { digestStore } from '../../v2store/store.ts'
import { emitApiEvent, type RaftVoters } from '../api-event.ts'
import { applyCommand } from '../apply/apply.ts'
import { applyingProfile } from '../apply/cluster-version.ts'
import { decodeEntry, type EntryCommand } from '../apply/entry.ts'
import { toMemberId } from '../apply/membership.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import { digestBackend } from '../apply/v3/backend.ts'
import { promoteLeases } from '../apply/v3/leases.ts'
import { skipNeedlessReads } from '../apply/v3/skipped-reads.ts'
import { profileOf } from '../profile.ts'
import { addToBatch, commitBatchIfDue } from './database.ts'
import { findRequest } from './pending-requests.ts'
import type { RaftMember } from './state.ts'
import { commitMembers } from './storage.ts'

/** Applies a committed entry. The database must not be locked if the entry needs it. */
export function applyEntry(server: RaftMember, entry: Entry, system: System): ApplyResult {
  const { index, term } = entry
  for (const unlogged of server.driver.unlogged)
    if (unlogged.index === index) applyUnloggedWrites(server, unlogged.writes, system)
  const { name } = server.config
  const clusterId = server.membership.clusterId
  const { command: decoded, id, isSync, digest } = decodeEntry(entry)
  server.applied = { index, term }
  const { rules, backend, raft } = server
  if (raft.role === 'leader' && term === raft.term && !backend.leases.isPrimary) {
    promoteLeases(server, system)
  }
  const { replayEndIndex } = backend
  const pending = findRequest(server.requests, id)
  const command =
    decoded.api === 'v3'
      ? {
          ...decoded,
          logged: skipNeedlessReads(server, decoded.logged, pending !== undefined, system),
        }
      : decoded
  addToBatch(server, command, system)
  const applied = applyCommand(server, command, system)
  if (command.api !== 'v2') emitApplied(server, command, applied, pending?.exchange ?? 0, system)
  if (command.api === 'v3' && rules.member.appliesAgain(index, replayEndIndex)) {
    applyCommand(server, command, system)
  }
  if (command.api === 'members' || command.api === 'cluster') commitMembers(server, system)
  commitBatchIfDue(server, command, applied, system)
  // A member that crashed partway through the entry has not applied it.
  if (server.leaving?.kind === 'broken') return applied
  const emit = isSync ? emitTransientEvent : emitEvent
  const store = digestState(server)
  emit(system, {
    kind: 'raft.applied',
    name,
    memberId: server.id,
    clusterId,
    index,
    term,
    digest,
    store,
  })
  return applied
}

function applyUnloggedWrites(server: RaftMember, writes: readonly Entry[], system: System): void {
  for (const entry of writes) {
    const { command } = decodeEntry(entry)
    emitApplied(server, command, applyCommand(server, command, system), 0, system)
  }
}

function emitApplied(
  server: RaftMember,
  command: EntryCommand,
  result: ApplyResult,
  exchange: ExchangeId,
  system: System,
): void {
  const { index, term } = server.applied
  const mayChangeVoters = command.api === 'members' || command.api === 'none'
  const raftVoters = mayChangeVoters ? describeRaftVoters(server) : undefined
  const details = { index, term, command, exchange, refusal: refusalOf(result), raftVoters }
  emitApiEvent(
    server,
    { kind: 'api.applied', profile: applyingProfile(server), ...details },
    system,
  )
}

function describeRaftVoters({ raft, membership }: RaftMember): RaftVoters {
  const ids = raft.members.voters.map(({ id }) => toMemberId(membership, id))
  const learnerIds = raft.members.configuration.learners.map((id) => toMemberId(membership, id))
  return { ids, learnerIds }
}

function refusalOf(applied: ApplyResult) {
  if (applied.kind === 'rejected') return applied.reason
  return applied.kind === 'v3' ? applied.refusal : undefined
}

/**
 * Emits `api.state-loaded`, which tells the invariant checkers that the member has started or has
 * loaded a snapshot from the leader.
 */
export function emitStateLoaded(
  server: RaftMember,
  reason: 'start' | 'restart' | 'snapshot',
  system: System,
): void {
  const { electionTicks, tickUs, dataDir, v3, maxLearners, isStrictReconfig } = server.config
  const { id, term, vote } = server.raft
  const { clusterId } = server.membership
  const settings = {
    reason,
    dataDir,
    raft: { id, term, vote, lastIndex: server.driver.storage.lastIndex },
    clusterId,
    raftMembers: profileOf(system).readsVotersFromDatabase ? server.storedMembers : null,
    raftVoters: describeRaftVoters(server),
    profile: profileOf(system),
    electionTicks,
    tickUs,
    maxLearners,
    isStrictReconfig,
    checkpoints: v3.checkpoints,
    limits: server.rules.limits,
  }
  const state = { index: server.applied.index, digest: digestState(server) }
  emitApiEvent(server, { kind: 'api.state-loaded', ...settings, ...state }, system)
}

/**
 * Emits `api.state-saved`, which tells the invariant checkers that the member has taken a snapshot
 * of its current state.
 */
export function emitStateSaved(server: RaftMember, isForPeer: boolean, system: System): void {
  const state = { index: server.applied.index, digest: digestState(server) }
  emitApiEvent(server, { kind: 'api.state-saved', isForPeer, ...state }, system)
}

/**
 * Returns a 32-bit hash of the v2 and v3 stores. If the v3 store is unused, this is the hash of the
 * v2 store alone.
 */
export function digestState({ store, backend }: Pick<RaftMember, 'store' | 'backend'>): number {
  const digest = digestStore(store)
  const v3Digest = digestBackend(backend)
  return v3Digest === 0 ? digest : hashCombine(digest, v3Digest)
}
