import { type BlockedPeer, blockedPeers } from '../../facts/blocked-peers.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { involvedMachines } from '../../facts/members.ts'
import { OPEN_FIREWALLS } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, on, type Symptom } from '../../symptom.ts'

/**
 * A firewall stands between a machine and another one's peer port.
 *
 * etcd cannot tell a dropped packet from a dead machine, or a rejected one from a port where nobody
 * listens. We see the rule.
 */
export const firewall: DiagnosisRule = {
  names: ['firewall'],
  detect: (facts, symptoms) =>
    oncePerMachine(blockedPeers(facts.events).filter(({ why }) => why === 'firewall')).map((one) =>
      diagnose(facts, symptoms, one),
    ),
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, owner, address, evidence }: BlockedPeer,
): Finding {
  const involved = involvedMachines(facts, machine, evidence)
  const blocked = on(symptoms, ...involved).filter(({ kind }) => kind === 'barred')
  const failed = bootSymptoms(symptoms, ...involved)
  const port = address.slice(address.lastIndexOf(':') + 1)
  return {
    name: 'firewall',
    machine,
    sentence: `A firewall keeps ${machine} from ${address}, the peer address of ${owner}.`,
    remedy: `Open port ${port} between all machines of the cluster, both ways; "curl http://${address}/version" on ${machine} shows when it is open.`,
    remedyParams: [port],
    ...fromEvidence(facts, evidence),
    explains: symptoms.filter((one) => blocked.includes(one) || failed.includes(one)),
    fixes: [OPEN_FIREWALLS],
  }
}
