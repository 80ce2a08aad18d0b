import { type Issue, SimError, throwIssue } from '../../base/errors.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import { namesDefinedBy, parseStepsText } from '../../harness/scenario/parse-steps.ts'
import type { Action } from '../../world/runtime/action.ts'
import {
  type AdvanceRequest,
  advanceInSlices,
  advanceTargetTime,
  validateDuration,
} from './control/advance.ts'
import type { Session } from './session.ts'
import type { Speed } from './speed.ts'

/** The operations of a gateway that a controller uses. */
export interface ControlTarget {
  readonly session: Session
  readonly speed: Speed
  /** Ports (`address:port`) that could not be opened because another process uses them. */
  readonly portsInUse: ReadonlySet<string>
  /**
   * Advances virtual time. Resolves when all due events have run and their responses have been
   * sent. Called only at manual speed.
   */
  advance(toUs: SimTime): Promise<void>
  /**
   * Restarts the scenario or restores a fork, and aborts all external requests. Returns false if
   * the fork does not exist.
   */
  reset(forkId?: number): Promise<boolean>
  /** Runs the actions scheduled by `session.apply`. Resolves when the real ports reflect them. */
  settle(): Promise<void>
}

/** A fork of a simulation with 30 machines takes about 0.5 MB. */
const MAX_FORKS = 1000

/**
 * Implements the commands of both `ServedCluster` and the control API. Commands run in the order in
 * which they are called, except that a reset aborts all earlier advances.
 */
export class Controller {
  readonly gateway: ControlTarget
  private readonly queue = new SerialQueue()
  private readonly forks = new Set<number>()
  /** Incremented by `reset` and `close`, to abort the pending advances. */
  private aborts = 0
  private isClosed = false

  constructor(gateway: ControlTarget) {
    this.gateway = gateway
  }

  /** @throws {SimError} CONTROL_SPEED_NOT_MANUAL. */
  requireManualSpeed(): void {
    if (this.gateway.speed.kind === 'manual') return
    throwIssue({
      code: 'CONTROL_SPEED_NOT_MANUAL',
      message: 'Time can be advanced only at manual speed.',
      hint: 'Wait for it to pass, or restart the server with `--speed manual`.',
    })
  }

  async advanceBy(duration: Micros): Promise<void> {
    this.requireManualSpeed()
    validateDuration(duration)
    await this.advance({ kind: 'by', us: Math.round(duration) }, () => false)
  }

  /** @throws {SimError} CONTROL_TIME_IN_PAST, CONTROL_ADVANCE_ABORTED. */
  advance(request: AdvanceRequest, isCancelled: () => boolean): Promise<void> {
    const { aborts, gateway } = this
    const shouldContinue = (): boolean => aborts === this.aborts && !isCancelled()
    return this.enqueue(async () => {
      const { run } = gateway.session
      const isReached =
        shouldContinue() &&
        (await advanceInSlices(run.now, advanceTargetTime(request, run), {
          advanceTo: (to) => gateway.advance(to),
          shouldContinue,
        }))
      if (isReached) return
      throwIssue({
        code: 'CONTROL_ADVANCE_ABORTED',
        message: 'The simulation was reset or closed before the advance completed.',
        hint: 'Send the request again.',
      })
    })
  }

  /** Aborts the pending advances, and makes all later commands fail with GATEWAY_CLOSED. */
  close(): void {
    this.aborts += 1
    this.isClosed = true
  }

  /**
   * Applies the steps in a JSON or YAML text. If any step is invalid, none is applied.
   * @param file The file name to use in error messages.
   */
  applySteps(text: string, file: string): Promise<readonly Action[]> {
    return this.enqueue(async () => {
      const { run } = this.gateway.session
      const steps = parseStepsText(text, file, run.stepScope)
      const actions = steps.flatMap((step) => step.actions)
      for (const name of actions.flatMap(namesDefinedBy)) validateRequestName(name)
      run.scheduleSteps(steps)
      await this.gateway.settle()
      return actions
    })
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
      const forkId = this.gateway.session.fork()
      this.forks.add(forkId)
      return forkId
    })
  }

  /**
   * @param to A fork ID, or undefined to restart the scenario.
   * @throws {SimError} CONTROL_UNKNOWN_FORK.
   */
  async reset(to: unknown): Promise<void> {
    const forkId = to === undefined ? undefined : this.parseForkId(to)
    this.aborts += 1
    await this.enqueue(async () => {
      if (!(await this.gateway.reset(forkId))) this.throwUnknownFork(to)
    })
  }

  private enqueue<T>(command: () => T | Promise<T>): Promise<T> {
    if (!this.isClosed) return this.queue.enqueue(command)
    const issue: Issue = {
      severity: 'error',
      code: 'GATEWAY_CLOSED',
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

  /** Runs a task once all earlier ones have settled, whether or not they succeeded. */
  enqueue<T>(task: () => T | Promise<T>): Promise<T> {
    const done = this.last.then(task)
    this.last = done.catch(() => undefined)
    return done
  }
}
