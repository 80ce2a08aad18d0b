import { firstDivergence } from '../../../analysis/render/divergence.ts'
import { formatRecord } from '../../../analysis/render/format-event.ts'
import type { Run } from '../../../harness/run/run.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'

/** The first event at which two runs diverge, formatted for display. */
export interface RunDifference {
  /** Sequence number of the event in both runs. */
  readonly seq: number
  readonly current: string
  readonly baseline: string
}

/** Returns null if the two traces are identical. */
export function findRunDifference(current: Run, baseline: Run): RunDifference | null {
  const found = firstDivergence(current.trace, baseline.trace)
  return found === undefined
    ? null
    : {
        seq: found.seq,
        current: formatDivergentEvent(found.left),
        baseline: formatDivergentEvent(found.right),
      }
}

/** Prints the time in full, because runs with different seeds often differ only by microseconds. */
const formatDivergentEvent = (recorded: TraceRecord | null): string =>
  recorded === null ? 'end of trace' : `${(recorded.t / 1e6).toFixed(6)} ${formatRecord(recorded)}`
