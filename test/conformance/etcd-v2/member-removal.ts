import type { SimLine } from './output-collector.ts'
import type { Recording } from './recording.ts'
import { ARRIVAL_WINDOW_MS } from './rules.ts'

const REMOVED = 'the member has been permanently removed from the cluster'
const STREAM_REJECTED = /rejected the stream from peer \w+ since it was removed$/

/**
 * E14: returns true if a race during member removal explains why only one run has this transport
 * line. Any peer may be the first to reject the removed member's stream, and the member logs
 * `became inactive` only for streams that close before it exits.
 *
 * @param lines - Log output of all simulated machines.
 * @param text - The line, including its level and source.
 */
export function isExplainedByRemovalRace(
  { logs }: Recording,
  lines: ReadonlyMap<string, readonly SimLine[]>,
  {
    machine,
    text,
    atMs,
  }: { readonly machine: string; readonly text: string; readonly atMs: number },
): boolean {
  const message = text.replace(/^. \w+: /, '')
  if (STREAM_REJECTED.test(text)) {
    const isRecorded = Object.values(logs).some((records) =>
      records.some(({ msg }) => msg === message),
    )
    return isRecorded && [...lines.values()].flat().some((line) => line.text.endsWith(message))
  }
  const isLeaving = (lines.get(machine) ?? []).some(
    (line) => line.text.endsWith(REMOVED) && Math.abs(line.atMs - atMs) <= ARRIVAL_WINDOW_MS,
  )
  return isLeaving && text.includes(' became inactive ')
}
