import type { TraceRecord } from '../../../../world/trace-record.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { newTokenAdvice } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/**
 * The discovery URL in a machine's user-data still has the `<token>` placeholder from the
 * documentation.
 */
export const tokenPlaceholder: DiagnosisRule = {
  names: ['token-placeholder'],
  detect: (facts, symptoms) =>
    oncePerMachine(facts.events.flatMap((record) => diagnose(facts, symptoms, record))),
}

/** The name of the user-data format, by warning code. */
const DOCUMENTS: ReadonlyMap<string, string> = new Map([
  ['CLOUD_CONFIG_TOKEN_PLACEHOLDER', 'cloud-config'],
  ['BUTANE_TOKEN_PLACEHOLDER', 'Butane config'],
])

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq, event }: TraceRecord,
): readonly Finding[] {
  if (event.kind !== 'config.warning' || machine === null) return []
  const document = DOCUMENTS.get(event.issueCode)
  if (document === undefined) return []
  return [
    {
      name: 'token-placeholder',
      machine,
      causeText: `The discovery URL on line ${event.line} of ${machine}'s ${document} has a placeholder instead of a token, so the discovery service returns 404.`,
      fix: newTokenAdvice(facts),
      ...fromEvidence(facts, [seq]),
      explains: bootSymptoms(symptoms, machine),
      isProven: true,
    },
  ]
}
