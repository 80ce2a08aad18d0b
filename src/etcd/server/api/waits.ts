// Requests that wait inside a member: for a lock, for the apply loop or for the disk. Where etcd blocks
// a goroutine, a `Wait` records the condition and the work that follows. `respondToCompleted` in
// router.ts runs that work, in the order of arrival.

import { NEVER, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { isLocked } from '../raft/locks.ts'
import type { PendingRequest } from '../raft/pending-requests.ts'
import { isOverloaded } from '../raft/propose.ts'
import { cancelClientReads } from '../raft/read-index.ts'
import type { Lock } from '../raft/state.ts'
import type { ApiMember, Wait, WaitingTask } from './state.ts'

/** Timer for the earliest deadline of a wait. */
export const WAIT_TIMER = 'wait'

/**
 * Queues a task and returns true if a lock is held. Waiting for a lock has no timeout.
 *
 * @param exchange - The request whose end cancels the wait, or 0 if nothing does.
 */
export function awaitLock(
  server: ApiMember,
  lock: Lock,
  exchange: ExchangeId,
  task: WaitingTask,
): boolean {
  if (!isLocked(server, lock)) return false
  server.serving.waits.push({ exchange, until: { kind: 'unlocked', lock }, dueUs: NEVER, task })
  return true
}

/** Source: etcd v3.4.23, etcdserver/v3_server.go and lease/leasehttp/http.go, applyTimeout. */
const APPLY_TIMEOUT_US = seconds(1)

/**
 * Queues a task and returns true if the member has committed entries that it has not applied. The
 * wait times out after a second. Upstream: `waitAppliedIndex`.
 */
export function awaitApplyLoop(
  server: ApiMember,
  exchange: ExchangeId,
  task: WaitingTask,
  system: System,
): boolean {
  const { queuedIndex: index, finishedIndex } = server.applyLoop
  if (finishedIndex >= index) return false
  const dueUs = system.monotonic() + APPLY_TIMEOUT_US
  addWait(server, { exchange, until: { kind: 'applied', index }, dueUs, task }, system)
  return true
}

export function addWait(server: ApiMember, wait: Wait, system: System): void {
  server.serving.waits.push(wait)
  if (wait.dueUs !== NEVER) armWaitTimer(server, system)
}

function armWaitTimer({ serving }: ApiMember, system: System): void {
  const dueUs = serving.waits.reduce((first, wait) => Math.min(first, wait.dueUs), NEVER)
  if (dueUs === NEVER) system.clearTimer(WAIT_TIMER, 0)
  else system.setTimer(WAIT_TIMER, 0, Math.max(0, dueUs - system.monotonic()))
}

/** Returns true if the condition of a wait holds, whether or not its deadline has passed. */
export function isSatisfied(server: ApiMember, { until }: Wait): boolean {
  switch (until.kind) {
    case 'unlocked':
      return !isLocked(server, until.lock)
    case 'applied':
      return server.applyLoop.finishedIndex >= until.index
    case 'revoked':
      return !server.backend.leases.isPrimary || !server.backend.leases.byId.has(until.lease)
    case 'not-overloaded':
      return !isOverloaded(server)
    case 'deadline':
      return false
  }
}

/** Removes and returns the oldest wait that has ended, if there is one. */
export function takeEndedWait(server: ApiMember, system: System): Wait | undefined {
  const { waits } = server.serving
  if (waits.length === 0) return undefined
  const now = system.monotonic()
  const position = waits.findIndex((wait) => wait.dueUs <= now || isSatisfied(server, wait))
  const [ended] = position < 0 ? [] : waits.splice(position, 1)
  if (ended !== undefined && ended.dueUs !== NEVER) armWaitTimer(server, system)
  return ended
}

export const isWaiting = ({ serving }: ApiMember, exchange: ExchangeId): boolean =>
  serving.waits.some((wait) => wait.exchange === exchange)

/** Removes and returns the waits of a request that has ended. */
export function cancelWaits(
  server: ApiMember,
  exchange: ExchangeId,
  system: System,
): readonly Wait[] {
  const { serving } = server
  if (serving.waits.length === 0) return []
  const cancelled = serving.waits.filter((wait) => wait.exchange === exchange)
  serving.waits = serving.waits.filter((wait) => wait.exchange !== exchange)
  if (cancelled.some(({ dueUs }) => dueUs !== NEVER)) armWaitTimer(server, system)
  return cancelled
}

/** Ends all waits of a request, and returns its reads: those that wait for a ReadIndex or for the database. */
export function cancelReads(
  server: ApiMember,
  exchange: ExchangeId,
  system: System,
): readonly PendingRequest[] {
  const waits = cancelWaits(server, exchange, system)
  const blocked = waits.flatMap(({ task }) => (task.kind === 'read' ? task.pending : []))
  return [...cancelClientReads(server, exchange), ...blocked]
}
