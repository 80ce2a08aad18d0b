import type { SimTime } from '../../base/time.ts'
import { type ForkableSink, Stepper } from '../../world/runtime/time-travel.ts'
import type { MachineView, RunningMember } from '../../world/runtime/view.ts'
import { World } from '../../world/runtime/world.ts'
import { withSeed } from '../fuzz/generate.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type CompileOptions, compile, createWorldExtensions } from './compile.ts'

/** A replay only inspects state, so it discards all events. */
const NULL_SINK: ForkableSink = {
  emit: () => undefined,
  emitTransient: () => undefined,
  packet: () => undefined,
  fork: () => NULL_SINK,
}

/** Replays a scenario and seeks forwards or backwards to inspect its state at any time. */
export class Replay {
  private readonly stepper: Stepper<ForkableSink>

  /** @throws {SimError} BUG_UNKNOWN, PRNG_MISSING_SEED. */
  constructor(scenario: Scenario, options: CompileOptions = {}) {
    const seeded = withSeed(scenario, options.seed)
    const world = World.create(compile(seeded, options), NULL_SINK, createWorldExtensions(options))
    this.stepper = new Stepper(world, NULL_SINK)
  }

  get now(): SimTime {
    return this.stepper.world.now
  }

  /** Number of events handled so far. */
  get events(): number {
    return this.stepper.position
  }

  /**
   * Moves to `time` (at least 0), after all events at that time. Seeking backwards restarts from a
   * checkpoint.
   */
  seek(time: SimTime): void {
    this.stepper.seekTime(time)
  }

  /** Returns the machines at the current time, in scenario order. */
  machines(): readonly MachineView[] {
    return this.stepper.world.machines()
  }

  /** Returns the running etcd members at the current time, ordered by machine. */
  members(): readonly RunningMember[] {
    return this.stepper.world.members()
  }
}
