import type { ProcessId, Signal } from '../../sim/host/program.ts'

/** Trace events for the main process of a unit. */
export type UnitEvent =
  | { readonly kind: 'unit.started'; readonly unit: string; readonly process: ProcessId }
  | UnitExited

/** A unit's process exited or was killed by a signal. */
export interface UnitExited {
  readonly kind: 'unit.exited'
  readonly unit: string
  readonly code: number | null
  readonly signal: Signal | null
  /** Delay until the automatic restart; null if the unit is not restarted. */
  readonly restartInUs: number | null
}
