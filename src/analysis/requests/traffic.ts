// What the clients of a workload or of a repeated write have experienced: how many requests failed,
// and for how long no write was acknowledged.

import { partitionPoint } from '../../base/sorted.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { MessageInit } from '../../etcd/api/schema.ts'
import { REFUSAL_CODES } from '../../etcd/client/conclusion.ts'
import { parseBody } from '../../etcd/client/read-call.ts'
import { listRequests } from '../../etcd/etcdctl/command-line.ts'
import type { Action } from '../../world/actions/action.ts'
import { isRequestAction, type RequestAction } from '../../world/actions/action-properties.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { concludeRequest } from './conclusion.ts'
import { keysRouteOf, type RequestOutcome, updateOutcomes } from './outcome.ts'

/** The requests of one step. The final audit of a workload is not among them. */
export interface Traffic {
  /** The name of the step. */
  readonly step: string
  readonly requests: number
  /** The requests that the cluster did not serve. An answer such as "key not found" is no failure. */
  readonly failed: number
  readonly acknowledgedWrites: number
  /**
   * From sending a write to the next acknowledgement of any, or to the end of the step, in
   * microseconds. Null if no write was sent.
   */
  readonly longestOutage: { readonly from: SimTime; readonly to: SimTime } | null
  /** False if the step has not begun, or goes on. */
  readonly hasEnded: boolean
}

/** Returns the name of a workload that has clients, or of a repeated write. */
export function trafficNameOf(action: Action): string | undefined {
  if (action.kind === 'workload') return action.clients > 0 ? action.id : undefined
  return isRequestAction(action) && action.repetition && isWrite(action)
    ? action.repetition.step
    : undefined
}

/** Returns true for a put or a delete, and for a transaction that has one. Each needs a majority. */
export function isWrite(action: RequestAction): boolean {
  if (action.kind === 'etcdctl') {
    const names = action.keyRequest
      ? [action.keyRequest.operation]
      : listRequests(action).map(({ name }) => name)
    return names.some((name) => name === 'put' || name === 'del' || name === 'delete')
  }
  const route = routeOf(action)
  if (route.kind === 'keys') return route.operation === 'write' || route.operation === 'delete'
  if (route.kind !== 'rpc') return false
  if (route.rpc === 'etcdserverpb.KV/Txn')
    return hasWrite(parseBody('TxnRequest', action.body) ?? {})
  return route.rpc === 'etcdserverpb.KV/Put' || route.rpc === 'etcdserverpb.KV/DeleteRange'
}

const hasWrite = ({ success = [], failure = [] }: MessageInit<'TxnRequest'>): boolean =>
  [...success, ...failure].some(
    (op) => op.requestPut ?? op.requestDeleteRange ?? hasWrite(op.requestTxn ?? {}),
  )

/** @param events Those of `REQUEST_EVENT_KINDS`, up to `now`. */
export function measureTraffic(step: string, events: Iterable<TraceRecord>, now: SimTime): Traffic {
  const outcomes = new Map<string, RequestOutcome>()
  let endsAt = Infinity
  for (const record of events) {
    const { t, event } = record
    const action = event.kind === 'action.applied' ? event.action : undefined
    if (action?.kind === 'workload' && action.id === step) endsAt = t + action.lengthUs
    const isOther = action && isRequestAction(action) && (t > endsAt || ownerOf(action) !== step)
    if (!isOther) updateOutcomes(outcomes, record)
  }
  const requests = [...outcomes.values()]
  if (requests.length === requests[0]?.action.repetition?.count)
    endsAt = requests.reduce((last, { endedAt }) => Math.max(last, endedAt ?? Infinity), 0)
  const writes = requests.filter(({ action }) => isWrite(action))
  const acknowledgedAt = writes
    .flatMap((write) =>
      concludeRequest(write)?.kind === 'succeeded' ? (write.endedAt ?? now) : [],
    )
    .sort((a, b) => a - b)
  let longestOutage: Traffic['longestOutage'] = null
  for (const { sentAt: from } of writes) {
    const next = acknowledgedAt[partitionPoint(acknowledgedAt, (at) => at <= from)]
    const to = Math.min(next ?? now, endsAt)
    if (longestOutage === null || to - from > outageLengthOf({ longestOutage }))
      longestOutage = { from, to }
  }
  return {
    step,
    requests: requests.length,
    failed: requests.filter(isUnserved).length,
    acknowledgedWrites: acknowledgedAt.length,
    longestOutage,
    hasEnded: endsAt <= now,
  }
}

export const outageLengthOf = ({ longestOutage }: Pick<Traffic, 'longestOutage'>): Micros =>
  longestOutage === null ? 0 : longestOutage.to - longestOutage.from

const ownerOf = (action: RequestAction): string | undefined =>
  action.repetition?.step ?? ('workload' in action ? action.workload : undefined)

function isUnserved(outcome: RequestOutcome): boolean {
  const conclusion = concludeRequest(outcome)
  if (conclusion === null || conclusion.kind === 'succeeded') return false
  const { action, grpc, status } = outcome
  if (action.kind === 'etcdctl') return true
  const route = routeOf(action)
  const isConcurrency = route.kind === 'rpc' && /^v3(lock|election)pb/.test(route.rpc)
  // A watch, a lock or a campaign waits for another client, so it also times out in a healthy cluster.
  if (conclusion.kind === 'unknown' && conclusion.timeout === 'client')
    return !isConcurrency && keysRouteOf(action)?.operation !== 'watch'
  if (grpc?.error === undefined)
    return status === null || status >= 500 || conclusion.kind === 'unknown'
  // A workload sends invalid requests on purpose. Locks and elections refuse them with the code Unknown.
  const { code } = grpc.error
  const isTimeout = conclusion.kind === 'unknown' && conclusion.timeout !== null
  return !REFUSAL_CODES.has(code) && !(isConcurrency && code === 2 && !isTimeout)
}
