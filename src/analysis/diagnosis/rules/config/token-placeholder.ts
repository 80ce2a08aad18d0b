import type { Recorded } from '../../../../world/trace/event.ts'
import type { RunFacts } from '../../facts/facts.ts'
import { FRESH_TOKEN, rebuildWith, userDataChange } from '../../fixes/fix.ts'
import { type DiagnosisRule, type Finding, fromEvidence, oncePerMachine } from '../../rule.ts'
import { bootSymptoms, type Symptom } from '../../symptom.ts'

/** The discovery URL in a machine's user-data still holds the placeholder of the document. */
export const tokenPlaceholder: DiagnosisRule = {
  names: ['token-placeholder'],
  detect: (facts, symptoms) =>
    oncePerMachine(facts.events.flatMap((one) => diagnose(facts, symptoms, one))),
}

/** What the user-data are, by the code of the flaw. */
const DOCUMENTS: ReadonlyMap<string, string> = new Map([
  ['CLOUD_CONFIG_TOKEN_PLACEHOLDER', 'cloud-config'],
  ['BUTANE_TOKEN_PLACEHOLDER', 'Butane document'],
])

function diagnose(
  facts: RunFacts,
  symptoms: readonly Symptom[],
  { machine, seq, event }: Recorded,
): readonly Finding[] {
  if (event.kind !== 'config.warning' || machine === null) return []
  const document = DOCUMENTS.get(event.code)
  if (document === undefined) return []
  return [
    {
      name: 'token-placeholder',
      machine,
      sentence: `Line ${event.line} of ${machine}'s ${document} has no token, only the place for one: the discovery service knows nothing of it and answers 404.`,
      remedy:
        'Ask for a token ("curl https://discovery.etcd.io/new") and write it there, the same for every machine of the cluster.',
      ...fromEvidence(facts, [seq]),
      explains: bootSymptoms(symptoms, machine),
      isProven: true,
      fixes: [rebuildWith(userDataChange(machine, '<token>', FRESH_TOKEN))],
    },
  ]
}
