// Places random faults at the events of the cluster. clients.ts does the same for the requests
// of a test.

import type { Random } from '../../base/random.ts'
import { type Micros, minutes, ms, seconds } from '../../base/time.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import type { FaultSpec } from '../faults/catalogue.ts'
import type { InjectionPoint } from '../faults/cluster-profile.ts'
import {
  createSteps,
  endOfSteps,
  type FaultSpace,
  hasV3,
  mayReviveMachine,
  type Start,
  selectPeriod,
  startSteps,
  toPresentHost,
} from '../faults/space.ts'
import type { FaultList } from '../shrink/faults.ts'
import { drawDiskStep } from './disk-steps.ts'
import { affectMinority, type DrawnFault, keepQuorum, limitMemberChanges } from './keep-quorum.ts'

export type TimedFault = DrawnFault & { readonly at: Micros }

type Period = ReturnType<typeof selectPeriod>

/** Events that a baseline rarely has, but that an earlier fault can cause. */
const REACTIONS = [
  'raft.became-candidate',
  'raft.voted',
  'raft.became-leader',
  'raft.truncated',
  'raft.snapshot-sent',
]

/** Long enough for etcd 0.4 to give up joining, and for discovery to back off several times. */
const LONG_FAULT_US = seconds(24)
/** The percentage of the faults that last so long, if the cluster uses discovery. */
const LONG_PERCENT = 50
/** The percentage of the kills and crashes that wait for a disk step. */
const AT_DISK_STEP_PERCENT = 50

/**
 * Draws the faults of one run. Each run uses only a few kinds.
 *
 * Source: Groce et al., "Swarm Testing": runs that omit some features find more bugs than runs that
 * use all of them.
 *
 * @param placed Faults from `drawPermanentFaults`, `drawLag` or `drawDiscoveryFaults`, which count towards the maximum.
 */
export function drawClusterFaults(
  space: FaultSpace,
  random: Random,
  placed: readonly TimedFault[] = [],
): FaultList {
  const { max = 3 } = space.options
  // If a member lags, the other faults start during the lag, so that they meet its outdated state.
  const lag = placed.find(({ spec }) => spec.causesLag)
  const period = lag ? selectPeriod(space, lag.at, endOfSteps(lag.steps)) : selectPeriod(space)
  const specs = [...new Set(space.choices.flatMap(({ spec }) => (spec.causesLag ? [] : spec)))]
  const basic = specs.filter(({ atStep }) => atStep !== undefined)
  const mix = [
    ...random.shuffle(basic).slice(0, 2),
    ...random.shuffle(specs).slice(0, random.between(1, 2)),
  ]
  const groups = groupPoints(period.points)
  const faults = [...placed]
  for (
    let count = random.between(lag ? Math.min(2, max) : 1, max);
    count > placed.length;
    count -= 1
  ) {
    const spec = random.pick(mix)
    const start = drawStart(random, period, groups, faults.at(-1)?.at)
    const isLong = period.hasDiscovery && random.chance(LONG_PERCENT)
    const [minUs, maxUs] = isLong
      ? [seconds(2), LONG_FAULT_US]
      : [period.electionUs / (spec.stopsEtcd ? 8 : 2), 12 * period.electionUs]
    const durationUs = Math.min(random.duration(minUs, maxUs), period.maxDurationUs)
    const host = toPresentHost(space, drawHost(random, space, spec, start, lag), start.at)
    const strength = random.between(1, 100) / 100
    const canHalt = spec.atDiskStep !== undefined && period.diskSteps.length > 0
    const target =
      canHalt && random.chance(AT_DISK_STEP_PERCENT)
        ? drawDiskStep(random, period)
        : { host, start }
    const choice = { spec, host: target.host }
    const steps = startSteps(target.start, createSteps(space, choice, strength, durationUs))
    faults.push({ ...choice, steps, at: target.start.at })
  }
  const sorted = limitMemberChanges(faults).sort((a, b) => a.at - b.at)
  return keepQuorum(space, sorted).map(({ steps }) => steps)
}

/** The percentage of the runs without permanent faults in which a member lags. */
const LAG_PERCENT = 40

/** The longest time for which a member lags, in election timeouts. It spans several commands of an operator. */
const MAX_LAG_ELECTIONS = 192

/** The alias of a leader that lags, by which later faults find it after an election. */
const SLOW_LEADER = 'slow-leader'

/** Draws a fault that keeps one member behind for a long part of the run. Most runs have none. */
export function drawLag(space: FaultSpace, random: Random): readonly TimedFault[] {
  const choices = space.choices.filter(({ spec }) => spec.causesLag)
  if (choices.length === 0 || !random.chance(LAG_PERCENT)) return []
  const { from, until, points, electionUs, maxDurationUs, firstLeaderAt } = selectPeriod(space)
  const { spec, host: machine } = random.pick(choices)
  // The lag starts while the cluster is busy, and has most of its work ahead.
  const point = points[random.between(0, Math.floor(points.length / 2))]?.at ?? from
  const busyAt = Math.max(from, point - (point % ms(1)))
  const longestUs = Math.min(MAX_LAG_ELECTIONS * electionUs, until - busyAt)
  const durationUs = Math.min(random.duration(longestUs / 2, longestUs), maxDurationUs)
  const ledFrom = ms(Math.floor(firstLeaderAt / ms(1)) + 1)
  const slowsLeader = random.chance(30) && ledFrom <= until
  const at = slowsLeader ? Math.max(busyAt, ledFrom) : busyAt
  const host = slowsLeader ? 'leader' : toPresentHost(space, machine, at)
  const [first, ...others] = createSteps(
    space,
    { spec, host },
    random.between(1, 100) / 100,
    durationUs,
  )
  const fault = {
    spec,
    host,
    at,
    steps: startSteps({ at }, [
      { ...first, ...(host === 'leader' && { as: SLOW_LEADER }) },
      ...others,
    ]),
  }
  return keepQuorum(space, [fault])
}

/** The percentage of the runs that get faults that never end, if the options and the cluster allow them. */
const PERMANENT_PERCENT = 40

/** Draws the faults of a run that never end. Most runs have none. */
export function drawPermanentFaults(space: FaultSpace, random: Random): readonly TimedFault[] {
  const { permanent = false, max = Infinity } = space.options
  if (!permanent || !random.chance(PERMANENT_PERCENT)) return []
  // A member that is cut off campaigns all the time, which would make a long scenario slow.
  const whole = selectPeriod(space)
  const from = Math.max(whole.from, whole.until - minutes(5))
  const period = { ...whole, from, points: whole.points.filter(({ at }) => at >= from) }
  const voters = period.configurations.at(-1)?.voters ?? []
  const mayLast = ({ canLast }: FaultSpec) => canLast === true || (canLast && hasV3(space))
  const choices = space.choices.filter(({ spec, host }) => mayLast(spec) && voters.includes(host))
  const groups = groupPoints(period.points)
  const faults: TimedFault[] = []
  for (let count = choices.length > 0 ? random.between(1, 2) : 0; count > 0; count -= 1) {
    const { spec, host: machine } = random.pick(choices)
    // A late fault meets the cluster in the state in which the other faults have left it.
    const start: Start = random.chance(30)
      ? { at: period.until }
      : drawStart(random, period, groups, undefined)
    const host = start.when === undefined && random.chance(40) ? 'leader' : machine
    const steps = createSteps(space, { spec, host }, random.between(1, 100) / 100, Infinity)
    const fault = { spec, host, steps: startSteps(start, steps), at: start.at }
    if (faults.length < max && affectMinority(space, [...faults, fault])) faults.push(fault)
  }
  return faults
}

/** Groups points by their kind of event, so that a rare kind can get as many faults as a frequent one. */
function groupPoints(points: readonly InjectionPoint[]): readonly (readonly InjectionPoint[])[] {
  const groups = new Map<string, InjectionPoint[]>()
  for (const point of points) {
    const key = `${point.pattern.kind} ${point.pattern.command}`
    const group = groups.get(key) ?? []
    group.push(point)
    groups.set(key, group)
  }
  return [...groups.values()]
}

/** The percentage of the faults that start with a request or shortly before it, if the user's steps send any. */
const AT_REQUEST_PERCENT = 50

/**
 * Most faults wait for an event instead of a time. They then still hit it after an earlier fault,
 * another seed or shrinking has shifted it.
 */
function drawStart(
  random: Random,
  period: Period,
  groups: readonly (readonly InjectionPoint[])[],
  previousAt: Micros | undefined,
): Start {
  const { from, until, electionUs, hasDiscovery, machines, requests } = period
  // The events of a request come too late for a fault that is to keep it from being served. What a
  // test observes at its end is a target too.
  const targets = requests.filter(({ at }) => at >= from && at <= until)
  if (targets.length > 0 && random.chance(AT_REQUEST_PERCENT)) {
    // A test that waits for a healthy cluster before its request outlasts a fault that starts earlier.
    if (random.chance(50)) return waitForRequest(period, targets, random.pick(targets))
    const at =
      random.pick([...targets.map(({ at }) => at), until]) - random.duration(ms(1), electionUs)
    return { at: Math.max(from, at - (at % ms(1))) }
  }
  if (groups.length === 0 || random.chance(30))
    return { at: from + ms(random.between(0, Math.floor((until - from) / 1000))) }
  const wait = (at: Micros, pattern: InjectionPoint['pattern']): Start => {
    const withinUs = Math.max(1, Math.min(4 * electionUs, until - at))
    const delayUs = random.chance(65) ? 0 : random.duration(ms(1), 2 * electionUs)
    // The discovery service's own etcd emits the same events, and any client those of HTTP.
    const needsFilter = hasDiscovery || pattern.kind.startsWith('http.')
    const when = { ...pattern, ...(needsFilter && { machine: [...machines] }) }
    return { at, when, withinUs, afterUs: Math.max(0, Math.min(delayUs, until - at - withinUs)) }
  }
  if (previousAt !== undefined && random.chance(20))
    return wait(previousAt, { kind: random.pick(REACTIONS) })
  const group = random.pick(groups)
  const point = random.pick(group)
  const at = Math.max(from, point.at - (point.at % ms(100)))
  const nth = group.filter((other) => other.at >= at && other.at < point.at).length + 1
  return { ...wait(at, point.pattern), nth }
}

/** Starts a fault while a request is on its way. */
function waitForRequest(
  { from, until, electionUs }: Period,
  requests: readonly InjectionPoint[],
  request: InjectionPoint,
): Start {
  // The fault is armed early, because a run with another seed may send the request sooner.
  const at = Math.max(from, ms(Math.floor((request.at - electionUs / 2) / ms(1))))
  const { length: nth } = requests
    .slice(0, requests.indexOf(request) + 1)
    .filter((one) => one.at >= at && one.pattern['action.kind'] === request.pattern['action.kind'])
  const withinUs = Math.max(1, Math.min(4 * electionUs, until - at))
  return { at, when: request.pattern, nth, withinUs }
}

function drawHost(
  random: Random,
  space: FaultSpace,
  spec: FaultSpec,
  { when }: Start,
  lag: TimedFault | undefined,
): string {
  const { choices, cluster } = space
  const { host } = random.pick(choices.filter((choice) => choice.spec === spec))
  // The step that restarts etcd on a bare machine has to name that machine.
  const needsName =
    spec.isIrreversible ||
    (spec.stopsEtcd && cluster?.bareMachines.length !== 0) ||
    mayReviveMachine(space, spec.kind, EVENT_MACHINE)
  if (needsName || !['network', 'machine', 'etcd', 'registrant', 'resolver'].includes(spec.on))
    return host
  if (lag !== undefined && random.chance(50)) return lag.host === 'leader' ? SLOW_LEADER : lag.host
  const hasMachine = when !== undefined && !('action.kind' in when)
  if (hasMachine && random.chance(80)) return EVENT_MACHINE
  return random.pick([host, host, host, 'leader', 'leader', 'follower'])
}
