import { STATUS_CODES } from 'node:http'
import { seconds } from '../../base/time.ts'
import { currentLife, type Headers, type Life, type Sent, type WebFailure } from './app-context.ts'

/** What Node's `fetch` hands a request to, as far as it matters here. */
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
  onData(piece: Buffer): boolean
  onComplete(trailers: string[]): void
  onError(error: Error): void
}

/** Limits as Node's `fetch` has them. */
const LIMITS = { connectUs: seconds(10), silenceUs: seconds(300) }

/** What the HTTP client behind `fetch` says of a request that failed. */
const ERRORS: Readonly<Record<WebFailure, readonly [code: string, message: string]>> = {
  refused: ['ECONNREFUSED', 'connect ECONNREFUSED'],
  'dial-timeout': ['UND_ERR_CONNECT_TIMEOUT', 'Connect Timeout Error'],
  'no-route': ['EHOSTUNREACH', 'connect EHOSTUNREACH'],
  'unknown-host': ['ENOTFOUND', 'getaddrinfo ENOTFOUND'],
  'header-timeout': ['UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error'],
  'total-timeout': ['UND_ERR_BODY_TIMEOUT', 'Body Timeout Error'],
  silence: ['UND_ERR_HEADERS_TIMEOUT', 'Headers Timeout Error'],
  reset: ['UND_ERR_SOCKET', 'other side closed'],
}

/** Answers simulated code from the simulation, and all other code as before. */
export function simulatedDispatcher(real: Dispatcher): Dispatcher {
  const dispatch = (options: DispatchOptions, handler: Handler): boolean => {
    const life = currentLife()
    if (life === undefined) return real.dispatch(options, handler)
    if (!life.over.aborted) send(life, options, handler)
    return true
  }
  return new Proxy(real, {
    get: (target, key) => (key === 'dispatch' ? dispatch : Reflect.get(target, key, target)),
  })
}

function send(life: Life, options: DispatchOptions, handler: Handler): void {
  const { origin, path, method, headers } = options
  const url = new URL(path, origin)
  if (url.protocol !== 'http:') {
    handler.onError(new Error(`The simulation speaks http:// only, not ${url.origin}.`))
    return
  }
  let isAborted = false
  let sent: Sent | undefined
  const abort = (reason?: Error): void => {
    // The garbage collector cancels answers that nobody has read: at a time that no seed decides.
    if (isAborted || life.over.aborted || currentLife() === undefined) return
    isAborted = true
    sent?.hangUp()
    handler.onError(reason ?? new DOMException('This operation was aborted', 'AbortError'))
  }
  handler.onConnect(abort)
  if (isAborted) return
  const body = bytesOf(options.body)
  if (body instanceof Promise) body.catch((error: Error) => abort(error))
  const all: Headers = [['Host', url.host], ...pairsOf(headers)]
  sent = life.send(
    { method, url, headers: all, body, ...LIMITS },
    {
      head(status, given) {
        const raw = given.flat().map((text) => Buffer.from(text, 'latin1'))
        handler.onHeaders(status, raw, () => undefined, STATUS_CODES[status] ?? '')
      },
      data: (piece) => handler.onData(piece),
      end: () => handler.onComplete([]),
      fail(failure) {
        const [code, message] = ERRORS[failure]
        handler.onError(Object.assign(new Error(`${message} ${url.host}`), { code }))
      },
    },
  )
}

/** A body in any form that HTTP clients for Node hand over. */
function bytesOf(body: unknown): Buffer | Promise<Buffer> {
  if (body === undefined || body === null) return Buffer.alloc(0)
  if (typeof body === 'string') return Buffer.from(body)
  if (body instanceof Uint8Array) return Buffer.from(body)
  return typeof body === 'object' && Symbol.asyncIterator in body
    ? gather(body as AsyncIterable<Uint8Array | string>)
    : new Response(body as ConstructorParameters<typeof Response>[0])
        .arrayBuffer()
        .then((bytes) => Buffer.from(bytes))
}

async function gather(pieces: AsyncIterable<Uint8Array | string>): Promise<Buffer> {
  const all: Buffer[] = []
  for await (const piece of pieces) all.push(Buffer.from(piece as Uint8Array))
  return Buffer.concat(all)
}

/** Headers in any form: names and values in turn, pairs, or an object. */
function pairsOf(headers: unknown): Headers {
  if (typeof headers !== 'object' || headers === null) return []
  if (Array.isArray(headers) && !Array.isArray(headers[0])) {
    return headers.flatMap((name, place) =>
      place % 2 === 0 ? [[String(name), String(headers[place + 1])] as const] : [],
    )
  }
  const pairs =
    Symbol.iterator in headers ? [...(headers as Iterable<unknown>)] : Object.entries(headers)
  return (pairs as [string, unknown][]).flatMap(([name, value]) =>
    [value].flat().map((one) => [name, String(one)] as const),
  )
}
