import type { SimTime } from '../../../base/time.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Violation, ViolationData } from '../../invariants/invariant.ts'
import { INVARIANTS } from '../../invariants/registry.ts'
import type { KeyEvent } from './key-events.ts'

/** An invariant violation, with the events that led to it. */
export interface PlaybackViolation {
  readonly seq: number
  readonly t: SimTime
  /** The invariant's name. */
  readonly invariant: string
  /** A full sentence. */
  readonly message: string
  /** A summary of about five words. */
  readonly short: string
  /** The machines involved. */
  readonly machines: readonly string[]
  /** The key events leading up to the violation, in order. */
  readonly causes: readonly { readonly t: SimTime; readonly text: string }[]
}

const MAX_CAUSES = 8

/** Returns the first violation of each invariant, in order. */
export function toPlaybackViolations(
  violations: readonly Violation[],
  events: readonly TraceRecord[],
  keyEvents: readonly KeyEvent[],
): readonly PlaybackViolation[] {
  const bySeq = new Map(events.map((recorded) => [recorded.seq, recorded]))
  const seen = new Set<string>()
  return violations.flatMap(({ invariant, message, summary, data, at, seq, causes }) => {
    if (seen.has(invariant)) return []
    seen.add(invariant)
    const shown = causes.flatMap((cause) => bySeq.get(cause) ?? [])
    const machines = [...new Set(shown.flatMap(({ machine }) => machine ?? []))]
    const involved = keyEvents.filter(
      (keyEvent) => keyEvent.seq <= seq && keyEvent.shownAs !== 'step',
    )
    return [
      {
        seq,
        t: at,
        invariant,
        message: summary ?? message,
        short: formatLabel(invariant, data),
        machines,
        causes: involved.slice(-MAX_CAUSES).map(({ t, text }) => ({ t, text })),
      },
    ]
  })
}

function formatLabel(invariant: string, data: ViolationData = {}): string {
  const { label = invariant.replaceAll('-', ' ') } =
    INVARIANTS.find(({ name }) => name === invariant) ?? {}
  return typeof label === 'string' ? label : label(data)
}
