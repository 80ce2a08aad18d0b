import { readdirSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { advice } from '../../../src/analysis/diagnosis/fixes/fix.ts'
import { DIAGNOSIS_NAMES } from '../../../src/analysis/diagnosis/names.ts'
import { type DiagnosisRule, runRule } from '../../../src/analysis/diagnosis/rule.ts'
import { cite } from '../../../src/analysis/diagnosis/statement.ts'
import type { Symptom } from '../../../src/analysis/diagnosis/symptom.ts'
import { seconds } from '../../../src/base/time.ts'
import { factsOf } from './rules/findings.ts'

const eventAt = (second: number) => ({ at: seconds(second), seq: second })
const facts = { ...factsOf([]), now: seconds(10) }

/** A rule that blames every symptom on one event. */
const blaming =
  (second: number): DiagnosisRule =>
  (_, explains) => [
    {
      name: 'lost-disk',
      machine: 'm1',
      cause: cite(eventAt(second))`It broke.`,
      fix: advice(''),
      explains,
    },
  ]

test('a statement cites every event whose time it prints, also in a nested statement', () => {
  const inner = cite(eventAt(2))`after ${eventAt(3)}`

  expect(cite(eventAt(1))`m${1} failed ${inner}.`).toMatchObject({
    text: 'm1 failed after 3 s.',
    evidence: [1, 2, 3].map(eventAt),
  })
})

test('a rule cannot cite a time after the run', () => {
  expect(runRule(blaming(10), facts, [])).toHaveLength(1)
  expect(() => runRule(blaming(11), facts, [])).toThrow('only past events')
})

test('a cause does not explain an earlier event', () => {
  const violation: Symptom = { ...eventAt(5), kind: 'violated', machine: '', invariant: 'a' }

  expect(runRule(blaming(4), facts, [violation])[0]?.explains).toEqual([violation])
  expect(runRule(blaming(6), facts, [violation])[0]?.explains).toEqual([])
})

test('the list of diagnosis names is sorted', () => {
  expect(DIAGNOSIS_NAMES).toEqual(DIAGNOSIS_NAMES.toSorted())
})

// The type of `Finding.name` ensures the converse.
test('every diagnosis name has a rule', () => {
  const folder = 'src/analysis/diagnosis/rules'
  const source = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts'))
    .map((path) => readFileSync(`${folder}/${path}`, 'utf8'))
    .join('')
  const hasRule = (name: string) => new RegExp(`\\bname:[^,]*'${name}'`).test(source)

  expect(DIAGNOSIS_NAMES.filter((name) => !hasRule(name))).toEqual([])
})
