import { compareClients, compareFinalState, compareProbes } from './compare-clients.ts'
import { compareExchanges } from './compare-exchanges.ts'
import { compareExits } from './compare-exits.ts'
import { compareLines } from './compare-lines.ts'
import type { Recording } from './recording.ts'
import type { ReplayResult } from './replay.ts'

/** Yields all differences between a recording and its replay, the most informative first. */
export function* findDifferences(recording: Recording, replay: ReplayResult): Generator<string> {
  const machines = Object.keys(recording.topology.machines)
  for (const machine of machines) yield* compareExchanges(recording, replay, machine)
  for (const machine of machines) yield* compareExits(recording, replay, machine)
  for (const machine of machines) yield* compareLines(recording, replay, machine)
  yield* compareClients(recording, replay)
  yield* compareProbes(recording, replay)
  yield* compareFinalState(recording, replay)
}
