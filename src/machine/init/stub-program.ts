import type { Micros } from '../../base/time.ts'
import type { Program, StartOptions } from '../../sim/host/program.ts'

export interface StubOptions extends StartOptions {
  /** Whether the unit waits for a readiness notification (`Type=notify`). */
  readonly notifiesReady: boolean
  /** The exit code and the delay until the exit; null if the program keeps running. */
  readonly end: { readonly code: number; readonly inUs: Micros } | null
}

/**
 * A stub for programs that play no part in clustering, such as fleetd. It exists so that their
 * units succeed.
 */
export const STUB_PROGRAM: Program<{ readonly code: number }, StubOptions> = {
  name: 'stand-in',
  timers: ['end'],
  start(system, { notifiesReady, end }) {
    if (notifiesReady) system.notifyReady()
    if (end?.inUs === 0) system.exit(end.code)
    else if (end !== null) system.setTimer('end', 0, end.inUs)
    return { code: end?.code ?? 0 }
  },
  handle({ code }, input, system) {
    if (input.kind === 'timer') system.exit(code)
  },
  clone: (state) => state,
}
