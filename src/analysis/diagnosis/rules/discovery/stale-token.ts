import { type FailedDiscovery, findFailedDiscoveries } from '../../facts/discovery-04.ts'
import {
  type FailedV2Discovery,
  findFailedV2Discoveries,
  isStaleV2Token,
} from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine uses the discovery token of a cluster that no longer exists.
 *
 * etcd cannot distinguish this from a network partition, so it aborts discovery rather than risk a
 * split-brain. The trace can: no registered address belongs to a running member, and the machine
 * that bootstrapped the cluster is down too.
 */
export const staleToken: DiagnosisRule = {
  names: ['stale-token'],
  detect: (facts, symptoms) =>
    oncePerMachine([
      ...oncePerMachine(findFailedDiscoveries(facts.events).filter(isStale)).map((member) =>
        diagnose(facts, symptoms, member),
      ),
      ...oncePerMachine(findFailedV2Discoveries(facts.events).filter(isStaleV2Token)).map(
        (attempt) => diagnoseV2(facts, symptoms, attempt),
      ),
    ]),
}

function isStale(attempt: FailedDiscovery): boolean {
  const { reason, listed, bootstrapper } = attempt
  if (reason !== 'no-peer-answers' || listed.length === 0) return false
  if (bootstrapper?.isAlive === true || listed.some((peer) => peer.isAlive)) return false
  // If every address belongs to a machine that failed to join, the dead-cluster rule applies
  // instead.
  return listed.some((peer) => peer.wasMember || peer.owner === null)
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, listed, evidence }: FailedDiscovery,
): Finding {
  const addresses = listed.map((peer) => peer.address).join(', ')
  return {
    name: 'stale-token',
    machine,
    causeText: `${machine} uses the stale token ${token}: its cluster no longer exists, and none of the registered peer addresses (${addresses}) belongs to a running member.`,
    fix: newTokenAdvice(facts),
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
  }
}

function diagnoseV2(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, evidence }: FailedV2Discovery,
): Finding {
  return {
    name: 'stale-token',
    machine,
    causeText: `${machine} uses the stale token ${token}: it has already bootstrapped a cluster, and none of that cluster's initial members is running.`,
    fix: newTokenAdvice(facts),
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
  }
}
