import type { IncomingMessage, ServerResponse } from 'node:http'
import type { TraceEvent } from '../../world/trace/event.ts'
import { type Bridging, enter, leave, type OutsideRequest } from './external-request.ts'
import type { Door } from './ports.ts'

/**
 * More of a request's body is read from the wire and dropped. The servers read 10 MiB and one byte, and
 * say then that it is too much. Source: Go 1.19, net/http/request.go, parsePostForm.
 */
const MAX_BODY_BYTES = 10 * 1024 * 1024 + 1
/** Who reads so slowly that this much waits is cut off: a stream may have no end. */
const MAX_WAITING_BYTES = 16 * 1024 * 1024

type HeaderList = readonly (readonly [name: string, value: string])[]

/** Brings one request into the world, and its answer out as it comes. */
export async function bridge(
  bridging: Bridging,
  door: Door,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const body = await bodyOf(request)
  if (body === undefined || response.destroyed) return
  bridging.catchUp('new')
  const { method = 'GET', url = '/' } = request
  // Whoever takes the server for a proxy names the whole URL.
  const path = url.replace(/^https?:\/\/[^/?]*/i, '') || '/'
  const isWait = /[?&]wait=true\b|^\/v3(?:beta)?\/(?:watch|election\/observe)$/.test(path)
  // Who has closed its half and waits for a change is gone: nothing else tells it from one that listens.
  if (isWait) request.socket.once('end', () => request.socket.destroy())
  const outside = enter(bridging, door, {
    isWait,
    asked: { method: method as 'GET', path, headers: headersOf(request), body },
    hear: (event) => hear(event, response),
    reset: () => response.socket?.resetAndDestroy(),
  })
  response.on('close', () => leave(bridging, outside))
}

/** Bytes, one character each; undefined when the client went away before the end. */
async function bodyOf(request: IncomingMessage): Promise<string | undefined> {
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

function headersOf({ rawHeaders }: IncomingMessage): HeaderList {
  const headers: (readonly [string, string])[] = []
  for (let place = 0; place + 1 < rawHeaders.length; place += 2) {
    headers.push([rawHeaders[place] ?? '', rawHeaders[place + 1] ?? ''])
  }
  return headers
}

function hear(event: TraceEvent, response: ServerResponse): OutsideRequest['heard'] {
  switch (event.kind) {
    case 'client.head':
      begin(response, event.status, event.headers)
      return 'head'
    case 'client.chunk':
      response.write(event.body, 'latin1')
      if (response.writableLength > MAX_WAITING_BYTES) response.destroy()
      return 'head'
    case 'client.responded':
      response.end()
      return 'all'
    default:
      response.socket?.resetAndDestroy()
      return 'all'
  }
}

/** Sends status and headers as the simulated server wrote them, and nothing of Node's own. */
function begin(response: ServerResponse, status: number, headers: HeaderList): void {
  response.sendDate = false
  response.removeHeader('Connection')
  response.writeHead(status, inGoOrder(headers, response.req).flat())
  // With the first piece of the body, if that comes in the same breath.
  queueMicrotask(() => {
    if (!response.writableEnded && !response.destroyed) response.flushHeaders()
  })
}

/**
 * A program's own headers go by their names; behind them come those of its HTTP server, Date first. What
 * has no Date is the server's own answer, and stays as it is.
 *
 * Source: Go 1.19, net/http/header.go, sortedKeyValues; net/http/server.go, extraHeader.
 */
function inGoOrder(headers: HeaderList, request: IncomingMessage): HeaderList {
  const date = headers.findIndex(([name]) => name === 'Date')
  if (date === -1) return headers
  const own = headers.slice(0, date).sort(([a], [b]) => (a < b ? -1 : a > b ? 1 : 0))
  const rest = headers.slice(date)
  const isChunked = ([name]: HeaderList[number]): boolean => name === 'Transfer-Encoding'
  const plain = rest.filter((header) => !isChunked(header))
  return [...own, ...plain, ...whatBecomesOf(request), ...rest.filter(isChunked)]
}

/** Of the connection: said only when a client asked for what its version does not do by itself. */
function whatBecomesOf({ httpVersion, headers }: IncomingMessage): HeaderList {
  const unusual = httpVersion === '1.0' ? 'keep-alive' : 'close'
  return headers.connection?.toLowerCase() === unusual ? [['Connection', unusual]] : []
}
