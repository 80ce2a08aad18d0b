import { formatNameList } from '../../base/text/name-list.ts'
import type { Fix, PlannedStep } from './fixes/fix.ts'
import type { Finding } from './rule.ts'
import type { Symptom } from './symptom.ts'

/** One or more merged findings. */
export interface Cause extends Finding {
  /** All machines involved, starting with `machine`. */
  readonly machines: readonly string[]
}

/** A cause and the symptoms attributed to it. */
export interface Explanation {
  readonly cause: Cause
  readonly effects: readonly Symptom[]
  /**
   * Other causes that explain all of these symptoms, most likely first. Used if this cause's fix
   * fails verification.
   */
  readonly alternatives: readonly Cause[]
}

/** Merges the findings of a rule that have the same fix: an error that several machines share is one problem. */
export function groupFindings(byRule: readonly (readonly Finding[])[]): readonly Cause[] {
  const machines = new Set(byRule.flat().map(({ machine }) => machine))
  const groups = new Map<string, Finding[]>()
  for (const [rule, findings] of byRule.entries()) {
    for (const finding of findings) {
      const params = JSON.stringify(finding.fixParams ?? [])
        .replace(/\d+(?:\.\d+){3}/g, '*')
        .replace(/[\w-]+/g, (word) => (machines.has(word) ? '*' : word))
      const key = `${rule} ${finding.name} ${params}`
      groups.set(key, [...(groups.get(key) ?? []), finding])
    }
  }
  return [...groups.values()].flatMap((all) =>
    all[0] === undefined ? [] : [mergeFindings(all[0], all)],
  )
}

function mergeFindings(first: Finding, all: readonly Finding[]): Cause {
  const machines = [
    ...new Set(all.flatMap(({ machine, otherMachines = [] }) => [machine, ...otherMachines])),
  ]
  const others = [...new Set(all.map(({ machine }) => machine))].slice(1)
  if (others.length === 0) return { ...first, machines }
  const count = others.length > 2 ? ` (${others.length} machines)` : ''
  return {
    ...first,
    machines,
    causeText: `${first.causeText} The same applies to ${formatNameList(others)}${count}.`,
    explains: [...new Set(all.flatMap(({ explains }) => explains))],
    evidence: all.flatMap(({ seq, evidence = [] }) => [seq, ...evidence]),
    fixes: combineFixes(all),
  }
}

/** Combines the first fix of each finding, so that they are applied together. */
function combineFixes(all: readonly Finding[]): readonly Fix[] {
  const firsts = all.flatMap(({ fixes }) => fixes.slice(0, 1))
  const changes = firsts.flatMap((fix) => (fix.kind === 'rebuild' ? fix.changes : []))
  const planned = firsts.flatMap((fix) => (fix.kind === 'now' ? fix.steps : []))
  const unique = [...new Map(planned.map((step) => [JSON.stringify(step), step])).values()]
  // All members stop before any starts, and one recovery serves them all at the end.
  const phaseOf = ({ kind }: PlannedStep): number =>
    Number(kind === 'recover') - Number(kind === 'stop')
  const steps = unique.toSorted((a, b) => phaseOf(a) - phaseOf(b))
  const replacesRequest = firsts.some((fix) => fix.kind === 'now' && fix.replacesRequest === true)
  return [
    ...(steps.length === 0 ? [] : [{ kind: 'now' as const, steps, replacesRequest }]),
    ...(changes.length === 0 ? [] : [{ kind: 'rebuild' as const, changes }]),
  ]
}

const findAlternatives = (
  causes: readonly Cause[],
  chosen: Cause,
  effects: readonly Symptom[],
): readonly Cause[] =>
  causes
    .filter((cause) => cause !== chosen && cause.fixes.length > 0)
    .filter(({ explains }) => effects.every((symptom) => explains.includes(symptom)))
    .sort((a, b) => Number(b.isProven ?? false) - Number(a.isProven ?? false) || a.at - b.at)

/**
 * Greedily picks the cause that explains the most remaining symptoms, until all are explained.
 *
 * Ties go to a proven cause (`isProven`), then to the earliest. Causes that explain no symptom are
 * dropped.
 */
export function chooseCauses(
  causes: readonly Cause[],
  symptoms: readonly Symptom[],
): readonly Explanation[] {
  const open = new Set(symptoms)
  const chosen: Omit<Explanation, 'alternatives'>[] = []
  for (let left = causes.length; left > 0 && open.size > 0; left -= 1) {
    const [best] = causes
      .map((cause) => ({ cause, effects: cause.explains.filter((symptom) => open.has(symptom)) }))
      .filter(({ effects }) => effects.length > 0)
      .sort(
        (a, b) =>
          b.effects.length - a.effects.length ||
          Number(b.cause.isProven ?? false) - Number(a.cause.isProven ?? false) ||
          a.cause.at - b.cause.at,
      )
    if (best === undefined) break
    chosen.push(best)
    for (const symptom of best.effects) open.delete(symptom)
  }
  return chosen
    .map(({ cause, effects }) => ({
      cause,
      effects,
      alternatives: findAlternatives(causes, cause, effects),
    }))
    .sort((a, b) => a.cause.at - b.cause.at || a.cause.seq - b.cause.seq)
}
