import { type Diagnosis, diagnose } from '../../analysis/diagnosis/diagnosis.ts'
import { Checker } from '../../analysis/invariants/checker.ts'
import type { Violation } from '../../analysis/invariants/invariant.ts'
import { startChecks } from '../../analysis/invariants/registry.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import type { TokenView } from '../../etcd/discovery/token-view.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Endpoint } from '../../sim/network/http.ts'
import type { DialOutlook } from '../../sim/network/reachability.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import { serviceOf, tokenPlaceOf } from '../../world/runtime/discovery-storage.ts'
import type { NotFound } from '../../world/runtime/role-aliases.ts'
import type { MachineView, OpenPort, RunningMember } from '../../world/runtime/view.ts'
import { World } from '../../world/runtime/world.ts'
import { type EventKind, RunEvents, type RunListener } from '../../world/trace/emitter.ts'
import type { Recorded } from '../../world/trace/event.ts'
import { FanOut } from '../../world/trace/fan-out.ts'
import { Packets } from '../../world/trace/packets.ts'
import { TraceStore, type Trace } from '../../world/trace/trace-store.ts'
import { withSeed } from '../fuzz/generate.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { compile, partsOf } from './compile.ts'
import { createDiagnosisContext } from './diagnosis-context.ts'
import { type ExpectationResult, Watch } from './expectation-monitor.ts'
import { NameBook, type Serving } from './member-names.ts'
import { Recording } from './recording.ts'
import { viewToken } from './registry-view.ts'
import type { RunView } from './run-view.ts'
import { checkKeep, type SimulationLimits, type SimulationOptions } from './simulation-options.ts'
import { Course } from './time-control.ts'

const MAX_EVENTS = 1_000_000_000

interface Parts {
  readonly scenario: Scenario
  readonly options: SimulationOptions
  readonly trace: TraceStore
  readonly packets: Packets
  readonly checker: Checker
  readonly watch: Watch
  readonly names: NameBook
  readonly recording: Recording
}

/**
 * A scenario at work: a world with its chronicle, its checks and its expectations.
 *
 * It can be run to a time or until a predicate holds, looked into, acted upon and forked. All times are whole
 * microseconds since its start: `seconds(30)`.
 *
 * @example
 * ```ts
 * import { seconds, Simulation } from 'etcdsim'
 * import { loadScenario } from 'etcdsim/node'
 *
 * const run = Simulation.start(loadScenario('scenarios/new-cluster.yaml'))
 * const leaders: (string | null)[] = []
 * run.on('raft.became-leader', ({ machine }) => leaders.push(machine))
 * run.runUntil(seconds(15))
 * run.apply({ kind: 'crash', machine: 'm1', disk: 'kept', lastsUs: seconds(2) })
 * run.runUntil(() => leaders.length === 2)
 *
 * const other = run.fork({ seed: 'other' }) // The same past, another future.
 * const story = run.recorded() // Runs again to this very moment.
 * ```
 */
export class Simulation implements RunView {
  readonly scenario: Scenario
  readonly options: SimulationOptions
  private readonly parts: Parts
  private readonly world: World
  private readonly listeners = new RunEvents()
  private readonly course: Course

  private constructor(parts: Parts, from?: Simulation) {
    const { scenario, options, trace, packets, checker, watch, names, recording } = parts
    this.parts = parts
    this.scenario = scenario
    this.options = options
    const sink = new FanOut([trace, checker, names, watch, this.listeners], packets)
    const world =
      from?.world.fork(sink, options.seed) ??
      World.create(compile(scenario, options), sink, partsOf(options))
    this.world = world
    const { listeners } = this
    const isComplete = options.packets === 'all'
    const courseParts = { world, watch, listeners, recording, view: this, isComplete }
    this.course = new Course(courseParts, from?.course)
  }

  /**
   * Begins a scenario: time is 0, and nothing has happened.
   *
   * @throws {SimError} BUG_UNKNOWN, BUG_NAME_TAKEN, INVARIANT_NAME_TAKEN, PRNG_MISSING_SEED,
   * SIMULATION_BAD_KEEP.
   */
  static start(scenario: Scenario, options: SimulationOptions = {}): Simulation {
    checkKeep(options.keep ?? 0)
    const story = withSeed(scenario, options.seed)
    return new Simulation({
      scenario: story,
      options,
      trace: new TraceStore(options.keep),
      packets: new Packets(options.packets),
      checker: new Checker(startChecks(options.invariants)),
      watch: new Watch(story.expect),
      names: new NameBook(),
      recording: new Recording(options.keepSteps ?? true),
    })
  }

  /** Microseconds since the start of the run. */
  get now(): SimTime {
    return this.world.now
  }

  /** Events handled so far. */
  get events(): number {
    return this.world.events
  }

  /** What its chance is drawn from: the scenario's seed, or the one in the options. */
  get seed(): string {
    return this.world.worldConfig.seed
  }

  /** Hash of the whole history so far: equal histories, equal texts. */
  get fingerprint(): string {
    return this.world.fingerprint
  }

  /** When the next event is due; an infinite time when nothing is pending. */
  get nextEventAt(): SimTime {
    return this.world.nextEventAt
  }

  /** Ports on which somebody listens now. */
  listening(): readonly OpenPort[] {
    return this.world.listening()
  }

  /** Everything worth telling that has happened, or the last of it (`keep`), in order. */
  get trace(): Trace {
    return this.parts.trace
  }

  /** Events of these kinds so far, in order; those that are not kept any more are left out. */
  *happened(kinds: ReadonlySet<string>): Generator<Recorded> {
    const { trace } = this
    if (this.isWhole) yield* trace.of(kinds)
    else for (const one of trace.from(trace.first)) if (kinds.has(one.event.kind)) yield one
  }

  /** Steps that looked for a leader or a follower when there was none, and what depended on them was not done. */
  get notFound(): readonly NotFound[] {
    return this.world.notFound
  }

  /** Whether the chronicle holds all events since the beginning. */
  get isWhole(): boolean {
    return this.trace.first === 1
  }

  /** The last packets, 2^20 at least, or all: when, from where, where to, and what became of each. */
  get packets(): Packets {
    return this.parts.packets
  }

  /** The checks at work. */
  get checks(): Checker {
    return this.parts.checker
  }

  /**
   * Calls the listener for each event of a kind (`*`: of all kinds) from now on. What it throws is thrown by
   * `runUntil` or `apply`, after the event is handled in full: the run can go on.
   */
  on<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    this.listeners.on(kind, listener)
    return this
  }

  /** Like `on`, for the next event only. */
  once<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    this.listeners.once(kind, listener)
    return this
  }

  /** Ends what `on` began. */
  off<K extends EventKind>(kind: K, listener: RunListener<K>): this {
    this.listeners.off(kind, listener)
    return this
  }

  /** Every machine as it is now: power, processes, how they ended; in the scenario's order. */
  machines(): readonly MachineView[] {
    return this.world.machines()
  }

  /** Every etcd that runs, by machine: role, term, log, members and keys as it knows them. */
  members(): readonly RunningMember[] {
    return this.world.members()
  }

  /**
   * What stands under a token at the discovery service; undefined without a service.
   *
   * @param token The scenario's own when left out.
   */
  registry(token: string | null = this.scenario.token): TokenView | undefined {
    const storage = this.world.discoveryStorage()
    if (token === null || storage === undefined) return undefined
    const { directory: above } = tokenPlaceOf(serviceOf(this.scenario.discovery))
    const signs = this.parts.names.signsUnder(token)
    return viewToken(storage, { token, above, now: this.now, signs })
  }

  /** Where each etcd of the machines served last, by its name. */
  servers(): ReadonlyMap<string, Serving> {
    return this.parts.names.servers
  }

  /**
   * The scenario's name of the machine on which an etcd of this name ran last; of the machine with
   * this id when none has; the name itself when it is nobody's.
   */
  machineOf(member: string): string {
    const seen = this.parts.names.machineOf(member)
    if (seen !== undefined) return seen
    const machine = this.scenario.machines.find(({ machineId }) => machineId === member)
    return machine?.name ?? member
  }

  /** What a dial from a host would meet right now, seen from above: nothing is sent. */
  reachability(from: string, target: Endpoint): DialOutlook {
    return this.world.reachability(from, target)
  }

  /** What broke an invariant so far, first things first, each with its chain of causes. */
  violations(): readonly Violation[] {
    return this.parts.checker.violations
  }

  /**
   * What went wrong so far: each trouble with its one cause, what follows from it, and a cure. Empty when all is
   * well; null when the first events are not kept, without which nothing can be told.
   */
  diagnoses(): readonly Diagnosis[] | null {
    return this.isWhole
      ? diagnose([...this.trace.unrepeated()], createDiagnosisContext(this))
      : null
  }

  /** What became of the expectations; those still open did not hold. */
  expectations(): readonly ExpectationResult[] {
    return this.parts.watch.results(this)
  }

  /**
   * Does something from outside, as the first thing in the next microsecond: the clock goes on to it. Steps of
   * a story stand there, too, so that `recorded` tells the same history. Several in a row share a moment.
   *
   * In a listener or a predicate it is only planned, and done when the event and its microsecond are over.
   *
   * @throws {SimError} WORLD_UNKNOWN_HOST, WORLD_UNKNOWN_BUG, WORLD_BAD_NUMBER and others about what
   * is wrong with the intervention; nothing is done then.
   */
  apply(action: Action): void {
    this.course.apply(action)
  }

  /**
   * Does something from outside at a time, before everything else that happens then. What is planned for now is
   * done as by `apply`, when time goes on.
   *
   * @throws {SimError} SIMULATION_BAD_TIME, and the codes of `apply`; nothing is planned then.
   */
  plan(at: SimTime, action: Action): void {
    this.course.plan(at, action)
  }

  /** What was applied and planned so far, besides the scenario's own steps, in this order. */
  get actions(): readonly PlannedStep[] {
    return this.parts.recording.steps
  }

  /** Whether anything was done to the run that its scenario, seed and options do not say. */
  get hasExternalActions(): boolean {
    return this.parts.recording.hasExternalActions
  }

  /**
   * This run as a story, which ends now: run again, also from a file that `serializeScenario` made, it has the same
   * events and, when all events of this microsecond are handled (`runUntil(now)`), the same fingerprint.
   *
   * Expectations and narration are left out: they told of a world that nobody disturbed. Bugs, programs and
   * invariants of one's own are handed to the new run as to this one.
   *
   * @throws {SimError} RUN_NOT_SERIALIZABLE after `stubRandom`, after `fork` with another seed, and without `keepSteps`.
   */
  recorded(): Scenario {
    return this.parts.recording.scenarioOf(this)
  }

  /** Hands out values in place of draws of a stream. */
  stubRandom(stream: string, values: readonly number[]): void {
    this.world.stubRandom(stream, values)
    this.parts.recording.hinder(`its chance "${stream}" was pinned`)
  }

  /**
   * Runs to a time (all its events included), or until a predicate holds after an event.
   *
   * @param until A predicate is tried until the scenario ends. What it or a listener throws is thrown here,
   * after the event is handled in full: the simulation can go on.
   * @throws {SimError} SIMULATION_BAD_TIME when the time has passed or is no whole microsecond;
   * SIMULATION_IS_RUNNING in a listener or a predicate.
   */
  runUntil(
    until: SimTime | ((simulation: Simulation) => boolean),
    limits: SimulationLimits = {},
  ): StopReason {
    const { maxEvents = MAX_EVENTS, by = this.scenario.endsAt } = limits
    const wanted = typeof until === 'number' ? until : () => until(this)
    return this.course.runUntil(wanted, { maxEvents, by })
  }

  /**
   * A copy that goes on by itself; listeners are not copied.
   *
   * @param options With a `seed`, chance is another one from now on: the same past, another future.
   * @throws {SimError} PRNG_MISSING_SEED.
   */
  fork({ seed = this.seed }: { readonly seed?: string } = {}): Simulation {
    const { scenario, options, trace, packets, checker, watch, names, recording } = this.parts
    const copies = {
      trace: trace.fork(),
      packets: packets.fork(),
      checker: checker.fork(),
      watch: watch.fork(),
      names: names.fork(),
      recording: recording.fork(),
    }
    if (seed !== this.seed) {
      copies.recording.hinder(`it has another seed since ${formatDuration(this.now)}`)
    }
    return new Simulation({ scenario, options: { ...options, seed }, ...copies }, this)
  }
}
