import { type Scenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { TOKEN, USER_DATA } from '../../support/seed-document.ts'

/** Three machines of etcd 0.4 that are a cluster after seven seconds. */
export function threeMachines(more: Partial<ScenarioInput> = {}): Scenario {
  return scenario({
    title: 'Three machines',
    edition: '0.4',
    seed: '1',
    discovery: { url: `https://discovery.etcd.io/${TOKEN}` },
    machines: [1, 2, 3].map((number) => ({
      name: `m${number}`,
      'private-ipv4': `10.10.10.${number}`,
      boots: `${(number - 1) * 2}s`,
      'user-data': USER_DATA,
    })),
    ends: '20s',
    ...more,
  })
}
