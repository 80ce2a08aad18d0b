// A search for failures that need a fault within one round trip of a rare event.
//
// A run without faults, the trunk, shows when and where each kind of Raft message and event occurs.
// The search forks the trunk at some of those points, and injects a fault into each fork, or
// branch. A branch ends soon after its fault and has no audit, so it costs far less than a run.

import type { Violation } from '../../analysis/invariants/invariant.ts'
import type { Random } from '../../base/random.ts'
import { type Micros, ms, type SimTime } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import type { ScheduledStep } from '../../world/config.ts'
import { recordsOf } from '../run/run-view.ts'
import type { Simulation } from '../run/simulation.ts'
import { type Cluster, ipOf } from './cluster.ts'
import { delayBy, endOf, losePower, onEvent } from './faults.ts'
import { callGateway } from './sequences.ts'

const BRANCHES = 24

/** The key that the probes write and read, in base64. */
const KEY = btoa('k/a')

/** The length of the trunk, and the maximum length of a branch, in election timeouts. */
export const TRUNK_ELECTIONS = 10
export const MAX_BRANCH_ELECTIONS = 12

/** The steps that a branch adds to the trunk, and the time at which the branch ends. */
export interface Branch {
  readonly steps: readonly ScheduledStep[]
  readonly endsAt: SimTime
  /** The violations in the fork, if it failed. */
  readonly violations?: readonly Violation[]
}

/** A time at which the trunk can be forked: a Raft message or event occurs on the machine. */
interface BranchPoint {
  readonly at: SimTime
  readonly machine: string
}

/**
 * Returns the first branch that fails. If none does, returns the first of those that show the most
 * known upstream bugs. A fork keeps its seed, so the steps reproduce the branch from time 0.
 *
 * @param trunk A simulation at time 0, whose clients start when the cluster has formed.
 */
export function searchBranches(random: Random, cluster: Cluster, trunk: Simulation): Branch {
  trunk.runUntil(cluster.formedAt)
  const preview = trunk.fork()
  const kinds = listBranchPoints(preview, cluster.formedAt + TRUNK_ELECTIONS * cluster.electionUs)
  let best = { branch: { steps: [], endsAt: preview.now } as Branch, score: -1 }
  if (kinds.length === 0 || scoreRun(preview) === FAILED)
    return { ...best.branch, violations: preview.violations() }
  // Pick a kind first, so that a rare kind gets as many faults as heartbeats do.
  const points = Array.from({ length: BRANCHES }, () => random.pick(random.pick(kinds)))
  for (const point of points.sort((a, b) => a.at - b.at)) {
    trunk.runUntil(point.at)
    const branch = drawBranch(random, cluster, point)
    const fork = trunk.fork()
    for (const { at, action } of branch.steps) fork.schedule(at, action)
    fork.runUntil(branch.endsAt)
    const score = scoreRun(fork)
    if (score === FAILED) return { ...branch, violations: fork.violations() }
    if (score > best.score) best = { branch, score }
  }
  return best.branch
}

/** Runs a simulation until a time, and returns its branch points, grouped by kind of message or event. */
function listBranchPoints(run: Simulation, until: SimTime): readonly (readonly BranchPoint[])[] {
  const kinds = new Map<string, BranchPoint[]>()
  const add = (kind: string, point: BranchPoint) =>
    kinds.set(kind, [...(kinds.get(kind) ?? []), point])
  run.observeRaft()
  run.on('*', ({ t, machine, event: { kind } }) => {
    if (machine !== null && /^(raft|member|membership)\./.test(kind)) add(kind, { at: t, machine })
  })
  run.runUntil(until)
  for (const { name, arrivesAt, to } of run.raftHistory?.messages ?? [])
    add(name, { at: arrivesAt, machine: to })
  return [...kinds.values()]
}

const FAILED = Number.POSITIVE_INFINITY

/** Returns `FAILED` after a panic or an unexplained violation, or else counts known upstream bugs. */
function scoreRun(run: Simulation): number {
  const found = [...run.violations(), ...run.checks.exemptions]
  const hasPanicked = recordsOf(run, 'process.exited').some(({ event }) => event.code === 2)
  if (hasPanicked || found.some(({ knownBug }) => knownBug === undefined)) return FAILED
  return new Set(found.map(({ invariant, knownBug }) => `${invariant} ${knownBug}`)).size
}

function drawBranch(random: Random, cluster: Cluster, point: BranchPoint): Branch {
  const { electionUs, network } = cluster
  const machines = [...cluster.members, ...cluster.spares]
  const roundTripUs = 2 * network.latency.to
  const replayUs = random.duration(4 * roundTripUs, electionUs)
  const drawFaultAt = (at: Micros, machine: string) =>
    delayBy(at, drawFault(random, cluster, machine, replayUs))
  const first = drawFaultAt(
    random.chance(30) ? random.between(0, roundTripUs) : 0,
    random.chance(80) ? point.machine : random.pick(machines),
  )
  const more = Array.from({ length: random.chance(25) ? random.between(1, 2) : 0 }, () =>
    drawFaultAt(random.between(0, endOf(first)), random.pick(machines)),
  )
  const faults = [...first, ...more.flat()]
  const lengthUs = endOf(faults) + 2 * replayUs + electionUs / 2
  const probes = [
    // These reads are pending when the first fault ends.
    ...delayBy(endOf(first) - roundTripUs, readFrom(cluster.members, 'probe-0', lengthUs)),
    ...probeElections(machines, lengthUs),
  ]
  const steps = [...faults, ...probes].sort((a, b) => a.at - b.at)
  return { steps: delayBy(point.at + 1, steps), endsAt: point.at + lengthUs }
}

function drawFault(
  random: Random,
  cluster: Cluster,
  machine: string,
  replayUs: Micros,
): readonly ScheduledStep[] {
  const durationUs = ms(random.between(cluster.electionUs / 2000, cluster.electionUs / 250))
  const peers = [...cluster.members, ...cluster.spares].filter((name) => name !== machine)
  const inbound = peers.map((from) => ({ from, to: machine }))
  const outbound = peers.map((to) => ({ from: machine, to }))
  const both = [...inbound, ...outbound]
  const links = random.pick([inbound, outbound, both, both.filter(() => random.chance(50))])
  const hold = (link: (typeof links)[number]): Action => ({
    kind: 'hold',
    ...link,
    replayUs,
    durationUs,
  })
  const actions = random.weighted<readonly Action[]>([
    // When the machine resumes, it handles its clients' requests before its peers' held messages.
    [3, [{ kind: 'pause', machine, durationUs }, ...inbound.map(hold)]],
    [3, links.map(hold)],
    [3, links.map((link) => ({ kind: 'partition-oneway', ...link, durationUs }))],
    [1, []],
  ])
  if (actions.length === 0) return losePower({ random, cluster, machine, durationUs })
  return actions.map((action) => ({ at: 0, action }))
}

/**
 * After each of the next two elections, sends a put to the new leader and, once the put is
 * answered, a read to every machine. A member that has missed the election and serves the read
 * without a quorum returns a stale value.
 */
function probeElections(machines: readonly string[], withinUs: Micros): readonly ScheduledStep[] {
  return [1, 2].flatMap((nth) => {
    const id = `probe-${nth}`
    const put = ['kv/put', { key: KEY, value: btoa(id) }] as const
    const write = { at: 0, action: callGateway(id, EVENT_MACHINE, put, withinUs) }
    const reads = readFrom(machines, id, withinUs)
    return [
      ...onEvent({ when: [{ kind: 'raft.became-leader' }], nth, withinUs }, [write]),
      ...onEvent({ when: [{ kind: 'client.responded', id }], nth: 1, withinUs }, reads),
    ]
  })
}

const readFrom = (
  machines: readonly string[],
  id: string,
  timeoutUs: Micros,
): readonly ScheduledStep[] =>
  machines.map((machine) => ({
    at: 0,
    action: callGateway(`${id}-${machine}`, ipOf(machine), ['kv/range', { key: KEY }], timeoutUs),
  }))
