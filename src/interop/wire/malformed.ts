import { IncomingMessage, type RequestListener, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import type { Duplex } from 'node:stream'

/**
 * Responds to a malformed request as Go's HTTP server does, and closes the connection.
 * Source: Go 1.19, net/http/server.go, conn.serve.
 */
export function rejectMalformedRequest(error: NodeJS.ErrnoException, socket: Duplex): void {
  // Ignore data that follows a request with `Connection: close`.
  if (error.code === 'HPE_CLOSED_CONNECTION') return
  if (error.code === 'ECONNRESET' || !socket.writable) {
    socket.destroy()
    return
  }
  const isTooLong = error.code === 'HPE_HEADER_OVERFLOW'
  rejectAndClose(isTooLong ? '431 Request Header Fields Too Large' : '400 Bad Request', socket)
}

/**
 * Wraps a handler so that it rejects requests without exactly one Host header. HTTP/1.0 requests
 * may omit it.
 * Source: Go 1.19, net/http/server.go, conn.readRequest.
 */
export function withHostCheck(handler: RequestListener): RequestListener {
  return (request, response) => {
    const { rawHeaders, httpVersion, socket } = request
    const isHost = (name: string, index: number) => index % 2 === 0 && /^host$/i.test(name)
    const hosts = rawHeaders.filter(isHost).length
    if (request.method === 'OPTIONS' && request.url === '*') respondToGlobalOptions(response)
    else if (hosts > 1) rejectAndClose('400 Bad Request', socket)
    else if (hosts === 1 || httpVersion === '1.0') handler(request, response)
    else rejectAndClose('400 Bad Request: missing required Host header', socket)
  }
}

/**
 * `OPTIONS *` is handled by the HTTP server and never reaches etcd.
 * Source: Go 1.19, net/http/server.go, globalOptionsHandler.
 */
function respondToGlobalOptions(response: ServerResponse): void {
  response.writeHead(200, { 'Content-Length': 0 }).end()
}

function rejectAndClose(reason: string, socket: Duplex): void {
  const type = 'Content-Type: text/plain; charset=utf-8'
  socket.end(`HTTP/1.1 ${reason}\r\n${type}\r\nConnection: close\r\n\r\n${reason}`)
}

/**
 * Responds with 417 to an Expect header other than "100-continue".
 * Source: Go 1.19, net/http/server.go, response.sendExpectationFailed.
 */
export function sendExpectationFailed(socket: Duplex): void {
  const date = `Date: ${new Date().toUTCString()}`
  const head = ['HTTP/1.1 417 Expectation Failed', 'Connection: close', date, 'Content-Length: 0']
  socket.end(`${head.join('\r\n')}\r\n\r\n`)
}

/**
 * The errors of Node's parser for unknown methods and for bytes above 127 in the URL, both of which
 * Go accepts.
 */
const STRICT_PARSER_ERRORS: ReadonlySet<string> = new Set(['HPE_INVALID_METHOD', 'HPE_INVALID_URL'])
const REQUEST_LINE = /^([!#$%&'*+\-.^_`|~0-9A-Za-z]+) (\S+) HTTP\/1\.[01]$/

/** An error of Node's HTTP parser, with the bytes that caused it. */
export type HttpParseError = NodeJS.ErrnoException & { readonly rawPacket?: Buffer }

/**
 * Parses a request that Node rejects but Go accepts: one with an unknown method or non-ASCII bytes
 * in the query. Returns undefined unless the whole request arrived in one packet.
 * Source: Go 1.19, net/http/request.go, readRequest.
 */
export function parseLenientRequest(
  error: HttpParseError,
  socket: Socket,
): IncomingMessage | undefined {
  const text = error.rawPacket?.toString('latin1') ?? ''
  const end = text.indexOf('\r\n\r\n')
  if (!STRICT_PARSER_ERRORS.has(error.code ?? '') || end === -1) return undefined
  const [first = '', ...lines] = text.slice(0, end).split('\r\n')
  const [, method, url] = REQUEST_LINE.exec(first) ?? []
  if (method === undefined || url === undefined) return undefined
  const headers = lines.map((line) => /^([^\s:]+):[ \t]*(.*?)[ \t]*$/.exec(line))
  if (headers.includes(null)) return undefined
  const rawHeaders = headers.flatMap((header) => header?.slice(1) ?? [])
  const getHeader = (name: string): string | undefined =>
    headers.find((header) => header?.[1]?.toLowerCase() === name)?.[2]
  const body = text.slice(end + 4)
  const isComplete = body.length === Number(getHeader('content-length') ?? 0)
  if (!isComplete || getHeader('transfer-encoding') !== undefined) return undefined
  const request = Object.assign(new IncomingMessage(socket), {
    method,
    url,
    rawHeaders,
    complete: true,
  })
  request.push(Buffer.from(body, 'latin1'))
  request.push(null)
  return request
}

/** The longest request line that cmux recognizes as HTTP/1.x. */
const MAX_REQUEST_LINE_LENGTH = 4094

/**
 * Returns true if the rejected bytes start with an HTTP/1.x request line.
 * Source: cmux v0.1.4, matchers.go, matchHTTP1.
 */
export function looksLikeHttp1({ rawPacket }: HttpParseError): boolean {
  const [first = ''] = rawPacket?.toString('latin1').split(/\r?\n/) ?? []
  return first.length <= MAX_REQUEST_LINE_LENGTH && /^\S+ \S+ HTTP\/1\.\d$/.test(first)
}

/**
 * Handles a request whose socket Node has detached from the HTTP server, then closes the
 * connection.
 */
export function handleDetachedRequest(
  handler: RequestListener,
  request: IncomingMessage,
  socket: Socket,
): void {
  const response = new ServerResponse(request)
  response.shouldKeepAlive = false
  response.assignSocket(socket)
  response.on('finish', () => socket.end())
  handler(request, response)
}
