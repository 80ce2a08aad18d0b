import { type Scenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { TOKEN, USER_DATA } from '../../support/coreos-example.ts'

/** Three etcd 0.4 machines that form a cluster within seven seconds. */
export function threeMachines(more: Partial<ScenarioInput> = {}): Scenario {
  return scenario({
    title: 'Three machines',
    'etcd-version': '0.4',
    seed: '1',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: [1, 2, 3].map((number) => ({
      name: `m${number}`,
      'private-ipv4': `10.10.10.${number}`,
      'boot-at': `${(number - 1) * 2}s`,
      'user-data': USER_DATA,
    })),
    duration: '20s',
    ...more,
  })
}
