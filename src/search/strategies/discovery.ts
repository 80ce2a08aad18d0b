// Applies the rule of dependencies.ts to the requests that members send to the discovery service. A
// fault waits for the events of its request, because the gap between two requests is one round trip.

import type { Random } from '../../base/random.ts'
import { ms, seconds } from '../../base/time.ts'
import { DISCOVERY_REQUESTS } from '../../etcd/shared/discovery-event.ts'
import type { DiscoveryRequest } from '../../harness/engine/discovery-requests.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import {
  createSteps,
  type FaultSpace,
  readTimes,
  type Start,
  selectPeriod,
  startSteps,
} from '../faults/space.ts'
import {
  between,
  drawRequest,
  type Rule,
  SINGLE_PERCENT,
  TIMEOUT_SCALE_MS,
} from './dependencies.ts'
import type { TimedFault } from './random.ts'

/**
 * At `request`, the request is on its way. At `commit`, the service has applied a write and not yet
 * responded; for a read, it equals `request`. Only a watch is still open `later`.
 */
type Moment = 'before' | 'request' | 'commit' | 'response' | 'later'

const RULES: Readonly<Record<string, Rule<Moment>>> = {
  link: {
    weight: 4,
    side: 'client',
    kinds: ['isolate', 'isolate', 'pause', 'reset-connections', 'hold'],
    moments: ['before', 'request', 'commit'],
  },
  response: {
    weight: 2,
    side: 'client',
    kinds: ['drop-response', 'delay-response'],
    moments: ['request'],
  },
  process: { weight: 2, side: 'client', kinds: ['kill', 'crash'], moments: ['commit', 'response'] },
  service: {
    weight: 5,
    side: 'server',
    kinds: ['crash', 'crash', 'kill', 'kill', 'stop', 'pause', 'slow-disk', 'discovery'],
    moments: ['before', 'request', 'commit', 'response'],
  },
  stream: {
    weight: 6,
    side: 'client',
    kinds: ['reset-connections', 'half-open', 'isolate', 'pause'],
    moments: ['later'],
  },
  history: { weight: 3, side: 'client', kinds: ['expire discovery-history'], moments: ['later'] },
}

/** A fault is armed this long before its request, which another seed may send sooner. */
const LEAD_US = seconds(2)
/** The time that a fault waits for a request which earlier faults have delayed. */
const MAX_WAIT_US = seconds(15)

/**
 * The percentage of the runs that get these faults. A delayed bootstrap makes the steps of a scenario
 * miss their cluster, so a subject that has more to do than to bootstrap gets fewer.
 */
const AIMED_PERCENT = { bootstrap: 70, other: 20 }

/** Draws faults for up to three requests to the discovery service, or none. */
export function drawDiscoveryFaults(
  space: FaultSpace,
  random: Random,
  subject: keyof typeof AIMED_PERCENT,
): readonly TimedFault[] {
  const { discoveryRequests: requests } = selectPeriod(space)
  if (requests.length === 0 || !random.chance(AIMED_PERCENT[subject])) return []
  // A write changes what the other members see, so writes get more than half of the faults.
  const writes = requests.filter(({ name }) => DISCOVERY_REQUESTS[name].operation === 'write')
  return random
    .pick([[writes], [requests], [writes, requests], [writes, requests, requests]])
    .flatMap((among) => (among.length > 0 ? drawRequest(random, among) : []))
    .flatMap((request) => breakDependency(space, random, request))
    .slice(0, space.options.max)
}

function breakDependency(space: FaultSpace, random: Random, request: DiscoveryRequest) {
  const { name, client, server, leader } = request
  const rules = Object.values(RULES).flatMap((rule) => {
    // A fault during the service's own bootstrap could break it permanently.
    if (rule.side === 'server' && leader === undefined) return []
    if (rule.moments.includes('later') && DISCOVERY_REQUESTS[name].operation !== 'watch') return []
    const specs = rule.kinds.flatMap(
      (kind) =>
        space.choices.find(({ spec }) => spec.kind === kind && spec.on !== 'app')?.spec ?? [],
    )
    return specs.length === 0 ? [] : [[rule.weight, { ...rule, specs }] as const]
  })
  if (rules.length === 0) return []
  const { side, specs, moments } = random.weighted(rules)
  const spec = random.pick(specs)
  // The loss of the server makes the client fail over, and that of the leader the service.
  const serviceHost =
    spec.on === 'discovery' ? DISCOVERY_HOST : random.pick([server, leader ?? server])
  const choice = { spec, host: side === 'client' ? client : serviceHost }
  const { maxDurationUs } = readTimes(space.options)
  const durationUs = Math.min(
    ms(between(random, TIMEOUT_SCALE_MS / 5, TIMEOUT_SCALE_MS)),
    maxDurationUs,
  )
  const steps = createSteps(space, choice, random.between(1, 100) / 100, durationUs)
  // Recovery is the least tested code, so some faults also meet the next attempt.
  return (random.chance(SINGLE_PERCENT) ? [0] : [0, 1]).map((skipped) => {
    const start = waitFor(space, random, request, skipped ? 'request' : random.pick(moments))
    const nth = (start.nth ?? 1) + skipped
    return { ...choice, at: start.at, steps: startSteps({ ...start, nth }, steps) }
  })
}

function waitFor(
  space: FaultSpace,
  random: Random,
  request: DiscoveryRequest,
  moment: Moment,
): Start {
  const { from, discoveryRequests: all, hasV3Discovery } = selectPeriod(space)
  const at = Math.max(from, ms(100) * Math.floor((request.at - LEAD_US) / ms(100)))
  const earlier = all
    .slice(0, all.indexOf(request))
    .filter((one) => one.client === request.client && one.at >= at)
  const leftUs = readTimes(space.options).withinUs - at
  const delayUs = moment === 'later' ? random.duration(ms(20), seconds(5)) : 0
  const afterUs = Math.max(0, Math.min(delayUs, leftUs - 1))
  const withinUs = Math.max(1, Math.min(MAX_WAIT_US, leftUs - afterUs))
  const on = (kind: string, one = request) => {
    const { length } = earlier.filter(({ name, at }) => name === one.name && at < one.at)
    const when = { kind, machine: one.client, purpose: one.name }
    return { at, afterUs, withinUs, when, nth: length + 1 }
  }
  if (moment === 'before') return earlier.length > 0 ? on('http.responded', earlier.at(-1)) : { at }
  const start = on(moment === 'response' ? 'http.responded' : 'http.requested')
  if (moment !== 'commit' || DISCOVERY_REQUESTS[request.name].operation !== 'write') return start
  const applied = {
    kind: hasV3Discovery ? 'kv.changed' : 'store.changed',
    machine: request.leader ?? request.server,
  }
  return { ...start, when: [start.when, applied] }
}
