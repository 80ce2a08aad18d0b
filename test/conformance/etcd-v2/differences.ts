import { compareClients, compareFinalState, compareProbes } from './compare-clients.ts'
import { compareExchanges } from './compare-exchanges.ts'
import { compareExits } from './compare-exits.ts'
import { compareLines } from './compare-lines.ts'
import type { Played } from './played.ts'
import type { Recording } from './recording.ts'

/** All differences between a recording and its simulation, the telling ones first. */
export function* differences(recording: Recording, played: Played): Generator<string> {
  const machines = Object.keys(recording.topology.machines)
  for (const machine of machines) yield* compareExchanges(recording, played, machine)
  for (const machine of machines) yield* compareExits(recording, played, machine)
  for (const machine of machines) yield* compareLines(recording, played, machine)
  yield* compareClients(recording, played)
  yield* compareProbes(recording, played)
  yield* compareFinalState(recording, played)
}
