import { type FormValues, formValue } from '../../../base/go/form.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Headers } from '../../../sim/network/http.ts'
import { internalErrorMessage } from '../../api/errors.ts'
import { startV2Watch } from '../../shared/v2-watch.ts'
import { createStoreError, type StoreError, type StoreErrorCode } from '../../v2store/error.ts'
import { isCreation, type StoreEvent, type StoreResult } from '../../v2store/event.ts'
import type { ComparedIndex } from '../../v2store/options.ts'
import { normalizeKey } from '../../v2store/path.ts'
import { getKey } from '../../v2store/read.ts'
import { renderStoreEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import {
  KEYS_NAMESPACE,
  type KeyOptions,
  V2_KEYS_ADAPTER,
  type V2LogMethod,
  type V2LogRequest,
} from '../apply/v2.ts'
import { proposeV2Request } from '../raft/propose.ts'
import { clusterIdHeader, sendWithClusterId } from './cluster.ts'
import { parseBoolParam, parseRequestForm, parseUint64Param } from './form.ts'
import { logMergedError } from './merge-logger.ts'
import {
  type ApiResponse,
  keysErrorResponse,
  methodNotAllowed,
  type ResponseRecipient,
  sendResponse,
  startChunkedResponse,
} from './responses.ts'
import type { ApiMember, CompletionHandlers, RoutedRequest } from './state.ts'
import { readAuthFlag } from './v2-auth.ts'

const METHODS: ReadonlySet<string> = new Set(['HEAD', 'GET', 'PUT', 'POST', 'DELETE'])
const PREFIX = '/v2/keys'

/**
 * Handles `/v2/keys`. Reads are served from the local store and may be stale. With `quorum=true` a
 * read goes through the Raft log like a write, and `wait` is ignored.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, keysHandler.ServeHTTP;
 * etcdserver/v2_server.go, RequestV2.Handle.
 */
export function handleV2Keys(server: ApiMember, routed: RoutedRequest, system: System): void {
  const { recipient, request, query } = routed
  const { method } = request
  if (!METHODS.has(method)) {
    sendResponse(system, recipient, methodNotAllowed([...METHODS].join(',')))
    return
  }
  const parsedForm = parseRequestForm(request, query)
  const parsed: ParsedKeysRequest =
    parsedForm.kind === 'error'
      ? { kind: 'invalid', code: 210, cause: parsedForm.message }
      : parseKeysRequest({ method, form: parsedForm.form, nowUs: system.wallClock() })
  if (parsed.kind === 'invalid') {
    sendError(server, recipient, createStoreError(parsed.code, parsed.cause, 0), system)
    return
  }
  readAuthFlag(server, system)
  const options = parsed.request
  const path = normalizeKey(KEYS_NAMESPACE + routed.path.slice(PREFIX.length))
  const isLocal = method === 'GET' && !server.rules.member.readsThroughLog
  const logMethod = isLocal ? undefined : logMethodOf(method, options)
  if (logMethod !== undefined)
    proposeKeys(server, { recipient, path, method: logMethod }, options, system)
  else if (options.isWaiting) watch(server, { recipient, path }, options, system)
  else readLocalStore(server, { recipient, path }, options, system)
}

/** The validated parameters of a v2 keys request. */
export interface KeysRequest extends KeyOptions {
  readonly isQuorum: boolean
  readonly isWaiting: boolean
  readonly isStream: boolean
  /** Index to watch from; 0 waits for the next change. */
  readonly waitIndex: number
  /** `noValueOnSuccess`: the response to a successful write contains only the action. */
  readonly isSilent: boolean
}

interface KeysParamError {
  readonly code: StoreErrorCode
  readonly cause: string
}

/** The parsed request, or the error for its first invalid parameter. */
export type ParsedKeysRequest =
  | { readonly kind: 'request'; readonly request: KeysRequest }
  | ({ readonly kind: 'invalid' } & KeysParamError)

/**
 * Parses and validates the parameters of a v2 keys request.
 * @param nowUs The server's wall clock in Unix microseconds, from which the TTL is counted.
 */
export function parseKeysRequest({
  method,
  form,
  nowUs,
}: {
  readonly method: string
  readonly form: FormValues
  readonly nowUs: number
}): ParsedKeysRequest {
  const error = validateParams(method, form)
  if (error !== undefined) return { kind: 'invalid', ...error }
  const isSet = (name: string) => parseBoolParam(form, name) === true
  const ttl = formValue(form, 'ttl') === '' ? undefined : parseUint64Param(form, 'ttl')
  const request: KeysRequest = {
    value: formValue(form, 'value'),
    isDirectory: isSet('dir'),
    prevValue: formValue(form, 'prevValue'),
    prevIndex: comparedIndex(parseUint64Param(form, 'prevIndex') ?? 0n),
    prevExist: form.has('prevExist') ? isSet('prevExist') : null,
    expirationUs: ttl === undefined ? null : toExpirationUs(ttl, nowUs),
    isRefresh: isSet('refresh'),
    isRecursive: isSet('recursive'),
    isSorted: isSet('sorted'),
    isQuorum: isSet('quorum'),
    isWaiting: isSet('wait'),
    isStream: isSet('stream'),
    waitIndex: Number(parseUint64Param(form, 'waitIndex') ?? 0n),
    isSilent: isSet('noValueOnSuccess'),
  }
  return { kind: 'request', request }
}

const NUMBERS = ['prevIndex', 'waitIndex']
const FLAGS = ['recursive', 'sorted', 'wait', 'dir', 'quorum', 'stream']

/**
 * Validates the parameters in upstream's order and returns the first error.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, parseKeyRequest.
 */
function validateParams(method: string, form: FormValues): KeysParamError | undefined {
  const isInvalid = (name: string) => parseBoolParam(form, name) === undefined
  const number = NUMBERS.find((name) => parseUint64Param(form, name) === undefined)
  if (number !== undefined) return { code: 203, cause: `invalid value for "${number}"` }
  const flag = FLAGS.find(isInvalid)
  if (flag !== undefined) return { code: 209, cause: `invalid value for "${flag}"` }
  if (parseBoolParam(form, 'wait') === true && method !== 'GET') {
    return { code: 209, cause: '"wait" can only be used with GET requests' }
  }
  if (form.has('prevValue') && formValue(form, 'prevValue') === '') {
    return { code: 201, cause: '"prevValue" cannot be empty' }
  }
  if (isInvalid('noValueOnSuccess')) {
    return { code: 209, cause: 'invalid value for "noValueOnSuccess"' }
  }
  const hasTtl = formValue(form, 'ttl') !== ''
  if (hasTtl && parseUint64Param(form, 'ttl') === undefined) {
    return { code: 202, cause: 'invalid value for "ttl"' }
  }
  if (isInvalid('prevExist')) return { code: 209, cause: 'invalid value for prevExist' }
  if (isInvalid('refresh')) return { code: 209, cause: 'invalid value for refresh' }
  if (parseBoolParam(form, 'refresh') === false) return undefined
  if (formValue(form, 'value') !== '') {
    return { code: 211, cause: 'A value was provided on a refresh' }
  }
  return hasTtl ? undefined : { code: 212, cause: 'No TTL value set' }
}

function comparedIndex(index: bigint): ComparedIndex {
  const number = Number(index)
  return Number.isSafeInteger(number) ? number : index.toString()
}

/**
 * Converts a TTL to an expiration time. Upstream computes it in int64 nanoseconds, so a huge TTL
 * overflows and may expire in the past.
 */
function toExpirationUs(ttlSeconds: bigint, nowUs: number): number {
  const nanoseconds = BigInt.asIntN(64, BigInt(nowUs) * 1000n + ttlSeconds * 1_000_000_000n)
  const microseconds = nanoseconds / 1000n
  const needsFloor = nanoseconds < 0n && nanoseconds % 1000n !== 0n
  return Number(needsFloor ? microseconds - 1n : microseconds)
}

/** Returns the method to propose, or undefined for a read from the local store. */
function logMethodOf(method: string, { isQuorum }: KeysRequest): V2LogMethod | undefined {
  if (method === 'PUT' || method === 'POST' || method === 'DELETE') return method
  return method === 'GET' && isQuorum ? 'QGET' : undefined
}

interface KeysTarget {
  readonly recipient: ResponseRecipient
  /** The store path, including the namespace. */
  readonly path: string
}

function proposeKeys(
  server: ApiMember,
  target: KeysTarget & { readonly method: V2LogMethod },
  options: KeysRequest,
  system: System,
): void {
  const context = { kind: 'keys', isSilent: options.isSilent } as const
  const { exchange } = target.recipient
  const pending = { exchange, context, startedUs: system.monotonic() }
  proposeV2Request(server, toV2LogRequest(target, options), pending, system)
}

/** Builds the Raft log request for a client's v2 request. */
function toV2LogRequest(
  { method, path }: Pick<V2LogRequest, 'method' | 'path'>,
  options: KeyOptions,
): V2LogRequest {
  // Copied field by field: this runs for every write, and a spread cost 10% of the write's time.
  return {
    value: options.value,
    isDirectory: options.isDirectory,
    prevValue: options.prevValue,
    prevIndex: options.prevIndex,
    prevExist: options.prevExist,
    expirationUs: options.expirationUs,
    isRecursive: options.isRecursive,
    isSorted: options.isSorted,
    isRefresh: options.isRefresh,
    timeUs: 0,
    method,
    path,
  }
}

const TIMED_OUT = internalErrorMessage('timed-out')

/**
 * Responds to v2 keys requests that went through the Raft log. Source: v2http/client.go,
 * writeKeyError.
 */
export const KEYS_COMPLETIONS: CompletionHandlers<'keys'> = {
  keys: (server, { exchange, context: { isSilent } }, outcome, system) => {
    const recipient: ResponseRecipient = { exchange, port: 'client', isHead: false }
    if (outcome.kind === 'stored') {
      const { result, index } = outcome
      sendResult(server, recipient, { result, index, isSilent }, system)
      return
    }
    const cause = outcome.kind === 'timed-out' ? outcome.cause : TIMED_OUT
    const text = cause === TIMED_OUT ? `got unexpected response error (${cause})` : cause
    logMergedError(server, 'etcdserver/api/v2http', text, system)
    sendError(server, recipient, createStoreError(300, cause, 0), system)
  },
}

interface KeysResult {
  readonly result: StoreResult
  /** The store index at the time of the operation. */
  readonly index: number
  /** Whether `noValueOnSuccess` was set. */
  readonly isSilent: boolean
}

function sendResult(
  server: ApiMember,
  recipient: ResponseRecipient,
  { result, index, isSilent }: KeysResult,
  system: System,
): void {
  if (result.kind === 'error') sendError(server, recipient, result.error, system)
  else sendResponse(system, recipient, eventResponse(server, result.event, { index, isSilent }))
}

function sendError(
  server: ApiMember,
  recipient: ResponseRecipient,
  error: StoreError,
  system: System,
): void {
  sendWithClusterId(server, recipient, keysErrorResponse(error), system)
}

const NO_VALUE_ACTIONS: ReadonlySet<string> = new Set(['set', 'create', 'update', 'compareAndSwap'])

/** Source: etcd v3.4.23, etcdserver/api/v2http/client.go, writeKeyEvent. */
function eventResponse(
  server: ApiMember,
  event: StoreEvent,
  { index: readAt, isSilent }: Omit<KeysResult, 'result'>,
): ApiResponse {
  const { action, node } = event
  const index = action === 'get' ? readAt : node.modifiedIndex
  const body =
    isSilent && NO_VALUE_ACTIONS.has(action)
      ? `{"action":"${action}"}`
      : renderStoreEvent(event, KEYS_NAMESPACE)
  const status = isCreation(event) ? 201 : 200
  return { status, headers: keysHeaders(server, index), body: `${body}\n` }
}

/**
 * Returns the headers of a successful response. `X-Raft-Index` is the commit index, and
 * `X-Raft-Term` is the term of the last applied entry, not the current term.
 * @param index The store index.
 * Source: etcd v3.4.23, etcdserver/server.go, CommittedIndex and setTerm.
 */
function keysHeaders(server: ApiMember, index: number): Headers {
  return [
    ['Content-Type', 'application/json'],
    clusterIdHeader(server),
    ['X-Etcd-Index', String(index)],
    ['X-Raft-Index', String(server.applyLoop.queuedIndex)],
    ['X-Raft-Term', String(server.applied.term)],
  ]
}

function readLocalStore(
  server: ApiMember,
  { recipient, path }: KeysTarget,
  { isRecursive, isSorted }: KeysRequest,
  system: System,
): void {
  const draw = (low: number, high: number) => system.randomInt('listing-order', low, high)
  const nowUs = system.wallClock()
  const result = getKey(server.store, path, { isRecursive, isSorted, draw, nowUs })
  const index = storeIndex(server.store)
  sendResult(server, recipient, { result, index, isSilent: false }, system)
}

/**
 * Starts a v2 watch. The headers are sent immediately, with the current index. A streaming watch
 * that is served from the event history stays open but receives no more events.
 * Source: etcd v3.4.23, etcdserver/api/v2http/client.go, handleKeyWatch.
 */
function watch(
  server: ApiMember,
  { recipient, path }: KeysTarget,
  { isRecursive, isStream, waitIndex }: KeysRequest,
  system: System,
): void {
  const { exchange } = recipient
  const effectiveSinceIndex = server.rules.member.v2WatchStartIndex(waitIndex)
  const options = {
    path,
    isRecursive,
    isStream,
    sinceIndex: waitIndex,
    effectiveSinceIndex,
    adapter: V2_KEYS_ADAPTER,
  }
  const result = startV2Watch(server, exchange, options, system)
  if (result.kind === 'error') {
    sendError(server, recipient, result.error, system)
    return
  }
  startChunkedResponse(system, exchange, keysHeaders(server, storeIndex(server.store)))
  if (result.kind === 'waiting') return
  system.write(exchange, V2_KEYS_ADAPTER.render(result.event))
  if (!isStream) system.end(exchange)
}
