import type { DiscoveryConfig, DiscoveryService, WorldConfig } from './config.ts'
import { DISCOVERY_HOST } from './host-roles.ts'
import { DISCOVERY, extraDiscoveryHosts, FIRST_MACHINE } from './hosts.ts'

/** A member of the etcd cluster that backs the discovery service. */
export interface DiscoveryBackend {
  /** Host number. */
  readonly number: number
  readonly env: ReadonlyMap<string, string>
  readonly delayUs: number
}

/** Where the backing etcd keeps the discovery tokens. */
export interface TokenLocation {
  /** Client port on the first host. */
  readonly port: number
  /** Parent key of the tokens. */
  readonly directory: string
}

const PORTS_04 = { client: 4001, peer: 7001 } as const
const PORTS_34 = { client: 2379, peer: 2380 } as const
const REGISTRY = '/_etcd/registry'
/** Delay between joins of the extra etcd 0.4 members. All join before the first machine boots. */
const JOIN_INTERVAL_US = 150_000
/**
 * Snapshot count for etcd 0.4: 100 times the default, or one snapshot in six days. These snapshots
 * are not observable, and each one would interrupt fast-forwarding.
 */
const ENTRIES_PER_SNAPSHOT = 1_000_000
const PUBLIC_2014: DiscoveryService = { kind: 'public-2014' }

/** Returns the configured service. Default: the public service of 2014. */
export function discoveryServiceOf(discovery: DiscoveryConfig | null): DiscoveryService {
  return discovery?.service ?? PUBLIC_2014
}

/** Returns the program in front of the service's etcd, or undefined if clients use that etcd directly. */
export function frontEndOf(discovery: DiscoveryConfig | null): string | undefined {
  const { kind } = discoveryServiceOf(discovery)
  if (kind === 'registry') return undefined
  return kind === 'public-2014' ? 'discovery-front' : 'discovery-front-2019'
}

export function getTokenLocation(service: DiscoveryService): TokenLocation {
  switch (service.kind) {
    case 'public-2014':
      return { port: PORTS_04.client, directory: REGISTRY }
    case 'public-2019':
      return { port: PORTS_34.client, directory: REGISTRY }
    case 'registry':
      return { port: service.port, directory: service.directory }
  }
}

/**
 * Returns the members of the backing etcd cluster, in host order. A single member behind a front
 * end uses the loopback address.
 */
export function listDiscoveryBackends(
  worldConfig: Pick<WorldConfig, 'discovery' | 'machines'>,
): readonly DiscoveryBackend[] {
  const service = discoveryServiceOf(worldConfig.discovery)
  const hosts = [
    { name: DISCOVERY_HOST, ip: addressOf(worldConfig, service), number: DISCOVERY },
    ...extraDiscoveryHosts(worldConfig).map(({ name, ip }, index) => {
      return { name, ip, number: FIRST_MACHINE + worldConfig.machines.length + index }
    }),
  ]
  return service.kind === 'public-2014'
    ? hosts.map((host, index) => createBackend04(host, index, hosts[0]?.ip ?? ''))
    : hosts.map((host) => createBackend34(host, hosts, service))
}

function addressOf(worldConfig: Pick<WorldConfig, 'discovery'>, service: DiscoveryService): string {
  const isAlone = extraDiscoveryHosts(worldConfig).length === 0 && service.kind !== 'registry'
  return isAlone ? '127.0.0.1' : (worldConfig.discovery?.ip ?? '')
}

interface BackendHost {
  readonly name: string
  readonly ip: string
  readonly number: number
}

function createBackend04(
  { name, ip, number }: BackendHost,
  index: number,
  firstIp: string,
): DiscoveryBackend {
  const env = new Map([
    ['ETCD_NAME', name],
    ['ETCD_DATA_DIR', '/var/lib/etcd'],
    ['ETCD_ADDR', `${ip}:${PORTS_04.client}`],
    ['ETCD_PEER_ADDR', `${ip}:${PORTS_04.peer}`],
    ['ETCD_SNAPSHOTCOUNT', `${ENTRIES_PER_SNAPSHOT}`],
  ])
  if (index > 0) env.set('ETCD_PEERS', `${firstIp}:${PORTS_04.peer}`)
  return { number, env, delayUs: JOIN_INTERVAL_US * index }
}

function createBackend34(
  { name, ip, number }: BackendHost,
  all: readonly BackendHost[],
  service: DiscoveryService,
): DiscoveryBackend {
  const { port } = getTokenLocation(service)
  const peer = (address: string) => `http://${address}:${PORTS_34.peer}`
  const env = new Map([
    ['ETCD_NAME', name],
    ['ETCD_DATA_DIR', '/var/lib/etcd'],
    ['ETCD_ENABLE_V2', 'true'],
    ['ETCD_LISTEN_CLIENT_URLS', `http://0.0.0.0:${port}`],
    ['ETCD_ADVERTISE_CLIENT_URLS', `http://${ip}:${port}`],
    ['ETCD_LISTEN_PEER_URLS', peer(ip)],
    ['ETCD_INITIAL_ADVERTISE_PEER_URLS', peer(ip)],
    ['ETCD_INITIAL_CLUSTER', all.map((host) => `${host.name}=${peer(host.ip)}`).join(',')],
  ])
  if (service.kind === 'registry' && service.api === 'v3') env.delete('ETCD_ENABLE_V2')
  if (service.kind === 'registry' && service.isHttps) {
    env.set('ETCD_LISTEN_CLIENT_URLS', `http://0.0.0.0:${port},https://0.0.0.0:${port}`)
    env.set('ETCD_AUTO_TLS', 'true')
  }
  return { number, env, delayUs: 0 }
}
