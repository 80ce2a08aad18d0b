import { type Run, runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'

type Steps = NonNullable<ScenarioInput['steps']>
type Step = Steps[number]

const addressOf = (name: string): string => `10.10.10.${name.slice(1)}`

/** What starts one of the machines m1, m2, ... as a member of the cluster of those that are listed. */
export function start(
  machine: string,
  listed: readonly string[],
  options: {
    readonly env?: Readonly<Record<string, string>>
    readonly args?: readonly string[]
  } = {},
): Step['do'] {
  const peer = (name: string): string => `http://${addressOf(name)}:2380`
  const env = {
    ETCD_ENABLE_V2: 'true',
    ETCD_INITIAL_CLUSTER: listed.map((name) => `${name}=${peer(name)}`).join(','),
    ETCD_INITIAL_ADVERTISE_PEER_URLS: peer(machine),
    ETCD_LISTEN_PEER_URLS: 'http://0.0.0.0:2380',
    ETCD_LISTEN_CLIENT_URLS: 'http://0.0.0.0:2379',
    ETCD_ADVERTISE_CLIENT_URLS: `http://${addressOf(machine)}:2379`,
    ...options.env,
  }
  const args = [`--name=${machine}`, ...(options.args ?? [])]
  return { start: { machine, env, args } }
}

/** Runs steps on bare machines of edition 3.4; what is expected and all invariants decide. */
export function play(
  machines: readonly string[],
  parts: Pick<ScenarioInput, 'steps' | 'expect' | 'ends'> & Partial<ScenarioInput>,
): Run {
  const all = machines.map((name) => ({ name, 'private-ipv4': addressOf(name), bare: true }))
  return runScenario(
    scenario({ title: 'Bare machines', edition: '3.4', seed: '1', machines: all, ...parts }),
  )
}
