import { expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import {
  type BrokenRule,
  violationsOf,
  violationIn,
  runOut,
} from '../../../src/harness/explore/failure.ts'
import { decisionsIn, settingsOf, withSetting } from '../../../src/harness/explore/scenario-size.ts'
import { shrink } from '../../../src/harness/explore/shrink.ts'
import { withoutMachine } from '../../../src/harness/explore/shrink-steps.ts'
import { stormOf } from '../../../src/harness/fuzz/generate.ts'
import type { Scenario } from '../../../src/harness/scenario/scenario.ts'
import { loadScenario } from '../../../src/load-scenario.ts'

/** Whether a story breaks a rule because of its bug; one that names what is gone tells nothing. */
function shows(story: Scenario, rule: BrokenRule): boolean {
  try {
    const violation = violationIn(story, rule)
    if (violation === undefined) return false
    const endsAt = Math.max(story.endsAt, violation.at + 1000)
    return violationsOf(runOut({ ...story, bugs: [], endsAt }, [])).length === 0
  } catch (error) {
    if (error instanceof SimError) return false
    throw error
  }
}

/** Every story that lacks one step, machine or setting of this one. */
function smallerByOne(story: Scenario): readonly Scenario[] {
  const { steps, machines } = story
  return [
    ...steps.map((_, position) => ({ ...story, steps: steps.toSpliced(position, 1) })),
    ...settingsOf(story).map((setting) => withSetting(story, setting, null)),
    ...machines.flatMap(({ name }) =>
      machines.flatMap(({ name: heir }) =>
        heir === name ? [] : [withoutMachine(story, name, heir)],
      ),
    ),
  ]
}

test.each([
  ['half-is-a-majority', '3'],
  ['watch-gap', '6'],
  ['lease-not-refreshed-on-promote', '9'],
])(
  'a storm that shows %s shrinks to eight decisions or less, of which none can be left out',
  (bug, seed) => {
    const storm = stormOf({ edition: '3.4', isBeyond: false }, seed)

    const { story, violation, decisions, isMinimal } = shrink(storm, { bugs: [bug] })

    expect({ isMinimal, isSmall: decisions <= 8 }).toEqual({ isMinimal: true, isSmall: true })
    expect(shows(story, violation.rule)).toBe(true)
    expect(smallerByOne(story).filter((smaller) => shows(smaller, violation.rule))).toEqual([])
  },
)

test('a decision is a further machine, a step after the founding, or a setting', () => {
  const story = loadScenario('scenarios/bugs/half-is-a-majority.yaml')

  // Two further machines, one partition, and version 2 is switched on.
  expect(decisionsIn(story)).toBe(4)
})
