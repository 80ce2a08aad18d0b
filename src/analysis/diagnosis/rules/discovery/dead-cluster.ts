import { type RefusedAttempt, refusedAttempts } from '../../facts/discovery-04.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { rebuildWith, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine was given a token whose cluster left nothing but the note that it was founded: every
 * address has expired, or the only ones listed are those of machines that were refused before.
 */
export const deadCluster: DiagnosisRule = {
  names: ['dead-cluster'],
  detect: (facts, symptoms) =>
    oncePerMachine(refusedAttempts(facts.events).filter(isDead)).map((one) =>
      diagnose(facts, symptoms, one),
    ),
}

function isDead({ reason, listed, founder, isStateReplyLost }: RefusedAttempt): boolean {
  if (founder?.isAlive === true || (founder === null && isStateReplyLost)) return false
  if (reason === 'no-peer-listed') return true
  return reason === 'no-peer-answers' && listed.length > 0 && listed.every(isRefusedMachine)
}

function isRefusedMachine(peer: RefusedAttempt['listed'][number]): boolean {
  return peer.owner !== null && !peer.wasMember && !peer.isAlive
}

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, token, listed, evidence }: RefusedAttempt,
): Finding {
  const found =
    listed.length === 0
      ? 'nobody else is listed there any more'
      : `only machines that were refused themselves are listed there (${listed.map((peer) => peer.owner).join(', ')})`
  return {
    name: 'dead-cluster',
    machine,
    sentence: `${machine} was given the token ${token} of a dead cluster: it was founded once, but ${found}.`,
    remedy:
      'Discard the token for good: ask for a new one ("curl https://discovery.etcd.io/new") and give it to every machine.',
    ...fromEvidence(facts, evidence),
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith(...withToken(facts, [machine]))],
  }
}
