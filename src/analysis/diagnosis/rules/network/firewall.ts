import { portOf } from '../../../../base/address.ts'
import { type BlockedPeer, findBlockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines, lastEtcdOn } from '../../facts/members.ts'
import { advice } from '../../fixes/fix.ts'
import { isOneOf } from '../../one-of.ts'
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
      findBlockedPeers(facts.events).filter(
        ({ reason, machine, address }) =>
          reason === 'firewall' && facts.blocked.get(machine)?.has(address) === true,
      ),
    ).map((peer) => diagnose(facts, symptoms, peer)),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, owner, address, evidence }: BlockedPeer,
): Finding {
  const involved = involvedMachines(facts, machine, evidence)
  const blocked = symptomsOn(symptoms, owner, ...involved).filter(
    (symptom) =>
      isOneOf(symptom.kind, 'peer-blocked', 'no-quorum') ||
      (symptom.kind === 'unhealthy' && isOneOf(symptom.problem.kind, 'no-leader', 'lagging')),
  )
  const isJoining = [machine, owner].some(
    (own) => lastEtcdOn(facts, own)?.config.bootstrapMode === 'existing',
  )
  const failed = bootSymptoms(symptoms, ...involved)
  const port = portOf(address)
  return {
    name: 'firewall',
    isInjectedFault: true,
    machine,
    causeText: `A firewall blocks ${machine} from reaching ${address}, the peer address of ${owner}.`,
    fix: advice(
      `Open port ${port} in both directions between all machines in the cluster${isJoining ? ', and add members with --learner, so that one that cannot join does not cost the quorum' : ''}.`,
    ),
    fixParams: [port],
    ...fromEvidence(facts, evidence),
    // The problem began with the firewall fault, which may be later than the first evidence event.
    at: facts.faults.find(({ action }) => action.kind === 'firewall')?.at ?? 0,
    explains: symptoms.filter((symptom) => blocked.includes(symptom) || failed.includes(symptom)),
  }
}
