import type { Server as HttpServer } from 'node:http'
import {
  createServer as createHttp2Server,
  type IncomingHttpHeaders,
  type ServerHttp2Stream,
} from 'node:http2'
import { createServer, type Server, type Socket } from 'node:net'
import { GrpcConnection } from './grpc/connection.ts'
import { limitPings } from './grpc/pings.ts'

/** Takes one stream of HTTP/2. */
export type StreamListener = (stream: ServerHttp2Stream, headers: IncomingHttpHeaders) => void

/** How a client of HTTP/2 begins. Source: RFC 9113, 3.4. */
const PREFACE = Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n')

/** Megabytes that one connection may hold at once: many clients send everything by one. */
const MAX_SESSION_MB = 1024

/**
 * A server that tells HTTP/1.1 from HTTP/2 by the first bytes of a connection, as the client ports of etcd 3.4 do.
 *
 * Source: etcd v3.4.23, embed/serve.go, serve; cmux v0.1.4.
 */
export function sharedEntrance(http: HttpServer, onStream: StreamListener): Server {
  const http2 = createHttp2Server({ maxSessionMemory: MAX_SESSION_MB })
  http2.on('stream', onStream)
  http2.on('sessionError', () => {})
  return createServer({ allowHalfOpen: true, noDelay: true }, (socket) => {
    tellApart(socket, (isHttp2) => {
      if (!isHttp2) {
        http.emit('connection', socket)
        return
      }
      const connection = new GrpcConnection(socket)
      http2.once('session', (session) => limitPings(session, () => connection.answers))
      http2.emit('connection', connection)
    })
  })
}

function tellApart(socket: Socket, decide: (isHttp2: boolean) => void): void {
  let seen = Buffer.alloc(0)
  const onEnd = (): void => void socket.destroy()
  const look = (): void => {
    const piece: Buffer | null = socket.read()
    if (piece === null) return
    seen = Buffer.concat([seen, piece])
    const common = Math.min(seen.length, PREFACE.length)
    const isPreface = seen.compare(PREFACE, 0, common, 0, common) === 0
    if (isPreface && common < PREFACE.length) return
    socket.off('readable', look)
    socket.off('end', onEnd)
    socket.unshift(seen)
    decide(isPreface)
  }
  socket.on('readable', look)
  socket.once('end', onEnd)
}
