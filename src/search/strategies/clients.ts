// Places faults at the requests of a test or a command, and turns them into steps. Most runs have
// faults that dependencies.ts has aimed, and some at random.

import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { ms } from '../../base/time.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { matchesRequest } from '../../sim/network/deliver.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import { EvenChoices } from '../clusters/even-choices.ts'
import type { Choice, FaultSpec } from '../faults/catalogue.ts'
import { type ClientCall, listCalls } from '../faults/profile.ts'
import { withoutQuery } from '../faults/requests.ts'
import {
  createSteps,
  type FaultSpace,
  readTimes,
  startSteps,
  toPresentHost,
} from '../faults/space.ts'
import type { FaultList } from '../shrink/faults.ts'
import {
  aim,
  between,
  canOutlast,
  drawRequest,
  EXPIRY_MARGIN_MS,
  type PlacedFault,
  REAL_TIME_SCALE_MS,
  TIMEOUT_SCALE_MS,
  type Timing,
} from './dependencies.ts'
import { drawDiscoveryFaults } from './discovery.ts'
import { type DrawnFault, keepQuorum, limitMemberChanges } from './keep-quorum.ts'
import { drawClusterFaults, drawPermanentFaults } from './random.ts'

/** Without a baseline, a fault waits for at most this many calls. */
const MAX_NTH = 8

/**
 * Draws the faults of one run of a test or a command. Their times count from its start.
 * @param turn Runs with consecutive numbers share the aims evenly. Default: they are independent.
 */
export function drawFaults(space: FaultSpace, random: Random, turn?: string): FaultList {
  const { cluster, profile, isRealTime, options } = space
  const turns = turn === undefined ? random : new EvenChoices(turn)
  // Without applications, a test is also about what the cluster does between the requests.
  const clusterWeight = profile.requests.length > 0 ? 5 : 3
  const place = turns.weighted([
    [profile.requests.length > 0 ? 7 : 0, 'aimed'],
    [1, 'random'],
    [cluster === undefined ? 0 : listCalls(profile).length > 0 ? 1 : clusterWeight, 'cluster'],
  ] as const)
  const permanent = cluster === undefined ? [] : drawPermanentFaults(space, random)
  const { maxDuration = `${REAL_TIME_SCALE_MS}ms` } = options
  const limited = isRealTime ? { ...space, options: { ...options, maxDuration } } : space
  const mayAim = cluster !== undefined && permanent.length === 0
  const subject = profile.requests.length > 0 ? 'other' : 'bootstrap'
  const placed = mayAim ? drawDiscoveryFaults(limited, random, subject) : permanent
  return placed.length === 0 && place !== 'cluster'
    ? drawClientFaults(limitProfile(space), random, place === 'aimed' ? turns : undefined)
    : drawClusterFaults(limited, random, placed)
}

function drawClientFaults(space: FaultSpace, random: Random, turns?: EvenChoices | Random) {
  const { options } = space
  const { max = 3 } = options
  const placed = turns ? [...aim(space, random, turns)] : []
  // Long lists find more bugs, but a further fault can mask the first, as by restarting its client.
  const count = random.between(placed.length > 0 ? 1 : Math.ceil(max / 2), max)
  while (placed.length < count)
    placed.push(
      ...(turns && random.chance(50) ? aim(space, random, random) : [drawUnaimed(space, random)]),
    )
  const drawn = limitMemberChanges(placed.slice(0, max)).map((one) => {
    const isOnMember = ['network', 'machine', 'etcd', 'resolver'].includes(one.spec.on)
    const fault = isOnMember ? { ...one, host: toPresentHost(space, one.host, ms(one.atMs)) } : one
    // A fault that waits for a call could overlap any other, so `keepQuorum` would drop those.
    const needsTime = options.keepQuorum && !fault.spec.keepsQuorum
    const timed = needsTime ? { ...fault, trigger: undefined } : fault
    return { ...fault, steps: toSteps(space, timed, random.between(1, 1000) / 1000) }
  })
  return keepQuorum(space, drawn).map(({ steps }) => steps)
}

/**
 * Returns a host's share of a kind's weight, in thousandths. Half goes to the application hosts and
 * half to the others, if the kind applies to both groups.
 */
function weigh(
  { choices, options: { appHosts = [] } }: FaultSpace,
  { host, spec }: Choice,
): number {
  const all = choices.filter((other) => other.spec === spec)
  const group = all.filter((other) => appHosts.includes(other.host) === appHosts.includes(host))
  return Math.ceil((1000 * spec.weight) / (group.length === all.length ? 1 : 2) / group.length)
}

/** Limits the profile to the period in which the options let a fault start. */
function limitProfile(space: FaultSpace): FaultSpace {
  const lengthMs = readTimes(space.options).withinUs / 1000
  const requests = space.profile.requests.filter(({ atMs }) => atMs <= lengthMs)
  return lengthMs < Infinity
    ? { ...space, profile: { ...space.profile, lengthMs, requests } }
    : space
}

const listTtls = (space: FaultSpace): readonly number[] =>
  [...new Set(space.profile.requests.map(({ ttlMs }) => ttlMs))].filter((ttlMs) =>
    canOutlast(space, ttlMs),
  )

function drawUnaimed(space: FaultSpace, random: Random): PlacedFault {
  const { lengthMs, requests } = space.profile
  const { afterUs, maxDurationUs } = readTimes(space.options)
  const choice = random.weighted(space.choices.map((one) => [weigh(space, one), one] as const))
  // If the test or a TTL is long, half of the durations are scaled to that length.
  const scales = [lengthMs / 2, ...listTtls(space).map((ttlMs) => 2 * ttlMs)]
  const longMs = Math.max(TIMEOUT_SCALE_MS, ...scales)
  const scaleMs = space.isRealTime ? REAL_TIME_SCALE_MS : random.pick([TIMEOUT_SCALE_MS, longMs])
  const durationMs = between(random, 1, maxDurationUs < Infinity ? maxDurationUs / 1000 : scaleMs)
  // Many faults start early, when a cluster bootstraps and most clients set themselves up.
  const atMs =
    afterUs / 1000 + between(random, 0, (lengthMs - afterUs / 1000) / random.pick([1, 6]))
  const fault = { ...choice, atMs, durationMs, side: sideOf(choice.spec) }
  if (random.chance(67)) return fault
  const trigger = random.pick(['request', 'response'] as const)
  if (requests.length === 0) return { ...fault, trigger, skipped: random.between(0, MAX_NTH - 1) }
  const request = drawRequest(random, requests)
  return { ...fault, trigger, request, atMs: request.atMs }
}

/** Returns the faults that `everyStep` injects at the last of the calls. */
export function listFaultsAtCall(
  space: FaultSpace,
  calls: readonly ClientCall[],
): readonly DrawnFault[] {
  const call = calls.at(-1)
  const { maxDurationUs } = readTimes(space.options)
  const outlastingMs = Math.max(TIMEOUT_SCALE_MS, Math.max(...listTtls(space)) + EXPIRY_MARGIN_MS)
  const durationUs = maxDurationUs < Infinity ? maxDurationUs : ms(outlastingMs)
  return space.specs.flatMap((spec) => {
    if (call === undefined || spec.atCall === undefined) return []
    const choice = { spec, host: EVENT_HOSTS[sideOf(spec)] }
    const start = { at: 0, when: { kind: spec.atCall }, nth: calls.length }
    const steps =
      spec.kind === 'drop-response'
        ? [{ at: '0s', 'drop-response': selectResponse(call, calls) }]
        : startSteps(start, createSteps(space, choice, 0.5, durationUs))
    return keepQuorum(space, [{ ...choice, steps }])
  })
}

/** Returns the value of a `drop-response` step that selects the last of the calls. */
function selectResponse({ caller: from, path: target }: ClientCall, calls: readonly ClientCall[]) {
  const path = withoutQuery(target)
  const matching = calls.filter((call) => call.caller === from && matchesRequest(call, { path }))
  return { from, path, nth: matching.length }
}

/** Returns which side of the triggering call is the target of a fault. */
const sideOf = ({ on }: FaultSpec): 'server' | 'client' => (on === 'etcd' ? 'server' : 'client')

const EVENT_HOSTS = { client: EVENT_MACHINE, server: EVENT_PEER }

/** Returns the target of a fault as a side of the triggering request, if its event shows that. */
function toTarget({ cluster, isRealTime }: FaultSpace, fault: PlacedFault): string {
  const { spec, host, side, trigger, request } = fault
  // The server of a call may be an application, whose host must not become a member. The step that
  // restarts etcd on a bare machine has to name that machine.
  const needsName =
    !['network', 'machine', 'etcd', 'app', 'caller'].includes(spec.on) ||
    spec.kind === 'replace-member' ||
    (spec.stopsEtcd && cluster?.bareMachines.includes(host))
  if (needsName || isRealTime || !side || !trigger) return host
  if (!request?.step) return EVENT_HOSTS[side]
  return host === request.client && Array.isArray(request.step.machine) ? EVENT_MACHINE : host
}

function toSteps(space: FaultSpace, fault: PlacedFault, strength: number): readonly Step[] {
  const { spec, trigger, request, skipped = 0, delayMs = 0 } = fault
  const { afterUs: from, withinUs: until, maxDurationUs } = readTimes(space.options)
  const host = toTarget(space, fault)
  const durationUs = Math.min(ms(fault.durationMs), maxDurationUs)
  const by = formatDuration(durationUs)
  // A defragmentation waits for a file of its own, and not for an fsync.
  const steps: readonly Step[] =
    spec.kind === 'slow-disk' && /defrag/i.test(request?.name ?? '')
      ? [{ 'slow-disk': { machine: host, file: 'defrag', by }, duration: by }]
      : createSteps(space, { spec, host }, strength, durationUs)
  const at = trigger && request ? from : Math.max(from, ms(fault.atMs))
  const start = { at, afterUs: ms(delayMs) }
  if (trigger === undefined) return startSteps(start, steps)
  const toKey = (one = request) => JSON.stringify(one?.step ?? [one?.client, one?.path])
  const { requests } = space.profile
  const earlier = requests.slice(0, request ? requests.indexOf(request) : 0)
  const nth =
    1 + skipped + earlier.filter((one) => ms(one.atMs) >= at && toKey(one) === toKey()).length
  // `drop-response` selects the nth call by itself. With `when`, the fault would start only after
  // that call, too late to drop its response.
  if (spec.kind === 'drop-response' && !request?.step) {
    const which = { ...(request?.path && { path: request.path }), ...(nth > 1 && { nth }) }
    return startSteps(start, [
      { 'drop-response': { from: request?.client ?? fault.host, ...which } },
    ])
  }
  const limit = until < Infinity && { withinUs: Math.max(1, until - at) }
  return startSteps({ ...start, ...limit, when: toPattern(fault, space.isRealTime), nth }, steps)
}

function toPattern({ trigger, request }: Timing, isRealTime: boolean) {
  if (request?.step) return request.step
  const ofApp = trigger === 'request' ? 'app.requested' : 'app.responded'
  return {
    kind: isRealTime ? 'client.requested' : ofApp,
    ...(request && { machine: request.client }),
    // The path in the event includes the query.
    ...(request?.path && { [isRealTime ? 'url' : 'path']: { contains: request.path } }),
  }
}
