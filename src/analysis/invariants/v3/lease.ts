import { formatDuration } from '../../../base/text/duration.ts'
import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { type Micros, NEVER, type SimTime, seconds } from '../../../base/time.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import type { InternalRaftRequest } from '../../../etcd/server/apply/v3/internal-raft-request.ts'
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
  if (lease === undefined) shadow.expiredInTerm.delete(id)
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
  if (state.renewals.size < MAX_RETAINED)
    state.renewals.set(id, { at: now, term: shadow.timerTerm, ttlSeconds })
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

/** The known upstream bugs through which a member that no longer leads proposes a revocation. */
const LATE_REVOCATIONS = {
  overtaken: 'resumed-leader-revokes-lease',
  queue: 'queued-revokes-outlive-leader',
} as const

/** Records a revocation that a member proposes for an expired lease. */
export function trackRevocation(
  context: Context,
  { lease, request, trigger }: ApiEventOf<'lease.revoking'>,
): void {
  const { state, shadow } = context
  if (trigger === 'step') return
  const isExpired = shadow.timers.get(lease)?.expiredUs !== undefined
  if (isExpired) expectEntry(context, lease, 'lease-revoke')
  const lateBug = trigger === 'scan' || isExpired ? undefined : LATE_REVOCATIONS[trigger]
  const knownBug = (trigger === 'scan' ? findStalledLeader(context) : undefined) ?? lateBug
  const { expiries } = state
  const term = shadow.expiredInTerm.get(lease) ?? shadow.timerTerm
  expiries.set(request, { machine: shadow.machine, term, knownBug })
  if (expiries.size > MAX_RETAINED) expiries.delete(expiries.keys().next().value ?? '')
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
  const { id } = operation.request
  const renewal = state.renewals.get(id)
  if (refusal !== undefined || renewal === undefined || !history.model.leases.has(id)) return
  const leftUs = renewal.at + seconds(renewal.ttlSeconds) - now
  if (renewal.term <= expiry.term || leftUs <= 0) return
  const lease = formatLeaseId(id)
  const problem = `lease ${lease} ended ${formatDuration(leftUs)} early, because ${expiry.machine} revoked it as the leader of an earlier term`
  context.report('lease-never-early', problem, { lease }, expiry.knownBug)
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
  shadow.expiredInTerm.set(id, shadow.timerTerm)
  if (timer === undefined) {
    const problem = `lease ${lease} expired, but only its leader may expire it`
    context.report('lease-never-early', problem, { lease }, findStalledLeader(context))
    return
  }
  shadow.timers.set(id, { ...timer, expiredUs: source.clockUs })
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
  const resumedAt = Math.max(shadow.resumedAt, shadow.scansResumedAt)
  if (shadow.timers.size > MAX_TIMED_LEASES || now - resumedAt < SCAN_DEADLINE_US) return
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

type Answer = ApiEventOf<'lease.answered'>

/**
 * Checks a leader's answer against the model at that moment. The response to the client may follow
 * much later, and from another member.
 */
export function checkLeaseAnswer(context: Context, answer: Answer): void {
  const findProblem = answer.query === 'renew' ? findRenewalProblem : findTimeToLiveProblem
  const problem = findProblem(context, answer)
  if (problem !== undefined) context.report('lease-matches-model', `a ${problem}`)
}

function findRenewalProblem(
  { state, history, now }: Context,
  { status }: Answer,
): string | undefined {
  const { renewals } = state
  if (status.ttl > 0 && renewals.get(status.id)?.at !== now && renewals.size < MAX_RETAINED)
    return `LeaseKeepAlive succeeded, but no leader renewed lease ${formatLeaseId(status.id)}`
  const expected = history.model.leases.get(status.id)?.ttlSeconds ?? 0
  if (status.ttl === expected) return undefined
  return status.ttl === 0
    ? `LeaseKeepAlive did not find lease ${formatLeaseId(status.id)}`
    : `LeaseKeepAlive returned the TTL ${status.ttl} instead of ${expected}`
}

function findTimeToLiveProblem(context: Context, answer: Answer): string | undefined {
  const { shadow, history, source } = context
  const { status, withKeys } = answer
  const { id, ttl, grantedTtl } = status
  if (!Number.isFinite(ttl)) return `LeaseTimeToLive of ${grantedTtl} s has no end`
  const lease = history.model.leases.get(id)
  // A stalled leader has no timers once it is deposed, and etcd spreads out very many deadlines.
  const timer = shadow.timers.size > MAX_TIMED_LEASES ? undefined : shadow.timers.get(id)
  const remaining = (us: Micros) => Math.max(0, Math.floor((us - source.clockUs) / seconds(1)))
  const [least, most] = timer ? [remaining(timer.earliestUs), remaining(timer.latestUs)] : [0, ttl]
  const difference = findDifference('LeaseTimeToLiveResponse', status, {
    id,
    // The model allows a range of TTLs. Expect the one that is closest to the actual TTL.
    ttl: lease === undefined ? -1 : Math.max(least, Math.min(ttl, most)),
    grantedTtl: lease?.ttlSeconds,
    keys: withKeys ? attachedKeys(history.model, id).map(({ key }) => key) : [],
  })
  return difference && `LeaseTimeToLive returned ${difference}`
}

function answerKey(query: Answer['query'], status: Partial<Answer['status']>): string {
  const { id = '0', ttl = 0, grantedTtl = 0, keys = [] } = status
  return `${query} ${id} ${ttl} ${grantedTtl} ${keys.join()}`
}

export function recordLeaseAnswer({ state, now }: Context, { query, status }: Answer): void {
  const { leaseAnswers } = state
  const key = answerKey(query, status)
  leaseAnswers.delete(key)
  leaseAnswers.set(key, now)
  if (leaseAnswers.size > MAX_RETAINED) leaseAnswers.delete(leaseAnswers.keys().next().value ?? '')
}

/** Returns true if a leader has given an answer since a request arrived, or may have. */
function wasAnswered({ state: { leaseAnswers } }: Context, key: string, since: SimTime): boolean {
  if ((leaseAnswers.get(key) ?? -1) >= since) return true
  const [oldestAt = 0] = leaseAnswers.values()
  return leaseAnswers.size === MAX_RETAINED && oldestAt >= since
}

function checkKeepAlive(context: Context, call: Call, response: TypedMessage): string | undefined {
  const { id = '0', ttl = 0 } = responseOf('etcdserverpb.Lease/LeaseKeepAlive', response)
  const [since = call.at, ...later] = call.arrivals
  call.arrivals = later
  if (wasAnswered(context, answerKey('renew', { id, ttl }), since)) return undefined
  return `LeaseKeepAlive returned the TTL ${ttl} for lease ${formatLeaseId(id)}, which no leader has given since the request arrived`
}

function checkTimeToLive(context: Context, call: Call, message: TypedMessage): string | undefined {
  const { id = '0' } = requestOf(call, 'etcdserverpb.Lease/LeaseTimeToLive') ?? {}
  const {
    ttl = 0,
    grantedTtl = 0,
    keys = [],
  } = responseOf('etcdserverpb.Lease/LeaseTimeToLive', message)
  const key = answerKey('time-to-live', { id, ttl, grantedTtl, keys })
  if (wasAnswered(context, key, call.at)) return undefined
  return `LeaseTimeToLive returned the TTL ${ttl} for lease ${formatLeaseId(id)}, which no leader has given since the request arrived`
}
