import { assert } from '../../base/assert.ts'
import type { RunFacts } from './facts/facts.ts'
import type { Fix } from './fixes/fix.ts'
import type { DiagnosisName } from './names.ts'
import { isOneOf } from './one-of.ts'
import type { Statement } from './statement.ts'
import {
  isMemberSymptom,
  type Symptom,
  type SymptomOf,
  symptomsOfKind,
  symptomsOn,
} from './symptom.ts'

/** Returns the possible causes of one kind. The engine reports only those that best explain the symptoms. */
export type DiagnosisRule = (facts: RunFacts, symptoms: readonly Symptom[]) => readonly Finding[]

/** A possible cause. */
export interface Finding {
  readonly name: DiagnosisName
  /** The machine on which to fix the problem. */
  readonly machine: string
  /** Other machines involved. */
  readonly otherMachines?: readonly string[]
  /** The cause, with the events that show it. A rule that has no event to cite returns nothing. */
  readonly cause: Statement
  readonly fix: Fix
  /**
   * Identifies a cluster-wide problem, which stays the same problem when it shows on another
   * machine. Without it, findings are the same problem if they have the same statement, apart from
   * machine names, addresses, IDs and times.
   */
  readonly problemKey?: string
  /** The symptoms that this cause would explain. */
  readonly explains: readonly Symptom[]
  /**
   * Whether the error message or configuration points directly at this cause. Such a finding
   * outranks an earlier one.
   */
  readonly isProven?: boolean
  /**
   * Whether the finding says little more than the error message. If a more specific, proven finding
   * explains one of its symptoms, that symptom is removed from this finding. A general note gives
   * way to any other note.
   */
  readonly isGeneral?: boolean
  /** Whether the finding only states a symptom whose cause is not known. */
  readonly isUnexplained?: boolean
  /**
   * Whether the cause is an injected fault. Such a problem lasts until the fault is healed, even
   * while it has no symptoms.
   */
  readonly isInjectedFault?: boolean
  /**
   * Whether this condition is normal while members are starting or being added, and so is a problem
   * only if it persists.
   */
  readonly isNormalDuringSetup?: boolean
  /** Whether to report the finding even if it explains no symptom. */
  readonly isNote?: boolean
}

/** A finding whose machine and effects may be left to `perSymptom`. */
export type Description = Omit<Finding, 'machine' | 'explains'> & Partial<Finding>

/**
 * Builds a rule that examines each symptom of some kinds. By default, a finding is about the
 * symptom's machine and explains that symptom, or all symptoms there if etcd has exited.
 */
export const perSymptom =
  <K extends Symptom['kind']>(
    kinds: readonly K[],
    describe: (
      symptom: SymptomOf<K>,
      facts: RunFacts,
      symptoms: readonly Symptom[],
    ) => Description | undefined,
  ): DiagnosisRule =>
  (facts, symptoms) =>
    symptomsOfKind(symptoms, ...kinds).flatMap((symptom) => {
      const described = describe(symptom, facts, symptoms)
      const { machine, kind }: Symptom = symptom
      const explains = kind === 'exited' ? symptomsOn(symptoms, machine) : [symptom]
      return described === undefined ? [] : { machine, explains, ...described }
    })

/** Combines rules into one. */
export const detectAll =
  (...rules: readonly DiagnosisRule[]): DiagnosisRule =>
  (facts, symptoms) =>
    rules.flatMap((rule) => rule(facts, symptoms))

/** Runs a rule. Asserts that it cites only past events. */
export function runRule(
  rule: DiagnosisRule,
  facts: RunFacts,
  symptoms: readonly Symptom[],
): readonly Finding[] {
  return rule(facts, symptoms).map((finding) => {
    const { name, cause, explains } = finding
    assert(
      cause.evidence.every(({ at }) => at <= facts.now),
      `"${name}" must cite only past events`,
    )
    // A lasting symptom can outlive one cause and gain another, but an event cannot precede its cause.
    const canFollow = (symptom: Symptom) => isLasting(symptom) || symptom.at >= cause.evidence[0].at
    return { ...finding, explains: explains.filter(canFollow) }
  })
}

const isLasting = (symptom: Symptom): boolean =>
  isMemberSymptom(symptom) || isOneOf(symptom.kind, 'slow', 'frequent-elections')
