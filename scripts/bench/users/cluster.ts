import { scenario } from '../../../src/harness/scenario/build.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import type { Action } from '../../../src/world/runtime/action.ts'

const ETCD = 'etcd'

/** Members of etcd 3.4 on bare machines, started as the real ones beside them are. */
export interface BareCluster {
  readonly names: readonly string[]
  readonly scenario: Scenario
  /** Starts the member of a machine. */
  starting(machine: string): Action
}

/** Where a machine's member answers clients. */
export const clientUrl = (machine: string): string => `http://${ipOf(machine)}:2379`

const ipOf = (machine: string): string => `10.10.10.${machine.slice(1)}`
const peerUrl = (machine: string): string => `http://${ipOf(machine)}:2380`

/** A cluster of so many members that found it together when the run begins. */
export function bareCluster(count: number): BareCluster {
  const names = Array.from({ length: count }, (_, place) => `m${place + 1}`)
  const founders = names.map((name) => `${name}=${peerUrl(name)}`).join(',')
  const argsOf = (name: string): string[] => [
    `--name=${name}`,
    '--enable-v2=true',
    `--listen-peer-urls=${peerUrl(name)}`,
    `--initial-advertise-peer-urls=${peerUrl(name)}`,
    `--listen-client-urls=${clientUrl(name)}`,
    `--advertise-client-urls=${clientUrl(name)}`,
    `--initial-cluster=${founders}`,
  ]
  return {
    names,
    scenario: scenario({
      title: `${count} members found a cluster`,
      edition: '3.4',
      seed: 'bench',
      machines: names.map((name) => ({ name, 'private-ipv4': ipOf(name), bare: true })),
      steps: names.map((name) => ({
        at: '0s',
        do: { start: { machine: name, program: ETCD, args: argsOf(name) } },
      })),
      ends: '8d',
    }),
    starting: (machine) => ({
      kind: 'start',
      machine,
      program: ETCD,
      env: {},
      args: argsOf(machine),
    }),
  }
}
