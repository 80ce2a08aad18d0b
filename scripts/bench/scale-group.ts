import { scenario } from '../../src/harness/scenario/build.ts'
import type { Scenario } from '../../src/harness/scenario/scenario.ts'
import { TOKEN, USER_DATA } from '../../test/support/coreos-example.ts'

/** Creates an auto-scaling group: `count` machines with one cloud-config that boot 100 ms apart. */
export function autoScalingScenario(count: number): Scenario {
  return scenario({
    title: `A group of ${count} machines on one URL`,
    'etcd-version': '0.4',
    seed: 'bench',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: Array.from({ length: count }, (_, index) => ({
      name: `m${index + 1}`,
      'private-ipv4': `10.20.${(index >> 8) + 1}.${index & 255}`,
      'boot-at': `${index * 100}ms`,
      'user-data': USER_DATA,
    })),
    duration: `${Math.ceil(count / 10) + 60}s`,
  })
}
