import { present } from '../../base/assert.ts'
import { PACKET, rankOf } from '../kernel/event-priority.ts'
import type { Prng } from '../kernel/prng.ts'
import type { FirewallRule } from './firewall.ts'
import type { ExchangeId, Head, HttpRequest, Method, Timeouts } from './http.ts'
import { InFlight } from './in-flight.ts'
import { createLink, isUnsure, type Link } from './link.ts'
import type { Packet } from './packet.ts'

/** How a host treats packets, whatever runs on it. */
export type HostMode = 'up' | 'silent' | 'refusing' | 'absent' | 'hanging'

/** A host as the network knows it; its number is its place in the blueprint. */
export interface NetworkHost {
  readonly name: string
  addresses: readonly string[]
  /** The one that is known within its region only; null when it has none. */
  privateAddress: string | null
  /** Null: it stands outside of all regions, with a way into and from each. */
  readonly region: string | null
  /** Number of the chance stream of its service times. */
  readonly serviceStream: number
  mode: HostMode
  /** False: powered off, it answers nothing. */
  powered: boolean
}

/** One TCP connection with both ends. A process number of 0 means: nobody yet. */
export interface Connection {
  readonly id: number
  readonly client: number
  readonly clientHost: number
  readonly clientAddress: string
  readonly serverHost: number
  /** The one of the server's addresses that was dialled. */
  readonly serverAddress: string
  readonly port: number
  /** What it has in common with the idle connections that can serve in its place: server, port and client. */
  readonly pool: number
  server: number
  clientOpen: boolean
  serverOpen: boolean
  established: boolean
  /** The exchange under way; 0 when idle. */
  exchange: ExchangeId
  /** The exchange whose answer the server has not finished; 0 for none. */
  serving: ExchangeId
  idleSince: number
  sentToServer: number
  sentToClient: number
  expectedByServer: number
  expectedByClient: number
  /** Nothing arrives earlier than this: packets of one direction never overtake. */
  floorToServer: number
  floorToClient: number
  /** Arrived out of order, waiting for the missing one. */
  heldForServer: readonly Packet[]
  heldForClient: readonly Packet[]
  /** Written behind a cut, oldest first: it leaves with what is written once the cut is over. */
  unsentToServer: readonly Packet[]
  unsentToClient: readonly Packet[]
}

/** No packet waits for an earlier one. */
export const NOTHING_HELD: readonly Packet[] = []

/** One HTTP request and its answer. */
export interface Exchange {
  readonly id: ExchangeId
  /** Known to the network as long as the exchange is. */
  readonly connection: Connection
  readonly client: number
  /** While the connection is made, more of its body is added. */
  request: HttpRequest
  /** Nothing follows it on its connection. */
  readonly isAlone: boolean
  readonly timeouts: Timeouts
  readonly calledAt: number
  /** Not chronicled: calls between Raft peers, and calls of a host to itself. */
  readonly quiet: 'no' | 'loopback' | 'peer-call'
  /** The server's name, or the address as written. */
  readonly target: string
  phase: 'dialing' | 'sent' | 'answered'
  /** The limit that runs out first: of the phase, or of the whole exchange. */
  limit: 'phase' | 'total'
  /** What the server side may still do. */
  serving: 'unseen' | 'seen' | 'responding' | 'done'
  tamper: ReplyTamper | null
  head: Head | null
  /** Told to the chronicle already. */
  reported: boolean
}

/** What is done to the nth answer of a shape of exchange. */
export interface ReplyTamper {
  /** Number of the fault. */
  readonly fault: number
  readonly from: number
  readonly method: Method
  readonly path: string
  readonly effect: { readonly kind: 'lost' } | { readonly kind: 'delayed'; readonly byUs: number }
  /** Matching exchanges still to let pass. */
  remaining: number
}

/** Everything between the hosts of a world. */
export interface Network {
  readonly hosts: readonly NetworkHost[]
  /** Address or name to host number. */
  readonly names: Map<string, number>
  /** By the number of the sending host, then of the receiving one; with gaps. */
  readonly links: readonly Link[][]
  readonly connections: InFlight<Connection>
  readonly exchanges: InFlight<Exchange>
  /** By process: the numbers of its idle connections, oldest first. */
  readonly pools: InFlight<number[]>
  tampers: readonly ReplyTamper[]
  /** The last rule that is about a dial decides. */
  firewall: readonly FirewallRule[]
  /** Dials told to be barred since a rule or a block was last added: `host number address`. */
  readonly blocked: Set<string>
  readonly ranges: NetworkRanges
  nextConnection: number
  nextExchange: ExchangeId
}

/** Ranges of delays, whole microseconds, both ends included. */
export interface NetworkRanges {
  readonly latency: { readonly from: number; readonly to: number }
  /** Between hosts of two regions. */
  readonly betweenRegions: { readonly from: number; readonly to: number }
  readonly loopback: { readonly from: number; readonly to: number }
  readonly serviceTime: { readonly from: number; readonly to: number }
  readonly links: readonly {
    readonly from: string
    readonly to: string
    readonly latency: { readonly from: number; readonly to: number }
  }[]
  /** See `resendAfter`; 0 when left out. */
  readonly evenDials?: number
}

/** Most hosts of one world: a link's rank is made of `from * MAX_HOSTS + to`. */
export const MAX_HOSTS = 4096

/** A host before the network is made. */
export interface HostPlan {
  readonly name: string
  readonly addresses: readonly string[]
  readonly names: readonly string[]
  readonly privateAddress?: string
  readonly region?: string
}

/** An empty network between hosts; names must be unique, and of an address the last host is found. */
export function createNetwork(
  hosts: readonly HostPlan[],
  ranges: NetworkRanges,
  chance: Prng,
  firewall: readonly FirewallRule[] = [],
): Network {
  const names = new Map<string, number>()
  hosts.forEach((host, number) => {
    for (const name of [...host.addresses, ...host.names]) names.set(name, number)
  })
  return {
    hosts: hosts.map(({ name, addresses, privateAddress = null, region = null }) => ({
      name,
      addresses,
      privateAddress,
      region,
      serviceStream: chance.stream(`service ${name}`),
      mode: 'up',
      powered: false,
    })),
    names,
    links: hosts.map(() => []),
    connections: new InFlight(),
    exchanges: new InFlight(),
    pools: new InFlight(),
    tampers: [],
    firewall,
    blocked: new Set(),
    ranges,
    nextConnection: 1,
    nextExchange: 1,
  }
}

/** A copy that shares packets, requests and other immutable values only. */
export function cloneNetwork(network: Network): Network {
  const connections = network.connections.clone((connection) => ({ ...connection }))
  const exchanges = network.exchanges.clone((exchange) => {
    const connection = connections.get(exchange.connection.id)
    return { ...exchange, connection: present(connection, 'an exchange has its connection') }
  })
  return {
    hosts: network.hosts.map((host) => ({ ...host })),
    names: new Map(network.names),
    links: network.links.map((row) => row.map((link) => ({ ...link }))),
    connections,
    exchanges,
    pools: network.pools.clone((idle) => [...idle]),
    tampers: network.tampers.map((tamper) => ({ ...tamper })),
    firewall: network.firewall,
    blocked: new Set(network.blocked),
    ranges: network.ranges,
    nextConnection: network.nextConnection,
    nextExchange: network.nextExchange,
  }
}

/** Forgets a connection, and with it the exchange that may be under way on it. */
export function forget(network: Network, connection: Connection): void {
  network.connections.delete(connection.id)
  network.exchanges.delete(connection.exchange)
}

/** Whether packets are lost, doubled or delayed by chance somewhere. */
export function hasUnsureLinks({ links }: Network): boolean {
  return links.some((row) => row.some(isUnsure))
}

/** The link of a direction; undefined before its first use: it has no faults then. */
export function knownLink(network: Network, from: number, to: number): Link | undefined {
  return network.links[from]?.[to]
}

/** The link of a direction; made at its first use, with the range the blueprint gives it. */
export function linkOf(network: Network, chance: Prng, from: number, to: number): Link {
  return knownLink(network, from, to) ?? makeLink(network, chance, from, to)
}

function makeLink(network: Network, chance: Prng, from: number, to: number): Link {
  const fromName = network.hosts[from]?.name ?? ''
  const toName = network.hosts[to]?.name ?? ''
  const label = `${fromName}->${toName}`
  const { ranges } = network
  const own = ranges.links.find((link) => link.from === fromName && link.to === toName)
  const usual = isWithinRegion(network, from, to) ? ranges.latency : ranges.betweenRegions
  const range = from === to ? ranges.loopback : (own?.latency ?? usual)
  const link = createLink({
    from,
    to,
    rank: rankOf(PACKET, from * MAX_HOSTS + to),
    label,
    lowUs: range.from,
    highUs: range.to,
    latencyStream: chance.stream(`latency ${label}`),
  })
  present(network.links[from], 'a host has a number')[to] = link
  return link
}

/** Also true for a host that stands outside of all regions. */
function isWithinRegion(network: Network, from: number, to: number): boolean {
  const one = network.hosts[from]?.region ?? null
  const other = network.hosts[to]?.region ?? null
  return one === null || other === null || one === other
}
