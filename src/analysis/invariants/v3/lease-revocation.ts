// Checks that each revocation has a reason: a client's request, an `expire` step, or an expiry that the
// model's timer confirms. A member that has been deposed meanwhile can still end a lease early, through
// three known upstream bugs.

import { formatDuration } from '../../../base/text/duration.ts'
import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { ms, seconds } from '../../../base/time.ts'
import type { InternalRaftRequest } from '../../../etcd/server/apply/v3/internal-raft-request.ts'
import { MIN_STALL_US } from '../../../sim/host/disk.ts'
import { attachedKeys } from '../../models/v3.ts'
import { findStall } from '../disk-stalls.ts'
import type { KnownBug } from '../known-bugs.ts'
import {
  type ApiEventOf,
  type Context,
  type FoundExpiry,
  MAX_RETAINED,
  requestTimeoutOf,
  type Shadow,
} from './state.ts'

/** Returns how many revocations of one scan a leader proposes at a time. */
export const slotsOf = ({ settings }: Shadow): number => settings.limits.pendingRevokes ?? 16

/** The longest time from finding a lease expired to proposing its revocation, unless others are queued ahead of it. */
const PROMPT_US = ms(1)

/** Checks the leases that a member has found expired. Each finding permits one revocation. */
export function checkExpirations(context: Context, ids: readonly string[]): void {
  const { state, shadow, source, now } = context
  const { timers, expired, timerTerm: term } = shadow
  const { clockUs } = source
  for (const [position, id] of ids.entries()) {
    const round = Math.floor(position / slotsOf(shadow))
    expired.set(id, [...(expired.get(id) ?? []), { term, at: now, clockUs, round }])
    if (expired.size > MAX_RETAINED) expired.delete(expired.keys().next().value ?? '')
    const lease = formatLeaseId(id)
    state.checked['lease-never-early'] += 1
    const timer = timers.get(id)
    if (timer === undefined) {
      const problem = `lease ${lease} expired, but only its leader may expire it`
      context.report('lease-never-early', problem, { lease }, findStalledLeader(context))
      continue
    }
    timers.set(id, { ...timer, latestUs: Math.min(timer.latestUs, clockUs) })
    const earlyUs = timer.earliestUs - clockUs
    if (earlyUs > 0)
      context.report('lease-never-early', `lease ${lease} expired ${earlyUs} us early`, { lease })
    state.checked['lease-expires'] += 1
  }
}

/** Checks and records a revocation that a member proposes without a client's request. */
export function trackRevocation(
  context: Context,
  { lease, request }: ApiEventOf<'lease.revoking'>,
): void {
  const { state, shadow, now } = context
  const { machine, expired } = shadow
  const { expiries } = state
  if (expiries.size >= MAX_RETAINED) expiries.delete(expiries.keys().next().value ?? '')
  expiries.set(request, null)
  if (shadow.history === undefined || isExpiredByStep(context, lease)) return
  if (!expired.has(lease)) checkExpirations(context, [lease])
  const all = expired.get(lease) ?? []
  const found =
    all.find(({ round, at }) => round === 0 && now - at <= PROMPT_US) ??
    all.find((one) => mayBeQueued(context, one)) ??
    all[0]
  if (found === undefined) return
  if (all.length === 1) expired.delete(lease)
  else
    expired.set(
      lease,
      all.filter((one) => one !== found),
    )
  expiries.set(request, { machine, term: found.term, knownBug: findDeposedLeader(context, found) })
}

function isExpiredByStep({ state: { expireStep }, history, now }: Context, id: string): boolean {
  if (expireStep?.at !== now) return false
  return attachedKeys(history.model, id).some(({ key }) => key.startsWith(expireStep.prefix))
}

/** Returns true if the revocations ahead of one can have lasted until now. Each round has a timeout. */
function mayBeQueued({ shadow, source, now }: Context, { round, clockUs }: FoundExpiry): boolean {
  const waitedUs = Math.min(source.clockUs - clockUs, now - shadow.resumedAt)
  return round > 0 && waitedUs <= round * (requestTimeoutOf(shadow) + seconds(1))
}

/** Returns the known upstream bug through which a member proposes a revocation after its term. */
function findDeposedLeader(context: Context, found: FoundExpiry): KnownBug | undefined {
  const { shadow, source, now } = context
  const { machine, pausedAt, resumedAt } = shadow
  if (found.term !== 0 && found.term === source.leaderTerm) return undefined
  if (mayBeQueued(context, found)) {
    const text = `${machine} found more expired leases than it revokes at a time`
    return { name: 'queued-revokes-outlive-leader', cause: { at: found.at, text } }
  }
  if (now - found.at > PROMPT_US) return undefined
  if (found.term === 0) return findStalledLeader(context)
  if (found.at !== resumedAt) return undefined
  const text = `${machine} was paused while it led term ${found.term}`
  return { name: 'resumed-leader-revokes-lease', cause: { at: pausedAt, text } }
}

/**
 * Returns the known bug `stalled-leader-keeps-leases` if the member's release has it, and its disk
 * or a pause has kept the member from handling the `Ready` in which it steps down.
 */
export function findStalledLeader({
  state,
  profile,
  source,
  shadow,
  now,
}: Context): KnownBug | undefined {
  const { machine, raft } = shadow
  if (profile.confirmsLeadershipForLeases || source.leaderTerm !== 0 || raft.leaderTerm === 0)
    return undefined
  const since = (at: number, what: string): KnownBug => ({
    name: 'stalled-leader-keeps-leases',
    cause: { at, text: `${machine}, the leader of term ${raft.leaderTerm}, ${what}` },
  })
  const stall =
    findStall(state.stalls, machine, 'log', now) ?? findStall(state.stalls, machine, 'backend', now)
  if (stall !== undefined) return since(stall.since, 'began to wait for a slow disk')
  if (now - shadow.resumedAt < MIN_STALL_US) return since(shadow.pausedAt, 'was paused')
  return now - raft.readyAt < MIN_STALL_US
    ? since(raft.readyAt, 'began to write to its WAL')
    : undefined
}

/**
 * Checks that the revocation of an expired lease does not end a lease that a later leader has renewed.
 * Call it before the model executes the entry. The first member that applies the entry decides.
 */
export function checkRevocation(
  context: Context,
  { id: request, operation }: InternalRaftRequest,
  refusal: string | undefined,
): void {
  const { state, history, now } = context
  const expiry = operation.kind === 'lease-revoke' ? state.expiries.get(request) : undefined
  if (expiry === undefined || operation.kind !== 'lease-revoke') return
  state.expiries.delete(request)
  if (expiry === null) return
  const { id } = operation.request
  const renewal = state.renewals.get(id)
  if (refusal !== undefined || renewal === undefined || !history.model.leases.has(id)) return
  // A restored cluster has the lease IDs of its source, which may still run.
  if (renewal.era.recovery !== context.shadow.era.recovery) return
  const leftUs = renewal.at + seconds(renewal.ttlSeconds) - now
  if (renewal.term <= expiry.term || leftUs <= 0) return
  const lease = formatLeaseId(id)
  const problem = `lease ${lease} ended ${formatDuration(leftUs)} early, because ${expiry.machine} revoked it as the leader of an earlier term`
  context.report('lease-never-early', problem, { lease }, expiry.knownBug)
}
