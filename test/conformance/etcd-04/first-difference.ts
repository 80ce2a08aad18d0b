import { compareClients } from './compare-clients.ts'
import { compareDiscovery, compareJoins, type ExcusedBoots } from './compare-exchanges.ts'
import { compareExits, compareFailures } from './compare-exits.ts'
import { compareJournal } from './compare-journal.ts'
import { compareTraffic } from './compare-traffic.ts'
import type { Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'

/** Returns the first difference between a recording and its replay, or undefined if they match. */
export function firstDifference(recording: Recording, replay: ReplayResult): string | undefined {
  const machines = Object.keys(recording.topology.machines)
  const excused: ExcusedBoots = new Set()
  return (
    firstOf(machines, (machine) => compareDiscovery(recording, replay, machine)) ??
    firstOf(machines, (machine) => compareJoins(recording, replay, machine, excused)) ??
    compareClients(recording, replay) ??
    firstOf(machines, (machine) => compareJournal(recording, replay, machine, excused)) ??
    compareExits(recording, replay) ??
    compareFailures(recording, replay) ??
    compareTraffic(recording, replay)
  )
}

function firstOf<T>(
  items: readonly T[],
  compare: (item: T) => string | undefined,
): string | undefined {
  for (const item of items) {
    const difference = compare(item)
    if (difference !== undefined) return difference
  }
  return undefined
}
