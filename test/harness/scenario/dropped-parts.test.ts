import { expect, test } from 'vitest'
import { scenario } from '../../../src/harness/scenario/build.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import {
  parseAssertions,
  parsePropertyAssertions,
} from '../../../src/harness/scenario/parse-steps.ts'

const parse = (text: string) =>
  parseScenario(`cluster: 1\nduration: 5s\n${text}`, { file: 'a.yaml', read: () => undefined })

test.each([
  'expect: [{ at: 5s, on: m1, store: { __proto__: x, a: b } }]',
  'expect: [{ never: { event: { kind: raft.became-leader, __proto__: x } } }]',
  'properties: [{ eventually: { on: m1, store: { __proto__: x, a: b } } }]',
])('rejects the reserved key in %s', (text) => {
  expect(() => parse(text)).toThrow('cannot check the key "__proto__"')
})

test.each<[string, object]>([
  ['leader', { healthy: true, leader: undefined }],
  ['store.a', { on: 'm1', store: { a: undefined, b: 'c' } }],
  ['event.term', { event: { kind: 'raft.became-leader', term: undefined } }],
])('rejects an undefined %s in every kind of assertion', (path, assertions) => {
  const message = `.${path}: The value is undefined`
  const input = { cluster: 1, duration: '5s' }
  const property = { kind: 'eventually', name: 'p' } as const

  expect(() => scenario({ ...input, expect: [{ at: '5s', ...assertions }] })).toThrow(message)
  expect(() => parseAssertions(assertions, { scenario: scenario(input) })).toThrow(message)
  expect(() => parsePropertyAssertions(property, assertions, scenario(input))).toThrow(message)
})

test('`collapse: false` in a narration is the default', () => {
  const narrate = (more: string) =>
    parse(`narration: [{ step: 1, text: A, when: { kind: raft.became-leader }${more} }]`).narration

  expect(narrate(', collapse: false')).toEqual(narrate(''))
})
