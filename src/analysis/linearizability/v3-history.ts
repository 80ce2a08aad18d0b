import type { SimTime } from '../../base/time.ts'
import { METHOD_AT, METHODS, type MethodName } from '../../etcd/api/methods.ts'
import { readMessage } from '../../etcd/api/read-json.ts'
import type { Message } from '../../etcd/api/schema.ts'
import type { Recorded } from '../../world/trace/event.ts'

/** A request for keys of version 3. */
export type KeysRequest =
  | { readonly kind: 'range'; readonly request: Message<'RangeRequest'> }
  | { readonly kind: 'put'; readonly request: Message<'PutRequest'> }
  | { readonly kind: 'delete'; readonly request: Message<'DeleteRangeRequest'> }
  | { readonly kind: 'txn'; readonly request: Message<'TxnRequest'> }

/** One request with what was heard of it. */
export interface KeysOperation {
  readonly asked: KeysRequest
  /** What people know it by: `m1 Put at 12s`. */
  readonly label: string
  readonly calledAt: SimTime
  /** Infinite while the outcome is unknown. */
  readonly endedAt: SimTime
  /** The answer without its outer frame; null while the outcome is unknown. */
  readonly answer: string | null
  /** The key of a lock or an election, whose answer has another meaning. */
  readonly isQueued?: boolean
}

/** What clients asked and heard. */
export interface KeysHistory {
  readonly operations: readonly KeysOperation[]
  /** Members have changed keys in ways that are not known here: for elections. */
  readonly hasUnseen: boolean
}

const KINDS: Partial<Record<MethodName, KeysRequest['kind']>> = {
  'etcdserverpb.KV/Range': 'range',
  'etcdserverpb.KV/Put': 'put',
  'etcdserverpb.KV/DeleteRange': 'delete',
  'etcdserverpb.KV/Txn': 'txn',
}

/** gRPC's codes of failures after which a write may have taken effect all the same. */
const UNSURE: ReadonlySet<number> = new Set([1, 2, 4, 8, 14])

/**
 * Reads the requests for keys of version 3 out of a run: what clients tell of themselves, and what the network tells of
 * `etcdctl`. A command that asks the member on its own machine leaves no trace.
 */
export function keysHistory(trace: Iterable<Recorded>): KeysHistory {
  /** By the id of a client's request, or the number of an exchange. */
  const operations = new Map<string | number, KeysOperation>()
  const twice = new ToldTwice()
  let hasUnseen = false
  for (const { t, machine, event } of trace) {
    if (event.kind === 'client.requested' || event.kind === 'http.requested') {
      const path = event.kind === 'client.requested' ? pathOf(event.url) : event.path
      if (twice.has(`${machine} ${path} ${event.body.slice(0, MARK_LENGTH)}`, event.kind)) continue
      const method = methodOf(path)
      hasUnseen ||= /Election\/(Proclaim|Resign)/.test(method ?? '')
      const asked = method === undefined ? undefined : readRequest(method, event.body)
      if (asked === undefined) continue
      const label = `${machine ?? 'somebody'}'s ${asked.kind} at ${t / 1_000_000} s`
      const isQueued = method !== undefined && KINDS[method] === undefined
      const open = { endedAt: Infinity, answer: null, isQueued }
      operations.set(keyOf(event), { asked, label, calledAt: t, ...open })
    } else if (event.kind === 'client.responded' || event.kind === 'http.responded') {
      const operation = operations.get(keyOf(event))
      // A lock is answered when its turn has come, which says nothing about its key.
      if (operation === undefined || operation.isQueued === true) continue
      const { answer, code } = readAnswer(event.body)
      if (answer !== null) operations.set(keyOf(event), { ...operation, endedAt: t, answer })
      else if (!UNSURE.has(code)) operations.delete(keyOf(event))
    }
  }
  return { operations: [...operations.values()], hasUnseen }
}

/** Tells requests apart; the network shows the beginning of a long one. */
const MARK_LENGTH = 200

/** Requests that the network tells of once more after their client. */
class ToldTwice {
  private readonly counts = new Map<string, number>()

  /** Whether this one is known from its client. */
  has(mark: string, kind: 'client.requested' | 'http.requested'): boolean {
    const count = this.counts.get(mark) ?? 0
    this.counts.set(mark, kind === 'client.requested' ? count + 1 : Math.max(0, count - 1))
    return kind === 'http.requested' && count > 0
  }
}

const keyOf = (event: { readonly id: string } | { readonly exchange: number }): string | number =>
  'id' in event ? event.id : event.exchange

const pathOf = (url: string): string => url.replace(/^[a-z]+:\/\/[^/]*/, '')

function methodOf(path: string): MethodName | undefined {
  const name = path.slice(1)
  return name in METHODS ? (name as MethodName) : METHOD_AT.get(path.replace(/^\/v3(?:beta)?/, ''))
}

function readRequest(method: MethodName, body: string): KeysRequest | undefined {
  const kind = KINDS[method]
  if (kind === undefined) return readQueued(method, body)
  const reading = readMessage(METHODS[method][0], body)
  // The method tells which message it is.
  return reading.kind === 'message'
    ? ({ kind, request: reading.message } as KeysRequest)
    : undefined
}

/** Locks and elections are keys that hang on leases. Source: etcd v3.4.23, clientv3/concurrency/mutex.go. */
function readQueued(method: MethodName, body: string): KeysRequest | undefined {
  if (method === 'v3lockpb.Lock/Unlock') {
    const reading = readMessage('UnlockRequest', body)
    if (reading.kind === 'refused') return undefined
    return { kind: 'delete', request: { ...reading.message, rangeEnd: '', prevKv: false } }
  }
  if (method !== 'v3lockpb.Lock/Lock' && method !== 'v3electionpb.Election/Campaign')
    return undefined
  const reading = readMessage('CampaignRequest', body)
  if (reading.kind === 'refused') return undefined
  const { name, lease, value } = reading.message
  const key = `${name}/${BigInt(lease).toString(16)}`
  const plain = { prevKv: false, ignoreValue: false, ignoreLease: false }
  return { kind: 'put', request: { key, value, lease, ...plain } }
}

const FRAME = '{"result":'

function readAnswer(body: string): { readonly answer: string | null; readonly code: number } {
  if (body.startsWith(FRAME)) return { answer: body.trim().slice(FRAME.length, -1), code: 0 }
  const code = /"(?:grpc_code|code)":(\d+)/.exec(body)?.[1]
  const isError = body.startsWith('{"error":')
  return isError ? { answer: null, code: Number(code ?? 2) } : { answer: body, code: 0 }
}
