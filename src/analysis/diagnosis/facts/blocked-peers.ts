import { hostPortOf } from '../../../base/address.ts'
import type { DialBlocked } from '../../../sim/network/event.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** A dial to another machine's peer address that a firewall or a missing route blocked. */
export interface BlockedPeer {
  /** The machine that dialled. */
  readonly machine: string
  /** The machine that has the address. */
  readonly owner: string
  /** `host:port`. */
  readonly address: string
  readonly reason: DialBlocked['reason']
  /** Sequence numbers of the events in which the address was advertised and then dialled. */
  readonly evidence: readonly number[]
}

/** Returns every blocked dial to an advertised peer address, in trace order. */
export function findBlockedPeers(events: readonly TraceRecord[]): readonly BlockedPeer[] {
  const advertisedAt = new Map<string, number>()
  const blocked: BlockedPeer[] = []
  for (const { machine, seq, event } of events) {
    for (const address of peerAddressesIn(event)) {
      if (!advertisedAt.has(address)) advertisedAt.set(address, seq)
    }
    if (event.kind !== 'dial.blocked' || machine === null) continue
    const since = advertisedAt.get(event.address)
    if (since === undefined) continue
    const { to: owner, reason } = event
    blocked.push({ machine, owner, address: event.address, reason, evidence: [since, seq] })
  }
  return blocked
}

function peerAddressesIn(event: TraceRecord['event']): readonly string[] {
  switch (event.kind) {
    case 'etcd.configured':
      return event.cluster.split(',').map((pair) => hostPortOf(pair.replace(/^[^=]*=/, '')))
    case 'discovery.registered':
    case 'server.listening':
    case 'member.added':
      return [hostPortOf(event.peerUrl)]
    default:
      return []
  }
}
