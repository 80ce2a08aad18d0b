import type { SimTime } from '../../../base/time.ts'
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

  /** Returns the registry after an event, or the same object if it is unchanged. */
  next(registry: Registry, { t, event }: TraceRecord): Registry {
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
