import type { System } from '../../../sim/host/system.ts'
import { addPeer, removePeer } from '../../goraft/membership.ts'
import { emitTransientEvent } from '../../shared/emit.ts'
import { emitStoreChange } from '../../shared/store-events.ts'
import { createStoreError } from '../../v2store/error.ts'
import type { StoreResult } from '../../v2store/event.ts'
import { removeKey } from '../../v2store/remove.ts'
import { createKey, updateKey } from '../../v2store/write.ts'
import { logLine } from '../log.ts'
import { encodeMemberValue, memberKey } from '../member.ts'
import { persistConf } from '../raft/persistence.ts'
import { REMOVAL_TIMER } from '../raft/raft-report.ts'
import {
  countMembers,
  describeRegistry,
  findMember,
  findMemberByPeerUrl,
  getClusterConfig,
  invalidateMember,
  isMemberRegistered,
} from '../registry.ts'
import type { Server } from '../state.ts'
import type { JoinCommand, RemoveCommand } from './command.ts'
import { APPLY_DONE, type ApplyResult } from './outcome.ts'
import { STORE_ADAPTER } from './store-events.ts'

/**
 * Applies a join. It runs on every member, including the joining one once it has the entry.
 *
 * If the name is already registered, only the peer URL is updated: the client URL stays unchanged
 * and the active size is not checked. A rejected join is still a log entry, so every member logs
 * it.
 *
 * Source: etcd v0.4.9, server/join_command.go, Apply.
 */
export function applyJoin(
  server: Server,
  command: JoinCommand,
  index: number,
  system: System,
): ApplyResult {
  const { member, peerUrl } = command
  // Bypass the cache and read the member from the store.
  invalidateMember(server, member)
  const before = describeRegistry(server, member)
  const result = admitMember(server, command, index, system)
  const errorCode = result.kind === 'error' ? result.error.code : 0
  emitTransientEvent(system, { kind: 'member.join-applied', ...before, peerUrl, errorCode })
  return result
}

function admitMember(
  server: Server,
  { member, peerUrl, clientUrl }: JoinCommand,
  index: number,
  system: System,
): ApplyResult {
  const existing = findMember(server, member)
  if (member === server.config.name) server.isRemoved = false
  if (existing !== undefined) {
    if (existing.peerUrl !== peerUrl) {
      logLine(
        system,
        'INFO',
        `Rejoin with ${peerUrl} instead of ${existing.peerUrl} from ${member}`,
      )
      writeMember(server, member, encodeMemberValue(peerUrl, existing.clientUrl), system)
    }
    flushConf(server, system)
    return { kind: 'index', index }
  }
  const holder = findMemberByPeerUrl(server, peerUrl, member)
  if (holder !== undefined) {
    const holderUrl = holder.clientUrl
    logLine(system, 'WARNING', `${member} tries to join the cluster with existing URL ${holderUrl}`)
    // This error carries the Raft index, not the store index (measured).
    return { kind: 'error', error: createStoreError(109, holderUrl, index) }
  }
  if (countMembers(server) >= getClusterConfig(server).activeSize) {
    return { kind: 'error', error: createStoreError(103, '', index) }
  }
  writeMember(server, member, encodeMemberValue(peerUrl, clientUrl), system)
  addPeer(server.raft, member, system.monotonic())
  flushConf(server, system)
  return { kind: 'index', index }
}

/**
 * Applies a removal. Removing an unknown member is a no-op.
 *
 * Source: etcd v0.4.9, server/remove_command.go, Apply.
 */
export function applyRemoval(
  server: Server,
  command: RemoveCommand,
  index: number,
  system: System,
): ApplyResult {
  const { member } = command
  const isKnown = isMemberRegistered(server, member) || server.raft.peers.has(member)
  if (!isKnown) return APPLY_DONE
  if (isMemberRegistered(server, member)) {
    const nowUs = system.wallClock()
    const options = { nowUs, isDirectory: false, isRecursive: false }
    emitChange(server, removeKey(server.store, memberKey(member), options), system)
  }
  removePeer(server.raft, member)
  flushConf(server, system)
  if (member === server.config.name) handleOwnRemoval(server, index, system)
  return { kind: 'index', index }
}

/**
 * Writes a member's registry key. For the empty name of an empty join request the key is the
 * directory itself, so the write fails; upstream ignores that error.
 */
function writeMember(server: Server, member: string, value: string, system: System): void {
  const { store } = server
  const options = { nowUs: system.wallClock(), value, expirationUs: null }
  const key = memberKey(member)
  const isNew = !isMemberRegistered(server, member)
  const result = isNew
    ? createKey(store, key, { ...options, isDirectory: false, isInOrder: false })
    : updateKey(store, key, options)
  invalidateMember(server, member)
  findMember(server, member)
  emitChange(server, result, system)
}

function emitChange(server: Server, result: StoreResult, system: System): void {
  if (result.kind === 'event') emitStoreChange(server, STORE_ADAPTER, result.event, system)
}

/**
 * Stops this member after its own removal. A removal at or before `joinIndex` belongs to an earlier
 * membership and is ignored.
 *
 * Source: etcd v0.4.9, server/remove_command.go, Apply.
 */
function handleOwnRemoval(server: Server, index: number, system: System): void {
  if (index <= server.joinIndex) return
  server.isRemoved = true
  if (server.raft.state !== 'initialized') system.setTimer(REMOVAL_TIMER, 0, 0)
}

/** Writes the conf file, except during log replay. */
function flushConf(server: Server, system: System): void {
  if (server.raft.state !== 'initialized') persistConf(server, system)
}
