import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { burntToken } from './burnt-token.ts'
import { deadCluster } from './dead-cluster.ts'
import type { Diagnoser, KnownProblem } from './diagnosis.ts'
import { duplicateName } from './duplicate-name.ts'
import { firewall } from './firewall.ts'
import { fullCluster } from './full-cluster.ts'
import { incompleteCluster } from './incomplete-cluster.ts'
import { invalidCloudConfig } from './invalid-cloud-config.ts'
import { noPrivateAddress } from './no-private-address.ts'
import { noUserData } from './no-user-data.ts'
import { registeredBefore } from './registered-before.ts'
import { rivalCluster } from './rival-cluster.ts'
import { serviceUnreachable } from './service-unreachable.ts'
import { staleToken } from './stale-token.ts'
import { tokenPlaceholder } from './token-placeholder.ts'
import { unreachablePeerAddress } from './unreachable-peer-address.ts'

/** Every known problem, in the order in which they are reported. */
export const DIAGNOSERS: readonly Diagnoser[] = [
  invalidCloudConfig,
  tokenPlaceholder,
  noPrivateAddress,
  noUserData,
  serviceUnreachable,
  unreachablePeerAddress,
  firewall,
  staleToken,
  deadCluster,
  burntToken,
  duplicateName,
  registeredBefore,
  incompleteCluster,
  rivalCluster,
  fullCluster,
]

/**
 * The known problems that a run's events show, by problem, then by first evidence; empty when there are none.
 *
 * @param now How far the run has come; up to its last event when left out.
 */
export function diagnoseAll(events: Iterable<Recorded>, now?: SimTime): readonly KnownProblem[] {
  const all = [...events]
  const end = now ?? all.at(-1)?.t ?? 0
  return DIAGNOSERS.flatMap((diagnoser) => diagnoser.find(all, end))
}
