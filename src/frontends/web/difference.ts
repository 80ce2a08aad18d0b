import { firstDivergence } from '../../analysis/render/divergence.ts'
import { describe } from '../../analysis/render/format-event.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import type { Recorded } from '../../world/trace/event.ts'

/** The first event in which two runs differ, in words. */
export interface Difference {
  /** Number of the event in both runs. */
  readonly seq: number
  readonly here: string
  readonly there: string
}

/** Where a run leaves another one; null when both tell the same. */
export function differenceOf(here: Simulation, there: Simulation): Difference | null {
  const found = firstDivergence(here.trace, there.trace)
  return found === undefined
    ? null
    : { seq: found.seq, here: sayEvent(found.left), there: sayEvent(found.right) }
}

/** With all six digits of its time: chance often moves nothing else. */
const sayEvent = (recorded: Recorded | null): string =>
  recorded === null
    ? 'nothing more happens'
    : `${(recorded.t / 1e6).toFixed(6)} ${describe(recorded)}`
