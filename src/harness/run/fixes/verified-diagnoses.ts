// Verifies the fixes that `analysis/diagnosis` proposes, by applying them to forks of the run.
//
// This file decides the order in which causes are fixed and builds the `VerifiedDiagnosis` results.
// `verify.ts` applies one `Fix`, then runs the health checks in `probe.ts` and the check for lost
// keys in `data-loss.ts`. `patch-scenario.ts` and `options.ts` apply configuration changes to a
// scenario and its user-data.

import {
  type Diagnosis,
  formatEffects,
  toDiagnosis,
} from '../../../analysis/diagnosis/diagnosis.ts'
import { causeKey, explainSymptoms, findIncidents } from '../../../analysis/diagnosis/engine.ts'
import { createFactsBuilder } from '../../../analysis/diagnosis/facts/builder.ts'
import { observeRecord, toRunFacts } from '../../../analysis/diagnosis/facts/collect.ts'
import { isOneOf } from '../../../analysis/diagnosis/one-of.ts'
import type { Cause, Explanation } from '../../../analysis/diagnosis/ranking.ts'
import type { Symptom } from '../../../analysis/diagnosis/symptom.ts'
import { uncapitalize } from '../../../analysis/diagnosis/text.ts'
import { seconds } from '../../../base/time.ts'
import { createDiagnosisContext } from '../diagnosis-context.ts'
import type { Simulation } from '../simulation.ts'
import { formatVerification, type Verification, verifyFixes } from './verify.ts'

/** A diagnosis with the result of applying its fix to a fork of the run. */
export interface VerifiedDiagnosis extends Diagnosis {
  /**
   * The result, such as "verified: writes work again after 5.0 s". Null if the fix was not
   * simulated.
   */
  readonly verification: string | null
}

/** Fixes are verified for at most this many causes. Further causes are reported unverified. */
const MAX_FIXES = 5
/** The leader rejects `member add` until all members have been connected for 5 s. */
const SETTLE_US = seconds(6)

/**
 * Diagnoses a run and verifies the fixes on forks. The simulation itself does not advance.
 *
 * The earliest fixable cause is fixed first, and the fork is diagnosed again. Symptoms that
 * disappear are effects of that cause; those that remain belong to another problem.
 */
export function diagnoseAndVerify(simulation: Simulation): readonly VerifiedDiagnosis[] {
  const incidents = findIncidents(
    [...simulation.trace.unrepeated()],
    createDiagnosisContext(simulation),
  )
  const active = incidents.filter(({ resolvedAt }) => resolvedAt === null)
  const resolved = incidents.filter(({ resolvedAt }) => resolvedAt !== null)
  const unresolved = active.filter(({ effects }) => effects.length > 0)
  const notes = active.filter(({ effects }) => effects.length === 0)
  return [
    ...verifySequentially(simulation, unresolved),
    ...[...resolved, ...notes].map((incident) => ({
      ...toDiagnosis(incident),
      verification: null,
    })),
  ]
}

function verifySequentially(
  simulation: Simulation,
  unresolved: readonly Explanation[],
): readonly VerifiedDiagnosis[] {
  const diagnoses: VerifiedDiagnosis[] = []
  let current = simulation
  let causes = unresolved
  for (let round = 0; round < MAX_FIXES && causes.length > 0; round += 1) {
    const attempted = verifyUntilFixed(current, causes)
    const { explanation, verification } = attempted.at(-1) ?? {}
    if (explanation === undefined || verification === undefined || !('fixed' in verification)) {
      return [
        ...diagnoses,
        ...attempted.map((each) => toVerifiedDiagnosis(each.explanation, each.verification)),
      ]
    }
    if (causes.length === 1) return [...diagnoses, toVerifiedDiagnosis(explanation, verification)]
    const { fixed } = verification
    fixed.runUntil(fixed.now + SETTLE_US)
    const left = explainNow(fixed).filter(
      ({ cause }) => causeKey(cause) !== causeKey(explanation.cause),
    )
    const present = symptomKeys(left)
    const others = causes.filter((other) => other !== explanation).flatMap((other) => other.effects)
    const gone = others.filter((symptom) => !present.has(symptomKey(symptom)))
    diagnoses.push(
      toVerifiedDiagnosis(
        { ...explanation, effects: [...explanation.effects, ...gone] },
        verification,
      ),
    )
    // A fix may cause new symptoms on the fork. Report only those that the original run had.
    const before = symptomKeys(causes)
    causes = left.filter(({ effects }) =>
      effects.some((affected) => before.has(symptomKey(affected))),
    )
    current = fixed
  }
  return [
    ...diagnoses,
    ...causes.map((explanation) => toVerifiedDiagnosis(explanation, { kind: 'unverified' })),
  ]
}

/** Identifies a symptom across forks. */
const symptomKey = ({ kind, machine }: Symptom): string => `${kind} ${machine}`

const symptomKeys = (causes: readonly Explanation[]): ReadonlySet<string> =>
  new Set(causes.flatMap(({ effects }) => effects.map(symptomKey)))

interface VerifiedCause {
  readonly explanation: Explanation
  readonly verification: Verification
}

/**
 * Verifies causes in order and stops at the first whose fix works on a fork. That cause is last in
 * the result.
 */
function verifyUntilFixed(
  simulation: Simulation,
  causes: readonly Explanation[],
): readonly VerifiedCause[] {
  const attempted: VerifiedCause[] = []
  for (const explanation of causes) {
    const verification = verifyFixes(simulation, explanation)
    const needsAlternative = verification.kind === 'fails' || verification.kind === 'loses-keys'
    const best = needsAlternative
      ? tryAlternatives(simulation, { explanation, verification })
      : { explanation, verification }
    attempted.push(best)
    if ('fixed' in best.verification) break
  }
  return attempted
}

/** The number of alternative causes to verify if the fix for the most likely cause fails. */
const MAX_ALTERNATIVES = 2

/**
 * Switches to the first alternative cause whose fix works.
 *
 * If the original fix works but loses keys, the original cause stays, and the alternative's fix is
 * recommended first.
 */
function tryAlternatives(simulation: Simulation, attempted: VerifiedCause): VerifiedCause {
  const { cause: own, effects, alternatives } = attempted.explanation
  for (const alternative of alternatives.slice(0, MAX_ALTERNATIVES)) {
    const verification = verifyFixes(simulation, { cause: alternative, effects })
    if (!isOneOf(verification.kind, 'works', 'works-from-the-start')) continue
    const later = uncapitalize(own.fixText)
    const fixText = `${alternative.fixText} For a permanent fix, back up the keys first, then ${later}`
    const cause =
      attempted.verification.kind === 'loses-keys'
        ? { ...own, fixText, mentionsBackup: true }
        : alternative
    return { explanation: { cause, effects, alternatives: [] }, verification }
  }
  return attempted
}

function explainNow(simulation: Simulation): readonly Explanation[] {
  const events = [...simulation.trace.unrepeated()]
  const context = createDiagnosisContext(simulation)
  const builder = createFactsBuilder(context.etcdVersion)
  for (const event of events) observeRecord(builder, event)
  return explainSymptoms(toRunFacts(builder, context, events))
}

function toVerifiedDiagnosis(
  { cause, effects }: Explanation,
  verification: Verification,
): VerifiedDiagnosis {
  const reported = toDiagnosis({ cause, effects, resolvedAt: null })
  return {
    ...reported,
    fix: withFixWarning(cause, verification),
    effects: formatEffects(effects, cause.at),
    verification: formatVerification(verification, effects),
  }
}

/** Prefixes the fix with a warning if it failed verification or loses keys. */
function withFixWarning(
  { fixText, mentionsBackup = false }: Cause,
  { kind }: Verification,
): string {
  if (kind === 'fails') return `Not sufficient on its own: ${fixText}`

  return kind === 'loses-keys' && !mentionsBackup
    ? `Back up the keys first, because this fix discards them. ${fixText}`
    : fixText
}
