import type { MethodName } from '../api/methods.ts'
import {
  type Conclusion,
  concludeRpcError,
  concludeRpcResponse,
  isReadOnlyMethod,
  REFUSED,
} from '../client/conclusion.ts'
import type { ExitTask, RpcOutcome } from './command-step.ts'

export interface FinishedCall {
  readonly method: MethodName
  readonly outcome: RpcOutcome
}

interface CommandFacts {
  /** False if the last response is only a means, like the read of `endpoint health`. */
  readonly returnsResponse: boolean
  /** See `Conclusion`. */
  readonly wasHeld: boolean
}

const concludeCall = ({ method, outcome }: FinishedCall): Conclusion =>
  outcome.kind === 'response'
    ? concludeRpcResponse(method, outcome.message)
    : concludeRpcError(method, outcome.status)

/**
 * Concludes a command from its calls. One that fails is refused only if none of its calls can have
 * changed anything: `member add`, for example, can fail in a call that follows the addition.
 */
export function concludeCommand(
  exit: ExitTask,
  calls: readonly FinishedCall[],
  { returnsResponse, wasHeld }: CommandFacts,
): Conclusion {
  if (exit.conclusion !== undefined) return exit.conclusion
  const conclusions = calls.map(concludeCall)
  const last = conclusions.at(-1)
  if (exit.code === 0)
    return returnsResponse && last?.kind === 'succeeded' ? last : { kind: 'succeeded' }
  const isReadOnly = calls.every(
    ({ method }, index) => isReadOnlyMethod(method) || conclusions[index]?.kind === 'refused',
  )
  const unknown = conclusions.findLast((one) => one.kind === 'unknown')
  if (isReadOnly && unknown === undefined) return REFUSED
  return {
    kind: 'unknown',
    timeout: unknown?.timeout ?? null,
    isReadOnly,
    ...(wasHeld && { wasHeld }),
  }
}
