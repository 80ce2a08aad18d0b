import { resolve } from './dns.ts'
import type { NetworkPort } from './environment.ts'
import type { BlockReason } from './event.ts'
import { firewallAction } from './firewall.ts'
import type { Endpoint } from './http.ts'
import { blocks } from './link.ts'
import { knownLink, type Network } from './state.ts'

/** Tells the trace of a dial that cannot succeed, once for each host and address. */
export function noteBlocked(
  network: Network,
  port: NetworkPort,
  from: number,
  target: Endpoint,
): void {
  const owner = network.names.get(target.host)
  if (owner === undefined) return
  const why = whyBlocked(network, from, owner, target)
  if (why === undefined) return
  const address = `${target.host}:${target.port}`
  const key = `${from} ${address}`
  if (network.blocked.has(key)) return
  network.blocked.add(key)
  const to = network.hosts[owner]?.name ?? ''
  port.emit(from, { kind: 'dial.blocked', to, address, why })
}

function whyBlocked(
  network: Network,
  from: number,
  owner: number,
  target: Endpoint,
): BlockReason | undefined {
  if (resolve(network, from, target.host).kind === 'silent') return 'no-route'
  const link = knownLink(network, from, owner)
  // A blocked dial is what a firewall without an answer makes of it, as long as nothing heals.
  if (link !== undefined && blocks(link, target.port)) return 'firewall'
  if (network.firewall.length === 0) return undefined
  const dial = {
    from: network.hosts[from]?.name ?? '',
    to: network.hosts[owner]?.name ?? '',
    port: target.port,
  }
  return firewallAction(network.firewall, dial) === 'open' ? undefined : 'firewall'
}
