import { type Micros, seconds } from '../../../base/time.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import { attachedKeys } from '../../models/v3.ts'
import { findDifference } from './compare.ts'
import {
  type Call,
  type Context,
  type LeaseTimer,
  MAX_REMEMBERED,
  requestOf,
  responseOf,
} from './state.ts'

/** The leader looks for expired leases every 500 ms, and proposes a revocation again after 3 s. */
const SCAN_DEADLINE_US = seconds(1)
const RETRY_US = seconds(3)
/** Time for three proposals, since a leadership transfer drops those made during it. */
const REVOKE_DEADLINE_US = seconds(8)
/** With more leases, etcd spreads out expirations and no deadline is checked. */
const MAX_TIMED_LEASES = 500

const timerAt = (deadlineUs: Micros): LeaseTimer => ({
  earliestUs: deadlineUs,
  latestUs: deadlineUs,
})

/** Forgets the timers of a member that is no longer the leader of their term. */
export function trackLeadership({ shadow, source }: Context): void {
  if (shadow.timerTerm === 0 || shadow.timerTerm === source.leaderTerm) return
  shadow.timerTerm = 0
  shadow.timers.clear()
}

/**
 * With the first entry of its term, a leader restarts every lease from its TTL or its checkpoint,
 * extended by one election timeout.
 */
export function startTimers({ shadow, history, source }: Context, entryTerm: number): void {
  if (entryTerm !== source.leaderTerm || shadow.timerTerm === entryTerm) return
  shadow.timerTerm = entryTerm
  const startUs = source.clockUs + shadow.settings.electionTicks * shadow.settings.tickUs
  for (const [id, { ttlSeconds, checkpointSeconds }] of history.model.leases) {
    const earliestUs = startUs + seconds(checkpointSeconds || ttlSeconds)
    shadow.timers.set(id, { earliestUs, latestUs: startUs + seconds(ttlSeconds) })
  }
}

/** Call after a lease was granted, renewed or revoked. */
export function resetTimer({ shadow, history, source }: Context, id: string): void {
  const lease = history.model.leases.get(id)
  if (lease === undefined || shadow.timerTerm === 0) shadow.timers.delete(id)
  else shadow.timers.set(id, timerAt(source.clockUs + seconds(lease.ttlSeconds)))
}

export function checkRenewal(context: Context, id: string): void {
  const { state, shadow, history, source, now } = context
  const timer = shadow.timers.get(id)
  const ttlSeconds = history.model.leases.get(id)?.ttlSeconds
  if (timer === undefined || ttlSeconds === undefined) return
  if (source.clockUs > timer.latestUs && shadow.timers.size <= MAX_TIMED_LEASES) {
    context.report('lease-expires', `lease ${id} was renewed after it had expired`)
  }
  resetTimer(context, id)
  if (state.renewals.size < MAX_REMEMBERED) state.renewals.set(id, { at: now, ttlSeconds })
}

export function checkExpirations(context: Context, ids: readonly string[]): void {
  const { shadow, source } = context
  const { revokesPerScan = MAX_TIMED_LEASES } = shadow.settings.limits
  if (ids.length >= revokesPerScan) shadow.fullScanUs = source.clockUs
  for (const id of ids) checkExpiration(context, id)
}

function checkExpiration(context: Context, id: string): void {
  const { state, shadow, source, now } = context
  state.checked['lease-never-early'] += 1
  const timer = shadow.timers.get(id)
  if (timer === undefined) {
    context.report('lease-never-early', `lease ${id} expired, but only its leader may expire it`)
    return
  }
  const expired = { firstAt: timer.expired?.firstAt ?? now, lastUs: source.clockUs }
  shadow.timers.set(id, { ...timer, expired })
  const earlyUs = timer.earliestUs - source.clockUs
  if (earlyUs > 0) context.report('lease-never-early', `lease ${id} expired ${earlyUs} us early`)
  state.checked['lease-expires'] += 1
}

/** A leader proposes to revoke an expired lease promptly, and keeps doing so. */
export function sweepLeases(context: Context): void {
  const { shadow, source, now } = context
  if (shadow.timers.size > MAX_TIMED_LEASES || now - shadow.resumedAt < SCAN_DEADLINE_US) return
  for (const [id, { latestUs, expired }] of shadow.timers) {
    const dueUs = expired === undefined ? latestUs : expired.lastUs + RETRY_US
    const lateUs = source.clockUs - Math.max(dueUs, shadow.fullScanUs)
    if (lateUs <= SCAN_DEADLINE_US) continue
    context.report('lease-expires', `the revocation of lease ${id} is ${lateUs} us overdue`)
  }
}

/**
 * Call when the leader has applied the entry of its own client. Revocations that it proposed before
 * that call arrived precede the entry in the log, whatever the state of the network.
 */
export function checkRevocations(context: Context, call: Call): void {
  const { shadow, history } = context
  if (shadow.fullScanUs > 0 || history.alarmTypes.size > 0) return
  for (const [id, { expired }] of shadow.timers) {
    if (expired === undefined) continue
    if (call.at - Math.max(expired.firstAt, shadow.resumedAt) <= REVOKE_DEADLINE_US) continue
    context.report('lease-expires', `lease ${id} expired long ago, but was not revoked`)
  }
}

/** Checks the calls of the Lease service that do not go through the log. */
export function checkLeaseResponse(context: Context, call: Call, response: TypedMessage): void {
  let problem: string | undefined
  if (call.method === 'etcdserverpb.Lease/LeaseKeepAlive') {
    problem = checkKeepAlive(context, call, response)
  } else if (call.method === 'etcdserverpb.Lease/LeaseTimeToLive') {
    problem = checkTimeToLive(context, call, response)
  } else if (call.method === 'etcdserverpb.Lease/LeaseLeases') {
    const listed = (responseOf(call.method, response).leases ?? []).map(({ id }) => id).sort()
    const existing = [...context.history.model.leases.keys()].sort()
    if (listed.join() !== existing.join()) {
      problem = `LeaseLeases listed [${listed}] instead of [${existing}]`
    }
  } else return
  context.state.checked['lease-matches-model'] += 1
  if (problem !== undefined) context.report('lease-matches-model', `a ${problem}`)
}

/** Whether the member answered as the leader, without forwarding the call. */
const isLocal = ({ shadow, now }: Context, call: Call): boolean =>
  shadow.timerTerm !== 0 && call.at === now

function checkKeepAlive(context: Context, call: Call, response: TypedMessage): string | undefined {
  const { state, shadow, source } = context
  const { id = '0', ttl = 0 } = responseOf('etcdserverpb.Lease/LeaseKeepAlive', response)
  if (ttl === 0) {
    const isAlive = source.clockUs < (shadow.timers.get(id)?.earliestUs ?? 0)
    return isAlive && isLocal(context, call) ? `LeaseKeepAlive did not find lease ${id}` : undefined
  }
  const renewal = state.renewals.get(id)
  if (state.renewals.size >= MAX_REMEMBERED || state.hasUnknownMembers) return undefined
  if (renewal === undefined || renewal.at < call.at) {
    return `LeaseKeepAlive succeeded, but no leader renewed lease ${id}`
  }
  const isExact = renewal.at === context.now
  return isExact && ttl !== renewal.ttlSeconds
    ? `LeaseKeepAlive returned the TTL ${ttl} instead of ${renewal.ttlSeconds}`
    : undefined
}

function checkTimeToLive(context: Context, call: Call, message: TypedMessage): string | undefined {
  const { shadow, history, source } = context
  const { id = '0', keys: withKeys } = requestOf(call, 'etcdserverpb.Lease/LeaseTimeToLive') ?? {}
  const response = responseOf('etcdserverpb.Lease/LeaseTimeToLive', message)
  const { ttl = 0, grantedTtl = 0, header } = response
  if (!isLocal(context, call) || shadow.timers.size > MAX_TIMED_LEASES) {
    return Number.isFinite(ttl) ? undefined : `LeaseTimeToLive of ${grantedTtl} s has no end`
  }
  const timer = shadow.timers.get(id)
  const remaining = (us: Micros) => Math.max(0, Math.floor((us - source.clockUs) / seconds(1)))
  const difference = findDifference('LeaseTimeToLiveResponse', response, {
    header,
    id,
    // The allowed value that is closest to the actual one.
    ttl: timer
      ? Math.min(Math.max(ttl, remaining(timer.earliestUs)), remaining(timer.latestUs))
      : -1,
    grantedTtl: history.model.leases.get(id)?.ttlSeconds,
    keys: withKeys ? attachedKeys(history.model, id).map(({ key }) => key) : [],
  })
  return difference && `LeaseTimeToLive returned ${difference}`
}
