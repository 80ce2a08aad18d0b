import { type FailedDiscovery, findFailedDiscoveries } from '../../facts/discovery-04.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A token has a `_state` key but no cluster: the discovery service created the key, and its
 * response never reached the first machine.
 */
export const tokenStateWithoutCluster: DiagnosisRule = {
  names: ['token-state-without-cluster'],
  detect: (facts, symptoms) =>
    oncePerMachine(findFailedDiscoveries(facts.events).filter(hasStateWithoutCluster)).map(
      (member) => diagnose(facts, symptoms, member),
    ),
}

function hasStateWithoutCluster({
  reason,
  listed,
  bootstrapper,
  isStateReplyLost,
}: FailedDiscovery): boolean {
  if (bootstrapper !== null || !isStateReplyLost || listed.some((peer) => peer.isAlive))
    return false
  return reason === 'no-peer-listed' || reason === 'no-peer-answers'
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, evidence }: FailedDiscovery,
): Finding {
  return {
    name: 'token-state-without-cluster',
    machine,
    causeText: `${machine} cannot use the discovery token ${token}: the discovery service created the _state key, but its response was lost. The token now appears used, although no cluster was bootstrapped.`,
    fix: newTokenAdvice(facts),
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
  }
}
