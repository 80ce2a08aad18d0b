import type { RunFacts } from '../facts/facts.ts'
import { advice } from '../fixes/fix.ts'
import { isOneOf } from '../one-of.ts'
import type { DiagnosisRule } from '../rule.ts'
import { cite, type Statement } from '../statement.ts'
import { isMemberSymptom, type Symptom } from '../symptom.ts'
import { elide } from '../text.ts'

const hasStrandedKeys = (symptom: Symptom): boolean =>
  symptom.kind === 'unhealthy' && symptom.problem.kind === 'stranded-keys'

/** Describes a symptom. Quotes etcd's error instead of guessing. */
function describeSymptom(facts: RunFacts, symptom: Symptom): Statement | undefined {
  const { machine } = symptom
  const say = cite(symptom)
  switch (symptom.kind) {
    case 'exited':
    case 'not-started': {
      const exits = facts.starts.filter(
        (start) => start.machine === machine && start.exit?.isExpected === false,
      )
      const { errorMessage } = symptom.kind === 'exited' ? (exits.at(-1) ?? symptom.start) : symptom
      const times =
        exits.length + facts.startupFailures.filter((one) => one.machine === machine).length
      const summary =
        times === 0 ? `etcd is not running on ${machine}` : `etcd on ${machine} exited unexpectedly`
      return say`${summary}${times > 1 ? ` ${times} times` : ''}.${errorMessage === '' ? '' : ` Last error: "${elide(errorMessage)}".`}`
    }
    case 'waiting':
      return say`etcd on ${machine} is running but ${symptom.start.clusterId === '' ? 'has not joined a cluster' : 'does not serve clients'} yet.`
    case 'violated': {
      const bugs = [...new Set([...facts.bugs, ...facts.injectedBugs])]
      const hint = bugs.length === 0 ? '' : ` The run has an injected bug: ${bugs.join(', ')}.`
      return say`The cause of the violation of ${symptom.invariant} is not known.${hint}`
    }
    default:
      if (hasStrandedKeys(symptom))
        return say`The disk of ${machine} has keys that the running cluster lacks.`
      return isMemberSymptom(symptom)
        ? say`The member on ${machine} does not work as part of its cluster, for an unknown reason.`
        : undefined
  }
}

function chooseAdvice(symptom: Symptom): string {
  if (symptom.kind === 'violated') return 'Read the events that lead to the violation.'
  return hasStrandedKeys(symptom)
    ? `Keep the data directory of ${symptom.machine}: it may have the only copies.`
    : 'Look for the cause in the preceding log lines, with "etcdsim inspect journal".'
}

/** The fallback for symptoms that no rule explains. */
export const unexplained: DiagnosisRule = (facts, symptoms) =>
  symptoms.flatMap((symptom) => {
    const cause = describeSymptom(facts, symptom)
    if (cause === undefined) return []
    return {
      name: 'unexplained',
      isUnexplained: true,
      isNormalDuringSetup: !isOneOf(symptom.kind, 'exited', 'not-started'),
      machine: symptom.machine,
      cause,
      fix: advice(chooseAdvice(symptom)),
      explains: [symptom],
    }
  })
