import { type BlockedPeer, findBlockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { OPEN_FIREWALLS } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom, symptomsOn } from '../../symptom.ts'

/**
 * A firewall blocks a machine from another machine's peer port.
 *
 * To etcd, a dropped packet looks like a dead machine and a rejected one like a closed port. The
 * trace shows that a firewall was responsible.
 */
export const firewall: DiagnosisRule = {
  names: ['firewall'],
  detect: (facts, symptoms) =>
    oncePerMachine(
      findBlockedPeers(facts.events).filter(({ reason }) => reason === 'firewall'),
    ).map((peer) => diagnose(facts, symptoms, peer)),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, owner, address, evidence }: BlockedPeer,
): Finding {
  const involved = involvedMachines(facts, machine, evidence)
  const blocked = symptomsOn(symptoms, ...involved).filter(({ kind }) => kind === 'peer-blocked')
  const failed = bootSymptoms(symptoms, ...involved)
  const port = address.slice(address.lastIndexOf(':') + 1)
  return {
    name: 'firewall',
    machine,
    causeText: `A firewall blocks ${machine} from reaching ${address}, the peer address of ${owner}.`,
    fixText: `Open port ${port} in both directions between all machines in the cluster. To check, run "curl http://${address}/version" on ${machine}.`,
    fixParams: [port],
    ...fromEvidence(facts, evidence),
    explains: symptoms.filter((symptom) => blocked.includes(symptom) || failed.includes(symptom)),
    fixes: [OPEN_FIREWALLS],
  }
}
