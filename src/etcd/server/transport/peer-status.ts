import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { RemoteLink, StreamKind, Transport } from './state.ts'

/** The package of its lines. */
export const RAFTHTTP = 'rafthttp'

/** A stream in upstream's words. */
export function streamName(stream: StreamKind): string {
  return stream === 'msgapp' ? 'stream MsgApp v2' : 'stream Message'
}

/**
 * Something got through. No two peers become active in the same microsecond: who was first decides
 * who is connected longest.
 *
 * Source: etcd v3.4.23, api/rafthttp/peer_status.go, activate.
 */
export function activate(transport: Transport, link: RemoteLink, system: System): void {
  if (link.activeSince !== null) return
  transport.activatedUs = Math.max(system.monotonic(), transport.activatedUs + 1)
  link.activeSince = transport.activatedUs
  say(system, 'I', RAFTHTTP, `peer ${link.id} became active`)
}

/** What failed, and how: `{ action: 'read', source: 'stream Message' }`. */
export interface Failure {
  readonly action: 'dial' | 'read' | 'write' | 'heartbeat' | 'post'
  readonly source: string
  readonly why: string
}

/** Something did not get through; only the first time is told. Source: the same, deactivate. */
export function deactivate(
  link: RemoteLink,
  { action, source, why }: Failure,
  system: System,
): void {
  if (link.activeSince === null) return
  say(system, 'E', RAFTHTTP, `failed to ${action} ${link.id} on ${source} (${why})`)
  say(system, 'I', RAFTHTTP, `peer ${link.id} became inactive (message send to peer failed)`)
  link.activeSince = null
}

/** A line about one end of a stream: `lost the TCP streaming connection with peer ...`. */
export function sayOfStream(
  system: System,
  level: 'I' | 'W',
  what: 'established a' | 'lost the' | 'closed the' | 'closed an existing',
  end: { readonly id: string; readonly stream: StreamKind; readonly role: 'reader' | 'writer' },
): void {
  const name = `${streamName(end.stream)} ${end.role}`
  say(system, level, RAFTHTTP, `${what} TCP streaming connection with peer ${end.id} (${name})`)
}
