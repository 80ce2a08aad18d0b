import type { DialBlocked } from '../../../sim/network/event.ts'
import type { Recorded } from '../../../world/trace/event.ts'

/** A machine dialled the peer address of another one and had no way to it. */
export interface BlockedPeer {
  /** Who dialled. */
  readonly machine: string
  /** Whose address it is. */
  readonly owner: string
  /** `host:port`. */
  readonly address: string
  readonly why: DialBlocked['why']
  /** Numbers of the events that show it, rising: the address was given out, then dialled. */
  readonly evidence: readonly number[]
}

/** Every dial to a peer address that cannot be reached from where it was dialled, in order. */
export function blockedPeers(events: readonly Recorded[]): readonly BlockedPeer[] {
  const givenOut = new Map<string, number>()
  const blocked: BlockedPeer[] = []
  for (const { machine, seq, event } of events) {
    for (const address of peerAddressesIn(event)) {
      if (!givenOut.has(address)) givenOut.set(address, seq)
    }
    if (event.kind !== 'dial.blocked' || machine === null) continue
    const since = givenOut.get(event.address)
    if (since === undefined) continue
    const { to: owner, why } = event
    blocked.push({ machine, owner, address: event.address, why, evidence: [since, seq] })
  }
  return blocked
}

function peerAddressesIn(event: Recorded['event']): readonly string[] {
  switch (event.kind) {
    case 'etcd.configured':
      return event.cluster.split(',').map((pair) => placeOf(pair.replace(/^[^=]*=/, '')))
    case 'discovery.registered':
      return [placeOf(event.url)]
    case 'server.listening':
    case 'member.added':
      return [placeOf(event.peerUrl)]
    default:
      return []
  }
}

const placeOf = (url: string): string => url.replace(/^https?:\/\//, '')
