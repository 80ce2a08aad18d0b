// Translates the bytes of real etcd clients into simulated requests, and the responses back.
//
// Simulated members exchange whole HTTP messages, and gRPC messages as objects. Node's own
// HTTP/1 and HTTP/2 servers do the parsing: protocol-mux.ts chooses between them, and
// http-request.ts, websocket.ts and grpc/ pass each request to an `Upstream`. Nothing here opens a
// port or knows how time advances, so `serve` uses it behind real listeners and the test library
// behind in-memory sockets.
//
// The wire behaviour follows Go's net/http, cmux and grpc-go as used in etcd's embed/serve.go.

import {
  createServer,
  type Server as HttpServer,
  type RequestListener,
  type ServerResponse,
} from 'node:http'
import type { Server, Socket } from 'node:net'
import { handleGrpcCall } from './grpc/call.ts'
import { forwardHttpRequest } from './http-request.ts'
import {
  type HttpParseError,
  handleDetachedRequest,
  looksLikeHttp1,
  parseLenientRequest,
  rejectMalformedRequest,
  sendExpectationFailed,
  withHostCheck,
} from './malformed.ts'
import { createProtocolMux } from './protocol-mux.ts'
import type { Upstream } from './upstream.ts'
import { acceptWebSocket, GatewayRequest } from './websocket.ts'

export interface WireServerOptions {
  readonly upstream: Upstream
  /**
   * Whether the port multiplexes HTTP/1.1 and gRPC. Such a port closes connections with any other
   * protocol without a response.
   */
  readonly servesGrpc: boolean
  /**
   * Whether a gRPC response waits for its trailers, so that both take one socket write. This saves
   * system calls, but only costs time on a simulated socket. Default: false.
   */
  readonly batchesTrailers?: boolean
  /** Called when forwarding a request throws. Its connection is closed. */
  readonly onError: (error: Error) => void
}

/**
 * Maximum size of the request line and headers.
 * Source: Go 1.19, net/http, DefaultMaxHeaderBytes.
 */
const MAX_HEADER_BYTES = 1_048_576

/**
 * Creates the server for one simulated port. Either call `listen` on it, or emit `connection` with
 * a socket.
 */
export function createWireServer(options: WireServerOptions): Server {
  const { upstream, servesGrpc, batchesTrailers = false, onError } = options
  const http = createHttpServer((request, response) => {
    forwardHttpRequest(upstream, request, response).catch((thrown: Error) => {
      response.destroy()
      onError(thrown)
    })
  }, servesGrpc)
  if (!servesGrpc) return http
  http.on('upgrade', (request, _, head) => acceptWebSocket(upstream, request, head, onError))
  return createProtocolMux(http, batchesTrailers, (stream, headers) =>
    handleGrpcCall(upstream, stream, headers),
  )
}

function createHttpServer(forward: RequestListener, isMultiplexed: boolean): HttpServer {
  const options = {
    IncomingMessage: GatewayRequest,
    maxHeaderSize: MAX_HEADER_BYTES,
    requireHostHeader: false,
  }
  // Go accepts bare LF line endings, and chunked encoding together with Content-Length.
  const lenient = { ...options, insecureHTTPParser: true }
  const server = createServer({ ...lenient, keepAliveTimeout: 0, requestTimeout: 0 })
  server.headersTimeout = 0
  // A client may half-close the connection after its request and still read the response.
  Object.assign(server, { httpAllowHalfOpen: true })
  const handler = serializePerConnection(withHostCheck(forward))
  server.on('request', handler)
  server.on('checkContinue', (request, response) => {
    response.writeContinue()
    handler(request, response)
  })
  server.on('checkExpectation', (request) => sendExpectationFailed(request.socket))
  server.on('connect', (request, socket) =>
    handleDetachedRequest(handler, request, socket as Socket),
  )
  server.on('clientError', (error: HttpParseError, socket) => {
    const request = parseLenientRequest(error, socket as Socket)
    if (request === undefined && isMultiplexed && !looksLikeHttp1(error)) {
      socket.destroy()
    } else if (request === undefined) rejectMalformedRequest(error, socket)
    else handleDetachedRequest(handler, request, socket as Socket)
  })
  return server
}

/**
 * Wraps a handler so that the requests on one connection are handled in order. With pipelining, a
 * read that follows a write must see that write.
 * Source: Go 1.19, net/http/server.go, conn.serve.
 */
function serializePerConnection(handler: RequestListener): RequestListener {
  const last = new WeakMap<Socket, ServerResponse>()
  return (request, response) => {
    const previous = last.get(request.socket)
    last.set(request.socket, response)
    const isFree = previous === undefined || previous.writableFinished || previous.destroyed
    if (isFree) handler(request, response)
    else previous.once('close', () => handler(request, response))
  }
}
