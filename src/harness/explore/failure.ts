import { Simulation } from '../run/simulation.ts'
import type { Claim, Expectation, Scenario } from '../scenario/scenario.ts'

/** What a run has broken: an invariant, or one kind of what its scenario expects. */
export type BrokenRule =
  | { readonly kind: 'invariant'; readonly name: string }
  | { readonly kind: 'expectation'; readonly claim: Claim['kind'] }

/** A rule that was broken, with when it showed and a sentence about it. */
export interface PlaybackViolation {
  readonly rule: BrokenRule
  /** Whole microseconds of the run. */
  readonly at: number
  readonly claim: string
}

/** Most events of one try: a healthy minute has some ten thousand. */
const MAX_EVENTS = 400_000

/** Runs a scenario to its end, without judging more than is asked. */
export function runOut(story: Scenario, bugs: readonly string[]): Simulation {
  const run = Simulation.start(story, { bugs, keepSteps: false })
  run.runUntil(story.endsAt, { maxEvents: MAX_EVENTS })
  return run
}

/** How long after the end of a story a rule may be broken instead: chance has gone another way. */
const LATER_US = 2_000_000
const STRIDE_US = 1_000_000

/**
 * The breach of a rule in a story. An invariant may also be broken a little after the end, and the run goes no
 * further than that; an expectation has its own time.
 */
export function violationIn(story: Scenario, rule: BrokenRule): PlaybackViolation | undefined {
  if (rule.kind === 'expectation') return violationOf(runOut(story, []), rule)
  const run = Simulation.start(story, { keepSteps: false })
  for (let until = story.endsAt; until <= story.endsAt + LATER_US; until += STRIDE_US) {
    const { kind } = run.runUntil(until, { maxEvents: MAX_EVENTS })
    const broken = run.violations().find(({ invariant }) => invariant === rule.name)
    if (broken !== undefined) return { rule, at: broken.at, claim: broken.claim }
    if (kind === 'budget-spent') return undefined
  }
  return undefined
}

/** What a run has broken, invariants first; each rule once. */
export function violationsOf(run: Simulation): readonly PlaybackViolation[] {
  const meant = new Set(
    run.scenario.expect.flatMap(({ claims }) =>
      claims.flatMap((claim) => (claim.kind === 'violated' ? [claim.invariant] : [])),
    ),
  )
  const broken = run
    .violations()
    .filter(({ invariant }) => !meant.has(invariant))
    .map(({ invariant: name, at, claim }): PlaybackViolation => {
      return { rule: { kind: 'invariant', name }, at, claim }
    })
  const missed = run
    .expectations()
    .filter(({ holds }) => !holds)
    .map(({ expectation, found }): PlaybackViolation => {
      const claim = `Expected { ${expectation.text} }, but ${found}.`
      return { rule: ruleOf(expectation), at: run.now, claim }
    })
  const names = new Set<string>()
  return [...broken, ...missed].filter(({ rule }) => {
    const isNew = !names.has(sayRule(rule))
    names.add(sayRule(rule))
    return isNew
  })
}

/** A rule's name: that of an invariant, or the word of the expectation. */
export const sayRule = (rule: BrokenRule): string =>
  rule.kind === 'invariant' ? rule.name : rule.claim

const ruleOf = ({ claims: [claim] }: Expectation): BrokenRule => ({
  kind: 'expectation',
  claim: claim?.kind ?? 'event',
})

/** The breach of this rule in a run; undefined when it was kept. */
const violationOf = (run: Simulation, rule: BrokenRule): PlaybackViolation | undefined =>
  violationsOf(run).find((violation) => sayRule(violation.rule) === sayRule(rule))
