import type { Recording } from './recording.ts'
import { ARRIVAL_WINDOW_MS } from './rules.ts'
import type { SimLine } from './simulated.ts'

const EXPELLED = 'the member has been permanently removed from the cluster'
const REFUSED = /rejected the stream from peer \w+ since it was removed$/

/**
 * E14: whether a line about the transport is there, or missing, only for the way in which a removed
 * member learned of its removal: one refusal is enough, whoever comes first; and of the peers that
 * it leaves it calls those inactive whose streams end before it does.
 *
 * @param text With its level and source.
 * @param lines What all simulated machines printed.
 */
export function isOfExpulsion(
  { logs }: Recording,
  lines: ReadonlyMap<string, readonly SimLine[]>,
  {
    machine,
    text,
    atMs,
  }: { readonly machine: string; readonly text: string; readonly atMs: number },
): boolean {
  const said = text.replace(/^. \w+: /, '')
  if (REFUSED.test(text)) {
    const isRecorded = Object.values(logs).some((records) =>
      records.some(({ msg }) => msg === said),
    )
    return isRecorded && [...lines.values()].flat().some((line) => line.text.endsWith(said))
  }
  const isLeaving = (lines.get(machine) ?? []).some(
    (line) => line.text.endsWith(EXPELLED) && Math.abs(line.atMs - atMs) <= ARRIVAL_WINDOW_MS,
  )
  return isLeaving && text.includes(' became inactive ')
}
