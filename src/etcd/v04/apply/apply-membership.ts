import type { System } from '../../../sim/host/system.ts'
import { addPeer, removePeer } from '../../goraft/membership.ts'
import { tellChange } from '../../shared/store-events.ts'
import { storeError } from '../../v2store/error.ts'
import type { StoreResult } from '../../v2store/event.ts'
import { removeKey } from '../../v2store/remove.ts'
import { createKey, updateKey } from '../../v2store/write.ts'
import { say } from '../log.ts'
import { memberKey, memberValue } from '../member.ts'
import { persistConf } from '../raft/persistence.ts'
import { REMOVAL_TIMER } from '../raft/raft-report.ts'
import {
  clusterConfigOf,
  countMembers,
  findMember,
  forgetMember,
  holderOf,
  isRegistered,
} from '../registry.ts'
import type { Server } from '../state.ts'
import type { JoinCommand, RemoveCommand } from './command.ts'
import { DONE, type Outcome } from './outcome.ts'
import { KEYS } from './store-events.ts'

/**
 * Applies a join on every member, the joiner included once the log reaches it.
 *
 * A known name only gets its new peer URL: its client URL stays the old one for ever, and no size
 * is checked. Refusals are entries of the log like any other: every member prints them.
 *
 * Source: etcd v0.4.9, server/join_command.go, Apply.
 */
export function applyJoin(
  server: Server,
  command: JoinCommand,
  index: number,
  system: System,
): Outcome {
  const { member, peerUrl, clientUrl } = command
  // What was remembered does not count here.
  forgetMember(server, member)
  const known = findMember(server, member)
  if (member === server.config.name) server.isRemoved = false
  if (known !== undefined) {
    if (known.peerUrl !== peerUrl) {
      say(system, 'INFO', `Rejoin with ${peerUrl} instead of ${known.peerUrl} from ${member}`)
      changeRegistry(server, member, memberValue(peerUrl, known.clientUrl), system)
    }
    flushConf(server, system)
    return { kind: 'index', index }
  }
  const holder = holderOf(server, peerUrl, member)
  if (holder !== undefined) {
    const where = holder.clientUrl
    say(system, 'WARNING', `${member} tries to join the cluster with existing URL ${where}`)
    // The index in this error is the entry's, not the store's: measured.
    return { kind: 'error', error: storeError(109, where, index) }
  }
  if (countMembers(server) >= clusterConfigOf(server).activeSize) {
    return { kind: 'error', error: storeError(103, '', index) }
  }
  changeRegistry(server, member, memberValue(peerUrl, clientUrl), system)
  addPeer(server.raft, member, system.monotonic())
  flushConf(server, system)
  return { kind: 'index', index }
}

/**
 * Applies a removal on every member. An unknown name changes nothing.
 *
 * Source: etcd v0.4.9, server/remove_command.go, Apply.
 */
export function applyRemoval(
  server: Server,
  command: RemoveCommand,
  index: number,
  system: System,
): Outcome {
  const { member } = command
  const isKnown = isRegistered(server, member) || server.raft.peers.has(member)
  if (!isKnown) return DONE
  if (isRegistered(server, member)) {
    const nowUs = system.wallClock()
    const options = { nowUs, isDirectory: false, isRecursive: false }
    report(server, removeKey(server.store, memberKey(member), options), system)
  }
  removePeer(server.raft, member)
  flushConf(server, system)
  if (member === server.config.name) noteOwnRemoval(server, index, system)
  return { kind: 'index', index }
}

/**
 * Writes a member's key. The nameless machine of an empty join gets none: its key would be the
 * directory itself, and upstream drops that error.
 */
function changeRegistry(server: Server, member: string, value: string, system: System): void {
  const { store } = server
  const written = { nowUs: system.wallClock(), value, expirationUs: null }
  const key = memberKey(member)
  const isNew = !isRegistered(server, member)
  const result = isNew
    ? createKey(store, key, { ...written, isDirectory: false, isInOrder: false })
    : updateKey(store, key, written)
  forgetMember(server, member)
  findMember(server, member)
  report(server, result, system)
}

function report(server: Server, result: StoreResult, system: System): void {
  if (result.kind === 'event') tellChange(server, KEYS, result.event, system)
}

/**
 * A removal that is older than this member's present membership means the former one.
 *
 * Source: etcd v0.4.9, server/remove_command.go, Apply.
 */
function noteOwnRemoval(server: Server, index: number, system: System): void {
  if (index <= server.joinIndex) return
  server.isRemoved = true
  if (server.raft.state !== 'initialized') system.setTimer(REMOVAL_TIMER, 0, 0)
}

/** While the log is read from the disk, the file it comes from stays as it is. */
function flushConf(server: Server, system: System): void {
  if (server.raft.state !== 'initialized') persistConf(server, system)
}
