import {
  capabilitiesOf,
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  requireEtcdVersion,
} from '../../base/version.ts'
import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

/**
 * Returns the default scenario of `etcdsim serve`: three members and no faults, with every API that
 * the version has.
 * @param flags Additional flags for every member.
 */
export function createDefaultScenario(
  etcdVersion: EtcdVersion = DEFAULT_ETCD_VERSION,
  flags: readonly string[] = [],
): Scenario {
  const { hasV2Api, hasV3Api } = capabilitiesOf(requireEtcdVersion(etcdVersion))
  return scenario({
    title: 'Three healthy members',
    'etcd-version': etcdVersion,
    cluster: { size: 3, flags: [...(hasV2Api && hasV3Api ? ['--enable-v2=true'] : []), ...flags] },
    duration: '10s',
  })
}
