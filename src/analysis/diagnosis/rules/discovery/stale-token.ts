import { type RefusedAttempt, refusedAttempts } from '../../facts/discovery-04.ts'
import { isOfGoneCluster, type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { rebuildWith, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine was given the token of a cluster that is gone.
 *
 * etcd cannot tell this from a partition, so it only refuses. We can: no address that it read back
 * belongs to a living member, and the founder does not live either.
 */
export const staleToken: DiagnosisRule = {
  names: ['stale-token'],
  detect: (facts, symptoms) =>
    oncePerMachine([
      ...oncePerMachine(refusedAttempts(facts.events).filter(isStale)).map((one) =>
        diagnose(facts, symptoms, one),
      ),
      ...oncePerMachine(v2Refusals(facts.events).filter(isOfGoneCluster)).map((one) =>
        diagnoseV2(facts, symptoms, one),
      ),
    ]),
}

function isStale(attempt: RefusedAttempt): boolean {
  const { reason, listed, founder } = attempt
  if (reason !== 'no-peer-answers' || listed.length === 0) return false
  if (founder?.isAlive === true || listed.some((peer) => peer.isAlive)) return false
  // Addresses of refused machines only are what a dead cluster leaves behind.
  return listed.some((peer) => peer.wasMember || peer.owner === null)
}

const REMEDY =
  'Ask for a new token ("curl https://discovery.etcd.io/new") and give it to every machine of the new cluster.'

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, listed, evidence }: RefusedAttempt,
): Finding {
  const addresses = listed.map((peer) => peer.address).join(', ')
  return {
    name: 'stale-token',
    machine,
    sentence: `${machine} was given the stale token ${token}: the cluster it belongs to is gone, and none of the addresses listed there (${addresses}) is a living member's.`,
    remedy: REMEDY,
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith(...withToken(facts, [machine]))],
  }
}

function diagnoseV2(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, evidence }: V2Refusal,
): Finding {
  return {
    name: 'stale-token',
    machine,
    sentence: `${machine} was given the stale token ${token}: it has made its cluster, and none of those members runs any more.`,
    remedy: REMEDY,
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith(...withToken(facts, [machine]))],
  }
}
