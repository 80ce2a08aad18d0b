import { type FailedDiscovery, findFailedDiscoveries } from '../../facts/discovery-04.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A discovery URL has a `_state` key but no members: every peer address has expired, or the only
 * ones left belong to machines that failed to join.
 */
export const deadCluster: DiagnosisRule = {
  names: ['dead-cluster'],
  detect: (facts, symptoms) =>
    oncePerMachine(findFailedDiscoveries(facts.events).filter(isDead)).map((member) =>
      diagnose(facts, symptoms, member),
    ),
}

function isDead({ reason, listed, bootstrapper, isStateReplyLost }: FailedDiscovery): boolean {
  if (bootstrapper?.isAlive === true || (bootstrapper === null && isStateReplyLost)) return false
  if (reason === 'no-peer-listed') return true
  return reason === 'no-peer-answers' && listed.length > 0 && listed.every(failedToJoin)
}

function failedToJoin(peer: FailedDiscovery['listed'][number]): boolean {
  return peer.owner !== null && !peer.wasMember && !peer.isAlive
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, listed, evidence }: FailedDiscovery,
): Finding {
  const found =
    listed.length === 0
      ? 'no other peer address is registered any more'
      : `the only registered peers (${listed.map((peer) => peer.owner).join(', ')}) also failed to join`
  return {
    name: 'dead-cluster',
    machine,
    causeText: `${machine} uses the discovery token of a dead cluster, ${token}: its _state key shows that a cluster was bootstrapped, but ${found}.`,
    fix: newTokenAdvice(facts),
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
  }
}
