import { type SimTime, seconds } from '../../base/time.ts'
import type { Failure } from '../../etcd/api/errors.ts'
import {
  METHODS,
  type MethodName,
  type RequestOf,
  type ResponseOf,
} from '../../etcd/api/methods.ts'
import type { Draft, Message } from '../../etcd/api/schema.ts'
import { readV3Answer, v3Line } from '../../etcd/client/v3-call.ts'
import { bytesFromText, textFromBytes } from '../../sim/network/http.ts'
import type { Life } from './app-context.ts'
import { sayBroken } from './grpc/connection.ts'
import { callRpc } from './grpc/rpc.ts'

/** How a client of `world.v3()` asks. */
export interface V3Options {
  /** How long a call may take: 5 s when left out, as for etcdctl. Locks, elections and streams wait for ever. */
  readonly timeout?: SimTime
  /** Of `authenticate`, where users have passwords. */
  readonly token?: string
}

/** A call that was refused, or that got no answer: then it may have been done. */
export class CallFailed extends Error {
  /** gRPC's: 14 says that the member is not there, 4 that time is over. */
  readonly code: number

  constructor({ code, text }: Failure) {
    super(text)
    this.name = 'CallFailed'
    this.code = code
  }
}

/** Which keys: one, or with `prefix` all that begin so. */
export interface KeyChoice {
  readonly prefix?: boolean
}

/** A change of a key, as a watch tells it. */
export interface Change {
  readonly type: 'put' | 'delete'
  readonly key: string
  /** Empty when it was deleted. */
  readonly value: string
  /** Of the key space at this change. */
  readonly revision: number
}

/** What a condition of a transaction can look at, in the order of their numbers. */
const TARGETS = ['version', 'createRevision', 'modRevision', 'value', 'lease'] as const
/** The same by their names. */
type Target = (typeof TARGETS)[number]
/** How it can compare, in the order of their numbers. */
const RESULTS = ['=', '>', '<', '!='] as const

/** A condition of a transaction: `{ key: '/a', version: 0 }` says that there is no such key. */
export type Condition = {
  readonly [T in Target]: {
    readonly key: string
    /** `=` when left out. */
    readonly is?: (typeof RESULTS)[number]
  } & { readonly [K in T]: Message<'Compare'>[K] }
}[Target]

/** A part of a transaction. */
export type Operation =
  | { readonly put: Draft<'PutRequest'> }
  | { readonly get: Draft<'RangeRequest'> }
  | { readonly delete: Draft<'DeleteRangeRequest'> }
  | { readonly txn: Transaction }

/** What is done when all conditions hold, and otherwise. */
export interface Transaction {
  readonly compare?: readonly Condition[]
  readonly success?: readonly Operation[]
  readonly failure?: readonly Operation[]
}

/** What can be said of a request besides its key. */
type More<N extends 'PutRequest' | 'RangeRequest' | 'DeleteRangeRequest' | 'WatchCreateRequest'> =
  Omit<Draft<N>, 'key' | 'rangeEnd'>

const NEVER = Number.POSITIVE_INFINITY

/** Calls that wait for others, however long they take. */
const PATIENT: ReadonlySet<MethodName> = new Set([
  ...(['v3lockpb.Lock/Lock', 'v3electionpb.Election/Campaign'] as const),
])

/**
 * Calls of etcd's v3 API from code on a machine. Texts are UTF-8, ids decimal texts; each call rejects with a
 * `CallFailed` that has etcd's own words.
 *
 * @example
 * ```ts
 * import { simulate } from 'etcdsim/testing'
 *
 * await simulate(3, { seed: 7 }, (world) =>
 *   world.live(async (me) => {
 *     const etcd = world.v3(me)
 *     const { succeeded } = await etcd.txn({
 *       compare: [{ key: 'first', version: 0 }],
 *       success: [{ put: { key: 'first', value: me } }],
 *     })
 *     if (!succeeded) await etcd.put(`late/${me}`, 'yes')
 *   }),
 * )
 * ```
 */
export class V3Client {
  private readonly life: Life
  /** `10.10.10.1:2379`. */
  private readonly host: string
  private readonly options: V3Options

  constructor(life: Life, host: string, options: V3Options) {
    this.life = life
    this.host = host
    this.options = options
  }

  /** Writes a key, with `{ lease }` for as long as that lives. */
  put(key: string, value: string, more: More<'PutRequest'> = {}) {
    return this.call('etcdserverpb.KV/Put', { ...more, key, value })
  }

  /** Reads keys; `serializable: true` lets the member answer alone, and perhaps tell what was once true. */
  get(key: string, more: More<'RangeRequest'> & KeyChoice = {}) {
    return this.call('etcdserverpb.KV/Range', chosen(key, more))
  }

  /** Deletes keys, and says how many. */
  delete(key: string, more: More<'DeleteRangeRequest'> & KeyChoice = {}) {
    return this.call('etcdserverpb.KV/DeleteRange', chosen(key, more))
  }

  /** Does several things at once, if some others are true. */
  txn(transaction: Transaction) {
    return this.call('etcdserverpb.KV/Txn', messageOf(transaction))
  }

  /** Takes a lease of so many seconds. */
  grant(ttl: number) {
    return this.call('etcdserverpb.Lease/LeaseGrant', { ttl })
  }

  /** Renews a lease once. Its `ttl` is 0 when there is no such lease any more. */
  keepAlive(lease: string) {
    return this.call('etcdserverpb.Lease/LeaseKeepAlive', { id: lease })
  }

  /** Ends a lease, and deletes its keys. */
  revoke(lease: string) {
    return this.call('etcdserverpb.Lease/LeaseRevoke', { id: lease })
  }

  /** Waits for a lock. The `key` that it gives is there for as long as the lock is held. */
  lock(request: Draft<'LockRequest'>) {
    return this.call('v3lockpb.Lock/Lock', request)
  }

  /** Gives back a lock by the key that `lock` gave. */
  unlock(key: string) {
    return this.call('v3lockpb.Lock/Unlock', { key })
  }

  /** Waits until it is elected. The `leader` that it gives is what `resign` and `proclaim` want. */
  campaign(request: Draft<'CampaignRequest'>) {
    return this.call('v3electionpb.Election/Campaign', request)
  }

  /** Lets others lead. */
  resign(leader: Draft<'LeaderKey'>) {
    return this.call('v3electionpb.Election/Resign', { leader })
  }

  /**
   * Hears of all changes from now on, or from `startRevision`. Resolves when the member watches; the loop over what
   * it gives ends with an error when the member is lost, and `break` ends the watch.
   */
  async watch(
    key: string,
    more: More<'WatchCreateRequest'> & KeyChoice = {},
  ): Promise<AsyncIterable<Change>> {
    const answers = this.stream('etcdserverpb.Watch/Watch', { createRequest: chosen(key, more) })
    const first = await answers.next()
    if (first.done !== true) refuseCanceled(first.value)
    return changesOf(answers)
  }

  /** Any call that has one answer, by its name and message in etcd's API. */
  async call<M extends MethodName>(
    method: M,
    message: Draft<RequestOf<M>>,
  ): Promise<Message<ResponseOf<M>>> {
    let answer: Message<ResponseOf<M>> | undefined
    const { timeout = seconds(5) } = this.options
    const limit = PATIENT.has(method) ? NEVER : timeout
    for await (const one of this.listen(method, message, limit)) answer = one
    if (answer === undefined) throw new CallFailed({ code: 13, text: 'No message received' })
    return answer
  }

  /** Any call whose answer goes on. It begins when its first message is asked for. */
  stream<M extends MethodName>(method: M, message: Draft<RequestOf<M>>) {
    return this.listen(method, message, NEVER)
  }

  private async *listen<M extends MethodName>(
    method: M,
    message: Draft<RequestOf<M>>,
    limit: SimTime,
  ): AsyncGenerator<Message<ResponseOf<M>>, void, undefined> {
    const { life, host, options } = this
    const answers = new Feed<Message<ResponseOf<M>>>()
    const fail = (failure: Failure): void => answers.end(new CallFailed(failure))
    const rpc = {
      host,
      path: `/${method}`,
      metadata: options.token === undefined ? [] : [['token', options.token] as const],
      body: v3Line(method, mapTexts(message, bytesFromText)),
      isOpen: METHODS[method][2] === 'stream' && limit === NEVER,
    }
    const sent = callRpc(life, rpc, {
      begin: () => undefined,
      line(line) {
        const { messages, failure } = readV3Answer(method, line)
        for (const one of messages) answers.add(mapTexts(one, textFromBytes))
        if (failure !== undefined) fail(failure)
      },
      end: () => answers.end(),
      fail: (failure) => fail({ code: 14, text: sayBroken(failure, host) }),
    })
    const stopTimer = Number.isFinite(limit)
      ? life.wake(limit, () => fail({ code: 4, text: 'context deadline exceeded' }))
      : () => undefined
    try {
      yield* answers.read()
    } finally {
      stopTimer()
      sent.hangUp()
    }
  }
}

/** What comes of a call, for whoever reads it in a loop. */
class Feed<T> {
  private readonly items: T[] = []
  private hasEnded = false
  private error: Error | undefined
  private wake: () => void = () => undefined

  add(item: T): void {
    this.items.push(item)
    this.wake()
  }

  /** Nothing more will come; the first end counts. */
  end(error?: Error): void {
    if (!this.hasEnded) this.error = error
    this.hasEnded = true
    this.wake()
  }

  async *read(): AsyncGenerator<T, void, undefined> {
    for (;;) {
      for (let item = this.items.shift(); item !== undefined; item = this.items.shift()) yield item
      if (this.error !== undefined) throw this.error
      if (this.hasEnded) return
      await new Promise<void>((resolve) => {
        this.wake = resolve
      })
    }
  }
}

function chosen<T extends object>(key: string, { prefix = false, ...more }: T & KeyChoice) {
  if (!prefix) return { ...more, key }
  // One zero byte stands for the first key there can be, and as an end for none.
  return key === ''
    ? { ...more, key: '\0', rangeEnd: '\0' }
    : { ...more, key, rangeEnd: after(key) }
}

/** The first text behind all that begin so: UTF-8 has the order of its characters. */
function after(prefix: string): string {
  const last = [...prefix].at(-1) ?? ''
  return prefix.slice(0, -last.length) + String.fromCodePoint((last.codePointAt(0) ?? 0) + 1)
}

function messageOf({ compare = [], success = [], failure = [] }: Transaction): Draft<'TxnRequest'> {
  return {
    compare: compare.map(({ is = '=', ...condition }) => ({
      ...condition,
      result: RESULTS.indexOf(is),
      target: TARGETS.findIndex((target) => target in condition),
    })),
    success: success.map(operationOf),
    failure: failure.map(operationOf),
  }
}

function operationOf(operation: Operation): Draft<'RequestOp'> {
  if ('put' in operation) return { requestPut: operation.put }
  if ('get' in operation) return { requestRange: operation.get }
  if ('delete' in operation) return { requestDeleteRange: operation.delete }
  return { requestTxn: messageOf(operation.txn) }
}

async function* changesOf(
  answers: AsyncIterable<Message<'WatchResponse'>>,
): AsyncGenerator<Change, void, undefined> {
  for await (const answer of answers) {
    refuseCanceled(answer)
    for (const { type, kv } of answer.events) {
      const { key = '', value = '', modRevision: revision = 0 } = kv ?? {}
      yield { type: type === 1 ? 'delete' : 'put', key, value, revision }
    }
  }
}

function refuseCanceled({
  canceled,
  cancelReason,
  compactRevision,
}: Message<'WatchResponse'>): void {
  if (!canceled) return
  const compacted = 'etcdserver: mvcc: required revision has been compacted'
  throw new CallFailed({ code: 11, text: compactRevision > 0 ? compacted : cancelReason })
}

/** A message with all its texts changed: ids are ASCII and stay as they are. */
function mapTexts<T>(value: T, change: (text: string) => string): T {
  if (typeof value === 'string') return change(value) as T
  if (Array.isArray(value)) return value.map((item) => mapTexts(item, change)) as T
  if (typeof value !== 'object' || value === null) return value
  const fields = Object.entries(value).map(([name, field]) => [name, mapTexts(field, change)])
  return Object.fromEntries(fields) as T
}
