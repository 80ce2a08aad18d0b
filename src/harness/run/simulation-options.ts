import type { Invariant } from '../../analysis/invariants/invariant.ts'
import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import type { StampedEvent } from '../../world/runtime/trace-record.ts'
import type { PacketLevel } from '../../world/trace/packets.ts'
import type { CompileOptions } from './compile.ts'

/** Bounds of one call; reaching one is a named ending. */
export interface SimulationLimits {
  /** Most events to live through: those of quiet times that are leapt over do not count. 10^9 when left out. */
  readonly maxEvents?: number
  /** Latest time when running until a predicate holds; the scenario's end when left out. */
  readonly by?: SimTime
}

/** What a run is begun with besides its scenario. */
export interface SimulationOptions extends CompileOptions {
  /** `all` keeps every packet, not only the last: for a run that is repeated to look into it. */
  readonly packets?: PacketLevel
  /**
   * How many of its events the run keeps at least, the last ones; all when left out. It keeps fewer where they
   * hold more than 64 million characters of text. However long it lasts, its memory is bounded then. Invariants and expectations hold it to account as always; what
   * needs the beginning of the chronicle says that it is not kept.
   */
  readonly keep?: number
  /**
   * False: what is applied and planned is not remembered, and `recorded` refuses. For a run without an end
   * that is acted upon again and again.
   */
  readonly keepSteps?: boolean
  /** Invariants of one's own, checked besides those of the package. */
  readonly invariants?: readonly Invariant<unknown, StampedEvent>[]
}

/**
 * Refuses what cannot be a number of events to keep.
 *
 * @throws {SimError} SIMULATION_BAD_KEEP.
 */
export function checkKeep(keep: number): void {
  if (keep >= 0 && (Number.isSafeInteger(keep) || keep === Number.POSITIVE_INFINITY)) return
  throwIssue({
    code: 'SIMULATION_BAD_KEEP',
    message: `A run cannot keep its last ${keep} events.`,
    hint: 'Give a whole number, such as 100000, or leave `keep` out.',
  })
}
