import type { Failure } from '../../../etcd/api/errors.ts'
import { fromWire } from '../../../etcd/api/protobuf.ts'

const SERVICE = 'grpc.health.v1.Health'

/** `HealthCheckResponse` with the status SERVING, and with SERVICE_UNKNOWN. */
const [SERVING, UNKNOWN] = ['\x08\x01', '\x08\x03']

/** What load balancers ask a server for: whether it is up, once or for as long as they listen. */
export type HealthMethod = 'Check' | 'Watch'

/** The method that a path of the health service names; what there is to say of a path that names none. */
export function healthMethod(path: string): HealthMethod | Failure | undefined {
  if (!path.startsWith(`/${SERVICE}/`)) return undefined
  const name = path.slice(SERVICE.length + 2)
  if (name === 'Check' || name === 'Watch') return name
  return { code: 12, text: `unknown method ${name} for service ${SERVICE}` }
}

/** An answer about health; one without a status goes on. */
export interface HealthAnswer {
  readonly message?: string
  readonly status?: Failure
}

/**
 * Says that a server is up. Etcd says so of the server as a whole, with a leader or without.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/grpc.go, Server; grpc-go v1.33.3, health/server.go, Check and Watch.
 */
export function answerHealth(method: HealthMethod, request: Buffer): HealthAnswer {
  // A message with a name and nothing else, as that of a service is here.
  const asked = fromWire('AuthNameRequest', request.toString('latin1'))
  if (asked === undefined) return { status: unreadable(method === 'Watch') }
  const isServer = (asked.name ?? '') === ''
  if (method === 'Watch') return { message: isServer ? SERVING : UNKNOWN }
  if (!isServer) return { status: { code: 5, text: 'unknown service' } }
  return { message: SERVING, status: { code: 0, text: '' } }
}

/** What is said of bytes that are no message. Source: grpc-go v1.33.3, server.go, processUnaryRPC; rpc_util.go, recv. */
export function unreadable(isStream: boolean): Failure {
  const what = isStream
    ? 'failed to unmarshal the received message'
    : 'error unmarshalling request:'
  return { code: 13, text: `grpc: ${what} unexpected EOF` }
}
