import type { IncomingMessage, ServerResponse } from 'node:http'
import { compareStrings } from '../../base/sorted.ts'
import type { TraceEvent } from '../../world/trace-record.ts'
import { Backpressure } from './backpressure.ts'
import { resetSocket } from './reset-socket.ts'
import type { ResponseProgress, Upstream } from './upstream.ts'

/**
 * Bytes of a request body beyond this limit are read and discarded. Go's server reads 10 MiB plus
 * one byte and then rejects the body as too large.
 * Source: Go 1.19, net/http/request.go, parsePostForm.
 */
const MAX_BODY_BYTES = 10 * 1024 * 1024 + 1
/**
 * The amount of v2 output to buffer for a slow client. The v2 API has no flow control, so a watcher
 * that falls further behind is dropped, as in etcd.
 */
const MAX_BUFFERED_V2_BYTES = 16 * 1024 * 1024

type HeaderList = readonly (readonly [name: string, value: string])[]

/** Forwards one HTTP/1.x request to the simulation and streams the response back. */
export async function forwardHttpRequest(
  upstream: Upstream,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = await readBody(request)
  if (body === undefined || response.destroyed) return
  const { method = 'GET', url = '/' } = request
  // A client that treats the server as a proxy sends an absolute URL.
  const path = url.replace(/^https?:\/\/[^/?]*/i, '') || '/'
  const isWatch = /[?&]wait=true\b|^\/v3(?:beta)?\/(?:watch|election\/observe)$/.test(path)
  // Treat a half-close during a watch as a disconnect: TCP offers no other way to detect that the
  // client has gone.
  if (isWatch) request.socket.once('end', () => request.socket.destroy())
  const backpressure = new Backpressure()
  const limitOutput = (): void => {
    if (path.startsWith('/v3')) backpressure.check(response, exchange)
    else if (response.writableLength > MAX_BUFFERED_V2_BYTES) response.destroy()
  }
  const exchange = upstream.submit({
    isWatch,
    request: { method: method as 'GET', path, headers: toHeaderList(request), body },
    onEvent(event) {
      if (isWatch && event.kind === 'client.chunk') queueMicrotask(limitOutput)
      return writeResponseEvent(event, response)
    },
    reset: () => resetSocket(response.socket),
  })
  response.on('close', () => exchange.cancel())
}

/** Returns the body as a latin1 string, or undefined if the client disconnected before its end. */
async function readBody(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = []
  let size = 0
  try {
    for await (const chunk of request) {
      if (size < MAX_BODY_BYTES) chunks.push(chunk as Buffer)
      size += (chunk as Buffer).length
    }
  } catch {
    return undefined
  }
  return Buffer.concat(chunks).subarray(0, MAX_BODY_BYTES).toString('latin1')
}

function toHeaderList({ rawHeaders }: IncomingMessage): HeaderList {
  const headers: (readonly [string, string])[] = []
  for (let index = 0; index + 1 < rawHeaders.length; index += 2) {
    headers.push([rawHeaders[index] ?? '', rawHeaders[index + 1] ?? ''])
  }
  return headers
}

function writeResponseEvent(event: TraceEvent, response: ServerResponse): ResponseProgress {
  switch (event.kind) {
    case 'client.head':
      writeHead(response, event.status, event.headers)
      return 'head'
    case 'client.chunk':
      response.write(event.body, 'latin1')
      return 'head'
    case 'client.responded':
      response.end()
      return 'all'
    default:
      resetSocket(response.socket)
      return 'all'
  }
}

/**
 * Writes the status and headers of the simulated response, without the headers that Node would add.
 */
function writeHead(response: ServerResponse, status: number, headers: HeaderList): void {
  response.sendDate = false
  response.removeHeader('Connection')
  response.writeHead(status, sortHeadersLikeGo(headers, response.req).flat())
  // Deferred, so that the headers go out together with a first chunk written in the same tick.
  queueMicrotask(() => {
    if (!response.writableEnded && !response.destroyed) response.flushHeaders()
  })
}

/**
 * Orders headers as Go does: the handler's headers sorted by name, then those added by the HTTP
 * server, starting with Date. A response without Date comes from the HTTP server itself and is left
 * unchanged.
 * Source: Go 1.19, net/http/header.go, sortedKeyValues; net/http/server.go, extraHeader.
 */
function sortHeadersLikeGo(headers: HeaderList, request: IncomingMessage): HeaderList {
  const date = headers.findIndex(([name]) => name === 'Date')
  if (date === -1) return headers
  const handlerHeaders = headers.slice(0, date).sort(([a], [b]) => compareStrings(a, b))
  const rest = headers.slice(date)
  const isChunked = ([name]: HeaderList[number]): boolean => name === 'Transfer-Encoding'
  const plain = rest.filter((header) => !isChunked(header))
  return [...handlerHeaders, ...plain, ...connectionHeader(request), ...rest.filter(isChunked)]
}

/**
 * Go sends a Connection header only if the client requested the non-default behaviour for its HTTP
 * version.
 */
function connectionHeader({ httpVersion, headers }: IncomingMessage): HeaderList {
  const nonDefault = httpVersion === '1.0' ? 'keep-alive' : 'close'
  return headers.connection?.toLowerCase() === nonDefault ? [['Connection', nonDefault]] : []
}
