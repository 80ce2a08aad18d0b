import type { WorldConfig, DiscoveryConfig, DiscoveryService } from './config.ts'
import { DISCOVERY, FIRST_MACHINE, furtherStorages } from './hosts.ts'

/** A member of the discovery service's own cluster. */
export interface Storage {
  /** Host number. */
  readonly number: number
  readonly env: ReadonlyMap<string, string>
  readonly delayUs: number
}

/** How the tokens are kept: where they are created, and when that can be asked for. */
export interface TokenPlace {
  /** On the first host. */
  readonly port: number
  /** Key above the tokens. */
  readonly directory: string
  /** The storage takes requests by then; an etcd 3.4 answers them when it has a leader. */
  readonly asksAfterUs: number
  readonly timeoutUs: number
}

const PORTS_04 = { client: 4001, peer: 7001 } as const
const PORTS_34 = { client: 2379, peer: 2380 } as const
const REGISTRY = '/_etcd/registry'
/** Further members of 0.4 join one after the other, long before the first machine has booted. */
const NEXT_JOINS_AFTER_US = 150_000
/**
 * Of 0.4, a hundred times the usual number, or one snapshot in six days: nobody sees them, and each ends a time
 * that can be leapt over.
 */
const ENTRIES_PER_SNAPSHOT = 1_000_000
const PUBLIC_2014: DiscoveryService = { kind: 'public-2014' }

/** The service of a blueprint; that of 2014 when it names none. */
export function serviceOf(discovery: DiscoveryConfig | null): DiscoveryService {
  return discovery?.service ?? PUBLIC_2014
}

/** Where a service keeps its tokens. */
export function tokenPlaceOf(service: DiscoveryService): TokenPlace {
  const slow = { asksAfterUs: 500_000, timeoutUs: 60_000_000 }
  switch (service.kind) {
    case 'public-2014':
      // The storage has led itself long before anybody asks for a token.
      return {
        port: PORTS_04.client,
        directory: REGISTRY,
        asksAfterUs: 2_000,
        timeoutUs: 1_000_000,
      }
    case 'public-2019':
      return { port: PORTS_34.client, directory: REGISTRY, ...slow }
    case 'registry':
      return { port: service.port, directory: service.directory, ...slow }
  }
}

/** The members of the service's own cluster, the first one first. One alone needs no address. */
export function storagesOf(worldConfig: WorldConfig): readonly Storage[] {
  const service = serviceOf(worldConfig.discovery)
  const named = [
    { name: 'discovery', ip: addressOf(worldConfig, service), number: DISCOVERY },
    ...furtherStorages(worldConfig).map(({ name, ip }, position) => {
      return { name, ip, number: FIRST_MACHINE + worldConfig.machines.length + position }
    }),
  ]
  return service.kind === 'public-2014'
    ? named.map((one, position) => storage04(one, position, named[0]?.ip ?? ''))
    : named.map((one) => storage34(one, named, tokenPlaceOf(service).port))
}

function addressOf(worldConfig: WorldConfig, service: DiscoveryService): string {
  const isAlone = furtherStorages(worldConfig).length === 0 && service.kind !== 'registry'
  return isAlone ? '127.0.0.1' : (worldConfig.discovery?.ip ?? '')
}

interface Named {
  readonly name: string
  readonly ip: string
  readonly number: number
}

function storage04({ name, ip, number }: Named, position: number, founder: string): Storage {
  const env = new Map([
    ['ETCD_NAME', name],
    ['ETCD_ADDR', `${ip}:${PORTS_04.client}`],
    ['ETCD_PEER_ADDR', `${ip}:${PORTS_04.peer}`],
    ['ETCD_SNAPSHOTCOUNT', `${ENTRIES_PER_SNAPSHOT}`],
  ])
  if (position > 0) env.set('ETCD_PEERS', `${founder}:${PORTS_04.peer}`)
  return { number, env, delayUs: NEXT_JOINS_AFTER_US * position }
}

function storage34({ name, ip, number }: Named, all: readonly Named[], port: number): Storage {
  const peer = (address: string) => `http://${address}:${PORTS_34.peer}`
  const env = new Map([
    ['ETCD_NAME', name],
    ['ETCD_DATA_DIR', '/var/lib/etcd'],
    ['ETCD_ENABLE_V2', 'true'],
    ['ETCD_LISTEN_CLIENT_URLS', `http://0.0.0.0:${port}`],
    ['ETCD_ADVERTISE_CLIENT_URLS', `http://${ip}:${port}`],
    ['ETCD_LISTEN_PEER_URLS', peer(ip)],
    ['ETCD_INITIAL_ADVERTISE_PEER_URLS', peer(ip)],
    ['ETCD_INITIAL_CLUSTER', all.map((one) => `${one.name}=${peer(one.ip)}`).join(',')],
  ])
  return { number, env, delayUs: 0 }
}
