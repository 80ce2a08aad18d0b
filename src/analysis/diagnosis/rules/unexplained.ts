import type { DiagnosisRule, Finding } from '../rule.ts'
import type { Symptom } from '../symptom.ts'

/** The beginning says what was done, and the end what came of it. */
const shortened = (text: string): string =>
  text.length <= 200 ? text : `${text.slice(0, 70)} … ${text.slice(-100)}`

const UNKNOWN_REMEDY =
  'etcdsim knows no cause for it: read the lines before with "etcdsim journal".'

function silent(symptom: Extract<Symptom, { readonly kind: 'waits' }>): Finding {
  const { machine, at, seq } = symptom
  const sentence = `The etcd of ${machine} runs, and has found no cluster yet.`
  const common = { name: 'unexplained', machine, at, seq, sentence, remedy: UNKNOWN_REMEDY }
  return { ...common, explains: [symptom], fixes: [] }
}

/** Nobody knows why: the last words of the program, and no guess. */
export const unexplained: DiagnosisRule = {
  names: ['unexplained'],
  detect: ({ starts, startupFailures }, symptoms) =>
    symptoms.flatMap((symptom): readonly Finding[] => {
      const { machine, at, seq } = symptom
      if (symptom.kind === 'waits') return [silent(symptom)]
      if (symptom.kind !== 'ended' && symptom.kind !== 'not-started') return []
      const words = shortened(symptom.kind === 'ended' ? symptom.start.words : symptom.words)
      const ends = [...starts.filter(({ end }) => end !== null && !end.violationExpected), ...startupFailures]
      const times = ends.filter((one) => one.machine === machine).length
      const what =
        times === 0 ? `No etcd runs on ${machine}` : `The etcd of ${machine} ended by itself`
      return [
        {
          name: 'unexplained',
          machine,
          at,
          seq,
          sentence: `${what}${times > 1 ? ` ${times} times` : ''}.${words === '' ? '' : ` Its last words: "${words}".`}`,
          remedy: UNKNOWN_REMEDY,
          explains: [symptom],
          fixes: [],
        },
      ]
    }),
}
