// Finds the writes that etcd committed although their client saw no success.
//
// A change of a key does not name its request, so it is attributed by elimination: its sources are
// all the requests that may have made it.

import { concludeRequest } from '../../analysis/requests/conclusion.ts'
import {
  REQUEST_EVENT_KINDS,
  type RequestOutcome,
  updateOutcomes,
} from '../../analysis/requests/outcome.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { METHODS } from '../../etcd/api/methods.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { Conclusion } from '../../etcd/client/conclusion.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { isKeyRange, readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../world/actions/action.ts'
import { isAudit, type RequestAction } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import type { RunView } from '../engine/run-view.ts'

/** A request that may change keys. */
export interface Write {
  outcome: RequestOutcome
  /** The changes that it asks for, such as `v3 put a`, or `ANY`. */
  readonly changes: readonly string[]
  /** Null while the client waits, and for a request that asks for no change. */
  conclusion: Conclusion | null
}

/** A change of a key, as the first member applied it. */
export interface KeyChange {
  readonly record: TraceRecord
  readonly key: string
  /** The requests that may have made the change. Empty if none did, or if the trace cannot tell. */
  readonly sources: readonly Write[]
  /** True if one of `sources` made the change, and none of them succeeded for its client. */
  readonly isUnacknowledged: boolean
}

/** Stands for the change of a request that may write any key. */
const ANY = '*'

const KINDS = new Set([...REQUEST_EVENT_KINDS, 'kv.changed', 'store.changed', 'lease.expired'])

/** Returns the changes of keys so far, and the requests that may have made each. */
export function listKeyChanges(run: Pick<RunView, 'eventsOfKind'>): readonly KeyChange[] {
  const outcomes = new Map<string, RequestOutcome>()
  const writes = new Map<RequestAction, Write>()
  /** The writes that are neither acknowledged nor refused yet, and so may make the next change. */
  const open = new Set<Write>()
  const expired = new Set<string>()
  const changes = new Map<string, Omit<KeyChange, 'isUnacknowledged'> & { index: number }>()
  let hasOtherWriters = false
  for (const record of run.eventsOfKind(KINDS, 'unrepeated')) {
    const { machine, event } = record
    const outcome = updateOutcomes(outcomes, record)
    if (outcome !== undefined) {
      const write = writes.get(outcome.action) ?? {
        outcome,
        changes: listChanges(outcome.action),
        conclusion: null,
      }
      writes.set(outcome.action, write)
      write.outcome = outcome
      if (write.changes.length > 0) write.conclusion = concludeRequest(outcome)
      if (write.changes.length === 0 || isAcknowledged(write) || isRefused(write))
        open.delete(write)
      else open.add(write)
    }
    if (event.kind === 'action.applied') hasOtherWriters ||= writesWithoutRequest(event.action)
    if (event.kind === 'lease.expired')
      for (const key of event.keys) expired.add(`v3 delete ${key}`)
    if (event.kind !== 'kv.changed' && event.kind !== 'store.changed') continue
    const { operation, key } = event
    const [api, index] =
      event.kind === 'kv.changed' ? ['v3', event.revision] : ['v2', event.storeIndex]
    const change = `${api} ${/delete/i.test(operation) ? 'delete' : 'put'} ${key}`
    if (isDiscoveryHost(machine) || changes.has(`${index} ${change}`)) continue
    const sources =
      hasOtherWriters || expired.delete(change)
        ? []
        : [...open].filter((write) => write.changes.some((one) => one === change || one === ANY))
    changes.set(`${index} ${change}`, { record, key, index, sources })
  }
  return [...changes.values()].map(({ record, key, index, sources: all }) => {
    const sources = all.filter(
      (write) => !isRefused(write) && (readIndex(write) ?? index) === index,
    )
    const isUnacknowledged =
      sources.length > 0 &&
      sources.every((write) => !write.changes.includes(ANY) && hasGivenUp(write))
    return { record, key, sources, isUnacknowledged }
  })
}

/** Returns true if a request asks for a change, and no key that it names has changed since it was sent. */
export function isUncommittedWrite(
  action: RequestAction,
  sentAt: SimTime,
  changes: readonly KeyChange[],
): boolean {
  const wanted = listChanges(action)
  if (wanted.length === 0 || wanted.includes(ANY)) return false
  return !changes.some(
    ({ record, key }) => record.t >= sentAt && wanted.some((one) => one.endsWith(` ${key}`)),
  )
}

const isAcknowledged = ({ conclusion }: Write): boolean => conclusion?.kind === 'succeeded'
const isRefused = ({ conclusion }: Write): boolean => conclusion?.kind === 'refused'
const hasGivenUp = ({ conclusion }: Write): boolean => conclusion?.kind === 'unknown'

/** Returns the revision or index that an acknowledged write has reported, if it has. */
function readIndex(write: Write): number | undefined {
  if (!isAcknowledged(write)) return undefined
  const { header } = (write.outcome.grpc?.messages[0] ?? {}) as { header?: { revision?: number } }
  return Number(header?.revision ?? write.outcome.result?.index) || undefined
}

const writesWithoutRequest = (action: Action): boolean =>
  (action.kind === 'expire' && action.target.kind === 'lease') ||
  (action.kind === 'workload' && !isAudit(action))

/** Returns the changes that a request asks for, such as `v3 put a`. */
function listChanges(action: RequestAction): readonly string[] {
  if (action.kind === 'etcdctl') return listCommandChanges(action)
  const route = routeOf(action)
  if (route.kind === 'keys') {
    if (route.operation === 'write') return [`v2 put ${decodeUtf8(route.key)}`]
    return route.operation === 'delete' ? [`v2 delete ${decodeUtf8(route.key)}`] : []
  }
  if (route.kind !== 'rpc') return []
  const { rpc } = route
  const [, name] = /\.KV\/(Put|DeleteRange|Txn)$/.exec(rpc) ?? []
  if (name === undefined) return /LeaseRevoke|\.(Lock|Election)\//.test(rpc) ? [ANY] : []
  return listOperationChanges({ [`request${name}`]: parseBody(METHODS[rpc][0], action.body) })
}

function listCommandChanges(action: Extract<RequestAction, { kind: 'etcdctl' }>): string[] {
  const { operation, key, recursive } = action.keyRequest ?? {}
  if (operation === 'get' || operation === 'watch') return []
  if (operation !== undefined) return [recursive ? ANY : `v3 ${operation} ${key}`]
  const line = readCommand(action)
  const { name = '', positionals } = line
  if (name === 'put') return [`v3 put ${positionals[0]}`]
  if (name === 'del' && !isKeyRange(line)) return [`v3 delete ${positionals[0]}`]
  return ['del', 'txn', 'lease revoke'].includes(name) ? [ANY] : []
}

/** The fields of a KV request that name the keys that it writes. */
interface Operation {
  readonly requestPut?: { readonly key: string }
  readonly requestDeleteRange?: { readonly key: string; readonly rangeEnd?: string }
  readonly requestTxn?: { readonly success?: Operation[]; readonly failure?: Operation[] }
}

function listOperationChanges({ requestPut, requestDeleteRange, requestTxn }: Operation): string[] {
  if (requestPut) return [`v3 put ${decodeUtf8(requestPut.key)}`]
  if (requestDeleteRange)
    return [requestDeleteRange.rangeEnd ? ANY : `v3 delete ${decodeUtf8(requestDeleteRange.key)}`]
  const { success = [], failure = [] } = requestTxn ?? {}
  return [...success, ...failure].flatMap(listOperationChanges)
}
