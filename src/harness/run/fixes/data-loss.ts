import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observe } from '../../../analysis/diagnosis/facts/collect.ts'
import type { RunningMember } from '../../../world/runtime/view.ts'
import type { Simulation } from '../simulation.ts'

/** What tells of writes that clients were told of. */
const WRITE_EVENTS: ReadonlySet<string> = new Set([
  ...['action.applied', 'client.requested', 'client.responded', 'etcdctl.exited'],
])

/** Keys that clients have written and were told of, deleted ones included: `v2 /a`, `v3 /a`. */
function writtenIn(simulation: Simulation): readonly string[] {
  const builder = createFactsBuilder(simulation.scenario.edition)
  for (const event of simulation.happened(WRITE_EVENTS)) observe(builder, event)
  return [...builder.written.keys()]
}

function isHeldBy({ view }: RunningMember, key: string): boolean {
  const path = key.slice('v2 '.length)
  if (key.startsWith('v2')) return view.valueOf(path) !== undefined
  // Keys of version 3 need no slash in front, and are noted with one.
  return view.holds?.(path) === true || view.holds?.(path.slice(1)) === true
}

/**
 * A key that some member had before a cure and that no member with a leader has after it; undefined when all are
 * still there. What would be gone by then anyhow, such as a key with a lifetime, is not lost.
 */
export function lostKey(before: Simulation, after: Simulation): string | undefined {
  const had = before.members()
  const has = after.members().filter(({ view }) => view.leader !== '')
  const gone = writtenIn(before).filter(
    (key) => had.some((one) => isHeldBy(one, key)) && !has.some((one) => isHeldBy(one, key)),
  )
  if (gone.length === 0) return undefined
  const untouched = before.fork()
  untouched.runUntil(after.now)
  const still = untouched.members()
  return gone.find((key) => still.some((one) => isHeldBy(one, key)))?.slice('v2 '.length)
}
