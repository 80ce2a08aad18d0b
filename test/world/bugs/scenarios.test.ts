import { expect, test } from 'vitest'
import { violationsOf, runOut, sayRule } from '../../../src/harness/explore/failure.ts'
import { decisionsIn } from '../../../src/harness/explore/scenario-size.ts'
import { loadScenario } from '../../../src/load-scenario.ts'
import { BUG_NAMES } from '../../../src/world/bugs/registry.ts'

test.each(BUG_NAMES)(
  '%s breaks a rule in its story, and its twin without the bug does not',
  (name) => {
    const story = loadScenario(`scenarios/bugs/${name}.yaml`)

    const broken = violationsOf(runOut(story, [])).map(({ rule }) => sayRule(rule))
    const twin = violationsOf(runOut({ ...story, bugs: [] }, []))

    expect(story.bugs).toEqual([name])
    expect(broken).toContain(story.fails)
    expect(twin).toEqual([])
    expect(decisionsIn(story)).toBeLessThanOrEqual(12)
  },
)
