import { expect, test } from 'vitest'
import { LESSONS, SHORT_WAY, storyAfter } from '../../../src/harness/scenario/lessons.ts'
import { loadScenario, builtinScenarios } from '../../../src/node.ts'

const way = LESSONS.flatMap(({ stories }) => stories)

/** They are for people who serve a cluster, and for people who build etcd. */
const BESIDE_THE_WAY = ['vote-lost-on-restart', 'one-member']

test('the way leads through packaged stories, each once', () => {
  expect(way.filter((name) => !builtinScenarios().includes(name))).toEqual([])
  expect(new Set(way).size).toBe(way.length)
  expect(SHORT_WAY.filter((name) => !way.includes(name))).toEqual([])
})

test('every other story leads back to the way, but for two', () => {
  const others = builtinScenarios().filter((name) => !way.includes(name))

  expect(others.filter((name) => storyAfter(name) === undefined)).toEqual(BESIDE_THE_WAY)
  expect(others.filter((name) => !way.includes(storyAfter(name) ?? 'new-cluster'))).toEqual([])
})

test('after a story comes the next, across lessons, and nothing after the last', () => {
  expect(storyAfter('own-discovery-service')).toBe('one-write')
  expect(storyAfter(way.at(-1) ?? '')).toBeUndefined()
  expect(storyAfter('my-own')).toBeUndefined()
})

test.each(builtinScenarios())('%s says why, and what should stay', (name) => {
  const { why, remember } = loadScenario(`scenarios/${name}.yaml`).story

  expect([why, remember]).not.toContain('')
})
