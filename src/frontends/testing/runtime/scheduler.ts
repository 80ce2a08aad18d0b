// Runs Node code in virtual time, beside a simulation.
//
// The state of an application is not plain data, so it cannot live in the simulation's event queue.
// The `Scheduler` keeps a second queue of tasks (timers, packets, faults) and alternates between
// the two. It runs one task at a time and then lets Node's real event loop go quiet (event-loop.ts),
// so the order of everything that follows is determined by the seed. process.ts is the state of one
// simulated Node process, and apps.ts starts and restarts processes.

import { minutes, type SimTime } from '../../../base/time.ts'
import type { Simulation } from '../../../harness/run/simulation.ts'
import type { Action } from '../../../world/runtime/action.ts'
import type { EventKind, RunListener } from '../../../world/trace/emitter.ts'
import { EventLoopMonitor } from './event-loop.ts'

/** The process whose code a task runs. */
export interface TaskOwner {
  readonly isAlive: boolean
  readonly isPaused: boolean
}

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

/** Applications must leave the simulation alone for this long before the scheduler looks ahead. */
const MIN_QUIET_US = minutes(1)
/** Looking ahead by less than this costs more than it saves. */
const MIN_LOOKAHEAD_US = minutes(10)
/** The limit of a lookahead, as a multiple of the quiet time so far. */
const LOOKAHEAD_FACTOR = 2000

export class Scheduler {
  /** The first error that fails the test. */
  failure: { readonly value: unknown } | undefined
  readonly eventLoop = new EventLoopMonitor()
  /** Called after every task and every advance of time. An exception fails the test. */
  readonly observers = new Set<() => void>()
  /** Called before a process's task. The function that it returns is called once all is quiet. */
  aroundTask: (owner: TaskOwner) => () => void = () => () => undefined
  /**
   * The simulation, which may lag behind `now`. Use it only for state that cannot change without an
   * event passed to `on`.
   */
  readonly lagging: Simulation
  /** Sorted by time, then by insertion. */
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
  /** Until this time, the simulation is known to record nothing that has a listener here. */
  private quietUntil: SimTime = 0

  constructor(simulation: Simulation) {
    this.lagging = simulation
  }

  get now(): SimTime {
    return Math.max(this.time, this.lagging.now)
  }

  /** The simulation, at the current time. */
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

  /** Subscribes to events of the simulation. A listener may schedule tasks, but run no user code. */
  on<K extends EventKind>(kind: K, listener: RunListener<K>): void {
    this.kinds.add(kind)
    this.lagging.on(kind, listener)
  }

  schedule(task: Task): void {
    const { tasks } = this
    let [low, high] = [0, tasks.length]
    while (low < high) {
      const middle = (low + high) >> 1
      if ((tasks[middle]?.at ?? 0) <= task.at) low = middle + 1
      else high = middle
    }
    tasks.splice(low, 0, task)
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

  /** Ends the test. The simulation stays as it is, and `runUntil` calls in progress never settle. */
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
      if (!this.isLooping) void this.loop()
    })
  }

  /** Like `runUntil`, but holds back the tasks that would need Node's event loop. */
  runWithoutApps(by: SimTime, isDone?: () => boolean): void {
    while (isDone?.() !== true) {
      const task = this.takeDueTask()
      if (task?.owner !== undefined) this.held.push(task)
      else if (task !== undefined) task.run()
      else if (this.now >= by) break
      else this.runSimulation(Math.min(by, this.nextTaskAt), isDone)
      for (const observe of this.observers) observe()
    }
  }

  private async loop(): Promise<void> {
    this.isLooping = true
    this.releaseHeldTasks()
    try {
      await this.eventLoop.settle()
      while (this.waiters.size > 0 && this.failure === undefined) {
        const task = this.takeDueTask()
        const finish = task?.owner && this.aroundTask(task.owner)
        task?.run()
        if (task === undefined ? this.resumeOrAdvance() : finish) await this.eventLoop.settle()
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

  /** Resumes the test or advances time. Returns true if user code may be running. */
  private resumeOrAdvance(): boolean {
    let by = Number.POSITIVE_INFINITY
    for (const waiter of this.waiters) {
      by = Math.min(by, waiter.by)
      if (waiter.by > this.now && !waiter.isDone()) continue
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
   * Advances time to `to`, or to an event that schedules a task.
   *
   * An idle application still has timers, and the simulation cannot fast-forward in the short gaps
   * between them. So once it is known to stay quiet, it is left behind and catches up in one step.
   */
  private advance(to: SimTime, deadline: SimTime): void {
    const { now } = this
    const quietUs = now - this.lastUsedAt
    const isChoppy = to - now < MIN_LOOKAHEAD_US && deadline - now >= MIN_LOOKAHEAD_US
    if (to > this.quietUntil && isChoppy && quietUs >= MIN_QUIET_US) {
      this.catchUp()
      this.quietUntil = this.lookAhead(Math.min(deadline, now + quietUs * LOOKAHEAD_FACTOR))
      this.lastUsedAt = now
    }
    if (to <= this.quietUntil) this.time = to
    else this.runSimulation(to)
  }

  /** Returns the last time, up to `by`, before an event that has a listener. */
  private lookAhead(by: SimTime): SimTime {
    const fork = this.lagging.fork()
    let eventAt: SimTime | undefined
    for (const kind of this.kinds) {
      fork.on(kind, ({ t }) => {
        eventAt ??= t
      })
    }
    fork.runUntil(() => eventAt !== undefined, { by, isEventDriven: true })
    return eventAt === undefined ? by : eventAt - 1
  }

  private runSimulation(by: SimTime, isDone?: () => boolean): void {
    this.isInterrupted = false
    const stops = () => this.isInterrupted || isDone?.() === true
    this.lagging.runUntil(stops, { by, isEventDriven: true })
  }

  private catchUp(): void {
    if (this.time > this.lagging.now) this.lagging.runUntil(this.time)
  }
}
