import type { Repetition } from '../../sim/kernel/sink.ts'
import type { StampedEvent, WorldSink } from '../../world/runtime/trace-record.ts'
import type { Heard, RunningCheck, Violation } from './invariant.ts'
import { startChecks } from './registry.ts'

/** Violations kept per run; later ones are counted only. */
const MAX_VIOLATIONS = 1000

/**
 * So many events are looked at together: the processor then has the code of all checks at hand, which takes a third
 * less time.
 */
const AT_ONCE = 128

/** Positions of the checks that want a kind which none does. */
const NOBODY: readonly number[] = []

/** How one invariant fared. */
export interface CheckResult {
  readonly name: string
  readonly claim: string
  /** Events it looked at. */
  readonly looked: number
  readonly violations: readonly Violation[]
}

/**
 * All invariants at work on one run, fed every event, routine ones included.
 *
 * It only looks: give it to a world as (part of) its sink, or feed it a chronicle afterwards
 * (then routine entries are missing and gaps in the log are taken as they are).
 */
export class Checker implements WorldSink {
  private readonly checks: readonly RunningCheck[]
  /** Which checks want a kind; positions in `checks`. */
  private readonly wanted: ReadonlyMap<string, readonly number[]>
  private readonly looked: number[]
  private readonly found: Violation[] = []
  /** What is to be looked at yet, before anybody asks; and whether each is routine. */
  private waiting: StampedEvent[] = []
  private areRoutine: boolean[] = []
  private missed = 0

  /** With all invariants of `registry.ts` unless others are given. */
  constructor(checks: readonly RunningCheck[] = startChecks()) {
    this.checks = checks
    this.wanted = byKind(checks)
    this.looked = checks.map(() => 0)
  }

  /** Takes a chronicled event. */
  emit(event: StampedEvent): void {
    this.add(event, false)
  }

  /** Takes repeated events, if a check wants any of them. */
  repeat(events: Repetition<StampedEvent>): void {
    if (![...events.kinds].some((kind) => this.wanted.has(kind))) return
    for (let place = 0; place < events.length; place += 1) this.add(events.at(place), false)
  }

  /** Takes a routine event; nothing of it is kept. */
  routine(event: StampedEvent): void {
    this.add(event, true)
  }

  /** Drops the packet: checks fold over events. */
  packet(): void {}

  /** In the order in which they showed; the first 1000. */
  get violations(): readonly Violation[] {
    this.catchUp()
    return this.found
  }

  /** Violations found beyond those kept. */
  get unkept(): number {
    this.catchUp()
    return this.missed
  }

  /** One result per invariant, in the order of the list. */
  get results(): readonly CheckResult[] {
    this.catchUp()
    return this.checks.map(({ name, claim }, position) => ({
      name,
      claim,
      looked: this.looked[position] ?? 0,
      violations: this.found.filter((violation) => violation.invariant === name),
    }))
  }

  /** A checker that goes on by itself from here. */
  fork(): Checker {
    this.catchUp()
    const copy = new Checker(this.checks.map((check) => check.fork()))
    copy.found.push(...this.found)
    copy.missed = this.missed
    for (const [position, count] of this.looked.entries()) copy.looked[position] = count
    return copy
  }

  private add(event: StampedEvent, isRoutine: boolean): void {
    this.waiting.push(event)
    this.areRoutine.push(isRoutine)
    if (this.waiting.length === AT_ONCE) this.catchUp()
  }

  private catchUp(): void {
    const { waiting, areRoutine } = this
    if (waiting.length === 0) return
    this.waiting = []
    this.areRoutine = []
    for (let place = 0; place < waiting.length; place += 1) {
      const event = waiting[place]
      if (event !== undefined) this.take(event, areRoutine[place] === true)
    }
  }

  private take(event: StampedEvent, isRoutine: boolean): void {
    for (const position of this.wanted.get(event.event.kind) ?? NOBODY) {
      this.looked[position] = (this.looked[position] ?? 0) + 1
      // The world's sink is typed by the events' common shape; what a world emits is typed.
      const violation = this.checks[position]?.fold(event as Heard, isRoutine)
      if (violation !== undefined) this.keep(violation)
    }
  }

  private keep(violation: Violation): void {
    if (this.found.length < MAX_VIOLATIONS) this.found.push(violation)
    else this.missed += 1
  }
}

function byKind(checks: readonly RunningCheck[]): ReadonlyMap<string, readonly number[]> {
  const wanted = new Map<string, number[]>()
  for (const [position, check] of checks.entries()) {
    for (const kind of check.kinds) {
      const positions = wanted.get(kind) ?? []
      positions.push(position)
      wanted.set(kind, positions)
    }
  }
  return wanted
}
