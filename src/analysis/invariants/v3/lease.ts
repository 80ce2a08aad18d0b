// Checks leases against the model's own timers, which follow from the grants, the keep-alives of clients
// and the changes of leader. Only an entry in the leader's log meets a deadline.

import { formatLeaseId } from '../../../base/text/hex-id.ts'
import { type Micros, ms, NEVER, type SimTime, seconds } from '../../../base/time.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import type { InternalRaftRequest } from '../../../etcd/server/apply/v3/internal-raft-request.ts'
import { attachedKeys } from '../../models/v3.ts'
import { findStall } from '../disk-stalls.ts'
import { findDifference } from './compare.ts'
import { findStalledLeader, slotsOf } from './lease-revocation.ts'
import {
  type ApiEventOf,
  type Call,
  type Context,
  type LeaseRequests,
  type LeaseTimer,
  MAX_RETAINED,
  type OwedEntry,
  requestOf,
  requestTimeoutOf,
  responseOf,
  type Shadow,
  type V3State,
} from './state.ts'

/** Source: etcd v3.7.1, etcdserver/v3_server.go, maxGapBetweenApplyAndCommitIndex. */
const MAX_APPLY_BACKLOG = 5000

/**
 * The leader scans for expired leases every 500 ms, so a revocation or checkpoint that is
 * `SCAN_DEADLINE_US` late is overdue. The leader retries a revocation after its request timeout.
 */
const SCAN_DEADLINE_US = seconds(1)
/** The longest time from applying a revocation to appending the next one of its scan. */
const BATCH_GAP_US = ms(250)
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
  shadow.revocations = []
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
  if (dropsProposals(context)) shadow.timers.set(event.lease, { ...timer, checkpointUs: undefined })
  const secondsUntil = (us: Micros) => Math.ceil((us - source.clockUs) / seconds(1))
  const [least, most] = [secondsUntil(timer.earliestUs), secondsUntil(timer.latestUs)]
  const problem = `lease ${formatLeaseId(event.lease)} was checkpointed with ${event.seconds} s left`
  if (event.seconds < least) context.report('lease-never-early', `${problem} instead of ${least} s`)
  if (event.seconds > most) context.report('lease-expires', `${problem} instead of ${most} s`)
}

const NO_REQUESTS: LeaseRequests = {
  revocations: 0,
  renewals: 0,
  unanswered: 0,
  keepAliveAt: 0,
  streams: 0,
}

/** Changes the requests for a lease and returns the previous ones, or undefined if they are not retained. */
function updateRequests(
  { state: { leaseRequests } }: Context,
  id: string,
  change: (before: LeaseRequests) => Partial<LeaseRequests>,
): LeaseRequests | undefined {
  const before =
    leaseRequests.get(id) ?? (leaseRequests.size < MAX_RETAINED ? NO_REQUESTS : undefined)
  if (before !== undefined) leaseRequests.set(id, { ...before, ...change(before) })
  return before
}

/** Records the latest request of a call, if it asks to renew or revoke a lease. */
export function recordLeaseRequest(context: Context, call: Call): void {
  const renewed = requestOf(call, 'etcdserverpb.Lease/LeaseKeepAlive')
  if (renewed !== undefined)
    updateRequests(context, renewed.id, ({ renewals, unanswered, streams }) => ({
      renewals: renewals + 1,
      unanswered: unanswered + 1,
      keepAliveAt: context.now,
      streams: streams + Number(call.at === context.now),
    }))
  const revoked = requestOf(call, 'etcdserverpb.Lease/LeaseRevoke')
  if (revoked !== undefined)
    updateRequests(context, revoked.id, ({ revocations }) => ({ revocations: revocations + 1 }))
}

/**
 * Returns true if a keep-alive accounts for a renewal. A follower that gets no answer forwards the request
 * again, so one request can renew a lease repeatedly: until it ends, or when a leader that was held up continues.
 */
function takeKeepAlive(context: Context, id: string): boolean {
  const { state, shadow, now } = context
  const asked = updateRequests(context, id, ({ renewals }) => ({
    renewals: Math.max(0, renewals - 1),
  }))
  if (asked === undefined || asked.renewals > 0) return true
  const endAt = asked.keepAliveAt + requestTimeoutOf(shadow)
  if (asked.unanswered > 0 && now <= endAt) return true
  const heldSince =
    now === shadow.resumedAt
      ? shadow.pausedAt
      : findStall(state.stalls, shadow.machine, 'backend', now)?.since
  return asked.keepAliveAt > 0 && (heldSince ?? NEVER) <= endAt
}

export function checkRenewal(context: Context, id: string): void {
  const { state, shadow, history, source, now } = context
  const timer = shadow.timers.get(id)
  const lease = history.model.leases.get(id)
  if (!takeKeepAlive(context, id))
    context.report('lease-expires', `lease ${formatLeaseId(id)} was renewed without a keep-alive`)
  const knownBug = findStalledLeader(context)
  if (source.leaderTerm === 0 && !context.profile.confirmsLeadershipForLeases) {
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
    state.renewals.set(id, { at: now, term: shadow.timerTerm, ttlSeconds, era: shadow.era })
}

/**
 * Allows for what a fast-forward may have repeated unseen: the retries of a revocation, and the renewals
 * by a client that has an open stream or keeps opening new ones.
 */
export function allowSkippedRepeats(
  { shadows, renewals, leaseRequests }: V3State,
  lengthUs: Micros,
): void {
  const hasStream = [...shadows.values()].some(({ calls }) =>
    calls.all().some(({ method }) => method === 'etcdserverpb.Lease/LeaseKeepAlive'),
  )
  for (const shadow of shadows.values()) {
    const { timers } = shadow
    for (const [id, timer] of timers) {
      const { attemptedUs, latestUs } = timer
      if (renewals.has(id) && (hasStream || leaseRequests.get(id)?.streams !== 1))
        timers.set(id, { ...timer, latestUs: latestUs + lengthUs, checkpointUs: undefined })
      if (attemptedUs !== undefined && lengthUs >= requestTimeoutOf(shadow))
        timers.set(id, { ...(timers.get(id) ?? timer), attemptedUs: attemptedUs + lengthUs })
    }
  }
}

/** Returns true if the leader's proposals do not reach its log now. */
function dropsProposals({
  state,
  shadow: { raft, machine, settings },
  source,
  history,
  now,
}: Context): boolean {
  const isRemoved = history.model.members.get(raft.id) === null
  const isOverloaded =
    raft.commit - raft.applied > (settings.limits.applyBacklog ?? MAX_APPLY_BACKLOG) &&
    findStall(state.stalls, machine, 'backend', now) !== undefined
  return source.isTransferring || isRemoved || raft.isStopped || isOverloaded
}

/** A revocation that is dropped is due again with its retry. */
export function trackDroppedRevocations(context: Context, ids: readonly string[]): void {
  const { shadow, source } = context
  if (!dropsProposals(context)) return
  for (const id of ids) updateTimer(context, id, { attemptedUs: source.clockUs })
  if (ids.length === 0 || !hasBacklog(context)) return
  shadow.backlogUs = source.clockUs + requestTimeoutOf(shadow)
  shadow.nextBatchUs = shadow.backlogUs + SCAN_DEADLINE_US
}

/** Expects the entry of a revocation that the leader proposes for an expired lease. */
export function expectRevocation(context: Context, id: string): void {
  if (context.source.clockUs >= (context.shadow.timers.get(id)?.latestUs ?? NEVER))
    expectEntry(context, id, 'lease-revoke')
  trackDroppedRevocations(context, [id])
}

function updateTimer(
  { shadow: { timers } }: Context,
  id: string,
  change: Partial<LeaseTimer>,
): void {
  const timer = timers.get(id)
  if (timer !== undefined) timers.set(id, { ...timer, ...change })
}

/** Records the revocations and checkpoints that the leader appends, and checks that each revocation has a reason. */
export function checkLeaseEntries(context: Context, { commands }: ApiEventOf<'raft.ready'>): void {
  const { state, shadow, source } = context
  if (shadow.timers.size === 0) return
  for (const command of commands) {
    if (command.api !== 'v3') continue
    const { id: request, operation } = command.logged
    if (operation.kind === 'lease-checkpoint')
      for (const { id, remainingTtl } of operation.request.checkpoints)
        if (remainingTtl > 0) updateTimer(context, id, { checkpointUs: undefined })
    if (operation.kind !== 'lease-revoke') continue
    const { id } = operation.request
    updateTimer(context, id, { attemptedUs: source.clockUs })
    if (state.expiries.has(request)) shadow.revocations = [...shadow.revocations, request]
    if (state.expiries.has(request) || source.clockUs >= (shadow.timers.get(id)?.earliestUs ?? 0))
      continue
    const asked = updateRequests(context, id, ({ revocations }) => ({
      revocations: Math.max(0, revocations - 1),
    }))
    if (asked?.revocations !== 0) continue
    const lease = formatLeaseId(id)
    context.report(
      'lease-never-early',
      `lease ${lease} was revoked before it had expired, although no client had asked for that`,
      { lease },
    )
  }
  trackBacklog(context)
}

/** Returns how many revocations a leader has in progress while more leases wait. */
const batchSizeOf = (shadow: Shadow): number =>
  Math.min(slotsOf(shadow), shadow.settings.limits.revokesPerScan ?? MAX_TIMED_LEASES)

/** Returns true if more leases have expired than the leader revokes at once. */
function hasBacklog({ shadow, source }: Context): boolean {
  const { timers } = shadow
  const limit = batchSizeOf(shadow)
  if (timers.size <= limit) return false
  return (
    timers.size > MAX_TIMED_LEASES ||
    [...timers.values()].filter(({ earliestUs }) => earliestUs <= source.clockUs).length > limit
  )
}

/**
 * Postpones the revocations of a backlog, for as long as one of them is in the log. Each that ends
 * starts the next, so the leader falls short of a full batch only briefly, or until its next scan.
 */
function trackBacklog(context: Context): void {
  const { state, shadow, source, now } = context
  const { machine, revocations, timers, settings } = shadow
  if (revocations.length === 0 || !hasBacklog(context)) return
  shadow.backlogUs = Math.max(shadow.backlogUs, source.clockUs)
  const isApplyHeld = findStall(state.stalls, machine, 'backend', now) !== undefined
  if (revocations.length < batchSizeOf(shadow) && !isApplyHeld) return
  const needsScan = timers.size > (settings.limits.revokesPerScan ?? MAX_TIMED_LEASES)
  const gapUs = needsScan || isApplyHeld ? SCAN_DEADLINE_US : BATCH_GAP_US
  shadow.nextBatchUs = Math.max(shadow.nextBatchUs, source.clockUs + gapUs)
}

/**
 * Checks that the leader meets its deadlines for appending a checkpoint, the revocation of an expired
 * lease, and the retry of that revocation.
 */
export function checkLeaseDeadlines(context: Context): void {
  const { state, shadow, source, now } = context
  const { machine, timers, raft } = shadow
  if (timers.size === 0 || timers.size > MAX_TIMED_LEASES) return
  trackBacklog(context)
  const endOfStall = (of: 'log' | 'backend') => findStall(state.stalls, machine, of, 0)?.until ?? 0
  // Proposals wait while the disk holds up the Raft loop, so the log is known only as of the last `Ready`.
  const isLoopHeld = now <= Math.max(endOfStall('log'), endOfStall('backend'))
  const knownAt = isLoopHeld ? raft.readyAt : now
  // The lessor's lock keeps a scan out, but only a slow disk can be a reason to hold it.
  const resumedAt = Math.max(shadow.resumedAt, Math.min(shadow.unlockedAt, endOfStall('backend')))
  if (knownAt - resumedAt < SCAN_DEADLINE_US) return
  const clockUs = isLoopHeld ? raft.readyUs : source.clockUs
  // The proposals that have waited for a disk are appended only in the first `Ready` after its stall.
  const isBatchHeld = raft.readyAt <= Math.max(endOfStall('log'), endOfStall('backend'))
  const lacksBatch = (isBatchHeld ? raft.readyUs : clockUs) > shadow.nextBatchUs
  const backlogUs = lacksBatch && hasBacklog(context) ? 0 : shadow.backlogUs
  for (const [id, { earliestUs, latestUs, attemptedUs = -NEVER, checkpointUs = NEVER }] of timers) {
    // No checkpoint is required for a lease that has already expired, as it may have while the
    // leader was paused.
    if (clockUs - checkpointUs > SCAN_DEADLINE_US && source.clockUs < earliestUs) {
      context.report('lease-expires', `the checkpoint of lease ${formatLeaseId(id)} is overdue`)
    }
    const lateUs = clockUs - Math.max(latestUs, attemptedUs + requestTimeoutOf(shadow), backlogUs)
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
  context: Context,
  { id: request, operation }: InternalRaftRequest,
  refusal: string | undefined,
): void {
  const { shadow } = context
  const { timers } = shadow
  if (operation.kind === 'lease-revoke') {
    trackBacklog(context)
    shadow.revocations = shadow.revocations.filter((one) => one !== request)
  }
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
  const remaining = (us: Micros) => Math.trunc((us - source.clockUs) / seconds(1)) || 0
  const [least, most] = timer
    ? [remaining(timer.earliestUs), remaining(timer.latestUs)]
    : [ttl, ttl]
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
  updateRequests(context, id, ({ unanswered }) => ({ unanswered: unanswered - 1 }))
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
