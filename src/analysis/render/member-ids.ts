import { isLoopbackAddress } from '../../base/address.ts'
import type { TraceRecord } from '../../world/trace-record.ts'

/** The kinds of event that say which machine has a member ID. */
export const ID_KINDS: ReadonlySet<string> = new Set(['raft.became-follower', 'member.added'])

/** An event of a member about itself or a peer. */
export interface PeerEvent {
  readonly memberId: string
  readonly peerId: string
  readonly peerMachine: string
  readonly peerUrl?: string
}

/**
 * Returns the machine of the peer, or '' if it is unknown. A peer's loopback URL does not identify
 * it, because each member resolves that URL to its own machine.
 */
export const findPeerMachine = ({ memberId, peerId, peerMachine, peerUrl = '' }: PeerEvent) =>
  peerId !== memberId && isLoopbackAddress(peerUrl) ? '' : peerMachine

/**
 * Returns a function that adds the machine's name after each member ID in a text. gRPC messages
 * have the IDs in decimal, and everything else in hexadecimal.
 */
export function createIdNamer(records: Iterable<TraceRecord>): (text: string) => string {
  const owners = new Map<string, Set<string>>()
  for (const { machine, event } of records) {
    if (!ID_KINDS.has(event.kind)) continue
    const [id, owner] =
      event.kind === 'member.added'
        ? [event.peerId, findPeerMachine(event)]
        : ['memberId' in event ? event.memberId : '', machine]
    if (!owner || !/^[\da-f]+$/.test(id)) continue
    for (const form of [id, String(BigInt(`0x${id}`))])
      owners.set(form, (owners.get(form) ?? new Set<string>()).add(owner))
  }
  return (text) =>
    text.replace(/("?)\b([\da-f]{12,32})\b\1/g, (whole, _, id: string) => {
      const machines = owners.get(id)
      return machines === undefined ? whole : `${whole} (${[...machines].join(' or ')})`
    })
}
