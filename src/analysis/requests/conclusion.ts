// Reads the `Conclusion` of a request of any kind from its record.

import { numberField, parseJsonObject, stringField } from '../../base/json.ts'
import { METHODS, type MethodName } from '../../etcd/api/methods.ts'
import { routeOf } from '../../etcd/api/route.ts'
import {
  type Conclusion,
  concludeRpcError,
  concludeRpcResponse,
  isReadOnlyMethod,
  REFUSED,
  type Success,
} from '../../etcd/client/conclusion.ts'
import type { KeyResult } from '../../etcd/client/key-request.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import type { EtcdctlExited } from '../../etcd/etcdctl/event.ts'
import { isIndeterminateStatus, wasSent } from '../../sim/network/http.ts'
import { hasFailed, isEmptyWatch, isSuccessStatus, type RequestOutcome } from './outcome.ts'

const UNKNOWN = { kind: 'unknown', timeout: null, isReadOnly: false } as const

/** Returns how a request has ended for its client, or null while the client waits. */
export function concludeRequest(outcome: RequestOutcome): Conclusion | null {
  const { action, exit, failure, status, endedAt, result, isDisconnected } = outcome
  if (action.kind === 'etcdctl') return exit ? concludeExit(exit) : isDisconnected ? UNKNOWN : null
  const route = routeOf(action)
  const answer = route.kind === 'rpc' ? concludeRpc(route.rpc, outcome) : undefined
  if (answer !== undefined) return answer
  const isReadOnly = route.kind === 'rpc' ? isReadOnlyMethod(route.rpc) : action.method === 'GET'
  const unknown = { ...UNKNOWN, isReadOnly }
  if (failure !== null && !wasSent(failure)) return REFUSED
  if (failure !== null) return failure === 'reset' ? unknown : { ...unknown, timeout: 'client' }
  if (endedAt === null || status === null) return isDisconnected ? unknown : null
  if (isEmptyWatch(outcome)) return { ...unknown, timeout: 'client' }
  if (hasFailed(outcome)) return isIndeterminateStatus(status) ? unknown : REFUSED
  if (route.kind === 'rpc') return unknown
  return isSuccessStatus(status) ? toSuccess(result) : { ...toSuccess(result), unmet: 'key' }
}

/** A command that was killed has no conclusion of its own. */
export const concludeExit = ({ conclusion }: EtcdctlExited): Conclusion => conclusion ?? UNKNOWN

const toSuccess = (result: KeyResult | null): Success => ({
  kind: 'succeeded',
  ...(result?.values && { pairs: Object.entries(result.values) }),
})

/** Reads the answer to a call over gRPC or through the gateway. Returns undefined if there is none. */
function concludeRpc(
  rpc: MethodName,
  { grpc, status, text }: RequestOutcome,
): Conclusion | undefined {
  if (grpc?.messages[0] !== undefined) return concludeRpcResponse(rpc, grpc.messages[0])
  if (grpc?.error !== undefined) return concludeRpcError(rpc, grpc.error)
  if (status === null || text === '') return undefined
  if (isSuccessStatus(status))
    return concludeRpcResponse(rpc, parseBody(METHODS[rpc][1], text) ?? {})
  const body = parseJsonObject(text)
  const code = numberField(body, 'code')
  return code ? concludeRpcError(rpc, { code, text: stringField(body, 'message') }) : undefined
}

/** Returns true if a request may have changed something, and its client cannot know. */
export const isInDoubt = (conclusion: Conclusion | null): boolean =>
  conclusion?.kind === 'unknown' && !conclusion.isReadOnly && !conclusion.wasHeld
