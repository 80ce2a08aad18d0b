import { constants, type ServerHttp2Session } from 'node:http2'
import type { GrpcConnection } from './connection.ts'

/** Source: etcd v3.4.23, embed/config.go, DefaultGRPCKeepAliveMinTime. */
const MIN_PING_INTERVAL_MS = 5000
/**
 * Minimum interval between pings while no call is active.
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, defaultPingTimeout.
 */
const MIN_IDLE_PING_INTERVAL_MS = 7_200_000
const MAX_PING_VIOLATIONS = 2

/**
 * Enforces gRPC's keepalive policy: sends GOAWAY to a client that pings too often. Sending a
 * response resets the count of violations.
 * Source: grpc-go v1.33.3, internal/transport/http2_server.go, handlePing.
 */
export function enforceKeepalivePolicy(
  session: ServerHttp2Session,
  connection: GrpcConnection,
): void {
  let [violations, lastResponseFrames, lastAt] = [0, 0, Number.NEGATIVE_INFINITY]
  session.on('ping', () => {
    const now = performance.now()
    const isTooSoon =
      now - lastAt <
      (connection.activeCalls === 0 ? MIN_IDLE_PING_INTERVAL_MS : MIN_PING_INTERVAL_MS)
    lastAt = now
    if (connection.responseFrames !== lastResponseFrames) {
      lastResponseFrames = connection.responseFrames
      violations = 0
    } else if (isTooSoon) violations += 1
    if (violations <= MAX_PING_VIOLATIONS || session.destroyed) return
    session.goaway(constants.NGHTTP2_ENHANCE_YOUR_CALM, 0, Buffer.from('too_many_pings'))
  })
}
