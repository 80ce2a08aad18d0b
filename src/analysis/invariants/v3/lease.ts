import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { type Micros, NEVER, seconds } from '../../../base/time.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import { attachedKeys, type V3Request } from '../../models/v3.ts'
import type { KnownBugName } from '../known-bugs.ts'
import { findDifference } from './compare.ts'
import {
  type ApiEventOf,
  type Call,
  type Context,
  type LeaseTimer,
  MAX_RETAINED,
  type OwedEntry,
  requestOf,
  responseOf,
  type V3State,
} from './state.ts'

/**
 * The leader scans for expired leases every 500 ms, so a revocation or checkpoint that is
 * `SCAN_DEADLINE_US` late is overdue. The leader retries a revocation after `RETRY_US`.
 */
const SCAN_DEADLINE_US = seconds(1)
const RETRY_US = seconds(3)
/**
 * Deadlines are checked only up to this number of leases. With more, etcd spreads out their
 * expirations.
 */
const MAX_TIMED_LEASES = 500
const CHECKPOINT_INTERVAL_SECONDS = 300

const timerAt = (deadlineUs: Micros): LeaseTimer => ({
  earliestUs: deadlineUs,
  latestUs: deadlineUs,
})

/** Clears a member's lease timers once it no longer leads the term in which it started them. */
export function trackLeadership({ shadow, source }: Context): void {
  if (shadow.timerTerm === 0 || shadow.timerTerm === source.leaderTerm) return
  shadow.timerTerm = 0
  shadow.timers.clear()
}

/**
 * Starts the timers of all leases when a leader applies the first entry of its term. Each runs for
 * the lease's TTL or checkpointed TTL, plus one election timeout.
 */
export function startTimers(context: Context, entryTerm: number): void {
  const { state, shadow, history, source } = context
  if (entryTerm !== source.leaderTerm || shadow.timerTerm === entryTerm) return
  shadow.timerTerm = entryTerm
  const startUs = source.clockUs + shadow.settings.electionTicks * shadow.settings.tickUs
  for (const [id, { ttlSeconds, checkpointSeconds }] of history.model.leases) {
    const earliestUs = startUs + seconds(checkpointSeconds || ttlSeconds)
    const latestUs = state.hasVolatileCheckpoints ? startUs + seconds(ttlSeconds) : earliestUs
    shadow.timers.set(id, { earliestUs, latestUs })
    planCheckpoint(context, id)
  }
}

/** Restarts a lease's timer after a grant or renewal, or removes the timer after a revocation. */
export function resetTimer({ shadow, history, source }: Context, id: string): void {
  const lease = history.model.leases.get(id)
  if (lease === undefined || shadow.timerTerm === 0) shadow.timers.delete(id)
  else shadow.timers.set(id, timerAt(source.clockUs + seconds(lease.ttlSeconds)))
}

/**
 * Sets the time at which a lease's next checkpoint is due. Call it when the leader starts the
 * lease's timer or applies its checkpoint. A checkpoint is due after one checkpoint interval,
 * provided that the lease's remaining TTL at that time is less than its full TTL and it is not
 * about to expire.
 */
export function planCheckpoint({ shadow, history, source }: Context, id: string): void {
  const { checkpoints, limits } = shadow.settings
  const timer = shadow.timers.get(id)
  const lease = history.model.leases.get(id)
  if (checkpoints === 'none' || timer === undefined || lease === undefined) return
  const interval = limits.leaseCheckpointSeconds ?? CHECKPOINT_INTERVAL_SECONDS
  const dueUs = source.clockUs + seconds(interval)
  const isNeeded =
    (lease.checkpointSeconds || lease.ttlSeconds) > interval &&
    timer.latestUs - dueUs <= seconds(lease.ttlSeconds - 1) &&
    timer.earliestUs - dueUs > SCAN_DEADLINE_US
  shadow.timers.set(id, { ...timer, checkpointUs: isNeeded ? dueUs : undefined })
}

/**
 * Checks that a checkpoint records the lease's remaining TTL, rounded up, because the next leader
 * resumes from that value.
 */
export function checkCheckpoint(context: Context, event: ApiEventOf<'lease.checkpointed'>): void {
  const { shadow, source } = context
  const timer = shadow.timers.get(event.lease)
  if (timer === undefined || shadow.timers.size > MAX_TIMED_LEASES) return
  shadow.timers.set(event.lease, { ...timer, checkpointUs: undefined })
  const secondsUntil = (us: Micros) => Math.ceil((us - source.clockUs) / seconds(1))
  const [least, most] = [secondsUntil(timer.earliestUs), secondsUntil(timer.latestUs)]
  const problem = `lease ${formatLeaseId(event.lease)} was checkpointed with ${event.seconds} s left`
  if (event.seconds < least) context.report('lease-never-early', `${problem} instead of ${least} s`)
  if (event.seconds > most) context.report('lease-expires', `${problem} instead of ${most} s`)
}

export function checkRenewal(context: Context, id: string): void {
  const { state, shadow, history, source, now } = context
  const timer = shadow.timers.get(id)
  const lease = history.model.leases.get(id)
  const knownBug = findStalledLeader(context)
  if (knownBug !== undefined) {
    const problem = `lease ${formatLeaseId(id)} was renewed by a member that no longer leads`
    context.report('lease-never-early', problem, {}, knownBug)
  }
  if ((timer === undefined && knownBug === undefined) || lease === undefined) return
  const { ttlSeconds, checkpointSeconds } = lease
  if (source.clockUs > (timer?.latestUs ?? NEVER) && shadow.timers.size <= MAX_TIMED_LEASES) {
    context.report('lease-expires', `lease ${formatLeaseId(id)} was renewed after it had expired`)
  }
  resetTimer(context, id)
  // A renewal must clear the checkpoint. Otherwise the next leader would resume from the remaining
  // TTL before this renewal.
  if (checkpointSeconds > 0 && !state.hasVolatileCheckpoints)
    expectEntry(context, id, 'lease-checkpoint')
  if (state.renewals.size < MAX_RETAINED) state.renewals.set(id, { at: now, ttlSeconds })
}

/** A lease that has been renewed may have been renewed again throughout a fast-forward. */
export function allowSkippedRenewals({ shadows, renewals }: V3State, lengthUs: Micros): void {
  for (const { timers } of shadows.values())
    for (const [id, timer] of timers)
      if (renewals.has(id))
        timers.set(id, { ...timer, latestUs: timer.latestUs + lengthUs, checkpointUs: undefined })
}

export function checkExpirations(context: Context, ids: readonly string[]): void {
  const { shadow, source } = context
  const { revokesPerScan = MAX_TIMED_LEASES } = shadow.settings.limits
  if (ids.length >= revokesPerScan) shadow.fullScanUs = source.clockUs
  for (const id of ids) checkExpiration(context, id)
}

/** Checks that a member that was deposed during a pause revokes no lease that has been renewed. */
export function checkOvertakenScan(context: Context, ids: readonly string[]): void {
  const { state, source, now } = context
  if (source.leaderTerm !== 0) return
  for (const id of ids) {
    const renewal = state.renewals.get(id)
    if (renewal === undefined || renewal.at + seconds(renewal.ttlSeconds) <= now) continue
    const lease = formatLeaseId(id)
    const problem = `a member that no longer leads proposed to revoke the renewed lease ${lease}`
    context.report('lease-never-early', problem, { lease }, 'resumed-leader-revokes-lease')
  }
}

/**
 * Returns the known bug `stalled-leader-keeps-leases` if the member's release has it, and the
 * member has stepped down since it last handled a `Ready`.
 */
const findStalledLeader = ({ profile, source, shadow }: Context): KnownBugName | undefined =>
  !profile.confirmsLeadershipForLeases && source.leaderTerm === 0 && shadow.raft.leaderTerm !== 0
    ? 'stalled-leader-keeps-leases'
    : undefined

function checkExpiration(context: Context, id: string): void {
  const { state, shadow, source } = context
  const lease = formatLeaseId(id)
  state.checked['lease-never-early'] += 1
  const timer = shadow.timers.get(id)
  if (timer === undefined) {
    const problem = `lease ${lease} expired, but only its leader may expire it`
    context.report('lease-never-early', problem, { lease }, findStalledLeader(context))
    return
  }
  shadow.timers.set(id, { ...timer, expiredUs: source.clockUs })
  expectEntry(context, id, 'lease-revoke')
  const earlyUs = timer.earliestUs - source.clockUs
  if (earlyUs > 0)
    context.report('lease-never-early', `lease ${lease} expired ${earlyUs} us early`, { lease })
  state.checked['lease-expires'] += 1
}

/**
 * Checks that the leader meets its deadlines for checkpointing a lease, for proposing to revoke an
 * expired lease, and for retrying that proposal.
 */
export function checkLeaseDeadlines(context: Context): void {
  const { shadow, source, now } = context
  if (shadow.timers.size > MAX_TIMED_LEASES || now - shadow.resumedAt < SCAN_DEADLINE_US) return
  for (const [id, { earliestUs, latestUs, expiredUs, checkpointUs = NEVER }] of shadow.timers) {
    // No checkpoint is required for a lease that has already expired, as it may have while the
    // leader was paused.
    if (source.clockUs - checkpointUs > SCAN_DEADLINE_US && source.clockUs < earliestUs) {
      context.report('lease-expires', `the checkpoint of lease ${formatLeaseId(id)} is overdue`)
    }
    const dueUs = expiredUs === undefined ? latestUs : expiredUs + RETRY_US
    const lateUs = source.clockUs - Math.max(dueUs, shadow.fullScanUs)
    if (lateUs <= SCAN_DEADLINE_US) continue
    context.report(
      'lease-expires',
      `the revocation of lease ${formatLeaseId(id)} is ${lateUs} us overdue`,
    )
  }
}

function expectEntry(
  { shadow, history, source, now }: Context,
  id: string,
  kind: OwedEntry['kind'],
): void {
  const timer = shadow.timers.get(id)
  if (timer === undefined || source.isTransferring) return
  const owed = { kind, since: now, isAnonymous: !history.model.auth.isEnabled }
  shadow.timers.set(id, { ...timer, owed })
}

/**
 * Clears the `owed` entry of a lease when that entry has been applied or rejected. A successful
 * revocation needs no handling here, because it removes the lease's timer.
 */
export function settleOwedEntries(
  { shadow: { timers } }: Context,
  operation: V3Request,
  refusal: string | undefined,
): void {
  const settle = (id: string, isSettled: (owed: OwedEntry) => boolean) => {
    const timer = timers.get(id)
    if (timer?.owed?.kind === operation.kind && isSettled(timer.owed)) {
      timers.set(id, { ...timer, owed: undefined })
    }
  }
  if (operation.kind === 'lease-checkpoint') {
    for (const { id, remainingTtl } of operation.request.checkpoints) {
      settle(id, () => remainingTtl === 0)
    }
  } else if (operation.kind === 'lease-revoke' && refusal !== undefined) {
    const isExcused = refusal === 'corrupt' || refusal === 'old-auth-revision'
    settle(operation.request.id, ({ isAnonymous }) => isAnonymous || isExcused)
  }
}

/**
 * Checks that no revocation or checkpoint is still owed from before `call` arrived. Call it when
 * the leader has applied the entry of `call`: everything that the leader proposed earlier precedes
 * that entry in the log, so it must have been applied too, regardless of network faults.
 */
export function checkOwedEntries(context: Context, call: Call): void {
  for (const [id, { owed }] of context.shadow.timers) {
    if (owed === undefined || call.at <= owed.since) continue
    if (owed.kind === 'lease-revoke') {
      context.report('lease-expires', `lease ${formatLeaseId(id)} expired, but was not revoked`)
    } else
      context.report(
        'lease-never-early',
        `lease ${formatLeaseId(id)} kept its checkpoint after a renewal`,
      )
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
      problem = `LeaseLeases listed [${listed.map((id = '0') => formatLeaseId(id))}] instead of [${existing.map(formatLeaseId)}]`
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
    return isAlive && isLocal(context, call)
      ? `LeaseKeepAlive did not find lease ${formatLeaseId(id)}`
      : undefined
  }
  const renewal = state.renewals.get(id)
  if (state.renewals.size >= MAX_RETAINED || state.hasUnknownMembers) return undefined
  if (renewal === undefined || renewal.at < call.at) {
    return `LeaseKeepAlive succeeded, but no leader renewed lease ${formatLeaseId(id)}`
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
    // The model allows a range of TTLs. Expect the one that is closest to the actual TTL.
    ttl: timer
      ? Math.min(Math.max(ttl, remaining(timer.earliestUs)), remaining(timer.latestUs))
      : -1,
    grantedTtl: history.model.leases.get(id)?.ttlSeconds,
    keys: withKeys ? attachedKeys(history.model, id).map(({ key }) => key) : [],
  })
  return difference && `LeaseTimeToLive returned ${difference}`
}
