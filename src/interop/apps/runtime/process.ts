import { EventEmitter } from 'node:events'
import seedrandom from 'seedrandom'
import { throwIssue } from '../../../base/errors.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Contacts } from '../network/contacts.ts'
import type { AppNetwork } from '../network/network.ts'
import type { Timeline } from '../timeline.ts'
import { currentOwner, runAs, type TaskOwner } from './context.ts'
import type { Hosts } from './hosts.ts'
import type { Scheduler } from './scheduler.ts'

/** The features that are not simulated, but that a test can choose to do without. */
export const IGNORABLE = ['udp', 'log-transports', 'child-processes'] as const
export type Ignorable = (typeof IGNORABLE)[number]

/** The services that all the processes of one world share. */
export interface Runtime {
  readonly scheduler: Scheduler
  readonly hosts: Hosts
  readonly network: AppNetwork
  readonly timeline: Timeline
  /** Whether the output of applications also goes to the real console. */
  readonly echoesOutput: boolean
  /** See `WorldOptions.ignore`. */
  readonly ignored: readonly Ignorable[]
}

/** A timer, socket or other resource of a process. */
export interface Handle {
  /** Returns true if the resource keeps the process alive, as in Node. */
  hasRef(): boolean
  /** Frees the resource when the process exits, without running any application code. */
  release(): void
  /**
   * Returns when a referenced `setTimeout` timer of this process fires, or undefined for other
   * resources.
   */
  dueAt?(): SimTime | undefined
  /** Describes the call that is pending on the resource, if any. */
  describeCall?(): string | undefined
}

/**
 * Why a process exited. `killed` is always caused by the test: by a fault, a signal or a time
 * limit.
 */
export type Exit =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'threw'; readonly value: unknown }
  | { readonly kind: 'killed'; readonly reason: string }

export interface ProcessOptions {
  readonly host: string
  readonly pid: number
  readonly env?: Readonly<Record<string, string>>
  readonly argv?: readonly string[]
  readonly contacts?: Contacts
  readonly onExit: (exit: Exit) => void
  readonly onOutput?: (line: string) => void
}

/** More clock reads than this at one time and in one turn of the event loop indicate a busy-wait. */
export const MAX_CLOCK_READS = 1_000_000

export const USE_A_TIMER = 'Use a timer: virtual time does not advance while code runs.'

/**
 * A simulated Node process: the per-process state of Node and the operating system, which the shims
 * read.
 */
export class AppProcess implements TaskOwner {
  readonly runtime: Runtime
  readonly options: ProcessOptions
  readonly host: string
  /** True for the process that runs the test's own code. */
  readonly isTest: boolean = false
  readonly handles = new Set<Handle>()
  /** The listeners of `process.on`. */
  // The inferred type has an argument that later versions of @types/node reject.
  readonly events: EventEmitter = new EventEmitter()
  /** The monotonic clock when the process started. */
  readonly startedAt: SimTime
  isAlive = true
  /**
   * The number of active faults that pause this process. A pause of the whole host is not
   * counted.
   */
  pauses = 0
  /** The value of `process.exitCode`. */
  exitCode = 0
  /** True once the test has sent the process a signal. */
  wasSignalled = false
  private readonly abortController = new AbortController()
  private readonly locals = new Map<unknown, unknown>()
  private readonly streams = new Map<string, () => number>()
  private lastReadAt: SimTime = 0
  private partialLine = ''

  constructor(runtime: Runtime, options: ProcessOptions) {
    this.runtime = runtime
    this.options = options
    this.host = options.host
    this.startedAt = this.monotonic()
  }

  /** Aborted when the process ends. */
  get signal(): AbortSignal {
    return this.abortController.signal
  }

  get isPaused(): boolean {
    return this.pauses > 0 || this.runtime.hosts.isPaused(this.host)
  }

  /** True if Node would keep the process running. */
  get hasRef(): boolean {
    for (const handle of this.handles) if (handle.hasRef()) return true
    return false
  }

  /** Returns this process's own value for a key, calling `create` on first use. */
  local<T>(key: unknown, create: () => T): T {
    if (!this.locals.has(key)) this.locals.set(key, create())
    return this.locals.get(key) as T
  }

  /** Runs code, and everything asynchronous that it starts, as this process. */
  enter<T>(code: () => T): T {
    return runAs(this, code)
  }

  /** Schedules `code` to run as this process, after a delay measured on its machine's clock. */
  schedule(delay: SimTime, code: () => void, isCancelled: () => boolean = () => false): void {
    const { scheduler, hosts } = this.runtime
    const run = (): void => {
      try {
        this.enter(code)
      } catch (value) {
        this.handleUncaught('uncaughtException', value)
      }
    }
    const at = scheduler.now + hosts.clockOf(this.host).toVirtualDuration(delay)
    scheduler.schedule({ at, run, owner: this, isCancelled })
  }

  /**
   * Returns a pseudorandom number in [0, 1).
   * @param stream The name of an independent sequence. Default: that of `Math.random`.
   */
  random(stream = ''): number {
    let prng = this.streams.get(stream)
    if (prng === undefined) {
      prng = seedrandom(
        `${this.runtime.scheduler.lagging.seed} ${this.options.pid} ${stream}`.trimEnd(),
      )
      this.streams.set(stream, prng)
    }
    return prng()
  }

  /** Microseconds on the machine's monotonic clock. */
  monotonic(): SimTime {
    return this.runtime.hosts.clockOf(this.host).monotonic(this.readTime())
  }

  /** Microseconds since the Unix epoch on the machine's wall clock. */
  wallClock(): SimTime {
    const { hosts, scheduler } = this.runtime
    const now = this.readTime()
    return scheduler.lagging.scenario.startUs + now + hosts.clockOf(this.host).offsetAt(now)
  }

  /** Records text written to standard output or standard error. */
  write(text: string): void {
    if (!this.isAlive) return
    const lines = `${this.partialLine}${text}`.split('\n')
    this.partialLine = lines.pop() ?? ''
    for (const line of lines) {
      this.runtime.timeline.add('log', this.host, line)
      this.options.onOutput?.(line)
    }
  }

  /** Passes an error to the process's own listeners or, if it has none, ends the process. */
  handleUncaught(kind: 'uncaughtException' | 'unhandledRejection', value: unknown): void {
    if (!this.isAlive) return
    const emit = (name: string) => this.enter(() => this.events.emit(name, value))
    try {
      if (emit(kind) || (kind === 'unhandledRejection' && emit('uncaughtException'))) return
      this.end({ kind: 'threw', value })
    } catch (thrown) {
      this.end({ kind: 'threw', value: thrown })
    }
  }

  /** Delivers a signal. A signal that has no listener kills the process. */
  kill(signal: string): void {
    this.wasSignalled = true
    const isHandled = signal !== 'SIGKILL' && this.events.listenerCount(signal) > 0
    if (isHandled) this.schedule(0, () => this.events.emit(signal, signal))
    else this.end({ kind: 'killed', reason: signal })
  }

  /** Ends the process as `process.exit` does. */
  exit(code: number): void {
    const listeners = this.isAlive ? this.events.listeners('exit') : []
    this.events.removeAllListeners('exit')
    for (const listener of listeners) this.enter(() => listener(code))
    this.end({ kind: 'exited', code })
  }

  /** Ends the process. Its timers never fire and its pending promises never settle. */
  end(exit: Exit): void {
    if (!this.isAlive) return
    if (this.partialLine !== '') this.write('\n')
    this.isAlive = false
    this.enter(() => {
      for (const handle of this.handles) handle.release()
      this.handles.clear()
      this.abortController.abort()
    })
    this.locals.clear()
    runAs(this.runtime.scheduler.test, () => this.options.onExit(exit))
  }

  /**
   * Fails the test because the process used a feature that is not simulated. The test fails
   * even if the code catches the error.
   * @throws {SimError} TESTING_NOT_SIMULATED.
   */
  forbid(attempt: string, hint: string): never {
    try {
      const subject = this.isTest ? 'The test' : `The application on ${this.host}`
      const message = `${subject} tried to ${attempt}, which is not simulated.`
      return throwIssue({ code: 'TESTING_NOT_SIMULATED', message, hint })
    } catch (error) {
      if (this.isAlive) this.runtime.scheduler.fail(error)
      throw error
    }
  }

  private readTime(): SimTime {
    const { scheduler } = this.runtime
    if (scheduler.now !== this.lastReadAt) scheduler.eventLoop.clockReads = 0
    this.lastReadAt = scheduler.now
    scheduler.eventLoop.clockReads += 1
    if (scheduler.eventLoop.clockReads <= MAX_CLOCK_READS) return scheduler.now
    scheduler.eventLoop.clockReads = 0
    return this.forbid('busy-wait on the clock', USE_A_TIMER)
  }
}

/** Returns the process of the calling code, an application's or the test's, or else undefined. */
export const currentSandbox = (): AppProcess | undefined => currentOwner() as AppProcess | undefined

/** Returns the application's process that the calling code belongs to, or else undefined. */
export function currentProcess(): AppProcess | undefined {
  const process = currentSandbox()
  return process?.isTest === true ? undefined : process
}

/** Runs code in the test's process, even if the caller is an application. */
export const outsideApps = <T>(code: () => T): T =>
  runAs(currentSandbox()?.runtime.scheduler.test, code)

/** @throws {SimError} TESTING_OUTSIDE_APP. */
export function throwOutsideApp(subject = 'The network'): never {
  return throwIssue({
    code: 'TESTING_OUTSIDE_APP',
    message: `${subject} was used outside an application: by the body of the test, an assertion, a listener, or a queue that began before the test.`,
    hint: 'Create and use clients and servers inside world.runApp(), world.start() or world.eventually(), or call world.apply() instead.',
  })
}
