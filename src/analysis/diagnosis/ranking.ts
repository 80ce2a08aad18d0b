import { formatNameList } from '../../base/text/name-list.ts'
import type { Fact } from './facts/facts.ts'
import type { Finding } from './rule.ts'
import { cite } from './statement.ts'
import type { Symptom } from './symptom.ts'

/** One or more merged findings. `at` and `seq` identify the event with which the problem began. */
export interface Cause extends Finding, Fact {
  /** All machines involved, starting with `machine`. */
  readonly machines: readonly string[]
}

/** A cause and the symptoms attributed to it. */
export interface Explanation {
  readonly cause: Cause
  readonly effects: readonly Symptom[]
}

/**
 * Removes a symptom from each general finding (`isGeneral`) if a specific, proven finding also
 * explains that symptom.
 */
export function preferSpecific(
  byRule: readonly (readonly Finding[])[],
): readonly (readonly Finding[])[] {
  const taken = new Set(
    byRule
      .flat()
      .flatMap(({ isProven, isGeneral, explains }) => (isProven && !isGeneral ? explains : [])),
  )
  return byRule.map((findings) =>
    findings.map((finding) =>
      finding.isGeneral === true
        ? { ...finding, explains: finding.explains.filter((symptom) => !taken.has(symptom)) }
        : finding,
    ),
  )
}

/** Merges the findings of a rule that say the same: an error that several machines share is one problem. */
export function groupFindings(byRule: readonly (readonly Finding[])[]): readonly Cause[] {
  const machines = new Set(byRule.flat().map(({ machine }) => machine))
  const generalize = (content: unknown) =>
    JSON.stringify(content)
      .replace(/\d+(?:\.\d+){3}|\b[\da-f]{12,}\b/g, '*')
      .replace(/[\w-]+/g, (word) => (machines.has(word) ? '*' : word))
  const groups = new Map<string, Finding[]>()
  for (const [rule, findings] of byRule.entries()) {
    for (const finding of findings) {
      const params = generalize(finding.problemKey ?? finding.cause.parts)
      const key = `${rule} ${finding.name} ${params}`
      groups.set(key, [...(groups.get(key) ?? []), finding])
    }
  }
  return [...groups.values()].flatMap((all) => {
    const isSameStatement = new Set(all.map(({ cause }) => generalize(cause.parts))).size === 1
    return all[0] === undefined ? [] : [mergeFindings(all[0], all, isSameStatement)]
  })
}

/** @param isSameStatement False if the findings share only their `problemKey`, so that the details differ. */
function mergeFindings(first: Finding, all: readonly Finding[], isSameStatement: boolean): Cause {
  const machines = [
    ...new Set(all.flatMap(({ machine, otherMachines = [] }) => [machine, ...otherMachines])),
  ]
  const others = [...new Set(all.map(({ machine }) => machine))].slice(1)
  const [origin] = first.cause.evidence
  const merged = { ...first, at: origin.at, seq: origin.seq, machines }
  if (others.length === 0) return merged
  const count = others.length > 2 ? ` (${others.length} machines)` : ''
  const isSimultaneous = all.every(({ cause }) => cause.times.join() === first.cause.times.join())
  const when = isSimultaneous ? '' : others.length === 1 ? ', at another time' : ', at other times'
  const names = `${formatNameList(others)}${count}`
  // A statement about a pair of machines does not apply to its second machine.
  const namesOther = first.cause.text.split(/[^\w-]+/).some((word) => others.includes(word))
  const remark =
    isSameStatement && !namesOther
      ? `The same applies to ${names}${when}.`
      : `This problem also affects ${names}.`
  const evidence = all.flatMap(({ cause }) => cause.evidence)
  return {
    ...merged,
    cause: cite(origin, ...evidence)`${first.cause} ${remark}`,
    explains: [...new Set(all.flatMap(({ explains }) => explains))],
  }
}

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
  const chosen: Explanation[] = []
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
  return chosen.sort((a, b) => a.cause.at - b.cause.at || a.cause.seq - b.cause.seq)
}
