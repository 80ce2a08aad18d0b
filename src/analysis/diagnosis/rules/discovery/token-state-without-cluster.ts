import { type RefusedAttempt, refusedAttempts } from '../../facts/discovery-04.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { rebuildWith, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * The token says that a cluster was founded, but nobody founded it: the service carried out the
 * founder's creation of `_state`, and the founder never heard of it.
 */
export const burntToken: DiagnosisRule = {
  names: ['token-state-without-cluster'],
  detect: (facts, symptoms) =>
    oncePerMachine(refusedAttempts(facts.events).filter(isBurnt)).map((one) =>
      diagnose(facts, symptoms, one),
    ),
}

function isBurnt({ reason, listed, founder, isStateReplyLost }: RefusedAttempt): boolean {
  if (founder !== null || !isStateReplyLost || listed.some((peer) => peer.isAlive)) return false
  return reason === 'no-peer-listed' || reason === 'no-peer-answers'
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, evidence }: RefusedAttempt,
): Finding {
  return {
    name: 'token-state-without-cluster',
    machine,
    sentence: `${machine} was given the burnt token ${token}: an answer of the discovery service was lost, so the token counts as used although no cluster was founded.`,
    remedy:
      'Discard the token: ask for a new one ("curl https://discovery.etcd.io/new") and boot every machine with it.',
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith(...withToken(facts, etcdMachines(facts)))],
  }
}
