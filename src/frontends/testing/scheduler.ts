import { AsyncResource } from 'node:async_hooks'
import { getEventListeners } from 'node:events'
import seedrandom from 'seedrandom'
import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import {
  type AppInstance,
  type AppRequest,
  type RequestHandle,
  type ResponseHandler,
  runInAppInstance,
} from './app-context.ts'
import type { FaultInjector } from './fault-injector.ts'
import { MachineClock } from './machine-clock.ts'
import { drainMicrotasks, startMonitoring, stopMonitoring, waitForRealIo } from './real-io.ts'
import { RequestDispatcher } from './request-dispatcher.ts'
import { type PendingTimer, TimerQueue } from './timer-queue.ts'

export type AppMain = (instance: AppInstance) => unknown

/** An application to run on one machine, across restarts. */
export interface AppSpec {
  readonly machine: string
  readonly code: AppMain
  /** Virtual time at which the application is stopped if it is still running. */
  readonly until: SimTime
  readonly restarts: boolean
}

interface ScheduledApp extends AppSpec {
  readonly end: (thrown?: CaughtError) => void
  /** Undefined while the machine is powered off. */
  instance: ScheduledInstance | undefined
}

class ScheduledInstance implements AppInstance {
  readonly machine: string
  /** Number of in-flight requests. */
  pendingRequests = 0
  readonly timers = new Set<PendingTimer>()
  private readonly abortController = new AbortController()
  readonly signal: AbortSignal = this.abortController.signal
  private readonly scheduler: Scheduler
  private readonly seed: string
  private prng: (() => number) | undefined

  constructor(scheduler: Scheduler, machine: string, instanceNumber: number) {
    this.scheduler = scheduler
    this.machine = machine
    this.seed = `${scheduler.run.seed} ${machine} ${instanceNumber}`
  }

  /**
   * True if nothing in the simulation can resume this instance: it has no request, timer or abort
   * listener.
   */
  get isStuck(): boolean {
    const hasPendingWork = this.pendingRequests + this.timers.size > 0
    return !hasPendingWork && getEventListeners(this.signal, 'abort').length === 0
  }

  end(): void {
    this.abortController.abort()
  }

  random(): number {
    this.prng ??= seedrandom(this.seed)
    return this.prng()
  }

  monotonic(): SimTime {
    const { now } = this.scheduler.run
    return this.scheduler.readClock(this.machine).monotonic(now)
  }

  wallClock(): SimTime {
    const { now, scenario } = this.scheduler.run
    return scenario.startUs + now + this.scheduler.readClock(this.machine).offsetAt(now)
  }

  setTimer(after: SimTime, callback: () => void): () => void {
    return this.scheduler.setTimer(this, after, callback)
  }

  send(request: AppRequest, handler: ResponseHandler): RequestHandle {
    return this.scheduler.send(this, request, handler)
  }

  fail(value: unknown): void {
    this.scheduler.fail(this, value)
  }
}

interface CaughtError {
  readonly value: unknown
}

/**
 * Maximum clock reads without yielding. More means a busy-wait, which never ends in virtual time.
 */
const MAX_CLOCK_READS = 1_000_000

/**
 * Runs application code deterministically in virtual time. It runs one task at a time (a timer, a
 * response, a power change), and before each waits for microtasks and real I/O to finish. Time
 * advances only when no task is ready.
 */
export class Scheduler {
  readonly run: Simulation
  /** The first error thrown by application code. */
  failure: CaughtError | undefined
  private readonly faults: FaultInjector
  private readonly requests: RequestDispatcher
  private readonly clocks = new Map<string, MachineClock>()
  private readonly apps = new Set<ScheduledApp>()
  private readonly paused = new Set<string>()
  /** FIFO queue of tasks to run before virtual time advances. */
  private readonly tasks: (() => void)[] = []
  private readonly timers = new TimerQueue()
  /**
   * Callbacks that settle the promises returned by `start`. They are deferred until the current
   * task is done.
   */
  private readonly completions: (() => void)[] = []
  private instanceCount = 0
  private clockReads = 0
  private isLoopRunning = false

  constructor(run: Simulation, faults: FaultInjector) {
    this.run = run
    this.faults = faults
    this.requests = new RequestDispatcher(run, (job) => this.tasks.push(job))
    const onPowerOff = ({ machine }: { readonly machine: string | null }) =>
      this.tasks.push(() => this.handlePowerOff(machine))
    const onPowerOn = ({ machine }: { readonly machine: string | null }) => {
      if (this.hasStoppedApp(machine)) this.tasks.push(() => this.handlePowerOn(machine))
    }
    run.on('machine.powered-off', onPowerOff)
    run.on('machine.crashed', onPowerOff)
    run.on('machine.powered-on', onPowerOn)
    run.on('unit.started', onPowerOn)
    run.on('machine.paused', ({ machine }) => this.paused.add(machine ?? ''))
    run.on('machine.resumed', ({ machine }) =>
      this.tasks.push(() => this.paused.delete(machine ?? '')),
    )
    run.on('clock.skewed', ({ machine, t, event }) =>
      this.clockOf(machine ?? '').skew(t, event.byUs, event.driftPpm),
    )
  }

  /** True while any application has not finished. */
  get isBusy(): boolean {
    return this.apps.size > 0
  }

  /**
   * Runs an application on a machine. Resolves when it finishes, and rejects with an error that it
   * does not catch.
   */
  start(spec: AppSpec): Promise<void> {
    return new Promise((resolve, reject) => {
      const end: ScheduledApp['end'] = (thrown) => {
        this.apps.delete(app)
        if (app.instance !== undefined) this.requests.closeStreams(app.instance)
        app.instance?.end()
        this.failure ??= thrown
        this.completions.push(() => (thrown === undefined ? resolve() : reject(thrown.value)))
      }
      const app: ScheduledApp = { ...spec, end, instance: undefined }
      this.apps.add(app)
      this.tasks.push(() => this.startInstance(app))
      if (!this.isLoopRunning) void this.runLoop()
    })
  }

  /** Implements `AppInstance.setTimer`. */
  setTimer(instance: ScheduledInstance, after: SimTime, callback: () => void): () => void {
    const delay = this.clockOf(instance.machine).toVirtualDuration(Math.max(0, after))
    // The callback runs in the async context of the code that set the timer.
    const context = new AsyncResource('ETCDSIMTIMER')
    const fire = () => {
      cancel()
      try {
        context.runInAsyncScope(callback)
      } catch (value) {
        this.fail(instance, value)
      }
    }
    const timer = { at: this.run.now + delay, machine: instance.machine, fire }
    const cancel = () => {
      instance.timers.delete(timer)
      this.timers.remove(timer)
    }
    this.timers.add(timer)
    instance.timers.add(timer)
    return cancel
  }

  /** Implements `AppInstance.send`. */
  send(instance: ScheduledInstance, request: AppRequest, handler: ResponseHandler): RequestHandle {
    return this.requests.add(instance, request, handler)
  }

  /** Fails the test with an error that the application did not catch. */
  fail(instance: ScheduledInstance, value: unknown): void {
    if (instance.signal.aborted) return
    for (const app of this.apps) if (app.instance === instance) app.end({ value })
    this.failure ??= { value }
  }

  /** Returns a machine's clock and counts the read, to detect busy-waiting. */
  readClock(machine: string): MachineClock {
    this.clockReads += 1
    if (this.clockReads > MAX_CLOCK_READS) {
      throw new Error(
        `The application on ${machine} is busy-waiting on the clock, which does not advance while code runs. Use a timer instead.`,
      )
    }
    return this.clockOf(machine)
  }

  private clockOf(machine: string): MachineClock {
    const clock = this.clocks.get(machine) ?? new MachineClock()
    this.clocks.set(machine, clock)
    return clock
  }

  private async runLoop(): Promise<void> {
    this.isLoopRunning = true
    startMonitoring()
    try {
      for (;;) {
        for (const complete of this.completions.splice(0)) complete()
        await drainMicrotasks()
        await waitForRealIo()
        if (this.failure !== undefined || this.apps.size === 0) break
        this.clockReads = 0
        this.requests.flush()
        const next = this.tasks.shift() ?? this.nextDueTimer()
        if (next === undefined) this.advanceTime()
        else next()
      }
    } catch (value) {
      this.failure ??= { value }
    }
    stopMonitoring()
    this.isLoopRunning = false
    for (const app of [...this.apps]) app.end(this.failure)
    for (const complete of this.completions.splice(0)) complete()
  }

  private advanceTime(): void {
    const apps = [...this.apps]
    const expired = apps.filter(({ until }) => until <= this.run.now)
    for (const app of expired) app.end()
    if (expired.length > 0) return
    if (apps.every(({ instance }) => instance?.isStuck === true)) throwDeadlock(apps)
    const next = this.timers.first((machine) => this.paused.has(machine))?.at ?? Infinity
    const by = Math.min(next, ...apps.map(({ until }) => until))
    this.faults.advance(by, () => this.tasks.length > 0)
  }

  private nextDueTimer(): (() => void) | undefined {
    const timer = this.timers.first((machine) => this.paused.has(machine))
    return timer === undefined || timer.at > this.run.now ? undefined : timer.fire
  }

  private startInstance(app: ScheduledApp): void {
    if (!this.apps.has(app) || app.instance !== undefined || !this.hasPower(app.machine)) return
    this.instanceCount += 1
    const instance = new ScheduledInstance(this, app.machine, this.instanceCount)
    app.instance = instance
    void runInAppInstance(instance, async () => {
      try {
        await app.code(instance)
        if (!instance.signal.aborted) app.end()
      } catch (value) {
        if (!instance.signal.aborted) app.end({ value })
      }
    })
  }

  private hasPower(name: string): boolean {
    const machine = this.run.machines().find((candidate) => candidate.name === name)
    // Hosts that are not machines, such as `operator`, are always on.
    return machine === undefined || machine.power === 'on'
  }

  /**
   * Stops the applications of a machine that lost power. Their pending timers and requests never
   * complete.
   */
  private handlePowerOff(machine: string | null): void {
    this.paused.delete(machine ?? '')
    for (const app of [...this.apps]) {
      if (app.machine !== machine || app.instance === undefined) continue
      for (const timer of app.instance.timers) this.timers.remove(timer)
      app.instance.end()
      app.instance = undefined
      if (!app.restarts) app.end()
    }
  }

  private hasStoppedApp(machine: string | null): boolean {
    return [...this.apps].some((app) => app.machine === machine && app.instance === undefined)
  }

  private handlePowerOn(machine: string | null): void {
    for (const app of this.apps) if (app.machine === machine) this.startInstance(app)
  }
}

function throwDeadlock(apps: readonly AppSpec[]): never {
  const machines = apps.map(({ machine }) => machine).join(', ')
  throw new Error(
    `The application on ${machines} is waiting for something outside the simulation: it has no pending timer or request.`,
  )
}
