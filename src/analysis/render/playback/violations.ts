import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Violation } from '../../invariants/invariant.ts'
import type { Turn } from './key-events.ts'

/** A broken rule, and how it came to this. */
export interface PlaybackViolation {
  readonly seq: number
  readonly t: SimTime
  /** Name of the invariant. */
  readonly rule: string
  /** A whole sentence. */
  readonly claim: string
  /** The same in some five words. */
  readonly short: string
  /** Machines that break it. */
  readonly machines: readonly string[]
  /** The turning points that led there, in order; the last one shows it. */
  readonly causes: readonly { readonly t: SimTime; readonly say: string }[]
}

const MAX_CAUSES = 8

/** The first breach of each rule, in order. */
export function violationsOf(
  violations: readonly Violation[],
  events: readonly Recorded[],
  turns: readonly Turn[],
): readonly PlaybackViolation[] {
  const bySeq = new Map(events.map((recorded) => [recorded.seq, recorded]))
  const seen = new Set<string>()
  return violations.flatMap(({ invariant, claim, summary, at, seq, causes }) => {
    if (seen.has(invariant)) return []
    seen.add(invariant)
    const shown = causes.flatMap((cause) => bySeq.get(cause) ?? [])
    const machines = [...new Set(shown.flatMap(({ machine }) => machine ?? []))]
    const involved = turns.filter((turn) => turn.seq <= seq && turn.tells !== 'step')
    return [
      {
        seq,
        t: at,
        rule: invariant,
        claim: summary ?? claim,
        short: shorten(invariant, shown),
        machines,
        causes: involved.slice(-MAX_CAUSES).map(({ t, say }) => ({ t, say })),
      },
    ]
  })
}

/** What is wrong, by rule. */
const SHORT: Readonly<Record<string, string>> = {
  'log-matching': 'two logs that differ',
  'committed-entries-durable': 'a stored entry is gone',
  'one-bootstrap-per-token': 'two founders under one token',
  'one-cluster-per-token': 'two clusters under one token',
  'discovery-size-respected': 'not as many members as wanted',
  'membership-agrees': 'members know different members',
  'state-machine-safety': 'two members with different data',
  'indexes-increase': 'an index goes back',
  'ttl-never-early': 'a key ends too early',
  'v2-watch-reliable': 'a watch misses a change',
}

function shorten(rule: string, shown: readonly Recorded[]): string {
  if (rule === 'election-safety') {
    const led = shown.flatMap(({ event }) => (event.kind === 'raft.became-leader' ? [event] : []))
    return `two leaders in term ${led.at(-1)?.term ?? ''}`.trim()
  }
  return SHORT[rule] ?? rule.replaceAll('-', ' ')
}
