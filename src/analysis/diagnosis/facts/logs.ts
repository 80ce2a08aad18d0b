import type { RunFacts } from './facts.ts'

/** The last entry of a Raft log. */
interface LogEnd {
  readonly term: number
  readonly index: number
}

/**
 * Returns the machine whose Raft log is the most up to date, or the first of several. That log has
 * every committed entry that any of the others has.
 *
 * Source: Raft paper, section 5.4.1.
 */
export function findNewestLog(facts: RunFacts, machines: readonly string[]): string | undefined {
  return machines
    .map((machine) => ({ machine, ...findLogEnd(facts, machine) }))
    .sort((a, b) => b.term - a.term || b.index - a.index)[0]?.machine
}

/** Asks a running member. For a stopped one, follows its log through the trace. */
function findLogEnd({ members, events }: RunFacts, machine: string): LogEnd {
  const view = members?.find((member) => member.machine === machine)?.view
  if (view?.lastTerm !== undefined) return { term: view.lastTerm, index: view.lastIndex }
  let applied: LogEnd = { term: 0, index: 0 }
  let last = applied
  for (const { event } of events.filter((record) => record.machine === machine)) {
    if (event.kind === 'raft.applied') applied = event
    if (event.kind === 'raft.appended') last = event
    if (event.kind === 'raft.snapshot-restored') {
      applied = findAppliedEntry(events, event.index) ?? applied
      last = applied
    }
    // The trace does not say which of the later entries had reached the disk.
    if (event.kind === 'machine.crashed' && event.disk !== 'kept') last = applied
  }
  return { term: last.term, index: last.index }
}

/** Finds the term of a committed entry, which the event of a snapshot does not have. */
function findAppliedEntry(events: RunFacts['events'], index: number): LogEnd | undefined {
  const found = events.findLast(
    ({ event }) => event.kind === 'raft.applied' && event.index === index,
  )?.event
  return found?.kind === 'raft.applied' ? found : undefined
}
