import { assertDefined } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'
import type { StepResult, StopReason } from '../../sim/kernel/run-loop.ts'
import type { WorldSink } from './trace-record.ts'
import type { World } from './world.ts'

/** A sink that can be forked along with its world. */
export interface ForkableSink extends WorldSink {
  fork(): ForkableSink
}

/** The real-time budget for one backward step. */
export interface StepBudget {
  /** A monotonic clock in milliseconds, such as `performance.now`. */
  readonly now: () => number
  readonly ms: number
}

/** A copy of a world and its sink after a given number of events. */
interface Checkpoint<S extends ForkableSink> {
  readonly events: number
  readonly world: World
  readonly sink: S
}

/** Events between checkpoints until replay cost has been measured. */
const DEFAULT_SPACING = 8192
const MIN_SPACING = 256
const MAX_SPACING = 65_536
/** Minimum number of replayed events for a reliable cost estimate. */
const MEASURED_EVENTS = 1024
/** Above this many checkpoints, every second one in the older half is dropped. */
const MAX_CHECKPOINTS = 192

/** Accumulates the real time spent on one kind of operation. */
class CostMeter {
  ms = 0
  count = 0

  add(ms: number, count: number): void {
    this.ms += ms
    this.count += count
  }

  /** Mean milliseconds per operation, or 0 if there were none. */
  get meanMs(): number {
    return this.count === 0 ? 0 : this.ms / this.count
  }
}

/**
 * Steps forward and backward through a run. A backward step restores the nearest checkpoint and
 * replays from it, which gives the same state as a fresh run.
 *
 * With a budget, checkpoint spacing adapts to the measured replay cost. Real time affects only the
 * speed of a step, never its result.
 */
export class Stepper<S extends ForkableSink> {
  private readonly checkpoints: Checkpoint<S>[] = []
  private readonly budget: StepBudget | undefined
  private current: Checkpoint<S>
  private gap = DEFAULT_SPACING
  /** Real time spent saving checkpoints, restoring them and replaying events. */
  private readonly spent = {
    keeps: new CostMeter(),
    restores: new CostMeter(),
    events: new CostMeter(),
  }

  /** Takes ownership of the world. The caller must not step it afterwards. */
  constructor(world: World, sink: S, budget?: StepBudget) {
    this.current = { events: world.eventCount, world, sink }
    this.budget = budget
    this.saveCheckpoint()
  }

  /** The current world. Callers must not modify it. */
  get world(): World {
    return this.current.world
  }

  get sink(): S {
    return this.current.sink
  }

  /** The number of events handled so far. */
  get position(): number {
    return this.current.world.eventCount
  }

  /** The current number of events between checkpoints. Always a power of two. */
  get spacing(): number {
    return this.gap
  }

  /** Handles one event. */
  forward(): StepResult {
    const result = this.world.step()
    if (result === 'handled' && this.isDue) this.saveCheckpoint()
    return result
  }

  /** Undoes the last event. Has no effect at the first checkpoint. */
  back(): void {
    this.seek(this.position - 1)
  }

  /** Moves to the state after `position` events, but not before the first checkpoint. */
  seek(position: number): void {
    const first = this.firstCheckpoint()
    const target = Math.max(first.events, position)
    if (target < this.position) {
      this.restore(this.checkpoints.findLast(({ events }) => events <= target) ?? first)
    }
    let isOver = false
    while (!isOver && this.position < target) {
      const maxEvents = Math.min(this.batchSize(), target - this.position)
      isOver = this.replay(() => this.world.runUntil(Number.POSITIVE_INFINITY, { maxEvents }).kind)
    }
  }

  /**
   * Whether a checkpoint is due. Only executed events count, because fast-forwarding is nearly
   * free.
   */
  private get isDue(): boolean {
    return this.world.executedEventCount % this.gap === 0
  }

  private clock(): number {
    return this.budget?.now() ?? 0
  }

  /** Adjusts the checkpoint spacing to the measured restore and replay costs. */
  private adjustSpacing(budget: StepBudget): void {
    const { keeps, restores, events } = this.spent
    if (events.count < MEASURED_EVENTS || events.ms <= 0) return
    // Use only half of the budget, since system load and the cost of events vary.
    const affordable = Math.max(0, budget.ms - restores.meanMs) / 2 / events.meanMs
    // With a smaller spacing, saving checkpoints would cost more than running the events.
    const worthwhile = keeps.meanMs / events.meanMs
    const target = Math.max(affordable, worthwhile)
    let gap = MIN_SPACING
    while (gap < MAX_SPACING && gap * 2 <= target) gap *= 2
    this.gap = gap
  }

  /** Moves to the state after all events at `time`, but not before the first checkpoint. */
  seekTime(time: SimTime): void {
    if (time < this.world.now) {
      const nearest = this.checkpoints.findLast(({ world }) => world.now <= time)
      this.restore(nearest ?? this.firstCheckpoint())
      if (nearest === undefined) return
    }
    let isOver = false
    while (!isOver) {
      const maxEvents = this.batchSize()
      isOver = this.replay(() => this.world.runUntil(time, { maxEvents }).kind)
    }
  }

  /**
   * Returns the number of events to replay before the next measurement, stopping at a checkpoint.
   */
  private batchSize(): number {
    return Math.min(MEASURED_EVENTS, this.gap - (this.world.executedEventCount % this.gap))
  }

  /**
   * Replays one batch, measures its cost, and saves a checkpoint if one is due. Returns true if the
   * run stopped for a reason other than the batch size.
   */
  private replay(run: () => StopReason['kind']): boolean {
    const from = this.world.executedEventCount
    const startMs = this.clock()
    const end = run()
    this.spent.events.add(this.clock() - startMs, this.world.executedEventCount - from)
    if (this.budget !== undefined) this.adjustSpacing(this.budget)
    if (end !== 'max-events') return true
    if (this.isDue) this.saveCheckpoint()
    return false
  }

  private firstCheckpoint(): Checkpoint<S> {
    return assertDefined(this.checkpoints[0], 'the first checkpoint is never dropped')
  }

  private restore(nearest: Checkpoint<S>): void {
    const startMs = this.clock()
    this.current = forkCheckpoint(nearest)
    this.spent.restores.add(this.clock() - startMs, 1)
  }

  private saveCheckpoint(): void {
    const events = this.position
    if (this.checkpoints.some((checkpoint) => checkpoint.events === events)) return
    const startMs = this.clock()
    this.checkpoints.push(forkCheckpoint({ ...this.current, events }))
    this.spent.keeps.add(this.clock() - startMs, 1)
    this.checkpoints.sort((a, b) => a.events - b.events)
    if (this.checkpoints.length > MAX_CHECKPOINTS) this.thin()
  }

  private thin(): void {
    const half = this.checkpoints.length >> 1
    const thinned = this.checkpoints.filter((_, index) => index >= half || index % 2 === 0)
    this.checkpoints.splice(0, this.checkpoints.length, ...thinned)
  }
}

function forkCheckpoint<S extends ForkableSink>(checkpoint: Checkpoint<S>): Checkpoint<S> {
  const sink = checkpoint.sink.fork() as S
  return { events: checkpoint.events, world: checkpoint.world.fork(sink), sink }
}
