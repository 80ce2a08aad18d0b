import type { DiagnosisContext, Listed, RunFacts, Start } from './facts.ts'

/** The start of the etcd that runs on a machine now; of several the newest. */
export const runningOn = ({ starts }: RunFacts, machine: string): Start | undefined =>
  starts.findLast((start) => start.machine === machine && start.end === null)

/** The last etcd that was started on a machine. */
export const lastOn = ({ starts }: RunFacts, machine: string): Start | undefined =>
  starts.findLast((start) => start.machine === machine)

/** Who is on a cluster's list now; nobody for an unknown one. */
export const membersOf = ({ lists }: RunFacts, clusterId: string): readonly Listed[] =>
  [...(lists.get(clusterId)?.values() ?? [])].filter(({ removed }) => removed === null)

/** The cluster in which most machines have served; of equal ones the first, empty without any. */
export function mainClusterId({ starts }: RunFacts): string {
  const served = new Map<string, Set<string>>()
  for (const { clusterId, machine, serving } of starts) {
    if (clusterId === '' || serving === null) continue
    served.set(clusterId, (served.get(clusterId) ?? new Set()).add(machine))
  }
  const sizes = [...served].map(([clusterId, machines]) => ({ clusterId, size: machines.size }))
  return sizes.reduce((a, b) => (b.size > a.size ? b : a), { clusterId: '', size: 0 }).clusterId
}

/** Whether a cluster has ever had a leader: then somebody may have written to it. */
export const hasFormed = ({ starts }: RunFacts, clusterId: string): boolean =>
  starts.some((start) => start.clusterId === clusterId && start.serving !== null)

/** `host:port` of a URL, or of what is that already. */
export const placeOf = (url: string): string => url.replace(/^[a-z]+:\/\//, '').replace(/\/.*$/, '')

/** The host of a URL. */
export const hostOf = (url: string): string => placeOf(url).replace(/:\d+$/, '')

/** The port of a URL or a place, as text; empty without one. */
export const portOf = (url: string): string => /:(\d+)$/.exec(placeOf(url))?.[1] ?? ''

/** Whether an address leads back to whoever dials it. */
export const isLoopback = (url: string): boolean =>
  /^(?:127\.0\.0\.1|localhost|\[::1\]|0\.0\.0\.0)(?::|$)/.test(placeOf(url))

/** The machine that a URL leads to; undefined for a loopback address and one that is nobody's. */
export function ownerOf({ addresses }: DiagnosisContext, url: string): string | undefined {
  const host = hostOf(url)
  for (const [machine, own] of addresses) if (own.includes(host)) return machine
  return undefined
}

/** The address under which others reach a machine. */
export const addressOf = ({ addresses }: DiagnosisContext, machine: string): string =>
  addresses.get(machine)?.[0] ?? ''

/** Peer URLs in `--initial-cluster`, in their order. */
export const urlsIn = (cluster: string): readonly string[] =>
  cluster === '' ? [] : cluster.split(',').map((pair) => pair.slice(pair.indexOf('=') + 1))

export const runningIn = ({ starts }: RunFacts, clusterId: string): readonly Start[] =>
  starts.filter((start) => start.clusterId === clusterId && start.end === null)

/** The machines on which an etcd has been started. */
export const etcdMachines = ({ starts }: RunFacts): readonly string[] => [
  ...new Set(starts.map(({ machine }) => machine)),
]

/** A machine, those whose events are in the evidence, and those that were blocked from dialling it. */
export function involvedMachines(
  { events }: RunFacts,
  machine: string,
  evidence: readonly number[],
): readonly string[] {
  const others = events.flatMap(({ seq, machine: own, event }) => {
    const isCaller = event.kind === 'dial.blocked' && event.to === machine
    return own !== null && (isCaller || evidence.includes(seq)) ? [own] : []
  })
  return [machine, ...others]
}
