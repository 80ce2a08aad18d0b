import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { duplicateName } from '../rules/bootstrap/duplicate-name.ts'
import { invalidCloudConfig } from '../rules/config/invalid-cloud-config.ts'
import { noPrivateAddress } from '../rules/config/no-private-address.ts'
import { noUserData } from '../rules/config/no-user-data.ts'
import { tokenPlaceholder } from '../rules/config/token-placeholder.ts'
import { burntToken } from '../rules/discovery/burnt-token.ts'
import { deadCluster } from '../rules/discovery/dead-cluster.ts'
import { fullCluster } from '../rules/discovery/full-cluster.ts'
import { incompleteCluster } from '../rules/discovery/incomplete-cluster.ts'
import { registeredBefore } from '../rules/discovery/registered-before.ts'
import { rivalCluster } from '../rules/discovery/rival-cluster.ts'
import { serviceUnreachable } from '../rules/discovery/service-unreachable.ts'
import { staleToken } from '../rules/discovery/stale-token.ts'
import { firewall } from '../rules/network/firewall.ts'
import { unreachablePeerAddress } from '../rules/network/unreachable-peer-address.ts'
import type { Diagnoser, KnownProblem } from './diagnosis.ts'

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
