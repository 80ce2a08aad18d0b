import { goDuration } from '../../../base/go/duration.ts'
import { ms, NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { lastActivityUs } from '../../goraft/raft.ts'
import { KEPT_SYNC_TIMER, SYNC_REQUEST_ID } from '../api/pending-requests.ts'
import { command, type RemoveCommand, syncCommand } from '../apply/command.ts'
import { say } from '../log.ts'
import { clusterConfigOf, countMembers, memberNames } from '../registry.ts'
import type { Server } from '../state.ts'
import { feed } from './raft-driver.ts'
import { SNAPSHOT_TIMER } from './snapshot-ticker.ts'
import { HEARTBEAT_TIMER, nextTick } from './transporter.ts'

/** Tickers that run from "starting in peer mode" on, in every state; they act while leading. */
export const SYNC_TIMER = 'sync'
export const MONITOR_TIMER = 'monitor'

const SYNC_INTERVAL_US = ms(500)
const MONITOR_INTERVAL_US = seconds(1)

/** Request IDs of the leader's own removals: no exchange has a negative number. */
const SIZE_REQUEST_ID = -1
const ACTIVITY_REQUEST_ID = -2

/** Starts the tickers. */
export function startTickers(server: Server, system: System): void {
  const now = system.monotonic()
  server.tickers = {
    syncUs: now + SYNC_INTERVAL_US,
    isSyncKept: false,
    monitorUs: now + MONITOR_INTERVAL_US,
    startedUs: now,
  }
  system.setTimer(SYNC_TIMER, 0, SYNC_INTERVAL_US)
  system.setTimer(MONITOR_TIMER, 0, MONITOR_INTERVAL_US)
}

/** Stops the tickers for good: a stopped member acts no more. */
export function stopTickers(system: System): void {
  for (const timer of [SYNC_TIMER, KEPT_SYNC_TIMER, MONITOR_TIMER, SNAPSHOT_TIMER]) {
    system.clearTimer(timer, 0)
  }
}

/**
 * The leader writes its clock into the log. It waits until that entry is committed: without a
 * quorum there is one such entry and no other. One tick that comes meanwhile is kept.
 *
 * Source: etcd v0.4.9, server/peer_server.go, monitorSync; measured, quorum-loss-ttl.
 */
export function onSyncTick(server: Server, system: System): void {
  const now = system.monotonic()
  const next = nextTick(server.tickers.syncUs, SYNC_INTERVAL_US, now)
  server.tickers.syncUs = next
  system.setTimer(SYNC_TIMER, 0, next - now)
  if (server.duties.includes(SYNC_REQUEST_ID)) server.tickers.isSyncKept = true
  else writeClock(server, system)
}

/** Acts upon the tick that was kept; what is written is the clock of now (measured). */
export function onKeptSyncTick(server: Server, system: System): void {
  server.tickers.isSyncKept = false
  writeClock(server, system)
}

function writeClock(server: Server, system: System): void {
  if (server.raft.state !== 'leader') return
  if (!server.duties.includes(SYNC_REQUEST_ID)) server.duties.push(SYNC_REQUEST_ID)
  const command = syncCommand(system.wallClock())
  feed(server, { kind: 'propose', command, requestId: SYNC_REQUEST_ID }, system)
}

/**
 * The leader removes members: one that is too many, and those that were silent for too long. Each
 * of the two duties waits until its last removal has been committed.
 *
 * Source: etcd v0.4.9, server/peer_server.go, monitorActiveSize and monitorPeerActivity.
 */
export function onMonitorTick(server: Server, system: System): void {
  const now = system.monotonic()
  const next = nextTick(server.tickers.monitorUs, MONITOR_INTERVAL_US, now)
  server.tickers.monitorUs = next
  system.setTimer(MONITOR_TIMER, 0, next - now)
  if (server.raft.state !== 'leader' || server.raft.peers.size === 0) return
  removeSurplus(server, system)
  removeSilent(server, now, system)
}

function removeSurplus(server: Server, system: System): void {
  if (server.duties.includes(SIZE_REQUEST_ID)) return
  const { activeSize } = clusterConfigOf(server)
  if (countMembers(server) <= activeSize) return
  const names = memberNames(server)
  const own = server.config.name
  const others = names.filter((name) => name !== own)
  const chosen = others[system.draw('removal-choice', 0, others.length - 1)]
  if (chosen === undefined) return
  const why = `peer number ${names.length} > expected size ${activeSize}`
  say(system, 'INFO', `${own}: removing node: ${chosen}; ${why}`)
  remove(server, chosen, SIZE_REQUEST_ID, system)
}

function removeSilent(server: Server, now: number, system: System): void {
  const limitUs = seconds(clusterConfigOf(server).removeDelay)
  for (const peer of [...server.raft.peers.keys()]) {
    if (server.duties.includes(ACTIVITY_REQUEST_ID) || server.raft.state !== 'leader') return
    const silentUs = now - (lastActivityUs(server.raft, peer) ?? now)
    if (silentUs <= limitUs) continue
    const why = `last activity ${goDuration(silentUs)} ago`
    say(system, 'INFO', `${server.config.name}: removing node: ${peer}; ${why}`)
    remove(server, peer, ACTIVITY_REQUEST_ID, system)
  }
}

function remove(server: Server, member: string, requestId: number, system: System): void {
  server.duties.push(requestId)
  const removal = command<RemoveCommand>({ name: 'etcd:remove', member })
  feed(server, { kind: 'propose', command: removal, requestId }, system)
}

/** One peer's tick: Raft sends an append, or keeps the tick while an answer is outstanding. */
export function onHeartbeatTick(server: Server, number: number, system: System): void {
  const peer = server.linkNames[number]
  const link = peer === undefined ? undefined : server.links.get(peer)
  if (link === undefined) return
  const now = system.monotonic()
  link.nextTickUs = nextTick(link.nextTickUs, server.config.heartbeatUs, now)
  system.setTimer(HEARTBEAT_TIMER, number, link.nextTickUs - now)
  feed(server, { kind: 'heartbeat-due', peer: link.name }, system)
}

/**
 * Lets heartbeats begin that are due, before a leader hears of a higher term: one that was halted finds its
 * ticks at hand, and what others sent must be read first (measured).
 */
export function catchUpHeartbeats(server: Server, term: number, system: System): void {
  if (server.raft.state !== 'leader' || term <= server.raft.term) return
  const now = system.monotonic()
  for (const peer of server.raft.peers.keys()) {
    const link = server.links.get(peer)
    if (link !== undefined && link.nextTickUs <= now) onHeartbeatTick(server, link.number, system)
  }
}

/**
 * What this member will do without a timer: take a snapshot, let a key expire, warn of late heartbeats, and,
 * as a leader, warn of peers that it misses and remove them. See `Program.leftUntil`.
 */
export function fastForwardLimits(server: Server, system: System): readonly number[] {
  const { raft, config, store } = server
  const now = system.monotonic()
  const entriesLeft = config.snapshotCount - (raft.commitIndex - raft.snapshotIndex)
  const untilExpiry = (store.expiries.entries[0]?.expirationUs ?? NEVER) - system.wallClock()
  const left = [entriesLeft, untilExpiry - 1, raft.nextLateWarningUs - now - 1]
  if (raft.state !== 'leader') return left
  const removalUs = seconds(clusterConfigOf(server).removeDelay)
  for (const { lastActivityUs, nextWarningUs } of raft.peers.values()) {
    left.push(nextWarningUs - now - 1, lastActivityUs + removalUs - now)
  }
  return left
}
