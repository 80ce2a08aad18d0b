import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { listUserData } from '../../../scripts/build/library.ts'
import { DEFAULT_ETCD_VERSION } from '../../../src/base/version.ts'
import { builtinPath, builtinScenarios } from '../../../src/harness/files/package.ts'
import {
  COURSE,
  findNextScenario,
  LESSONS,
  TWO_WORLDS,
} from '../../../src/harness/scenario/lessons.ts'
import { loadScenario } from '../../../src/node.ts'

const lessonScenarios = LESSONS.flatMap(({ scenarios }) => scenarios)

/** These are for `etcdsim serve` users and etcd developers rather than learners. */
const OUTSIDE_LESSONS = ['one-member', 'vote-lost-on-restart']

test('the lessons contain only built-in scenarios and two-worlds, each once', () => {
  expect(lessonScenarios.filter((name) => !builtinScenarios().includes(name))).toEqual([
    TWO_WORLDS.name,
  ])
  expect(new Set(lessonScenarios).size).toBe(lessonScenarios.length)
})

test('every other built-in scenario, except two, links to a lesson scenario', () => {
  const others = builtinScenarios().filter((name) => !lessonScenarios.includes(name))

  expect(others.filter((name) => findNextScenario(name) === undefined)).toEqual(OUTSIDE_LESSONS)
  expect(
    others.filter((name) => !lessonScenarios.includes(findNextScenario(name) ?? 'new-cluster')),
  ).toEqual([])
})

test('the next scenario crosses lesson boundaries and is undefined after the last', () => {
  expect(findNextScenario('ttl-expiry')).toBe('dead-cluster')
  expect(findNextScenario(COURSE.at(-1) ?? '')).toBe('rolling-restart')
  expect(findNextScenario(lessonScenarios.at(-1) ?? '')).toBeUndefined()
  expect(findNextScenario('my-own')).toBeUndefined()
})

test('the guide numbers the lessons as the course does, and the lab sheet has their order', () => {
  const page = readFileSync('docs/guide/walkthroughs.md', 'utf8')
  const [course = '', labSheet = ''] = page.split('## Lab sheet')

  expect(course.match(/\d+ \| `[\w-]+/g)).toEqual(
    COURSE.map((name, index) => `${index + 1} | \`${name}`),
  )
  expect(labSheet.match(/(?<=(?:\d \||`,) `)[\w-]+/g)).toEqual(
    COURSE.slice(0, COURSE.indexOf('add-a-member') + 1),
  )
})

const scenarios = builtinScenarios().map((name) => loadScenario(builtinPath(name), name))

test.each(scenarios)('$name has a description and a takeaway of its own', (scenario) => {
  const { description, takeaway } = scenario.narration

  expect([description, takeaway]).not.toContain('')
  expect(scenarios.filter(({ narration }) => narration.takeaway === takeaway)).toHaveLength(1)
})

const courseScenarios = scenarios.filter(({ name }) => COURSE.includes(name))

test.each(courseScenarios)('$name asks a question', ({ narration }) => {
  expect(narration.steps.map(({ ask }) => ask)).toContainEqual(expect.stringMatching(/\?$/))
})

// The playground shows the term of a log entry as a colour.
test('no scenario uses a colour as a key or value', () => {
  const hasColour = (name: string): boolean =>
    /\b(colou?r|red|green|blue|yellow)\b/i.test(readFileSync(builtinPath(name), 'utf8'))

  expect(builtinScenarios().filter(hasColour)).toEqual([])
})

test('Raft is taught on the default version of etcd', () => {
  const names = [...(LESSONS[1]?.scenarios ?? []), ...(LESSONS[3]?.scenarios ?? [])]
  const versions = scenarios
    .filter(({ name }) => names.includes(name))
    .map(({ etcdVersion }) => etcdVersion)

  expect(versions).toEqual(names.map(() => DEFAULT_ETCD_VERSION))
})

test('every scenario that follows the Flatcar guide cites one of its claims', () => {
  const uncited = scenarios.filter(
    ({ narration }) =>
      narration.source.startsWith('Flatcar') &&
      narration.steps.every(({ claims }) => claims === undefined),
  )

  expect(uncited.map(({ name }) => name)).toEqual([])
})

test('only the lessons of the course are directly in scenarios/', () => {
  const files = readdirSync('scenarios').filter((name) => name.endsWith('.yaml'))
  const lessons = COURSE.filter((name) => name !== TWO_WORLDS.name)

  expect(files.toSorted()).toEqual(lessons.map((name) => `${name}.yaml`).sort())
})

test('a name stands for one scenario, and for one user-data, in all folders', () => {
  const byName = new Map(listUserData())

  expect([...new Set(builtinScenarios())]).toEqual(builtinScenarios())
  expect(listUserData().filter(([name, text]) => byName.get(name) !== text)).toEqual([])
})
