import { assert } from '../../base/assert.ts'
import { throwIssue } from '../../base/errors.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import type { MemberView } from '../../sim/host/member-view.ts'
import { rankOf, STEP, STOP } from '../../sim/kernel/event-priority.ts'
import { type StopReason, runLoop, type StepResult } from '../../sim/kernel/run-loop.ts'
import type { Endpoint } from '../../sim/network/http.ts'
import { type DialOutlook, reachability } from '../../sim/network/reachability.ts'
import { MAX_HOSTS } from '../../sim/network/state.ts'
import type { Action } from './action.ts'
import { intervene } from './actions/registry.ts'
import { checkAction, refuseHost } from './actions/validate.ts'
import { type InjectedBug, bugNamed, plantBugs } from './bug-hooks.ts'
import type { WorldConfig } from './config.ts'
import { Core, type MakeHost } from './core.ts'
import { startDiscovery } from './discovery-host.ts'
import { handleNext } from './dispatch.ts'
import { QuietTimes } from './fast-forward/fast-forward.ts'
import { DISCOVERY, FIRST_MACHINE, OPERATOR } from './hosts.ts'
import { connect } from './power.ts'
import { ProcessHost } from './process-host.ts'
import type { AnyProgram } from './processes.ts'
import { programTable } from './programs.ts'
import { FoundMachines, type NotFound } from './role-aliases.ts'
import { Plan } from './scheduled-steps.ts'
import type { WorldSink } from './trace-record.ts'
import {
  loadOf,
  type MachineView,
  machinesOf,
  membersOf,
  membersOn,
  type OpenPort,
  type RunningMember,
  portsOf,
  type WorldLoad,
} from './view.ts'

/** What a world can run besides the programs and rules of the real software. */
export interface WorldParts {
  /** The bug switches that blueprint and interventions may name. */
  readonly bugs?: readonly InjectedBug[]
  /** Programs that `start` interventions may name. */
  readonly programs?: readonly AnyProgram[]
}

/** Bounds of a run; reaching one is a named ending. */
export interface WorldLimits {
  /** Most events to live through: those of quiet times that are leapt over do not count. 10^9 when left out. */
  readonly maxEvents?: number
  /** Latest time when running until a predicate holds; none when left out. */
  readonly by?: SimTime
  /**
   * Whether a predicate may come true with an event of a kind that comes again and again. Without it no time is
   * leapt over while a predicate is waited for: it could look at anything.
   */
  readonly mayEnd?: (kind: string) => boolean
  /** Lives through quiet times, too, for whoever wants to hear of each packet. */
  readonly isComplete?: boolean
}

const MAX_EVENTS = 1_000_000_000
const makeHost: MakeHost = (core, process, row) => new ProcessHost(core, process, row)

/** A simulated world: machines, network and services in virtual time. */
export class World {
  readonly worldConfig: WorldConfig
  private readonly core: Core
  private readonly parts: WorldParts
  private readonly steps: Plan
  private readonly bugs: Set<string>
  private readonly quiet = new QuietTimes()
  private readonly found: FoundMachines

  private constructor(core: Core, parts: WorldParts, from?: World) {
    this.core = core
    this.worldConfig = core.worldConfig
    this.parts = parts
    this.steps = new Plan(from?.steps)
    this.found = new FoundMachines(from?.found)
    this.bugs = new Set(from?.bugs ?? core.worldConfig.bugs)
  }

  /**
   * Builds a world at time 0: nothing has happened, the first events are due.
   *
   * @throws {SimError} WORLD_TOO_MANY_MACHINES, WORLD_UNKNOWN_BUG, PRNG_MISSING_SEED.
   */
  static create(worldConfig: WorldConfig, sink: WorldSink, parts: WorldParts = {}): World {
    checkSize(worldConfig)
    const switches = worldConfig.bugs.map((name) => bugNamed(name, parts.bugs))
    const table = programTable(plantBugs(switches), parts.programs ?? [])
    const core = new Core(worldConfig, sink, { programs: table, makeHost })
    const world = new World(core, parts)
    connect(core, core.machine(OPERATOR))
    if (worldConfig.discovery !== null) startDiscovery(core)
    for (const machine of core.machines) {
      const { worldConfig: own } = machine
      if (own === null) continue
      if (own.bare) connect(core, machine)
      else if (own.bootsAt !== null) {
        world.plan(own.bootsAt, { kind: 'boot', machine: machine.name })
      }
    }
    for (const step of worldConfig.steps) world.plan(step.at, step.does)
    return world
  }

  /** Microseconds since the start of the run. */
  get now(): SimTime {
    return this.core.now
  }

  /** Events handled so far. */
  get events(): number {
    return this.core.handled
  }

  /** The same without those of quiet times that were leapt over. */
  get eventsLived(): number {
    return this.core.handled - this.core.skipped
  }

  /** Chronicled events so far. */
  get sequence(): number {
    return this.core.seq
  }

  /** Hash of the whole history so far: equal histories, equal texts. */
  get fingerprint(): string {
    const { fingerprint, handled, chance } = this.core
    const whole = fingerprint.clone()
    whole.fold(0, 0, handled, 0, chance.draws)
    return whole.text
  }

  /** When the next event is due, a timer that sleeps on included; NEVER when nothing is pending. */
  get nextEventAt(): SimTime {
    return this.core.queue.nextAt()
  }

  /** Ports on which a process listens now, by host in the order of the blueprint. */
  listening(): readonly OpenPort[] {
    return portsOf(this.core)
  }

  /** Handles one event. */
  step(): StepResult {
    return handleNext(this.core, this.doStep)
  }

  /**
   * Runs to a time (all its events included) or until a predicate holds after an event.
   * The answer says how the run ended; running on is always possible.
   */
  runUntil(until: SimTime | ((world: World) => boolean), limits: WorldLimits = {}): StopReason {
    const from = this.events
    const mostLived = this.eventsLived + (limits.maxEvents ?? MAX_EVENTS)
    const last = typeof until === 'number' ? until : (limits.by ?? NEVER)
    const mayEnd = typeof until === 'number' ? () => false : limits.mayEnd
    const isLeaping = limits.isComplete !== true && mayEnd !== undefined && Number.isFinite(last)
    for (;;) {
      const by = isLeaping ? Math.min(last, this.core.roundEnd) : last
      const rest = { by, maxEvents: mostLived - this.eventsLived }
      const end = this.run(typeof until === 'number' ? by : until, rest)
      if (!isLeaping || end.kind !== 'time-reached' || end.at === last) {
        return { kind: end.kind, at: end.at, events: this.events - from }
      }
      const horizon = { until: Math.min(last, this.steps.nextAt - 1), mayEnd }
      if (this.core.isQuiet) this.quiet.endRound(this.core, horizon)
      else this.quiet.beginAnew(this.core)
    }
  }

  private run(until: SimTime | ((world: World) => boolean), limits: WorldLimits): StopReason {
    const maxEvents = limits.maxEvents ?? MAX_EVENTS
    const stopAt = typeof until === 'number' ? until : limits.by
    assert(stopAt === undefined || stopAt >= this.now, 'a world runs forwards only')
    const stop =
      stopAt === undefined || stopAt === Number.POSITIVE_INFINITY
        ? undefined
        : this.core.queue.push(stopAt, rankOf(STOP, 0), 0, null, 0)
    const holds = typeof until === 'number' ? undefined : () => until(this)
    let isReached = false
    try {
      const end = runLoop(this, { maxEvents }, holds)
      isReached = end.kind === 'time-reached'
      return end
    } finally {
      // Also after a predicate or a step that throws: left behind, it would end a later run early.
      if (stop !== undefined && !isReached) this.core.queue.cancel(stop)
    }
  }

  /**
   * Does something from outside, now.
   *
   * @throws {SimError} when it names what does not exist; nothing is done then.
   */
  apply(action: Action): void {
    checkAction(this.core, this.found.example(this.core, action))
    this.act(action)
  }

  private act(action: Action): void {
    const does = this.found.settle(this.core, action)
    if (does === undefined) return
    intervene(this.core, does)
    if (does.kind === 'bug') this.plant(does.name)
  }

  /** Steps that looked for a leader or a follower when there was none. */
  get notFound(): readonly NotFound[] {
    return this.found.missed
  }

  /**
   * Does something from outside at a time, not before now. Steps of one time keep their order.
   *
   * @returns Its place among all that was planned, for `isPlanned`.
   * @throws {SimError} when it names what does not exist; nothing is planned then.
   */
  plan(at: SimTime, action: Action): number {
    assert(at >= this.now, 'a step lies in the future')
    checkAction(this.core, this.found.example(this.core, action))
    if (action.kind === 'bug') bugNamed(action.name, this.parts.bugs)
    const place = this.steps.add(at, action)
    this.core.queue.push(at, rankOf(STEP, 0), place, null, 0)
    return place
  }

  /** Whether a step is still to come. */
  isPlanned(place: number): boolean {
    return this.steps.has(place)
  }

  /** Hands values out in place of draws of a stream, e.g. "retry-interval m1". */
  stubRandom(stream: string, values: readonly number[]): void {
    this.core.chance.pin(stream, values)
  }

  /** An independent copy that goes on exactly like this one, or by the chance of another seed. */
  fork(sink: WorldSink, seed = this.worldConfig.seed): World {
    const { programs } = this.core
    const core = new Core({ ...this.worldConfig, seed }, sink, { programs, makeHost }, this.core)
    return new World(core, this.parts, this)
  }

  /** How much is pending, open and waiting right now. */
  load(): WorldLoad {
    return loadOf(this.core)
  }

  /** All machines of the blueprint, in its order. */
  machines(): readonly MachineView[] {
    return machinesOf(this.core)
  }

  /**
   * Every running member of a cluster (`Program.inspect`), by machine in the blueprint's order, oldest first.
   */
  members(): readonly RunningMember[] {
    return membersOf(this.core)
  }

  /**
   * What a dial from a host would meet right now, seen from above: nothing is sent.
   *
   * @throws {SimError} WORLD_UNKNOWN_HOST.
   */
  reachability(from: string, target: Endpoint): DialOutlook {
    const number = this.core.hostNumbers.get(from) ?? refuseHost(this.core, from, 'a dial')
    return reachability(this.core.network, number, target, (host, port) => {
      const open = this.core.machine(host).listeners.filter((listener) => listener.port === port)
      return open.map(({ address }) => address)
    })
  }

  /** What the discovery service stores; undefined while its storage does not run. */
  discoveryStorage(): MemberView | undefined {
    return membersOn(this.core, DISCOVERY)[0]
  }

  private readonly doStep = (position: number): void => {
    const action = this.steps.take(position)
    // It was checked when it was planned.
    if (action !== undefined) this.act(action)
  }

  private plant(name: string): void {
    this.bugs.add(name)
    const switches = [...this.bugs].map((bug) => bugNamed(bug, this.parts.bugs))
    this.core.replacePrograms(programTable(plantBugs(switches), this.parts.programs ?? []))
  }
}

/** Beyond, two links would have one number. */
function checkSize({ machines }: WorldConfig): void {
  const most = MAX_HOSTS - FIRST_MACHINE
  if (machines.length <= most) return
  throwIssue({
    code: 'WORLD_TOO_MANY_MACHINES',
    message: `${machines.length} machines are more than one network has numbers for.`,
    hint: `Declare at most ${most}.`,
  })
}
