// Draws the faults of one run: when they start, and how long they last.
//
// Faults that are drawn independently rarely outlast the lease of the right client, or compact the
// history while a watcher is disconnected. In addition to the random faults, most runs therefore
// have one aimed fault, which produces such a situation for a client in the profile.

import type { Random } from '../../base/random.ts'
import { type Choice, type FaultKind, HOLDER_STRENGTH } from '../faults/catalogue.ts'
import type { Clients, Profile, ProfiledCall } from '../faults/profile.ts'

type Choices = readonly (Choice & { readonly weight: number })[]

export interface Placement extends Clients {
  readonly random: Random
  readonly choices: Choices
  /** The times at which the test's own steps send requests. */
  readonly stepsMs: readonly number[]
  /** The maximum number of faults. */
  readonly max: number
  /** The user's limits on the start and the duration of a fault: 0 and infinity if there are none. */
  readonly afterMs: number
  readonly maxDurationMs: number
}

interface Timing {
  readonly atMs: number
  /** The event of a call that the fault waits for. `stream` is the first response of a stream. */
  readonly trigger?: 'request' | 'response' | 'stream' | undefined
  /** The number of calls that a trigger waits for. Default: 1. */
  readonly nth?: number
  /**
   * If set, a trigger counts only the calls with this client and path, and counts them from the
   * start of the test. Otherwise it counts all calls from `atMs` on.
   */
  readonly call?: ProfiledCall
}

export interface PlacedFault extends Choice, Timing {
  readonly durationMs: number
  /** See `FaultParameters`. */
  readonly strength: number
}

/** Returns no fault if the profile or the allowed faults rule out its situation. */
type Aim = (placement: Placement) => readonly PlacedFault[]

/** Long enough for an election, etcd's request timeout of 7 s and the usual deadlines of clients. */
const TIMEOUT_SCALE_MS = 20_000
/** In real time, a fault lasts just long enough for an election. */
export const REAL_TIME_SCALE_MS = 3000
/**
 * The longest TTL that a generated fault outlasts, unless the test itself is longer. Longer faults
 * would take too much CPU time.
 */
const MAX_OUTLASTED_TTL_MS = 300_000
/** The time that etcd takes beyond the TTL to revoke a lease, including an election. */
const EXPIRY_MARGIN_MS = 3000
/** How long before a call `loseRequest` starts its fault. The time of the call varies with the seed. */
const LEAD_MS = 200
/** Without a profile, a fault waits for at most this many calls. */
const MAX_NTH = 8
const CALL_TRIGGERS = ['request', 'response'] as const
const WAITING_RPC = /lock|election/i

const between = (random: Random, min: number, max: number): number =>
  random.between(Math.floor(min), Math.floor(Math.max(min, max)))

/** Returns the leases whose TTL is short enough for a fault to last until they expire. */
function listOutlastedLeases({ profile, isRealTime }: Clients): Profile['leases'] {
  const limitMs = isRealTime ? REAL_TIME_SCALE_MS : Math.max(MAX_OUTLASTED_TTL_MS, profile.lengthMs)
  return profile.leases.filter(({ ttlMs }) => ttlMs <= limitMs)
}

/** Returns a duration that outlasts the usual timeouts and the leases of the clients. */
export const outlastingDurationMs = (clients: Clients): number =>
  listOutlastedLeases(clients).reduce(
    (longest, { ttlMs }) => Math.max(longest, ttlMs + EXPIRY_MARGIN_MS),
    TIMEOUT_SCALE_MS,
  )

export function placeFaults(placement: Placement): readonly PlacedFault[] {
  const { random, max, choices, afterMs, maxDurationMs, isRealTime } = placement
  const drawUnaimed = (least: number, most: number) =>
    Array.from({ length: random.between(least, most) }, () =>
      drawFault(random, choices, drawTiming(placement), drawDuration(placement)),
    )
  const aimed = AIMS.map((aim) => aim(placement)).filter(({ length }) => length > 0)
  // A search in real time has few runs, so a larger share of them is aimed.
  const isAimed = random.between(1, aimed.length + (isRealTime ? 1 : 2)) <= aimed.length
  // Long lists find more bugs, but a random fault can mask an aimed one, for example by restarting
  // its client. Few watchers rely on timely events, so their fault is dropped if the list is full.
  const faults = isAimed
    ? [...random.pick(aimed), ...drawUnaimed(0, max - 1)]
    : [...drawUnaimed(Math.ceil(max / 2), max), ...lagBehindWatcher(placement)]
  return faults.slice(0, max).map((fault) => ({
    ...fault,
    atMs: Math.max(fault.atMs, afterMs),
    durationMs: Math.max(1, Math.min(fault.durationMs, maxDurationMs)),
  }))
}

function drawFault(random: Random, choices: Choices, timing: Timing, durationMs = 1): PlacedFault {
  const { host, spec } = random.weighted(choices.map((choice) => [choice.weight, choice] as const))
  return { ...timing, host, spec, durationMs, strength: random.between(1, 1000) / 1000 }
}

/**
 * Draws a fault's duration, usually up to `TIMEOUT_SCALE_MS`. If the test or a TTL is long, half of
 * the durations are scaled to that length instead.
 */
function drawDuration(placement: Placement): number {
  const { random, profile, maxDurationMs, isRealTime } = placement
  if (maxDurationMs < Infinity) return between(random, 1, maxDurationMs)
  if (isRealTime) return random.between(1, REAL_TIME_SCALE_MS)
  const twiceTtls = listOutlastedLeases(placement).map(({ ttlMs }) => 2 * ttlMs)
  const scales = new Set([profile.lengthMs / 2, ...twiceTtls])
  const longer = [...scales].filter((scale) => scale > TIMEOUT_SCALE_MS)
  const isLong = longer.length > 0 && random.chance(50)
  return between(random, 1, isLong ? random.pick(longer) : TIMEOUT_SCALE_MS)
}

/** Many faults start early, when a cluster bootstraps and most clients set themselves up. */
function drawTiming({ random, afterMs, profile: { lengthMs, calls } }: Placement): Timing {
  const timing = atTime(random, afterMs, afterMs + (lengthMs - afterMs) / random.pick([1, 6]))
  if (random.chance(67)) return timing
  if (calls.length > 0) return atCall(random, calls)
  return { ...timing, trigger: random.pick(CALL_TRIGGERS), nth: random.between(1, MAX_NTH) }
}

const atTime = (random: Random, fromMs: number, toMs: number): Timing => ({
  atMs: between(random, fromMs, toMs),
})

const toTiming = (call: ProfiledCall, trigger: Timing['trigger']): Timing => ({
  atMs: call.atMs,
  trigger,
  nth: call.nth,
  call,
})

const atCall = (random: Random, calls: readonly ProfiledCall[]): Timing =>
  toTiming(drawCall(random, calls), random.pick(CALL_TRIGGERS))

/** Draws a client and a path first, so that a frequent call does not crowd out the rare ones. */
function drawCall<C extends ProfiledCall>(random: Random, calls: readonly C[]): C {
  const toKey = ({ client, path }: C) => `${client} ${path}`
  const key = random.pick([...new Set(calls.map(toKey))])
  return random.pick(calls.filter((call) => toKey(call) === key))
}

const findPreviousCall = (calls: Profile['calls'], call: ProfiledCall) =>
  calls.slice(0, calls.indexOf(call)).findLast(({ client }) => client === call.client)

/** Draws a time in a range, or one of the calls in it. */
function atTimeOrCall(random: Random, calls: Profile['calls'], fromMs: number, toMs: number) {
  const inRange = calls.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs)
  const isAtCall = inRange.length > 0 && random.chance(50)
  return isAtCall ? atCall(random, inRange) : atTime(random, fromMs, toMs)
}

/**
 * Returns a function that, given a call, lists the choices that target the call's client and
 * satisfy `matches`.
 */
function onClient(choices: Choices, matches: (spec: Choice['spec']) => unknown) {
  const matching = choices.filter(({ spec }) => matches(spec))
  return ({ client }: ProfiledCall) => matching.filter(({ host }) => host === client)
}

const ofKind = (choices: Choices, kind: FaultKind): Choices =>
  choices.filter(({ spec }) => spec.kind === kind && spec.on !== 'registrant')

/** Cuts off or pauses the holder of a lease for longer than the TTL. */
const outlastLease: Aim = (placement) => {
  const { random, profile, choices } = placement
  const silencing = onClient(choices, ({ silencesHost }) => silencesHost)
  const leases = listOutlastedLeases(placement).filter((one) => silencing(one).length > 0)
  if (leases.length === 0) return []
  const lease = random.pick(leases)
  const { client, atMs, ttlMs } = lease
  const calls = profile.calls.filter((call) => call.client === client)
  // A test that stops the faults at a fixed time cuts short the faults that start late.
  const earlyMs = Math.min(Math.max(profile.lengthMs - ttlMs, atMs + ttlMs / 10), profile.lengthMs)
  const timing = atTimeOrCall(random, calls, atMs, random.pick([earlyMs, profile.lengthMs]))
  const durationMs = between(random, ttlMs, 1.5 * ttlMs + EXPIRY_MARGIN_MS)
  return [drawFault(random, silencing(lease), timing, durationMs)]
}

/** Gives a lock or an election a new holder while a waiter's lease has expired too. */
const outlastTwoLeases: Aim = (placement) => [
  ...outlastLease(placement),
  ...outlastLease(placement),
]

/**
 * Like `onClient`, for the faults that hold back a client's next call. A pause is preferred, because
 * a client that is cut off sees its call time out.
 */
function stallingClient(choices: Choices) {
  const silencing = onClient(choices, ({ silencesHost }) => silencesHost)
  const pausing = onClient(choices, ({ silencesHost, kind }) => silencesHost && kind === 'pause')
  return (call: ProfiledCall) => (pausing(call).length > 0 ? pausing(call) : silencing(call))
}

/**
 * Stalls the holder of a lease at one of its calls, until the lease has expired and a rival has had
 * time to take over. `outlastLease` rarely hits a lock that is held only briefly.
 */
const stallHolder: Aim = (placement) => {
  const { random, profile, choices } = placement
  const stalling = stallingClient(choices)
  const ttls = new Set(listOutlastedLeases(placement).map(({ ttlMs }) => ttlMs))
  const calls = profile.holderCalls.filter((one) => ttls.has(one.ttlMs) && stalling(one).length > 0)
  if (calls.length === 0) return []
  const early = calls.filter(({ atMs, ttlMs }) => atMs + ttlMs < profile.lengthMs)
  const call = drawCall(random, early.length > 0 && random.chance(50) ? early : calls)
  const durationMs = between(random, call.ttlMs, 2 * call.ttlMs) + EXPIRY_MARGIN_MS
  return [drawFault(random, stalling(call), toTiming(call, 'response'), durationMs)]
}

/** Revokes a lease at a call, when its client is likely to rely on it. */
const revokeLease: Aim = ({ random, profile: { leases, calls, lengthMs }, choices }) => {
  const revoking = ofKind(choices, 'expire lease-of')
  if (revoking.length === 0 || leases.length === 0) return []
  const timing = atTimeOrCall(random, calls, random.pick(leases).atMs, lengthMs)
  return [drawFault(random, revoking, timing)]
}

/** Revokes the lease of a client that has just begun to wait for a lock or an election. */
const revokeLeaseOfWaiter: Aim = ({ random, profile, choices }) => {
  const { leases, watches, writes, lengthMs } = profile
  const revoking = ofKind(choices, 'expire lease-of')
  const waits = [...watches, ...writes.filter(({ path }) => WAITING_RPC.test(path))]
  if (revoking.length === 0 || leases.length < 2 || waits.length === 0) return []
  const { atMs } = random.pick(waits)
  const timing = atTimeOrCall(random, watches, atMs, Math.min(atMs + 1000, lengthMs))
  const fault = drawFault(random, revoking, timing)
  return [{ ...fault, strength: HOLDER_STRENGTH + (1 - HOLDER_STRENGTH) * fault.strength }]
}

/**
 * Revokes a lease while a write by a lease holder is delayed. To the other clients, that looks like
 * a holder that was paused for longer than its TTL just before it wrote.
 */
const revokeLeaseBeforeWrite: Aim = ({ random, profile, choices }) => {
  const revoking = ofKind(choices, 'expire lease-of')
  const isolating = onClient(choices, ({ kind }) => kind === 'isolate')
  const paths = new Set(profile.writes.map(({ path }) => path))
  const writes = profile.holderCalls.filter(
    (call) => paths.has(call.path) && !WAITING_RPC.test(call.path) && isolating(call).length > 0,
  )
  if (revoking.length === 0 || writes.length === 0) return []
  const write = drawCall(random, writes)
  const timing = atCall(random, [write])
  return [
    { ...drawFault(random, revoking, timing), strength: HOLDER_STRENGTH },
    drawFault(random, isolating(write), timing, random.between(500, 2000)),
  ]
}

/**
 * Withholds events from a watcher until it has missed several revisions, and compacts them. A watch
 * can still resume at the compacted revision, so the watcher has to miss at least two.
 */
const compactBehindWatcher: Aim = ({ random, profile, choices }) => {
  const { revisionsMs, calls, lengthMs } = profile
  const compacting = onClient(choices, ({ on }) => on === 'watcher')
  const watches = profile.watches.filter((one) => compacting(one).length > 0)
  if (watches.length === 0) return []
  const watch = random.pick(watches)
  const lastMs = revisionsMs.filter((time) => time <= lengthMs).at(-2) ?? lengthMs
  const timing = atTimeOrCall(random, calls, watch.atMs, lastMs)
  const missed = revisionsMs.filter((time) => time > timing.atMs).slice(0, random.between(2, 5))
  const durationMs = (missed.at(-1) ?? timing.atMs) - timing.atMs + random.between(100, 1000)
  return [drawFault(random, compacting(watch), timing, durationMs)]
}

/**
 * Compacts the history between a read at a pinned revision and its client's previous call. The
 * latest revision survives a compaction, so a quick client is stalled until there is a newer one.
 */
const compactBeforePinnedRead: Aim = ({ random, profile, choices }) => {
  const { pinnedReads, calls, revisionsMs, lengthMs } = profile
  const compacting = ofKind(choices, 'expire history').filter(({ spec }) => spec.isInstant)
  if (compacting.length === 0 || pinnedReads.length === 0) return []
  const read = drawCall(random, pinnedReads)
  const previous = findPreviousCall(calls, read) ?? read
  const changeMs = revisionsMs.find((at) => at > previous.atMs && at < lengthMs) ?? previous.atMs
  const timing = atTime(random, changeMs, Math.min(changeMs + 500, lengthMs))
  const compaction = drawFault(random, compacting, timing)
  const compactedMs = changeMs + 1000
  const stalling = stallingClient(choices)(read)
  if (read.atMs > compactedMs || stalling.length === 0) return [compaction]
  const stallMs = compactedMs - previous.atMs
  return [compaction, drawFault(random, stalling, toTiming(previous, 'response'), stallMs)]
}

/**
 * Partitions a member from its peers, from before a write until after one of `timesMs`, the times
 * at which a client expects to see that write. The member still serves its clients. The member is
 * drawn at random, because a client can choose a different endpoint in each run.
 */
function lagMember(placement: Placement, timesMs: readonly number[]): readonly PlacedFault[] {
  const { random, profile, choices, isRealTime } = placement
  const partitions = ofKind(choices, 'partition')
  if (partitions.length === 0 || timesMs.length === 0) return []
  const timeMs = random.pick(timesMs)
  const changesMs = [...profile.revisionsMs, ...profile.writes.map(({ atMs }) => atMs)]
  const changeMs = changesMs.reduce((last, at) => (at <= timeMs ? Math.max(last, at) : last), 0)
  const timing = atTime(random, random.pick([0, Math.max(0, changeMs - 1000)]), changeMs)
  // The partition itself delays the client, by an election or by a write to the separated member.
  const scaleMs = isRealTime ? REAL_TIME_SCALE_MS : TIMEOUT_SCALE_MS
  const durationMs = timeMs - timing.atMs + random.between(scaleMs, 2 * scaleMs)
  return [drawFault(random, partitions, timing, durationMs)]
}

const lagBehindReader: Aim = (placement) => {
  const readsMs = placement.profile.localReads.map(({ atMs }) => atMs)
  return lagMember(placement, readsMs)
}

/**
 * Lets a member miss a write until after the request of a step. Commands such as `snapshot save` and
 * `endpoint status` read the state of a single member, which is then out of date.
 */
const lagBehindStep: Aim = (placement) => lagMember(placement, placement.stepsMs)

const lagBehindWatcher: Aim = (placement) => {
  const { watches, revisionsMs, lengthMs } = placement.profile
  const sinceMs = watches[0]?.atMs ?? Infinity
  const eventsMs = revisionsMs.filter((time) => time > sinceMs && time <= lengthMs)
  return lagMember(placement, eventsMs)
}

const expireTokens: Aim = ({ random, profile, choices }) => {
  const expiring = onClient(choices, ({ on }) => on === 'user')
  const logins = profile.logins.filter((one) => expiring(one).length > 0)
  if (logins.length === 0) return []
  const login = random.pick(logins)
  const timing = atTimeOrCall(random, profile.calls, login.atMs, profile.lengthMs)
  return [drawFault(random, expiring(login), timing)]
}

const interruptWrite =
  (kind: FaultKind): Aim =>
  ({ random, profile: { writes }, choices }) => {
    const found = ofKind(choices, kind)
    if (found.length === 0 || writes.length === 0) return []
    return [drawFault(random, found, atCall(random, writes))]
  }

/**
 * Kills an application at one of its writes. etcd applies that write, but the application never
 * sends its later calls, so its next process finds the work half done.
 */
const killWriter: Aim = ({ random, profile, choices }) => {
  const killing = onClient(choices, ({ kind, on }) => kind === 'kill' && on === 'app')
  const writes = profile.writes.filter((write) => killing(write).length > 0)
  if (writes.length === 0) return []
  const write = drawCall(random, writes)
  return [drawFault(random, killing(write), atCall(random, [write]))]
}

/**
 * Cuts off a client from just before one of its calls until the usual deadlines have passed, so that
 * the call fails without having reached etcd. A fault that waits for the call itself is too late for that.
 */
const loseRequest: Aim = ({ random, profile, choices, isRealTime }) => {
  const isolating = onClient(choices, ({ kind }) => kind === 'isolate')
  const calls = profile.calls.filter((call) => isolating(call).length > 0)
  if (calls.length === 0 || isRealTime) return []
  const call = drawCall(random, calls)
  const previous = findPreviousCall(profile.calls, call)
  const fromMs = Math.max(0, call.atMs - LEAD_MS)
  const timing =
    previous && previous.atMs >= fromMs ? toTiming(previous, 'response') : { atMs: fromMs }
  const durationMs = between(random, TIMEOUT_SCALE_MS / 2, TIMEOUT_SCALE_MS)
  return [drawFault(random, isolating(call), timing, durationMs)]
}

/**
 * Breaks a connection, and then resets the first stream that is opened afterwards, because recovery
 * code is the least tested code.
 */
const interruptRecovery: Aim = ({ random, profile, choices, afterMs, isRealTime }) => {
  const breaking = choices.filter(({ spec }) => spec.breaksConnections)
  const resets = ofKind(choices, 'reset-connections')
  if (resets.length === 0 || isRealTime) return []
  const timing = atTime(random, afterMs, profile.lengthMs)
  return [
    drawFault(random, breaking, timing),
    drawFault(random, resets, { ...timing, trigger: 'stream' }),
  ]
}

const AIMS: readonly Aim[] = [
  outlastLease,
  outlastTwoLeases,
  revokeLease,
  revokeLeaseOfWaiter,
  // Both are listed twice, because only some of a holder's calls rely on its lease.
  stallHolder,
  stallHolder,
  revokeLeaseBeforeWrite,
  revokeLeaseBeforeWrite,
  compactBehindWatcher,
  compactBeforePinnedRead,
  // Each aim at a read is listed twice, because the read may go to a member that is up to date.
  lagBehindReader,
  lagBehindReader,
  lagBehindStep,
  lagBehindStep,
  expireTokens,
  // The client does not know whether its write was applied.
  interruptWrite('drop-response'),
  // A client without a deadline waits forever.
  interruptWrite('half-open'),
  // `killWriter` is listed twice, because a kill leaves work half done only at some writes.
  killWriter,
  killWriter,
  loseRequest,
  interruptRecovery,
]
