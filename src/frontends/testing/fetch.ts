import { STATUS_CODES } from 'node:http'
import { seconds } from '../../base/time.ts'
import {
  type AppInstance,
  currentAppInstance,
  type HeaderList,
  type RequestFailure,
  type RequestHandle,
} from './app-context.ts'

/** The part of undici's `Dispatcher` that Node's `fetch` uses. */
export interface Dispatcher {
  dispatch(options: DispatchOptions, handler: Handler): boolean
}

interface DispatchOptions {
  readonly origin: string | URL
  readonly path: string
  readonly method: string
  readonly headers?: unknown
  readonly body?: unknown
}

interface Handler {
  onConnect(abort: (reason?: Error) => void): void
  onHeaders(status: number, headers: Buffer[], resume: () => void, statusText: string): boolean
  onData(chunk: Buffer): boolean
  onComplete(trailers: string[]): void
  onError(error: Error): void
}

/** The default timeouts of Node's `fetch`. */
const FETCH_TIMEOUTS = { connectTimeoutUs: seconds(10), readTimeoutUs: seconds(300) }

/** The undici error for each kind of failure. */
const ERRORS: Readonly<Record<RequestFailure, readonly [code: string, message: string]>> = {
  refused: ['ECONNREFUSED', 'connect ECONNREFUSED'],
  'dial-timeout': ['UND_ERR_CONNECT_TIMEOUT', 'Connect Timeout Error'],
  'no-route': ['EHOSTUNREACH', 'connect EHOSTUNREACH'],
  'unknown-host': ['ENOTFOUND', 'getaddrinfo ENOTFOUND'],
  'header-timeout': ['UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error'],
  'total-timeout': ['UND_ERR_BODY_TIMEOUT', 'Body Timeout Error'],
  'read-timeout': ['UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error'],
  'scheme-mismatch': ['UND_ERR_SOCKET', 'other side closed'],
  'certificate-required': ['UND_ERR_SOCKET', 'other side closed'],
  reset: ['UND_ERR_SOCKET', 'other side closed'],
}

/**
 * Wraps the global dispatcher so that requests of application code go to the simulation. Other
 * requests go to `real`.
 */
export function createSimulatedDispatcher(real: Dispatcher): Dispatcher {
  const dispatch = (options: DispatchOptions, handler: Handler): boolean => {
    const instance = currentAppInstance()
    if (instance === undefined) return real.dispatch(options, handler)
    if (!instance.signal.aborted) send(instance, options, handler)
    return true
  }
  return new Proxy(real, {
    get: (target, key) => (key === 'dispatch' ? dispatch : Reflect.get(target, key, target)),
  })
}

function send(instance: AppInstance, options: DispatchOptions, handler: Handler): void {
  const { origin, path, method, headers } = options
  const url = new URL(path, origin)
  if (url.protocol !== 'http:') {
    handler.onError(
      new Error(`Cannot fetch ${url.origin}: the simulation supports only http:// URLs.`),
    )
    return
  }
  let isAborted = false
  let sent: RequestHandle | undefined
  const abort = (reason?: Error): void => {
    // The garbage collector cancels unread responses at a nondeterministic time, so ignore aborts
    // from outside the application.
    if (isAborted || instance.signal.aborted || currentAppInstance() === undefined) return
    isAborted = true
    sent?.disconnect()
    handler.onError(reason ?? new DOMException('This operation was aborted', 'AbortError'))
  }
  handler.onConnect(abort)
  if (isAborted) return
  const body = readBody(options.body)
  if (body instanceof Promise) body.catch((error: Error) => abort(error))
  const all: HeaderList = [['Host', url.host], ...toHeaderList(headers)]
  sent = instance.send(
    { method, url, headers: all, body, ...FETCH_TIMEOUTS },
    {
      head(status, responseHeaders) {
        const raw = responseHeaders.flat().map((text) => Buffer.from(text, 'latin1'))
        handler.onHeaders(status, raw, () => undefined, STATUS_CODES[status] ?? '')
      },
      data: (chunk) => handler.onData(chunk),
      end: () => handler.onComplete([]),
      fail(failure) {
        const [code, message] = ERRORS[failure]
        handler.onError(Object.assign(new Error(`${message} ${url.host}`), { code }))
      },
    },
  )
}

/** Reads a request body in any of the forms that Node's HTTP clients pass. */
function readBody(body: unknown): Buffer | Promise<Buffer> {
  if (body === undefined || body === null) return Buffer.alloc(0)
  if (typeof body === 'string') return Buffer.from(body)
  if (body instanceof Uint8Array) return Buffer.from(body)
  return typeof body === 'object' && Symbol.asyncIterator in body
    ? concatChunks(body as AsyncIterable<Uint8Array | string>)
    : new Response(body as ConstructorParameters<typeof Response>[0])
        .arrayBuffer()
        .then((bytes) => Buffer.from(bytes))
}

async function concatChunks(chunks: AsyncIterable<Uint8Array | string>): Promise<Buffer> {
  const all: Buffer[] = []
  for await (const chunk of chunks) all.push(Buffer.from(chunk as Uint8Array))
  return Buffer.concat(all)
}

/** Normalizes headers given as a flat name-value list, as pairs or as an object. */
function toHeaderList(headers: unknown): HeaderList {
  if (typeof headers !== 'object' || headers === null) return []
  if (Array.isArray(headers) && !Array.isArray(headers[0])) {
    return headers.flatMap((name, index) =>
      index % 2 === 0 ? [[String(name), String(headers[index + 1])] as const] : [],
    )
  }
  const pairs =
    Symbol.iterator in headers ? [...(headers as Iterable<unknown>)] : Object.entries(headers)
  return (pairs as [string, unknown][]).flatMap(([name, value]) =>
    [value].flat().map((item) => [name, String(item)] as const),
  )
}
