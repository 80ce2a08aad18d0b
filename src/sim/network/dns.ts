import type { Network } from './state.ts'

/** Where a name or address leads: a host's number, nowhere that answers, or no such name. */
export type Resolved =
  | { readonly kind: 'host'; readonly number: number }
  | { readonly kind: 'silent' }
  | { readonly kind: 'unknown' }

const SILENT: Resolved = { kind: 'silent' }
const UNKNOWN: Resolved = { kind: 'unknown' }

/**
 * Finds the host of a name or address, seen from a host.
 *
 * `localhost`, 127.x.x.x and the addresses that stand for all are the asking host itself. An address that nobody has swallows every
 * packet, as does the private address of a host in another region; a name that nobody has fails at
 * once.
 */
export function resolve(network: Network, asking: number, name: string): Resolved {
  const number = network.names.get(name)
  if (number !== undefined) {
    return hasRoute(network, asking, number, name) ? { kind: 'host', number } : SILENT
  }
  const isAsking = network.hosts[asking]?.addresses.includes(name) === true
  if (isAsking || isOwn(name)) return { kind: 'host', number: asking }
  return isAddress(name) ? SILENT : UNKNOWN
}

/** Whether an address stands for all that a host has. */
export const isEveryAddress = (address: string): boolean =>
  address === '' || address === '0.0.0.0' || address === '::'

/** Source: Go 1.19, net/dial.go, Dial: an address that stands for all is the local system. */
const isOwn = (name: string): boolean =>
  name === 'localhost' || name.startsWith('127.') || name === '::1' || isEveryAddress(name)

/** The host's own address that a dial by a name or address leads to, as its kernel sees it. */
export function addressBehind({ hosts }: Network, host: number, dialled: string): string {
  if (dialled.startsWith('127.') || dialled === '::1') return dialled
  if (isOwn(dialled)) return '127.0.0.1'
  const addresses = hosts[host]?.addresses ?? []
  return addresses.includes(dialled) ? dialled : (addresses[0] ?? dialled)
}

/** Where a host is found. */
export interface HostPlace {
  readonly addresses: readonly string[]
  /** Known within its region only. */
  readonly privateAddress: string | null
  /** It means this host to itself alone. */
  readonly hiddenAddress: string | null
}

/**
 * Puts a host at its addresses, which may be others than before.
 *
 * Departure: of two hosts with one address the last one is found, by the other, too.
 */
export function placeHost(network: Network, number: number, place: HostPlace): void {
  const { hosts, names } = network
  const host = hosts[number]
  if (host === undefined) return
  for (const address of host.addresses) if (names.get(address) === number) names.delete(address)
  host.addresses = place.addresses
  host.privateAddress = place.privateAddress
  for (const address of place.addresses) {
    if (address !== place.hiddenAddress) names.set(address, number)
  }
}

/** The addresses at which others find a host, the private one first, and how it treats packets. */
export function frontOf({ hosts, names }: Network, number: number) {
  const { addresses = [], mode = 'up' } = hosts[number] ?? {}
  return { addresses: addresses.filter((address) => names.get(address) === number), mode }
}

/**
 * The address from which a host dials another by a name or address: the loopback's for the loopback,
 * the dialled one for itself, its private one for a private one, else the one it has outside.
 */
export function sourceAddress(
  { hosts }: Network,
  client: number,
  server: number,
  dialled: string,
): string {
  const addresses = hosts[client]?.addresses ?? []
  if (client === server) return addresses.includes(dialled) ? dialled : '127.0.0.1'
  const isPrivate = hosts[server]?.privateAddress === dialled
  return (isPrivate ? addresses[0] : addresses.at(-1)) ?? ''
}

/** Private addresses mean something within their own region only. */
function hasRoute(network: Network, asking: number, asked: number, name: string): boolean {
  const own = network.hosts[asking]?.region ?? null
  const other = network.hosts[asked]
  if (own === null || other === undefined || other.region === null) return true
  return own === other.region || name !== other.privateAddress
}

function isAddress(name: string): boolean {
  return /^\d{1,3}(\.\d{1,3}){3}$/.test(name)
}
