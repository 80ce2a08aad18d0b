import { readdirSync, readFileSync } from 'node:fs'
import { describe, expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { fidelityPage, isKnownDeparture } from '../../scripts/docs/departures.ts'
import { errorCodesIn } from '../../scripts/docs/error-codes.ts'
import { createSectionTables } from '../../scripts/docs/markdown.ts'
import { EXAMPLES, REFERENCE_PAGES, requireEntries } from '../../scripts/docs/reference.ts'
import {
  fieldsOf,
  fieldTable,
  formatType,
  type SchemaNode,
} from '../../scripts/docs/schema-tables.ts'
import { generateHeadingsModule } from '../../scripts/docs/troubleshooting-headings.ts'
import { parseScenario } from '../../src/harness/scenario/parse.ts'
import { scenarioJsonSchema } from '../../src/harness/scenario/schema.ts'
import { runScenario, SimError } from '../../src/index.ts'
import { sampleCases } from '../support/long-suite.ts'

test.each(Object.entries(REFERENCE_PAGES))('docs/reference/%s is current', (file, generate) =>
  expect(generate()).toMatchFileSnapshot(`../../docs/reference/${file}`),
)

test('the headings of the troubleshooting page are current in the report', () =>
  expect(generateHeadingsModule()).toMatchFileSnapshot(
    '../../src/harness/report/troubleshooting-headings.ts',
  ))

test('the departures in docs/fidelity.md are current', () =>
  expect(fidelityPage()).toMatchFileSnapshot('../../docs/fidelity.md'))

test('a departure excuses a difference only by its ID and on its releases', () => {
  expect(isKnownDeparture('json-log', '3.5')).toBe(true)
  expect(isKnownDeparture('json-log', '3.4')).toBe(false)
  expect(() => isKnownDeparture('no-such-row', '3.5')).toThrow('exactly one row')
})

test('each departure that a comment names has a row', () => {
  const folder = new URL('../../src/', import.meta.url)
  const ids = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((file) => file.endsWith('.ts'))
    .map((file) => readFileSync(new URL(file, folder), 'utf8'))
    .flatMap((text) => text.match(/[\w-]+(?=`( and `[\w-]+`)? in docs\/fidelity\.md)/g) ?? [])

  expect(ids).toContain('ports-at-stop')
  for (const id of ids) expect(() => isKnownDeparture(id, '3.7')).not.toThrow()
})

test('a missing or outdated entry is an error', () => {
  expect(() => requireEntries({ old: 'Gone.' }, ['new'], 'a.yaml')).toThrow(
    'In scripts/docs/a.yaml, add "new", remove "old".',
  )
})

test('a nested key without a description is an error', () => {
  const outer = { description: 'Outer.', properties: { inner: { type: 'string' } } }

  expect(() => fieldTable(fieldsOf({ properties: { outer } }))).toThrow(
    '"inner" has no description',
  )
})

test('the type of every time says whether the schema accepts a range', () => {
  const listNodes = (value: unknown): readonly SchemaNode[] =>
    typeof value === 'object' && value !== null
      ? [value, ...Object.values(value).flatMap(listNodes)]
      : []
  const types = listNodes(scenarioJsonSchema()).flatMap((node) => {
    if (typeof node.pattern !== 'string' || !new RegExp(node.pattern).test('1s')) return []
    return `${formatType(node)}: ${new RegExp(node.pattern).test('1s..5s')}`
  })

  expect(new Set(types)).toEqual(new Set(['duration: false', 'duration range: true']))
})

test('the alternatives of a list are all plural, and their own keys are not required', () => {
  const map = (name: string) => ({ type: 'object', properties: { [name]: {} }, required: [name] })
  const list = { type: 'array', items: { anyOf: [{ type: 'string' }, map('a'), map('b')] } }

  expect(formatType(list)).toBe('list of strings or maps')
  expect(fieldsOf(list).map(({ isRequired }) => isRequired)).toEqual([false, false])
})

test('a link replaces only the rows that an earlier section has in the same words', () => {
  const sectionTable = createSectionTables(['Key', 'Description'])
  const shared = [
    ['a', 'A.'],
    ['b', 'B.'],
  ]
  sectionTable('inspect state', [...shared, ['c', 'C.']])

  expect(sectionTable('run', [...shared, ['c', 'Another C.']])).toEqual([
    '| Key | Description |\n| --- | --- |\n| c | Another C. |',
    'Also, as in [`inspect state`](#inspect-state): a, b.',
  ])
})

test.each([
  ["f({ code: 'A_B', message: 'No such file.', hint: 'Create it.' })", ['No such file.']],
  [`x = { A_B: defineIssue({ message: (d) => \`Unknown key \${d.key}.\` }) }`, ['Unknown key ….']],
  ["f({ code: 'A_B', message })", []],
])('finds the error code in %s', (source, messages) => {
  expect(errorCodesIn('a.ts', source)).toEqual([{ code: 'A_B', messages }])
})

/** Returns the reasons why a scenario does not pass. */
function problemsOf(text: string): readonly string[] {
  try {
    const run = runScenario(parseScenario(text, { file: 'example.yaml', read: () => undefined }))
    return run.failures.map(({ message }) => message)
  } catch (thrown) {
    if (thrown instanceof SimError) return [thrown.message]
    throw thrown
  }
}

describe.each(sampleCases(Object.entries(EXAMPLES.steps)))(
  'the example of the step %s',
  (name, text) => {
    test('passes', () => expect(problemsOf(text)).toEqual([]))

    test('does not pass without the step', () => {
      const scenario: { steps: object[] } = parse(text)
      const steps = scenario.steps.filter((step) => !(name in step))

      expect(problemsOf(stringify({ ...scenario, steps }))).not.toEqual([])
    })
  },
)

test.each(sampleCases(Object.entries({ ...EXAMPLES.assertions, ...EXAMPLES.operators })))(
  'the example of %s uses it and passes',
  (name, text) => {
    expect(parse(text).expect.flatMap(Object.keys)).toContain(name)
    expect(problemsOf(text)).toEqual([])
  },
)
