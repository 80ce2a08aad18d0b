import { type BlockedPeer, blockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { etcdMachines, involvedMachines, portOf } from '../../facts/members.ts'
import { type Change, type Fix, type Flags, userDataChange, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine gave out a peer address that leads nowhere from where another machine stands.
 *
 * etcd sees only silence, as from a dead machine. We see that the address is private to a region,
 * and name its owner: the mistake is in what that one registered.
 */
export const unreachablePeerAddress: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    oncePerMachine(
      blockedPeers(facts.events)
        .filter(({ why }) => why === 'no-route')
        .map((one) => diagnose(facts, symptoms, one)),
    ),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, owner, address, evidence }: BlockedPeer,
): Finding {
  return {
    name: 'unreachable-peer-address',
    machine: owner,
    sentence: `${owner} gave out the peer address ${address}, which is private to its region: ${machine} is in another one and has no way there.`,
    remedy: address.endsWith(':2380')
      ? 'Let every machine advertise its public address (--initial-advertise-peer-urls), and begin again with a fresh token.'
      : 'Write $public_ipv4 for addr and peer-addr in the cloud-config of every machine, and begin again with a fresh token.',
    ...fromEvidence(facts, evidence),
    remedyParams: [portOf(address)],
    explains: bootSymptoms(symptoms, ...involvedMachines(facts, owner, evidence)),
    fixes: publicAddresses(facts, withToken(facts, etcdMachines(facts))),
  }
}

/** Listens everywhere, and gives out one address. */
const reachableAt = (own: string): Flags => ({
  'listen-peer-urls': 'http://0.0.0.0:2380',
  'listen-client-urls': 'http://0.0.0.0:2379',
  'initial-advertise-peer-urls': `http://${own}:2380`,
  'advertise-client-urls': `http://${own}:2379`,
})

function publicAddresses(facts: RunFacts, token: readonly Change[]): readonly Fix[] {
  if (facts.edition === '3.4') {
    const flags = [...facts.addresses].flatMap(([machine, [, own]]): readonly Change[] =>
      own === undefined ? [] : [{ kind: 'flags', machine, from: 0, flags: reachableAt(own) }],
    )
    return [{ kind: 'rebuild', changes: [...token, ...flags] }]
  }
  const aws = 'initial-advertise-peer-urls="http://${COREOS_EC2_IPV4_'
  const changes = [
    ...token,
    // Both addresses: a write through a follower is sent on to the leader's client address.
    userDataChange('*', 'addr: $private_ipv4', 'addr: $public_ipv4'),
    userDataChange('*', `${aws}LOCAL}`, `${aws}PUBLIC}`),
    userDataChange(
      '*',
      `${aws.replace('initial-advertise', 'listen')}LOCAL}`,
      'listen-peer-urls="http://0.0.0.0',
    ),
  ]
  // Between regions a round trip takes longer than the heartbeat of 50 ms with which 0.4 begins.
  const timeoutFlags = 'peer-heartbeat-interval: 250\npeer-election-timeout: 1250\npeer-addr:'
  return [
    { kind: 'rebuild', changes },
    { kind: 'rebuild', changes: [...changes, userDataChange('*', 'peer-addr:', timeoutFlags)] },
  ]
}
