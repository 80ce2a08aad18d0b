import { assert } from '../../base/assert.ts'
import type { Fact, RunFacts } from './facts/facts.ts'
import type { Fix } from './fixes/fix.ts'
import type { DiagnosisName } from './names.ts'
import type { Symptom } from './symptom.ts'

/** One kind of problem: its names, how to detect it and how to fix it. */
export interface DiagnosisRule {
  /** Every name that the rule's findings can have. Scenario files refer to diagnoses by these names. */
  readonly names: readonly DiagnosisName[]
  /** Whether the rule can return notes (`Finding.isNote`). Other rules do not run when there are no symptoms. */
  readonly hasNotes?: boolean
  /**
   * Whether the rule interprets the error with which etcd rejected its configuration. If such a
   * rule proves the cause of an exit, unproven findings may not claim to explain that exit.
   */
  readonly readsStartupErrors?: boolean
  /** Returns the possible causes. The engine reports only those that best explain the symptoms. */
  readonly detect: (facts: RunFacts, symptoms: readonly Symptom[]) => readonly Finding[]
}

/** A possible cause. `at` and `seq` identify the event with which it began. */
export interface Finding extends Fact {
  readonly name: string
  /** The machine on which to fix the problem. */
  readonly machine: string
  /** Other machines involved. */
  readonly otherMachines?: readonly string[]
  /** The cause, for the user. No logic may read it. */
  readonly causeText: string
  readonly fix: Fix
  /**
   * The JSON values that the text of `fix` depends on. A rule's findings are merged if they have the same
   * name and the same values, apart from machine names and IP addresses.
   */
  readonly fixParams?: readonly unknown[]

  /** Identifies a cluster-wide problem, which stays the same problem when it shows on another machine. */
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
   * explains one of its symptoms, that symptom is removed from this finding.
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
  /** Sequence numbers of additional events that show the cause. */
  readonly evidence?: readonly number[]
}

/** Returns the time and sequence number of the first evidence event, for use in a `Finding`. */
export function fromEvidence(
  { events }: RunFacts,
  evidence: readonly number[],
): Pick<Finding, 'at' | 'seq' | 'evidence'> {
  const [seq = 0] = evidence
  return { at: events.find((record) => record.seq === seq)?.t ?? 0, seq, evidence }
}

/** Keeps the first item of each machine: a unit that restarts forever fails in the same way each time. */
export function oncePerMachine<T extends { readonly machine: string }>(
  items: readonly T[],
): readonly T[] {
  const seen = new Set<string>()
  return items.filter(({ machine }) => {
    if (seen.has(machine)) return false
    seen.add(machine)
    return true
  })
}

/** Runs a rule, and asserts that it declares the name of each of its findings. */
export function runRule(
  rule: DiagnosisRule,
  facts: RunFacts,
  symptoms: readonly Symptom[],
): readonly Finding[] {
  const findings = rule.detect(facts, symptoms)
  for (const { name } of findings)
    assert(
      rule.names.some((listed) => listed === name),
      `the rule must list "${name}" in its names`,
    )
  return findings
}
