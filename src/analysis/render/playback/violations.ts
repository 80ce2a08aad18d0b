import type { SimTime } from '../../../base/time.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Violation } from '../../invariants/invariant.ts'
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
  return violations.flatMap(({ invariant, message, summary, at, seq, causes }) => {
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
        short: summarize(invariant, shown),
        machines,
        causes: involved.slice(-MAX_CAUSES).map(({ t, text }) => ({ t, text })),
      },
    ]
  })
}

/** Short summaries by invariant name. */
const SUMMARIES: Readonly<Record<string, string>> = {
  'log-matching': 'two logs diverge',
  'committed-entries-durable': 'a committed entry is lost',
  'one-bootstrap-per-token': 'one token bootstrapped twice',
  'one-cluster-per-token': 'split-brain: two clusters, one token',
  'discovery-size-respected': 'wrong cluster size',
  'registration-ttl-respected': 'a registration has the wrong lifetime',
  'active-size-respected': 'a wrong join or removal',
  'membership-agrees': 'member lists disagree',
  'one-change-at-a-time': 'two membership changes overlap',
  'state-machine-safety': 'members applied different entries',
  'indexes-increase': 'an index decreases',
  'ttl-never-early': 'a key expires before its TTL',
  'v2-watch-reliable': 'a watch misses an event',
}

function summarize(invariant: string, shown: readonly TraceRecord[]): string {
  if (invariant === 'election-safety') {
    const led = shown.flatMap(({ event }) => (event.kind === 'raft.became-leader' ? [event] : []))
    return `two leaders in term ${led.at(-1)?.term ?? ''}`.trim()
  }
  return SUMMARIES[invariant] ?? invariant.replaceAll('-', ' ')
}
