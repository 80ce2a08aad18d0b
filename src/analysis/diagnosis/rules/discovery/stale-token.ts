import { type FailedDiscovery, findFailedDiscoveries } from '../../facts/discovery-04.ts'
import { findFailedV2Discoveries, isStaleV2Token } from '../../facts/discovery-v2.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms } from '../../symptom.ts'

/**
 * A machine uses a discovery token that has been used, but has no running cluster.
 *
 * etcd cannot distinguish this from a network partition, so it aborts discovery rather than risk a
 * split-brain. The trace shows whether the registered members are running.
 */
export const staleToken: DiagnosisRule = {
  names: ['stale-token', 'dead-cluster', 'token-state-without-cluster'],
  detect(facts, symptoms) {
    const attempts = [
      ...findFailedDiscoveries(facts.events).flatMap((attempt) => {
        const described = describe04(attempt)
        return described === undefined ? [] : { ...attempt, ...described }
      }),
      ...findFailedV2Discoveries(facts.events)
        .filter(isStaleV2Token)
        .map((attempt) => ({
          ...attempt,
          name: 'stale-token',
          causeText: `${attempt.machine} uses the stale token ${attempt.token}: it has already bootstrapped a cluster, and none of that cluster's initial members is running.`,
        })),
    ]
    return oncePerMachine(attempts).map(({ name, machine, causeText, evidence }) => ({
      name,
      machine,
      causeText,
      fix: newTokenAdvice(facts),
      ...fromEvidence(facts, evidence),
      explains: bootSymptoms(symptoms, machine),
    }))
  },
}

/** Describes a failed attempt of etcd 0.4. Returns undefined if the token's cluster may be running. */
function describe04(attempt: FailedDiscovery): Pick<Finding, 'name' | 'causeText'> | undefined {
  const { machine, token, reason, listed, bootstrapper, isStateReplyLost } = attempt
  const hasNoPeer = reason === 'no-peer-listed' || reason === 'no-peer-answers'
  if (!hasNoPeer || bootstrapper?.isAlive === true || listed.some((peer) => peer.isAlive))
    return undefined
  if (bootstrapper === null && isStateReplyLost) {
    return {
      name: 'token-state-without-cluster',
      causeText: `${machine} cannot use the discovery token ${token}: the discovery service created the _state key, but its response was lost. The token now appears used, although no cluster was bootstrapped.`,
    }
  }
  if (listed.some((peer) => peer.wasMember || peer.owner === null)) {
    return {
      name: 'stale-token',
      causeText: `${machine} uses the stale token ${token}: its cluster no longer exists, and none of the registered peer addresses (${listed.map((peer) => peer.address).join(', ')}) belongs to a running member.`,
    }
  }
  const found =
    listed.length === 0
      ? 'no other peer address is registered any more'
      : `the only registered peers (${listed.map((peer) => peer.owner).join(', ')}) also failed to join`
  return {
    name: 'dead-cluster',
    causeText: `${machine} uses the discovery token of a dead cluster, ${token}: its _state key shows that a cluster was bootstrapped, but ${found}.`,
  }
}
