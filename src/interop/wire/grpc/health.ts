import type { RpcStatus } from '../../../etcd/api/errors.ts'
import { decodeMessage } from './protobuf.ts'

const SERVICE = 'grpc.health.v1.Health'

/** The encoded `HealthCheckResponse` messages for SERVING and SERVICE_UNKNOWN. */
const [SERVING, UNKNOWN] = [Uint8Array.of(8, 1), Uint8Array.of(8, 3)]

/** The methods of the gRPC health service. */
export type HealthMethod = 'Check' | 'Watch'

/**
 * Returns the health method that a path names, an error for an unknown method, or undefined for
 * another service.
 */
export function parseHealthMethod(path: string): HealthMethod | RpcStatus | undefined {
  if (!path.startsWith(`/${SERVICE}/`)) return undefined
  const name = path.slice(SERVICE.length + 2)
  if (name === 'Check' || name === 'Watch') return name
  return { code: 12, text: `unknown method ${name} for service ${SERVICE}` }
}

/** The stream stays open if there is no `status`. */
export interface HealthResponse {
  readonly message?: Uint8Array
  readonly status?: RpcStatus
}

/**
 * Handles a health request. etcd reports SERVING for the server as a whole (the empty service
 * name), whether or not it has a leader.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/grpc.go, Server; grpc-go v1.33.3, health/server.go,
 * Check and Watch.
 */
export function handleHealthRequest(method: HealthMethod, request: Buffer): HealthResponse {
  // `AuthNameRequest` has the same wire format as `HealthCheckRequest`: one string field.
  const decoded = decodeMessage('AuthNameRequest', request)
  if (decoded === undefined) return { status: unmarshalError(method === 'Watch') }
  const isServer = (decoded.name ?? '') === ''
  if (method === 'Watch') return { message: isServer ? SERVING : UNKNOWN }
  if (!isServer) return { status: { code: 5, text: 'unknown service' } }
  return { message: SERVING, status: { code: 0, text: '' } }
}

/**
 * Returns grpc-go's error for a message that cannot be decoded.
 * Source: grpc-go v1.33.3, server.go, processUnaryRPC; rpc_util.go, recv.
 */
export function unmarshalError(isStream: boolean): RpcStatus {
  const prefix = isStream
    ? 'failed to unmarshal the received message'
    : 'error unmarshalling request:'
  return { code: 13, text: `grpc: ${prefix} unexpected EOF` }
}
