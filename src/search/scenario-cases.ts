// The cases of a scenario without a test body or a command. Each is that scenario with more
// steps: the faults, sometimes clients, and the audit that checks recovery.

import { Random } from '../base/random.ts'
import { type Duration, formatDuration } from '../base/text/duration.ts'
import { minutes, ms, type SimTime, seconds } from '../base/time.ts'
import { formatCheckName } from '../harness/engine/failure.ts'
import { recordsOf } from '../harness/engine/run-view.ts'
import { Simulation } from '../harness/engine/simulation.ts'
import {
  evaluateRun,
  type Run,
  type RunCheck,
  selectCustomChecks,
  summarizeChecks,
} from '../harness/run/run.ts'
import { parseScenario } from '../harness/scenario/parse.ts'
import type { Scenario } from '../harness/scenario/scenario.ts'
import type { Step } from '../harness/scenario/schema.ts'
import { serializeExpectation } from '../harness/scenario/serialize/assertions.ts'
import { mapExpectationTimes } from '../harness/scenario/timing.ts'
import { type Baseline, observeBaseline } from '../harness/verdict/baseline.ts'
import { describeUncheckedExpectations } from '../harness/verdict/exemption.ts'
import { listRepairs, recoveryTimeAfter } from '../harness/verdict/recovery.ts'
import {
  type CaseDecision,
  decideCase,
  type SearchFailure,
} from '../harness/verdict/search-verdict.ts'
import { failsRecovery, toCheckWithoutDelays } from '../harness/verdict/slow-links.ts'
import type { Decision } from '../harness/verdict/verdict.ts'
import { isAudit, isFinalHeal, isRequestAction } from '../world/actions/action-properties.ts'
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
import { isUnsafe, type Postponement, postponeEarlySteps } from './early-steps.ts'
import { profileCluster, profileScenario } from './faults/cluster-profile.ts'
import {
  createFaultSpace,
  endOfSteps,
  type FaultOptions,
  type FaultSpace,
  lastsForever,
  readTimes,
  startSteps,
  toMicros,
} from './faults/space.ts'
import { drawDiscoveryFaults } from './strategies/discovery.ts'
import {
  type FaultAtStep,
  listEveryStep,
  selectSecondFaults,
  throwNoSteps,
} from './strategies/every-step.ts'
import { acceptsClients, drawClients } from './strategies/generated-clients.ts'
import { drawClusterFaults, drawLag, drawPermanentFaults } from './strategies/random.ts'
import { drawPatientRequests, drawSequences } from './strategies/sequences.ts'
import { findGaps, type RunGaps } from './untested.ts'

export interface CaseOptions {
  readonly faults?: FaultOptions | undefined
  /** Where the faults are placed. With `none`, the baseline is the only case. Default: random. */
  readonly strategy?: 'random' | 'every-step' | 'none' | undefined
  readonly extensions?: Extensions | undefined
  /** Changes to the scenario for its runs with faults, such as a heavier workload. */
  readonly underFaults?: readonly Edit[] | undefined
}

export interface CaseResult {
  /** Its scenario gives the same fingerprint and verdict under `etcdsim run`. */
  readonly run: Run
  /** The generated steps. */
  readonly faults: readonly Step[]
  /** True if a workload, generated or not, has completed a request. Undefined for a generated scenario. */
  readonly hasClients: boolean | undefined
  /** The evidence and the warnings of the run without them. */
  readonly withoutFaults: Pick<Decision, 'evidence' | 'warnings'>
  /** Says which expectations of the scenario the run has left out. Null if there are none. */
  readonly unchecked: string | null
  /** True if `run` is the baseline, which has failed. */
  readonly failsWithoutFaults: boolean
  /** The results of the user's properties. The baseline can satisfy a `sometimes` too. */
  readonly customChecks: readonly RunCheck[]
  /** See `CaseDecision.exemptions`. */
  readonly exemptions: CaseDecision['exemptions']
  /** Undefined if `run` is the baseline. */
  readonly gaps: RunGaps | undefined
  /** The scenario of `run`, as it is written. */
  readonly document: ScenarioDocument
  /** Undefined if the scenario's own expectations have decided the verdict. */
  readonly baseline: Baseline | undefined
}

/** A run that has ended, and its verdict. */
export interface DecidedRun {
  readonly document: ScenarioDocument
  readonly simulation: Simulation
  /** What the run was held to. See `decideCase`. */
  readonly baseline: Baseline | undefined
  readonly decision: CaseDecision
  /** For a run that has ended early: the number of the first step that it left out, or null. */
  readonly skippedStep?: number | null | undefined
  /** True for the repetition of a run whose steps came too early; see early-steps.ts. */
  readonly isPostponed?: boolean
}

/** The run without generated faults. */
export interface BaselineRun extends DecidedRun {
  /**
   * The time from which nothing happens in a scenario whose duration its author has not chosen.
   * Faults still start until its end, but the check of recovery does not wait for that.
   */
  readonly idleFrom?: SimTime | undefined
}

/**
 * Runs a scenario as it is written.
 * @param advance Runs the simulation. Default: to its end.
 * @throws {SimError} The codes of `Simulation.start`.
 */
export function runBaseline(
  given: ScenarioDocument,
  seed: string,
  extensions?: Extensions,
  advance = (simulation: Simulation): unknown => simulation.runToEnd(),
): BaselineRun {
  const { source } = given
  // Only the text has the line numbers for a report.
  const written = source ? parseScenario(source.text, source.options) : resolveDocument(given)
  // A scenario with a fixed seed holds only with that seed, so other seeds vary just its faults.
  const keepsSeed = written.fixedSeed || written.expectedFailure !== null
  const document = keepsSeed ? given : edit(given, [set(['seed'], seed)])
  const simulation = Simulation.start(keepsSeed ? written : { ...written, seed }, extensions)
  advance(simulation)
  return {
    document,
    simulation,
    baseline: undefined,
    decision: decideCase(simulation, undefined, { isSearch: true }),
  }
}

/** The cases that follow from one baseline. */
export interface Cases {
  /** The number of cases: that of the possible faults for `every-step`, and otherwise 1. */
  readonly count: number
  /**
   * Runs a case. For `every-step` with more than one fault, also tries each later fault after it,
   * and returns the first pair that fails.
   * @param given The faults to inject instead of those of the strategy.
   */
  run(index?: number, given?: readonly Step[]): CaseResult
}

/** Returns the baseline as the only case. */
export const onlyBaseline = (first: BaselineRun): Cases => ({
  count: 1,
  run: () => toResult(first, first, []),
})

/**
 * Returns the cases of a scenario. One that fails as it is written gets no faults.
 * @throws {SimError} ENUMERATION_NO_STEPS, and the codes of `createFaultSpace`.
 */
export const createCases = (first: BaselineRun, seed: string, options: CaseOptions): Cases =>
  hasFailed(first) || options.strategy === 'none'
    ? onlyBaseline(first)
    : new FaultCases(first, seed, options)

const hasFailed = ({ decision }: DecidedRun): boolean => decision.verdict.kind === 'failed'

export class FaultCases implements Cases {
  readonly count: number
  private readonly first: BaselineRun
  private readonly seed: string
  private readonly options: CaseOptions
  private readonly space: FaultSpace
  private readonly everyStep: readonly FaultAtStep[] | undefined
  private baseline: Baseline

  constructor(first: BaselineRun, seed: string, options: CaseOptions) {
    const { simulation, idleFrom } = first
    this.first = first
    this.seed = seed
    this.options = options
    this.baseline = first.baseline ?? observeBaseline(simulation, true)
    const end = idleFrom === undefined ? simulation.now : simulation.scenario.endsAt
    this.space = this.createSpace(simulation, end)
    this.everyStep = options.strategy === 'every-step' ? listEveryStep(this.space, seed) : undefined
    this.count = this.everyStep?.length ?? 1
    if (this.count === 0) throwNoSteps()
  }

  run(index = 0, given?: readonly Step[]): CaseResult {
    const single = given === undefined ? this.everyStep?.[index] : undefined
    const run = this.runWith(given ?? single?.steps ?? this.addClients(this.drawFaults()))
    const triesPairs = single && (this.options.faults?.max ?? 1) > 1 && !hasFailed(run)
    const reported = (triesPairs && this.findFailingPair(single, run.simulation)) || run
    return toResult(reported, this.first, reported.faults, this.space)
  }

  private findFailingPair(single: FaultAtStep, simulation: Simulation) {
    const space = this.createSpace(simulation, simulation.now)
    for (const next of selectSecondFaults(space, single, listEveryStep(space, this.seed))) {
      const pair = this.runWith([...single.steps, ...next.steps])
      if (hasFailed(pair)) return pair
    }
    return undefined
  }

  private createSpace(simulation: Simulation, end: SimTime): FaultSpace {
    const stop = recordsOf(simulation, 'action.applied').find(({ event }) =>
      isFinalHeal(event.action),
    )
    const cluster = profileCluster(simulation, { origin: 0, end: Math.min(end, stop?.t ?? end) })
    const { faults = {} } = this.options
    const { withinUs } = readTimes(faults)
    // An earlier fault could keep the cluster from coming up before its properties apply.
    const neededAt = simulation.properties.startedAt ?? 0
    const upAt = ms(100) * Math.ceil(neededAt / ms(100))
    const after = formatDuration(Math.min(upAt, withinUs)) as Duration
    const options = {
      ...faults,
      ...(upAt > 0 && { after: faults.after ?? after }),
      etcdVersion: simulation.scenario.etcdVersion,
    }
    const clients = { profile: profileScenario(simulation), isRealTime: false }
    return createFaultSpace(cluster.machines, options, clients, cluster, 'scenario')
  }

  private addClients(faults: readonly Step[]): readonly Step[] {
    const { simulation } = this.first
    if (!acceptsClients(simulation, this.baseline)) return faults
    const random = new Random(`clients ${this.seed}`)
    return [...faults, ...drawClients(this.space, random, simulation.scenario, faults)]
  }

  private drawFaults(): readonly Step[] {
    const { space } = this
    const { scenario, world } = this.first.simulation
    const workloads = world.startedWorkloads
    const random = new Random(`faults ${this.seed}`)
    // Under a workload, there is something for a fault to disturb at any time.
    const isBusy = workloads.some(({ config }) => !isAudit(config))
    const permanent = drawPermanentFaults(space, random)
    const hasRequests = scenario.steps.some(({ actions }) => actions.some(isRequestAction))
    const subject = isBusy || hasRequests ? 'other' : 'bootstrap'
    const aimed = drawDiscoveryFaults(space, new Random(`discovery ${this.seed}`), subject)
    const first = [...permanent, ...aimed].slice(0, space.options.max)
    const lag = first.length > 0 ? [] : drawLag(space, new Random(`lag ${this.seed}`))
    const placed = [...first, ...lag]
    const hasSequences = random.chance(isBusy ? 60 : 15) && placed.length === 0
    const sequences = hasSequences ? drawSequences(space, random) : []
    if (sequences.length > 0 && (space.options.max || random.chance(60))) return sequences
    // A run with a lagging member gets fewer faults, because it falls behind only while the others make progress.
    const max = space.options.max ?? (isBusy && lag.length === 0 ? 8 : 3)
    const faults = drawClusterFaults(
      { ...space, options: { ...space.options, max } },
      random,
      placed,
    )
    const requests = scenario.fuzz ? drawPatientRequests(space, random, faults) : []
    return [...sequences, ...faults.flat(), ...requests]
  }

  /**
   * Repeats a run with later steps. If a known upstream bug keeps a machine from ever coming up, no time
   * is late enough, and the run is set aside as it was before those steps.
   */
  private runLater(faults: readonly Step[], later: Postponement) {
    const { simulation } = this.first
    const repeated = this.runWith(faults, Infinity, later)
    const bootsLater = simulation.scenario.machines.some((one) => latestBootOf(one) >= later.from)
    if (!hasFailed(repeated) || isUnsafe(repeated, simulation) || bootsLater) return repeated
    const before = this.runWith(faults, later.from - 1)
    const isSetAside = before.decision.exemptions.some(({ kind }) => kind === 'set-aside')
    return isSetAside ? { ...before, skippedStep: undefined } : repeated
  }

  /**
   * @param cutAt If given, the scenario ends at this time, without its later steps.
   * @param postponed If given, the later steps are moved behind the faults.
   */
  private runWith(
    allFaults: readonly Step[],
    cutAt = Infinity,
    postponed?: Postponement,
  ): DecidedRun & Pick<CaseResult, 'faults'> {
    const { baseline, first } = this
    const { scenario, now } = first.simulation
    const { input } = first.document
    const isInTime = ({ at }: Step) => toMicros(at) <= cutAt
    const [own, faults] = [input.steps?.filter(isInTime) ?? [], allFaults.filter(isInTime)]
    const ownEnd = Math.min(first.idleFrom ?? now, cutAt) + (postponed?.byUs ?? 0)
    const lastAt = Math.max(ownEnd, endOfSteps(faults))
    const until = ms(100) * Math.ceil((lastAt + 1) / ms(100))
    const from = Math.min(until, ...faults.map(({ at }) => toMicros(at)))
    // The scenario's expectations describe it without faults, and a fault can make any step fail.
    const withFaults = edit(first.document, [
      ...(this.options.underFaults ?? []),
      ...(postponed?.edits ?? []),
      ...(cutAt === Infinity ? [] : endAt(input, cutAt)),
      ...['expect', 'narration', 'takeaway', 'expected-failure', 'strict'].map((key) =>
        remove([key]),
      ),
      ...own.map((_, index) => set(['steps', index, 'allow-failure'], true)),
      append(
        'steps',
        faults.map((step) => ({ ...step, 'allow-failure': true })),
      ),
      set(['allow-etcd-failure'], true),
    ])
    const start = (check: Baseline) => {
      const document = edit(withFaults, appendRecovery(scenario, check, { from, until }))
      const options = { ...this.options.extensions, strict: false }
      const simulation = Simulation.start(resolveDocument(document, own.length), options)
      return { document, simulation, baseline: check }
    }
    const { document, simulation } = start(baseline)
    const maxEvents = first.simulation.world.executedEventCount + MAX_GENERATED_EVENTS
    // The last minutes are cheaper to run than to cut off.
    const isWhole = cutAt === Infinity && postponed === undefined
    const end = isWhole ? findEarlyEnd(simulation, until - minutes(10), maxEvents) : undefined
    if (end !== undefined) return this.runWith(faults, end)
    simulation.runToEnd()
    const decision = decideCase(simulation, baseline)
    // The faults that never end were drawn for a minority of the baseline's voters. This run may have
    // other voters, or none: a bootstrap can need one particular machine.
    const hasOtherVoters =
      simulation.world.membership.current.clusterId === null ||
      decision.exemptions.some(({ kind }) => kind === 'waiver')
    const lacksOnlyProgress =
      decision.failures.length > 0 &&
      decision.failures.every((one) => one.isUnfinishedAudit || one.isEventual || one.knownBug)
    if (hasOtherVoters && lacksOnlyProgress && faults.some(lastsForever)) {
      const limit = (step: Step) => (lastsForever(step) ? { ...step, duration: '20s' } : step)
      return this.runWith(faults.map(limit), cutAt, postponed)
    }
    // A healthy baseline is audited only now, before the faults get the blame.
    const isStuck = baseline.audit && decision.failures.some((one) => one.isUnfinishedAudit)
    const audited = isStuck ? observeBaseline(first.simulation) : undefined
    if (audited && JSON.stringify(audited.audit) !== JSON.stringify(baseline.audit)) {
      this.baseline = { ...baseline, audit: audited.audit, waivers: audited.waivers }
      return this.runWith(faults, cutAt, postponed)
    }
    const check = toCheckWithoutDelays(simulation, baseline, decision)
    const second = check && finish(start(check))
    const decided =
      second && failsRecovery(second.decision)
        ? second
        : { document, simulation, baseline, decision }
    const mayBeEarly = isWhole && hasFailed(decided) && !scenario.fuzz
    const later = mayBeEarly && postponeEarlySteps(first, decided, endOfSteps(faults))
    if (later) return { ...this.runLater(faults, later), isPostponed: true }
    const skipped = input.steps?.findIndex((step) => !isInTime(step)) ?? -1
    const skippedStep = cutAt === Infinity ? undefined : skipped + 1 || null
    return { ...decided, faults, skippedStep }
  }
}

function finish(started: Omit<DecidedRun, 'decision'>): DecidedRun {
  started.simulation.runToEnd()
  return { ...started, decision: decideCase(started.simulation, started.baseline) }
}

/** Returns the edits that make a scenario end with the check of recovery from an outage. */
function appendRecovery(
  scenario: Scenario,
  baseline: Baseline,
  outage: { readonly from: SimTime; readonly until: SimTime },
): readonly Edit[] {
  const { audit, drainUs = 0 } = baseline
  const steps = [...listRepairs(scenario, baseline), ...(audit ? [audit] : [])]
  const endsAt =
    outage.until + (audit ? recoveryTimeAfter(outage.until - outage.from) + drainUs : 0)
  return [
    append('steps', startSteps({ at: outage.until }, steps)),
    set(['duration'], formatDuration(seconds(Math.ceil(endsAt / seconds(1))))),
    audit ? set(['end-with-workload'], true) : remove(['end-with-workload']),
  ]
}

/** Reports a run, and writes into its document what the search has added to the verdict. */
function toResult(
  decided: DecidedRun,
  first: BaselineRun,
  faults: readonly Step[],
  space?: FaultSpace,
): CaseResult {
  const { simulation, baseline, decision } = decided
  const { failures, found, exemptions, verdict } = decision
  const names = [...new Set(failures.map((one) => one.knownBug?.name ?? formatCheckName(one)))]
  const edits = [
    ...(found.length === 0 ? [] : [stateFailures(found, simulation)]),
    ...stateIntendedViolations(decided),
    ...(baseline && verdict.kind === 'expected-failure' ? [set(['expected-failure'], names)] : []),
  ]
  const document = edit(decided.document, edits)
  const scenario = edits.length === 0 ? simulation.scenario : resolveDocument(document)
  // Other warnings are about the scenario as it is written.
  const waived = decision.warnings.filter(({ kind }) => kind === 'waived-recovery')
  const warnings = [...first.decision.warnings, ...waived]
  const run = evaluateRun(simulation, undefined, { ...decision, scenario, warnings })
  const reached = summarizeChecks(first.simulation).filter(
    ({ kind, checked }) => kind === 'sometimes' && checked > 0,
  )
  const customChecks = selectCustomChecks(run.checks).map(
    (own) => (own.holds && reached.find(({ name }) => name === own.name)) || own,
  )
  const failsWithoutFaults = decided === first && failures.length > 0
  const hasClients = simulation.world.startedWorkloads.some(({ completed }) => completed > 0)
  return {
    run,
    faults,
    hasClients: scenario.fuzz ? undefined : hasClients,
    withoutFaults: first.decision,
    unchecked: describeUncheckedExpectations(first.simulation.scenario),
    failsWithoutFaults,
    customChecks,
    exemptions,
    gaps: decided === first ? undefined : findGaps({ ...decided, ...decision }, first, space),
    document,
    baseline,
  }
}

/** Returns the edits that keep the violations of the baseline from failing the scenario under `run`. */
function stateIntendedViolations({ simulation, baseline }: DecidedRun): readonly Edit[] {
  const by = formatDuration(simulation.scenario.endsAt)
  const violated = (baseline?.violated ?? []).filter((name) =>
    simulation.violations().some(({ invariant }) => invariant === name),
  )
  return violated.map((name) => append('expect', [{ by, violated: name }]))
}

/**
 * The events that a generated scenario may execute, and that faults may add to any scenario. A typical
 * run needs a fifth of them. A week of an outage that cannot be fast-forwarded would take minutes.
 */
export const MAX_GENERATED_EVENTS = 100_000

/**
 * Runs a scenario up to a time. Returns an earlier time at which it should end instead, because it has
 * executed `maxEvents` by then, or because that is the first of the times that `listFailures` returns.
 */
export function findEarlyEnd(
  simulation: Simulation,
  until: SimTime,
  maxEvents: number,
  listFailures = (): readonly SimTime[] => [],
): SimTime | undefined {
  while (simulation.now < until && !simulation.isFlooded) {
    const isSpent = simulation.world.executedEventCount >= maxEvents
    if (!isSpent) simulation.runUntil(until, { maxEvents: 20_000 })
    const { now, scenario } = simulation
    // The run is repeated up to its new end, and the rest of a long pause is not worth that.
    const pauseFrom = Math.max(0, ...scenario.steps.flatMap(({ at }) => (at <= now ? at : [])))
    const ends = isSpent ? [now, pauseFrom + minutes(5)] : listFailures()
    if (ends.length > 0) return Math.max(Math.min(...ends), ...scenario.machines.map(latestBootOf))
  }
  return undefined
}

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
