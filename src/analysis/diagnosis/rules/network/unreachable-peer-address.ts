import { portOf } from '../../../../base/address.ts'
import { type BlockedPeer, findBlockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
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
    fix: advice(
      address.endsWith(':2380')
        ? 'Advertise the public address of every machine (--initial-advertise-peer-urls), and bootstrap again with a new discovery token.'
        : 'Use $public_ipv4 for addr and peer-addr in the cloud-config of every machine, and bootstrap again with a new discovery token.',
    ),
    ...fromEvidence(facts, evidence),
    fixParams: [portOf(address)],
    explains: bootSymptoms(symptoms, ...involvedMachines(facts, owner, evidence)),
  }
}
