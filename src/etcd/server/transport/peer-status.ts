import type { System } from '../../../sim/host/system.ts'
import { logEvent } from '../logger.ts'
import type { RemoteLink, StreamKind, Transport } from './state.ts'

/** The package name in the transport's log lines. */
export const RAFTHTTP = 'rafthttp'

/** Returns the name of a stream type as it appears in upstream's log lines. */
export function streamName(stream: StreamKind): string {
  return stream === 'msgapp' ? 'stream MsgApp v2' : 'stream Message'
}

/**
 * Marks a peer as active after a successful exchange. Activation times are strictly increasing, so
 * that `longestConnected` has no ties.
 *
 * Source: etcd v3.4.23, api/rafthttp/peer_status.go, activate.
 */
export function activatePeer(transport: Transport, link: RemoteLink, system: System): void {
  if (link.activeSince !== null) return
  transport.activatedUs = Math.max(system.monotonic(), transport.activatedUs + 1)
  link.activeSince = transport.activatedUs
  logEvent(system, {
    level: 'info',
    msg: 'peer became active',
    fields: { 'peer-id': link.id },
    capnslog: [['I', RAFTHTTP, `peer ${link.id} became active`]],
  })
}

/** A failed operation on a peer, such as `{ action: 'read', source: 'stream Message' }`. */
export interface PeerFailure {
  readonly action: 'dial' | 'read' | 'write' | 'heartbeat' | 'post'
  readonly source: string
  readonly reason: string
}

/**
 * Marks a peer as inactive. Only the first failure is logged.
 *
 * Source: etcd v3.4.23, api/rafthttp/peer_status.go, deactivate.
 */
export function deactivatePeer(
  link: RemoteLink,
  { action, source, reason }: PeerFailure,
  system: System,
): void {
  if (link.activeSince === null) return
  const error = `failed to ${action} ${link.id} on ${source} (${reason})`
  const change = 'became inactive (message send to peer failed)'
  logEvent(system, {
    level: 'warn',
    msg: `peer ${change}`,
    fields: { 'peer-id': link.id, error },
    capnslog: [
      ['E', RAFTHTTP, error],
      ['I', RAFTHTTP, `peer ${link.id} ${change}`],
    ],
  })
  link.activeSince = null
}

/** Logs a change of a stream's state, such as `lost the TCP streaming connection with peer ...`. */
export function logStreamStatus(
  system: System,
  level: 'I' | 'W',
  change: 'established a' | 'lost the' | 'closed the' | 'closed an existing',
  end: { readonly id: string; readonly stream: StreamKind; readonly role: 'reader' | 'writer' },
): void {
  const name = `${streamName(end.stream)} ${end.role}`
  const connection = `${change} TCP streaming connection with`
  const capnslog = [[level, RAFTHTTP, `${connection} peer ${end.id} (${name})`]] as const
  const fields = { [`stream-${end.role}-type`]: streamName(end.stream), 'remote-peer-id': end.id }
  const msg = `${connection.replace(/ (?:an?|the) /, ' ')} remote peer`
  logEvent(system, { level: level === 'W' ? 'warn' : 'info', msg, fields, capnslog })
}
