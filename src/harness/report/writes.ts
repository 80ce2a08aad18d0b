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
import { formValue } from '../../base/go/form.ts'
import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { METHODS } from '../../etcd/api/methods.ts'
import { type Route, routeOf } from '../../etcd/api/route.ts'
import type { Message } from '../../etcd/api/schema.ts'
import type { Conclusion } from '../../etcd/client/conclusion.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { isKeyRange, readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { GrpcBody } from '../../sim/network/http.ts'
import type { Action } from '../../world/actions/action.ts'
import { isAudit, type RequestAction } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import type { RunView } from '../engine/run-view.ts'

/** A change that a request asks for. */
interface WantedChange {
  /** Such as `v3 put a`, or `ANY`. */
  readonly name: string
  readonly value?: string | undefined
  /** In a transaction: the result of the comparisons for which the change is made. */
  readonly ifSucceeded?: boolean
}

/** A request that may change keys. */
export interface Write {
  outcome: RequestOutcome
  readonly changes: readonly WantedChange[]
  /** Null while the client waits, and for a request that asks for no change. */
  conclusion: Conclusion | null
}

interface AppliedChange {
  readonly api: 'v2' | 'v3'
  readonly operation: 'put' | 'delete'
  readonly key: string
  readonly value?: string | undefined
  /** The revision, or the index of the v2 store. */
  readonly index: number
}

/** A change of a key, as the first member applied it. */
export interface KeyChange extends AppliedChange {
  readonly record: TraceRecord
  /** The times at which the members applied it. */
  readonly appliedAt: SimTime[]
  /** True if a TTL or a lease has run out. */
  readonly hasExpired: boolean
  /** The host that last asked for the change over gRPC, as `etcdctl lock` does for a key that no step names. */
  readonly lastCaller: string | undefined
  /** The requests that may have made the change. */
  readonly candidates: readonly Write[]
  /** The candidates, or none if a workload or an `expire` step may have made the change. */
  readonly sources: readonly Write[]
  /** True if one of `sources` made the change, and none of them succeeded for its client. */
  readonly isUnacknowledged: boolean
}

/** Stands for the change of a request that may write any key. */
const ANY = '*'

const KINDS = new Set([
  ...REQUEST_EVENT_KINDS,
  'kv.changed',
  'store.changed',
  'store.expired',
  'lease.expired',
  'http.requested',
])

/** Returns the changes of keys so far, and the requests that may have made each. */
export function listKeyChanges(run: Pick<RunView, 'eventsOfKind'>): readonly KeyChange[] {
  const outcomes = new Map<string, RequestOutcome>()
  const writes = new Map<RequestAction, Write>()
  /** The writes that are neither acknowledged nor refused yet, and so may make the next change. */
  const open = new Set<Write>()
  const expired = new Set<string>()
  const changes = new Map<
    string,
    Omit<KeyChange, 'sources' | 'isUnacknowledged'> & { hasOtherWriters: boolean }
  >()
  const callers = new Map<string, string>()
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
    if (event.kind === 'http.requested' && event.grpcPreview && machine !== null)
      for (const { name } of listCallChanges(routeOf(event), event.grpcPreview))
        callers.set(name, machine)
    if (event.kind === 'lease.expired')
      for (const key of event.keys) expired.add(`v3 delete ${key}`)
    const applied = isDiscoveryHost(machine) ? undefined : readChange(event)
    if (applied === undefined) continue
    const name = nameChange(applied)
    // After a restore or a split, another change can have the same index.
    const id = `${applied.index} ${name} ${applied.value}`
    changes.get(id)?.appliedAt.push(record.t)
    if (changes.has(id)) continue
    const hasExpired = event.kind === 'store.expired' || expired.delete(name)
    const candidates = hasExpired
      ? []
      : [...open].filter((write) =>
          write.changes.some((one) => one.name === ANY || asksFor(one, applied)),
        )
    const facts = { record, appliedAt: [record.t], hasExpired, lastCaller: callers.get(name) }
    callers.delete(name)
    changes.set(id, { ...applied, ...facts, candidates, hasOtherWriters })
  }
  return [...changes.values()].map(({ hasOtherWriters, ...change }) => {
    const candidates = change.candidates.filter(
      (write) => !isRefused(write) && (readResponse(write).index ?? change.index) === change.index,
    )
    const sources = hasOtherWriters ? [] : candidates
    const isUnacknowledged =
      sources.length > 0 && sources.every((write) => !mayWriteAny(write) && hasGivenUp(write))
    return { ...change, candidates, sources, isUnacknowledged }
  })
}

function readChange(event: TraceEvent): AppliedChange | undefined {
  if (event.kind === 'store.expired')
    return { api: 'v2', operation: 'delete', key: event.key, index: event.storeIndex }
  if (event.kind !== 'kv.changed' && event.kind !== 'store.changed') return undefined
  const { key, value } = event
  const operation = /delete/i.test(event.operation) ? 'delete' : 'put'
  return event.kind === 'kv.changed'
    ? { api: 'v3', operation, key, value, index: event.revision }
    : { api: 'v2', operation, key, value, index: event.storeIndex }
}

const nameChange = ({ api, operation, key }: AppliedChange): string => `${api} ${operation} ${key}`

const asksFor = ({ name }: WantedChange, change: AppliedChange): boolean =>
  name === nameChange(change) ||
  (change.operation === 'put' &&
    name === `${change.api} append ${change.key.replace(/\/\d+$/, '')}`)

/**
 * Narrows the candidates of a change down by their values and responses. Also returns the value, which
 * is taken from the requests if the event lacks it.
 */
export function findWriters(change: KeyChange) {
  const listMatches = (write: Write) => {
    const { succeeded } = readResponse(write)
    return write.changes.filter(
      ({ value = change.value, ifSucceeded = succeeded, ...one }) =>
        asksFor(one, change) &&
        value === (change.value ?? value) &&
        ifSucceeded === (succeeded ?? ifSucceeded),
    )
  }
  const naming = change.candidates.filter((write) => listMatches(write).length > 0)
  const unspecific = change.candidates.filter(mayWriteAny)
  const isConfirmed = (write: Write) => readResponse(write).index === change.index
  const groups = [naming.filter(isConfirmed), naming, unspecific.filter(isConfirmed), unspecific]
  const writers = groups.find((group) => group.length > 0) ?? []
  const [requested, ...others] = new Set(writers.flatMap(listMatches).map(({ value }) => value))
  return { writers, value: change.value ?? (others.length === 0 ? requested : undefined) }
}

/** Returns true if a request asks for a change, and no key that it names has changed since it was sent. */
export function isUncommittedWrite(
  action: RequestAction,
  sentAt: SimTime,
  changes: readonly KeyChange[],
): boolean {
  const wanted = listChanges(action).map(({ name }) => name)
  if (wanted.length === 0 || wanted.includes(ANY)) return false
  return !changes.some(
    ({ record, key }) =>
      record.t >= sentAt &&
      record.event.kind !== 'store.expired' &&
      wanted.some((one) => one.endsWith(` ${key}`)),
  )
}

const isAcknowledged = ({ conclusion }: Write): boolean => conclusion?.kind === 'succeeded'
const isRefused = ({ conclusion }: Write): boolean => conclusion?.kind === 'refused'
const mayWriteAny = ({ changes }: Write): boolean => changes.some(({ name }) => name === ANY)
export const hasGivenUp = ({ conclusion }: Write): boolean => conclusion?.kind === 'unknown'

/** Returns the revision or index that an acknowledged write has reported, and the result of its comparisons. */
function readResponse(write: Write): {
  index?: number | undefined
  succeeded?: boolean | undefined
} {
  if (!isAcknowledged(write)) return {}
  const { action, grpc, text, result } = write.outcome
  const route = action.kind === 'etcdctl' ? undefined : routeOf(action)
  const response =
    route?.kind === 'rpc' ? parseBody(METHODS[route.rpc][1], grpc ?? text) : undefined
  const { header, succeeded } = (response ?? {}) as Partial<Message<'TxnResponse'>>
  return { index: Number(header?.revision ?? result?.index) || undefined, succeeded }
}

const writesWithoutRequest = (action: Action): boolean =>
  (action.kind === 'expire' && action.target.kind === 'lease') ||
  (action.kind === 'workload' && !isAudit(action))

function listChanges(action: RequestAction): readonly WantedChange[] {
  if (action.kind === 'etcdctl') return listCommandChanges(action)
  const route = routeOf(action)
  if (route.kind === 'keys') {
    const key = decodeUtf8(route.key)
    if (route.operation === 'delete') return [{ name: `v2 delete ${key}` }]
    if (route.operation !== 'write') return []
    // A POST creates a key in the directory that it names.
    const name = `v2 ${action.method === 'POST' ? 'append' : 'put'} ${key}`
    return [{ name, value: decodeUtf8(formValue(route.form, 'value')) || undefined }]
  }
  return listCallChanges(route, action.body)
}

function listCallChanges(route: Route, body: string | GrpcBody): readonly WantedChange[] {
  if (route.kind !== 'rpc') return []
  const { rpc } = route
  const [, name] = /\.KV\/(Put|DeleteRange|Txn)$/.exec(rpc) ?? []
  if (name === undefined) return /LeaseRevoke|\.(Lock|Election)\//.test(rpc) ? [{ name: ANY }] : []
  return listOperationChanges({ [`request${name}`]: parseBody(METHODS[rpc][0], body) })
}

function listCommandChanges(action: Extract<RequestAction, { kind: 'etcdctl' }>): WantedChange[] {
  const { operation, key, value, recursive } = action.keyRequest ?? {}
  if (operation === 'get' || operation === 'watch') return []
  if (operation !== undefined) return [{ name: recursive ? ANY : `v3 ${operation} ${key}`, value }]
  const line = readCommand(action)
  const { name = '', positionals } = line
  if (name === 'put') return [{ name: `v3 put ${positionals[0]}`, value: positionals[1] }]
  if (name === 'del' && !isKeyRange(line)) return [{ name: `v3 delete ${positionals[0]}` }]
  return ['del', 'txn', 'lease revoke'].includes(name) ? [{ name: ANY }] : []
}

/** The fields of a KV request that name the keys that it writes. */
interface Operation {
  readonly requestPut?: { readonly key: string; readonly value?: string }
  readonly requestDeleteRange?: { readonly key: string; readonly rangeEnd?: string }
  readonly requestTxn?: { readonly success?: Operation[]; readonly failure?: Operation[] }
}

function listOperationChanges(operation: Operation): WantedChange[] {
  const { requestPut: put, requestDeleteRange: range, requestTxn } = operation
  if (put)
    return [
      { name: `v3 put ${decodeUtf8(put.key)}`, value: decodeUtf8(put.value ?? '') || undefined },
    ]
  if (range) return [{ name: range.rangeEnd ? ANY : `v3 delete ${decodeUtf8(range.key)}` }]
  const { success = [], failure = [] } = requestTxn ?? {}
  return [success, failure].flatMap((branch) =>
    branch
      .flatMap(listOperationChanges)
      .map((one) => ({ ...one, ifSucceeded: branch === success })),
  )
}
