import type { System } from '../../../../sim/host/system.ts'
import type { MethodName, RequestOf } from '../../../api/methods.ts'
import type { Message } from '../../../api/schema.ts'
import type { Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'

/** Takes one message of a call: of a stream each. */
export type Handler<M extends MethodName> = (
  server: ApiMember,
  call: Call,
  request: Message<RequestOf<M>>,
  system: System,
) => void

/** What takes the calls of a service, named by the beginning of its methods. */
export type Handlers<Prefix extends string> = {
  readonly [M in Extract<MethodName, `${Prefix}${string}`>]: Handler<M>
}
