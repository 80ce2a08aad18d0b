import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, NEVER, type SimTime, seconds } from '../../base/time.ts'
import { clusterStatus } from '../../sim/host/cluster-status.ts'
import { DISCOVERY_HOST } from '../../world/runtime/host-roles.ts'
import { extraDiscoveryHosts } from '../../world/runtime/hosts.ts'
import { checkRunLinearizability } from '../run/assertions/linearizable.ts'
import type { CompileOptions } from '../run/compile.ts'
import { withoutChecks } from '../run/recording.ts'
import { Simulation } from '../run/simulation.ts'
import type { Scenario } from '../scenario/scenario.ts'
import {
  createStepFaults,
  type Enumeration,
  type EnumerationOptions,
  type EnumerationSubject,
  enumerateFaults,
  type InjectedFault,
  type RunStep,
  type StepFault,
  type StepFaultKind,
  type Trial,
} from './enumerate.ts'
import { explainStuckCluster } from './known-upstream-bugs.ts'

/** Options for `enumerateScenario`. */
export interface ScenarioEnumerationOptions extends EnumerationOptions, CompileOptions {
  /** The kinds of fault to inject. Default: `isolate`, `outbound`, `pause` and `crash`. */
  readonly kinds?: readonly StepFaultKind[]
  /** How long each fault lasts, in microseconds. Default: 10 s. */
  readonly durationUs?: Micros
  /**
   * The earliest virtual time of a step at which a first or second fault is injected, in
   * microseconds. Default: 0.
   */
  readonly from?: SimTime
  /**
   * The latest virtual time of a step at which a fault is injected, in microseconds. Default: the
   * end of the scenario.
   */
  readonly to?: SimTime
}

export const DEFAULT_FAULT_KINDS: readonly StepFaultKind[] = [
  'isolate',
  'outbound',
  'pause',
  'crash',
]
export const DEFAULT_FAULT_DURATION_US = seconds(10)

/** How long a cluster may take to recover, after the scenario and the last fault have ended. */
export const RECOVERY_US = seconds(60)
const POLL_US = ms(500)

/**
 * The event kinds that count as a step: changes in a member's role, vote, log or applied state,
 * HTTP requests and responses, and the start of listening.
 */
const STEP_KINDS: ReadonlySet<string> = new Set([
  'raft.became-follower',
  'raft.became-candidate',
  'raft.became-leader',
  'raft.voted',
  'raft.appended',
  'raft.truncated',
  'raft.applied',
  'raft.snapshot-restored',
  'http.requested',
  'http.responded',
  'server.listening',
])

const BOOTSTRAP_KINDS: ReadonlySet<string> = new Set(['cluster.created', 'cluster.bootstrapped'])

/**
 * Injects a fault into each running machine at every step of a scenario.
 *
 * A step is a microsecond in which a member changes its role, vote, log or applied index, or a
 * machine sends an HTTP request or receives a response. A run fails if it violates an invariant,
 * creates more clusters than the run without faults, or has a history that is not linearizable. A
 * run is stuck if, 60 s after the scenario and its faults have ended, fewer members follow one
 * leader than in the run without faults. The scenario's own expectations do not apply, since they
 * describe a run without these faults.
 *
 * @throws {SimError} ENUMERATION_NO_STEPS, and the codes of `Simulation.start`.
 * @example
 * ```ts
 * import { enumerateScenario, formatEnumeration } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const scenario = loadScenario('scenarios/new-cluster.yaml')
 * const result = await enumerateScenario(scenario, { kinds: ['crash'], to: 2_000_000 })
 * const summary = formatEnumeration(result)
 * ```
 */
export async function enumerateScenario(
  scenario: Scenario,
  options: ScenarioEnumerationOptions = {},
): Promise<Enumeration> {
  const { from = 0, to = NEVER } = options
  if (from > to) {
    throwIssue({
      code: 'ENUMERATION_NO_STEPS',
      message: `The period ends at ${formatDuration(to)}, before it starts at ${formatDuration(from)}.`,
      hint: 'Swap the two times.',
    })
  }
  const result = await enumerateFaults(new ScenarioSubject(scenario, options), options)
  if (result.steps > 0 || result.findings.length > 0) return result
  return throwIssue({
    code: 'ENUMERATION_NO_STEPS',
    message: 'No member takes a step in the given period, so there is nowhere to inject a fault.',
    hint: 'Choose a period in which etcd starts or handles a request.',
  })
}

/** A paused run that has a fault, from which runs with one more fault are forked. */
interface Prefix {
  readonly fault: InjectedFault
  readonly run: Simulation
}

class ScenarioSubject implements EnumerationSubject {
  private readonly scenario: Scenario
  private readonly options: ScenarioEnumerationOptions
  /**
   * The run without faults, from which other runs are forked. Faults are tried in order of time, so
   * it never has to be rewound.
   */
  private readonly start: Simulation
  /** The most recent paused runs: at most one with one fault, and one with two faults. */
  private readonly prefixes: Prefix[] = []
  /**
   * The outcome of the run without faults, against which the other runs are compared. Undefined
   * until that run has finished.
   */
  private goal:
    | { readonly clusters: number; readonly members: number; readonly endsAt: SimTime }
    | undefined
  /** For each step, the machines that are powered on and so can be the target of a fault. */
  private readonly targets = new WeakMap<RunStep, readonly string[]>()

  constructor(scenario: Scenario, options: ScenarioEnumerationOptions) {
    this.scenario = withoutChecks(scenario)
    this.options = options
    this.start = Simulation.start(this.scenario, options)
  }

  faultsAt(step: RunStep): readonly StepFault[] {
    const { kinds = DEFAULT_FAULT_KINDS, durationUs = DEFAULT_FAULT_DURATION_US } = this.options
    const { machines, discovery } = this.scenario
    const service =
      discovery === null ? [] : [{ name: DISCOVERY_HOST }, ...extraDiscoveryHosts(this.scenario)]
    const hosts = [...machines, ...service].map(({ name }) => name)
    return createStepFaults(step, {
      machines: this.targets.get(step) ?? [],
      hosts,
      kinds,
      durationUs,
    })
  }

  run(faults: readonly InjectedFault[]): Trial {
    const run = this.forkWith(faults)
    if (this.goal === undefined) {
      run.runToEnd()
      this.goal = { clusters: countClusters(run), members: countFollowing(run), endsAt: run.now }
    }
    const { clusters, members, endsAt } = this.goal
    const healedAt = Math.max(
      endsAt,
      ...faults.map(({ step, durationUs }) => step.at + durationUs + POLL_US),
    )
    run.runUntil(healedAt)
    while (countFollowing(run) < members && run.now < healedAt + RECOVERY_US)
      run.runUntil(run.now + POLL_US)
    const needsSteps = faults.length < (this.options.maxFaults ?? 1)
    return {
      outcome: classifyOutcome(run, clusters, members),
      steps: needsSteps ? this.listSteps(run, healedAt) : [],
    }
  }

  private forkWith(faults: readonly InjectedFault[]): Simulation {
    let run = this.start
    for (const [depth, fault] of faults.entries()) {
      let prefix = this.prefixes[depth]
      if (prefix?.fault !== fault) {
        run.runUntil(fault.step.at)
        prefix = { fault, run: run.fork() }
        for (const { at, action } of fault.steps) prefix.run.schedule(at, action)
        this.prefixes[depth] = prefix
      }
      run = prefix.run
    }
    return run.fork()
  }

  private listSteps(run: Simulation, until: SimTime): readonly RunStep[] {
    const { from = 0, to = NEVER } = this.options
    const { machines } = this.scenario
    const powered = new Set(machines.flatMap(({ name, bare }) => (bare ? name : [])))
    const steps: RunStep[] = []
    for (const { t: at, machine, event } of run.trace) {
      if (machine === null || !machines.some(({ name }) => name === machine)) continue
      if (event.kind === 'machine.powered-on') powered.add(machine)
      if (event.kind === 'machine.powered-off' || event.kind === 'machine.crashed')
        powered.delete(machine)
      if (
        !STEP_KINDS.has(event.kind) ||
        at < from ||
        at > Math.min(to, until) ||
        at === steps.at(-1)?.at
      )
        continue
      const step = { at, machine, description: event.kind }
      steps.push(step)
      this.targets.set(step, [...powered])
    }
    return steps
  }
}

function countClusters(run: Simulation): number {
  const ids = new Set<string>()
  for (const { machine, event } of run.eventsOfKind(BOOTSTRAP_KINDS)) {
    if ('clusterId' in event && run.scenario.machines.some(({ name }) => name === machine))
      ids.add(event.clusterId)
  }
  return ids.size
}

/** Counts the leader and the members that follow it. */
const countFollowing = (run: Simulation): number => clusterStatus(run.members()).following.length

function classifyOutcome(run: Simulation, clusters: number, members: number): Trial['outcome'] {
  const created = countClusters(run)
  if (created > Math.max(1, clusters)) {
    return {
      kind: 'failed',
      name: SECOND_CLUSTER,
      message: `The machines created ${created} clusters.`,
    }
  }
  const [violation] = run.violations()
  if (violation !== undefined)
    return { kind: 'failed', name: violation.invariant, message: violation.message }
  const history = checkRunLinearizability(run)
  if (history.kind === 'violated')
    return { kind: 'failed', name: 'linearizable', message: history.message }
  const following = countFollowing(run)
  if (following >= members) return { kind: 'passed' }
  const bug = explainStuckCluster(run.scenario, run.trace)
  const message =
    bug === null
      ? `Only ${following} of ${members} members have the same leader.`
      : `Known upstream bug: ${bug.description}.`
  return { kind: 'stuck', name: bug?.name ?? 'no-known-cause', message }
}

/** The problem name for a run that creates more clusters than the run without faults. */
export const SECOND_CLUSTER = 'second-cluster'
