// A search for failures that need a fault within one round trip of a rare event.
//
// A run without faults, the trunk, shows when and where each kind of Raft message and event occurs.
// The search forks the trunk at some of those points, and injects a fault into each fork, or
// branch. A branch ends soon after its fault and need not recover, so it costs far less than a run.

import { throwIssue } from '../../base/errors.ts'
import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { recordsOf } from '../../harness/run/run-view.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import { parseSteps } from '../../harness/scenario/parse-steps.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { FaultKind } from '../faults/catalogue.ts'
import type { InjectionPoint } from '../faults/cluster-profile.ts'
import {
  createSteps,
  endOfSteps,
  type FaultSpace,
  selectPeriod,
  startSteps,
  toPresentHost,
} from '../faults/space.ts'
import { keepQuorum } from './keep-quorum.ts'
import { groupPoints } from './random.ts'
import { PROBED_KEY } from './sequences.ts'

const BRANCHES = 24
const FAILED = Number.POSITIVE_INFINITY

/**
 * Returns the steps of the first branch that fails. If none does, returns those of the first that
 * shows the most known upstream bugs. A fork keeps its seed, so they reproduce the branch from time 0.
 *
 * @param trunk A simulation at time 0.
 */
export function searchBranches(
  space: FaultSpace,
  random: Random,
  trunk: Simulation,
): readonly Step[] {
  const { from, until, points, machines, electionUs } = selectPeriod(space)
  trunk.runUntil(from)
  const preview = trunk.fork()
  preview.observeRaft()
  preview.runUntil(Math.min(until, from + 12 * electionUs))
  const messages = (preview.raftHistory?.messages ?? []).map(({ name, arrivesAt, to }) => ({
    at: arrivesAt,
    machine: to,
    pattern: { kind: name },
  }))
  const groups = groupPoints([
    ...points,
    ...messages.filter(({ at, machine }) => at >= from && machines.includes(machine)),
  ])
  const chosen =
    groups.length === 0
      ? []
      : Array.from({ length: BRANCHES }, () => random.pick(random.pick(groups)))
  let best = { steps: [] as readonly Step[], score: -1 }
  for (const point of chosen.sort((a, b) => a.at - b.at)) {
    trunk.runUntil(point.at)
    const steps = drawBranch(space, random, point, trunk.scenario)
    const fork = trunk.fork()
    fork.scheduleSteps(parseSteps(steps, fork.stepScope))
    fork.runUntil(Math.max(fork.now, endOfSteps(steps)))
    requireReplay(fork, point.at, steps)
    const score = scoreRun(fork)
    if (score === FAILED) return steps
    if (score > best.score) best = { steps, score }
  }
  return best.steps
}

/** @throws {SimError} EXTENSION_FAILED if a custom invariant shares its state between forks. */
function requireReplay(fork: Simulation, forkedAt: Micros, steps: readonly Step[]): void {
  for (const { name } of fork.options.properties ?? []) {
    const isViolated = (run: Simulation) =>
      run.violations().some(({ invariant }) => invariant === name)
    if (!isViolated(fork)) continue
    const replay = Simulation.start(fork.scenario, fork.options)
    replay.runUntil(forkedAt)
    replay.scheduleSteps(parseSteps(steps, replay.stepScope))
    replay.runUntil(fork.now)
    if (!isViolated(replay))
      throwIssue({
        code: 'EXTENSION_FAILED',
        message: `The invariant "${name}" is violated in a fork of the run, but not in a replay of that fork.`,
        hint: 'Keep all of its state in the result of "create", and return an independent copy from "clone".',
      })
  }
}

/** Returns `FAILED` after a panic or an unexplained violation, or else counts known upstream bugs. */
function scoreRun(run: Simulation): number {
  const found = [...run.violations(), ...run.checks.exemptions]
  const hasPanicked = recordsOf(run, 'process.exited').some(
    ({ event }) => event.code === 2 && isEtcd(event.program),
  )
  if (hasPanicked || found.some(({ knownBug }) => knownBug === undefined)) return FAILED
  return new Set(found.map(({ invariant, knownBug }) => `${invariant} ${knownBug}`)).size
}

function drawBranch(
  space: FaultSpace,
  random: Random,
  point: InjectionPoint,
  { network, etcdVersion }: Scenario,
): readonly Step[] {
  const { machines, electionUs, maxDurationUs } = selectPeriod(space)
  const roundTripUs = 2 * network.latency.to
  const at = point.at + 1 + (random.chance(30) ? random.between(0, roundTripUs) : 0)
  const durationUs = Math.min(maxDurationUs, Math.round((electionUs * random.between(5, 40)) / 10))
  const faults = drawFault(
    space,
    random,
    random.chance(80) ? point.machine : toPresentHost(space, random.pick(machines), at),
    at,
    durationUs,
  )
  if (!hasV3Api(etcdVersion)) return startSteps({ at }, faults)
  // After an election, write through the new leader, and then read from every member. A member that
  // has missed the election and serves the read without a quorum returns a stale value.
  const withinUs = durationUs + 2 * electionUs
  const reads = machines.map((to) => ({ get: { key: PROBED_KEY, to, from: 'operator' } }))
  const write = { put: { key: PROBED_KEY, value: 'probe', to: EVENT_MACHINE }, as: 'probe-write' }
  return [
    ...startSteps({ at }, faults),
    ...startSteps({ at: at + Math.max(0, durationUs - 4 * roundTripUs) }, reads),
    ...startSteps({ at, withinUs, when: { kind: 'raft.became-leader', machine: [...machines] } }, [
      write,
    ]),
    ...startSteps({ at, withinUs, when: { kind: 'etcdctl.exited', id: write.as } }, reads),
  ]
}

/** The kinds that keep a member from seeing its peers' messages in time. */
const BRANCH_KINDS: readonly FaultKind[] = ['pause', 'hold', 'partition-oneway', 'isolate', 'crash']

function drawFault(
  space: FaultSpace,
  random: Random,
  host: string,
  at: Micros,
  durationUs: Micros,
): readonly Step[] {
  const { choices, machines, options } = space
  const preferred = choices.filter(
    (one) => one.host === host && (options.kinds ?? BRANCH_KINDS).includes(one.spec.kind),
  )
  const choice = random.pick(preferred.length > 0 ? preferred : choices)
  const steps = createSteps(space, choice, random.between(1, 100) / 100, durationUs)
  if (keepQuorum(space, [{ ...choice, steps: startSteps({ at }, steps) }]).length === 0) return []
  const peers = machines.filter((name) => name !== host)
  const mayHold =
    peers.length > 0 && options.max !== 1 && preferred.some(({ spec }) => spec.kind === 'hold')
  if (choice.spec.kind !== 'pause' || !mayHold) return steps
  // When the machine resumes, it handles its clients' requests before its peers' held messages.
  const replay = formatDuration(random.duration(ms(10), durationUs / 2))
  return [
    ...steps,
    { hold: { from: peers, to: host, replay }, duration: formatDuration(durationUs) },
  ]
}
