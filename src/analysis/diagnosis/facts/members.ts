import { hostOf, isLocalAddress, isLoopbackAddress } from '../../../base/address.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { DiagnosisContext, EtcdStart, Fact, MemberEntry, RunFacts } from './facts.ts'
import { parseInitialCluster } from './flags.ts'

/** Returns the newest etcd process that is running on a machine. */
export const runningEtcdOn = ({ starts }: RunFacts, machine: string): EtcdStart | undefined =>
  starts.findLast((start) => start.machine === machine && start.exit === null)

/** Returns the most recently started etcd process on a machine, running or not. */
export const lastEtcdOn = ({ starts }: RunFacts, machine: string): EtcdStart | undefined =>
  starts.findLast((start) => start.machine === machine)

/** Returns the etcd process that was running on a machine at an earlier event. */
export const etcdAt = (
  { starts }: RunFacts,
  machine: string,
  { seq }: Fact,
): EtcdStart | undefined =>
  starts.findLast(
    (start) => start.machine === machine && start.seq < seq && seq < (start.exit?.seq ?? Infinity),
  )

/** Returns the error of a process without its numbers and IDs, which may differ after a restart. */
export const errorPatternOf = (start?: EtcdStart): string | undefined =>
  start?.errorMessage.replace(/\w*\d\w*/g, '')

/** Returns the last loss of a machine's disk between two events. */
export const findLostDisk = (
  { lostDisks }: RunFacts,
  machine: string,
  after?: Fact,
  before?: Fact,
): Fact | undefined =>
  lostDisks.findLast(
    (disk) =>
      disk.machine === machine &&
      disk.seq > (after?.seq ?? 0) &&
      disk.seq < (before?.seq ?? Infinity),
  )

/** Returns a cluster's current member list, or an empty array if the cluster is unknown. */
export const membersOf = ({ memberLists }: RunFacts, clusterId: string): readonly MemberEntry[] =>
  [...(memberLists.get(clusterId)?.values() ?? [])].filter(({ removed }) => removed === null)

/** Returns a cluster's member list as it was at an earlier event. */
export const membersAt = ({ memberLists }: RunFacts, clusterId: string, { seq }: Fact) =>
  [...(memberLists.get(clusterId)?.values() ?? [])].filter(
    (member) => member.seq < seq && seq < (member.removed?.seq ?? Infinity),
  )

/**
 * Returns the ID of the cluster in which the most machines have served clients. In a tie, the
 * cluster that started first wins. Returns an empty string if no cluster has served. A cluster that
 * was restored from a snapshot takes precedence, unless another cluster has more running members.
 */
export function mainClusterId({ starts, events }: RunFacts): string {
  const served = new Map<string, Set<string>>()
  for (const { clusterId, machine, servingSince } of starts) {
    if (clusterId === '' || servingSince === null) continue
    served.set(clusterId, (served.get(clusterId) ?? new Set()).add(machine))
  }
  const restore =
    served.size > 1
      ? events.findLast(({ event }) => event.kind === 'snapshot.restored')?.event
      : undefined
  if (restore?.kind === 'snapshot.restored' && served.has(restore.clusterId)) {
    const running = (id: string): number =>
      starts.filter(({ clusterId, exit }) => clusterId === id && exit === null).length
    if ([...served.keys()].every((id) => running(id) <= running(restore.clusterId)))
      return restore.clusterId
  }
  const sizes = [...served].map(([clusterId, machines]) => ({ clusterId, size: machines.size }))
  return sizes.reduce((a, b) => (b.size > a.size ? b : a), { clusterId: '', size: 0 }).clusterId
}

export const hasServed = ({ starts }: RunFacts, machine: string): boolean =>
  starts.some((start) => start.machine === machine && start.servingSince !== null)

/** Whether a cluster's member list has one of the peer URLs that this etcd advertises. */
export const isListed = (facts: RunFacts, clusterId: string, { config }: EtcdStart): boolean =>
  membersOf(facts, clusterId).some(({ url }) => config.peerUrls.includes(url))

/** Returns the machine that has a URL's host, or undefined for a loopback or unknown address. */
export function findMachineByUrl({ addresses }: DiagnosisContext, url: string): string | undefined {
  const host = hostOf(url)
  for (const [machine, own] of addresses) if (own.includes(host)) return machine
  return undefined
}

/**
 * Returns true if a machine that dials this address reaches only itself. The exception among
 * loopback addresses is `etcdsim serve`, which gives each machine its own address in 127.0.0.0/8
 * that all other machines can reach.
 */
export const reachesDialer = (facts: DiagnosisContext, address: string): boolean =>
  isLocalAddress(address) && findMachineByUrl(facts, address) === undefined

/** Whether a listener on this address is out of the reach of other machines. */
export const isLoopbackListener = (facts: DiagnosisContext, address: string): boolean =>
  isLoopbackAddress(address) && findMachineByUrl(facts, address) === undefined

/** Returns a machine's private IP address. */
export const addressOf = ({ addresses }: DiagnosisContext, machine: string): string =>
  addresses.get(machine)?.[0] ?? ''

/** Returns the peer URLs in an `--initial-cluster` value, in order. */
export const parseInitialClusterUrls = (cluster: string): readonly string[] =>
  parseInitialCluster(cluster).map(({ url }) => url)

export const runningEtcdsIn = ({ starts }: RunFacts, clusterId: string): readonly EtcdStart[] =>
  starts.filter((start) => start.clusterId === clusterId && start.exit === null)

/** The machines on which an etcd has been started. */
export const etcdMachines = ({ starts }: RunFacts): readonly string[] => machinesOf(starts)

/** Returns the machines of some processes or events, each once. */
export const machinesOf = (items: readonly { readonly machine: string }[]): readonly string[] => [
  ...new Set(items.map(({ machine }) => machine)),
]

/** Returns the version of etcd that was last started or installed on a machine. */
export function versionOn({ events, installedVersion }: RunFacts, machine: string): EtcdVersion {
  let installed = installedVersion(machine)
  let started: EtcdVersion | undefined
  for (const { event } of events) {
    if (event.kind !== 'action.applied') continue
    const { action } = event
    if (action.kind !== 'upgrade' && action.kind !== 'start') continue
    if (action.machine !== machine) continue
    if (action.kind === 'upgrade') installed = action.etcdVersion
    started = action.etcdVersion
  }
  return started ?? installed
}
