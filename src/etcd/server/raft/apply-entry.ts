import { hashCombine } from '../../../base/hash.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import type { Entry } from '../../raft/log/entry.ts'
import { emitEvent, emitTransientEvent } from '../../shared/emit.ts'
import { digestStore } from '../../v2store/store.ts'
import { emitApiEvent } from '../api-event.ts'
import { applyCommand } from '../apply/apply.ts'
import { applyingProfile } from '../apply/cluster-version.ts'
import { decodeEntry, type EntryCommand } from '../apply/entry.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import { digestBackend } from '../apply/v3/backend.ts'
import { promoteLeases } from '../apply/v3/leases.ts'
import { skipNeedlessReads } from '../apply/v3/skipped-reads.ts'
import { profileOf } from '../profile.ts'
import { addToBatch, commitBatchIfDue } from './database-batch.ts'
import { completeRequest, isAwaited } from './pending-requests.ts'
import { logSlowApply } from './slow-disk.ts'
import type { RaftMember } from './state.ts'
import { commitDatabase, commitMembers } from './storage.ts'

/** Applies a committed entry and completes the local request that is waiting for it, if any. */
export function applyEntry(server: RaftMember, entry: Entry, system: System): void {
  const { index, term } = entry
  // After a restart, the log may still hold entries that the snapshot already covers.
  if (index <= server.applied.index) return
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
  const command =
    decoded.api === 'v3'
      ? {
          ...decoded,
          logged: skipNeedlessReads(server, decoded.logged, isAwaited(server.requests, id), system),
        }
      : decoded
  if (command.api === 'v3') addToBatch(server, command.logged.operation, system)
  const applied = applyCommand(server, command, system)
  const exchange = completeRequest(server.requests, id, applied, system)?.exchange ?? 0
  if (command.api !== 'v2') emitApplied(server, command, applied, exchange, system)
  if (command.api === 'v3' && rules.member.appliesAgain(index, replayEndIndex)) {
    applyCommand(server, command, system)
  }
  if (command.api === 'v3') commitBatchIfDue(server, command.logged.operation, applied, system)
  if (command.api === 'members' || command.api === 'cluster') commitMembers(server, system)
  if (command.api === 'members') {
    const isRemoval = command.memberChange.kind === 'remove' && applied.kind !== 'rejected'
    if (isRemoval && profileOf(system).commitsDeletionsAtOnce) commitDatabase(server, system)
  }
  if (command.api === 'v3') logSlowApply(server, command.logged, applied, system)
  // A member that crashed partway through the entry has not applied it.
  if (server.leaving?.kind === 'broken') return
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
  const details = { index, term, command, exchange, refusal: refusalOf(result) }
  emitApiEvent(
    server,
    { kind: 'api.applied', profile: applyingProfile(server), ...details },
    system,
  )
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
export function digestState({ store, backend }: RaftMember): number {
  const digest = digestStore(store)
  const v3Digest = digestBackend(backend)
  return v3Digest === 0 ? digest : hashCombine(digest, v3Digest)
}
