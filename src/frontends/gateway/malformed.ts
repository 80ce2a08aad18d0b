import { IncomingMessage, type RequestListener, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'

/**
 * Answers what is no HTTP as the real servers do, and closes the connection.
 *
 * Source: Go 1.19, net/http/server.go, conn.serve.
 */
export function refuseMalformed(error: NodeJS.ErrnoException, socket: Duplex): void {
  // Whoever asked for the last answer may go on talking: nobody listens.
  if (error.code === 'HPE_CLOSED_CONNECTION') return
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy()
    return
  }
  const isTooLong = error.code === 'HPE_HEADER_OVERFLOW'
  refuseFor(isTooLong ? '431 Request Header Fields Too Large' : '400 Bad Request', socket)
}

/**
 * Lets only requests by that say which host they are for, once; old clients need not.
 *
 * Source: Go 1.19, net/http/server.go, conn.readRequest.
 */
export function ofOneHost(answer: RequestListener): RequestListener {
  return (request, response) => {
    const { rawHeaders, httpVersion, socket } = request
    const isHost = (name: string, place: number) => place % 2 === 0 && /^host$/i.test(name)
    const hosts = rawHeaders.filter(isHost).length
    if (request.method === 'OPTIONS' && request.url === '*') answerForServer(response)
    else if (hosts > 1) refuseFor('400 Bad Request', socket)
    else if (hosts === 1 || httpVersion === '1.0') answer(request, response)
    else refuseFor('400 Bad Request: missing required Host header', socket)
  }
}

/** Source: Go 1.19, net/http/server.go, globalOptionsHandler: it asks the server, not a program. */
function answerForServer(response: ServerResponse): void {
  response.writeHead(200, { 'Content-Length': 0 }).end()
}

function refuseFor(reason: string, socket: Duplex): void {
  const type = 'Content-Type: text/plain; charset=utf-8'
  socket.end(`HTTP/1.1 ${reason}\r\n${type}\r\nConnection: close\r\n\r\n${reason}`)
}

/**
 * Answers who expects anything but "100-continue".
 *
 * Source: Go 1.19, net/http/server.go, response.sendExpectationFailed.
 */
export function refuseExpectation(socket: Duplex): void {
  const date = `Date: ${new Date().toUTCString()}`
  const head = ['HTTP/1.1 417 Expectation Failed', 'Connection: close', date, 'Content-Length: 0']
  socket.end(`${head.join('\r\n')}\r\n\r\n`)
}

/** What Node's parser says of methods it does not know, and of targets with bytes above 127. */
const TOO_STRICT: ReadonlySet<string> = new Set(['HPE_INVALID_METHOD', 'HPE_INVALID_URL'])
const FIRST_LINE = /^([!#$%&'*+\-.^_`|~0-9A-Za-z]+) (\S+) HTTP\/1\.[01]$/

/** A parser's complaint, with the bytes that it is about. */
export type ParseError = NodeJS.ErrnoException & { readonly rawPacket?: Buffer }

/**
 * Reads a request that Node refuses and the servers in the world decide about: every word may be a
 * method, and every byte stand in a query. It has to have come in one piece.
 *
 * Source: Go 1.19, net/http/request.go, readRequest.
 */
export function readUnusual(error: ParseError, socket: Socket): IncomingMessage | undefined {
  const text = error.rawPacket?.toString('latin1') ?? ''
  const end = text.indexOf('\r\n\r\n')
  if (!TOO_STRICT.has(error.code ?? '') || end === -1) return undefined
  const [first = '', ...lines] = text.slice(0, end).split('\r\n')
  const [, method, url] = FIRST_LINE.exec(first) ?? []
  if (method === undefined || url === undefined) return undefined
  const headers = lines.map((line) => /^([^\s:]+):[ \t]*(.*?)[ \t]*$/.exec(line))
  if (headers.includes(null)) return undefined
  const rawHeaders = headers.flatMap((header) => header?.slice(1) ?? [])
  const named = (name: string): string | undefined =>
    headers.find((header) => header?.[1]?.toLowerCase() === name)?.[2]
  const body = text.slice(end + 4)
  const isWhole = body.length === Number(named('content-length') ?? 0)
  if (!isWhole || named('transfer-encoding') !== undefined) return undefined
  const request = Object.assign(new IncomingMessage(socket), {
    ...{ method, url, rawHeaders },
    complete: true,
  })
  request.push(Buffer.from(body, 'latin1'))
  request.push(null)
  return request
}

/** A first line that a port finds where several protocols meet; longer ones are none of HTTP's to it. */
const MAX_FIRST_LINE = 4094

/**
 * Whether what a parser complains about begins as a request of HTTP does.
 *
 * Source: cmux v0.1.4, matchers.go, matchHTTP1.
 */
export function isHttp({ rawPacket }: ParseError): boolean {
  const [first = ''] = rawPacket?.toString('latin1').split(/\r?\n/) ?? []
  return first.length <= MAX_FIRST_LINE && /^\S+ \S+ HTTP\/1\.\d$/.test(first)
}

/** Answers a request that Node has handed out together with its connection, which ends with it. */
export function answerAlone(
  answer: RequestListener,
  request: IncomingMessage,
  socket: Socket,
): void {
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.on('finish', () => socket.end())
  answer(request, response)
}
