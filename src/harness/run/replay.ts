import { assertDefined } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import type { ObservedMessage } from '../../world/raft-history.ts'
import type { WorldSink } from '../../world/trace-record.ts'
import type { MachineView, RunningMember } from '../../world/view.ts'
import { SimulatedWorld } from '../../world/world.ts'
import { type CompileOptions, compile, createWorldExtensions } from '../engine/compile.ts'
import type { Scenario } from '../scenario/scenario.ts'

/** A replay only inspects state, so it discards all events. */
const NULL_SINK: WorldSink = { emit: () => undefined }

/** The number of executed events between checkpoints. Fast-forwarded events do not count. */
const CHECKPOINT_SPACING = 8192

/**
 * Repeats a run to observe its Raft messages, which the trace does not record. Returns none if the
 * scenario alone does not reproduce the run, as after external actions.
 */
export function replayRaftMessages(
  scenario: Scenario,
  options: CompileOptions,
  end: { readonly now: SimTime; readonly fingerprint: string },
): readonly ObservedMessage[] {
  const world = SimulatedWorld.create(
    compile(scenario, options),
    NULL_SINK,
    createWorldExtensions(options),
  )
  const observer = world.observeRaft()
  world.runUntil(end.now)
  return world.fingerprint === end.fingerprint ? observer.history.messages : []
}

/** Replays a scenario and seeks forwards or backwards to inspect its state at any time. */
export class Replay {
  /** Forks of the world, in order of time. The first one has handled no event. */
  private readonly checkpoints: SimulatedWorld[]
  private world: SimulatedWorld

  /** @throws {SimError} BUG_UNKNOWN, PRNG_MISSING_SEED. */
  constructor(scenario: Scenario, options: CompileOptions = {}) {
    this.world = SimulatedWorld.create(
      compile(scenario, options),
      NULL_SINK,
      createWorldExtensions(options),
    )
    this.checkpoints = [this.world.fork(NULL_SINK)]
  }

  get now(): SimTime {
    return this.world.now
  }

  /**
   * Moves to `time` (at least 0), after all events at that time. Seeking backwards restarts from a
   * checkpoint.
   */
  seek(time: SimTime): void {
    if (time < this.world.now) this.world = this.checkpointAt(time).fork(NULL_SINK)
    for (;;) {
      const maxEvents = CHECKPOINT_SPACING - (this.world.executedEventCount % CHECKPOINT_SPACING)
      if (this.world.runUntil(time, { maxEvents }).kind !== 'max-events') return
      const isNew = this.world.now > this.checkpointAt(NEVER).now
      if (isNew) this.checkpoints.push(this.world.fork(NULL_SINK))
    }
  }

  /** Returns the latest checkpoint that is not later than `time`. */
  private checkpointAt(time: SimTime): SimulatedWorld {
    const checkpoint = this.checkpoints.findLast(({ now }) => now <= time)
    return assertDefined(checkpoint, 'a replay seeks to a time of at least 0')
  }

  /** Returns the machines at the current time, in scenario order. */
  machines(): readonly MachineView[] {
    return this.world.machines()
  }

  /** Returns the running etcd members at the current time, ordered by machine. */
  members(): readonly RunningMember[] {
    return this.world.members()
  }
}
