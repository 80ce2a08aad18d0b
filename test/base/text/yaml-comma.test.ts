import { expect, test } from 'vitest'
import { createSourceText } from '../../../src/base/text/source.ts'
import { parseYaml } from '../../../src/base/text/yaml.ts'

const listIssues = (text: string) => parseYaml(createSourceText('f.yaml', text)).issues

test.each([
  ['a: { text: It has no quorum, so it steps down., step: 1 }', 30],
  ['a: { why: one, two, three }', 16],
  ['store: { /a: 1,000 }', 16],
])('explains the comma in %s', (text, column) => {
  expect(listIssues(text)).toMatchObject([
    { code: 'YAML_COMMA', column, hint: expect.stringContaining('put the whole value in quotes') },
  ])
})

test.each([
  'a: { text: "one, two" }',
  'a: { b: 1, c: , d: null, }',
  'a: { b: null, c }',
  'a: one, two',
  'a: [one, two]',
])('accepts %s', (text) => expect(listIssues(text)).toEqual([]))
