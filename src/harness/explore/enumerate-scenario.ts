import { describeKnownBug } from '../../analysis/invariants/known-bugs.ts'
import { assertDefined } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, NEVER, type SimTime, seconds } from '../../base/time.ts'
import { clusterStatus } from '../../sim/host/cluster-status.ts'
import { stallsEndAt } from '../../sim/network/transmit.ts'
import { checkRunLinearizability } from '../run/assertions/linearizable.ts'
import type { CompileOptions } from '../run/compile.ts'
import { addFaultCounts, markGenerated, NO_FAULTS } from '../run/evidence/faults.ts'
import type { FailureFacts, RunWarning } from '../run/failure.ts'
import { explainStuckCluster } from '../run/known-bugs/explain.ts'
import { withoutChecks } from '../run/recording.ts'
import { Simulation } from '../run/simulation.ts'
import { decideVerdict } from '../run/verdict.ts'
import { parseSteps } from '../scenario/parse-steps.ts'
import type { Expectation, Scenario } from '../scenario/scenario.ts'
import {
  createPlacedFaults,
  type EnumerationOptions,
  type EnumerationSubject,
  type FaultRun,
  type InjectedFault,
  type InjectionPoint,
  listFaults,
  type PlacedFault,
  type PlacedFaultKind,
  runWithFaults,
  type SubjectResult,
} from './enumerate.ts'
import { type Extensions, extensionsOf, findMainFailure } from './failure.ts'

/** Options for `ScenarioSearch`. */
export interface ScenarioSearchOptions
  extends Pick<EnumerationOptions, 'maxFaults'>,
    CompileOptions,
    Omit<Extensions, 'bugs'> {
  /** The kinds of fault to inject. Default: all. */
  readonly kinds?: readonly PlacedFaultKind[] | undefined
  /** How long each fault lasts, in microseconds. Default: 10 s. */
  readonly durationUs?: Micros | undefined
  /**
   * The earliest virtual time at which a fault (the first or the second) is injected, in
   * microseconds. Default: 0.
   */
  readonly from?: SimTime | undefined
  /**
   * The latest virtual time of a step at which a fault is injected, in microseconds. Default: the
   * end of the scenario.
   */
  readonly to?: SimTime | undefined
}

const DEFAULT_FAULT_DURATION_US = seconds(10)

/**
 * How long a cluster may take to recover, once the scenario and the faults have ended and stalled
 * connections carry data again.
 */
const RECOVERY_US = seconds(60)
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
 * The faults that can be injected into a scenario: one of each kind into each running machine at
 * every step.
 *
 * A step is a microsecond in which a member changes its role, vote, log or applied index, or a
 * machine sends an HTTP request or receives a response. A run fails if it violates an invariant,
 * creates more clusters than the run without faults, or has a history that is not linearizable. A
 * run is stuck if, 60 s after the scenario and its faults have ended, fewer members follow one
 * leader than in the run without faults. The scenario's own expectations apply only to the run
 * without faults, which has to pass first.
 */
export class ScenarioSearch {
  private readonly subject: ScenarioSubject
  private readonly maxFaults: number
  private readonly baseline: SubjectResult
  private readonly faults: readonly InjectedFault[]

  /**
   * Runs the scenario without faults.
   * @throws {SimError} ENUMERATION_NO_STEPS, and the codes of `Simulation.start`.
   */
  constructor(scenario: Scenario, options: ScenarioSearchOptions = {}) {
    const { from = 0, to = NEVER, maxFaults = 1 } = options
    if (from > to) {
      throwIssue({
        code: 'ENUMERATION_NO_STEPS',
        message: `The period ends at ${formatDuration(to)}, before it starts at ${formatDuration(from)}.`,
        hint: 'Swap the two times.',
      })
    }
    this.maxFaults = maxFaults
    this.subject = new ScenarioSubject(scenario, options)
    const { ownFailure } = this.subject
    const result = this.subject.run([])
    this.baseline =
      ownFailure === undefined ? result : { ...result, outcome: toOutcome(ownFailure) }
    this.faults = listFaults(this.subject, this.baseline.steps)
    if (this.count > 0) return
    throwIssue({
      code: 'ENUMERATION_NO_STEPS',
      message: 'No member takes a step in the given period, so there is nowhere to inject a fault.',
      hint: 'Choose a period in which etcd starts or handles a request.',
    })
  }

  /**
   * The number of faults to try. If the scenario already fails without faults, the count is 1, and
   * `try` reports that failure.
   */
  get count(): number {
    return this.baseline.outcome.kind === 'passed' ? this.faults.length : 1
  }

  /** True if the scenario, as it is written, fails. */
  get failsAsWritten(): boolean {
    return this.subject.ownFailure !== undefined
  }

  /** The warnings about the scenario as it is written. */
  get warnings(): readonly RunWarning[] {
    return this.subject.ownWarnings
  }

  /** Returns true if an invariant had nothing to check in any run of the last `try`. */
  isIdle(invariant: string): boolean {
    return !this.subject.activeInvariants.has(invariant)
  }

  /**
   * Injects the fault with this index. With `maxFaults: 2`, also tries each possible second fault
   * after it. Returns the first run that fails, or else the first run that is stuck, or else the
   * first run. The counts cover all runs.
   * @param index Counted from 0. It must increase with each call, because a run cannot be rewound.
   */
  async try(index: number): Promise<FaultRun> {
    const { outcome } = this.baseline
    this.subject.activeInvariants.clear()
    if (outcome.kind !== 'passed') return { faults: [], outcome }
    const faults = [assertDefined(this.faults[index], 'the fault exists')]
    let worst: FaultRun = { faults, outcome }
    let counts = NO_FAULTS
    for await (const run of runWithFaults(this.subject, faults, this.maxFaults)) {
      counts = addFaultCounts(counts, run.counts)
      if (run.outcome.kind === 'failed') return { ...run, counts }
      if (run.outcome.kind === 'stuck' && worst.outcome.kind === 'passed') worst = run
    }
    return { ...worst, counts }
  }

  /**
   * Returns a scenario that contains the given faults and expects a linearizable history. Do not
   * call this method after `try`, because a run cannot be rewound.
   */
  toScenario(faults: readonly InjectedFault[]): Scenario {
    const scenario = this.subject.runUntilRecovered(faults).run.toScenario()
    const linearizable: Expectation = {
      timing: { kind: 'at', at: scenario.endsAt },
      assertions: [{ kind: 'linearizable', expected: true }],
      text: `at: ${formatDuration(scenario.endsAt)}, linearizable: true`,
      location: null,
    }
    return { ...scenario, expect: [linearizable] }
  }
}

/** A paused run that has a fault, from which runs with one more fault are forked. */
interface Prefix {
  readonly fault: InjectedFault
  readonly run: Simulation
}

class ScenarioSubject implements EnumerationSubject {
  /** The reason why `etcdsim run` fails the scenario, if it does. */
  readonly ownFailure: FailureFacts | undefined
  readonly ownWarnings: readonly RunWarning[]
  /** The invariants that have checked something since `ScenarioSearch.try` began. */
  readonly activeInvariants = new Set<string>()
  private readonly scenario: Scenario
  private readonly options: ScenarioSearchOptions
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
  private readonly durationUs: Micros

  constructor(scenario: Scenario, options: ScenarioSearchOptions) {
    this.options = options
    this.durationUs = options.durationUs ?? DEFAULT_FAULT_DURATION_US
    const { seed = scenario.seed, bugs = [], programs = [] } = options
    const startOptions = { ...extensionsOf(options), seed, bugs, programs }
    const original = Simulation.start(scenario, {
      ...startOptions,
      strict: options.strict === true,
    })
    const { verdict, failures, warnings, evidence } = decideVerdict(original, {
      end: original.runToEnd(),
    })
    this.ownWarnings = warnings
    this.ownFailure = verdict.kind === 'failed' ? findMainFailure(failures) : undefined
    this.scenario = {
      ...withoutChecks(scenario),
      // The expectations are dropped, including those that made an exit or an outage intended.
      allowsEtcdFailure:
        scenario.allowsEtcdFailure === true || evidence.system.exits > 0 || !original.wasHealthy,
      narration: { ...scenario.narration, steps: [] },
    }
    this.start = Simulation.start(this.scenario, startOptions)
  }

  faultsAt(step: InjectionPoint): readonly PlacedFault[] {
    const { scenario, durationUs, options } = this
    return createPlacedFaults(step, { scenario, kinds: options.kinds, durationUs })
  }

  run(faults: readonly InjectedFault[]): SubjectResult {
    const { run, clusters, members, healedAt } = this.runUntilRecovered(faults)
    const { from = 0, to = NEVER } = this.options
    const needsSteps = faults.length < (this.options.maxFaults ?? 1)
    const { failures, evidence } = decideVerdict(run, { hasGeneratedFaults: true })
    for (const { name, checked } of run.checks.results) {
      if (checked > 0) this.activeInvariants.add(name)
    }
    return {
      outcome: decideOutcome(run, failures, { clusters, members }),
      counts: evidence.faults.generated,
      steps: needsSteps ? listInjectionPoints(run, from, Math.min(to, healedAt)) : [],
    }
  }

  /**
   * Runs until the faults have ended and the cluster has either recovered or used up `RECOVERY_US`.
   */
  runUntilRecovered(faults: readonly InjectedFault[]) {
    const run = this.forkWith(faults)
    if (this.goal === undefined) {
      run.runToEnd()
      this.goal = { clusters: countClusters(run), members: countFollowing(run), endsAt: run.now }
    }
    const { clusters, members, endsAt } = this.goal
    const healedAt = Math.max(
      endsAt,
      ...faults.map(({ step }) => step.at + this.durationUs + POLL_US),
    )
    run.runUntil(healedAt)
    const deadline = stallsEndAt(run.network, healedAt) + RECOVERY_US
    while (countFollowing(run) < members && run.now < deadline) run.runUntil(run.now + POLL_US)
    return { run, clusters, members, healedAt }
  }

  private forkWith(faults: readonly InjectedFault[]): Simulation {
    let run = this.start
    for (const [depth, fault] of faults.entries()) {
      let prefix = this.prefixes[depth]
      if (prefix?.fault !== fault) {
        run.runUntil(fault.step.at)
        prefix = { fault, run: run.fork() }
        const steps = parseSteps(fault.steps, prefix.run.stepScope)
        prefix.run.scheduleSteps(markGenerated(steps))
        this.prefixes[depth] = prefix
      }
      run = prefix.run
    }
    return run.fork()
  }
}

/**
 * Returns the `InjectionPoint`s, after which faults can be injected, between the times `from` and `to`.
 */
export function listInjectionPoints(
  run: Simulation,
  from: SimTime,
  to: SimTime,
): readonly InjectionPoint[] {
  const { machines } = run.scenario
  const powered = new Set(machines.flatMap(({ name, bare }) => (bare ? name : [])))
  const steps: InjectionPoint[] = []
  for (const { t: at, machine, event } of run.trace) {
    if (machine === null || !machines.some(({ name }) => name === machine)) continue
    if (event.kind === 'machine.powered-on') powered.add(machine)
    if (event.kind === 'machine.powered-off' || event.kind === 'machine.crashed')
      powered.delete(machine)
    if (!STEP_KINDS.has(event.kind) || at < from || at > to || at === steps.at(-1)?.at) continue
    steps.push({ at, machine, description: event.kind, targets: [...powered] })
  }
  return steps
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

const toOutcome = ({ name, message }: FailureFacts) => ({ kind: 'failed', name, message }) as const

/**
 * Adds the conditions of the search to the verdict: no second cluster, a linearizable history, and
 * recovery.
 */
function decideOutcome(
  run: Simulation,
  failures: readonly FailureFacts[],
  { clusters, members }: { readonly clusters: number; readonly members: number },
): SubjectResult['outcome'] {
  const created = countClusters(run)
  if (created > Math.max(1, clusters)) {
    return {
      kind: 'failed',
      name: SECOND_CLUSTER,
      message: `The machines created ${created} clusters.`,
    }
  }
  const failure = findMainFailure(failures)
  if (failure !== undefined) return toOutcome(failure)
  const history = checkRunLinearizability(run)
  if (history.kind === 'violated')
    return { kind: 'failed', name: 'linearizable', message: history.message }
  const following = countFollowing(run)
  if (following >= members) return { kind: 'passed' }
  const bug = explainStuckCluster(run)
  const message =
    bug === undefined
      ? `Only ${following} of ${members} members have the same leader.`
      : describeKnownBug(bug)
  const kind = bug !== undefined && run.options.failOnKnownBugs === true ? 'failed' : 'stuck'
  return { kind, name: bug ?? 'no-known-cause', message }
}

/** The problem name for a run that creates more clusters than the run without faults. */
const SECOND_CLUSTER = 'second-cluster'
