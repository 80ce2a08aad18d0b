import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'

/** One row of what stands under a token. */
export interface ListRow {
  /** As it was written: a URL, or `name=url`; empty for the mark that the cluster was started. */
  readonly value: string
  /** When it leaves the list; null for never. */
  readonly until: SimTime | null
  /** Of the write that made it, in the key space of whoever keeps the list. */
  readonly index: number
}

type List = Readonly<Record<string, ListRow>>

const UNDER_TOKEN = /(\/[0-9a-f]{32}\/([^/]+))$/

/**
 * Follows the list of a token. `store.changed` says which key has changed, not what is in it: that is taken from
 * the request that asked for it. Any host may keep the list: the service, or a cluster of one's own.
 */
export class ListTeller {
  /** Bodies of the last requests that wrote, by key from the token on. */
  private readonly written = new Map<string, string>()

  /** The list after one more event; the very same object when nothing has changed. */
  next(list: List, { t, event }: Recorded): List {
    if (event.kind === 'http.requested' && event.method === 'PUT') {
      const [, path] = UNDER_TOKEN.exec(event.path.split('?')[0] ?? '') ?? []
      if (path !== undefined) this.written.set(path, event.body)
      return list
    }
    if (event.kind !== 'store.changed' && event.kind !== 'store.expired') return list
    const [, path, name] = UNDER_TOKEN.exec(event.key) ?? []
    if (path === undefined || name === undefined) return list
    if (event.kind === 'store.expired' || event.action === 'delete') {
      if (!(name in list)) return list
      return Object.fromEntries(Object.entries(list).filter(([key]) => key !== name))
    }
    // Each member of a cluster that keeps the list tells of the same write.
    const { index } = event
    if (name === '_config' || list[name]?.index === index) return list
    if (name === '_state') return { _state: { value: '', until: null, index }, ...list }
    const form = new URLSearchParams(this.written.get(path) ?? '')
    const ttl = form.get('ttl')
    const until = ttl === null ? null : t + Number(ttl) * 1_000_000
    return { ...list, [name]: { value: form.get('value') ?? '', until, index } }
  }
}
