// Expands `cluster` into the machines and the SRV records that it stands for. The discovery service
// of a cluster is resolved in `discovery.ts`, and `../serialize/hosts.ts` has the inverse of both.

import { capabilitiesOf, type EtcdVersion, hasV3Api } from '../../../base/version.ts'
import { staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import type { DiscoveryAddress } from '../discovery-address.ts'
import { createIssue } from '../errors/issues.ts'
import {
  BOOTSTRAPS,
  type Bootstrap,
  type ClusterOptions,
  type ClusterShape,
  MAX_CLUSTER_SIZE,
  type MachineShape,
  type StepShape,
} from '../schema.ts'
import { listJoiners } from '../steps/join.ts'
import type { ResolveContext } from './context.ts'

/** The domain of the hostnames and SRV records of `bootstrap: dns`. */
const DOMAIN = 'example.com'

export const toClusterOptions = (shape: ClusterShape): ClusterOptions =>
  typeof shape === 'number' ? { size: shape } : shape

/**
 * Adds a spare machine for each name that continues the cluster's numbering (such as m4 after m3)
 * and that occurs only in a `join` step.
 */
export function withSparesForJoins(
  cluster: ClusterOptions,
  declared: readonly MachineShape[],
  steps: readonly StepShape[],
): ClusterOptions {
  const joiners = new Set(
    steps.flatMap(({ join }) => (join === undefined ? [] : listJoiners(join))),
  )
  for (const { name } of declared) joiners.delete(name)
  let { spares = 0 } = cluster
  while (joiners.has(`m${cluster.size + spares + 1}`)) spares += 1
  return spares === 0 ? cluster : { ...cluster, spares }
}

export const usesDiscovery = ({ bootstrap }: ClusterOptions): boolean =>
  bootstrap?.startsWith('discovery') === true

/** Returns the values of `cluster.bootstrap` that a version supports. */
export function listBootstraps(version: EtcdVersion): readonly Bootstrap[] {
  const { hasV2Discovery, hasV3Discovery } = capabilitiesOf(version)
  const isSupported: Record<Bootstrap, boolean> = {
    static: true,
    discovery: true,
    'discovery-v2': hasV2Discovery,
    'discovery-v3': hasV3Discovery,
    dns: hasV3Api(version),
  }
  return BOOTSTRAPS.filter((bootstrap) => isSupported[bootstrap])
}

/** Reports the options that the version does not support, or that contradict each other. */
export function validateCluster(
  { errors, etcdVersion: version }: ResolveContext,
  cluster: ClusterOptions,
): void {
  const { size, spares = 0, bootstrap, 'boot-at': bootAt } = cluster
  const known = listBootstraps(version)
  if (bootstrap !== undefined && !known.includes(bootstrap)) {
    const data = { bootstrap, version, known }
    errors.push(createIssue('SCENARIO_UNSUPPORTED_BOOTSTRAP', ['cluster', 'bootstrap'], data))
  }
  if (cluster['user-data'] !== undefined && cluster.flags !== undefined)
    errors.push(createIssue('SCENARIO_FLAGS_WITH_USER_DATA', ['cluster', 'flags'], {}, 'key'))
  if (Array.isArray(bootAt) && bootAt.length !== size) {
    const data = { count: bootAt.length, size }
    errors.push(createIssue('SCENARIO_BOOT_TIME_COUNT', ['cluster', 'boot-at'], data))
  }
  if (size + spares > MAX_CLUSTER_SIZE) {
    errors.push(
      createIssue('SCENARIO_UNSUPPORTED', ['cluster', 'spares'], {
        feature: `A cluster of more than ${MAX_CLUSTER_SIZE} members and spares`,
        instead: 'Declare the other machines under "machines".',
      }),
    )
  }
}

/**
 * Returns the members of a cluster, followed by its spares.
 * @param discovery - Where the members register, if the cluster bootstraps through discovery.
 */
export function expandCluster(
  cluster: ClusterOptions,
  version: EtcdVersion,
  discovery?: DiscoveryAddress,
): readonly MachineShape[] {
  const { size, spares = 0, flags = [], 'user-data': userData } = cluster
  const hosts = listHosts(size + spares)
  return hosts.map(({ name, ip }, index) => ({
    name,
    'private-ipv4': ip,
    ...(cluster.bootstrap === 'dns' ? { names: [`${name}.${DOMAIN}`] } : {}),
    'boot-at': index < size ? bootTimeOf(cluster, index, version) : 'never',
    ...(userData === undefined
      ? {
          etcd: {
            flags: [...listFlags(cluster, { name, ip }, index, version, discovery), ...flags],
          },
        }
      : { 'user-data': userData }),
  }))
}

/** Returns the SRV records of the members, in the format of `network.srv`. Spares have none. */
export function listSrvRecords(
  cluster: ClusterOptions,
  version: EtcdVersion,
): Record<string, string[]> {
  if (cluster.bootstrap !== 'dns') return {}
  const { peerPort } = capabilitiesOf(version)
  const service = needsPeerTls(cluster, version) ? '_etcd-server-ssl' : '_etcd-server'
  const targets = listHosts(cluster.size).map(({ name }) => `${name}.${DOMAIN}:${peerPort}`)
  return { [`${service}._tcp.${DOMAIN}`]: targets }
}

interface Host {
  readonly name: string
  readonly ip: string
}

const listHosts = (count: number): readonly Host[] =>
  Array.from({ length: count }, (_, index) => ({
    name: `m${index + 1}`,
    ip: `10.10.10.${index + 1}`,
  }))

/** etcd 3.4 finds only https peers in DNS. */
const needsPeerTls = ({ bootstrap }: ClusterOptions, version: EtcdVersion): boolean =>
  bootstrap === 'dns' && !capabilitiesOf(version).usesPlainSrvRecords

function bootTimeOf(cluster: ClusterOptions, index: number, version: EtcdVersion): string {
  const bootAt = cluster['boot-at']
  // etcd 0.4 machines boot one second apart, because the first member must be running before the
  // others join, and they join one at a time.
  const fallback = `${hasV3Api(version) ? 0 : index}s`
  return (Array.isArray(bootAt) ? bootAt[index] : bootAt) ?? fallback
}

function listFlags(
  cluster: ClusterOptions,
  host: Host,
  index: number,
  version: EtcdVersion,
  discovery: DiscoveryAddress | undefined,
): readonly string[] {
  const { clientPort, peerPort } = capabilitiesOf(version)
  const address = usesDiscovery(cluster) ? discovery : undefined
  if (!hasV3Api(version)) {
    // Without discovery, the first member starts a cluster and the others join the earlier ones.
    const peers = listHosts(Math.min(index, cluster.size)).map(({ ip }) => `${ip}:${peerPort}`)
    const peersFlags = peers.length === 0 ? [] : [`-peers=${peers.join()}`]
    return [
      `-name=${host.name}`,
      '-data-dir=/var/lib/etcd',
      `-addr=${host.ip}:${clientPort}`,
      `-peer-addr=${host.ip}:${peerPort}`,
      ...(address?.url === undefined ? peersFlags : [`-discovery=${address.url}`]),
    ]
  }
  const isTls = needsPeerTls(cluster, version)
  const withUrls = ({ name, ip }: Host) => ({
    name,
    peerUrl: `${isTls ? 'https' : 'http'}://${ip}:${peerPort}`,
    clientUrl: `http://${ip}:${clientPort}`,
  })
  const member = withUrls(host)
  if (address !== undefined) return [...staticMemberFlags(member), ...listDiscoveryFlags(address)]
  if (cluster.bootstrap === 'dns') {
    const tlsFlags = isTls ? ['--peer-auto-tls'] : []
    return [...staticMemberFlags(member), `--discovery-srv=${DOMAIN}`, ...tlsFlags]
  }
  // A spare has the flags that `etcdctl member add` prints if the spares are added in order.
  const initialCluster = listHosts(Math.max(cluster.size, index + 1)).map(withUrls)
  const stateFlags = index < cluster.size ? [] : ['--initial-cluster-state=existing']
  return [...staticMemberFlags(member, initialCluster), ...stateFlags]
}

const listDiscoveryFlags = (address: DiscoveryAddress): readonly string[] =>
  address.url === undefined
    ? [`--discovery-token=${address.token}`, `--discovery-endpoints=${address.endpoint}`]
    : [`--discovery=${address.url}`]
