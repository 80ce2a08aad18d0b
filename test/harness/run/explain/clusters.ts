import { runScenario, type Scenario, type ScenarioInput, scenario } from '../../../../src/index.ts'

type Step = NonNullable<ScenarioInput['steps']>[number]
type StepAction = Omit<Step, 'at'>

export const peerUrl = (number: number, port = 2380): string => `http://10.10.10.${number}:${port}`

const initialCluster = (numbers: readonly number[]): string =>
  numbers.map((number) => `m${number}=${peerUrl(number)}`).join(',')

/**
 * An action that starts etcd 3.4 on a machine. `env` overrides the default variables; null removes
 * one.
 */
export function start(
  number: number,
  members: readonly number[],
  env: Readonly<Record<string, string | null>> = {},
  args: readonly string[] = [],
): StepAction {
  const all = {
    ETCD_INITIAL_CLUSTER: initialCluster(members),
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
      flags: [`--name=m${number}`, ...args],
    },
  }
}

export const EXISTING = { ETCD_INITIAL_CLUSTER_STATE: 'existing' }

/** An action and its time in seconds. */
export type TimedStep = readonly [second: number, done: StepAction]

/** A scenario with bare etcd 3.4 machines that ends 10 s after its last step. */
export function bareWorld(machines: number, steps: readonly TimedStep[], more = {}): Scenario {
  const last = Math.max(...steps.map(([second]) => second))
  return scenario({
    title: 'A cluster with a problem',
    'etcd-version': '3.4',
    seed: '1',
    machines: Array.from({ length: machines }, (_, index) => ({
      name: `m${index + 1}`,
      'private-ipv4': `10.10.10.${index + 1}`,
      bare: true,
    })),
    steps: steps.map(([second, action]) => ({ at: `${second}s`, ...action })),
    duration: `${last + 10}s`,
    ...more,
  })
}

/** Steps that bootstrap a static cluster, starting one machine per second. */
export const bootstrapSteps = (...numbers: readonly number[]): readonly TimedStep[] =>
  numbers.map((number, index) => [index, start(number, numbers)])

/**
 * Runs a scenario and returns one line per diagnosis: its name and machines.
 */
export function summarize(world: Scenario): readonly string[] {
  const diagnoses = runScenario(world).explain()
  return diagnoses.map(({ name, machines }) => `${name} ${machines.join('+')}`)
}
