import type { SimTime } from '../../base/time.ts'
import { Simulation } from '../../harness/run/simulation.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { StopReason } from '../../sim/kernel/run-loop.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Recorded } from '../../world/trace/event.ts'

/** Who wants to hear what becomes of a relayed request: its `client.*` events in order. */
export type AnswerListener = (recorded: Recorded) => void

/** What a session is begun with. */
export interface SessionOptions {
  /** Whether everything done from outside is remembered, for a scenario that repeats it. */
  readonly isRecording: boolean
  /** Told of what breaks in the world; it goes on. */
  readonly onTrouble: (trouble: Error) => void
}

/** So often the world may break while it is let go on once. */
const MAX_BREAKS = 100

/** A world as it was. */
interface Copy {
  readonly run: Simulation
  readonly named: number
}

/** Events kept of a served world: hours of a small one, in some ten megabytes. */
const KEPT_EVENTS = 100_000
/** A served world ends when its server does. */
const NEVER_ENDS = Number.MAX_SAFE_INTEGER

/**
 * The world behind the real ports. Whatever reaches it from outside goes through `act`, so that a
 * recording of it repeats the history to the last bit.
 */
export class Session {
  readonly scenario: Scenario
  private readonly options: SessionOptions
  private current: Simulation
  private named = 0
  private readonly listeners = new Map<string, AnswerListener>()
  private readonly copies: Copy[] = []

  constructor(scenario: Scenario, options: SessionOptions) {
    this.scenario = scenario
    this.options = options
    this.current = this.listenTo(this.begin())
  }

  /** The world as it is now. Look at it and let its time pass; act upon it by `act` only. */
  get run(): Simulation {
    return this.current
  }

  /**
   * Lets the world go on. What breaks in it is told, and the world goes on behind it: whoever is connected to
   * the others of its machines stays so.
   *
   * @param run Calls `runUntil` of the world.
   */
  letPass(run: () => StopReason): StopReason {
    for (let breaks = 0; breaks < MAX_BREAKS; breaks += 1) {
      try {
        return run()
      } catch (thrown) {
        this.options.onTrouble(thrown instanceof Error ? thrown : new Error(String(thrown)))
      }
    }
    return { kind: 'budget-spent', at: this.current.now, events: this.current.events }
  }

  /**
   * Does something from outside, as the very next thing to happen.
   *
   * @returns When: one microsecond from now, since everything due now has happened.
   * @throws {SimError} when it names what does not exist; nothing is done then.
   */
  act(does: Action): SimTime {
    const at = this.current.now + 1
    this.current.plan(at, does)
    return at
  }

  /**
   * A name for a request from outside that no other of this world has: the same at the same point of
   * the same history, since the fingerprint knows it.
   */
  nextId(): string {
    this.named += 1
    return `outside-${this.named}`
  }

  /** Hears the events about a relayed request of this id until `forget`. */
  hear(id: string, listener: AnswerListener): void {
    this.listeners.set(id, listener)
  }

  /** Ends what `hear` began. */
  forget(id: string): void {
    this.listeners.delete(id)
  }

  /** Keeps a copy of the world. @returns Its number, for `reset`. */
  fork(): number {
    const { current, named } = this
    return this.copies.push({ run: current.fork(), named })
  }

  /**
   * Begins anew, or goes back to a copy.
   *
   * @param copy A number that `fork` gave; undefined for the beginning of the scenario.
   * @returns False, and nothing happens, when there is no such copy.
   */
  reset(copy?: number): boolean {
    const kept = copy === undefined ? undefined : this.copies[copy - 1]
    if (copy !== undefined && kept === undefined) return false
    this.listeners.clear()
    this.current = this.listenTo(kept?.run.fork() ?? this.begin())
    this.named = kept?.named ?? 0
    return true
  }

  private begin(): Simulation {
    const endless = { ...this.scenario, endsAt: NEVER_ENDS }
    const { isRecording } = this.options
    return Simulation.start(endless, { keep: KEPT_EVENTS, keepSteps: isRecording })
  }

  private listenTo(run: Simulation): Simulation {
    const tell = (recorded: Recorded): void => {
      const { event } = recorded
      if ('id' in event) this.listeners.get(String(event.id))?.(recorded)
    }
    const kinds = ['client.head', 'client.chunk', 'client.responded', 'client.failed'] as const
    for (const kind of kinds) run.on(kind, tell)
    return run
  }
}
