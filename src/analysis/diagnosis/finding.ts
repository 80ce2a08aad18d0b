import { sayNames } from '../../base/text/name-list.ts'
import type { Fact, RunFacts } from './facts/facts.ts'
import type { Fix } from './fixes/fix.ts'
import type { Symptom } from './symptom.ts'

/** One possible cause, with all that it would explain. */
export interface Finding extends Fact {
  readonly name: string
  /** Where it is put right. */
  readonly machine: string
  /** Further machines that the sentence is about. */
  readonly also?: readonly string[]
  /** What is the matter, one sentence. */
  readonly sentence: string
  /** What to do, one imperative sentence. */
  readonly remedy: string
  readonly explains: readonly Symptom[]
  /** Whether the failure itself names it: that counts for more than an earlier time. */
  readonly isProven?: boolean
  /** Worth a word although nobody is hurt. */
  readonly isNote?: boolean
  /** Numbers of further events that show it. */
  readonly evidence?: readonly number[]
  /** Likeliest first; empty when nothing can be tried. */
  readonly fixes: readonly Fix[]
}

/** One known kind of trouble: what it may be that hurts. */
export type Suspect = (facts: RunFacts, symptoms: readonly Symptom[]) => readonly Finding[]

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

/**
 * Puts findings of one name and one remedy into one: a mistake that several machines share is one trouble, and
 * one cure is for all of them.
 */
export function groupFindings(findings: readonly Finding[]): readonly Cause[] {
  const groups = new Map<string, Finding[]>()
  const machines = new Set(findings.map(({ machine }) => machine))
  for (const finding of findings) {
    const { name, remedy } = finding
    // What is said of each machine by its name and its address is the same advice.
    const general = remedy
      .replace(/\d+(?:\.\d+){3}/g, '*')
      .replace(/[\w-]+/g, (word) => (machines.has(word) ? '*' : word))
    const key = `${name} ${general}`
    groups.set(key, [...(groups.get(key) ?? []), finding])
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
    sentence: `${first.sentence} The same goes for ${sayNames(others)}${count}.`,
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
