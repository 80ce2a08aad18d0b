import { type WorldConfig, DEFAULT_NETWORK } from '../../src/world/runtime/config.ts'
import { toyMachine } from '../../test/world/runtime/toy.ts'

const MEMBERS = ['m1', 'm2', 'm3'].map((name, place) => ({ name, ip: `10.0.0.${place + 1}` }))
const FOUNDERS = MEMBERS.map(({ name, ip }) => `${name}=http://${ip}:2380`).join(',')

/** Three members of etcd 3.4 on bare machines, and nothing else ever happens. */
export const IDLE_34: WorldConfig = {
  edition: '3.4',
  seed: 'bench',
  startUs: Date.UTC(2024, 0, 2, 3, 4, 5) * 1000,
  network: DEFAULT_NETWORK,
  discovery: null,
  machines: MEMBERS.map(({ name, ip }) => toyMachine(name, ip)),
  steps: MEMBERS.map(({ name, ip }) => ({
    at: 0,
    does: { kind: 'start', machine: name, program: 'etcd', env: {}, args: flagsOf(name, ip) },
  })),
  bugs: [],
}

function flagsOf(name: string, ip: string): readonly string[] {
  return [
    `--name=${name}`,
    `--initial-advertise-peer-urls=http://${ip}:2380`,
    `--listen-peer-urls=http://${ip}:2380`,
    `--initial-cluster=${FOUNDERS}`,
    `--advertise-client-urls=http://${ip}:2379`,
    `--listen-client-urls=http://${ip}:2379`,
    '--enable-v2=true',
  ]
}
