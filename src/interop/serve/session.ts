import { MAX_DURATION_US } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import { Simulation } from '../../harness/engine/simulation.ts'
import type { SimulationLimits } from '../../harness/engine/simulation-options.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import { InFlightMap } from '../../sim/network/in-flight.ts'
import type { Action } from '../../world/actions/action.ts'
import type { TraceRecordOf } from '../../world/trace/emitter.ts'
import { listClientHosts } from './clients.ts'

const RESPONSE_KINDS = ['client.head', 'client.chunk', 'client.responded', 'client.failed'] as const

type ResponseRecord = TraceRecordOf<(typeof RESPONSE_KINDS)[number]>

/** The receiver of the response to one external request. */
export interface ResponseListener {
  /** Receives the request's `client.*` events, in order. */
  readonly onEvent: (event: ResponseRecord['event']) => void
  /** Called if the session is reset before the response is complete. */
  readonly onReset: () => void
}

/** The ID of an external request is this prefix and the request's number. */
const ID_PREFIX = 'outside-'

const idOfRequest = (number: number): string => `${ID_PREFIX}${number}`

/** Returns 0, which no external request has, for the ID of a step. */
const numberOfRequest = (id: string): number =>
  id.startsWith(ID_PREFIX) ? Number(id.slice(ID_PREFIX.length)) : 0

export interface SessionOptions {
  /**
   * Virtual time to run to before the session starts. By default, the session starts before the
   * first event.
   */
  readonly from?: SimTime
  /** Whether to retain all external actions, so that the session can be saved as a scenario. */
  readonly isRecording: boolean
  /** See `SimulationOptions`. Default: false. */
  readonly failOnKnownBugs?: boolean | undefined
  /** Called when the simulation throws. The session continues. */
  readonly onError: (error: Error) => void
  /** Called just before a `reset-connections` action takes effect, if clients have their own hosts. */
  readonly onResetConnections?: (action: Extract<Action, { kind: 'reset-connections' }>) => void
}

/** Maximum number of exceptions tolerated in one call of `runGuarded`. */
const MAX_ERRORS = 100

interface SavedFork {
  readonly run: Simulation
  readonly requestCount: number
  /**
   * The IDs of the external requests that were in flight. A reset to this state disconnects them.
   */
  readonly openRequests: readonly string[]
}

/** Trace events to retain: hours of a small cluster, in some tens of megabytes. */
const RETAINED_EVENTS = 100_000

/**
 * Owns the simulation behind the real ports. All external input becomes a step, so a
 * recording replays the session exactly.
 */
export class Session {
  readonly scenario: Scenario
  private readonly options: SessionOptions
  private current: Simulation
  private requestCount = 0
  /** The listeners of the external requests in flight, by request number. */
  private readonly listeners = new InFlightMap<ResponseListener>()
  /** The response events that `runTo` has yet to deliver. Undefined outside that method. */
  private heldResponses: ResponseRecord[] | undefined
  private start: SavedFork
  private readonly forks: SavedFork[] = []

  constructor(scenario: Scenario, options: SessionOptions) {
    this.scenario = scenario
    this.options = options
    this.current = this.attachListeners(this.startSimulation(scenario.seed))
    this.start = this.save()
  }

  /**
   * The current simulation. A reset replaces it.
   */
  get run(): Simulation {
    return this.current
  }

  /**
   * Advances the simulation. If an event throws, reports the error and continues, so that clients
   * of other machines stay connected.
   * @param run Calls `runUntil` on the simulation.
   */
  runGuarded(run: () => StopReason): StopReason {
    for (let errors = 0; errors < MAX_ERRORS; errors += 1) {
      try {
        return run()
      } catch (thrown) {
        this.options.onError(thrown instanceof Error ? thrown : new Error(String(thrown)))
      }
    }
    return { kind: 'max-events', at: this.current.now, events: this.current.eventCount }
  }

  /**
   * Advances the simulation to a time as `runGuarded` does, and only then delivers the responses.
   * Alternating between the simulation and Node's HTTP code for every response would evict both from
   * the CPU cache.
   */
  runTo(time: SimTime, limits: SimulationLimits = {}): StopReason {
    this.heldResponses = []
    try {
      return this.runGuarded(() => this.current.runUntil(time, limits))
    } finally {
      this.deliverHeldResponses()
      this.heldResponses = undefined
    }
  }

  /**
   * Schedules an external action as the next event.
   * @returns Its time: 1 µs from now, since the events at the current time have already run.
   * @throws {SimError} If the action names something that does not exist. Nothing is scheduled in
   *   that case.
   */
  apply(action: Action): SimTime {
    const at = this.current.now + 1
    this.current.schedule(at, action)
    return at
  }

  /**
   * Returns the ID for a new external request, and sends the request's events to `listener` until
   * `closeRequest` is called. IDs affect the fingerprint, so they are deterministic and are restored
   * with a fork.
   */
  openRequest(listener: ResponseListener): string {
    this.requestCount += 1
    this.listeners.set(this.requestCount, listener)
    return idOfRequest(this.requestCount)
  }

  closeRequest(id: string): void {
    this.listeners.delete(numberOfRequest(id))
  }

  isOpen(id: string): boolean {
    return this.listeners.has(numberOfRequest(id))
  }

  /** Closes all external requests, without disconnecting them in the simulation. */
  closeAllRequests(): void {
    this.listeners.clear()
  }

  get hasOpenRequests(): boolean {
    return this.listeners.size > 0
  }

  /** Saves a fork of the simulation and returns its ID, for `reset`. */
  fork(): number {
    return this.forks.push(this.save())
  }

  /**
   * Returns to the start of the session or to a fork, and closes all external requests.
   * @param forkId An ID returned by `fork`, or undefined for the start.
   * @returns False, without changing anything, if the fork does not exist.
   */
  reset(forkId?: number): boolean {
    const saved = forkId === undefined ? this.start : this.forks[forkId - 1]
    if (saved === undefined) return false
    const interrupted = this.listeners.all()
    this.closeAllRequests()
    this.current = this.attachListeners(saved.run.fork())
    this.requestCount = saved.requestCount
    for (const id of saved.openRequests) this.apply({ kind: 'disconnect', id })
    for (const listener of interrupted) listener.onReset()
    return true
  }

  /** Makes later resets without a fork return to a start with another seed. */
  reseed(seed: string): void {
    this.start = { run: this.startSimulation(seed), requestCount: 0, openRequests: [] }
  }

  private save(): SavedFork {
    const { current, requestCount, listeners } = this
    return { run: current.fork(), requestCount, openRequests: listeners.keys().map(idOfRequest) }
  }

  private startSimulation(seed: string): Simulation {
    // A served scenario runs until the server stops.
    const endless = { ...this.scenario, seed, endsAt: MAX_DURATION_US }
    const { isRecording, from, failOnKnownBugs = false } = this.options
    // Matching the narration needs the whole trace, which a session does not retain.
    const narration = { ...endless.narration, steps: [] }
    const run = Simulation.start(
      { ...endless, narration },
      { retainEvents: RETAINED_EVENTS, keepSteps: isRecording, failOnKnownBugs },
    )
    if (from !== undefined) run.runUntil(from)
    return run
  }

  private attachListeners(run: Simulation): Simulation {
    const handleResponse = (record: ResponseRecord): void => {
      if (this.heldResponses === undefined) this.deliver(record)
      else this.heldResponses.push(record)
    }
    for (const kind of RESPONSE_KINDS) run.on(kind, handleResponse)
    const { onResetConnections } = this.options
    if (onResetConnections === undefined || listClientHosts(this.scenario).length === 0) return run
    run.listeners.on('action.applied', ({ event: { action } }) => {
      if (action.kind !== 'reset-connections') return
      this.deliverHeldResponses()
      onResetConnections(action)
    })
    return run
  }

  private deliverHeldResponses(): void {
    for (const record of this.heldResponses?.splice(0) ?? []) this.deliver(record)
  }

  private deliver({ event }: ResponseRecord): void {
    this.listeners.get(numberOfRequest(event.id))?.onEvent(event)
  }
}
