import type { Micros } from '../../base/time.ts'
import type { Program, StartOptions } from '../../sim/host/program.ts'

/** How a program goes that is not simulated. */
export interface StandInOptions extends StartOptions {
  /** Whether its unit waits until it says that it is up. */
  readonly isAwaited: boolean
  /** With which code it ends, and after which time; null: it runs on. */
  readonly end: { readonly code: number; readonly inUs: Micros } | null
}

/**
 * Stands in for the programs of a machine that do nothing for clustering, such as fleetd: they are
 * there, so that units that run them succeed.
 */
export const STAND_IN: Program<{ readonly code: number }, StandInOptions> = {
  name: 'stand-in',
  timers: ['end'],
  start(system, { isAwaited, end }) {
    if (isAwaited) system.notifyReady()
    if (end?.inUs === 0) system.exit(end.code)
    else if (end !== null) system.setTimer('end', 0, end.inUs)
    return { code: end?.code ?? 0 }
  },
  handle({ code }, input, system) {
    if (input.kind === 'timer') system.exit(code)
  },
  clone: (state) => state,
}
