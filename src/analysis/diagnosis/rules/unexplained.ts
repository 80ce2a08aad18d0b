import type { DiagnosisRule, Finding } from '../rule.ts'
import type { Symptom } from '../symptom.ts'

/** Elides the middle of a long error: Go errors start with the operation and end with the cause. */
const elide = (text: string): string =>
  text.length <= 200 ? text : `${text.slice(0, 70)} … ${text.slice(-100)}`

const UNKNOWN_CAUSE_FIX =
  'etcdsim cannot identify the cause. Read the preceding log lines with "etcdsim journal".'

function describeWaiting(symptom: Extract<Symptom, { readonly kind: 'waiting' }>): Finding {
  const { machine, at, seq } = symptom
  const causeText = `etcd on ${machine} is running but has not joined a cluster yet.`
  const common = { name: 'unexplained', machine, at, seq, causeText, fixText: UNKNOWN_CAUSE_FIX }
  return { ...common, explains: [symptom], fixes: [] }
}

/** The fallback for symptoms that no rule explains. Quotes etcd's error instead of guessing. */
export const unexplained: DiagnosisRule = {
  names: ['unexplained'],
  detect: ({ starts, startupFailures }, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine, at, seq } = symptom
      if (symptom.kind === 'waiting') return [describeWaiting(symptom)]
      if (symptom.kind !== 'exited' && symptom.kind !== 'not-started') return []
      const errorMessage = elide(
        symptom.kind === 'exited' ? symptom.start.errorMessage : symptom.errorMessage,
      )
      const exitTimes = [
        ...starts.filter(({ exit }) => exit !== null && !exit.isExpected),
        ...startupFailures,
      ]
      const times = exitTimes.filter((candidate) => candidate.machine === machine).length
      const summary =
        times === 0 ? `etcd is not running on ${machine}` : `etcd on ${machine} exited unexpectedly`
      return [
        {
          name: 'unexplained',
          machine,
          at,
          seq,
          causeText: `${summary}${times > 1 ? ` ${times} times` : ''}.${errorMessage === '' ? '' : ` Last error: "${errorMessage}".`}`,
          fixText: UNKNOWN_CAUSE_FIX,
          explains: [symptom],
          fixes: [],
        },
      ]
    }),
}
