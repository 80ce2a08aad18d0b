// The steps of a run that change a cluster's members or its data directories.

import { hasSucceeded } from '../../analysis/requests/outcome.ts'
import type { SimTime } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'
import { isRequestAction } from '../../world/actions/action-properties.ts'
import { isMemberChange } from '../../world/actions/member-changes.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { readRequestedChange } from './member-requests.ts'
import { listForcedStarts, recordsOf } from './run-view.ts'
import type { Simulation } from './simulation.ts'

/** Describes a request that changes the members or their data, and whether it has succeeded. */
export function readReconfiguration(simulation: Simulation, action: Action) {
  if (!isRequestAction(action)) return undefined
  const change = readRequestedChange(action)
  const outcome = change && simulation.stepMonitor.outcomeOf(action.id)
  return change && outcome ? { ...change, isDone: hasSucceeded(outcome) } : undefined
}

/** Lists those requests up to a time, and steps such as `join`, which repeat theirs until they succeed. */
export const listReconfigurations = (simulation: Simulation, at = simulation.now) =>
  recordsOf(simulation, 'action.applied').flatMap((record) => {
    const { action } = record.event
    const change = isMemberChange(action)
      ? {
          request: `${action.kind} ${action.machine}`,
          isRemoval: action.kind === 'remove-member',
          isLearner: false,
          isDone: true,
        }
      : readReconfiguration(simulation, action)
    return change && record.t <= at ? { ...record, ...change } : []
  })

/** Returns true if a request has a machine's name or address, or the name or ID of a member on it. */
export function namesMachine(simulation: Simulation, request: string, machine: string): boolean {
  const additions = recordsOf(simulation, 'member.added')
  const ids = additions.flatMap(({ event }) => (event.peerMachine === machine ? event.peerId : []))
  // The JSON gateway takes member IDs in decimal.
  const toHex = (word: string) => (/^\d+$/.test(word) ? BigInt(word).toString(16) : word)
  return (request.match(/[\w.-]+/g) ?? []).some(
    (word) =>
      [machine, ...ids].some((id) => id === word || id === toHex(word)) ||
      simulation.world.membership.machineOf({ name: word, peerUrl: `http://${word}` }) === machine,
  )
}

/** Lists the forced starts and restores, each of which replaces a member list as a whole. */
export const listDisasterRecoveries = (simulation: Simulation): readonly TraceRecord[] =>
  [...listForcedStarts(simulation), ...recordsOf(simulation, 'snapshot.restored')].sort(
    (a, b) => a.seq - b.seq,
  )

/** Returns the last step up to a time that has tried to change the member list, or started clients that do. */
export function findLastReconfiguration(
  simulation: Simulation,
  at: SimTime,
): TraceRecord | undefined {
  const workloads = recordsOf(simulation, 'action.applied').filter(
    ({ event: { action } }) => action.kind === 'workload' && action.mix.membership,
  )
  return [...listReconfigurations(simulation), ...workloads, ...listDisasterRecoveries(simulation)]
    .sort((a, b) => a.seq - b.seq)
    .findLast(({ t }) => t <= at)
}
