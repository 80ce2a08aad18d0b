import { present } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'
import type { StopReason, StepResult } from '../../sim/kernel/run-loop.ts'
import type { WorldSink } from './trace-record.ts'
import type { World } from './world.ts'

/** A sink that can be copied with the world that writes to it. */
export interface ForkableSink extends WorldSink {
  fork(): ForkableSink
}

/** How long a step back may take, and what it is measured with. */
export interface StepBudget {
  /** Milliseconds from any start, never falling: `performance.now` of whoever looks on. */
  readonly now: () => number
  readonly ms: number
}

/** A world and its sink as they were after a number of events. */
interface Checkpoint<S extends ForkableSink> {
  readonly events: number
  readonly world: World
  readonly sink: S
}

/** Events between checkpoints until their cost has been measured. */
const USUAL_SPACING = 8192
const LEAST_SPACING = 256
const MAX_SPACING = 65_536
/** Replays shorter than this say little about what an event costs. */
const MEASURED_EVENTS = 1024
/** Beyond this many, every second one of the older half is dropped. */
const KEPT = 192

/** Milliseconds spent on a number of things of one kind. */
class Expense {
  ms = 0
  count = 0

  add(ms: number, count: number): void {
    this.ms += ms
    this.count += count
  }

  /** What one of them has cost so far; 0 before the first. */
  get each(): number {
    return this.count === 0 ? 0 : this.ms / this.count
  }
}

/**
 * Goes forwards and backwards through a run. A step back restores the nearest checkpoint and replays
 * from there; both ways lead to the same state as a fresh run.
 *
 * With a budget, checkpoints lie as close together as measured replays ask for: what a clock says
 * decides how fast a step is, never what it leads to.
 */
export class Stepper<S extends ForkableSink> {
  private readonly checkpoints: Checkpoint<S>[] = []
  private readonly budget: StepBudget | undefined
  private current: Checkpoint<S>
  private gap = USUAL_SPACING
  /** What was spent so far on checkpoints, on restoring them, and on replays from there. */
  private readonly spent = { keeps: new Expense(), restores: new Expense(), events: new Expense() }

  /** Takes over a world: nobody else may step it from now on. */
  constructor(world: World, sink: S, budget?: StepBudget) {
    this.current = { events: world.events, world, sink }
    this.budget = budget
    this.keep()
  }

  /** The world as it stands; only to look at. */
  get world(): World {
    return this.current.world
  }

  /** What it has told so far. */
  get sink(): S {
    return this.current.sink
  }

  /** Events handled so far. */
  get position(): number {
    return this.current.world.events
  }

  /** Events from one checkpoint to the next, from now on: a power of two. */
  get spacing(): number {
    return this.gap
  }

  /** Handles one event. */
  forward(): StepResult {
    const result = this.world.step()
    if (result === 'handled' && this.isDue) this.keep()
    return result
  }

  /** Takes the last event back; nothing happens at the first checkpoint. */
  back(): void {
    this.seek(this.position - 1)
  }

  /** Goes to the state after a number of events, not before the world was taken over. */
  seek(position: number): void {
    const first = this.firstCheckpoint()
    const wanted = Math.max(first.events, position)
    if (wanted < this.position) {
      this.restore(this.checkpoints.findLast(({ events }) => events <= wanted) ?? first)
    }
    let isOver = false
    while (!isOver && this.position < wanted) {
      const maxEvents = Math.min(this.stretchLength(), wanted - this.position)
      isOver = this.replay(() => this.world.runUntil(Number.POSITIVE_INFINITY, { maxEvents }).kind)
    }
  }

  /** Whether a checkpoint belongs here. They are spaced by what was lived through: leaps cost next to nothing. */
  private get isDue(): boolean {
    return this.world.eventsLived % this.gap === 0
  }

  private clock(): number {
    return this.budget?.now() ?? 0
  }

  /** Spaces the next checkpoints by what restores and events have cost so far. */
  private space(budget: StepBudget): void {
    const { keeps, restores, events } = this.spent
    if (events.count < MEASURED_EVENTS || events.ms <= 0) return
    // Half of it stays in reserve: machines are busy at times, and some events cost more than others.
    const affordable = Math.max(0, budget.ms - restores.each) / 2 / events.each
    // Closer together than this, checkpoints would cost more than the run itself.
    const worthwhile = keeps.each / events.each
    const wanted = Math.max(affordable, worthwhile)
    let gap = LEAST_SPACING
    while (gap < MAX_SPACING && gap * 2 <= wanted) gap *= 2
    this.gap = gap
  }

  /** Goes to the state after everything of a time, not before the world was taken over. */
  seekTime(time: SimTime): void {
    if (time < this.world.now) {
      const nearest = this.checkpoints.findLast(({ world }) => world.now <= time)
      this.restore(nearest ?? this.firstCheckpoint())
      if (nearest === undefined) return
    }
    let isOver = false
    while (!isOver) {
      const maxEvents = this.stretchLength()
      isOver = this.replay(() => this.world.runUntil(time, { maxEvents }).kind)
    }
  }

  /** Events to handle before the clock is looked at again: to a checkpoint at the most. */
  private stretchLength(): number {
    return Math.min(MEASURED_EVENTS, this.gap - (this.world.eventsLived % this.gap))
  }

  /**
   * Replays a stretch, learns from what it cost, and keeps a checkpoint where one is due. True when
   * the run had an end of its own there.
   */
  private replay(run: () => StopReason['kind']): boolean {
    const from = this.world.eventsLived
    const began = this.clock()
    const end = run()
    this.spent.events.add(this.clock() - began, this.world.eventsLived - from)
    if (this.budget !== undefined) this.space(this.budget)
    if (end !== 'budget-spent') return true
    if (this.isDue) this.keep()
    return false
  }

  private firstCheckpoint(): Checkpoint<S> {
    return present(this.checkpoints[0], 'the first checkpoint is kept')
  }

  private restore(nearest: Checkpoint<S>): void {
    const began = this.clock()
    this.current = copyOf(nearest)
    this.spent.restores.add(this.clock() - began, 1)
  }

  private keep(): void {
    const events = this.position
    if (this.checkpoints.some((checkpoint) => checkpoint.events === events)) return
    const began = this.clock()
    this.checkpoints.push(copyOf({ ...this.current, events }))
    this.spent.keeps.add(this.clock() - began, 1)
    this.checkpoints.sort((a, b) => a.events - b.events)
    if (this.checkpoints.length > KEPT) this.thin()
  }

  private thin(): void {
    const half = this.checkpoints.length >> 1
    const thinned = this.checkpoints.filter((_, place) => place >= half || place % 2 === 0)
    this.checkpoints.splice(0, this.checkpoints.length, ...thinned)
  }
}

function copyOf<S extends ForkableSink>(checkpoint: Checkpoint<S>): Checkpoint<S> {
  const sink = checkpoint.sink.fork() as S
  return { events: checkpoint.events, world: checkpoint.world.fork(sink), sink }
}
