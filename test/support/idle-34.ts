import { DEFAULT_NETWORK, type WorldConfig } from '../../src/world/config.ts'
import { toyMachine } from '../world/toy.ts'

const MEMBERS = ['m1', 'm2', 'm3'].map((name, index) => ({ name, ip: `10.0.0.${index + 1}` }))
const INITIAL_CLUSTER = MEMBERS.map(({ name, ip }) => `${name}=http://${ip}:2380`).join(',')

/** Three idle etcd 3.4 members on machines without an operating system configuration. */
export const IDLE_34: WorldConfig = {
  etcdVersion: '3.4',
  seed: 'bench',
  startUs: Date.UTC(2024, 0, 2, 3, 4, 5) * 1000,
  network: DEFAULT_NETWORK,
  discovery: null,
  machines: MEMBERS.map(({ name, ip }) => toyMachine(name, ip)),
  steps: MEMBERS.map(({ name, ip }) => ({
    at: 0,
    action: { kind: 'start', machine: name, program: 'etcd', env: {}, args: memberFlags(name, ip) },
  })),
  bugs: [],
}

function memberFlags(name: string, ip: string): readonly string[] {
  return [
    `--name=${name}`,
    `--initial-advertise-peer-urls=http://${ip}:2380`,
    `--listen-peer-urls=http://${ip}:2380`,
    `--initial-cluster=${INITIAL_CLUSTER}`,
    `--advertise-client-urls=http://${ip}:2379`,
    `--listen-client-urls=http://${ip}:2379`,
    '--enable-v2=true',
  ]
}
