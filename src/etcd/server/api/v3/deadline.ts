import type { Micros } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Call } from '../../raft/continuation.ts'
import { forgetReader } from '../../raft/read-index.ts'
import type { ApiMember } from '../state.ts'
import { fail } from './reply.ts'
import { saySlowRead } from './slow-read.ts'

/** The timer of a call whose client has said how long it waits; by its exchange. */
export const DEADLINE_TIMER = 'call-deadline'

/** Answers a call by a failure when it has no answer after this time. */
export function limitCall(
  { calls }: ApiMember,
  call: Call,
  timeoutUs: Micros,
  system: System,
): void {
  calls.limited.set(call.exchange, call)
  system.setTimer(DEADLINE_TIMER, call.exchange, timeoutUs)
}

/**
 * The client waits no longer. The members tell it so by another code than the gateway, which is a client itself.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/util.go, togRPCError; measured.
 */
export function onDeadline(server: ApiMember, system: System, exchange: number): void {
  const call = server.calls.limited.get(exchange)
  if (call === undefined) return
  const code = call.face === 'rpc' ? 2 : 4
  const text = 'context deadline exceeded'
  for (const { purpose } of forgetReader(server, exchange)) {
    const task = purpose.kind === 'v3' ? purpose.task : undefined
    if (task?.kind === 'range' || task?.kind === 'read-transaction') saySlowRead(task, text, system)
  }
  fail(server, call, { code, text }, system)
}
