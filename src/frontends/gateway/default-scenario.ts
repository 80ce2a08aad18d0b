import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

const MEMBER_NUMBERS = [1, 2, 3]
const addressOf = (number: number): string => `10.10.10.${number}`

/**
 * Returns the default scenario of `etcdsim serve`: three etcd 3.4 members with static bootstrap and
 * no faults.
 * @param flags Additional flags for every member.
 */
export function createDefaultScenario(flags: readonly string[] = []): Scenario {
  const peers = MEMBER_NUMBERS.map((number) => `m${number}=http://${addressOf(number)}:2380`).join()
  return scenario({
    title: 'Three healthy members',
    'etcd-version': '3.4',
    seed: '1',
    machines: MEMBER_NUMBERS.map((number) => ({
      name: `m${number}`,
      'private-ipv4': addressOf(number),
      bare: true,
    })),
    steps: MEMBER_NUMBERS.map((number) => ({
      at: '0s',
      do: { start: { machine: `m${number}`, args: [...memberFlags(number, peers), ...flags] } },
    })),
    duration: '10s',
  })
}

function memberFlags(number: number, peers: string): readonly string[] {
  const peer = `http://${addressOf(number)}:2380`
  const client = `http://${addressOf(number)}:2379`
  return [
    `--name=m${number}`,
    `--initial-cluster=${peers}`,
    `--listen-peer-urls=${peer}`,
    `--initial-advertise-peer-urls=${peer}`,
    `--listen-client-urls=${client}`,
    `--advertise-client-urls=${client}`,
    '--enable-v2=true',
  ]
}
