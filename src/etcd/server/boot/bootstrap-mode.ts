import { compareBytes } from '../../v2store/path.ts'
import { clusterId, foundingMemberId, type HexId } from '../ids.ts'
import { formatMember, type Member, sortedMembers } from '../member.ts'
import type { Config } from '../options/config.ts'
import type { DataDirectory } from '../raft/storage.ts'
import type { FoundingPlan } from './state.ts'

/** URLs by name, as `--initial-cluster` lists them. */
export type UrlsMap = ReadonlyMap<string, readonly string[]>

/** How a process begins, by what its data directory holds. */
export type BootBranch =
  | { readonly kind: 'proxy' }
  | { readonly kind: 'restart' }
  /** A member that is not founded yet; it may become a proxy instead. */
  | { readonly kind: 'new' }
  | { readonly kind: 'join' }
  /** Both a member's and a proxy's directory are there. */
  | { readonly kind: 'confused' }

/** Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2; etcdserver/server.go, NewServer. */
export function branchOf(config: Config, found: DataDirectory): BootBranch {
  const { hasMember, hasProxy, hasLog } = found
  if (hasMember && hasProxy) return { kind: 'confused' }
  if (hasProxy || (!hasMember && config.proxy !== 'off')) return { kind: 'proxy' }
  if (hasLog) return { kind: 'restart' }
  return config.initialClusterState === 'existing' ? { kind: 'join' } : { kind: 'new' }
}

/** The members that a list of URLs makes, with ids, by ascending id. */
export function foundersOf(urls: UrlsMap, token: string): readonly Member[] {
  const members = [...urls].map(([name, peerUrls]): Member => {
    const sorted = [...peerUrls].sort(compareBytes)
    return {
      id: foundingMemberId(sorted, token),
      peerUrls: sorted,
      name,
      clientUrls: [],
      isLearner: false,
    }
  })
  return sortedMembers(members)
}

/**
 * The plan of a founding member. Founders are known by name from the start, members that are added
 * later only when they have published themselves.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, startNode: an entry holds the whole member.
 */
export function planOf(name: string, members: readonly Member[]): FoundingPlan {
  const own = members.find((member) => member.name === name)
  return { id: own?.id ?? '', clusterId: clusterId(members.map(({ id }) => id)), members }
}

/** Peer URLs of everybody but the named member, sorted. */
export function remoteUrls(members: readonly Member[], name: string): readonly string[] {
  const others = members.filter((member) => member.name !== name)
  return others.flatMap(({ peerUrls }) => peerUrls).sort(compareBytes)
}

/** A list of URLs as upstream prints it: pairs sorted. */
export function urlsText(urls: UrlsMap): string {
  const pairs = [...urls].flatMap(([name, list]) => list.map((url) => `${name}=${url}`))
  return pairs.sort(compareBytes).join(',')
}

/** Whether two members, or one twice, use the same URL. */
export function hasDuplicateUrl(urls: UrlsMap): boolean {
  const all = [...urls.values()].flat()
  return new Set(all).size < all.length
}

/**
 * Why a configuration can not found a cluster; undefined when it can.
 *
 * Source: etcd v3.4.23, etcdserver/config.go, VerifyBootstrap.
 */
export function foundingTrouble(config: Config, urls: UrlsMap): string | undefined {
  const trouble = nameTrouble(config, urls) ?? advertiseTrouble(config, urls)
  if (trouble !== undefined) return trouble
  if (hasDuplicateUrl(urls)) return `initial cluster ${urlsText(urls)} has duplicate url`
  if (urls.size === 0 && config.discovery === '') {
    return 'initial cluster unset and no discovery URL found'
  }
  return undefined
}

/** Why a configuration can not join. Source: etcd v3.4.23, etcdserver/config.go, VerifyJoinExisting. */
export function joiningTrouble(config: Config, urls: UrlsMap): string | undefined {
  const trouble = nameTrouble(config, urls)
  if (trouble !== undefined) return trouble
  if (hasDuplicateUrl(urls)) return `initial cluster ${urlsText(urls)} has duplicate url`
  if (config.discovery !== '') {
    return 'discovery URL should not be set when joining existing initial cluster'
  }
  return undefined
}

function nameTrouble({ name }: Config, urls: UrlsMap): string | undefined {
  if (urls.has(name)) return undefined
  return `couldn't find local name ${JSON.stringify(name)} in the initial cluster configuration`
}

/** Source: etcd v3.4.23, etcdserver/config.go, advertiseMatchesCluster; pkg/netutil, URLStringsEqual. */
function advertiseTrouble(config: Config, urls: UrlsMap): string | undefined {
  const { name } = config
  const listed = [...(urls.get(name) ?? [])].sort(compareBytes)
  const advertised = [...config.advertisePeerUrls].sort(compareBytes)
  const difference = urlDifference(advertised, listed)
  if (difference === undefined) return undefined
  const unadvertised = [...new Set(listed.filter((url) => !advertised.includes(url)))]
  if (unadvertised.length > 0) {
    const pairs = unadvertised.map((url) => `${name}=${url}`).join(',')
    const flag = `--initial-advertise-peer-urls=${advertised.join(',')}`
    return `--initial-cluster has ${pairs} but missing from ${flag} (${difference})`
  }
  // Here upstream shows what the flag makes of the cluster, not the cluster itself.
  const cluster = `--initial-cluster=${urlsText(new Map([[name, advertised]]))}`
  const unlisted = [...new Set(advertised.filter((url) => !listed.includes(url)))]
  if (unlisted.length === 0) {
    return `failed to resolve ${advertised.join(',')} to match ${cluster} (${difference})`
  }
  return `--initial-advertise-peer-urls has ${unlisted.join(',')} but missing from ${cluster}`
}

const goList = (urls: readonly string[]): string =>
  `[${urls.map((url) => JSON.stringify(url)).join(' ')}]`

function urlDifference(a: readonly string[], b: readonly string[]): string | undefined {
  if (a.length !== b.length) return `len(${goList(a)}) != len(${goList(b)})`
  const at = a.findIndex((url, position) => url !== b[position])
  if (at < 0) return undefined
  return `resolved urls: ${JSON.stringify(a[at])} != ${JSON.stringify(b[at])}`
}

/** What a joining member makes of the list that the cluster gave it. */
export type JoinVerdict =
  | { readonly kind: 'fits'; readonly id: HexId }
  | { readonly kind: 'differs'; readonly why: string }

/**
 * Finds the own id in the list of a running cluster: every member must be listed by its URLs.
 *
 * @param listed What `foundersOf` makes of the own list: its order decides which URLs a refusal names.
 *
 * Source: etcd v3.4.23, membership/cluster.go, ValidateClusterAndAssignIDs and Members; recording 08a.
 */
export function judgeCluster(
  name: string,
  listed: readonly Member[],
  found: { readonly clusterId: HexId; readonly members: readonly Member[] },
): JoinVerdict {
  const shown = `error validating peerURLs ${clusterText(found)}: `
  if (found.members.length !== listed.length) {
    return { kind: 'differs', why: `${shown}member count is unequal` }
  }
  let own: HexId | undefined
  for (const { id, peerUrls } of sortedMembers(found.members)) {
    const match = listed.find((one) => urlsDiffer(peerUrls, one.peerUrls) === undefined)
    if (match === undefined) {
      const difference = urlsDiffer(peerUrls, listed.at(-1)?.peerUrls ?? [])
      const missing = `no match found for existing member (${id}, [${peerUrls.join(' ')}])`
      const why = `${shown}PeerURLs: ${missing}, last resolver error (${difference})`
      return { kind: 'differs', why }
    }
    if (match.name === name) own = id
  }
  return { kind: 'fits', id: own ?? '' }
}

function urlsDiffer(a: readonly string[], b: readonly string[]): string | undefined {
  return urlDifference([...a].sort(compareBytes), [...b].sort(compareBytes))
}

/** A list of members in Go's own words. Source: etcd v3.4.23, membership/cluster.go, String. */
function clusterText(found: {
  readonly clusterId: HexId
  readonly members: readonly Member[]
}): string {
  const members = sortedMembers(found.members).map(formatMember)
  return `{ClusterID:${found.clusterId} Members:[${members.map((text) => `&${text}`).join(' ')}] RemovedMemberIDs:[]}`
}
