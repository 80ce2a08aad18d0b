import { BUCKET_SLOTS, type Directory } from '../../../src/etcd/v2store/node.ts'
import type { Recording } from './recording.ts'

/**
 * R2: returns the random draws that make an unsorted directory listing come out in a recorded
 * order, or undefined if none do. Up to eight children share one Go map bucket and need one draw,
 * the start slot. Larger directories need a sequence of draws.
 *
 * @param expected - Names of the visible children, in the recorded order.
 */
export function listingDraws(
  directory: Directory,
  expected: readonly string[],
): readonly number[] | undefined {
  const { slots, children } = directory
  if (slots === null) return permutation([...children.keys()], expected)
  for (let start = 0; start < BUCKET_SLOTS; start += 1) {
    const order = [...slots.slice(start), ...slots.slice(0, start)]
    const shown = order.filter((name) => name !== null && expected.includes(name))
    if (shown.join('/') === expected.join('/')) return [start]
  }
  return undefined
}

/** Returns, for each name in turn, its index among the remaining names. Hidden names come last. */
function permutation(
  names: readonly string[],
  expected: readonly string[],
): readonly number[] | undefined {
  const remaining = [...names]
  if (expected.some((name) => !remaining.includes(name))) return undefined
  const hidden = names.filter((name) => !expected.includes(name))
  return [...expected, ...hidden].slice(0, -1).map((name) => {
    const index = remaining.indexOf(name)
    remaining.splice(index, 1)
    return index
  })
}

/**
 * The key orders of the unsorted listings that discovery services returned, queued per client and
 * server. Each is consumed once.
 */
export class RecordedListings {
  private readonly orders = new Map<string, (readonly string[])[]>()
  private readonly pendingClients = new Map<string, string[]>()

  constructor(recording: Recording) {
    const listings = recording.timeline.filter(
      ({ from, path, status }) => from !== 'operator' && isListing(path) && status === 200,
    )
    for (const exchange of [...listings].sort((a, b) => a.t_ms - b.t_ms)) {
      add(this.orders, `${exchange.from} ${exchange.to}`, namesIn(exchange.responseBody))
    }
  }

  /** Records a request, so that `take` knows which client a listing is for. */
  recordRequest(from: string, to: string, path: string): void {
    if (isListing(path)) add(this.pendingClients, to, from)
  }

  /** Returns the recorded order of the next listing that host `to` serves, if there is one. */
  take(to: string): readonly string[] | undefined {
    const from = this.pendingClients.get(to)?.shift()
    return from === undefined ? undefined : this.orders.get(`${from} ${to}`)?.shift()
  }
}

function isListing(path: string): boolean {
  return path.includes('sorted=false')
}

function add<T>(lists: Map<string, T[]>, key: string, value: T): void {
  const list = lists.get(key)
  if (list === undefined) lists.set(key, [value])
  else list.push(value)
}

function namesIn(body: unknown): readonly string[] {
  const parsed = JSON.parse(String(body)) as { node?: { nodes?: readonly { key: string }[] } }
  return (parsed.node?.nodes ?? []).map(({ key }) => key.slice(key.lastIndexOf('/') + 1))
}
