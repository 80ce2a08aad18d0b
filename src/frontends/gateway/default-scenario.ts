import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'

const NUMBERS = [1, 2, 3]
const addressOf = (number: number): string => `10.10.10.${number}`

/**
 * Three machines, each with a member of etcd 3.4 that knows the others from a list, and nothing amiss.
 *
 * @param flags Further flags of every member.
 */
export function threeMembers(flags: readonly string[] = []): Scenario {
  const peers = NUMBERS.map((number) => `m${number}=http://${addressOf(number)}:2380`).join()
  return scenario({
    title: 'Three healthy members',
    edition: '3.4',
    seed: '1',
    machines: NUMBERS.map((number) => ({
      name: `m${number}`,
      'private-ipv4': addressOf(number),
      bare: true,
    })),
    steps: NUMBERS.map((number) => ({
      at: '0s',
      do: { start: { machine: `m${number}`, args: [...argumentsOf(number, peers), ...flags] } },
    })),
    ends: '10s',
  })
}

function argumentsOf(number: number, peers: string): readonly string[] {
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
