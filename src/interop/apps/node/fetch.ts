// Node's `fetch` keeps its connections and timers in module state, which processes cannot share.
// Its transport is therefore replaced by one on `node:http`, with the same defaults and errors.

import http, { type ClientRequest, type IncomingMessage } from 'node:http'
import https from 'node:https'
import { Readable } from 'node:stream'
import { type AppProcess, currentSandbox } from '../runtime/process.ts'
import { GLOBALS, mainGlobal, replace } from './shim.ts'

/** The part of undici's `Dispatcher` that `fetch` and `undici.request` use. */
interface Dispatcher {
  dispatch(options: DispatchOptions, handler: Handler | ControllerHandler): boolean
}

interface DispatchOptions {
  readonly origin: string | URL
  readonly path: string
  readonly method: string
  readonly query?: Record<string, string>
  readonly headers?: unknown
  readonly body?: unknown
  readonly upgrade?: string | null
  readonly headersTimeout?: number | null
  readonly bodyTimeout?: number | null
}

/** The callbacks of a request up to undici 7. */
interface Handler {
  onConnect(abort: (reason?: Error) => void): void
  onUpgrade?(status: number, headers: Buffer[], socket: unknown): void
  onHeaders(status: number, headers: Buffer[], resume: () => void, statusText: string): void
  onData(chunk: Buffer): void
  onComplete(trailers: string[]): void
  onError(error: Error): void
}

type ParsedHeaders = Record<string, string | string[]>

/** The callbacks of a request in undici 8, which is part of Node 26. */
interface ControllerHandler {
  onRequestStart(controller: object, context: object): void
  onRequestUpgrade?(
    controller: object,
    status: number,
    headers: ParsedHeaders,
    socket: unknown,
  ): void
  onResponseStart?(controller: object, status: number, headers: ParsedHeaders, text: string): void
  onResponseData?(controller: object, chunk: Buffer): void
  onResponseEnd?(controller: object, trailers: ParsedHeaders): void
  onResponseError?(controller: object, error: Error): void
}

/** undici has one global dispatcher for each version of the handler interface. */
const DISPATCHER_PREFIX = 'undici.globalDispatcher.'
const DISPATCHER_KEYS = [1, 2].map((version) => Symbol.for(`${DISPATCHER_PREFIX}${version}`))
const NEWEST_KNOWN_UNDICI = 8

/** undici's defaults, in milliseconds. */
const TIMEOUTS = { connect: 10_000, headers: 300_000, body: 300_000, idle: 4000, probe: 60_000 }

const undiciError = (name: string, code: string, message: string): Error =>
  Object.assign(new Error(message), { name, code })

/** Wraps the global dispatcher, so that the requests of applications use their own connections. */
export function shimFetch(): void {
  // Node loads fetch, and creates the global dispatcher, on first access.
  void mainGlobal.Response
  for (const global of GLOBALS) {
    for (const key of DISPATCHER_KEYS)
      replace(global, key, (real) => wrapDispatcher(real as Dispatcher, key))
  }
}

function wrapDispatcher(real: Dispatcher, key: symbol): Dispatcher {
  const dispatch: Dispatcher['dispatch'] = (options, handler) => {
    const process = currentSandbox()
    const target = process === undefined ? real : dispatcherOf(process, key).current
    return target.dispatch(options, handler)
  }
  return new Proxy(real, {
    get(target, name) {
      if (name === 'dispatch') return dispatch
      const value = Reflect.get(target, name)
      // These methods use private fields, which a proxy lacks.
      return name === 'close' || name === 'destroy' ? value?.bind(target) : value
    },
  })
}

/** Lists the global dispatchers that Node's `fetch` may use and that `shimFetch` does not wrap. */
export function listUnknownDispatchers(): readonly string[] {
  if (Number.parseInt(process.versions.undici ?? '0', 10) <= NEWEST_KNOWN_UNDICI) return []
  return Object.getOwnPropertySymbols(mainGlobal)
    .filter((key) => !DISPATCHER_KEYS.includes(key))
    .flatMap(({ description }) => (description?.startsWith(DISPATCHER_PREFIX) ? description : []))
}

/**
 * Keeps `setGlobalDispatcher` from affecting other processes. Call this before a process's task,
 * and call the returned function after the task. If the task replaced the global dispatcher, the
 * returned function assigns the replacement to that process and restores the original.
 */
export function watchGlobalDispatcher(): (process: AppProcess) => void {
  const before = DISPATCHER_KEYS.map((key) => ({ key, shared: Reflect.get(mainGlobal, key) }))
  return (process) => {
    for (const { key, shared } of before) {
      const current: Dispatcher = Reflect.get(mainGlobal, key)
      if (shared === undefined || current === shared) continue
      dispatcherOf(process, key).current = current
      Reflect.set(mainGlobal, key, shared)
    }
  }
}

function dispatcherOf(process: AppProcess, key: symbol): { current: Dispatcher } {
  return process.local(key, () => {
    const settings = { keepAlive: true, keepAliveMsecs: TIMEOUTS.probe, timeout: TIMEOUTS.idle }
    const agents = { plain: new http.Agent(settings), secure: new https.Agent(settings) }
    return {
      current: { dispatch: (options, handler) => send(agents, options, toHandler(handler)) },
    }
  })
}

function toHandler(handler: Handler | ControllerHandler): Handler {
  if ('onConnect' in handler) return handler
  // Socket buffers are unbounded, so a response is never paused.
  const controller = { aborted: false, paused: false, pause() {}, resume() {} }
  return {
    onConnect(fail) {
      const abort = (reason?: Error): void => {
        Object.assign(controller, { aborted: true, reason })
        fail(reason)
      }
      handler.onRequestStart(Object.assign(controller, { abort }), {})
    },
    onUpgrade(status, rawHeaders, socket) {
      Object.assign(controller, { rawHeaders })
      handler.onRequestUpgrade?.(controller, status, parseHeaders(rawHeaders), socket)
    },
    onHeaders(status, rawHeaders, _resume, text) {
      Object.assign(controller, { rawHeaders })
      handler.onResponseStart?.(controller, status, parseHeaders(rawHeaders), text)
    },
    onData: (chunk) => handler.onResponseData?.(controller, chunk),
    onComplete: () => handler.onResponseEnd?.(controller, {}),
    onError: (error) => handler.onResponseError?.(controller, error),
  }
}

/** Returns headers by lower-case name. The values of a repeated header are an array. */
function parseHeaders(raw: readonly Buffer[]): ParsedHeaders {
  const headers = new Map<string, string | string[]>()
  for (const [name, value] of toHeaderList(raw.map((bytes) => bytes.toString('latin1')))) {
    const earlier = headers.get(name.toLowerCase())
    headers.set(name.toLowerCase(), earlier === undefined ? value : [earlier, value].flat())
  }
  return Object.fromEntries(headers)
}

function send(
  agents: Readonly<Record<'plain' | 'secure', http.Agent>>,
  options: DispatchOptions,
  handler: Handler,
): boolean {
  const { origin, method, query, body, upgrade } = options
  const url = new URL(origin)
  const agent = url.protocol === 'https:' ? agents.secure : agents.plain
  const path = query ? `${options.path}?${new URLSearchParams(query)}` : options.path
  const request = http.request(url, { agent, method, path })
  for (const [name, value] of toHeaderList(options.headers)) {
    if (name.toLowerCase() === 'host') request.setHeader(name, value)
    else request.appendHeader(name, value)
  }
  if (upgrade) request.setHeader('connection', 'upgrade').setHeader('upgrade', upgrade)
  const fail = forwardResponse(request, options, handler)
  handler.onConnect((reason) =>
    fail(reason ?? new DOMException('This operation was aborted', 'AbortError')),
  )
  if (request.destroyed) return true
  if (body === undefined || body === null || typeof body === 'string' || ArrayBuffer.isView(body)) {
    request.end(body ?? undefined)
  } else
    Readable.from(body as AsyncIterable<unknown>)
      .on('error', fail)
      .pipe(request)
  return true
}

/** Passes the response or the error to the handler. Returns a function that fails the request. */
function forwardResponse(request: ClientRequest, options: DispatchOptions, handler: Handler) {
  let timer: NodeJS.Timeout | undefined
  let isDone = false
  const finish = (): void => {
    isDone = true
    clearTimeout(timer)
  }
  const fail = (error: Error): void => {
    if (isDone) return
    finish()
    request.destroy()
    // `node:http` reports an orderly close as ECONNRESET without a `syscall` property.
    const isClosed = 'code' in error && error.code === 'ECONNRESET' && !('syscall' in error)
    handler.onError(
      isClosed ? undiciError('SocketError', 'UND_ERR_SOCKET', 'other side closed') : error,
    )
  }
  const limit = (phase: 'Connect' | 'Headers' | 'Body', ms: number): void => {
    clearTimeout(timer)
    if (ms === 0 || isDone) return
    const code = `UND_ERR_${phase.toUpperCase()}_TIMEOUT`
    timer = setTimeout(
      () => fail(undiciError(`${phase}TimeoutError`, code, `${phase} Timeout Error`)),
      ms,
    ).unref()
  }
  const rawHeaders = (response: IncomingMessage) =>
    response.rawHeaders.map((text) => Buffer.from(text, 'latin1'))
  request.on('error', fail)
  request.on('socket', (socket) => {
    const awaitHeaders = () => limit('Headers', options.headersTimeout ?? TIMEOUTS.headers)
    if (!socket.connecting) return awaitHeaders()
    limit('Connect', TIMEOUTS.connect)
    socket.once('connect', awaitHeaders)
  })
  request.on('upgrade', (response, socket, head) => {
    finish()
    if (head.length > 0) socket.unshift(head)
    handler.onUpgrade?.(response.statusCode ?? 0, rawHeaders(response), socket.setTimeout(0))
  })
  request.on('response', (response) => {
    const { statusCode = 0, statusMessage = '' } = response
    limit('Body', options.bodyTimeout ?? TIMEOUTS.body)
    handler.onHeaders(statusCode, rawHeaders(response), () => undefined, statusMessage)
    response.on('error', fail)
    response.on('data', (chunk: Buffer) => {
      timer?.refresh()
      if (!isDone) handler.onData(chunk)
    })
    response.on('end', () => {
      if (isDone) return
      finish()
      handler.onComplete([])
    })
  })
  return fail
}

/** Normalizes headers given as a flat name-value list, as pairs or as an object. */
function toHeaderList(headers: unknown): readonly (readonly [string, string])[] {
  if (typeof headers !== 'object' || headers === null) return []
  if (Array.isArray(headers) && !Array.isArray(headers[0])) {
    return headers.flatMap((name, index) =>
      index % 2 === 0 ? [[String(name), String(headers[index + 1])] as const] : [],
    )
  }
  const pairs =
    Symbol.iterator in headers ? [...(headers as Iterable<unknown>)] : Object.entries(headers)
  return (pairs as [string, unknown][]).flatMap(([name, value]) =>
    [value ?? []].flat().map((item) => [name, String(item)] as const),
  )
}
