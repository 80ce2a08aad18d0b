import { setImmediate as nextTurn, setTimeout as sleep } from 'node:timers/promises'
import type { RequestResult } from '../../analysis/requests/result.ts'
import { type Issue, SimError, throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { type StepClock, StepRunner } from '../../harness/run/step-runner.ts'
import { namesDefinedBy, type StepScope } from '../../harness/scenario/parse-steps.ts'
import type { ScenarioStep } from '../../harness/scenario/scenario.ts'
import type { Clients } from './clients.ts'
import { type AdvanceRequest, advanceInSlices, advanceTargetTime } from './control/advance.ts'
import type { Session } from './session.ts'
import { type Speed, toSpeed } from './speed.ts'

/** The operations of a bridge that a controller uses. */
export interface ControlTarget {
  readonly session: Session
  speed: Speed
  /** Ports (`address:port`) that could not be opened because another process uses them. */
  readonly portsInUse: ReadonlySet<string>
  readonly clients: Clients
  /**
   * Advances virtual time. Resolves when all due events have run and their responses have been
   * sent.
   */
  advance(toUs: SimTime): Promise<void>
  /**
   * Restarts the scenario or restores a fork, and aborts all external requests. Returns false if
   * the fork does not exist.
   */
  reset(forkId?: number): Promise<boolean>
  /** Runs the steps that are due. Resolves when the real ports reflect them. */
  settle(): Promise<void>
}

/** A fork of a simulation with 30 machines takes about 0.5 MB. */
export const MAX_FORKS = 1000
/** Events to process for a pending request before yielding to the event loop. */
const MAX_EVENTS_PER_TURN = 50_000
/** The real time between two checks of whether a request has ended. Unused at manual speed. */
const POLL_INTERVAL_MS = 2

/**
 * Implements the commands of both `ServedCluster` and the control API. Commands run in the order in
 * which they are called, but later commands do not wait for the response to a request. A reset
 * aborts all earlier advances and requests.
 */
export class Controller {
  readonly bridge: ControlTarget
  private readonly queue = new SerialQueue()
  private steps: StepRunner
  /** For each fork ID, a copy of `steps` as it was when the fork was made. */
  private readonly forks = new Map<number, StepRunner>()
  /** The condition and the deadline of each pending call of `runUntil`. */
  private readonly waits = new Map<() => boolean, SimTime>()
  /** Incremented by `reset` and `close`, to abort the pending advances. */
  private aborts = 0
  private isClosed = false

  constructor(bridge: ControlTarget) {
    this.bridge = bridge
    this.steps = this.createStepRunner()
  }

  /** @throws {SimError} CONTROL_TIME_IN_PAST, CONTROL_ABORTED. */
  advance(request: AdvanceRequest, isCancelled: () => boolean): Promise<void> {
    const { aborts, bridge } = this
    const shouldContinue = (): boolean => aborts === this.aborts && !isCancelled()
    return this.enqueue(async () => {
      const { run } = bridge.session
      const isReached =
        shouldContinue() &&
        (await advanceInSlices(run.now, advanceTargetTime(request, run), {
          advanceTo: (to) => bridge.advance(to),
          shouldContinue,
        }))
      if (!isReached) throwAborted()
    })
  }

  /** Aborts the pending advances, and makes all later commands fail with SERVE_CLOSED. */
  close(): void {
    this.aborts += 1
    this.isClosed = true
  }

  /**
   * Applies steps as `World.apply` does. If any step is invalid, none is applied.
   * @param parse Called once the earlier commands have run, because steps can use their names.
   * @param error See `StepRunner.apply`.
   */
  async apply(
    parse: (scope: StepScope) => readonly ScenarioStep[],
    error: Error,
  ): Promise<RequestResult | undefined> {
    // Wrap the promise in an object, so that the command queue does not wait for the request's
    // result.
    const { result } = await this.enqueue(() => {
      const steps = parse(this.bridge.session.run.stepScope)
      const names = steps.flatMap(({ actions }) => actions.flatMap(namesDefinedBy))
      for (const name of names) validateRequestName(name)
      return { result: this.steps.apply(steps, error) }
    })
    return result
  }

  /**
   * Runs a copy of the simulation to the end of its scenario, and checks it as `simulate` does.
   * @returns The warnings of the verdict.
   * @throws {Error} With the failed expectations, and the failed steps that `apply` has not reported.
   */
  async requireSuccess(): Promise<readonly string[]> {
    const steps = await runToEnd(this.bridge.session.run.fork(), this.steps)
    return steps.requireSuccess().map(({ message }) => message)
  }

  /** @throws {SimError} CONTROL_TOO_MANY_FORKS. */
  fork(): Promise<number> {
    return this.enqueue(() => {
      if (this.forks.size >= MAX_FORKS) {
        throwIssue({
          code: 'CONTROL_TOO_MANY_FORKS',
          message: `The limit of ${MAX_FORKS} forks has been reached.`,
          hint: 'Reuse an existing fork: POST /_sim/reset with {"to": 1} can be repeated any number of times.',
        })
      }
      const forkId = this.bridge.session.fork()
      this.forks.set(forkId, this.createStepRunner(this.steps))
      return forkId
    })
  }

  /** @throws {SimError} SERVE_BAD_OPTION. */
  async setSpeed(value: unknown): Promise<void> {
    const speed = toSpeed(value)
    await this.enqueue(() => {
      this.bridge.speed = speed
    })
  }

  /**
   * @param to A fork ID, or undefined to restart the scenario.
   * @param seed The seed for this restart and later ones. Default: the current one.
   * @throws {SimError} CONTROL_UNKNOWN_FORK, CONTROL_BAD_SEED.
   */
  async reset(to: unknown, seed?: unknown): Promise<void> {
    const forkId = to === undefined ? undefined : this.parseForkId(to)
    if (seed !== undefined) validateSeed(seed, forkId)
    this.aborts += 1
    await this.enqueue(async () => {
      if (seed !== undefined) this.bridge.session.reseed(String(seed))
      if (!(await this.bridge.reset(forkId))) this.throwUnknownFork(to)
      this.steps = this.createStepRunner(forkId === undefined ? undefined : this.forks.get(forkId))
    })
  }

  private createStepRunner(from?: StepRunner): StepRunner {
    const { run } = this.bridge.session
    const clock = createClock(run, (by, isDone) => this.runUntil(run, by, isDone))
    return new StepRunner(clock, from)
  }

  /** Waits until a time or a condition, and until the real ports reflect the simulation. */
  private async runUntil(run: Simulation, by: SimTime, isDone?: () => boolean): Promise<void> {
    const { bridge, waits } = this
    const isManual = (): boolean => bridge.speed.kind === 'manual'
    const isOver = (): boolean => run.now >= by || isDone?.() === true
    waits.set(isOver, by)
    try {
      while (!isOver()) {
        await (isManual() ? nextTurn() : sleep(POLL_INTERVAL_MS))
        if (this.isClosed || bridge.session.run !== run) throwAborted()
        if (isManual()) this.runToFirstResult()
        else await bridge.settle()
      }
      await bridge.settle()
    } finally {
      waits.delete(isOver)
    }
  }

  /**
   * At manual speed, advances time until one of the pending `runUntil` calls can return. Time does
   * not advance while a command runs or a result has yet to be returned, so that a pending `watch`
   * sees the caller's next step.
   */
  private runToFirstResult(): void {
    const { session } = this.bridge
    const conditions = [...this.waits.keys()]
    const isAnyOver = (): boolean => conditions.some((isOver) => isOver())
    if (!this.queue.isIdle || isAnyOver()) return
    const limits = { by: Math.min(...this.waits.values()), maxEvents: MAX_EVENTS_PER_TURN }
    session.runGuarded(() => session.run.runUntil(isAnyOver, limits))
  }

  private enqueue<T>(command: () => T | Promise<T>): Promise<T> {
    if (!this.isClosed) return this.queue.enqueue(command)
    const issue: Issue = {
      severity: 'error',
      code: 'SERVE_CLOSED',
      message: 'The cluster has been closed.',
      hint: 'Call `serve` for a new one, or use `reset` instead of `close` between tests.',
    }
    return Promise.reject(new SimError([issue]))
  }

  private parseForkId(to: unknown): number {
    return typeof to === 'number' && this.forks.has(to) ? to : this.throwUnknownFork(to)
  }

  private throwUnknownFork(to: unknown): never {
    const { size } = this.forks
    const validIds = size > 1 ? `a number from 1 to ${size}` : '1'
    return throwIssue({
      code: 'CONTROL_UNKNOWN_FORK',
      message: `Unknown fork ${JSON.stringify(to).slice(0, 60)}.`,
      hint: `${size === 0 ? 'Create' : `Use ${validIds}, or create`} a fork with POST /_sim/fork.`,
    })
  }
}

/** Simulates the rest of a served scenario, without clients. See `StepRunner.runToEnd`. */
export async function runToEnd(run: Simulation, from?: StepRunner): Promise<StepRunner> {
  const clock = createClock(run, async (by, isDone) =>
    isDone === undefined ? run.runUntil(by) : run.runUntil(isDone, { by }),
  )
  const steps = new StepRunner(clock, from)
  await steps.runToEnd()
  return steps
}

const createClock = (run: Simulation, runUntil: StepClock['runUntil']): StepClock => ({
  get now() {
    return run.now
  },
  simulation: run,
  lagging: run,
  runUntil,
})

const throwAborted = (): never =>
  throwIssue({
    code: 'CONTROL_ABORTED',
    message: 'The simulation was reset or closed before the command completed.',
    hint: 'Wait for each command before you reset or close the simulation.',
  })

function validateSeed(seed: unknown, forkId: number | undefined): void {
  const isSeed = Number.isSafeInteger(seed) || (typeof seed === 'string' && seed !== '')
  if (isSeed && forkId === undefined) return
  throwIssue({
    code: 'CONTROL_BAD_SEED',
    message: isSeed
      ? 'A fork keeps its seed.'
      : `Invalid seed ${JSON.stringify(seed).slice(0, 60)}.`,
    hint: 'Pass only an integer or a string, such as {"seed": 7}.',
  })
}

/**
 * Rejects names of the form `outside-N`, which are reserved for the requests of external clients.
 */
function validateRequestName(name: string): void {
  if (!/^outside-\d+$/.test(name)) return
  throwIssue({
    code: 'CONTROL_RESERVED_NAME',
    message: `The name "${name}" is reserved for external requests.`,
    hint: 'Give the step another name, such as `as: first-read`, or omit "as".',
  })
}

/** Runs asynchronous tasks one at a time, in FIFO order. */
class SerialQueue {
  private last: Promise<unknown> = Promise.resolve()
  private pending = 0

  get isIdle(): boolean {
    return this.pending === 0
  }

  /** Runs a task once all earlier ones have settled, whether or not they succeeded. */
  enqueue<T>(task: () => T | Promise<T>): Promise<T> {
    this.pending += 1
    const done = this.last.then(task).finally(() => {
      this.pending -= 1
    })
    this.last = done.catch(() => undefined)
    return done
  }
}
