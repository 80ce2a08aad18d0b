// Aims faults by one rule: take a request of the baseline, and break or slow something that it
// depends on, before or during the request. Faults that are drawn independently rarely do that,
// because the cluster hides most of them from a single request.

import type { Random } from '../../base/random.ts'
import type { EvenChoices } from '../clusters/even-choices.ts'
import type { Choice, FaultKind, FaultSpec } from '../faults/catalogue.ts'
import type { Clients, Dependency, ProfiledRequest } from '../faults/profile.ts'
import type { FaultSpace } from '../faults/space.ts'

export interface Timing {
  readonly atMs: number
  /** The event that the fault waits for: that of `request`, or else of any call from `atMs` on. */
  readonly trigger?: 'request' | 'response' | undefined
  readonly request?: ProfiledRequest
  /** The number of further such events that the fault waits for. Default: 0. */
  readonly skipped?: number
  /** A delay after the time or the event. Default: 0. */
  readonly delayMs?: number
}

export interface PlacedFault extends Choice, Timing {
  readonly durationMs: number
  /** The side of the triggering request that replaces `host`, since it can differ between runs. */
  readonly side?: 'client' | 'server' | undefined
}

/** `later` is any time after the request, and `last-write` precedes the latest write before it. */
type Moment = 'last-write' | 'before' | 'request' | 'response' | 'later'

/** How a dependency is broken. A kind or a moment that is listed twice is drawn twice as often. */
export interface Rule<When = Moment> {
  readonly weight: number
  /** The end of the request at which the fault is injected. */
  readonly side: 'client' | 'server'
  readonly kinds: readonly FaultKind[]
  readonly moments: readonly When[]
}

const RULES: Readonly<Record<Dependency, Rule>> = {
  link: {
    weight: 4,
    side: 'client',
    kinds: ['isolate', 'isolate', 'pause', 'half-open'],
    moments: ['before', 'before', 'request'],
  },
  response: {
    weight: 3,
    side: 'client',
    kinds: ['drop-response', 'drop-response', 'reset-connections'],
    moments: ['request'],
  },
  process: { weight: 3, side: 'client', kinds: ['kill'], moments: ['request', 'response'] },
  member: {
    weight: 3,
    side: 'server',
    kinds: ['partition', 'crash', 'pause'],
    moments: ['before', 'request', 'request'],
  },
  files: { weight: 2, side: 'server', kinds: ['slow-disk'], moments: ['request'] },
  replication: { weight: 3, side: 'server', kinds: ['partition'], moments: ['last-write'] },
  lease: {
    weight: 4,
    side: 'client',
    kinds: ['pause', 'pause', 'isolate', 'expire lease-of'],
    moments: ['response'],
  },
  renewal: {
    weight: 4,
    side: 'client',
    kinds: ['pause', 'isolate', 'partition-oneway', 'expire lease-of'],
    moments: ['later'],
  },
  revision: { weight: 3, side: 'client', kinds: ['expire history'], moments: ['before'] },
  history: { weight: 2, side: 'client', kinds: ['expire history'], moments: ['later'] },
  stream: {
    weight: 3,
    side: 'client',
    kinds: ['reset-connections', 'reset-connections', 'half-open'],
    moments: ['later'],
  },
  token: { weight: 2, side: 'client', kinds: ['expire auth-tokens'], moments: ['later'] },
}

/** Long enough for an election, etcd's request timeout of 7 s and the usual deadlines of clients. */
export const TIMEOUT_SCALE_MS = 20_000
/** In real time, a fault lasts just long enough for an election. */
export const REAL_TIME_SCALE_MS = 3000
/** The longest TTL that a fault outlasts, unless the test is longer. This limits the CPU time. */
const MAX_OUTLASTED_TTL_MS = 300_000
/** The time that etcd takes beyond the TTL to revoke a lease, including an election. */
export const EXPIRY_MARGIN_MS = 3000
/** How long before a request a fault starts. The time of the request varies with the seed. */
export const LEAD_MS = 200
/** The percentage of the faults that leave the next attempt alone, and that of those on a stream. */
export const SINGLE_PERCENT = 60
const SINGLE_STREAM_PERCENT = 25
/** The percentage of the faults of a member that hit the request's own server. */
const OWN_SERVER_PERCENT = 75

export const between = (random: Random, min: number, max: number): number =>
  random.between(Math.floor(min), Math.floor(Math.max(min, max)))

export const canOutlast = ({ profile, isRealTime }: Clients, ttlMs: number): boolean =>
  ttlMs <= (isRealTime ? REAL_TIME_SCALE_MS : Math.max(MAX_OUTLASTED_TTL_MS, profile.lengthMs))

const isOnLease = (dependency: Dependency) => dependency === 'lease' || dependency === 'renewal'

/** Returns the allowed faults that break a dependency of a request. */
function listBreaking(space: FaultSpace, dependency: Dependency, request: ProfiledRequest) {
  const { side, kinds } = RULES[dependency]
  const suits = ({ host, spec: { on } }: Choice) => {
    if (on === 'leased-prefix') return true
    if (isOnLease(dependency) && !canOutlast(space, request.ttlMs)) return false
    if (side === 'server' || dependency === 'revision') return on === 'etcd' || on === 'machine'
    if (on === 'network' || on === 'caller') return true
    return ['app', 'watcher', 'user'].includes(on) && host === request.client && !request.step
  }
  return kinds.flatMap(
    (kind) => space.choices.find((one) => one.spec.kind === kind && suits(one))?.spec ?? [],
  )
}

/**
 * Draws the faults for one dependency, or none if no allowed fault breaks any.
 * @param turns Chooses the dependency, the kind of request and the kind of fault.
 */
export function aim(
  space: FaultSpace,
  random: Random,
  turns: EvenChoices | Random,
): readonly PlacedFault[] {
  const candidates = (Object.keys(RULES) as Dependency[]).flatMap((dependency) => {
    const requests = space.profile.requests.filter(
      (one) => one.uses.includes(dependency) && listBreaking(space, dependency, one).length > 0,
    )
    return requests.length === 0
      ? []
      : [[RULES[dependency].weight, { dependency, requests }] as const]
  })
  if (candidates.length === 0) return []
  const { dependency, requests } = turns.weighted(candidates)
  const draw = (source: typeof turns) => {
    const request = drawRequest(random, requests, source)
    const spec = source.pick(listBreaking(space, dependency, request))
    return { request, faults: breakDependency(space, random, dependency, request, spec) }
  }
  const { request, faults } = draw(turns)
  if (random.chance(dependency === 'stream' ? SINGLE_STREAM_PERCENT : SINGLE_PERCENT)) return faults
  // Recovery is the least tested code, so the fault also meets the next holder or the next attempt.
  if (isOnLease(dependency)) return [...faults, ...draw(random).faults]
  const trigger = dependency === 'stream' ? 'response' : 'request'
  return [
    ...faults,
    ...faults.map((one): PlacedFault => ({ ...one, request, trigger, skipped: 1 })),
  ]
}

/** Draws a kind of request and a client first, so that frequent requests do not crowd out rare ones. */
export function drawRequest<Request extends Pick<ProfiledRequest, 'name' | 'client'>>(
  random: Random,
  requests: readonly Request[],
  turns: EvenChoices | Random = random,
): Request {
  const name = turns.pick([...new Set(requests.map((one) => one.name))])
  const named = requests.filter((one) => one.name === name)
  const client = random.pick([...new Set(named.map((one) => one.client))])
  const own = named.filter((one) => one.client === client)
  // A test that stops the faults at a fixed time cuts short those that start late.
  return random.pick(own.slice(0, Math.ceil(own.length / random.pick([1, 1, 4]))))
}

function breakDependency(
  space: FaultSpace,
  random: Random,
  dependency: Dependency,
  request: ProfiledRequest,
  spec: FaultSpec,
): readonly PlacedFault[] {
  const { profile, isRealTime, machines } = space
  const { client, server, ttlMs } = request
  const { side, moments } = RULES[dependency]
  const timing = drawTiming(space, random, request, random.pick(moments))
  const scaleMs = isRealTime ? REAL_TIME_SCALE_MS : TIMEOUT_SCALE_MS
  let durationMs = between(random, 0.4 * scaleMs, scaleMs)
  // The partition itself delays the client, by an election or by a write to the separated member.
  if (dependency === 'replication') durationMs += scaleMs + Math.max(0, request.atMs - timing.atMs)
  if (isOnLease(dependency)) durationMs = between(random, ttlMs, 1.5 * ttlMs) + EXPIRY_MARGIN_MS
  if (spec.kind === 'expire history') {
    // A watch can still resume at the compacted revision, so a client has to miss at least two.
    const later = profile.revisionsMs.filter((at) => at > timing.atMs && at < profile.lengthMs)
    const missedMs = later.slice(0, random.between(2, 5)).at(-1) ?? timing.atMs
    durationMs = missedMs - timing.atMs + random.between(100, 1000)
  }
  const fault = { ...timing, spec, durationMs, host: client }
  if (side === 'server') {
    // A member needs its peers, and a client can choose another endpoint in each run.
    const isServer =
      server !== undefined && machines.includes(server) && random.chance(OWN_SERVER_PERCENT)
    return [{ ...fault, ...(isServer ? { host: server, side } : { host: random.pick(machines) }) }]
  }
  if (spec.on !== 'leased-prefix' && dependency !== 'revision') return [{ ...fault, side }]
  // A lease or a revision expires at once, and the client is held back so that it acts on it too late.
  const delayMs = dependency === 'revision' ? durationMs : 0
  const { host } = random.pick(space.choices.filter((one) => one.spec === spec))
  const stalls = listBreaking(space, 'lease', { ...request, ttlMs: 0 })
    .filter(({ isInstant }) => !isInstant && dependency !== 'renewal')
    .map((stall) => ({ ...fault, spec: stall, durationMs: delayMs + random.between(500, 2000) }))
  return [{ ...fault, host, delayMs }, ...stalls.slice(0, 1)]
}

function drawTiming(
  { profile: { requests, revisionsMs, lengthMs } }: FaultSpace,
  random: Random,
  request: ProfiledRequest,
  moment: Moment,
): Timing {
  const { atMs, client, step, uses } = request
  const earlier = requests.slice(0, requests.indexOf(request))
  const laterMs = between(random, atMs, atMs + (lengthMs - atMs) / random.pick([1, 1, 4]))
  if (moment === 'later') return { atMs: laterMs }
  if (moment === 'last-write') {
    const readMs = uses.includes('stream') ? laterMs : atMs
    const writeMs = earlier.findLast((one) => one.uses.includes('files'))?.atMs ?? 0
    const changeMs = Math.max(writeMs, revisionsMs.findLast((at) => at <= readMs) ?? 0)
    return { atMs: between(random, random.pick([0, Math.max(0, changeMs - 1000)]), changeMs) }
  }
  // The event of a step precedes its request, whereas that of a call marks its arrival.
  if (step || moment !== 'before')
    return { atMs, request, trigger: moment === 'response' ? moment : 'request' }
  const previous = earlier.findLast((one) => one.client === client && !one.step)
  return previous && (previous.atMs >= atMs - LEAD_MS || uses.includes('revision'))
    ? { atMs: previous.atMs, request: previous, trigger: 'response' }
    : { atMs: Math.max(0, atMs - LEAD_MS) }
}
