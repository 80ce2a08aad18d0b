import { hostOf } from '../../base/address.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { createPeersLabel } from './format-http.ts'
import type { Label } from './label.ts'

/** A message between a machine and the service of v3 discovery. */
export interface DiscoveryMessage {
  readonly from: string
  readonly to: string
  readonly label: Label
  readonly isRegistration: boolean
}

/** A machine whose etcd is in v3 discovery. */
interface Discoverer {
  readonly peerUrl: string
  /** The host to which the machine last sent a request. */
  service: string
  /** True once the machine has requested the cluster size. Its next read is for the members. */
  hasRequestedSize: boolean
}

/**
 * Labels the calls of v3 discovery like those of v2 discovery. The calls are ordinary KV reads and
 * writes, so their purpose is inferred from the sender's progress in the protocol.
 */
export class V3DiscoveryMessages {
  private readonly machines = new Map<string, Discoverer>()

  /** Returns the message that an event stands for, if any. Must be called with every event. */
  next({ machine, event }: TraceRecord): DiscoveryMessage | undefined {
    if (machine === null) return undefined
    if (event.kind === 'etcd.configured' && event.traits.includes('v3-discovery')) {
      const discoverer = { peerUrl: event.peerUrls[0] ?? '', service: '', hasRequestedSize: false }
      if (event.bootstrapMode === 'new') this.machines.set(machine, discoverer)
    }
    const discoverer = this.machines.get(machine)
    if (discoverer === undefined) return undefined
    const response = { from: discoverer.service, to: machine, isRegistration: false }
    switch (event.kind) {
      case 'http.requested': {
        discoverer.service = event.to
        const isRegistration = event.path.endsWith('/Put')
        const label = labelRequest(discoverer, event.path)
        return { from: machine, to: event.to, label, isRegistration }
      }
      case 'http.failed':
        discoverer.hasRequestedSize = false
        return undefined
      case 'discovery.registered':
        return { ...response, label: ['registered', 'stored'] }
      case 'discovery.peers-listed': {
        const hosts = event.peers.map(hostOf)
        return { ...response, label: createPeersLabel(hosts) }
      }
      case 'cluster.bootstrapped':
      case 'discovery.failed':
        this.machines.delete(machine)
        return undefined
      default:
        return undefined
    }
  }
}

function labelRequest(discoverer: Discoverer, path: string): Label {
  if (path.endsWith('/Put')) return [`put ${hostOf(discoverer.peerUrl)}`, 'register']
  if (path.endsWith('/Watch')) return ['watch']
  discoverer.hasRequestedSize = !discoverer.hasRequestedSize
  return discoverer.hasRequestedSize ? ['get size'] : ['get peers']
}
