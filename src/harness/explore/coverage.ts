import { EVENT_KINDS } from '../../world/trace/event-schema.ts'
import type { Run } from '../run/run.ts'

/** What storms are to come to, besides kinds of events: faults by their kinds, and answers of note. */
const FURTHER = [
  ...['partition', 'cut', 'block', 'slow', 'lose', 'duplicate', 'reorder', 'host'],
  ...['stop', 'crash', 'kill', 'pause', 'slow-disk', 'skew', 'full-disk'],
  'discovery',
].map((kind) => `fault ${kind}`)
const ANSWERS = ['answer 201', 'answer 404', 'answer 412', 'answer 500', 'no answer']
const PROTOCOL = /^(raft|store|cluster|membership|link)\./

/** All that a sweep of storms can reach, in the order in which a report tells it. */
export const REACHABLE: readonly string[] = [
  ...FURTHER,
  ...ANSWERS,
  ...EVENT_KINDS.filter((kind) => PROTOCOL.test(kind)),
]

/** What a storm has come to, sorted; empty for a story, which says itself what it is about. */
export function reachedIn({ scenario, trace }: Run): readonly string[] {
  if (scenario.storm === undefined) return []
  const reached = new Set<string>()
  for (const { event } of trace) {
    if (event.kind === 'action.applied') reached.add(`fault ${event.does.kind}`)
    else if (event.kind === 'client.responded') reached.add(`answer ${event.status}`)
    else if (event.kind === 'client.failed') reached.add('no answer')
    else reached.add(event.kind)
  }
  return REACHABLE.filter((name) => reached.has(name)).sort()
}
