import type { System } from '../../../sim/host/system.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { type FormValues, formValue } from '../../shared/form.ts'
import { beginWatch } from '../../shared/v2-watch.ts'
import { type StoreError, type StoreErrorCode, storeError } from '../../v2store/error.ts'
import { isCreation, type StoreEvent, type StoreResult } from '../../v2store/event.ts'
import type { ComparedIndex } from '../../v2store/options.ts'
import { normalizeKey } from '../../v2store/path.ts'
import { getKey } from '../../v2store/read.ts'
import { renderEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import {
  KEYS,
  KEYS_NAMESPACE,
  type KeyOptions,
  type LogMethod,
  type LogRequest,
} from '../apply/v2.ts'
import { proposeRequest } from '../raft/propose.ts'
import { clusterHeader, reply } from './cluster.ts'
import { flagOf, readForm, wholeOf } from './form.ts'
import { sayMerged } from './merge-logger.ts'
import {
  type Answer,
  keysError,
  methodNotAllowed,
  openAnswer,
  type Recipient,
  sendAnswer,
} from './responses.ts'
import type { AnswersTo, ApiMember, RoutedRequest } from './state.ts'
import { readAuthFlag } from './v2-auth.ts'

const METHODS: ReadonlySet<string> = new Set(['HEAD', 'GET', 'PUT', 'POST', 'DELETE'])
const PREFIX = '/v2/keys'

/**
 * Answers a request for the key space. Reads are answered from this member's own store, which may be
 * behind; with `quorum` a read goes through the log like a write, and then it cannot wait.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, keysHandler.ServeHTTP;
 * etcdserver/v2_server.go, RequestV2.Handle.
 */
export function handleKeys(server: ApiMember, asked: RoutedRequest, system: System): void {
  const { recipient, request, query } = asked
  const { method } = request
  if (!METHODS.has(method)) {
    sendAnswer(system, recipient, methodNotAllowed([...METHODS].join(',')))
    return
  }
  const read = readForm(request, query)
  const reading: KeysReading =
    read.kind === 'error'
      ? { kind: 'refused', code: 210, cause: read.message }
      : readKeysRequest({ method, form: read.form, nowUs: system.wallClock() })
  if (reading.kind === 'refused') {
    refuse(server, recipient, storeError(reading.code, reading.cause, 0), system)
    return
  }
  readAuthFlag(server, system)
  const wanted = reading.request
  const path = normalizeKey(KEYS_NAMESPACE + asked.path.slice(PREFIX.length))
  const isLocal = method === 'GET' && !server.rules.member.readsThroughLog
  const logged = isLocal ? undefined : logMethodOf(method, wanted)
  if (logged !== undefined) proposeKeys(server, { recipient, path, method: logged }, wanted, system)
  else if (wanted.isWaiting) watch(server, { recipient, path }, wanted, system)
  else readOwnStore(server, { recipient, path }, wanted, system)
}

/** A request for the key space whose parameters are all in order. */
export interface KeysRequest extends KeyOptions {
  readonly isQuorum: boolean
  readonly isWaiting: boolean
  readonly isStream: boolean
  /** 0: whatever comes next. */
  readonly waitIndex: number
  /** The answer to a write that succeeds names its action only. */
  readonly isSilent: boolean
}

/** Why a request is refused before anything is done. */
interface KeysRefusal {
  readonly code: StoreErrorCode
  readonly cause: string
}

/** A request, or the first of its parameters that cannot be read. */
export type KeysReading =
  | { readonly kind: 'request'; readonly request: KeysRequest }
  | ({ readonly kind: 'refused' } & KeysRefusal)

/**
 * Reads the parameters of a request.
 *
 * @param nowUs The server's wall clock, microseconds since 1970: what a TTL counts from.
 */
export function readKeysRequest({
  method,
  form,
  nowUs,
}: {
  readonly method: string
  readonly form: FormValues
  readonly nowUs: number
}): KeysReading {
  const refusal = refusalOf(method, form)
  if (refusal !== undefined) return { kind: 'refused', ...refusal }
  const isSet = (name: string) => flagOf(form, name) === true
  const ttl = formValue(form, 'ttl') === '' ? undefined : wholeOf(form, 'ttl')
  const request: KeysRequest = {
    value: formValue(form, 'value'),
    isDirectory: isSet('dir'),
    prevValue: formValue(form, 'prevValue'),
    prevIndex: comparedIndex(wholeOf(form, 'prevIndex') ?? 0n),
    prevExist: form.has('prevExist') ? isSet('prevExist') : null,
    expirationUs: ttl === undefined ? null : expirationOf(ttl, nowUs),
    isRefresh: isSet('refresh'),
    isRecursive: isSet('recursive'),
    isSorted: isSet('sorted'),
    isQuorum: isSet('quorum'),
    isWaiting: isSet('wait'),
    isStream: isSet('stream'),
    waitIndex: Number(wholeOf(form, 'waitIndex') ?? 0n),
    isSilent: isSet('noValueOnSuccess'),
  }
  return { kind: 'request', request }
}

const NUMBERS = ['prevIndex', 'waitIndex']
const FLAGS = ['recursive', 'sorted', 'wait', 'dir', 'quorum', 'stream']

/**
 * Looks at the parameters in upstream's order; the first that is wrong decides the answer.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, parseKeyRequest.
 */
function refusalOf(method: string, form: FormValues): KeysRefusal | undefined {
  const isBroken = (name: string) => flagOf(form, name) === undefined
  const number = NUMBERS.find((name) => wholeOf(form, name) === undefined)
  if (number !== undefined) return { code: 203, cause: `invalid value for "${number}"` }
  const flag = FLAGS.find(isBroken)
  if (flag !== undefined) return { code: 209, cause: `invalid value for "${flag}"` }
  if (flagOf(form, 'wait') === true && method !== 'GET') {
    return { code: 209, cause: '"wait" can only be used with GET requests' }
  }
  if (form.has('prevValue') && formValue(form, 'prevValue') === '') {
    return { code: 201, cause: '"prevValue" cannot be empty' }
  }
  if (isBroken('noValueOnSuccess')) {
    return { code: 209, cause: 'invalid value for "noValueOnSuccess"' }
  }
  const isMortal = formValue(form, 'ttl') !== ''
  if (isMortal && wholeOf(form, 'ttl') === undefined) {
    return { code: 202, cause: 'invalid value for "ttl"' }
  }
  if (isBroken('prevExist')) return { code: 209, cause: 'invalid value for prevExist' }
  if (isBroken('refresh')) return { code: 209, cause: 'invalid value for refresh' }
  if (flagOf(form, 'refresh') === false) return undefined
  if (formValue(form, 'value') !== '') {
    return { code: 211, cause: 'A value was provided on a refresh' }
  }
  return isMortal ? undefined : { code: 212, cause: 'No TTL value set' }
}

function comparedIndex(index: bigint): ComparedIndex {
  const number = Number(index)
  return Number.isSafeInteger(number) ? number : index.toString()
}

/**
 * The moment a lifetime ends. It is counted in nanoseconds of 64 bits with a sign, which wrap
 * around: a huge lifetime may end long ago.
 */
function expirationOf(ttlSeconds: bigint, nowUs: number): number {
  const nanoseconds = BigInt.asIntN(64, BigInt(nowUs) * 1000n + ttlSeconds * 1_000_000_000n)
  const microseconds = nanoseconds / 1000n
  const isBroken = nanoseconds < 0n && nanoseconds % 1000n !== 0n
  return Number(isBroken ? microseconds - 1n : microseconds)
}

/** What stands in the log for a request; undefined for a read of this member's own store. */
function logMethodOf(method: string, { isQuorum }: KeysRequest): LogMethod | undefined {
  if (method === 'PUT' || method === 'POST' || method === 'DELETE') return method
  return method === 'GET' && isQuorum ? 'QGET' : undefined
}

/** Where in the store a request leads, and where its answer goes. */
interface KeysTarget {
  readonly recipient: Recipient
  /** Namespace included. */
  readonly path: string
}

function proposeKeys(
  server: ApiMember,
  target: KeysTarget & { readonly method: LogMethod },
  wanted: KeysRequest,
  system: System,
): void {
  const purpose = { kind: 'keys', isSilent: wanted.isSilent } as const
  const { exchange } = target.recipient
  const waiting = { exchange, purpose, startedUs: system.monotonic() }
  proposeRequest(server, requestFor(target, wanted), waiting, system)
}

/** What a client wants, as it stands in the log. */
export function requestFor(
  { method, path }: Pick<LogRequest, 'method' | 'path'>,
  wanted: KeyOptions,
): LogRequest {
  // Field by field: every client's write comes by here, and spreading took a tenth of its time.
  return {
    value: wanted.value,
    isDirectory: wanted.isDirectory,
    prevValue: wanted.prevValue,
    prevIndex: wanted.prevIndex,
    prevExist: wanted.prevExist,
    expirationUs: wanted.expirationUs,
    isRecursive: wanted.isRecursive,
    isSorted: wanted.isSorted,
    isRefresh: wanted.isRefresh,
    timeUs: 0,
    method,
    path,
  }
}

const TIMED_OUT = 'etcdserver: request timed out'

/** Answers to requests that went through the log. Source: v2http/client.go, writeKeyError. */
export const KEYS_ANSWERS: AnswersTo<'keys'> = {
  keys: (server, { exchange, purpose: { isSilent } }, outcome, system) => {
    const recipient: Recipient = { exchange, port: 'client', isHead: false }
    if (outcome.kind === 'stored') {
      const { result, index } = outcome
      answerResult(server, recipient, { result, index, isSilent }, system)
      return
    }
    const cause = outcome.kind === 'timed-out' ? outcome.cause : TIMED_OUT
    const text = cause === TIMED_OUT ? `got unexpected response error (${cause})` : cause
    sayMerged(server, 'etcdserver/api/v2http', text, system)
    refuse(server, recipient, storeError(300, cause, 0), system)
  },
}

/** What the store made of an operation. */
interface KeysResult {
  readonly result: StoreResult
  /** The store's, when the operation was carried out. */
  readonly index: number
  /** `noValueOnSuccess` asked for the name of the write only. */
  readonly isSilent: boolean
}

function answerResult(
  server: ApiMember,
  recipient: Recipient,
  { result, index, isSilent }: KeysResult,
  system: System,
): void {
  if (result.kind === 'error') refuse(server, recipient, result.error, system)
  else sendAnswer(system, recipient, answerFor(server, result.event, { index, isSilent }))
}

function refuse(server: ApiMember, recipient: Recipient, error: StoreError, system: System): void {
  reply(server, recipient, keysError(error), system)
}

const SILENCED: ReadonlySet<string> = new Set(['set', 'create', 'update', 'compareAndSwap'])

/** Source: etcd v3.4.23, etcdserver/api/v2http/client.go, writeKeyEvent. */
function answerFor(
  server: ApiMember,
  event: StoreEvent,
  { index: readAt, isSilent }: Omit<KeysResult, 'result'>,
): Answer {
  const { action, node } = event
  const index = action === 'get' ? readAt : node.modifiedIndex
  const body =
    isSilent && SILENCED.has(action) ? `{"action":"${action}"}` : renderEvent(event, KEYS_NAMESPACE)
  const status = isCreation(event) ? 201 : 200
  return { status, headers: keysHeaders(server, index), body: `${body}\n` }
}

/**
 * Headers of every answer that is no error: the index that Raft has committed, and the term of the
 * entry that this member applied last, which is not the term it is in.
 *
 * @param index The store's.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, CommittedIndex and setTerm.
 */
function keysHeaders(server: ApiMember, index: number): Headers {
  return [
    ['Content-Type', 'application/json'],
    clusterHeader(server),
    ['X-Etcd-Index', String(index)],
    ['X-Raft-Index', String(server.raft.log.committed)],
    ['X-Raft-Term', String(server.applied.term)],
  ]
}

function readOwnStore(
  server: ApiMember,
  { recipient, path }: KeysTarget,
  { isRecursive, isSorted }: KeysRequest,
  system: System,
): void {
  const draw = (low: number, high: number) => system.draw('listing-order', low, high)
  const nowUs = system.wallClock()
  const result = getKey(server.store, path, { isRecursive, isSorted, draw, nowUs })
  const index = storeIndex(server.store)
  answerResult(server, recipient, { result, index, isSilent: false }, system)
}

/**
 * Waits for a change. The head goes at once and shows the index of this moment. A stream that is
 * answered from the history stays open and hears nothing more.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, handleKeyWatch.
 */
function watch(
  server: ApiMember,
  { recipient, path }: KeysTarget,
  { isRecursive, isStream, waitIndex }: KeysRequest,
  system: System,
): void {
  const { exchange } = recipient
  const hearsFrom = server.rules.member.watchesFrom(waitIndex)
  const wanted = { path, isRecursive, isStream, sinceIndex: waitIndex, hearsFrom, face: KEYS }
  const result = beginWatch(server, exchange, wanted, system)
  if (result.kind === 'error') {
    refuse(server, recipient, result.error, system)
    return
  }
  openAnswer(system, exchange, keysHeaders(server, storeIndex(server.store)))
  if (result.kind === 'waiting') return
  system.write(exchange, KEYS.render(result.event))
  if (!isStream) system.end(exchange)
}
