import type { Diagnoser, KnownProblem } from '../../discovery/diagnosis.ts'
import { oncePerMachine } from '../../discovery/once-per-machine.ts'
import { type BlockedPeer, blockedPeers } from '../../facts/blocked-peers.ts'

/**
 * A machine gave out a peer address that leads nowhere from where another machine stands.
 *
 * etcd sees only silence, as from a dead machine. We see that the address is private to a region,
 * and name its owner: the mistake is in what that one registered.
 */
export const unreachablePeerAddress: Diagnoser = {
  name: 'unreachable-peer-address',
  find: (events) =>
    oncePerMachine(
      blockedPeers(events)
        .filter(({ why }) => why === 'no-route')
        .map(diagnose),
    ),
}

function diagnose({ machine, owner, address, evidence }: BlockedPeer): KnownProblem {
  return {
    name: 'unreachable-peer-address',
    machine: owner,
    sentence: `${owner} gave out the peer address ${address}, which is private to its region: ${machine} is in another one and has no way there.`,
    remedy: address.endsWith(':2380')
      ? 'Let every machine advertise its public address (--initial-advertise-peer-urls), and begin again with a fresh token.'
      : 'Write $public_ipv4 for addr and peer-addr in the cloud-config of every machine, and begin again with a fresh token.',
    evidence,
  }
}
