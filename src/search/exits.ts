// Decides which error exits of etcd a fault can explain. Any other fails a search, even if a restart
// repairs it. docs/reference/search.md shows the table.

import type { SimTime } from '../base/time.ts'
import { listErrorExits } from '../harness/run/evidence/system.ts'
import { recordsOf } from '../harness/run/run-view.ts'
import type { Simulation } from '../harness/run/simulation.ts'
import type { Action } from '../world/actions/action.ts'
import { hasProperty, isDisruptive } from '../world/actions/action-properties.ts'

interface AllowedExit {
  /** Matches the error with which etcd exits. */
  readonly reason: RegExp
  /** Returns true for a step after which a correct etcd can exit with that error. */
  readonly after: (action: Action) => boolean
}

const losesData = (action: Action): boolean =>
  action.kind === 'wipe' ||
  hasProperty(action, 'edits-disk') ||
  (action.kind === 'crash' && action.disk === 'wiped')

const ALLOWED_EXITS: readonly AllowedExit[] = [
  { reason: /no space left on device/, after: ({ kind }) => kind === 'full-disk' },
  // Peers refuse a member that has forgotten its log, or it notices the gap itself.
  { reason: /has already been bootstrapped|tocommit\(\d+\) is out of range/, after: losesData },
  // A member or a proxy gives up on discovery, or finds the registration of an interrupted attempt.
  { reason: /discovery|previously registered|^context deadline exceeded/i, after: isDisruptive },
  // A joining member cannot reach its peers, or their member list has changed in the meantime.
  {
    reason:
      /cannot fetch cluster info|fail joining the cluster|error validating peerURLs|incompatible with current running cluster/,
    after: (action) =>
      isDisruptive(action) || (action.kind === 'workload' && action.joiners.length > 0),
  },
]

/** Removes the IDs, addresses and numbers in which two errors with the same cause differ. */
export const toExitKey = (reason: string): string => reason.replace(/[\da-f]*\d[\da-f]*/g, '')

/** @param intended The keys of the exits that the baseline has too. */
export function findUnexplainedExit(simulation: Simulation, intended: readonly string[]) {
  const isAllowed = (error: string, at: SimTime) =>
    ALLOWED_EXITS.some(
      ({ reason, after }) =>
        reason.test(error) &&
        recordsOf(simulation, 'action.applied').some(
          ({ t, event }) => t <= at && after(event.action),
        ),
    )
  return listErrorExits(simulation).find(
    ({ reason, at }) => !intended.includes(toExitKey(reason)) && !isAllowed(reason, at),
  )
}
