import { isWildcardHost } from '../../base/address.ts'
import { destinationAddress, resolveHost } from './dns.ts'
import { evaluateFirewall } from './firewall.ts'
import type { Endpoint } from './http.ts'
import { findLink, type Network, type NetworkHost } from './state.ts'

/**
 * The outcome that a connection attempt would have now: accepted (`open`), `refused` or unanswered
 * (`silent`). The reason is known only to the simulator, not to the client.
 */
export type Reachability =
  | { readonly kind: 'open' }
  | { readonly kind: 'refused'; readonly reason: RefusalReason }
  | {
      readonly kind: 'silent'
      readonly reason:
        | 'no-route'
        | 'no-such-address'
        | 'off'
        | 'host-silent'
        | 'firewall'
        | 'partition'
    }
  /** The name does not resolve. */
  | { readonly kind: 'unknown' }

/** `listen-address-mismatch`: the port is open, but only on other addresses of the host. */
type RefusalReason = 'not-listening' | 'listen-address-mismatch' | 'firewall' | 'host-refuses'

const OPEN: Reachability = { kind: 'open' }

/** Predicts the outcome of a dial, without sending packets or drawing random values. */
export function checkReachability(
  network: Network,
  from: number,
  target: Endpoint,
  listenAddresses: ListenAddressLookup,
): Reachability {
  const resolved = resolveHost(network, from, target.host)
  if (resolved.kind === 'unknown') return { kind: 'unknown' }
  if (resolved.kind !== 'host')
    return { kind: 'silent', reason: unreachableReason(network, target.host) }
  const client = network.hosts[from]
  const server = network.hosts[resolved.number]
  if (client === undefined || server === undefined) return { kind: 'unknown' }
  const routeFailure = checkRoute(network, { from, to: resolved.number, client, server })
  if (routeFailure !== undefined) return routeFailure
  const { port } = target
  const dial = { from: client.name, to: server.name, port }
  const action = evaluateFirewall(network.firewall, dial)
  if (action === 'drop') return { kind: 'silent', reason: 'firewall' }
  if (action === 'reject') return { kind: 'refused', reason: 'firewall' }
  if (server.mode === 'refusing') return { kind: 'refused', reason: 'host-refuses' }
  const address = destinationAddress(network, resolved.number, target.host)
  const open = listenAddresses(resolved.number, port)
  if (open.some((bound) => isWildcardHost(bound) || bound === address)) return OPEN
  return {
    kind: 'refused',
    reason: open.length === 0 ? 'not-listening' : 'listen-address-mismatch',
  }
}

/** Returns the addresses on which a host is listening on a port. */
type ListenAddressLookup = (host: number, port: number) => readonly string[]

interface Route {
  readonly from: number
  readonly to: number
  readonly client: NetworkHost
  readonly server: NetworkHost
}

function checkRoute(
  network: Network,
  { from, to, client, server }: Route,
): Reachability | undefined {
  if (!server.powered) return { kind: 'silent', reason: 'off' }
  if (from === to) return undefined
  const dropsAllPackets = ({ mode }: NetworkHost) => mode === 'silent' || mode === 'absent'
  if (dropsAllPackets(server) || dropsAllPackets(client)) {
    return { kind: 'silent', reason: 'host-silent' }
  }
  const isCut = (a: number, b: number): boolean => findLink(network, a, b)?.cut === true
  return isCut(from, to) || isCut(to, from) ? { kind: 'silent', reason: 'partition' } : undefined
}

/** An unreachable address that belongs to a host must be a private address in another region. */
const unreachableReason = (network: Network, address: string): 'no-route' | 'no-such-address' =>
  network.names.has(address) ? 'no-route' : 'no-such-address'
