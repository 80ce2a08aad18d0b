import type { FirewallAction } from '../../sim/network/firewall.ts'
import { findLink, type Network } from '../../sim/network/state.ts'

const STATEMENTS: Readonly<Record<FirewallAction, string>> = {
  accept: 'accept',
  drop: 'drop',
  reject: 'reject with tcp reset',
}

const IS_SYN = 'tcp flags & (syn | ack) == syn'

/**
 * Returns the nftables rules with which a sandbox's router does what the simulated network does now.
 * Hosts appear in them by number, never by name.
 */
export function toNetworkRules(network: Network): readonly string[] {
  const { hosts, firewall } = network
  const match = (side: 'iifname' | 'oifname', name: string): string =>
    name === '*' ? '' : `${side} host${hosts.findIndex((host) => host.name === name)}`
  const drops = hosts.flatMap(({ name, powered, mode }, from) => {
    const sender = match('iifname', name)
    if (!powered || mode === 'silent') return [`${sender} drop`, `${match('oifname', name)} drop`]
    const unreachable = hosts.filter((_, to) => findLink(network, from, to)?.cut === true)
    return unreachable.map((to) => `${sender} ${match('oifname', to.name)} drop`)
  })
  // The last matching rule wins in the simulator, and the first in nftables.
  const dials = firewall.toReversed().map(({ from, to, port, action }) => {
    const ends = `${match('iifname', from)} ${match('oifname', to)}`
    return `${ends} ${port === null ? '' : `tcp dport ${port}`} ${IS_SYN} ${STATEMENTS[action]}`
  })
  const refusals = hosts
    .filter(({ mode }) => mode === 'refusing')
    .map(({ name }) => `${match('oifname', name)} ${IS_SYN} ${STATEMENTS.reject}`)
  return [...drops, ...refusals, ...dials]
}
