import type { Micros } from '../../../../base/time.ts'
import { type System, timerKeyOf } from '../../../../sim/host/system.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import { cancelReads } from '../waits.ts'
import { failCall } from './reply.ts'
import { warnIfSlowRead } from './slow-read.ts'

/** Timer for a call's `grpc-timeout`, keyed by its exchange. */
export const CALL_DEADLINE_TIMER = 'call-deadline'

/** Fails the call if it has no response within `timeoutUs`. */
export function setCallDeadline(
  { calls }: ApiMember,
  call: V3Call,
  timeoutUs: Micros,
  system: System,
): void {
  calls.withDeadline.set(timerKeyOf(call.exchange), call)
  system.setTimer(CALL_DEADLINE_TIMER, timerKeyOf(call.exchange), timeoutUs)
}

/**
 * Fails a call whose deadline has passed. gRPC clients get the code Unknown from the server; the
 * JSON gateway, itself a gRPC client, reports DeadlineExceeded.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/util.go, togRPCError; measured.
 */
export function onCallDeadline(server: ApiMember, system: System, key: number): void {
  const call = server.calls.withDeadline.get(key)
  if (call === undefined) return
  const code = call.protocol === 'rpc' ? 2 : 4
  const text = 'context deadline exceeded'
  for (const { context } of cancelReads(server, call.exchange, system)) {
    const task = context.kind === 'v3' ? context.task : undefined
    if (task?.kind === 'range' || task?.kind === 'read-transaction')
      warnIfSlowRead(task, text, system)
  }
  failCall(server, call, { code, text }, system)
}
