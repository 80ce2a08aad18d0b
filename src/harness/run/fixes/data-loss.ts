import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observeRecord } from '../../../analysis/diagnosis/facts/collect.ts'
import type { RunningMember } from '../../../world/runtime/view.ts'
import type { Simulation } from '../simulation.ts'

/** The event kinds needed to find acknowledged writes. */
const WRITE_EVENTS: ReadonlySet<string> = new Set([
  'action.applied',
  'client.requested',
  'client.responded',
  'etcdctl.exited',
])

/** Returns the keys with an acknowledged write, including deleted ones, as `v2 /a` or `v3 /a`. */
function findWrittenKeys(simulation: Simulation): readonly string[] {
  const builder = createFactsBuilder(simulation.scenario.etcdVersion)
  for (const event of simulation.eventsOfKind(WRITE_EVENTS)) observeRecord(builder, event)
  return [...builder.writtenKeys.keys()]
}

function isHeldBy({ view }: RunningMember, key: string): boolean {
  const path = key.slice('v2 '.length)
  if (key.startsWith('v2')) return view.getV2(path) !== undefined
  // v3 keys are recorded with a leading slash even if they have none.
  return (view.getV3?.(path) ?? view.getV3?.(path.slice(1))) !== undefined
}

/**
 * Returns a key that a member had before a fix and that no member with a leader has afterwards, if
 * there is one.
 *
 * A key that would have disappeared without the fix, for example because its TTL expired, does not
 * count.
 */
export function findLostKey(before: Simulation, after: Simulation): string | undefined {
  const had = before.members()
  const has = after.members().filter(({ view }) => view.leader !== '')
  const gone = findWrittenKeys(before).filter(
    (key) =>
      had.some((member) => isHeldBy(member, key)) && !has.some((member) => isHeldBy(member, key)),
  )
  if (gone.length === 0) return undefined
  const untouched = before.fork()
  untouched.runUntil(after.now)
  const still = untouched.members()
  return gone.find((key) => still.some((member) => isHeldBy(member, key)))?.slice('v2 '.length)
}
