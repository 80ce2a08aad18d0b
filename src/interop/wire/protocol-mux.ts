import type { Server as HttpServer } from 'node:http'
import {
  createServer as createHttp2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2'
import { createServer, type Server, type Socket } from 'node:net'
import { GrpcConnection } from './grpc/connection.ts'
import { enforceKeepalivePolicy } from './grpc/pings.ts'

/** Handles one HTTP/2 stream. */
type StreamListener = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void

/**
 * The HTTP/2 client connection preface.
 * Source: RFC 9113, 3.4.
 */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')

/**
 * Memory limit of one HTTP/2 session. It is high because many clients send everything over one
 * connection.
 */
const MAX_SESSION_MB = 1024

/**
 * Creates a server that routes each connection to HTTP/1.1 or HTTP/2 by its first bytes, as etcd
 * 3.4 does on client ports.
 * Source: etcd v3.4.23, embed/serve.go, serve; cmux v0.1.4.
 */
export function createProtocolMux(
  http: HttpServer,
  batchesTrailers: boolean,
  onStream: StreamListener,
): Server {
  const http2 = createHttp2Server({ maxSessionMemory: MAX_SESSION_MB })
  http2.on('stream', onStream)
  http2.on('sessionError', () => {})
  return createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    detectProtocol(socket, (isHttp2) => {
      if (!isHttp2) {
        http.emit('connection', socket)
        return
      }
      const connection = new GrpcConnection(socket, batchesTrailers)
      http2.once('session', (session) => {
        connection.attach(session)
        enforceKeepalivePolicy(session, connection)
      })
      http2.emit('connection', connection)
    })
  })
}

function detectProtocol(socket: Socket, onDetected: (isHttp2: boolean) => void): void {
  let received = Buffer.alloc(0)
  const onEnd = (): void => void socket.destroy()
  const onReadable = (): void => {
    const chunk: Buffer | null = socket.read()
    if (chunk === null) return
    received = Buffer.concat([received, chunk])
    const common = Math.min(received.length, PREFACE.length)
    const isPreface = received.compare(PREFACE, 0, common, 0, common) === 0
    if (isPreface && common < PREFACE.length) return
    socket.off('readable', onReadable)
    socket.off('end', onEnd)
    socket.unshift(received)
    onDetected(isPreface)
  }
  socket.on('readable', onReadable)
  socket.once('end', onEnd)
}
