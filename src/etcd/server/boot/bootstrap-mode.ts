import { joinHostPort } from '../../../base/address.ts'
import { compareStrings } from '../../../base/sorted.ts'
import { MEMBER_MISMATCH_ERROR } from '../../../base/text/log-line.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatGoLookupError } from '../../../sim/network/go-errors.ts'
import { MEMBER_CHANGE_ERRORS } from '../apply/membership.ts'
import { computeClusterId, computeMemberId, type HexId } from '../ids.ts'
import { formatMember, type Member, sortedMembers } from '../member.ts'
import type { Config } from '../options/config.ts'
import { parseUrlAddress } from '../options/urls.ts'
import { profileOf } from '../profile.ts'
import type { DataDirectory } from './data-dir.ts'
import type { BootstrapPlan } from './state.ts'

/** Peer URLs by member name, as in `--initial-cluster`. */
export type UrlsMap = ReadonlyMap<string, readonly string[]>

export type Resolver = Pick<System, 'lookUpAddress'>

type LocalMember = Pick<Config, 'name' | 'advertisePeerUrls' | 'discovery'>

/** How a process starts, as determined by its data directory and flags. */
export type BootstrapMode =
  | { readonly kind: 'proxy' }
  | { readonly kind: 'restart' }
  /**
   * Bootstraps a new cluster. May still fall back to a proxy if discovery finds the cluster full.
   */
  | { readonly kind: 'new' }
  | { readonly kind: 'join' }
  /** The data directory contains both `member` and `proxy`, which is a fatal error. */
  | { readonly kind: 'invalid-data-dir' }

/** Source: etcd v3.4.23, etcdmain/etcd.go, startEtcdOrProxyV2; etcdserver/server.go, NewServer. */
export function chooseBootstrapMode(config: Config, dataDir: DataDirectory): BootstrapMode {
  const { hasMember, hasProxy, hasLog } = dataDir
  if (hasMember && hasProxy) return { kind: 'invalid-data-dir' }
  if (hasProxy || (!hasMember && config.proxy !== 'off')) return { kind: 'proxy' }
  if (hasLog) return { kind: 'restart' }
  return config.initialClusterState === 'existing' ? { kind: 'join' } : { kind: 'new' }
}

/** Creates the initial members from a URL map, in ascending order of ID. */
export function createInitialMembers(urls: UrlsMap, token: string): readonly Member[] {
  const members = [...urls].map(([name, peerUrls]): Member => {
    const sorted = [...peerUrls].sort(compareStrings)
    return {
      id: computeMemberId(sorted, token),
      peerUrls: sorted,
      name,
      clientUrls: [],
      isLearner: false,
    }
  })
  return sortedMembers(members)
}

/**
 * Creates the plan for bootstrapping a cluster. Initial members have names from the start, whereas
 * members added later have none until they publish their attributes.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, startNode (each entry holds the whole member).
 */
export function createBootstrapPlan(name: string, members: readonly Member[]): BootstrapPlan {
  const local = members.find((member) => member.name === name)
  return { id: local?.id ?? '', clusterId: computeClusterId(members.map(({ id }) => id)), members }
}

/** Returns the sorted peer URLs of all members except the named one. */
export function remotePeerUrls(members: readonly Member[], name: string): readonly string[] {
  const others = members.filter((member) => member.name !== name)
  return others.flatMap(({ peerUrls }) => peerUrls).sort(compareStrings)
}

/** Formats a URL map as sorted `name=url` pairs, like upstream. */
export function formatUrlsMap(urls: UrlsMap): string {
  const pairs = [...urls].flatMap(([name, list]) => list.map((url) => `${name}=${url}`))
  return pairs.sort(compareStrings).join(',')
}

/** Returns true if any URL appears twice, in the same member or in different ones. */
export function hasDuplicateUrl(urls: UrlsMap): boolean {
  const all = [...urls.values()].flat()
  return new Set(all).size < all.length
}

/**
 * Returns an error message if the configuration cannot bootstrap a cluster.
 *
 * Source: etcd v3.4.23, etcdserver/config.go, VerifyBootstrap.
 */
export function validateBootstrap(
  config: LocalMember,
  urls: UrlsMap,
  dns: Resolver,
): string | undefined {
  const error = validateLocalName(config, urls) ?? validateAdvertisedUrls(config, urls, dns)
  if (error !== undefined) return error
  if (hasDuplicateUrl(urls)) return `initial cluster ${formatUrlsMap(urls)} has duplicate url`
  if (urls.size === 0 && config.discovery === '') {
    return 'initial cluster unset and no discovery URL found'
  }
  return undefined
}

/**
 * Returns an error message if the configuration cannot join an existing cluster.
 *
 * Source: etcd v3.4.23, etcdserver/config.go, VerifyJoinExisting.
 */
export function validateJoinExisting(config: Config, urls: UrlsMap): string | undefined {
  const error = validateLocalName(config, urls)
  if (error !== undefined) return error
  if (hasDuplicateUrl(urls)) return `initial cluster ${formatUrlsMap(urls)} has duplicate url`
  // A release that has both v2 and v3 discovery checks only `--discovery`.
  if (profileOf(config).hasV2Discovery ? config.discovery !== '' : config.v3Discovery !== null) {
    return 'discovery URL should not be set when joining existing initial cluster'
  }
  return undefined
}

/**
 * Returns an error message if the cluster has more learners than this member's `--max-learners`.
 *
 * Source: etcd v3.6.14, etcdserver/bootstrap.go, bootstrapExistingClusterNoWAL and Finalize.
 */
export function validateLearnerCount(config: Config, learners: number): string | undefined {
  const isExceeded = profileOf(config).checksLearnersAtStart && learners > config.maxLearners
  return isExceeded ? MEMBER_CHANGE_ERRORS['too-many-learners'] : undefined
}

function validateLocalName({ name }: LocalMember, urls: UrlsMap): string | undefined {
  if (urls.has(name)) return undefined
  return `couldn't find local name ${JSON.stringify(name)} in the initial cluster configuration`
}

/** Source: etcd v3.4.23, etcdserver/config.go, advertiseMatchesCluster; pkg/netutil, URLStringsEqual. */
function validateAdvertisedUrls(
  config: LocalMember,
  urls: UrlsMap,
  dns: Resolver,
): string | undefined {
  const { name } = config
  const listed = [...(urls.get(name) ?? [])].sort(compareStrings)
  const advertised = [...config.advertisePeerUrls].sort(compareStrings)
  const difference = urlDifference(advertised, listed, dns)
  if (difference === undefined) return undefined
  const unadvertised = [...new Set(listed.filter((url) => !advertised.includes(url)))]
  if (unadvertised.length > 0) {
    const pairs = unadvertised.map((url) => `${name}=${url}`).join(',')
    const flag = `--initial-advertise-peer-urls=${advertised.join(',')}`
    return `--initial-cluster has ${pairs} but missing from ${flag} (${difference})`
  }
  // Upstream prints a cluster derived from the advertised URLs here, not the actual
  // `--initial-cluster`.
  const cluster = `--initial-cluster=${formatUrlsMap(new Map([[name, advertised]]))}`
  const unlisted = [...new Set(advertised.filter((url) => !listed.includes(url)))]
  if (unlisted.length === 0) {
    return `failed to resolve ${advertised.join(',')} to match ${cluster} (${difference})`
  }
  return `--initial-advertise-peer-urls has ${unlisted.join(',')} but missing from ${cluster}`
}

const formatGoList = (urls: readonly string[]): string =>
  `[${urls.map((url) => JSON.stringify(url)).join(' ')}]`

/**
 * Compares two sets of URLs after resolving their host names. Returns etcd's description of the
 * difference, or undefined if they are equal.
 */
function urlDifference(
  a: readonly string[],
  b: readonly string[],
  dns: Resolver,
): string | undefined {
  const [first, second] = [[...a].sort(compareStrings), [...b].sort(compareStrings)]
  if (a.length !== b.length) return `len(${formatGoList(first)}) != len(${formatGoList(second)})`
  if (first.every((url, position) => url === second[position])) return undefined
  for (const url of [...first, ...second]) {
    const { host = '' } = parseUrlAddress(url) ?? {}
    const { failure } = dns.lookUpAddress(host)
    if (host !== '' && failure !== undefined)
      return `failed to resolve ${JSON.stringify(url)} (${formatGoLookupError(host, failure)})`
  }
  const resolve = (urls: readonly string[]) =>
    urls.map((url) => resolveUrl(url, dns)).sort(compareStrings)
  const [left, right] = [resolve(a), resolve(b)]
  const at = left.findIndex((url, position) => url !== right[position])
  if (at < 0) return undefined
  return `resolved urls: ${JSON.stringify(left[at])} != ${JSON.stringify(right[at])}`
}

/**
 * Replaces a host name other than `localhost` with its address.
 *
 * Source: etcd v3.4.23, pkg/netutil, resolveURL.
 */
function resolveUrl(url: string, dns: Resolver): string {
  const { host = '', port = 0 } = parseUrlAddress(url) ?? {}
  const ip = host === 'localhost' ? undefined : dns.lookUpAddress(host).answer
  return ip === undefined ? url : url.replace(joinHostPort(host, port), joinHostPort(ip, port))
}

/** The result of matching `--initial-cluster` against the member list of the running cluster. */
export type ClusterMatch =
  | { readonly kind: 'match'; readonly id: HexId }
  | { readonly kind: 'mismatch'; readonly reason: string }

/**
 * Finds the local member's ID in a running cluster. Every existing member must match an entry of
 * `--initial-cluster` by its peer URLs.
 *
 * @param listed - The members in `--initial-cluster`. Their order determines which URLs the error
 *   message names.
 *
 * Source: etcd v3.4.23, membership/cluster.go, ValidateClusterAndAssignIDs and Members; recording
 * 08a.
 */
export function matchExistingCluster(
  name: string,
  listed: readonly Member[],
  existing: { readonly clusterId: HexId; readonly members: readonly Member[] },
  dns: Resolver,
): ClusterMatch {
  const prefix = `${MEMBER_MISMATCH_ERROR} ${formatCluster(existing)}: `
  if (existing.members.length !== listed.length) {
    return { kind: 'mismatch', reason: `${prefix}member count is unequal` }
  }
  // If several names resolve to one address, no existing member may match the local one, which
  // then keeps the ID that it computed from its own flags.
  let local = listed.find((member) => member.name === name)?.id
  for (const { id, peerUrls } of sortedMembers(existing.members)) {
    const match = listed.find(
      (member) => urlDifference(peerUrls, member.peerUrls, dns) === undefined,
    )
    if (match === undefined) {
      const difference = urlDifference(peerUrls, listed.at(-1)?.peerUrls ?? [], dns)
      const missing = `no match found for existing member (${id}, [${peerUrls.join(' ')}])`
      const reason = `${prefix}PeerURLs: ${missing}, last resolver error (${difference})`
      return { kind: 'mismatch', reason }
    }
    if (match.name === name) local = id
  }
  return { kind: 'match', id: local ?? '' }
}

/**
 * Formats a cluster like upstream's `RaftCluster.String`.
 *
 * Source: etcd v3.4.23, membership/cluster.go, String.
 */
function formatCluster(existing: {
  readonly clusterId: HexId
  readonly members: readonly Member[]
}): string {
  const members = sortedMembers(existing.members).map(formatMember)
  return `{ClusterID:${existing.clusterId} Members:[${members.map((text) => `&${text}`).join(' ')}] RemovedMemberIDs:[]}`
}
