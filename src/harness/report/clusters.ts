// The state of a report: each distinct member list with the places to which its URLs really lead,
// the machines that are in no list, and the registry of each discovery token in use.

import { formatBlockage, formatRole } from '../../analysis/render/format-role.ts'
import { formatUnreachableReason } from '../../analysis/render/reachability.ts'
import { isIpAddress, isLocalAddress } from '../../base/address.ts'
import { formatCount } from '../../base/text/format-count.ts'
import { formatElapsed } from '../../base/text/format-time.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { seconds } from '../../base/time.ts'
import type { ListedMember, MemberView } from '../../sim/host/member-view.ts'
import { applyDnsFaults, findHost } from '../../sim/network/dns.ts'
import { parseRequestTarget } from '../../sim/network/request-url.ts'
import { hasProperty } from '../../world/actions/action-properties.ts'
import { impactOn } from '../../world/actions/impact.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { MachineView, RunningMember, ServiceOutage } from '../../world/view.ts'
import { raftVoters } from '../../world/voters.ts'
import { readKeys } from '../engine/cluster-view.ts'
import { recordsOf } from '../engine/run-view.ts'
import { withShownClusters } from '../engine/shown-members.ts'
import type { Simulation } from '../engine/simulation.ts'
import { describeDataDir } from './data-dir.ts'
import { groupByText, type ReportSetting } from './settings.ts'

/** A member list that at least one running member has. */
export interface ReportCluster {
  /** Null for a member of etcd 0.4 that has not learned it yet. */
  readonly clusterId: string | null
  /** The machines whose members have this list. */
  readonly listedBy: readonly string[]
  /** The entries of the list, ordered by peer URL. */
  readonly members: readonly ReportMember[]
}

/** An entry of a member list. */
export interface ReportMember {
  /** The member name. Empty if the member has not published it. */
  readonly name: string
  /** The member ID in hexadecimal. Null on etcd 0.4, which has only names. */
  readonly id: string | null
  /** True if the list has the member as a learner. */
  readonly isLearner: boolean
  /** The peer URLs in the list. */
  readonly peerUrls: readonly string[]
  /** The machine that a dial of those URLs reaches, or a phrase such as `no machine`. */
  readonly leadsTo: string
  /** The role of the running member, or else the state of the machine that the URLs lead to. */
  readonly state: string
  /** The indexes of the running member's log, and the size of its store. Empty if it is not running. */
  readonly data: string
  /** What keeps peers or clients from connecting to the running member, one phrase each. */
  readonly obstacles: readonly string[]
}

/** The contents of a discovery token. */
export interface ReportRegistry {
  /** The token. */
  readonly token: string
  /** Its size, its `_state` and its registrations, one phrase each. */
  readonly entries: readonly string[]
}

export interface ClusterState {
  readonly clusters: readonly ReportCluster[]
  readonly otherMachines: readonly ReportSetting[]
  readonly dataDirs: readonly ReportSetting[]
  readonly registries: readonly ReportRegistry[]
  /** The machines whose settings may explain their state. */
  readonly apart: readonly string[]
}

/** Formats an ID with enough digits to tell the IDs of one run apart. */
export const shortId = (id: string): string => (/^[\da-f]{12,}$/.test(id) ? id.slice(0, 6) : id)

export function describeClusters(run: Simulation): ClusterState {
  const running = withShownClusters(run, run.members())
  const lists = new Map<string, RunningMember[]>()
  for (const member of running.filter(({ view }) => view.members.length > 0)) {
    const { clusterId, members, detailsOf } = member.view
    const entries = members.map((one) => {
      const { id, peerUrls = [one.peerUrl], isLearner } = detailsOf?.(one) ?? {}
      return JSON.stringify([one.name, id, peerUrls, isLearner])
    })
    const key = [clusterId, ...entries.sort()].join()
    lists.set(key, [...(lists.get(key) ?? []), member])
  }
  const described = [...lists.values()].map((listers) => describeList(run, listers, running))
  const entries = described.flatMap(({ entries }) => entries)
  const problems = run.healthProblems() ?? []
  const others = run
    .machines()
    .filter(({ name }) => !entries.some(({ machine }) => machine === name))
    .filter(
      ({ name, exits, boot }) =>
        [...running, ...problems].some(({ machine }) => machine === name) ||
        exits.some(({ program }) => isEtcd(program)) ||
        (boot > 0 && hasUserData(run, name)),
    )
  const isWorking = ({ machine, view }: RunningMember) =>
    view.clusterId === run.world.membership.current.clusterId &&
    view.members.some(({ name, clientUrl }) => name === view.name && clientUrl !== '') &&
    !entries.some((entry) => entry.machine === machine && entry.isMisaddressed)
  const standsApart = (machine: MachineView) => {
    const own = running.filter((member) => member.machine === machine.name)
    if (own.length > 0) return !own.every(isWorking)
    const exit = findLastExit(machine)
    return machine.power === 'on' && (exit ? Boolean(exit.code) : hasUserData(run, machine.name))
  }
  return {
    clusters: described.map(({ entries, ...cluster }) => ({
      ...cluster,
      members: entries.map(({ member }) => member),
    })),
    otherMachines: groupByText([
      ...others.map(({ name }) => ({ machine: name, text: describeMachine(run, name, running) })),
      ...run.world.serviceOutages().map((outage) => describeServiceOutage(run, outage)),
    ]),
    dataDirs: listDataDirs(run, running),
    registries: listRegistries(run),
    apart: run.machines().flatMap((machine) => (standsApart(machine) ? machine.name : [])),
  }
}

function listDataDirs(
  run: Simulation,
  running: readonly RunningMember[],
): readonly ReportSetting[] {
  const lines = run
    .machines()
    .filter((machine) => machine.power === 'on' && findLastExit(machine)?.code)
    .filter(({ name }) => !running.some(({ machine }) => machine === name))
    .flatMap(({ name: machine }) => {
      const dataDir = run.world.dataDir(machine)
      const text = dataDir && describeDataDir(dataDir)
      return text === undefined ? [] : { machine, text }
    })
  return groupByText(lines)
}

const hasUserData = ({ scenario }: Simulation, machine: string): boolean =>
  scenario.machines.some(
    ({ name, userData, datasources }) =>
      name === machine && (userData ?? datasources) !== undefined,
  )

function describeList(
  run: Simulation,
  listers: readonly RunningMember[],
  running: readonly RunningMember[],
) {
  const [{ view }] = listers as [RunningMember]
  const listedBy = [...new Set(listers.map(({ machine }) => machine))]
  const entries = view.members
    .toSorted((a, b) => (a.peerUrl < b.peerUrl ? -1 : 1))
    .map((entry) => describeEntry(run, entry, { view, listedBy, running }))
  return { clusterId: view.clusterId, listedBy, entries }
}

interface List {
  readonly view: MemberView
  readonly listedBy: readonly string[]
  readonly running: readonly RunningMember[]
}

function describeEntry(run: Simulation, entry: ListedMember, { view, listedBy, running }: List) {
  const { id = null, peerUrls = [entry.peerUrl], isLearner = false } = view.detailsOf?.(entry) ?? {}
  const routes = peerUrls.flatMap((url) => listedBy.map((from) => traceRoute(run, from, url)))
  const targets = routes.flatMap(({ machine }) => machine ?? [])
  // Machines with equal flags or copied disks run members with equal IDs.
  const candidates = running.filter(
    ({ view: own }) =>
      (own.clusterId ?? view.clusterId) === view.clusterId &&
      (id === null ? own.name === entry.name : own.id === id),
  )
  const member =
    candidates.find(({ machine }) => targets.includes(machine)) ??
    candidates.find(({ machine }) => listedBy.includes(machine)) ??
    candidates[0]
  const machine = member?.machine ?? targets[0] ?? run.world.membership.machineOf(entry)
  const blocked = member === undefined ? [] : listBlockedRoutes(run, member, routes, entry)
  const where = machine === undefined || targets.includes(machine) ? '' : `on ${machine}: `
  const state = member ? describeRole(run, member) : describeMachine(run, machine ?? '', running)
  return {
    machine,
    isMisaddressed:
      member !== undefined &&
      (!targets.includes(member.machine) || blocked.some(({ isFault }) => !isFault)),
    member: {
      name: entry.name,
      id,
      isLearner,
      peerUrls,
      leadsTo: [...new Set(routes.map(({ leadsTo }) => leadsTo))].join(' or '),
      state: where + state,
      data: member === undefined ? '' : describeData(member.view) + compareData(member, running),
      obstacles: blocked.map(({ text }) => text),
    } satisfies ReportMember,
  }
}

/** Where a dial of a URL from a host would end now. */
interface Route {
  readonly from: string
  readonly leadsTo: string
  /** Absent if the URL denotes no machine, or a different one for each dialler. */
  readonly machine?: string
  readonly obstacle?: Parameters<typeof formatUnreachableReason>[0]
}

function traceRoute(run: Simulation, from: string, url: string): Route {
  const { network } = run.world
  const endpoint = parseRequestTarget(url)?.endpoint
  if (endpoint === undefined) return { from, leadsTo: 'no TCP address' }
  if (isLocalAddress(url)) return { from, leadsTo: 'the dialler itself' }
  const number = network.hosts.findIndex(({ name }) => name === from)
  const lookup = applyDnsFaults(network, { countMatch: () => {} }, number, endpoint.host)
  const host = lookup === undefined ? endpoint.host : lookup.answer
  const machine = host && network.hosts[findHost(network, number, host) ?? -1]?.name
  if (!host || !machine)
    return { from, leadsTo: host && isIpAddress(host) ? 'no machine' : 'no address in DNS' }
  const outcome = run.world.reachability(from, { ...endpoint, host })
  const onLinks = run.world.activeFaults.flatMap(({ action }) =>
    hasProperty(action, 'link') ? action : [],
  )
  const isBlocked = impactOn(onLinks, { from, to: machine }).kind === 'blocks'
  const reason = 'reason' in outcome ? outcome.reason : undefined
  const obstacle = isBlocked && outcome.kind !== 'silent' ? 'link-blocked' : reason
  return { from, leadsTo: machine, machine, ...(obstacle && { obstacle }) }
}

/** The obstacles that faults put up. The others come from addresses. */
const FAULT_OBSTACLES = [
  'partition',
  'link-blocked',
  'firewall',
  'host-silent',
  'host-refuses',
  'off',
]

function listBlockedRoutes(
  run: Simulation,
  { machine }: RunningMember,
  routes: readonly Route[],
  { clientUrl }: ListedMember,
) {
  const fromPeers = routes.filter(({ from }) => from !== machine)
  const ofPeers = [...new Set(fromPeers.flatMap(({ obstacle }) => obstacle ?? []))].map(
    (reason) => {
      const from = new Set(fromPeers.flatMap((one) => (one.obstacle === reason ? one.from : [])))
      const text = `unreachable from ${formatNameList([...from])}: ${formatUnreachableReason(reason)}`
      return { text, isFault: FAULT_OBSTACLES.includes(reason) }
    },
  )
  if (clientUrl === '') return ofPeers
  const { machine: target, leadsTo, obstacle } = traceRoute(run, 'operator', clientUrl)
  const isSaid = obstacle === undefined || fromPeers.some((one) => one.obstacle === obstacle)
  if (target === machine && isSaid) return ofPeers
  const text = `from the operator, its client URL ${clientUrl}${obstacle ? `: ${formatUnreachableReason(obstacle)}` : ` leads to ${leadsTo}`}`
  return [...ofPeers, { text, isFault: FAULT_OBSTACLES.includes(obstacle ?? '') }]
}

/** Returns true if a member's Raft has other voters than its member list. */
export function hasOtherVoters(view: MemberView) {
  const { members, detailsOf, raftConfiguration: raft } = view
  const listed = members.flatMap((one) => detailsOf?.(one) ?? []).filter((one) => !one.isLearner)
  return raft && (raft.count !== listed.length || listed.some(({ id }) => !raft.has(id)))
}

function describeRole(run: Simulation, { machine, view }: RunningMember): string {
  const { role, leader, alarms = [], isBlocked } = view
  const voters = formatNameList(raftVoters(view, run.world.membership).listMachines())
  return [
    formatRole(view),
    ...(role === 'follower' && leader === '' ? ['without a leader'] : []),
    ...(hasOtherVoters(view) ? [`its Raft counts the votes of ${voters || 'no machine'}`] : []),
    ...alarms.map((alarm) => `with the alarm ${alarm}`),
    ...(view.awaitsWal ? ['waits for an fsync'] : []),
    ...(isBlocked ? [formatBlockage(view)] : []),
    ...(run.machine(machine)?.paused ? ['paused'] : []),
  ].join(', ')
}

function describeData({ lastIndex, commitIndex, appliedIndex, storeIndex, keys }: MemberView) {
  const { count, v3 } = keys()
  return [
    `log ${lastIndex}, committed ${commitIndex}, applied ${appliedIndex}`,
    ...(v3 === null ? [] : [`${formatCount(v3.count, 'key')} at revision ${v3.revision}`]),
    ...(v3 !== null && count === 0
      ? []
      : [`${formatCount(count, 'v2 key')} at index ${storeIndex}`]),
  ].join('; ')
}

/** Names the members of the same cluster that have other keys or values at the same revision. */
function compareData({ view }: RunningMember, running: readonly RunningMember[]): string {
  const versionOf = ({ clusterId, storeIndex, keys }: MemberView) =>
    [clusterId, keys().v3?.revision, keys().count > 0 && storeIndex].join()
  const contentsOf = (one: MemberView) => JSON.stringify([...readKeys(one)].sort())
  const others = running.filter(
    ({ view: other }) =>
      versionOf(other) === versionOf(view) &&
      other.keys().digest !== view.keys().digest &&
      contentsOf(other) !== contentsOf(view),
  )
  const names = formatNameList(others.map(({ machine }) => machine))
  return others.length === 0 ? '' : `, with other contents than ${names}`
}

/** Returns the last exit of etcd since the machine booted. */
function findLastExit({ exits }: MachineView) {
  const exit = exits.findLast(({ program }) => isEtcd(program) || program === 'init')
  return exit?.program === 'init' ? undefined : exit
}

/** Describes a machine that does not run the member that a list expects on it. */
function describeMachine(run: Simulation, name: string, running: readonly RunningMember[]): string {
  const machine = run.machine(name)
  if (machine === undefined) return 'not running'
  if (machine.power !== 'on') return machine.power === 'off' ? 'powered off' : 'booting'
  const own = running.filter((member) => member.machine === name)
  if (own.length === 0) return findLastExit(machine) ? 'etcd has exited' : 'etcd is not running'
  const describe = (member: RunningMember) => {
    const { id, name: memberName, clusterId } = member.view
    if (clusterId === null) return `etcd is ${describeRole(run, member)}`
    return `runs member ${shortId(id ?? memberName)} of cluster ${shortId(clusterId)}: ${describeRole(run, member)}`
  }
  return own.map(describe).join('; ')
}

/** Describes a host of the discovery service that is down, with the error of its etcd's last start. */
function describeServiceOutage(run: Simulation, { host, state }: ServiceOutage) {
  const start = recordsOf(run, 'etcd.started', host).at(-1)
  const failure = recordsOf(run, 'etcd.failed', host).find(({ seq }) => seq > (start?.seq ?? 0))
  return { machine: host, text: failure ? `etcd has exited: ${failure.event.error}` : state }
}

const START_KINDS = new Set(['etcd.configured'])

/** A token is in use if a machine last started with it. Before any start, it is the scenario's. */
function listRegistries(run: Simulation): readonly ReportRegistry[] {
  const urls = new Map<string | null, string>()
  for (const { machine, event } of run.eventsOfKind(START_KINDS, 'unrepeated')) {
    if (event.kind === 'etcd.configured' && !isDiscoveryHost(machine))
      urls.set(machine, event.discovery)
  }
  const used = [...urls.values()].flatMap((url) => /([^/?]+)\/*(\?|$)/.exec(url)?.[1] ?? [])
  return [...new Set(urls.size === 0 ? [run.scenario.token] : used)].flatMap((token) => {
    const registry = run.registry(token)
    if (registry === undefined) return []
    const registrations = registry.entries
      .toSorted((a, b) => (a.url < b.url ? -1 : 1))
      .map(({ url, name, ttlSeconds: ttl }) => {
        const expiry = ttl === null ? '' : `, TTL ${formatElapsed(seconds(ttl))}`
        const { leadsTo } = traceRoute(run, 'operator', url)
        const author = recordsOf(run, 'discovery.registered').findLast(
          ({ event }) => event.token === token && event.name === name && event.peerUrl === url,
        )?.machine
        const by = author === undefined || author === leadsTo ? '' : `, registered by ${author}`
        return `${url} (-> ${leadsTo}${by}${expiry})`
      })
    const entries = [
      ...(registry.size === null ? [] : [`size ${registry.size}`]),
      ...(registry.hasState ? ['_state'] : []),
      ...registrations,
    ]
    return { token: registry.token, entries }
  })
}
