import type { ProcessId, Signal } from '../../sim/host/program.ts'

/** What becomes of a unit's process. */
export type UnitEvent =
  | { readonly kind: 'unit.started'; readonly unit: string; readonly process: ProcessId }
  | UnitExited

/** The process of a unit has ended. */
export interface UnitExited {
  readonly kind: 'unit.exited'
  readonly unit: string
  readonly code: number | null
  readonly signal: Signal | null
  /** Whole microseconds until the restart; null when there is none. */
  readonly restartInUs: number | null
}
