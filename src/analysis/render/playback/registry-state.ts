import type { SimTime } from '../../../base/time.ts'
import type { Action } from '../../../world/actions/action.ts'
import { erasesDisk } from '../../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** One key in the discovery registry. */
export interface RegistryRow {
  /** The stored value, a URL or `name=url`; empty for `_state`. */
  readonly value: string
  /** The time at which the TTL expires, or null if there is no TTL. */
  readonly until: SimTime | null
  /** The store index of the last write, in the cluster that hosts the registry; 0 in v3 discovery. */
  readonly index: number
  /** True for a key that has expired. It stays here so that it can be drawn crossed out. */
  readonly isExpired?: true
}

type Registry = Readonly<Record<string, RegistryRow>>

const UNDER_TOKEN = /(\/[0-9a-f]{32}\/([^/]+))$/

/** Follows the steps that erase or restore the disks of the discovery service's hosts. */
class ServiceDisks {
  private readonly hosts = new Set<string>()
  private readonly backups = new Map<string, Registry>()
  /** By host: what a step has put on its disk. A running etcd keeps its own data until it restarts. */
  private readonly pending = new Map<string, Registry>()
  /** The hosts that have lost the current registry, and have not caught up since. */
  private readonly outdated = new Set<string>()

  /** Returns the registry that replaces the current one once no host holds that any more. */
  next(current: Registry, { machine, event }: TraceRecord): Registry | undefined {
    if (event.kind === 'action.applied') this.trackStep(current, event.action)
    if (machine === null || !isDiscoveryHost(machine)) return undefined
    this.hosts.add(machine)
    if (event.kind === 'store.changed' || event.kind === 'kv.changed') this.outdated.delete(machine)
    const isRestart = event.kind === 'machine.crashed' || event.kind === 'etcd.started'
    const stored = isRestart ? this.pending.get(machine) : undefined
    if (stored === undefined) return undefined
    this.pending.delete(machine)
    this.outdated.add(machine)
    if (this.outdated.size < this.hosts.size) return undefined
    this.outdated.clear()
    return stored
  }

  private trackStep(current: Registry, action: Action): void {
    if (!('machine' in action) || !isDiscoveryHost(action.machine)) return
    if (action.kind === 'backup-disk') this.backups.set(action.machine, current)
    const backup = action.kind === 'restore-disk' ? this.backups.get(action.of) : undefined
    if (backup !== undefined) this.pending.set(action.machine, backup)
    if (erasesDisk(action)) this.pending.set(action.machine, {})
  }
}

/**
 * Tracks the discovery registry. `store.changed` events carry no value, so values are taken from
 * the preceding PUT request. The registry may be on the public discovery service or on a
 * self-hosted cluster.
 */
export class RegistryTracker {
  /** The body of the latest PUT for each key, by path starting at the token. */
  private readonly written = new Map<string, string>()

  /**
   * True if any member uses v3 discovery. Its registry writes are then derived from the members'
   * own discovery events.
   */
  private isV3 = false

  private readonly disks = new ServiceDisks()

  /** Returns the registry after an event, or the same object if it is unchanged. */
  next(registry: Registry, record: TraceRecord): Registry {
    const { t, event } = record
    const replaced = this.disks.next(registry, record)
    if (replaced !== undefined) return replaced
    if (event.kind === 'etcd.configured') this.isV3 ||= event.traits.includes('v3-discovery')
    if (event.kind === 'discovery.registered' && this.isV3) {
      const { name, peerUrl: url } = event
      return { ...registry, [url]: { value: `${name}=${url}`, until: null, index: 0 } }
    }
    if (event.kind === 'http.requested' && event.method === 'PUT') {
      const [, path] = UNDER_TOKEN.exec(event.path.split('?')[0] ?? '') ?? []
      if (path !== undefined) this.written.set(path, event.body)
      return registry
    }
    if (event.kind !== 'store.changed' && event.kind !== 'store.expired') return registry
    const [, path, name] = UNDER_TOKEN.exec(event.key) ?? []
    if (path === undefined || name === undefined) return registry
    const row = registry[name]
    if (event.kind === 'store.expired')
      return row && !row.isExpired ? { ...registry, [name]: { ...row, isExpired: true } } : registry
    if (event.operation === 'delete') {
      if (row === undefined) return registry
      return Object.fromEntries(Object.entries(registry).filter(([key]) => key !== name))
    }
    // Every member of the hosting cluster emits an event for the same write.
    const { storeIndex: index } = event
    if (name === '_config' || row?.index === index) return registry
    if (name === '_state') return { _state: { value: '', until: null, index }, ...registry }
    const form = new URLSearchParams(this.written.get(path) ?? '')
    const ttl = form.get('ttl')
    const until = ttl === null ? null : t + Number(ttl) * 1_000_000
    return { ...registry, [name]: { value: form.get('value') ?? '', until, index } }
  }
}
