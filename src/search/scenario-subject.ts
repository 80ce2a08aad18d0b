// The subject of `fuzz`: a scenario without a test body or a command. Each case is that scenario with
// more steps: the faults, and the audit that checks recovery.

import { throwIssue, unlessInvalid } from '../base/errors.ts'
import { Random } from '../base/random.ts'
import { formatDuration } from '../base/text/duration.ts'
import { minutes, ms, type SimTime, seconds } from '../base/time.ts'
import { isHealthy } from '../harness/run/assertions/state.ts'
import { formatCheckName, type RunWarning } from '../harness/run/failure.ts'
import { recoveryTimeAfter } from '../harness/run/properties.ts'
import { evaluateRun, type Run, summarizeChecks } from '../harness/run/run.ts'
import { Simulation } from '../harness/run/simulation.ts'
import { decideVerdict, toVerdict } from '../harness/run/verdict.ts'
import { parseScenario } from '../harness/scenario/parse.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'
import type { Step } from '../harness/scenario/schema.ts'
import { serializeExpectation } from '../harness/scenario/serialize/assertions.ts'
import { mapExpectationTimes } from '../harness/scenario/timing.ts'

import type { StopReason } from '../sim/kernel/run-loop.ts'
import { isAudit } from '../world/actions/action-properties.ts'
import { latestBootOf } from '../world/config.ts'
import type { Extensions } from './attempt.ts'
import {
  append,
  type Edit,
  edit,
  endAt,
  remove,
  resolveDocument,
  type ScenarioDocument,
  set,
} from './document.ts'
import { profileCluster, profileScenario } from './faults/cluster-profile.ts'
import {
  createFaultSpace,
  endOfSteps,
  type FaultOptions,
  type FaultSpace,
  startSteps,
  toMicros,
} from './faults/space.ts'
import {
  type Baseline,
  findExcuse,
  listRestarts,
  listSearchFailures,
  observeBaseline,
  type SearchFailure,
} from './recovery.ts'
import { searchBranches } from './strategies/branches.ts'
import { listEveryStep } from './strategies/every-step.ts'
import { type DrawnFault, keepQuorum } from './strategies/keep-quorum.ts'
import { drawClusterFaults } from './strategies/random.ts'
import { drawSequences } from './strategies/sequences.ts'

export interface CaseOptions {
  readonly faults?: FaultOptions | undefined
  /** Where the faults are placed. Default: random. */
  readonly strategy?: 'random' | 'every-step' | 'branches' | undefined
  readonly extensions?: Extensions | undefined
  /** True if the scenario has all the faults that it tolerates, so that its baseline is the only case. */
  readonly isComplete?: boolean
  /** Changes to the scenario for its runs with faults, such as a heavier workload. */
  readonly underFaults?: readonly Edit[] | undefined
}

export interface CaseResult {
  /** Its scenario gives the same fingerprint and verdict under `etcdsim run`. */
  readonly run: Run
  /** The generated steps. */
  readonly faults: readonly Step[]
  /** True if `run` is the baseline, which has failed. */
  readonly failsWithoutFaults: boolean
  /** See `findExcuse`. An excused run has the verdict `expected-failure`. */
  readonly excuse: string | undefined
  /** The scenario of `run`, as it is written. */
  readonly document: ScenarioDocument
  /** Undefined if the scenario's own expectations have decided the verdict. */
  readonly baseline: Baseline | undefined
}

/** What a generated scenario is held to: it intends no violation. */
const NOTHING_INTENDED = { violated: [], isLinearizable: true }

export class ScenarioSubject {
  private readonly document: ScenarioDocument
  private readonly seed: string
  private readonly options: CaseOptions
  /** The finished run without generated faults. */
  private readonly simulation: Simulation
  private readonly warnings: readonly RunWarning[]
  private readonly baseline: Baseline
  private readonly hasFailed: boolean
  private readonly everyStep: readonly DrawnFault[] | undefined

  /**
   * Runs the baseline.
   * @throws {SimError} ENUMERATION_NO_STEPS, and the codes of `createFaultSpace` and `Simulation.start`.
   */
  constructor(document: ScenarioDocument, seed: string, options: CaseOptions = {}) {
    const { source, identity } = document
    this.options = options
    this.document = edit(document, [set(['seed'], seed)])
    // Only the text has the line numbers for a report.
    const written = source
      ? parseScenario(source.text, source.options)
      : resolveDocument(this.document)
    // A scenario with a fixed seed holds only with that seed, so other seeds vary just its faults.
    if (written.fixedSeed || written.expectedFailure !== null) this.document = document
    this.seed = seed
    this.simulation = Simulation.start(
      { ...written, seed: String(this.document.input.seed ?? written.seed) },
      options.extensions,
    )
    const failedAt = options.isComplete ? findEarlyFailure(this.simulation) : undefined
    if (failedAt !== undefined) {
      this.document = edit(
        this.document,
        endAt(document.input, Math.max(failedAt, lastBootOf(written))),
      )
      this.simulation = Simulation.start(resolveDocument(this.document), options.extensions)
    }
    const { verdict, warnings, failures } = decideVerdict(this.simulation, {
      end: this.simulation.runToEnd(),
    })
    const observed = observeBaseline(this.simulation)
    // A generated scenario may end with a retired machine off, or a surplus one that cannot start.
    const isIncomplete =
      identity.fuzz && !isHealthy(this.simulation) && failures.every((one) => one.isEventual)
    const unreachable = isIncomplete ? failures.map(({ name }) => name) : []
    this.baseline = identity.fuzz ? { ...observed, ...NOTHING_INTENDED, unreachable } : observed
    this.warnings = identity.fuzz ? [] : warnings
    this.hasFailed =
      (verdict.kind === 'failed' && unreachable.length === 0) ||
      observed.isLinearizable !== this.baseline.isLinearizable
    if (options.strategy !== 'every-step' || this.hasFailed || options.isComplete) return
    this.everyStep = listEveryStep(this.createSpace(this.simulation), seed)
    if (this.count === 0)
      throwIssue({
        code: 'ENUMERATION_NO_STEPS',
        message: 'No member takes a step in the given period at which the options allow a fault.',
        hint: 'Choose a period in which etcd starts or handles a request. To keep the quorum, most faults need three members.',
      })
  }

  /** The number of cases: that of the possible faults for `every-step`, and otherwise 1. */
  get count(): number {
    return this.everyStep?.length ?? 1
  }

  /**
   * Runs a case. For `every-step` with more than one fault, also tries each later fault after it,
   * and returns the first pair that fails.
   * @param given The faults to inject instead of those of the strategy.
   */
  run(index = 0, given?: readonly Step[]): CaseResult {
    if (this.options.isComplete) return this.reportBaseline()
    if (this.hasFailed) return this.findCustomViolation() ?? this.reportBaseline()
    const single = given === undefined ? this.everyStep?.[index] : undefined
    const faults = given ?? single?.steps ?? this.drawFaults()
    const { simulation, ...first } = this.runWith(faults)
    if (!single || (this.options.faults?.max ?? 1) === 1 || first.run.verdict.kind === 'failed')
      return first
    const space = this.createSpace(simulation)
    for (const next of listEveryStep(space, this.seed)) {
      if (toMicros(next.steps[0]?.at) <= toMicros(faults[0]?.at)) continue
      if (!keepQuorum(space, [single, next]).includes(next)) continue
      const pair = this.runWith([...faults, ...next.steps])
      if (pair.run.verdict.kind === 'failed') return pair
    }
    return first
  }

  /**
   * An injected bug can make most generated baselines fail. Their faults are still tried if that
   * would otherwise hide the violation of a custom invariant, which the user is searching for.
   */
  private findCustomViolation(): CaseResult | undefined {
    const names = this.options.extensions?.properties?.map(({ name }) => name) ?? []
    const isViolated = (simulation: Simulation) =>
      simulation.violations().some(({ invariant }) => names.includes(invariant))
    if (!this.document.identity.fuzz || names.length === 0 || isViolated(this.simulation))
      return undefined
    const { simulation, ...result } = this.runWith(this.drawFaults())
    return isViolated(simulation) ? result : undefined
  }

  private reportBaseline(): CaseResult {
    const { simulation, document } = this
    const common = { faults: [], failsWithoutFaults: this.hasFailed }
    if (document.identity.fuzz) return { ...this.evaluate(document, simulation), ...common }
    return {
      ...common,
      run: evaluateRun(simulation, stopOf(simulation)),
      excuse: undefined,
      document,
      baseline: undefined,
    }
  }

  private createSpace(simulation: Simulation): FaultSpace {
    const period = { origin: 0, end: simulation.now }
    const cluster = profileCluster(simulation, period)
    const options = { ...this.options.faults, etcdVersion: simulation.scenario.etcdVersion }
    const clients = { profile: profileScenario(simulation), isRealTime: false }
    return createFaultSpace(cluster.machines, options, clients, cluster, 'scenario')
  }

  private drawFaults(): readonly Step[] {
    const { simulation, options, document } = this
    const create = () => this.createSpace(simulation)
    const space = document.identity.fuzz ? unlessInvalid(create) : create()
    if (space === undefined) return []
    const random = new Random(`faults ${this.seed}`)
    if (options.strategy === 'branches')
      return searchBranches(
        space,
        random,
        Simulation.start(simulation.scenario, options.extensions),
      )
    // Under a workload, there is something for a fault to disturb at any time.
    const isBusy = simulation.workloads.some(({ config }) => !isAudit(config))
    const sequences = random.chance(isBusy ? 60 : 15) ? drawSequences(space, random) : []
    if (sequences.length > 0 && random.chance(60)) return sequences
    const max = space.options.max ?? (isBusy ? 8 : 3)
    return [
      ...sequences,
      ...drawClusterFaults({ ...space, options: { ...space.options, max } }, random).flat(),
    ]
  }

  /** @param cutAt If given, the scenario ends at this time, without its later steps. */
  private runWith(
    allFaults: readonly Step[],
    cutAt = Infinity,
  ): CaseResult & { simulation: Simulation } {
    const { baseline } = this
    const { scenario, now } = this.simulation
    const isInTime = ({ at }: Step) => toMicros(at) <= cutAt
    const { steps = [] } = this.document.input
    const [own, faults] = [steps.filter(isInTime), allFaults.filter(isInTime)]
    const lastAt = Math.max(Math.min(now, cutAt), endOfSteps(faults))
    const healedAt = ms(100) * Math.ceil((lastAt + 1) / ms(100))
    const outageUs = healedAt - Math.min(healedAt, ...faults.map(({ at }) => toMicros(at)))
    const endsAt = healedAt + (baseline.audit === null ? 0 : recoveryTimeAfter(outageUs))
    const added = [...faults, ...startSteps({ at: healedAt }, listRestarts(scenario, baseline))]
    // The scenario's expectations describe it without faults, and a fault can make any step fail.
    const document = edit(this.document, [
      ...(this.options.underFaults ?? []),
      ...(cutAt === Infinity ? [] : endAt(this.document.input, cutAt)),
      ...['expect', 'narration', 'takeaway', 'expected-failure', 'strict'].map((key) =>
        remove([key]),
      ),
      ...own.map((_, index) => set(['steps', index, 'allow-failure'], true)),
      append(
        'steps',
        added.map((step) => ({ ...step, 'allow-failure': true })),
      ),
      append(
        'steps',
        startSteps({ at: healedAt }, baseline.audit === null ? [] : [baseline.audit]),
      ),
      set(['allow-etcd-failure'], true),
      set(['duration'], formatDuration(seconds(Math.ceil(endsAt / seconds(1))))),
      baseline.audit === null ? remove(['end-with-workload']) : set(['end-with-workload'], true),
    ])
    const simulation = Simulation.start(resolveDocument(document, own.length), {
      ...this.options.extensions,
      strict: false,
    })
    if (cutAt === Infinity && staysStuck(simulation, healedAt))
      return this.runWith(faults, Math.max(simulation.now, lastBootOf(scenario)))
    simulation.runToEnd()
    return { ...this.evaluate(document, simulation), faults, failsWithoutFaults: false, simulation }
  }

  /** Decides a finished run, and writes into its document what the search has added to the verdict. */
  private evaluate(unstated: ScenarioDocument, simulation: Simulation) {
    const { baseline, warnings } = this
    const found = listSearchFailures(simulation, baseline)
    const run = evaluateRun(simulation, stopOf(simulation), { appFailures: found })
    const failures =
      run.failures.length === 0 ? [] : decideVerdict(simulation, { appFailures: found }).failures
    const excuse = findExcuse(simulation, failures, baseline)
    const names = [...new Set(failures.map((one) => one.knownBug ?? formatCheckName(one)))]
    const document = edit(unstated, [
      stateFailures(found, simulation),
      ...(excuse === undefined ? [] : [set(['expected-failure'], names)]),
    ])
    const scenario = failures.length === 0 ? run.scenario : resolveDocument(document)
    // The baseline is part of the search, so it can satisfy a `sometimes`.
    const reached = summarizeChecks(this.simulation).filter(
      ({ kind, checked }) => kind === 'sometimes' && checked > 0,
    )
    const checks = run.checks.map(
      (own) => (own.holds && reached.find(({ name }) => name === own.name)) || own,
    )
    // Spreading the run would call the getter that computes its diagnoses.
    Object.assign(run, {
      scenario,
      checks,
      warnings,
      verdict: toVerdict(scenario, failures, simulation),
    })
    return { run, excuse, document, baseline }
  }
}

/**
 * Runs most of a long scenario, unless a member keeps failing to start or to find a leader. That cannot
 * be fast-forwarded, so a week of it would take many minutes. Returns true if it stopped for that reason.
 */
function staysStuck(simulation: Simulation, endsAt: SimTime): boolean {
  const until = endsAt - minutes(10)
  for (let failed = 0; simulation.now < until && !simulation.isFlooded; ) {
    const { kind } = simulation.runUntil(until, { maxEvents: 50_000 })
    const isStuck = simulation
      .healthProblems()
      ?.some((one) => one.kind === 'no-leader' || one.kind === 'not-running')
    failed = kind === 'max-events' && isStuck ? failed + 1 : 0
    if (failed === 4) return true
  }
  return false
}

/**
 * Runs a scenario up to its last step, and returns the time of the first expectation that fails. The
 * later ones say nothing once the cluster has left its model, and a broken cluster idles slowly.
 */
function findEarlyFailure(simulation: Simulation): SimTime | undefined {
  const until = simulation.scenario.steps.at(-1)?.at ?? 0
  while (simulation.now < until && !simulation.isFlooded) {
    simulation.runUntil(until, { maxEvents: 100_000 })
    const times = simulation.expectations().flatMap(({ holds, at }) => (holds ? [] : (at ?? [])))
    if (times.length > 0) return Math.min(...times)
  }
  return undefined
}

/** A scenario cannot end before this time. */
const lastBootOf = ({ machines }: Scenario): SimTime => Math.max(...machines.map(latestBootOf))

const stopOf = ({ now, eventCount }: Simulation): StopReason => ({
  kind: 'time-reached',
  at: now,
  events: eventCount,
})

/** Returns the edit that adds the expectations with which `run` finds the failures of a search. */
export const stateFailures = (
  failures: readonly SearchFailure[],
  { now, scenario }: Simulation,
): Edit =>
  append(
    'expect',
    failures.map(({ expectation }) =>
      serializeExpectation(
        mapExpectationTimes(expectation, (time) => (time === now ? scenario.endsAt : time)),
      ),
    ),
  )
