import { isOfGoneCluster, type V2Refusal, v2Refusals } from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { etcdMachines } from '../../facts/members.ts'
import { rebuildWith, withToken } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine stands on its token's list from an earlier start, and has no log that says of which
 * cluster it is: it was killed while it waited, or has lost its disk.
 */
export const registeredBefore: DiagnosisRule = {
  names: ['registered-before'],
  detect: (facts, symptoms) =>
    // A machine that was first rejected for another reason gets the diagnosis for that one.
    oncePerMachine(v2Refusals(facts.events))
      .filter(isBefore)
      .map((one) => diagnose(facts, symptoms, one)),
}

const isBefore = (refusal: V2Refusal): boolean =>
  refusal.reason === 'previously-registered' && !isOfGoneCluster(refusal)

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, founders, evidence }: V2Refusal,
): Finding {
  const isMember = founders.includes(machine)
  return {
    name: 'registered-before',
    machine,
    sentence: `The address of ${machine} stands under its token from an earlier start, and its disk holds no log to go back to: it is refused at every start.`,
    remedy: isMember
      ? `Take ${machine} off the list of members, add it again by the members API, and start it without the token, with --initial-cluster-state=existing.`
      : 'Ask for a new token and boot every machine of the cluster with it.',
    ...fromEvidence(facts, evidence),
    remedyParams: [isMember],
    explains: bootSymptoms(symptoms, machine),
    fixes: [rebuildWith(...withToken(facts, etcdMachines(facts)))],
  }
}
