import { runScenario, type Scenario, type ScenarioInput, scenario } from '../../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]
type Done = Step['do']

/** The peer URL of a machine, by its number. */
export const peerUrl = (number: number, port = 2380): string => `http://10.10.10.${number}:${port}`

/** `--initial-cluster` of these machines. */
const listOf = (numbers: readonly number[]): string =>
  numbers.map((number) => `m${number}=${peerUrl(number)}`).join(',')

/** Starts the etcd 3.4 of a machine with a list of members, other variables (null: none) and more flags. */
export function start(
  number: number,
  members: readonly number[],
  env: Readonly<Record<string, string | null>> = {},
  args: readonly string[] = [],
): Done {
  const all = {
    ETCD_INITIAL_CLUSTER: listOf(members),
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_ADVERTISE_CLIENT_URLS: `http://10.10.10.${number}:2379`,
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peerUrl(number),
    ETCD_ENABLE_V2: 'true',
    ...env,
  }
  const given = Object.entries(all).filter((pair): pair is [string, string] => pair[1] !== null)
  return {
    start: {
      machine: `m${number}`,
      env: Object.fromEntries(given),
      args: [`--name=m${number}`, ...args],
    },
  }
}

/** The variables of a member that joins. */
export const EXISTING = { ETCD_INITIAL_CLUSTER_STATE: 'existing' }

/** Something at its second. */
export type At = readonly [second: number, done: Done]

/** Bare machines with etcd 3.4; ten seconds after the last step the run ends. */
export function bareWorld(machines: number, steps: readonly At[], more = {}): Scenario {
  const last = Math.max(...steps.map(([second]) => second))
  return scenario({
    title: 'A cluster with a trouble',
    edition: '3.4',
    seed: '1',
    machines: Array.from({ length: machines }, (_, place) => ({
      name: `m${place + 1}`,
      'private-ipv4': `10.10.10.${place + 1}`,
      bare: true,
    })),
    steps: steps.map(([second, done]) => ({ at: `${second}s`, do: done })),
    ends: `${last + 10}s`,
    ...more,
  })
}

/** Starts these machines as one cluster, one a second. */
export const founded = (...numbers: readonly number[]): readonly At[] =>
  numbers.map((number, place) => [place, start(number, numbers)])

/** Name, machines and what came of the cure, a line for each trouble. */
export function told(world: Scenario): readonly string[] {
  const troubles = runScenario(world).verifyFixes()
  return troubles.map(({ name, machines, tried }) => {
    return `${name} ${machines.join('+')}: ${tried?.replace(/ after .*/, '') ?? 'not tried'}`
  })
}

/** What is said of a cure after which every machine that suffered takes a write. */
export const WORKS = 'tried: writes work again'
