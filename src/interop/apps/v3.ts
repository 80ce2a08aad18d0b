import {
  BOOLEAN,
  listOf,
  OBJECT,
  oneOf,
  type Rule,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { assertDefined } from '../../base/assert.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import { decodeUtf8, encodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import type { RpcStatus } from '../../etcd/api/errors.ts'
import { type FieldDescriptor, fieldsOf } from '../../etcd/api/field-descriptors.ts'
import { completeMessage } from '../../etcd/api/message-forms.ts'
import {
  BLOCKING_METHODS,
  METHODS,
  type MethodName,
  type RequestOf,
  type ResponseOf,
} from '../../etcd/api/methods.ts'
import type { Message, MessageInit, MessageName } from '../../etcd/api/schema.ts'
import { decodeMessage, encodeMessage } from '../wire/grpc/protobuf.ts'
import { GrpcClient } from './grpc-client.ts'
import { currentProcess, throwOutsideApp } from './runtime/process.ts'

/** Options of `world.v3()`. */
export interface V3Options {
  /**
   * Timeout of each call. Default: 5 s, as in etcdctl. `lock`, `campaign` and
   * streams have no timeout.
   */
  readonly timeout?: Duration
  /** Auth token from the `Authenticate` RPC, for clusters with authentication enabled. */
  readonly token?: string
}

/**
 * An RPC that was rejected or got no response. Without a response, the request may still have been
 * applied.
 *
 * @experimental
 */
export class RpcError extends Error {
  /** The gRPC status code, such as 14 (UNAVAILABLE) or 4 (DEADLINE_EXCEEDED). */
  readonly code: number

  /** Creates the error from a gRPC status. `text` becomes the message. */
  constructor({ code, text }: RpcStatus) {
    super(text)
    this.name = 'RpcError'
    this.code = code
  }
}

/** Selects one key or, with `prefix`, all keys that start with it. */
export interface KeyRangeOptions {
  readonly prefix?: boolean
}

/** A change to a key, delivered by a watch. */
export interface WatchEvent {
  readonly type: 'put' | 'delete'
  readonly key: string
  /** Empty for a delete. */
  readonly value: string
  /** The revision at which the change happened. */
  readonly revision: number
}

/** `Compare.CompareTarget`, indexed by enum value. */
const TARGETS = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const
/** The field that a comparison tests. */
type Target = (typeof TARGETS)[number]
/** `Compare.CompareResult`, indexed by enum value. */
const RESULTS = ['=', '>', '<', '!='] as const

/**
 * A comparison in a transaction. For example, `{ key: '/a', version: 0 }` holds if the key does not
 * exist.
 */
export type Compare = {
  readonly [T in Target]: {
    readonly key: string
    /** The comparison operator. Default: `=`. */
    readonly is?: (typeof RESULTS)[number]
  } & { readonly [K in T]: Message<'Compare'>[K] }
}[Target]

/** An operation in a transaction. */
export type Operation =
  | { readonly put: MessageInit<'PutRequest'> }
  | { readonly get: MessageInit<'RangeRequest'> }
  | { readonly delete: MessageInit<'DeleteRangeRequest'> }
  | { readonly txn: Transaction }

/** A transaction: applies `success` if all comparisons hold, and `failure` otherwise. */
export interface Transaction {
  readonly compare?: readonly Compare[]
  readonly success?: readonly Operation[]
  readonly failure?: readonly Operation[]
}

/** The fields of a request other than its key range. */
type RequestFields<
  N extends 'PutRequest' | 'RangeRequest' | 'DeleteRangeRequest' | 'WatchCreateRequest',
> = Omit<MessageInit<N>, 'key' | 'rangeEnd'>

const NO_TIMEOUT = Number.POSITIVE_INFINITY

/**
 * A v3 API client for application code. Keys and values are UTF-8 strings, and IDs are decimal
 * strings. A failed call rejects with an `RpcError` that carries etcd's error message.
 *
 * @example
 * ```ts
 * import { simulate } from 'etcdsim/testing'
 *
 * await simulate(3, { seed: 7 }, (world) =>
 *   world.runApp(async (machine) => {
 *     const etcd = world.v3(machine)
 *     const { succeeded } = await etcd.txn({
 *       compare: [{ key: 'first', version: 0 }],
 *       success: [{ put: { key: 'first', value: machine } }],
 *     })
 *     if (!succeeded) await etcd.put(`late/${machine}`, 'yes')
 *   }),
 * )
 * ```
 */
export class V3Client {
  private readonly url: string
  private readonly options: V3Options

  /** @internal */
  constructor(url: string, options: V3Options) {
    this.url = url
    this.options = options
  }

  /** Writes a key. Pass `{ lease }` to attach it to a lease. */
  put(key: string, value: string, fields: RequestFields<'PutRequest'> = {}) {
    requireArgument('value', value, STRING)
    requireArgument('fields', fields, OBJECT)
    return this.call('etcdserverpb.KV/Put', { ...fields, key, value })
  }

  /**
   * Reads keys. With `serializable: true` the member responds from its local state, which may be
   * stale.
   */
  get(key: string, fields: RequestFields<'RangeRequest'> & KeyRangeOptions = {}) {
    return this.call('etcdserverpb.KV/Range', withKeyRange(key, fields))
  }

  /** Deletes keys. The response has the number deleted. */
  delete(key: string, fields: RequestFields<'DeleteRangeRequest'> & KeyRangeOptions = {}) {
    return this.call('etcdserverpb.KV/DeleteRange', withKeyRange(key, fields))
  }

  /** Runs a transaction. */
  txn(transaction: Transaction) {
    return this.call('etcdserverpb.KV/Txn', toTxnRequest(transaction))
  }

  /** Grants a lease with a TTL in seconds. */
  grant(ttl: number) {
    return this.call('etcdserverpb.Lease/LeaseGrant', { ttl })
  }

  /** Renews a lease once. The response's `ttl` is 0 if the lease no longer exists. */
  keepAlive(lease: string) {
    return this.call('etcdserverpb.Lease/LeaseKeepAlive', { id: lease })
  }

  /** Revokes a lease and deletes the keys attached to it. */
  revoke(lease: string) {
    return this.call('etcdserverpb.Lease/LeaseRevoke', { id: lease })
  }

  /** Waits to acquire a lock. The returned `key` exists for as long as the lock is held. */
  lock(request: MessageInit<'LockRequest'>) {
    return this.call('v3lockpb.Lock/Lock', request)
  }

  /** Releases a lock, given the key that `lock` returned. */
  unlock(key: string) {
    return this.call('v3lockpb.Lock/Unlock', { key })
  }

  /** Waits to win an election. Pass the returned `leader` to `resign` or to the `Proclaim` RPC. */
  campaign(request: MessageInit<'CampaignRequest'>) {
    return this.call('v3electionpb.Election/Campaign', request)
  }

  /** Gives up leadership of an election. */
  resign(leader: MessageInit<'LeaderKey'>) {
    return this.call('v3electionpb.Election/Resign', { leader })
  }

  /**
   * Watches for changes from now on, or from `startRevision`. Resolves once the watch has been
   * created. Iteration throws if the connection is lost, and `break` cancels the watch.
   */
  async watch(
    key: string,
    fields: RequestFields<'WatchCreateRequest'> & KeyRangeOptions = {},
  ): Promise<AsyncIterable<WatchEvent>> {
    const responses = this.stream('etcdserverpb.Watch/Watch', {
      createRequest: withKeyRange(key, fields),
    })
    const first = await responses.next()
    if (first.done !== true) throwIfCanceled(first.value)
    return toWatchEvents(responses)
  }

  /**
   * Calls any RPC that has a single response, by its full name, such as `etcdserverpb.KV/Compact`.
   */
  async call<M extends MethodName>(
    method: M,
    message: MessageInit<RequestOf<M>>,
  ): Promise<Message<ResponseOf<M>>> {
    let response: Message<ResponseOf<M>> | undefined
    const { timeout = '5s' } = this.options
    const timeoutUs = BLOCKING_METHODS.has(method)
      ? NO_TIMEOUT
      : requireDuration(timeout, 'timeout')
    for await (const item of this.invoke(method, message, timeoutUs)) response = item
    if (response === undefined) throw new RpcError({ code: 13, text: 'No message received' })
    return response
  }

  /** Calls any RPC with a response stream. The request is sent when iteration starts. */
  stream<M extends MethodName>(method: M, message: MessageInit<RequestOf<M>>) {
    return this.invoke(method, message, NO_TIMEOUT)
  }

  private async *invoke<M extends MethodName>(
    method: M,
    message: MessageInit<RequestOf<M>>,
    timeoutUs: SimTime,
  ): AsyncGenerator<Message<ResponseOf<M>>, void, undefined> {
    const { url, options } = this
    const process = currentProcess() ?? throwOutsideApp()
    const responses = new AsyncQueue<Message<ResponseOf<M>>>()
    const end = (status: RpcStatus) =>
      responses.end(status.code === 0 ? undefined : new RpcError(status))
    requireArgument('method', method, METHOD)
    const [requestType, responseType]: readonly [RequestOf<M>, ResponseOf<M>] = [
      METHODS[method][0],
      METHODS[method][1],
    ]
    validateMessage(requestType, message)
    const rpc = {
      path: `/${method}`,
      metadata: options.token === undefined ? {} : { token: options.token },
      message: encodeMessage(requestType, mapStrings(message, encodeUtf8)),
      isOpen: METHODS[method][2] === 'stream' && timeoutUs === NO_TIMEOUT,
    }
    const cancel = process
      .local(url, () => new GrpcClient(url))
      .call(rpc, {
        message: (bytes) =>
          responses.add(mapStrings(decodeResponse(responseType, bytes), decodeUtf8)),
        end,
      })
    const expire = () => end({ code: 4, text: 'context deadline exceeded' })
    const timer = Number.isFinite(timeoutUs) ? setTimeout(expire, timeoutUs / 1000) : undefined
    try {
      yield* responses.read()
    } finally {
      clearTimeout(timer)
      cancel()
    }
  }
}

const METHOD: Rule = {
  expected: "the full name of an RPC, such as 'etcdserverpb.KV/Compact'",
  accepts: (name) => typeof name === 'string' && Object.hasOwn(METHODS, name),
}
const INTEGER: Rule = { expected: 'an integer', accepts: Number.isInteger }
const ID: Rule = {
  expected: 'a string of decimal digits',
  accepts: (id) => typeof id === 'string' && /^-?\d{1,20}$/.test(id),
}

/** @throws {SimError} BAD_ARGUMENT, UNKNOWN_OPTION. */
function validateMessage(name: MessageName, message: object): void {
  const fields = fieldsOf(name)
  const rules = fields.map((field) => [
    field.property,
    field.isList ? listOf(ruleOf(field)) : ruleOf(field),
  ])
  validateOptions(name, message, Object.fromEntries(rules))
  for (const { property, message: type } of fields) {
    if (type === undefined) continue
    for (const item of [Reflect.get(message, property) ?? []].flat()) validateMessage(type, item)
  }
}

function ruleOf({ type, message }: FieldDescriptor): Rule {
  if (message !== undefined) return OBJECT
  if (type === 'bytes' || type === 'string') return STRING
  if (type === 'id' || type === 'uid') return ID
  return type === 'bool' ? BOOLEAN : INTEGER
}

function decodeResponse<N extends MessageName>(name: N, bytes: Buffer): Message<N> {
  const message = decodeMessage(name, bytes)
  return assertDefined(
    message && completeMessage(name, message),
    'a member sends well-formed messages',
  )
}

/** An unbounded queue that is read as an async iterator. */
class AsyncQueue<T> {
  private readonly items: T[] = []
  private hasEnded = false
  private error: Error | undefined
  private wakeReader: () => void = () => undefined

  add(item: T): void {
    this.items.push(item)
    this.wakeReader()
  }

  /** Closes the queue, optionally with an error. Only the first call counts. */
  end(error?: Error): void {
    if (!this.hasEnded) this.error = error
    this.hasEnded = true
    this.wakeReader()
  }

  async *read(): AsyncGenerator<T, void, undefined> {
    for (;;) {
      for (let item = this.items.shift(); item !== undefined; item = this.items.shift()) yield item
      if (this.error !== undefined) throw this.error
      if (this.hasEnded) return
      await new Promise<void>((resolve) => {
        this.wakeReader = resolve
      })
    }
  }
}

function withKeyRange<T extends object>(key: string, options: T & KeyRangeOptions) {
  requireArgument('key', key, STRING)
  requireArgument('fields', options, OBJECT)
  const { prefix = false, ...fields } = options
  requireArgument('option "prefix"', prefix, BOOLEAN)
  if (!prefix) return { ...fields, key }
  // In etcd, "\0" is the smallest key, and as a range end it means no upper bound.
  return key === ''
    ? { ...fields, key: '\0', rangeEnd: '\0' }
    : { ...fields, key, rangeEnd: prefixRangeEnd(key) }
}

/**
 * Returns the range end for a prefix. Incrementing the last code point works because UTF-8
 * preserves code point order.
 */
function prefixRangeEnd(prefix: string): string {
  const last = [...prefix].at(-1) ?? ''
  return prefix.slice(0, -last.length) + String.fromCodePoint((last.codePointAt(0) ?? 0) + 1)
}

function toTxnRequest(transaction: Transaction): MessageInit<'TxnRequest'> {
  const list = listOf(OBJECT)
  validateOptions('txn', transaction, { compare: list, success: list, failure: list })
  const { compare = [], success = [], failure = [] } = transaction
  for (const { is = '=' } of compare) requireArgument('comparison', is, oneOf(...RESULTS))
  return {
    compare: compare.map(({ is = '=', ...condition }) => ({
      ...condition,
      result: RESULTS.indexOf(is),
      target: TARGETS.findIndex((target) => target in condition),
    })),
    success: success.map(toRequestOp),
    failure: failure.map(toRequestOp),
  }
}

function toRequestOp(operation: Operation): MessageInit<'RequestOp'> {
  validateOptions<object>('an operation of txn', operation, {
    put: OBJECT,
    get: OBJECT,
    delete: OBJECT,
    txn: OBJECT,
  })
  if ('put' in operation) return { requestPut: operation.put }
  if ('get' in operation) return { requestRange: operation.get }
  if ('delete' in operation) return { requestDeleteRange: operation.delete }
  return { requestTxn: toTxnRequest(operation.txn) }
}

async function* toWatchEvents(
  responses: AsyncIterable<Message<'WatchResponse'>>,
): AsyncGenerator<WatchEvent, void, undefined> {
  for await (const response of responses) {
    throwIfCanceled(response)
    for (const { type, kv } of response.events) {
      const { key = '', value = '', modRevision: revision = 0 } = kv ?? {}
      yield { type: type === 1 ? 'delete' : 'put', key, value, revision }
    }
  }
}

function throwIfCanceled({
  canceled,
  cancelReason,
  compactRevision,
}: Message<'WatchResponse'>): void {
  if (!canceled) return
  const compacted = 'etcdserver: mvcc: required revision has been compacted'
  throw new RpcError({ code: 11, text: compactRevision > 0 ? compacted : cancelReason })
}

/**
 * Applies `change` to every string in a message. IDs are ASCII, so UTF-8 conversion leaves them
 * unchanged.
 */
function mapStrings<T>(value: T, change: (text: string) => string): T {
  if (typeof value === 'string') return change(value) as T
  if (Array.isArray(value)) return value.map((item) => mapStrings(item, change)) as T
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).map(([name, field]) => [name, mapStrings(field, change)])
  return Object.fromEntries(fields) as T
}
