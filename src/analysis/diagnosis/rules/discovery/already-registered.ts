import {
  type FailedV2Discovery,
  findFailedV2Discoveries,
  isStaleV2Token,
} from '../../facts/discovery-v2.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { findMachineByUrl, mainClusterId, membersOf } from '../../facts/members.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { chooseRunbook } from '../../fixes/runbooks.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * A machine is in the discovery registry from an earlier start but has no WAL to restart from: it
 * was killed while waiting for peers, or lost its disk.
 */
export const alreadyRegistered: DiagnosisRule = {
  names: ['already-registered'],
  detect: (facts, symptoms) =>
    // A machine that the registry first rejected for another reason gets the diagnosis for that one.
    oncePerMachine(
      findFailedV2Discoveries(facts.events).filter(({ reason }) => REJECTIONS.includes(reason)),
    )
      .filter(isAlreadyRegistered)
      .map((attempt) => diagnose(facts, symptoms, attempt)),
}

const REJECTIONS: readonly FailedV2Discovery['reason'][] = [
  'previously-registered',
  'cluster-full',
  'duplicate-name',
]

const isAlreadyRegistered = (failure: FailedV2Discovery): boolean =>
  failure.reason === 'previously-registered' && !isStaleV2Token(failure)

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, initialMembers, evidence }: FailedV2Discovery,
): Finding {
  // The others may have bootstrapped with this machine's registration, although it never started.
  const isMember =
    initialMembers.includes(machine) ||
    membersOf(facts, mainClusterId(facts)).some(
      ({ url }) => findMachineByUrl(facts, url) === machine,
    )
  return {
    name: 'already-registered',
    machine,
    causeText: `${machine} already registered at the discovery URL during an earlier start, and has no WAL to restart from. Discovery rejects it as a duplicate on every start.`,
    fix: isMember ? chooseRunbook(facts, machine) : newTokenAdvice(facts),
    ...fromEvidence(facts, evidence),
    fixParams: [isMember],
    explains: bootSymptoms(symptoms, machine),
  }
}
