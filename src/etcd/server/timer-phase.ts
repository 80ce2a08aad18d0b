// The phases of a member's periodic timers, which decide races such as whether it has asked a peer
// for its version since that fell silent. They have a PRNG stream of their own, so that `confirm` can
// vary them without changing who wins an election, and a recording can pin them.

import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'

/** The purpose of the stream. Each machine has one, such as `timer-phase m1`. */
export const PHASE_STREAM = 'timer-phase'

/** The stream yields integers from 0 to one less than this. */
export const PHASE_STEPS = 1000

/** Draws how much of a timer's first period has already passed. */
export const drawPhase = (system: System, periodUs: Micros): Micros =>
  Math.floor((periodUs * system.randomInt(PHASE_STREAM, 0, PHASE_STEPS - 1)) / PHASE_STEPS)
