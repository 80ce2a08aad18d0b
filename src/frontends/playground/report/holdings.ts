// Which keys the host of an application holds: those that are attached to a lease that it was granted.
//
// A lock or an election may be a queue, in which every contender has such a key and only the oldest one
// holds. etcd does not mark a queue. It shows in the requests, which ask for the first or the last
// key of a range in the order of creation.

import type { ApplicationLogRow } from '../../../analysis/render/walk/application-rows.ts'
import { decodeUtf8 } from '../../../base/text/utf8.ts'
import type { SimTime } from '../../../base/time.ts'
import { nameEnums } from '../../../etcd/api/message-forms.ts'
import { routeOf } from '../../../etcd/api/route.ts'
import type { Message } from '../../../etcd/api/schema.ts'
import { parseBody } from '../../../etcd/client/read-call.ts'
import type { Action } from '../../../world/actions/action.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** What a host holds from a time on. */
export interface Holding {
  readonly t: SimTime
  readonly host: string
  /** A list for display. Empty if the host holds nothing. */
  readonly keys: string
}

/** The keys from `from` up to, but not including, `to`. */
interface Queue {
  readonly from: string
  readonly to: string
}

const MAX_LISTED_KEYS = 3

/** Returns the changes of what the hosts hold, at the times at which a member has first applied them. */
export function listHoldings(
  events: readonly TraceRecord[],
  log: readonly ApplicationLogRow[],
): readonly Holding[] {
  const owners = new Map(log.flatMap(({ lease, host }) => (lease ? [[lease, host]] : [])))
  if (owners.size === 0) return []
  const queues = listQueues(events)
  /** The lease of each key that has one, in the order in which the keys were attached. */
  const leases = new Map<string, string>()
  const applied = new Set<string>()
  const current = new Map<string, string>()
  const holdings: Holding[] = []
  for (const { t, machine, event } of events) {
    if (event.kind !== 'kv.changed' || isDiscoveryHost(machine)) continue
    const { key, revision, attachedTo } = event
    const isRepeated = applied.has(`${revision} ${key}`)
    applied.add(`${revision} ${key}`)
    if (isRepeated || leases.get(key) === attachedTo) continue
    if (attachedTo === undefined) leases.delete(key)
    else leases.set(key, attachedTo)
    const held = omitWaiters([...leases], queues)
    for (const host of new Set(owners.values())) {
      const keys = formatKeys(
        held.flatMap(([one, lease]) => (owners.get(lease) === host ? one : [])),
      )
      if (keys !== (current.get(host) ?? '')) holdings.push({ t, host, keys })
      current.set(host, keys)
    }
  }
  return holdings
}

function omitWaiters(keys: readonly (readonly [string, string])[], queues: readonly Queue[]) {
  const occupied = new Set<Queue>()
  return keys.filter(([key]) => {
    const queue = queues.find(({ from, to }) => from <= key && key < to)
    return queue === undefined || (!occupied.has(queue) && occupied.add(queue))
  })
}

function formatKeys(keys: readonly string[]): string {
  const more = keys.length > MAX_LISTED_KEYS ? ` and ${keys.length - MAX_LISTED_KEYS} more` : ''
  return keys.slice(0, MAX_LISTED_KEYS).join(', ') + more
}

function listQueues(events: readonly TraceRecord[]): readonly Queue[] {
  const all = events.flatMap(({ event }) =>
    event.kind === 'action.applied' ? findQueues(event.action) : [],
  )
  return [...new Map(all.map((queue) => [queue.from, queue])).values()]
}

function findQueues(action: Action): readonly Queue[] {
  if (action.kind !== 'raw-request') return []
  const route = routeOf(action)
  switch (route.kind === 'rpc' && route.rpc) {
    case 'v3lockpb.Lock/Lock':
      return toServerQueue(parseBody('LockRequest', action.body)?.name)
    case 'v3electionpb.Election/Campaign':
      return toServerQueue(parseBody('CampaignRequest', action.body)?.name)
    case 'etcdserverpb.KV/Range':
      return toClientQueue(parseBody('RangeRequest', action.body))
    case 'etcdserverpb.KV/Txn': {
      const { success = [], failure = [] } = parseBody('TxnRequest', action.body) ?? {}
      return [...success, ...failure].flatMap(({ requestRange }) => toClientQueue(requestRange))
    }
    default:
      return []
  }
}

/** The server keeps the keys of a lock or an election under `name/`. "0" is the character after "/". */
const toServerQueue = (name: string | undefined): readonly Queue[] =>
  name === undefined ? [] : [{ from: `${decodeUtf8(name)}/`, to: `${decodeUtf8(name)}0` }]

function toClientQueue(range: Message<'RangeRequest'> | undefined): readonly Queue[] {
  if (!range?.rangeEnd || Number(range.limit) !== 1) return []
  const isByCreation = nameEnums('RangeRequest', range).sortTarget === 'CREATE'
  return isByCreation ? [{ from: decodeUtf8(range.key), to: decodeUtf8(range.rangeEnd) }] : []
}
