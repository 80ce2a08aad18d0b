import type { SimTime } from '../../base/time.ts'
import { type ForkableSink, Stepper } from '../../world/runtime/time-travel.ts'
import type { MachineView, RunningMember } from '../../world/runtime/view.ts'
import { World } from '../../world/runtime/world.ts'
import { withSeed } from '../fuzz/generate.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { type CompileOptions, compile, partsOf } from './compile.ts'

/** Nobody listens to a world that is only looked at. */
const DEAF: ForkableSink = {
  emit: () => undefined,
  routine: () => undefined,
  packet: () => undefined,
  fork: () => DEAF,
}

/** A scenario that can be looked at as it is at any time, forwards and backwards. */
export class Replay {
  private readonly stepper: Stepper<ForkableSink>

  /** @throws {SimError} BUG_UNKNOWN, PRNG_MISSING_SEED. */
  constructor(scenario: Scenario, options: CompileOptions = {}) {
    const story = withSeed(scenario, options.seed)
    const world = World.create(compile(story, options), DEAF, partsOf(options))
    this.stepper = new Stepper(world, DEAF)
  }

  get now(): SimTime {
    return this.stepper.world.now
  }

  /** Events handled so far. */
  get events(): number {
    return this.stepper.position
  }

  /** Goes to a time, all its events included; at least 0. A way back begins at a checkpoint. */
  seek(time: SimTime): void {
    this.stepper.seekTime(time)
  }

  /** Every machine as it is then, in the scenario's order. */
  machines(): readonly MachineView[] {
    return this.stepper.world.machines()
  }

  /** Every etcd that runs then, by machine. */
  members(): readonly RunningMember[] {
    return this.stepper.world.members()
  }
}
