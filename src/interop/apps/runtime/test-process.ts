import { SimError } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { type Micros, ms, type SimTime } from '../../../base/time.ts'
import { AppProcess, currentSandbox, type Runtime } from './process.ts'

/** The shortest step by which time passes while the body waits for something other than the world. */
const MIN_STEP_US = ms(1)
/** A step is this fraction of the wait so far, which bounds how late the body can resume. */
const STEP_FRACTION = 0.05

/**
 * The process that runs the test's own code: the body, its assertions, listeners and invariants, and
 * the scheduler. It has virtual clocks, timers and random numbers like an application, but no
 * network, and no fault affects it. It shares `process` and the console with the test runner.
 */
export class TestProcess extends AppProcess {
  override readonly isTest = true
  /**
   * The time at which the body started, so that its `performance.now()` agrees with that of
   * applications that start at the same time.
   */
  override startedAt: SimTime = Number.POSITIVE_INFINITY
  private runningCalls = 0
  /** The time at which the last call of a `World` method ended. */
  private waitingSince: SimTime = 0
  private longestTimerUs: Micros = 0

  constructor(runtime: Runtime) {
    const { scheduler } = runtime
    super(runtime, {
      host: 'operator',
      pid: 0,
      onExit: (exit) => exit.kind === 'threw' && scheduler.fail(exit.value),
    })
    scheduler.test = this
    scheduler.eventLoop.work.add({ description: 'import()', isDone: () => !isVitestImporting() })
  }

  override get isPaused(): boolean {
    return false
  }

  override schedule(delay: SimTime, code: () => void, isCancelled?: () => boolean): void {
    this.longestTimerUs = Math.max(this.longestTimerUs, delay)
    super.schedule(delay, code, isCancelled)
  }

  /**
   * Runs the body of the test. Virtual time passes while the body awaits a `World` method, a timer
   * or a promise of an application.
   * @param limitUs How long the body may wait without calling a `World` method, in addition to its
   *   longest timer.
   * @throws {SimError} TESTING_BODY_STUCK.
   * @throws The error of `body`, or the test's failure if `body` is still waiting.
   */
  async run<T>(body: () => T | Promise<T>, limitUs: Micros): Promise<T> {
    const { scheduler } = this.runtime
    // Start in a new event loop callback, so that the test runner's code is not attributed to the
    // test.
    await scheduler.settle()
    this.startedAt = this.monotonic()
    this.waitingSince = scheduler.now
    let isDone = false
    const result = this.enter(async () => {
      try {
        return await body()
      } finally {
        isDone = true
      }
    })
    const interrupted = this.passTime(() => isDone, limitUs).catch(async (value) => {
      scheduler.fail(value)
      // Let the body handle the failure first, if it is awaiting a `World` method.
      await scheduler.settle()
      throw value
    })
    return Promise.race([result, interrupted.then(() => result)])
  }

  /**
   * Waits for the body's remaining promises, and for its timeouts that are due within `limitUs`,
   * because they may still assert something.
   */
  async drain(limitUs: Micros): Promise<void> {
    const { scheduler } = this.runtime
    const by = scheduler.now + limitUs
    const isDone = () =>
      [...this.handles].every(({ dueAt }) => (dueAt?.() ?? Number.POSITIVE_INFINITY) > by)
    await scheduler.settle()
    if (!isDone()) await scheduler.runUntil(by, isDone)
  }

  /**
   * Records a call of a `World` method, which advances time under its own limit until it settles.
   */
  trackCall(settled: Promise<void>): void {
    this.runningCalls += 1
    void settled.then(() => {
      this.runningCalls -= 1
      this.waitingSince = this.runtime.scheduler.now
    })
  }

  private async passTime(isDone: () => boolean, limitUs: Micros): Promise<void> {
    const { scheduler } = this.runtime
    while (!isDone()) {
      if (this.runningCalls > 0) {
        await scheduler.runUntil(Number.POSITIVE_INFINITY, () => this.runningCalls === 0)
        continue
      }
      const waitedUs = scheduler.now - this.waitingSince
      const leftUs = limitUs + this.longestTimerUs - waitedUs
      if (leftUs <= 0) throw createStuckError(waitedUs)
      // Advance in steps, because a listener can resolve a promise without the scheduler noticing.
      const stepUs = Math.max(MIN_STEP_US, Math.floor(waitedUs * STEP_FRACTION))
      await scheduler.runUntil(
        scheduler.now + Math.min(stepUs, leftUs),
        () => isDone() || this.runningCalls > 0,
      )
    }
  }
}

/** Returns the test's process if the calling code belongs to it, or else undefined. */
export function currentTest(): TestProcess | undefined {
  const process = currentSandbox()
  return process instanceof TestProcess ? process : undefined
}

/**
 * Returns true if the process ran the body of a test, and that test has ended without a failure.
 */
export const hasPassed = ({ isTest, isAlive, runtime }: AppProcess): boolean =>
  isTest && !isAlive && runtime.scheduler.failure === undefined

/**
 * Returns true while vitest imports a module. It does so through its main process, so no async
 * resource shows that the import is pending.
 */
const isVitestImporting = (): boolean =>
  Reflect.get(globalThis, '__vitest_worker__')?.resolvingModules?.size > 0

const createStuckError = (waitedUs: Micros): SimError =>
  new SimError([
    {
      severity: 'error',
      code: 'TESTING_BODY_STUCK',
      message: `The body of the test is still waiting after ${formatDuration(waitedUs)} of virtual time, and not for a call of the world.`,
      hint: 'To wait longer, await world.eventually(condition, { within }) or world.advance(duration). Await anything outside the simulation before the test.',
    },
  ])
