import { AsyncResource } from 'node:async_hooks'
import { getEventListeners } from 'node:events'
import seedrandom from 'seedrandom'
import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { type Caller, type Life, runInLife, type Sent, type WebRequest } from './app-context.ts'
import { Calls } from './calls.ts'
import type { FaultPlan } from './fault-plan.ts'
import { MachineClock } from './machine-clock.ts'
import { beginWatching, endWatching, outsideWork, queueRunsDry } from './real-io.ts'
import { type Sleeper, Sleepers } from './timer-queue.ts'

/** Code that runs on a machine. */
export type LifeCode = (life: Life) => unknown

/** What a machine is to do, over all its restarts. */
export interface Part {
  readonly machine: string
  readonly code: LifeCode
  /** Code that has not ended by then just stops. */
  readonly until: SimTime
  readonly restarts: boolean
}

interface Role extends Part {
  readonly end: (thrown?: Thrown) => void
  /** Undefined while the machine has no power. */
  life: StageLife | undefined
}

/** See `Life`. */
class StageLife implements Life {
  readonly machine: string
  /** Requests under way. */
  waits = 0
  readonly sleepers = new Set<Sleeper>()
  private readonly death = new AbortController()
  readonly over: AbortSignal = this.death.signal
  private readonly stage: Stage
  private readonly chance: string
  private draw: (() => number) | undefined

  constructor(stage: Stage, machine: string, number: number) {
    this.stage = stage
    this.machine = machine
    this.chance = `${stage.run.seed} ${machine} ${number}`
  }

  /** Nothing in the simulation can wake it: not even its own end, unless it listens for that. */
  get isStuck(): boolean {
    const isAwake = this.waits + this.sleepers.size > 0
    return !isAwake && getEventListeners(this.over, 'abort').length === 0
  }

  end(): void {
    this.death.abort()
  }

  random(): number {
    this.draw ??= seedrandom(this.chance)
    return this.draw()
  }

  monotonic(): SimTime {
    const { now } = this.stage.run
    return this.stage.readClock(this.machine).monotonic(now)
  }

  wallClock(): SimTime {
    const { now, scenario } = this.stage.run
    return scenario.startUs + now + this.stage.readClock(this.machine).aheadAt(now)
  }

  wake(after: SimTime, callback: () => void): () => void {
    return this.stage.wake(this, after, callback)
  }

  send(request: WebRequest, caller: Caller): Sent {
    return this.stage.send(this, request, caller)
  }

  fail(value: unknown): void {
    this.stage.fail(this, value)
  }
}

interface Thrown {
  readonly value: unknown
}

/** Reads of a clock between two moments: beyond, code waits for a time that comes only when it rests. */
const MAX_READS = 1_000_000

/**
 * Lets code of one's own act in virtual time: one thing at a time, always in the same order. Before the next
 * thing happens, all promises have settled that can.
 */
export class Stage {
  readonly run: Simulation
  /** What has failed first. */
  failure: Thrown | undefined
  private readonly faults: FaultPlan
  private readonly calls: Calls
  private readonly clocks = new Map<string, MachineClock>()
  private readonly roles = new Set<Role>()
  private readonly paused = new Set<string>()
  /** What is to be done before time goes on, in order. */
  private readonly inbox: (() => void)[] = []
  private readonly sleepers = new Sleepers()
  /** Tells the test that code has ended; not before everything else has come to rest. */
  private readonly endings: (() => void)[] = []
  private begun = 0
  private reads = 0
  private isDriven = false

  constructor(run: Simulation, faults: FaultPlan) {
    this.run = run
    this.faults = faults
    this.calls = new Calls(run, (job) => this.inbox.push(job))
    const lose = ({ machine }: { readonly machine: string | null }) =>
      this.inbox.push(() => this.lose(machine))
    const rise = ({ machine }: { readonly machine: string | null }) => {
      if (this.awaits(machine)) this.inbox.push(() => this.rise(machine))
    }
    run.on('machine.powered-off', lose)
    run.on('machine.crashed', lose)
    run.on('machine.powered-on', rise)
    run.on('unit.started', rise)
    run.on('machine.paused', ({ machine }) => this.paused.add(machine ?? ''))
    run.on('machine.resumed', ({ machine }) =>
      this.inbox.push(() => this.paused.delete(machine ?? '')),
    )
    run.on('clock.skewed', ({ machine, t, event }) =>
      this.clockOf(machine ?? '').skew(t, event.byUs, event.driftPpm),
    )
  }

  /** Whether code runs or waits. */
  get isBusy(): boolean {
    return this.roles.size > 0
  }

  /** Runs code on a machine until it ends; rejects with what escapes from it. */
  play(part: Part): Promise<void> {
    return new Promise((resolve, reject) => {
      const end: Role['end'] = (thrown) => {
        this.roles.delete(role)
        if (role.life !== undefined) this.calls.leave(role.life)
        role.life?.end()
        this.failure ??= thrown
        this.endings.push(() => (thrown === undefined ? resolve() : reject(thrown.value)))
      }
      const role: Role = { ...part, end, life: undefined }
      this.roles.add(role)
      this.inbox.push(() => this.begin(role))
      if (!this.isDriven) void this.drive()
    })
  }

  /** See `Life.wake`. */
  wake(life: StageLife, after: SimTime, callback: () => void): () => void {
    const span = this.clockOf(life.machine).trueSpan(Math.max(0, after))
    // The code goes on within its own asynchronous context.
    const context = new AsyncResource('ETCDSIMTIMER')
    const wake = () => {
      drop()
      try {
        context.runInAsyncScope(callback)
      } catch (value) {
        this.fail(life, value)
      }
    }
    const sleeper = { at: this.run.now + span, machine: life.machine, wake }
    const drop = () => {
      life.sleepers.delete(sleeper)
      this.sleepers.drop(sleeper)
    }
    this.sleepers.add(sleeper)
    life.sleepers.add(sleeper)
    return drop
  }

  /** See `Life.send`. */
  send(life: StageLife, request: WebRequest, caller: Caller): Sent {
    return this.calls.take(life, request, caller)
  }

  /** Ends the test with an error that has escaped from the code of a life. */
  fail(life: StageLife, value: unknown): void {
    if (life.over.aborted) return
    for (const role of this.roles) if (role.life === life) role.end({ value })
    this.failure ??= { value }
  }

  /** The clock of a machine, for code that reads it. */
  readClock(machine: string): MachineClock {
    this.reads += 1
    if (this.reads > MAX_READS) {
      throw new Error(
        `The code on ${machine} waits by reading the clock, which stands still while code runs. Let it wait by a timer.`,
      )
    }
    return this.clockOf(machine)
  }

  private clockOf(machine: string): MachineClock {
    const known = this.clocks.get(machine) ?? new MachineClock()
    this.clocks.set(machine, known)
    return known
  }

  private async drive(): Promise<void> {
    this.isDriven = true
    beginWatching()
    try {
      for (;;) {
        for (const tell of this.endings.splice(0)) tell()
        await queueRunsDry()
        await outsideWork()
        if (this.failure !== undefined || this.roles.size === 0) break
        this.reads = 0
        this.calls.send()
        const next = this.inbox.shift() ?? this.dueSleeper()
        if (next === undefined) this.letTimePass()
        else next()
      }
    } catch (value) {
      this.failure ??= { value }
    }
    endWatching()
    this.isDriven = false
    for (const role of [...this.roles]) role.end(this.failure)
    for (const tell of this.endings.splice(0)) tell()
  }

  private letTimePass(): void {
    const roles = [...this.roles]
    const late = roles.filter(({ until }) => until <= this.run.now)
    for (const role of late) role.end()
    if (late.length > 0) return
    if (roles.every(({ life }) => life?.isStuck === true)) refuseToWait(roles)
    const next = this.sleepers.first((machine) => this.paused.has(machine))?.at ?? Infinity
    const by = Math.min(next, ...roles.map(({ until }) => until))
    this.faults.advance(by, () => this.inbox.length > 0)
  }

  private dueSleeper(): (() => void) | undefined {
    const sleeper = this.sleepers.first((machine) => this.paused.has(machine))
    return sleeper === undefined || sleeper.at > this.run.now ? undefined : sleeper.wake
  }

  private begin(role: Role): void {
    if (!this.roles.has(role) || role.life !== undefined || !this.hasPower(role.machine)) return
    this.begun += 1
    const life = new StageLife(this, role.machine, this.begun)
    role.life = life
    void runInLife(life, async () => {
      try {
        await role.code(life)
        if (!life.over.aborted) role.end()
      } catch (value) {
        if (!life.over.aborted) role.end({ value })
      }
    })
  }

  private hasPower(name: string): boolean {
    const machine = this.run.machines().find((one) => one.name === name)
    // A host that is no machine of the scenario always has power.
    return machine === undefined || machine.power === 'on'
  }

  /** Code on a machine without power is not told: nothing it waits for will ever come. */
  private lose(machine: string | null): void {
    this.paused.delete(machine ?? '')
    for (const role of [...this.roles]) {
      if (role.machine !== machine || role.life === undefined) continue
      for (const sleeper of role.life.sleepers) this.sleepers.drop(sleeper)
      role.life.end()
      role.life = undefined
      if (!role.restarts) role.end()
    }
  }

  private awaits(machine: string | null): boolean {
    return [...this.roles].some((role) => role.machine === machine && role.life === undefined)
  }

  private rise(machine: string | null): void {
    for (const role of this.roles) if (role.machine === machine) this.begin(role)
  }
}

function refuseToWait(roles: readonly Part[]): never {
  const who = roles.map(({ machine }) => machine).join(', ')
  throw new Error(
    `The code on ${who} waits for something outside of the simulation: no timer and no request is left that could wake it.`,
  )
}
