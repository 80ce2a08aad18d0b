import { formatNameList } from '../../base/text/name-list.ts'
import type { Fix } from './fixes/fix.ts'
import type { Finding } from './rule.ts'
import type { Symptom } from './symptom.ts'

/** A finding that may be about several machines. */
export interface Cause extends Finding {
  /** All that it is about, `machine` first. */
  readonly machines: readonly string[]
}

/** A cause, and what it alone explains. */
export interface Explained {
  readonly cause: Cause
  readonly follows: readonly Symptom[]
  /** Other causes that would explain all of it, the likeliest first; for when the cure of this one fails. */
  readonly alternatives: readonly Cause[]
}

/** Merges the findings of a rule that have the same fix: an error that several machines share is one problem. */
export function groupFindings(byRule: readonly (readonly Finding[])[]): readonly Cause[] {
  const machines = new Set(byRule.flat().map(({ machine }) => machine))
  const groups = new Map<string, Finding[]>()
  for (const [rule, findings] of byRule.entries()) {
    for (const finding of findings) {
      const params = JSON.stringify(finding.remedyParams ?? [])
        .replace(/\d+(?:\.\d+){3}/g, '*')
        .replace(/[\w-]+/g, (word) => (machines.has(word) ? '*' : word))
      const key = `${rule} ${finding.name} ${params}`
      groups.set(key, [...(groups.get(key) ?? []), finding])
    }
  }
  return [...groups.values()].flatMap((all) => (all[0] === undefined ? [] : [joined(all[0], all)]))
}

function joined(first: Finding, all: readonly Finding[]): Cause {
  const machines = [...new Set(all.flatMap(({ machine, also = [] }) => [machine, ...also]))]
  const others = [...new Set(all.map(({ machine }) => machine))].slice(1)
  if (others.length === 0) return { ...first, machines }
  const count = others.length > 2 ? ` (${others.length} machines)` : ''
  return {
    ...first,
    machines,
    sentence: `${first.sentence} The same goes for ${formatNameList(others)}${count}.`,
    explains: [...new Set(all.flatMap(({ explains }) => explains))],
    evidence: all.flatMap(({ seq, evidence = [] }) => [seq, ...evidence]),
    fixes: combineFixes(all),
  }
}

/** The first cures of all, done together. */
function combineFixes(all: readonly Finding[]): readonly Fix[] {
  const firsts = all.flatMap(({ fixes }) => fixes.slice(0, 1))
  const changes = firsts.flatMap((fix) => (fix.kind === 'rebuild' ? fix.changes : []))
  const moves = firsts.flatMap((fix) => (fix.kind === 'now' ? fix.moves : []))
  return [
    ...(moves.length === 0 ? [] : [{ kind: 'now' as const, moves }]),
    ...(changes.length === 0 ? [] : [{ kind: 'rebuild' as const, changes }]),
  ]
}

const alternativesTo = (
  causes: readonly Cause[],
  chosen: Cause,
  follows: readonly Symptom[],
): readonly Cause[] =>
  causes
    .filter((cause) => cause !== chosen && cause.fixes.length > 0)
    .filter(({ explains }) => follows.every((one) => explains.includes(one)))
    .sort((a, b) => Number(b.isProven ?? false) - Number(a.isProven ?? false) || a.at - b.at)

/**
 * Takes the cause that explains most, of equals the one that the failure itself names, of equals the earliest;
 * then the next one for what is left. What explains nothing that hurts is harmless, and is not told.
 */
export function chooseCauses(
  causes: readonly Cause[],
  symptoms: readonly Symptom[],
): readonly Explained[] {
  const open = new Set(symptoms)
  const chosen: Omit<Explained, 'alternatives'>[] = []
  for (let left = causes.length; left > 0 && open.size > 0; left -= 1) {
    const [best] = causes
      .map((cause) => ({ cause, follows: cause.explains.filter((one) => open.has(one)) }))
      .filter(({ follows }) => follows.length > 0)
      .sort(
        (a, b) =>
          b.follows.length - a.follows.length ||
          Number(b.cause.isProven ?? false) - Number(a.cause.isProven ?? false) ||
          a.cause.at - b.cause.at,
      )
    if (best === undefined) break
    chosen.push(best)
    for (const one of best.follows) open.delete(one)
  }
  return chosen
    .map(({ cause, follows }) => ({
      cause,
      follows,
      alternatives: alternativesTo(causes, cause, follows),
    }))
    .sort((a, b) => a.cause.at - b.cause.at || a.cause.seq - b.cause.seq)
}
