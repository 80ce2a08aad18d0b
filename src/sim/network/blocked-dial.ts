import { resolveHost } from './dns.ts'
import type { NetworkEnv } from './environment.ts'
import type { BlockReason } from './event.ts'
import { evaluateFirewall } from './firewall.ts'
import type { Endpoint } from './http.ts'
import type { Connection, Network } from './state.ts'
import type { HandshakeFailure } from './tls.ts'

/**
 * Emits `dial.blocked` if a firewall or a missing route blocks the dial, once per host and address.
 */
export function reportBlockedDial(
  network: Network,
  env: NetworkEnv,
  from: number,
  target: Endpoint,
): void {
  const owner = network.names.get(target.host)
  if (owner === undefined) return
  const reason = findBlockReason(network, from, owner, target)
  if (reason === undefined) return
  const address = `${target.host}:${target.port}`
  const key = `${from} ${address}`
  if (network.blocked.has(key)) return
  network.blocked.add(key)
  const to = network.hosts[owner]?.name ?? ''
  env.emit(from, { kind: 'dial.blocked', to, address, reason })
}

/**
 * Emits `dial.tls-failed`, once for each combination of client host, server address, client TLS
 * mode and failure.
 */
export function reportFailedHandshake(
  network: Network,
  env: NetworkEnv,
  { clientHost, serverHost, serverAddress, port, tls }: Connection,
  failure: HandshakeFailure,
): void {
  const address = `${serverAddress}:${port}`
  const key = `${clientHost} ${address} ${tls} ${failure}`
  if (network.blocked.has(key)) return
  network.blocked.add(key)
  const to = network.hosts[serverHost]?.name ?? ''
  const scheme = tls === 'off' ? 'http' : 'https'
  env.emit(clientHost, { kind: 'dial.tls-failed', to, address, scheme, failure })
}

function findBlockReason(
  network: Network,
  from: number,
  owner: number,
  target: Endpoint,
): BlockReason | undefined {
  if (resolveHost(network, from, target.host).kind === 'silent') return 'no-route'
  if (network.firewall.length === 0) return undefined
  const dial = {
    from: network.hosts[from]?.name ?? '',
    to: network.hosts[owner]?.name ?? '',
    port: target.port,
  }
  return evaluateFirewall(network.firewall, dial) === 'accept' ? undefined : 'firewall'
}
