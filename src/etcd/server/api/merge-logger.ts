import { type Micros, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { say } from '../logger.ts'
import type { ApiMember, MergedLine, Serving } from './state.ts'

/** The timer of the next look at merged lines. */
export const MERGE_TIMER = 'merge-log'

/** Looks are this far apart, counted from the start of the process; lines are merged as long. */
const PERIOD_US = seconds(1)
/** The summary's span is rounded to this. */
const SCALE_US = 10_000

/**
 * Says an error, or counts it when the same one was said just now.
 *
 * Source: etcd v3.4.23, pkg/logutil/merge_logger.go, merge.
 */
export function sayMerged(
  { serving }: ApiMember,
  source: string,
  text: string,
  system: System,
): void {
  const { mergedLines: lines } = serving
  const isSame = (line: MergedLine) => line.text === text && line.source === source
  if (lines.some(isSame)) {
    serving.mergedLines = lines.map((line) =>
      isSame(line) ? { ...line, repeats: line.repeats + 1 } : line,
    )
    return
  }
  say(system, 'E', source, text)
  if (lines.length === 0) armMerge(serving, system)
  serving.mergedLines = [...lines, { source, text, startUs: system.monotonic(), repeats: 0 }]
}

function armMerge({ processStartUs }: Serving, system: System): void {
  const running = system.monotonic() - processStartUs
  system.setTimer(MERGE_TIMER, 0, PERIOD_US - (running % PERIOD_US))
}

/** Says how often lines were repeated; forgets those that were not. Source: the same, outputLoop. */
export function onMergeTimer({ serving }: ApiMember, system: System): void {
  const now = system.monotonic()
  const kept: MergedLine[] = []
  for (const line of serving.mergedLines) {
    if (line.startUs + PERIOD_US > now) kept.push(line)
    else if (line.repeats > 0) {
      const took = spanText(now - line.startUs)
      const summary = `[merged ${line.repeats} repeated lines in ${took}]`
      say(system, 'E', line.source, `${line.text} ${summary}`)
      kept.push({ ...line, startUs: now, repeats: 0 })
    }
  }
  serving.mergedLines = kept
  if (kept.length > 0) armMerge(serving, system)
}

function spanText(us: Micros): string {
  return `${Math.round(us / SCALE_US) / 100}s`
}
