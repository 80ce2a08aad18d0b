import type { ClusterEntry } from '../../analysis/diagnosis/facts/flags.ts'
import { hostOf, isIpv4, isLocalAddress, portOf } from '../../base/address.ts'
import { formatNameList } from '../../base/text/name-list.ts'
import { DEFAULT_ETCD_VERSION, hasV3Api, parseEtcdVersion } from '../../base/version.ts'
import { initialClusterFlag, staticMemberFlags } from '../../etcd/shared/member-flags.ts'
import { isValidHostname, isValidMachineName } from '../scenario/resolve/machines.ts'
import type { Member, Word } from './deployment.ts'
import { getSetting, listInitialCluster, listUrls } from './settings.ts'

/** A member on a simulated machine of its own. */
export interface PlacedMember extends Member {
  readonly name: string
  /** Its private IP address, followed by its public one if it has one. */
  readonly addresses: readonly string[]
  /** False if the address was chosen for the simulation. */
  readonly isAddressGiven: boolean
  readonly hostnames: readonly string[]
  /** True if the member joins a running cluster, after `member add`. */
  readonly joinsLater: boolean
}

export interface Topology {
  readonly members: readonly PlacedMember[]
  /** Maps each `host:port` on a host that several members share to its simulated `host:port`. */
  readonly endpoints: ReadonlyMap<string, string>
  readonly assumptions: readonly string[]
}

/** Completes the cluster, and puts each member on a machine with a name and addresses. */
export function placeMembers(given: readonly Member[]): Topology {
  const assumed = [...assumeListedMembers(given), ...assumeDiscoveryMembers(given)]
  const all = [...given, ...assumed]
  const names = chooseNames(all)
  const network = new NetworkPlan(all)
  const members = all.map((member, index) => ({
    ...member,
    name: names[index] ?? '',
    ...network.place(member),
    joinsLater: joinsLater(member, all),
  }))
  const namesOf = (keep: (member: PlacedMember) => boolean) =>
    members.filter(keep).map(({ name }) => name)
  const sentence = (subjects: readonly string[], singular: string, plural: string) =>
    subjects.length === 0
      ? []
      : [`${formatNameList(subjects)} ${subjects.length === 1 ? singular : plural}.`]
  return {
    members,
    endpoints: network.endpoints,
    assumptions: [
      ...sentence(
        namesOf(({ platform }) => platform.kind === 'assumed'),
        'is in no given file, and is configured correctly',
        'are in no given file, and are configured correctly',
      ),
      ...sentence(
        namesOf((member) => member.joinsLater),
        'starts after `etcdctl member add`',
        'start in turn, each after `etcdctl member add`',
      ),
      ...[...network.endpoints].map(
        ([written, simulated]) =>
          `${written} leads to ${members.find(({ addresses }) => addresses.includes(hostOf(simulated)))?.name}, and is simulated as ${simulated}.`,
      ),
    ],
  }
}

/** Replaces the addresses that exist only in the simulation by the names that the files use. */
export function restoreAddresses(text: string, { members, endpoints }: Topology): string {
  return text.replace(/\b(10\.(?:10\.10|244\.\d+)\.\d+)(:\d+)?/g, (match, address, port = '') => {
    const shared = [...endpoints].find(([, simulated]) => simulated === match)?.[0]
    const owner = members.find(
      ({ addresses, isAddressGiven }) => !isAddressGiven && addresses.includes(address),
    )
    return shared ?? (owner === undefined ? match : `${owner.hostnames[0] ?? owner.name}${port}`)
  })
}

const isJoiner = (member: Member): boolean =>
  getSetting(member, 'initial-cluster-state')?.text === 'existing'

const isEntryOf = (member: Member, { name, url }: ClusterEntry): boolean =>
  getSetting(member, 'name')?.text === name ||
  listUrls(member, 'initial-advertise-peer-urls').includes(url)

/** Whether a member needs `member add`: its state is `existing`, and no initial member lists it. */
function joinsLater(member: Member, all: readonly Member[]): boolean {
  const initialMembers = all.filter((other) => !isJoiner(other))
  return (
    isJoiner(member) &&
    initialMembers.length > 0 &&
    !initialMembers.some((initialMember) =>
      listInitialCluster(initialMember).some((entry) => isEntryOf(member, entry)),
    )
  )
}

/**
 * Returns a member's `--initial-cluster` as it was probably meant: if the list has the member's name
 * and its peer URL in different entries, their URLs are swapped back.
 */
function listIntendedCluster(member: Member): readonly ClusterEntry[] {
  const entries = listInitialCluster(member)
  const urls = listUrls(member, 'initial-advertise-peer-urls')
  const named = entries.find(({ name }) => name === getSetting(member, 'name')?.text)
  const advertised = entries.find(({ url }) => urls.includes(url))
  if (named === undefined || advertised === undefined || named.name === advertised.name)
    return entries
  return entries.map((entry) => ({
    name: entry.name,
    url: (entry === named ? advertised : entry === advertised ? named : entry).url,
  }))
}

/** Creates the members that are in `--initial-cluster`, but run on other hosts. */
function assumeListedMembers(given: readonly Member[]): readonly Member[] {
  const assumed = new Map<string, Member>()
  for (const lister of given.filter((member) => describesOneHost(member, given))) {
    const entries = listIntendedCluster(lister)
    const initialMembers = entries.filter(
      (entry) => !given.some((member) => isJoiner(member) && isEntryOf(member, entry)),
    )
    for (const entry of entries) {
      // Skip an entry with an invalid IP address, because no host can have that address.
      if (/^[\d.]+$/.test(hostOf(entry.url)) && !isIpv4(hostOf(entry.url))) continue
      if (assumed.has(entry.name) || given.some((member) => isEntryOf(member, entry))) continue
      const urls = entries.filter(({ name }) => name === entry.name).map(({ url }) => url)
      const list = initialClusterFlag(
        initialMembers.map(({ name, url }) => ({ name, peerUrl: url })),
      )
      assumed.set(
        entry.name,
        createAssumedMember(lister, entry.name, urls, [
          list,
          ...copyFlags(lister, ['initial-cluster-token']),
        ]),
      )
    }
  }
  return [...assumed.values()]
}

/**
 * Whether a member's file covers only its own host. A StatefulSet, or a Compose file with several
 * members, describes the whole cluster.
 */
function describesOneHost(member: Member, given: readonly Member[]): boolean {
  if (member.container === null) return true
  const isAlone = given.every(
    (other) => other === member || other.at.source.file !== member.at.source.file,
  )
  return (
    member.platform.kind === 'compose' &&
    isAlone &&
    listPublishedUrls(member, ['initial-advertise-peer-urls']).length > 0
  )
}

const DISCOVERY_FLAGS = ['discovery', 'discovery-token', 'discovery-endpoints']

/**
 * If the only file describes one host that uses discovery, creates two more members to complete its
 * cluster.
 */
function assumeDiscoveryMembers(given: readonly Member[]): readonly Member[] {
  const [only, second] = given
  if (
    only === undefined ||
    second !== undefined ||
    !describesOneHost(only, given) ||
    listInitialCluster(only).length > 0 ||
    !hasV3Api(parseEtcdVersion(only.imageTag ?? '') ?? DEFAULT_ETCD_VERSION)
  )
    return []
  const flags = copyFlags(only, DISCOVERY_FLAGS)
  if (flags.length === 0) return []
  return ['peer-1', 'peer-2'].map((name) =>
    createAssumedMember(only, name, [`http://${name}:2380`], flags),
  )
}

const copyFlags = (member: Member, flags: readonly string[]): readonly string[] =>
  flags.flatMap((flag) => {
    const value = getSetting(member, flag)?.text
    return value === undefined ? [] : `--${flag}=${value}`
  })

function createAssumedMember(
  lister: Member,
  name: string,
  peerUrls: readonly string[],
  flags: readonly string[],
): Member {
  const at = (getSetting(lister, 'initial-cluster') ?? lister).at
  const listenUrls = peerUrls.map((url) => url.replace(hostOf(url), '0.0.0.0'))
  const [first = ''] = peerUrls
  const clientPort = Number(portOf(first)) - 1
  const args = [
    ...staticMemberFlags({
      name,
      peerUrl: peerUrls.join(),
      listenPeerUrl: [...new Set(listenUrls)].join(),
      clientUrl: `http://${hostOf(first)}:${clientPort}`,
      listenClientUrl: `http://0.0.0.0:${clientPort}`,
    }),
    ...(first.startsWith('https:') ? ['--peer-auto-tls'] : []),
    ...flags,
  ]
  return {
    name,
    at,
    platform: { kind: 'assumed' },
    container: null,
    args: args.map((text): Word => ({ text, at })),
    env: new Map(),
    configFile: null,
    imageTag: lister.imageTag,
    volumes: null,
  }
}

/** Names each machine after its service, or else its `--name`, or else its file. The first valid, unique name wins. */
function chooseNames(members: readonly Member[]): readonly string[] {
  const candidates = members.map((member) => [
    member.name,
    getSetting(member, 'name')?.text,
    /([^/\\.]+)[^/\\]*$/.exec((member.configFile ?? member.at).source.file)?.[1],
  ])
  const names: string[] = []
  for (const [index, own] of candidates.entries()) {
    const isUnique = (name: string, rank: number) =>
      !names.includes(name) && candidates.every((others) => others === own || others[rank] !== name)
    names.push(
      own.find((name, rank) => name != null && isValidMachineName(name) && isUnique(name, rank)) ??
        `member-${index + 1}`,
    )
  }
  return names
}

const ADVERTISE_FLAGS = ['initial-advertise-peer-urls', 'advertise-client-urls']
const URL_FLAGS = ['listen-peer-urls', ...ADVERTISE_FLAGS, 'listen-client-urls']

const isRoutable = (host: string): boolean =>
  !isLocalAddress(host) && (isIpv4(host) || isValidHostname(host))

/** Returns the URLs at which a container is reached through a port of its host. */
export function listPublishedUrls(
  member: Member,
  flags: readonly string[] = ADVERTISE_FLAGS,
): readonly string[] {
  const { container } = member
  // A host name without a dot is assumed to refer to another container.
  const isOutside = (host: string) =>
    isRoutable(host) &&
    host.includes('.') &&
    host !== container?.address &&
    !container?.hostnames.includes(host)
  return flags
    .flatMap((flag) => listUrls(member, flag))
    .filter((url) => container?.ports.has(portOf(url)) === true && isOutside(hostOf(url)))
}

/** Assigns each IP address and host name to at most one member. */
class NetworkPlan {
  readonly endpoints = new Map<string, string>()
  private readonly members: readonly Member[]
  private readonly taken = new Set<string>()
  private nextHost = 0

  constructor(members: readonly Member[]) {
    this.members = members
  }

  place(member: Member): Pick<PlacedMember, 'addresses' | 'isAddressGiven' | 'hostnames'> {
    const { container } = member
    const urls = listOwnUrls(member)
    const toInside = (url: string) => container?.ports.get(portOf(url)) ?? portOf(url)
    const moved = urls.filter(
      (url) => this.isSharedHost(member, hostOf(url)) || toInside(url) !== portOf(url),
    )
    const entries =
      container === null
        ? listIntendedCluster(member).filter((entry) => isEntryOf(member, entry))
        : []
    const written = [...urls, ...entries.map(({ url }) => url)]
      .map(hostOf)
      .filter((host) => !moved.some((url) => hostOf(url) === host))
    const hosts = [
      ...new Set([...(container?.hostnames ?? []), container?.address ?? '', ...written]),
    ].filter((host) => isRoutable(host) && !this.taken.has(host))
    const ips = hosts.filter(isIpv4).slice(0, 2)
    const addresses = ips.length > 0 ? ips : [this.allocate()]
    const hostnames = hosts.filter((host) => !isIpv4(host))
    for (const host of [...addresses, ...hostnames]) this.taken.add(host)
    for (const url of moved)
      this.endpoints.set(`${hostOf(url)}:${portOf(url)}`, `${addresses[0]}:${toInside(url)}`)
    return {
      addresses,
      isAddressGiven: ips.length > 0 && member.platform.kind !== 'kubernetes',
      hostnames,
    }
  }

  /** Whether other members are at the same host with other peer ports. */
  private isSharedHost(member: Member, host: string): boolean {
    const listPeerPorts = (other: Member) =>
      listOwnUrls(other, ['initial-advertise-peer-urls'])
        .filter((url) => hostOf(url) === host)
        .map(portOf)
    const own = listPeerPorts(member)
    return this.members.some(
      (other) =>
        other !== member &&
        own.length > 0 &&
        listPeerPorts(other).some((port) => !own.includes(port)),
    )
  }

  private allocate(): string {
    const written = new Set(
      this.members.flatMap((member) => [
        member.container?.address,
        ...listOwnUrls(member).map(hostOf),
        ...listInitialCluster(member).map(({ url }) => hostOf(url)),
      ]),
    )
    for (;;) {
      this.nextHost += 1
      const address = `10.10.10.${this.nextHost}`
      if (!written.has(address)) return address
    }
  }
}

/** Returns the URLs that show at which host a member runs. */
const listOwnUrls = (member: Member, flags?: readonly string[]): readonly string[] =>
  member.container === null
    ? (flags ?? URL_FLAGS).flatMap((flag) => listUrls(member, flag))
    : listPublishedUrls(member, flags)
