import { portOf } from '../../../../base/address.ts'
import { hasV3Api } from '../../../../base/version.ts'
import { type BlockedPeer, findBlockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import type { EtcdFlags } from '../../facts/flags.ts'
import { etcdMachines, involvedMachines } from '../../facts/members.ts'
import { type ConfigChange, type Fix, userDataChange, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine advertised a peer address that is private to its region.
 *
 * To the dialling etcd, this looks like a dead machine. The finding names the owner of the address,
 * whose configuration has to change.
 */
export const unreachablePeerAddress: DiagnosisRule = {
  names: ['unreachable-peer-address'],
  detect: (facts, symptoms) =>
    oncePerMachine(
      findBlockedPeers(facts.events)
        .filter(({ reason }) => reason === 'no-route')
        .map((peer) => diagnose(facts, symptoms, peer)),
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
    causeText: `${owner} advertised the peer address ${address}, which is private to its region. ${machine} is in another region and has no route to it.`,
    fixText: address.endsWith(':2380')
      ? 'Advertise the public address of every machine (--initial-advertise-peer-urls), and bootstrap again with a new discovery token.'
      : 'Use $public_ipv4 for addr and peer-addr in the cloud-config of every machine, and bootstrap again with a new discovery token.',
    ...fromEvidence(facts, evidence),
    fixParams: [portOf(address)],
    explains: bootSymptoms(symptoms, ...involvedMachines(facts, owner, evidence)),
    fixes: publicAddresses(facts, withToken(facts, etcdMachines(facts))),
  }
}

/** Returns flags that listen on all interfaces and advertise one address. */
const reachableAt = (own: string): EtcdFlags => ({
  'listen-peer-urls': 'http://0.0.0.0:2380',
  'listen-client-urls': 'http://0.0.0.0:2379',
  'initial-advertise-peer-urls': `http://${own}:2380`,
  'advertise-client-urls': `http://${own}:2379`,
})

function publicAddresses(facts: RunFacts, token: readonly ConfigChange[]): readonly Fix[] {
  if (hasV3Api(facts.etcdVersion)) {
    const flags = [...facts.addresses].flatMap(([machine, [, own]]): readonly ConfigChange[] =>
      own === undefined ? [] : [{ kind: 'flags', machine, flags: reachableAt(own) }],
    )
    return [{ kind: 'rebuild', changes: [...token, ...flags] }]
  }
  const aws = 'initial-advertise-peer-urls="http://${COREOS_EC2_IPV4_'
  const changes = [
    ...token,
    // This matches both addr and peer-addr: a follower redirects writes to the leader's client
    // address.
    userDataChange('*', 'addr: $private_ipv4', 'addr: $public_ipv4'),
    userDataChange('*', `${aws}LOCAL}`, `${aws}PUBLIC}`),
    userDataChange(
      '*',
      `${aws.replace('initial-advertise', 'listen')}LOCAL}`,
      'listen-peer-urls="http://0.0.0.0',
    ),
  ]
  // A round trip between regions exceeds etcd 0.4's default heartbeat interval of 50 ms.
  const timeoutFlags = 'peer-heartbeat-interval: 250\npeer-election-timeout: 1250\npeer-addr:'
  return [
    { kind: 'rebuild', changes },
    { kind: 'rebuild', changes: [...changes, userDataChange('*', 'peer-addr:', timeoutFlags)] },
  ]
}
