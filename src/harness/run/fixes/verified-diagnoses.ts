import {
  type Diagnosis,
  formatEffects,
  toDiagnosis,
} from '../../../analysis/diagnosis/diagnosis.ts'
import { explain, findIncidents, keyOf } from '../../../analysis/diagnosis/engine.ts'
import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observe, toRunFacts } from '../../../analysis/diagnosis/facts/collect.ts'
import { isOneOf } from '../../../analysis/diagnosis/one-of.ts'
import type { Cause, Explained } from '../../../analysis/diagnosis/ranking.ts'
import type { Symptom } from '../../../analysis/diagnosis/symptom.ts'
import { uncapitalize } from '../../../analysis/diagnosis/text.ts'
import { seconds } from '../../../base/time.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'
import { formatVerification, type Verification, verifyFixes } from './verify.ts'

/** A diagnosis, and what came of trying its cure. */
export interface VerifiedDiagnosis extends Diagnosis {
  /** In a few words: "tried: writes work again after 5.0 s"; null when it was not tried. */
  readonly tried: string | null
}

/** So many causes are mended in a row; further ones are told without. */
const MAX_FIXES = 5
/** A leader takes no further member until all have been connected for five seconds. */
const SETTLING_US = seconds(6)

/**
 * What went wrong in a run up to now, with cures that were tried on copies of it; the run itself does not go on.
 *
 * The earliest cause that can be mended is mended first, and what is left is explained again: what went away with
 * a cause had followed from it, what stays is another trouble.
 */
export function verifiedDiagnoses(simulation: Simulation): readonly VerifiedDiagnosis[] {
  const episodes = findIncidents(
    [...simulation.trace.unrepeated()],
    createDiagnosisContext(simulation),
  )
  const isOver = ({ until }: { readonly until: number | null }): boolean => until !== null
  const unresolved = episodes.filter((one) => !isOver(one) && one.follows.length > 0)
  const aside = episodes.filter((one) => isOver(one) || one.follows.length === 0)
  // What still hurts is what somebody asks for.
  return [
    ...fixInTurn(simulation, unresolved),
    ...aside.filter(isOver).map((one) => ({ ...toDiagnosis(one), tried: null })),
    ...aside.filter((one) => !isOver(one)).map((one) => ({ ...toDiagnosis(one), tried: null })),
  ]
}

function fixInTurn(simulation: Simulation, unresolved: readonly Explained[]): readonly VerifiedDiagnosis[] {
  const diagnoses: VerifiedDiagnosis[] = []
  let current = simulation
  let causes = unresolved
  for (let round = 0; round < MAX_FIXES && causes.length > 0; round += 1) {
    const tried = firstThatWorks(current, causes)
    const { one, verification } = tried.at(-1) ?? {}
    if (one === undefined || verification === undefined || !('fixed' in verification)) {
      return [
        ...diagnoses,
        ...tried.map((each) => toVerifiedDiagnosis(each.one, each.verification)),
      ]
    }
    if (causes.length === 1) return [...diagnoses, toVerifiedDiagnosis(one, verification)]
    const { fixed } = verification
    fixed.runUntil(fixed.now + SETTLING_US)
    const left = explainNow(fixed).filter(({ cause }) => keyOf(cause) !== keyOf(one.cause))
    const present = symptomKeys(left)
    const others = causes.filter((other) => other !== one).flatMap((other) => other.follows)
    const gone = others.filter((symptom) => !present.has(symptomKey(symptom)))
    diagnoses.push(
      toVerifiedDiagnosis({ ...one, follows: [...one.follows, ...gone] }, verification),
    )
    // A trial may bring troubles of its own: only what hurt before is told.
    const before = symptomKeys(causes)
    causes = left.filter(({ follows }) =>
      follows.some((affected) => before.has(symptomKey(affected))),
    )
    current = fixed
  }
  return [...diagnoses, ...causes.map((one) => toVerifiedDiagnosis(one, { kind: 'untried' }))]
}

/** By this a symptom is known again on a copy. */
const symptomKey = ({ kind, machine }: Symptom): string => `${kind} ${machine}`

const symptomKeys = (causes: readonly Explained[]): ReadonlySet<string> =>
  new Set(causes.flatMap(({ follows }) => follows.map(symptomKey)))

interface VerifiedCause {
  readonly one: Explained
  readonly verification: Verification
}

/** Tries causes in turn up to the first whose cure works: that one comes last. */
function firstThatWorks(
  simulation: Simulation,
  causes: readonly Explained[],
): readonly VerifiedCause[] {
  const tried: VerifiedCause[] = []
  for (const one of causes) {
    const verification = verifyFixes(simulation, one)
    const isPoor = verification.kind === 'fails' || verification.kind === 'loses-keys'
    const best = isPoor ? orAlternative(simulation, { one, verification }) : { one, verification }
    tried.push(best)
    if ('fixed' in best.verification) break
  }
  return tried
}

/** So many other causes are tried where the cure of the likeliest fails. */
const MAX_ALTERNATIVES = 2

/**
 * The first of the other causes whose cure works: then that one it was. Where the cure of the likeliest works, too, and
 * costs keys, it stays the cause, and what keeps them is told first.
 */
function orAlternative(simulation: Simulation, tried: VerifiedCause): VerifiedCause {
  const { cause: own, follows, alternatives } = tried.one
  for (const alternative of alternatives.slice(0, MAX_ALTERNATIVES)) {
    const verification = verifyFixes(simulation, { cause: alternative, follows })
    if (!isOneOf(verification.kind, 'works', 'works-from-the-start')) continue
    const later = uncapitalize(own.remedy)
    const remedy = `${alternative.remedy} For good, once the keys are saved: ${later}`
    const cause =
      tried.verification.kind === 'loses-keys'
        ? { ...own, remedy, mentionsBackup: true }
        : alternative
    return { one: { cause, follows, alternatives: [] }, verification }
  }
  return tried
}

function explainNow(simulation: Simulation): readonly Explained[] {
  const events = [...simulation.trace.unrepeated()]
  const context = createDiagnosisContext(simulation)
  const builder = createFactsBuilder(context.edition)
  for (const event of events) observe(builder, event)
  return explain(toRunFacts(builder, context, events))
}

function toVerifiedDiagnosis({ cause, follows }: Explained, verification: Verification): VerifiedDiagnosis {
  const reported = toDiagnosis({ cause, follows, until: null })
  return {
    ...reported,
    remedy: warned(cause, verification),
    follows: formatEffects(follows, cause.at),
    tried: formatVerification(verification, follows),
  }
}

/** What does not help is not called a cure, and what costs keys is not called one without a word of warning. */
function warned({ remedy, mentionsBackup = false }: Cause, { kind }: Verification): string {
  if (kind === 'fails') return `Not enough by itself: ${remedy}`

  return kind === 'loses-keys' && !mentionsBackup
    ? `Save the keys first, as this begins without them. ${remedy}`
    : remedy
}
