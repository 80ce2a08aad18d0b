import type { EtcdVersion } from '../../base/version.ts'
import type { Prng } from '../../sim/kernel/prng.ts'
import { type HostPlace, placeHost } from '../../sim/network/dns.ts'
import { createNetwork, type Network } from '../../sim/network/state.ts'
import type { WorldConfig, DiscoveryConfig, MachineConfig } from './config.ts'
import { createMachine, type Machine } from './machines.ts'

/** Host number of the person who makes requests from outside. */
export const OPERATOR = 0
/** Host number of the discovery service, whether the world has one or not. */
export const DISCOVERY = 1
/** Host number of the first machine of the blueprint. */
export const FIRST_MACHINE = 2

const OPERATOR_ADDRESS = '192.0.2.1'

/** The machines of a blueprint in the order of their host numbers. */
export function buildMachines(worldConfig: WorldConfig): Machine[] {
  const { edition, discovery, machines } = worldConfig
  const service = { worldConfig: null, edition: editionOf(discovery) }
  return [
    { name: 'operator', worldConfig: null, edition },
    { name: 'discovery', ...service },
    ...machines.map((machine) => ({ name: machine.name, worldConfig: machine, edition })),
    ...furtherStorages(worldConfig).map(({ name }) => ({ name, ...service })),
  ].map((host, number) => createMachine({ number, ...host }))
}

/** The public service of 2014 keeps its tokens in an etcd 0.4, the others in a 3.4. */
function editionOf(discovery: DiscoveryConfig | null): EtcdVersion {
  const { kind } = discovery?.service ?? { kind: 'public-2014' }
  return kind === 'public-2014' ? '0.4' : '3.4'
}

/** A host of the discovery service besides the first. */
export interface FurtherStorage {
  readonly name: string
  readonly ip: string
}

/**
 * The hosts of the service's own cluster besides the first, at the addresses that follow it unless it
 * has others. They are numbered behind all machines; none for a service on one host.
 */
export function furtherStorages({
  discovery,
}: Pick<WorldConfig, 'discovery'>): readonly FurtherStorage[] {
  if (discovery === null || discovery.members !== 3) return []
  return [1, 2].map((offset) => ({
    name: `discovery-${offset + 1}`,
    ip: discovery.furtherIps?.[offset - 1] ?? addressAfter(discovery.ip, offset),
  }))
}

/** The address so many places on; at the end of a network those before it. */
function addressAfter(ip: string, offset: number): string {
  const [a = '10', b = '0', c = '0', last = '0'] = ip.split('.')
  const place = Number(last)
  return [a, b, c, place <= 252 ? place + offset : place - offset].join('.')
}

/** The network between the hosts of a blueprint. */
export function buildNetwork(worldConfig: WorldConfig, chance: Prng): Network {
  const { discovery, network, machines } = worldConfig
  const hosts = [
    { name: 'operator', addresses: [OPERATOR_ADDRESS], names: [] },
    {
      name: 'discovery',
      addresses: discovery === null ? [] : [discovery.ip],
      names: discovery === null ? [] : discovery.names,
    },
    ...machines.map(({ name, names = [], region = '' }) => ({
      name,
      addresses: [],
      names,
      region,
    })),
    ...furtherStorages(worldConfig).map(({ name, ip }) => ({ name, addresses: [ip], names: [] })),
  ]
  const made = createNetwork(hosts, network, chance, network.firewall)
  for (const [position, machine] of machines.entries()) {
    placeHost(made, FIRST_MACHINE + position, placeOf(machine))
  }
  return made
}

/** Where the network finds a machine. */
export function placeOf({ privateIpv4, publicIpv4, isTranslated }: MachineConfig): HostPlace {
  return {
    addresses: [privateIpv4, publicIpv4 ?? ''].filter((address) => address !== ''),
    privateAddress: privateIpv4 === '' ? null : privateIpv4,
    hiddenAddress: isTranslated === true ? privateIpv4 : null,
  }
}
