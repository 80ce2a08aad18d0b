import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

/**
 * Returns the default scenario of `etcdsim serve`: three members and no faults.
 * @param flags Additional flags for every member.
 */
export function createDefaultScenario(flags: readonly string[] = []): Scenario {
  return scenario({
    title: 'Three healthy members',
    'etcd-version': '3.4',
    cluster: { size: 3, flags: ['--enable-v2=true', ...flags] },
    duration: '10s',
  })
}
