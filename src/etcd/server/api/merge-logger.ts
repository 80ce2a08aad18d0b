import { type Micros, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { logLine } from '../logger.ts'
import type { ApiMember, RateLimitedLogLine, ServingState } from './state.ts'

/** Timer that flushes the summaries of repeated log lines. */
export const MERGE_LOG_TIMER = 'merge-log'

/** Both the merge window and the flush interval. Flushes are aligned to the process start. */
const PERIOD_US = seconds(1)
/** Resolution of the duration shown in a summary. */
const SCALE_US = 10_000

/**
 * Logs an error, or only counts it if the same line was logged within the merge window.
 * Source: etcd v3.4.23, pkg/logutil/merge_logger.go, merge.
 */
export function logMergedError(
  { serving }: ApiMember,
  source: string,
  text: string,
  system: System,
): void {
  const { mergedLines: lines } = serving
  const isSame = (line: RateLimitedLogLine) => line.text === text && line.source === source
  if (lines.some(isSame)) {
    serving.mergedLines = lines.map((line) =>
      isSame(line) ? { ...line, repeats: line.repeats + 1 } : line,
    )
    return
  }
  logLine(system, 'E', source, text)
  if (lines.length === 0) scheduleFlush(serving, system)
  serving.mergedLines = [...lines, { source, text, startUs: system.monotonic(), repeats: 0 }]
}

function scheduleFlush({ processStartUs }: ServingState, system: System): void {
  const uptimeUs = system.monotonic() - processStartUs
  system.setTimer(MERGE_LOG_TIMER, 0, PERIOD_US - (uptimeUs % PERIOD_US))
}

/**
 * Logs a summary for each repeated line and drops the lines that were not repeated.
 * Source: etcd v3.4.23, pkg/logutil/merge_logger.go, outputLoop.
 */
export function onMergeLogTimer({ serving }: ApiMember, system: System): void {
  const now = system.monotonic()
  const kept: RateLimitedLogLine[] = []
  for (const line of serving.mergedLines) {
    if (line.startUs + PERIOD_US > now) kept.push(line)
    else if (line.repeats > 0) {
      const took = formatSeconds(now - line.startUs)
      const summary = `[merged ${line.repeats} repeated lines in ${took}]`
      logLine(system, 'E', line.source, `${line.text} ${summary}`)
      kept.push({ ...line, startUs: now, repeats: 0 })
    }
  }
  serving.mergedLines = kept
  if (kept.length > 0) scheduleFlush(serving, system)
}

function formatSeconds(us: Micros): string {
  return `${Math.round(us / SCALE_US) / 100}s`
}
