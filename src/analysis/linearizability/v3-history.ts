import type { SimTime } from '../../base/time.ts'
import { METHOD_BY_GATEWAY_PATH, METHODS, type MethodName } from '../../etcd/api/methods.ts'
import { parseJsonMessage } from '../../etcd/api/read-json.ts'
import type { Message } from '../../etcd/api/schema.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'

/** A v3 KV request. */
export type V3Request =
  | { readonly kind: 'range'; readonly request: Message<'RangeRequest'> }
  | { readonly kind: 'put'; readonly request: Message<'PutRequest'> }
  | { readonly kind: 'delete'; readonly request: Message<'DeleteRangeRequest'> }
  | { readonly kind: 'txn'; readonly request: Message<'TxnRequest'> }

/** One v3 KV request and its response. */
export interface V3Operation {
  readonly call: V3Request
  /** Identifies the request in messages: `m1's put at 12 s`. */
  readonly label: string
  readonly calledAt: SimTime
  /** Infinite while the outcome is unknown. */
  readonly endedAt: SimTime
  /** The response body without its `result` envelope; null while the outcome is unknown. */
  readonly response: string | null
  /**
   * True for a lock or election call, which is modelled as a KV write but has a different response.
   */
  readonly isLockOrElection?: boolean
}

/** The v3 KV requests and responses of a run. */
export interface V3History {
  readonly operations: readonly V3Operation[]
  /** True if a Proclaim or Resign call may have changed keys in a way that is not modelled. */
  readonly hasUnmodelledWrites: boolean
}

const KINDS: Partial<Record<MethodName, V3Request['kind']>> = {
  'etcdserverpb.KV/Range': 'range',
  'etcdserverpb.KV/Put': 'put',
  'etcdserverpb.KV/DeleteRange': 'delete',
  'etcdserverpb.KV/Txn': 'txn',
}

/** gRPC status codes after which a write may still have taken effect. */
const INDETERMINATE_CODES: ReadonlySet<number> = new Set([1, 2, 4, 8, 14])

/**
 * Extracts the v3 KV history of a run from client events and, for `etcdctl`, from network events. A
 * command sent to a member on its own machine produces no events.
 */
export function extractV3History(trace: Iterable<TraceRecord>): V3History {
  /** By client request ID or HTTP exchange number. */
  const operations = new Map<string | number, V3Operation>()
  const duplicates = new DuplicateDetector()
  let hasUnmodelledWrites = false
  for (const { t, machine, event } of trace) {
    if (event.kind === 'client.requested' || event.kind === 'http.requested') {
      const path = event.kind === 'client.requested' ? pathOf(event.url) : event.path
      if (
        duplicates.isDuplicate(
          `${machine} ${path} ${event.body.slice(0, BODY_PREFIX_LENGTH)}`,
          event.kind,
        )
      )
        continue
      const method = methodOf(path)
      hasUnmodelledWrites ||= /Election\/(Proclaim|Resign)/.test(method ?? '')
      const call = method === undefined ? undefined : parseRequest(method, event.body)
      if (call === undefined) continue
      const label = `${machine ?? 'a client'}'s ${call.kind} at ${t / 1_000_000} s`
      const isLockOrElection = method !== undefined && KINDS[method] === undefined
      const open = { endedAt: Infinity, response: null, isLockOrElection }
      operations.set(keyOf(event), { call, label, calledAt: t, ...open })
    } else if (event.kind === 'client.responded' || event.kind === 'http.responded') {
      const operation = operations.get(keyOf(event))
      // A lock call returns when the lock is acquired, which does not reveal when its key was
      // written.
      if (operation === undefined || operation.isLockOrElection === true) continue
      const { response, code } = parseResponse(event.body)
      if (response !== null) operations.set(keyOf(event), { ...operation, endedAt: t, response })
      else if (!INDETERMINATE_CODES.has(code)) operations.delete(keyOf(event))
    }
  }
  return { operations: [...operations.values()], hasUnmodelledWrites }
}

/** Length of the body prefix that identifies a request. Network events truncate long bodies. */
const BODY_PREFIX_LENGTH = 200

/** Detects requests that appear both as a client event and as a network event. */
class DuplicateDetector {
  private readonly counts = new Map<string, number>()

  /** Returns true for a network event that duplicates an earlier client event. */
  isDuplicate(signature: string, kind: 'client.requested' | 'http.requested'): boolean {
    const count = this.counts.get(signature) ?? 0
    this.counts.set(signature, kind === 'client.requested' ? count + 1 : Math.max(0, count - 1))
    return kind === 'http.requested' && count > 0
  }
}

const keyOf = (event: { readonly id: string } | { readonly exchange: number }): string | number =>
  'id' in event ? event.id : event.exchange

const pathOf = (url: string): string => url.replace(/^[a-z]+:\/\/[^/]*/, '')

function methodOf(path: string): MethodName | undefined {
  const name = path.slice(1)
  return name in METHODS
    ? (name as MethodName)
    : METHOD_BY_GATEWAY_PATH.get(path.replace(/^\/v3(?:beta)?/, ''))
}

function parseRequest(method: MethodName, body: string): V3Request | undefined {
  const kind = KINDS[method]
  if (kind === undefined) return parseLockOrElection(method, body)
  const parsed = parseJsonMessage(METHODS[method][0], body)
  // The method determines the message type.
  return parsed.kind === 'message' ? ({ kind, request: parsed.message } as V3Request) : undefined
}

/**
 * Models lock and election calls as writes of keys attached to a lease.
 *
 * Source: etcd v3.4.23, clientv3/concurrency/mutex.go.
 */
function parseLockOrElection(method: MethodName, body: string): V3Request | undefined {
  if (method === 'v3lockpb.Lock/Unlock') {
    const parsed = parseJsonMessage('UnlockRequest', body)
    if (parsed.kind === 'invalid') return undefined
    return { kind: 'delete', request: { ...parsed.message, rangeEnd: '', prevKv: false } }
  }
  if (method !== 'v3lockpb.Lock/Lock' && method !== 'v3electionpb.Election/Campaign')
    return undefined
  const parsed = parseJsonMessage('CampaignRequest', body)
  if (parsed.kind === 'invalid') return undefined
  const { name, lease, value } = parsed.message
  const key = `${name}/${BigInt(lease).toString(16)}`
  const plain = { prevKv: false, ignoreValue: false, ignoreLease: false }
  return { kind: 'put', request: { key, value, lease, ...plain } }
}

const RESULT_PREFIX = '{"result":'

function parseResponse(body: string): { readonly response: string | null; readonly code: number } {
  if (body.startsWith(RESULT_PREFIX))
    return { response: body.trim().slice(RESULT_PREFIX.length, -1), code: 0 }
  const code = /"(?:grpc_code|code)":(\d+)/.exec(body)?.[1]
  const isError = body.startsWith('{"error":')
  return isError ? { response: null, code: Number(code ?? 2) } : { response: body, code: 0 }
}
