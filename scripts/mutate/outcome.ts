// Classifies a mutant by comparing its runs with those of the unchanged code.

import type { Exemption } from '../../src/harness/verdict/exemption.ts'
import { toExitKey } from '../../src/harness/verdict/exits.ts'
import type { Verdict } from '../../src/harness/verdict/verdict.ts'

export const OUTCOMES = {
  found: 'a run fails',
  excused: 'no run fails, but one has an exemption that it lacks without the mutant',
  survived: 'runs differ, but pass',
  'no effect': 'the changed code runs, but all fingerprints are the same',
  'not reached': 'the changed code never runs',
} as const

export interface Outcome {
  readonly kind: keyof typeof OUTCOMES
  readonly detail: string
}

export interface RunSummary {
  readonly fingerprint: string
  /** See `nameExemptions`. */
  readonly exemptions: readonly string[]
}

/** Names all that a run has excused. The names have no times, which a harmless mutant can shift. */
export const nameExemptions = (
  { knownBugs = [] }: Verdict,
  exemptions: readonly Exemption[],
): readonly string[] => [
  ...exemptions.map((one) => {
    if (one.kind === 'set-aside') return `set aside for ${one.bug}`
    return one.kind === 'waiver' ? `waiver ${one.state}` : `allowed exit ${toExitKey(one.error)}`
  }),
  ...knownBugs.map((bug) => `known bug ${bug}`),
]

/**
 * Classifies a mutant that has failed no run.
 * @param total The number of runs, including those that the mutant cannot affect.
 */
export function classifyPassed(
  pairs: readonly {
    readonly name: string
    readonly original: RunSummary
    readonly mutated: RunSummary
  }[],
  total: number,
): Outcome {
  const excused = pairs.flatMap(({ name, original, mutated }) => {
    const added = mutated.exemptions.filter((one) => !original.exemptions.includes(one))
    return added.length === 0 ? [] : `${name}: ${added.join(', ')}`
  })
  const changed = pairs.filter(
    ({ original, mutated }) => original.fingerprint !== mutated.fingerprint,
  )
  const detail = `${changed.length} of ${total} runs differ`
  if (excused.length > 0)
    return { kind: 'excused', detail: `${detail}, ${excused.length} excused, first ${excused[0]}` }
  return changed.length > 0
    ? { kind: 'survived', detail }
    : { kind: 'no effect', detail: `${total} runs` }
}
