import type { System } from '../../../../sim/host/system.ts'
import type { MethodName, RequestOf } from '../../../api/methods.ts'
import type { Message } from '../../../api/schema.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'

/** Handles one request message. For a stream, it is called once per message. */
export type RpcHandler<M extends MethodName> = (
  server: ApiMember,
  call: V3Call,
  request: Message<RequestOf<M>>,
  system: System,
) => void

/** The handlers of all methods whose names start with `Prefix`, usually one gRPC service. */
export type RpcHandlers<Prefix extends string> = {
  readonly [M in Extract<MethodName, `${Prefix}${string}`>]: RpcHandler<M>
}
