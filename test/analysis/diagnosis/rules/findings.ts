import { createFactsBuilder } from '../../../../src/analysis/diagnosis/facts/builder.ts'
import { observe, toRunFacts } from '../../../../src/analysis/diagnosis/facts/collect.ts'
import type { RunFacts } from '../../../../src/analysis/diagnosis/facts/facts.ts'
import { RULES } from '../../../../src/analysis/diagnosis/registry.ts'
import { type Finding, runRule } from '../../../../src/analysis/diagnosis/rule.ts'
import type { Recorded } from '../../../../src/world/trace/event.ts'

/** The facts of a hand-written trace. */
export function factsOf(events: readonly Recorded[]): RunFacts {
  const builder = createFactsBuilder('3.4')
  for (const event of events) observe(builder, event)
  return toRunFacts(
    builder,
    {
      edition: '3.4',
      addresses: new Map(),
      documents: new Map(),
      mistakeIn: () => undefined,
      tokens: [],
      service: [],
      flags: [],
      bugs: [],
      syncUs: 0,
      latencyUs: () => 0,
      now: events.at(-1)?.t ?? 0,
      violated: [],
    },
    events,
  )
}

/** Runs every rule on a hand-written trace, without symptoms and without ranking. */
export function findingsIn(events: readonly Recorded[]): readonly Finding[] {
  const facts = factsOf(events)
  return RULES.flatMap((rule) => runRule(rule, facts, []))
}
