import { GRPC_MARKER_HEADER, LineSplitter } from '../../../etcd/client/v3-call.ts'
import type { AppInstance, HeaderList, RequestFailure, RequestHandle } from '../app-context.ts'
import { SOCKET_TIMEOUTS } from '../socket.ts'

/** A gRPC call in the form that simulated members accept. */
export interface RpcRequest {
  /** Host and port, such as `10.10.10.1:2379`. */
  readonly host: string
  /** The method path, such as `/etcdserverpb.KV/Put`. */
  readonly path: string
  readonly metadata: HeaderList
  /** JSON lines, one character per byte. */
  readonly body: string
  /** True if more request messages follow. */
  readonly isOpen: boolean
}

/** Receives the response of a call, one JSON line per message. */
export interface RpcResponseHandler {
  /** Called when the response headers arrive. */
  begin(): void
  line(line: string): void
  end(): void
  fail(failure: RequestFailure): void
}

const isGrpcResponse = (headers: HeaderList): boolean =>
  headers.some(([name, value]) => /^content-type$/i.test(name) && value === 'application/grpc')

/**
 * Sends a call from an application instance's machine. A response that is not gRPC counts as a
 * connection reset.
 */
export function callRpc(
  instance: AppInstance,
  { host, path, metadata, body, isOpen }: RpcRequest,
  handler: RpcResponseHandler,
): RequestHandle {
  const lines = new LineSplitter()
  const emitLines = (received: readonly string[]): void => {
    for (const line of received) handler.line(line)
  }
  const request = {
    method: 'POST',
    url: new URL(path, `http://${host}`),
    headers: [GRPC_MARKER_HEADER, ...metadata],
    body: Buffer.from(body, 'latin1'),
    isOpen,
    ...SOCKET_TIMEOUTS,
  }
  const sent = instance.send(request, {
    head(_, headers) {
      if (isGrpcResponse(headers)) {
        handler.begin()
        return
      }
      sent.disconnect()
      handler.fail('reset')
    },
    data: (chunk) => emitLines(lines.take(chunk.toString('latin1'))),
    end() {
      emitLines(lines.end())
      handler.end()
    },
    fail: (failure) => handler.fail(failure),
  })
  return sent
}
