// Draws the faults of one run: when they start, and how long they last.
//
// Faults that are drawn independently rarely outlast the lease of the right client, or compact the
// history while a watcher is disconnected. In addition to the random faults, most runs therefore
// have one aimed fault, which produces such a situation for a client in the profile.

import fc from 'fast-check'
import { assertDefined } from '../../base/assert.ts'
import { AT_TIME, type EncodedFault, ON_REQUEST, ON_RESPONSE, ON_STREAM } from './arbitrary.ts'
import type { Choice, FaultKind } from './kinds.ts'
import type { Clients, Profile, ProfiledCall } from './profile.ts'

export interface Placement extends Clients {
  /** The choices from which a fault is drawn, each repeated according to its weight. */
  readonly choices: readonly (Choice & { readonly index: number })[]
  /** The maximum number of faults. */
  readonly max: number
  /** The user's limit on the duration of a fault. */
  readonly maxDurationMs: number | undefined
}

type Start = Pick<EncodedFault, 'at' | 'trigger' | 'nth' | 'call'>
type Faults = fc.Arbitrary<readonly EncodedFault[]>

/** Long enough for an election, etcd's request timeout of 7 s and the usual deadlines of clients. */
const TIMEOUT_SCALE_MS = 20_000
/** In real time, a fault lasts just long enough for an election. */
const REAL_TIME_SCALE_MS = 3000
/**
 * The longest TTL that a generated fault outlasts, unless the test itself is longer. Longer faults
 * would take too much CPU time.
 */
const MAX_OUTLASTED_TTL_MS = 300_000
/** The time that etcd takes beyond the TTL to revoke a lease, including an election. */
const EXPIRY_MARGIN_MS = 3000
/** Without a profile, a fault waits for at most this many calls. */
const MAX_NTH = 8

const between = (min: number, max: number) =>
  fc.integer({ min: Math.floor(min), max: Math.floor(Math.max(min, max)) })

/** Returns the leases whose TTL is short enough for a fault to last until they expire. */
export function listOutlastedLeases(profile: Profile, isRealTime: boolean): Profile['leases'] {
  const limitMs = isRealTime ? REAL_TIME_SCALE_MS : Math.max(MAX_OUTLASTED_TTL_MS, profile.lengthMs)
  return profile.leases.filter(({ ttlMs }) => ttlMs <= limitMs)
}

/** Returns a duration that outlasts the usual timeouts and the leases of a profile. */
export const outlastingDurationMs = (profile: Profile): number =>
  listOutlastedLeases(profile, false).reduce(
    (longest, { ttlMs }) => Math.max(longest, ttlMs + EXPIRY_MARGIN_MS),
    TIMEOUT_SCALE_MS,
  )

export function drawFaults(placement: Placement): Faults {
  const { max, choices, maxDurationMs = Infinity } = placement
  const fault = drawFault(choices, drawStart(placement.profile), drawDuration(placement))
  // Long lists find more bugs, and shrinking removes the irrelevant faults cheaply.
  const unaimed = fc.array(fault, { minLength: Math.ceil(max / 2), maxLength: max, size: 'max' })
  const limit = (lists: readonly (readonly EncodedFault[])[]) =>
    lists
      .flat()
      .slice(0, max)
      .map((one) => ({ ...one, duration: Math.min(one.duration, maxDurationMs) }))
  // Few watchers rely on timely events, so the fault that delays them is appended last, and is
  // dropped if the list is full.
  const lag = lagBehindWatcher(placement)
  const random = lag === undefined ? unaimed : fc.tuple(unaimed, lag).map(limit)
  const aims = AIMS.flatMap((aim) => aim(placement) ?? [])
  if (aims.length === 0) return random
  // Add fewer random faults to an aimed one, because they can mask it, for example by restarting
  // its client.
  const aimed = fc
    .tuple(fc.oneof(...aims), fc.array(fault, { maxLength: max - 1, size: 'max' }))
    .map(limit)
  // A search in real time has few runs, so a larger share of its faults is targeted.
  const weight = placement.isRealTime ? 1 : 2
  return fc.oneof({ arbitrary: random, weight }, { arbitrary: aimed, weight: aims.length })
}

function drawFault(
  choices: Placement['choices'],
  start: fc.Arbitrary<Start>,
  duration: fc.Arbitrary<number>,
): fc.Arbitrary<EncodedFault> {
  const choice = fc.constantFrom(...choices.map(({ index }) => index))
  return fc
    .tuple(start, fc.record({ duration, choice, strength: between(1, 1000) }))
    .map(([when, what]) => ({ ...when, ...what }))
}

/**
 * Draws a fault's duration, usually up to `TIMEOUT_SCALE_MS`. If the test or a TTL is long, half of
 * the durations are scaled to that length instead.
 */
function drawDuration({ profile, maxDurationMs, isRealTime }: Placement): fc.Arbitrary<number> {
  if (maxDurationMs !== undefined) return between(1, maxDurationMs)
  if (isRealTime) return between(1, REAL_TIME_SCALE_MS)
  const ttls = listOutlastedLeases(profile, false).map(({ ttlMs }) => ttlMs)
  const scales = [...new Set([profile.lengthMs / 2, ...ttls.map((ttlMs) => 2 * ttlMs)])]
  const longer = scales.filter((scale) => scale > TIMEOUT_SCALE_MS)
  const short = between(1, TIMEOUT_SCALE_MS)
  if (longer.length === 0) return short
  return fc.oneof(short, fc.oneof(...longer.map((scale) => between(1, scale))))
}

/** Many faults start early, when a cluster bootstraps and most clients set themselves up. */
function drawStart({ lengthMs, calls }: Profile): fc.Arbitrary<Start> {
  const [anyTime, early] = [atTime(0, lengthMs), atTime(0, lengthMs / 6)]
  if (calls.length > 0) return fc.oneof(anyTime, early, atCall(calls))
  const trigger = fc.constantFrom(AT_TIME, AT_TIME, AT_TIME, AT_TIME, ON_REQUEST, ON_RESPONSE)
  return fc
    .tuple(fc.oneof(anyTime, early), fc.record({ trigger, nth: between(1, MAX_NTH) }))
    .map(([start, onCall]) => ({ ...start, ...onCall }))
}

const atTime = (fromMs: number, toMs: number): fc.Arbitrary<Start> =>
  between(fromMs, toMs).map((at) => ({ at, trigger: AT_TIME, nth: 1 }))

const toStart = (call: ProfiledCall, trigger: number): Start => ({
  at: call.atMs,
  trigger,
  nth: call.nth,
  call,
})

const atCall = (calls: readonly ProfiledCall[]): fc.Arbitrary<Start> =>
  fc
    .tuple(drawCall(calls), drawFrom([ON_REQUEST, ON_RESPONSE]))
    .map(([call, trigger]) => toStart(call, trigger))

/** Draws a client and a path first, so that a frequent call does not crowd out the rare ones. */
function drawCall<C extends ProfiledCall>(calls: readonly C[]): fc.Arbitrary<C> {
  const groups = new Map<string, C[]>()
  for (const call of calls) {
    const key = `${call.client} ${call.path}`
    const group = groups.get(key) ?? []
    group.push(call)
    groups.set(key, group)
  }
  return drawFrom([...groups.values()]).chain(drawFrom)
}

/** Like `fc.constantFrom`, for a list that may be too long for the arguments of a call. */
const drawFrom = <T>(values: readonly T[]): fc.Arbitrary<T> =>
  between(0, values.length - 1).map((index) => values[index] as T)

/** Draws a time in a range, or one of the calls in it. */
function drawStartBetween(calls: readonly ProfiledCall[], fromMs: number, toMs: number) {
  const inRange = calls.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
  return fc.oneof(atTime(fromMs, toMs), ...(inRange.length === 0 ? [] : [atCall(inRange)]))
}

/**
 * Draws one of the targets to which some fault in `choicesFor` applies, and then a fault for that
 * target. Returns undefined if there is no such target.
 */
function aimAt<T>(
  targets: readonly T[],
  choicesFor: (target: T) => Placement['choices'],
  draw: (target: T, choices: Placement['choices']) => fc.Arbitrary<EncodedFault>,
): Faults | undefined {
  const possible = targets.filter((target) => choicesFor(target).length > 0)
  if (possible.length === 0) return undefined
  return drawFrom(possible).chain((target) => fc.tuple(draw(target, choicesFor(target))))
}

/**
 * Returns a function that, given a call, lists the choices that target the call's client and
 * satisfy `matches`.
 */
function onClient(choices: Placement['choices'], matches: (spec: Choice['spec']) => unknown) {
  const matching = choices.filter(({ spec }) => matches(spec))
  return ({ client }: ProfiledCall) => matching.filter(({ host }) => host === client)
}

/** Cuts off or pauses the holder of a lease for longer than the TTL. */
function outlastLease({ profile, choices, isRealTime }: Placement): Faults | undefined {
  const silencing = onClient(choices, ({ silencesHost }) => silencesHost)
  return aimAt(listOutlastedLeases(profile, isRealTime), silencing, (lease, found) => {
    const { client, atMs, ttlMs } = lease
    const calls = profile.calls.filter((call) => call.client === client)
    // A test that heals at a fixed time cuts short the faults that start late.
    const earlyMs = Math.max(profile.lengthMs - ttlMs, atMs + ttlMs / 10)
    const start = fc.oneof(
      drawStartBetween(calls, atMs, Math.min(earlyMs, profile.lengthMs)),
      drawStartBetween(calls, atMs, profile.lengthMs),
    )
    return drawFault(found, start, between(ttlMs, 1.5 * ttlMs + EXPIRY_MARGIN_MS))
  })
}

/**
 * Draws two `outlastLease` faults, so that a lock or an election gets a new holder while a waiter's
 * lease has expired too.
 */
function outlastTwoLeases(placement: Placement): Faults | undefined {
  const one = outlastLease(placement)
  return one && fc.tuple(one, one).map((lists) => lists.flat())
}

/**
 * Like `onClient`, for the faults that hold back a client's next call. A pause is preferred, because
 * a client that is cut off sees its call time out.
 */
function stallingClient(choices: Placement['choices']) {
  const silencing = onClient(choices, ({ silencesHost }) => silencesHost)
  const pausing = onClient(choices, ({ silencesHost, kind }) => silencesHost && kind === 'pause')
  return (call: ProfiledCall) => (pausing(call).length > 0 ? pausing(call) : silencing(call))
}

/**
 * Stalls the holder of a lease at one of its calls, until the lease has expired and a rival has had
 * time to take over. `outlastLease` rarely hits a lock that is held only briefly.
 */
function stallHolder({ profile, choices, isRealTime }: Placement): Faults | undefined {
  const stalling = stallingClient(choices)
  const ttls = new Set(listOutlastedLeases(profile, isRealTime).map(({ ttlMs }) => ttlMs))
  const calls = profile.holderCalls.filter(
    (call) => ttls.has(call.ttlMs) && stalling(call).length > 0,
  )
  if (calls.length === 0) return undefined
  const early = calls.filter(({ atMs, ttlMs }) => atMs + ttlMs < profile.lengthMs)
  return fc.oneof(drawCall(early.length > 0 ? early : calls), drawCall(calls)).chain((call) => {
    const duration = between(call.ttlMs + EXPIRY_MARGIN_MS, 2 * call.ttlMs + EXPIRY_MARGIN_MS)
    return fc.tuple(drawFault(stalling(call), fc.constant(toStart(call, ON_RESPONSE)), duration))
  })
}

/** Revokes a lease at a call, when its holder is likely to rely on it. */
function revokeLease({ profile, choices }: Placement): Faults | undefined {
  const revoking = choices.filter(({ spec }) => spec.on === 'leased-prefix')
  return aimAt(
    profile.leases,
    () => revoking,
    ({ atMs }, found) =>
      drawFault(found, drawStartBetween(profile.calls, atMs, profile.lengthMs), fc.constant(1)),
  )
}

/**
 * Revokes a lease while a write by a lease holder is delayed. To the other clients, that looks like
 * a holder that was paused for longer than its TTL just before it wrote.
 */
function revokeLeaseBeforeWrite({ profile, choices }: Placement): Faults | undefined {
  const revoking = choices.filter(({ spec }) => spec.on === 'leased-prefix')
  const isolating = onClient(choices, ({ kind }) => kind === 'isolate')
  const paths = new Set(profile.writes.map(({ path }) => path))
  const writes = profile.holderCalls.filter(
    (call) =>
      paths.has(call.path) && !/lock|election/i.test(call.path) && isolating(call).length > 0,
  )
  if (revoking.length === 0 || writes.length === 0) return undefined
  return drawFault(revoking, atCall(writes), between(500, 2000)).chain((revocation) =>
    drawFrom(isolating(assertDefined(revocation.call, 'the fault waits for a call'))).map(
      ({ index }) => [revocation, { ...revocation, choice: index }],
    ),
  )
}

/**
 * Withholds events from a watcher until it has missed several revisions, and compacts them. A watch
 * can still resume at the compacted revision, so the watcher has to miss at least two.
 */
function compactBehindWatcher({ profile, choices }: Placement): Faults | undefined {
  const { watches, revisionsMs, calls, lengthMs } = profile
  const compacting = onClient(choices, ({ on }) => on === 'watcher')
  return aimAt(watches, compacting, ({ atMs }, found) => {
    const lastMs = revisionsMs.filter((time) => time <= lengthMs).at(-2) ?? lengthMs
    const start = drawStartBetween(calls, atMs, lastMs)
    return fc
      .tuple(drawFault(found, start, between(100, 1000)), between(2, 5))
      .map(([fault, count]) => {
        const missed = revisionsMs.filter((time) => time > fault.at).slice(0, count)
        return { ...fault, duration: fault.duration + (missed.at(-1) ?? fault.at) - fault.at }
      })
  })
}

/**
 * Compacts the history between a read at a pinned revision and its client's previous call. The
 * latest revision survives a compaction, so a quick client is stalled until there is a newer one.
 */
function compactBeforePinnedRead({ profile, choices }: Placement): Faults | undefined {
  const { pinnedReads, calls, revisionsMs, lengthMs } = profile
  const compacting = choices.filter(({ spec }) => spec.kind === 'expire history' && spec.isInstant)
  if (compacting.length === 0 || pinnedReads.length === 0) return undefined
  return drawCall(pinnedReads).chain((read): Faults => {
    const previous =
      calls.slice(0, calls.indexOf(read)).findLast(({ client }) => client === read.client) ?? read
    const changeMs = revisionsMs.find((at) => at > previous.atMs && at < lengthMs) ?? previous.atMs
    const compaction = drawFault(
      compacting,
      atTime(changeMs, Math.min(changeMs + 500, lengthMs)),
      fc.constant(1),
    )
    const compactedMs = changeMs + 1000
    const stalling = stallingClient(choices)(read)
    if (read.atMs > compactedMs || stalling.length === 0) return fc.tuple(compaction)
    const start = fc.constant(toStart(previous, ON_RESPONSE))
    return fc.tuple(
      compaction,
      drawFault(stalling, start, fc.constant(compactedMs - previous.atMs)),
    )
  })
}

/**
 * Partitions a member from its peers, from before a write until after one of `timesMs`, the times
 * at which a client expects to see that write. The member still serves its clients. The member is
 * drawn at random, because a client can choose a different endpoint in each run.
 */
function lagMember(placement: Placement, timesMs: readonly number[]): Faults | undefined {
  const { profile, choices, isRealTime } = placement
  const partitions = choices.filter(({ spec }) => spec.kind === 'partition')
  if (partitions.length === 0 || timesMs.length === 0) return undefined
  const changesMs = [...profile.revisionsMs, ...profile.writes.map(({ atMs }) => atMs)]
  // The partition itself delays the client, by an election or by a write to the separated member.
  const scaleMs = isRealTime ? REAL_TIME_SCALE_MS : TIMEOUT_SCALE_MS
  return drawFrom(timesMs).chain((timeMs) => {
    const changeMs = changesMs.reduce((last, at) => (at <= timeMs ? Math.max(last, at) : last), 0)
    const start = fc.oneof(atTime(Math.max(0, changeMs - 1000), changeMs), atTime(0, changeMs))
    return drawFault(partitions, start, between(scaleMs, 2 * scaleMs)).map((fault) => [
      { ...fault, duration: fault.duration + timeMs - fault.at },
    ])
  })
}

const lagBehindReader = (placement: Placement) =>
  lagMember(
    placement,
    placement.profile.localReads.map(({ atMs }) => atMs),
  )

function lagBehindWatcher(placement: Placement): Faults | undefined {
  const { watches, revisionsMs, lengthMs } = placement.profile
  const sinceMs = watches[0]?.atMs ?? Infinity
  return lagMember(
    placement,
    revisionsMs.filter((time) => time > sinceMs && time <= lengthMs),
  )
}

function expireTokens({ profile, choices }: Placement): Faults | undefined {
  const { logins, calls, lengthMs } = profile
  return aimAt(
    logins,
    onClient(choices, ({ on }) => on === 'user'),
    ({ atMs }, found) => drawFault(found, drawStartBetween(calls, atMs, lengthMs), fc.constant(1)),
  )
}

/** Drops the response to a write, so that its client does not know whether it was applied. */
const loseWriteResponse = (placement: Placement) => interruptWrite(placement, 'drop-response')

/**
 * Makes a connection half-open during a write, so that a client without a deadline waits forever.
 */
const abandonWrite = (placement: Placement) => interruptWrite(placement, 'half-open')

function interruptWrite({ profile, choices }: Placement, kind: FaultKind): Faults | undefined {
  const found = choices.filter(({ spec }) => spec.kind === kind)
  if (found.length === 0 || profile.writes.length === 0) return undefined
  return fc.tuple(drawFault(found, atCall(profile.writes), between(1, TIMEOUT_SCALE_MS)))
}

/**
 * Breaks a connection, and then resets the first stream that is opened afterwards, because recovery
 * code is the least tested code.
 */
function interruptRecovery(placement: Placement): Faults | undefined {
  const { profile, choices, isRealTime } = placement
  const breaking = choices.filter(({ spec }) => spec.breaksConnections)
  const reset = choices.find(({ spec }) => spec.kind === 'reset-connections')
  if (reset === undefined || isRealTime) return undefined
  return drawFault(breaking, atTime(0, profile.lengthMs), drawDuration(placement)).map((first) => [
    first,
    { ...first, choice: reset.index, trigger: ON_STREAM },
  ])
}

/** Each function returns undefined if the profile or the allowed faults rule out its situation. */
const AIMS: readonly ((placement: Placement) => Faults | undefined)[] = [
  outlastLease,
  outlastTwoLeases,
  revokeLease,
  // Both are listed twice, because only some of a holder's calls rely on its lease.
  stallHolder,
  stallHolder,
  revokeLeaseBeforeWrite,
  revokeLeaseBeforeWrite,
  compactBehindWatcher,
  compactBeforePinnedRead,
  // Listed twice, because a read may go to a member that is up to date.
  lagBehindReader,
  lagBehindReader,
  expireTokens,
  loseWriteResponse,
  abandonWrite,
  interruptRecovery,
]
