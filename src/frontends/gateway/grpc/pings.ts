import { constants, type ServerHttp2Session } from 'node:http2'

/** Source: etcd v3.4.23, embed/config.go, DefaultGRPCKeepAliveMinTime. */
const LEAST_MS = 5000
/** The same while no call is under way. Source: grpc-go v1.33.3, internal/transport/http2_server.go, defaultPingTimeout. */
const LEAST_IDLE_MS = 7_200_000
const MAX_STRIKES = 2

/**
 * Ends a connection whose client asks too often whether the server is there. What the server says in between lets the
 * client begin anew.
 *
 * @param answers Frames of answers that have left on this connection.
 *
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, handlePing.
 */
export function limitPings(session: ServerHttp2Session, answers: () => number): void {
  let [calls, strikes, heardOf, lastAt] = [0, 0, 0, Number.NEGATIVE_INFINITY]
  session.on('stream', (stream) => {
    calls += 1
    stream.once('close', () => {
      calls -= 1
    })
  })
  session.on('ping', () => {
    const now = performance.now()
    const isSoon = now - lastAt < (calls === 0 ? LEAST_IDLE_MS : LEAST_MS)
    lastAt = now
    if (answers() !== heardOf) {
      heardOf = answers()
      strikes = 0
    } else if (isSoon) strikes += 1
    if (strikes <= MAX_STRIKES || session.destroyed) return
    session.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'))
  })
}
