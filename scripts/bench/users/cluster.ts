import { capabilitiesOf, type EtcdVersion } from '../../../src/base/version.ts'
import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import type { Action } from '../../../src/world/actions/action.ts'

const ETCD = 'etcd'

/** A static cluster with the same flags as the real one that it is compared with. */
export interface BareCluster {
  readonly names: readonly string[]
  readonly scenario: Scenario
  /** Returns the action that starts etcd on a machine. */
  startAction(machine: string): Action
}

export const clientUrl = (machine: string): string => `http://${ipOf(machine)}:2379`

const ipOf = (machine: string): string => `10.10.10.${machine.slice(1)}`
const peerUrl = (machine: string): string => `http://${ipOf(machine)}:2380`

export function bareCluster(count: number, etcdVersion: EtcdVersion = '3.4'): BareCluster {
  const names = Array.from({ length: count }, (_, index) => `m${index + 1}`)
  const initialCluster = names.map((name) => `${name}=${peerUrl(name)}`).join(',')
  const argsOf = (name: string): string[] => [
    `--name=${name}`,
    ...(capabilitiesOf(etcdVersion).hasV2Api ? ['--enable-v2=true'] : []),
    `--listen-peer-urls=${peerUrl(name)}`,
    `--initial-advertise-peer-urls=${peerUrl(name)}`,
    `--listen-client-urls=${clientUrl(name)}`,
    `--advertise-client-urls=${clientUrl(name)}`,
    `--initial-cluster=${initialCluster}`,
  ]
  return {
    names,
    scenario: scenario({
      title: `A static cluster of ${count} members`,
      'etcd-version': etcdVersion,
      seed: 'bench',
      machines: names.map((name) => ({ name, 'private-ipv4': ipOf(name), bare: true })),
      steps: names.map((name) => ({
        at: '0s',
        start: { machine: name, program: ETCD, flags: argsOf(name) },
      })),
      duration: '8d',
    }),
    startAction: (machine) => ({
      kind: 'start',
      machine,
      program: ETCD,
      env: {},
      args: argsOf(machine),
    }),
  }
}
