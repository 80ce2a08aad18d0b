import { expect, test } from 'vitest'
import { findNextScenario, LESSONS, QUICK_TOUR } from '../../../src/harness/scenario/lessons.ts'
import { builtinScenarios, loadScenario } from '../../../src/node.ts'

const lessonScenarios = LESSONS.flatMap(({ scenarios }) => scenarios)

/** These are for `etcdsim serve` users and etcd developers rather than learners. */
const OUTSIDE_LESSONS = ['one-member', 'vote-lost-on-restart']

test('the lessons contain only built-in scenarios, each once', () => {
  expect(lessonScenarios.filter((name) => !builtinScenarios().includes(name))).toEqual([])
  expect(new Set(lessonScenarios).size).toBe(lessonScenarios.length)
  expect(QUICK_TOUR.filter((name) => !lessonScenarios.includes(name))).toEqual([])
})

test('every other built-in scenario, except two, links to a lesson scenario', () => {
  const others = builtinScenarios().filter((name) => !lessonScenarios.includes(name))

  expect(others.filter((name) => findNextScenario(name) === undefined)).toEqual(OUTSIDE_LESSONS)
  expect(
    others.filter((name) => !lessonScenarios.includes(findNextScenario(name) ?? 'new-cluster')),
  ).toEqual([])
})

test('the next scenario crosses lesson boundaries and is undefined after the last', () => {
  expect(findNextScenario('own-discovery-service')).toBe('one-write')
  expect(findNextScenario(lessonScenarios.at(-1) ?? '')).toBeUndefined()
  expect(findNextScenario('my-own')).toBeUndefined()
})

test.each(builtinScenarios())('%s has a description and a takeaway', (name) => {
  const { description, takeaway } = loadScenario(`scenarios/${name}.yaml`).narration

  expect([description, takeaway]).not.toContain('')
})
