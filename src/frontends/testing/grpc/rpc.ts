import { AnswerLines, CALL_MARK } from '../../../etcd/client/v3-call.ts'
import type { Headers, Life, Sent, WebFailure } from '../app-context.ts'
import { SOCKET_LIMITS } from '../socket.ts'

/** A call of gRPC as simulated members read it. */
export interface Rpc {
  /** `10.10.10.1:2379`. */
  readonly host: string
  /** `/etcdserverpb.KV/Put`. */
  readonly path: string
  readonly metadata: Headers
  /** Lines of JSON, as bytes. */
  readonly body: string
  /** Further messages follow. */
  readonly isOpen: boolean
}

/** Who is told of its answer. */
export interface RpcCaller {
  /** The member has begun to answer. */
  begin(): void
  line(line: string): void
  end(): void
  fail(failure: WebFailure): void
}

const isRpc = (headers: Headers): boolean =>
  headers.some(([name, value]) => /^content-type$/i.test(name) && value === 'application/grpc')

/** Makes a call from the machine of a life. Whoever does not speak gRPC there resets the connection. */
export function callRpc(
  life: Life,
  { host, path, metadata, body, isOpen }: Rpc,
  caller: RpcCaller,
): Sent {
  const lines = new AnswerLines()
  const tell = (heard: readonly string[]): void => {
    for (const line of heard) caller.line(line)
  }
  const request = {
    method: 'POST',
    url: new URL(path, `http://${host}`),
    headers: [CALL_MARK, ...metadata],
    body: Buffer.from(body, 'latin1'),
    isOpen,
    ...SOCKET_LIMITS,
  }
  const sent = life.send(request, {
    head(_, headers) {
      if (isRpc(headers)) {
        caller.begin()
        return
      }
      sent.hangUp()
      caller.fail('reset')
    },
    data: (piece) => tell(lines.take(piece.toString('latin1'))),
    end() {
      tell(lines.end())
      caller.end()
    },
    fail: (failure) => caller.fail(failure),
  })
  return sent
}
