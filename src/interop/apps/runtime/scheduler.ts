// Runs Node code in virtual time, beside a simulation.
//
// The state of an application is not plain data, so it cannot live in the simulation's event queue.
// The `Scheduler` keeps a second queue of tasks (timers, packets, faults) and alternates between
// the two. It runs one task at a time and then lets Node's real event loop go quiet
// (event-loop.ts), so the seed determines the order of all callbacks. process.ts is the state of
// one simulated Node process, apps.ts starts and restarts processes, and test-process.ts runs the
// test's own code.

import type { ClusterView } from '../../../analysis/invariants/property.ts'
import { partitionPoint } from '../../../base/sorted.ts'
import { minutes, type SimTime } from '../../../base/time.ts'
import { STATELESS_KINDS } from '../../../harness/engine/expectation-monitor.ts'
import type { Simulation } from '../../../harness/engine/simulation.ts'
import type { Action } from '../../../world/actions/action.ts'
import type { EventKind, RunListener } from '../../../world/trace/emitter.ts'
import { EVENT_KINDS, isOnDemand } from '../../../world/trace/event-schema.ts'
import { runAs, setActiveTest, type TaskOwner } from './context.ts'
import { EventLoopMonitor } from './event-loop.ts'

export interface Task {
  readonly at: SimTime
  readonly run: () => void
  /** Absent if the task runs no application code. */
  readonly owner?: TaskOwner
  readonly isCancelled?: () => boolean
}

interface Waiter {
  readonly by: SimTime
  readonly isDone: () => boolean
  readonly resolve: () => void
  readonly reject: (error: unknown) => void
}

/**
 * The scheduler looks ahead (see `lookAhead`) only after the applications have not used the
 * simulation for this long.
 */
const MIN_QUIET_US = minutes(1)
/** Looking ahead by less than this costs more than it saves. */
const MIN_LOOKAHEAD_US = minutes(10)
/**
 * The maximum length of a lookahead, as a multiple of the time since the simulation was last used.
 */
const LOOKAHEAD_FACTOR = 2000

export class Scheduler {
  /** The first error that fails the test. */
  failure: { readonly value: unknown } | undefined
  readonly eventLoop = new EventLoopMonitor()
  /** The test's own process, in which observers, listeners and invariants run. */
  test: TaskOwner | undefined
  /** Called after every task and every advance of time. An exception fails the test. */
  readonly observers = new Set<() => void>()
  /**
   * Called before each task of a process. The returned function is called once the event loop is
   * quiet again.
   */
  aroundTask: (owner: TaskOwner) => () => void = () => () => undefined
  /**
   * The same object as `simulation`, but not advanced to the scheduler's time first, so its clock
   * may be earlier than `now`. Read from it only state that cannot change without an event that
   * `on` has subscribed to.
   */
  readonly lagging: Simulation
  /** The pending tasks, sorted by time and then by order of insertion. */
  private readonly tasks: Task[] = []
  /** Tasks that became due while their owner could not run. */
  private held: Task[] = []
  private readonly waiters = new Set<Waiter>()
  private readonly kinds = new Set<EventKind>()
  private isInterrupted = false
  private isLooping = false
  private isStopped = false
  private time: SimTime = 0
  private lastUsedAt: SimTime = 0
  /** A lookahead has shown that the simulation emits no subscribed event until this time. */
  private quietUntil: SimTime = 0

  constructor(simulation: Simulation) {
    this.lagging = simulation
    // The scheduler checks what it waits for only after a task.
    simulation.onResult = () => this.after(0, () => undefined)
  }

  get now(): SimTime {
    return Math.max(this.time, this.lagging.now)
  }

  /** The simulation, advanced to the scheduler's current time. */
  get simulation(): Simulation {
    this.catchUp()
    this.lastUsedAt = this.now
    this.quietUntil = 0
    return this.lagging
  }

  /** Schedules an action of the simulation for the next microsecond. */
  apply(action: Action): void {
    if (this.isStopped) return
    const { simulation } = this
    simulation.schedule(simulation.now, action)
  }

  /**
   * Subscribes to events of the simulation. A listener may schedule tasks, but must not run
   * application code.
   */
  on<K extends EventKind>(kind: K, listener: RunListener<K>): void {
    this.kinds.add(kind)
    this.lagging.listeners.on(kind, listener)
  }

  /** Calls `observe` after every event, except while the simulation catches up with idle time. */
  observeState(observe: (cluster: ClusterView) => void): void {
    for (const kind of EVENT_KINDS as readonly EventKind[])
      if (!STATELESS_KINDS.has(kind) && !isOnDemand(kind)) this.kinds.add(kind)
    this.simulation.stateObservers.push((cluster) => {
      if (!this.isStopped && this.lagging.now >= this.time) observe(cluster)
    })
  }

  schedule(task: Task): void {
    const index = partitionPoint(this.tasks, ({ at }) => at <= task.at)
    this.tasks.splice(index, 0, task)
    this.isInterrupted = true
  }

  /** Schedules a task that runs no application code. */
  after(delay: SimTime, run: () => void): void {
    this.schedule({ at: this.now + delay, run })
  }

  /** Requeues the tasks of processes that were paused. */
  releaseHeldTasks(): void {
    const { held } = this
    this.held = []
    for (const task of held) this.schedule(task)
  }

  fail(value: unknown): void {
    if (!this.isStopped) this.failure ??= { value }
  }

  /**
   * Stops the scheduler at the end of a test. The simulation keeps its state, and pending
   * `runUntil` calls never settle.
   */
  stop(): void {
    this.isStopped = true
    this.waiters.clear()
    this.observers.clear()
    this.tasks.length = 0
  }

  /**
   * Runs applications and the simulation until `isDone` holds or the time is `by`. Calls can overlap.
   * @throws The test's failure.
   */
  runUntil(by: SimTime, isDone: () => boolean = () => false): Promise<void> {
    return new Promise((resolve, reject) => {
      if (this.isStopped) reject(new Error('The world was used after its test had ended.'))
      else this.waiters.add({ by, isDone, resolve, reject })
      if (!this.isLooping) void runAs(this.test, () => this.loop())
    })
  }

  /**
   * Like `runUntil`, but synchronous: tasks that run application code are postponed, because they
   * need Node's event loop.
   */
  runWithoutApps(by: SimTime): void {
    for (;;) {
      const task = this.takeDueTask()
      if (task?.owner !== undefined) this.held.push(task)
      else if (task !== undefined) task.run()
      else if (this.now >= by) break
      else this.runSimulation(Math.min(by, this.nextTaskAt))
      for (const observe of this.observers) observe()
    }
  }

  /**
   * Resolves when the event loop is quiet, and attributes the code that runs next to this world's
   * test.
   */
  async settle(): Promise<void> {
    await this.eventLoop.settle()
    setActiveTest(this.test)
  }

  private async loop(): Promise<void> {
    this.isLooping = true
    this.releaseHeldTasks()
    try {
      await this.settle()
      while (this.waiters.size > 0 && this.failure === undefined) {
        const task = this.takeDueTask()
        const finish = task?.owner && this.aroundTask(task.owner)
        task?.run()
        if (task === undefined ? this.resumeOrAdvance() : finish) await this.settle()
        finish?.()
        for (const observe of this.observers) observe()
      }
    } catch (value) {
      this.fail(value)
    }
    this.isLooping = false
    for (const { reject } of this.waiters) reject(this.failure?.value)
    this.waiters.clear()
  }

  /**
   * Resolves a `runUntil` call that is done, or else advances time. Returns true if test or
   * application code may now be running.
   */
  private resumeOrAdvance(): boolean {
    let by = Number.POSITIVE_INFINITY
    for (const waiter of this.waiters) {
      by = Math.min(by, waiter.by)
      if (waiter.by > this.now && !waiter.isDone()) continue
      // A task can interrupt the simulation partway through the waiter's last microsecond.
      const { now, nextEventAt } = this.lagging.world
      if (waiter.by === now && nextEventAt === now) {
        this.lagging.runUntil(now)
        return false
      }
      this.waiters.delete(waiter)
      waiter.resolve()
      return true
    }
    const { busyUs } = this.eventLoop
    this.advance(Math.min(by, this.nextTaskAt, busyUs > 0 ? this.now + busyUs : by), by)
    return busyUs > 0
  }

  private get nextTaskAt(): SimTime {
    const { tasks } = this
    while (tasks[0]?.owner?.isAlive === false || tasks[0]?.isCancelled?.() === true) tasks.shift()
    return tasks[0]?.at ?? Number.POSITIVE_INFINITY
  }

  private takeDueTask(): Task | undefined {
    while (this.nextTaskAt <= this.now) {
      const task = this.tasks.shift()
      if (task?.owner?.isPaused !== true) return task
      this.held.push(task)
    }
    return undefined
  }

  /**
   * Advances time to `to`, or to an earlier event that schedules a task.
   *
   * An idle application still has timers, and the simulation cannot fast-forward in the short gaps
   * between them. So once a lookahead shows that no subscribed event will occur, only the
   * scheduler's clock advances, and the simulation later catches up in one step.
   */
  private advance(to: SimTime, deadline: SimTime): void {
    const { now } = this
    const quietUs = now - this.lastUsedAt
    const isShortStepOfLongWait = to - now < MIN_LOOKAHEAD_US && deadline - now >= MIN_LOOKAHEAD_US
    if (to > this.quietUntil && isShortStepOfLongWait && quietUs >= MIN_QUIET_US) {
      this.catchUp()
      this.quietUntil = this.lookAhead(Math.min(deadline, now + quietUs * LOOKAHEAD_FACTOR))
      this.lastUsedAt = now
    }
    if (to <= this.quietUntil) this.time = to
    else this.runSimulation(to)
  }

  /**
   * Runs a fork of the simulation to find the time just before its next subscribed event or result. Returns
   * at most `by`.
   */
  private lookAhead(by: SimTime): SimTime {
    const fork = this.lagging.fork()
    let eventAt: SimTime | undefined
    const stop = (at: SimTime) => {
      eventAt ??= at
    }
    for (const kind of this.kinds) fork.listeners.on(kind, ({ t }) => stop(t))
    fork.onResult = () => stop(fork.now)
    fork.runUntil(() => eventAt !== undefined, { by, isEventDriven: true })
    return eventAt === undefined ? by : eventAt - 1
  }

  private runSimulation(by: SimTime): void {
    this.isInterrupted = false
    this.lagging.runUntil(() => this.isInterrupted, { by, isEventDriven: true })
  }

  private catchUp(): void {
    if (this.time > this.lagging.now) this.lagging.runUntil(this.time)
  }
}
