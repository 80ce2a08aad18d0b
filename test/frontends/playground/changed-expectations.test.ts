import { expect, test } from 'vitest'
import { describeChangedExpectations } from '../../../src/frontends/playground/report/changed-expectations.ts'
import { runScenario } from '../../../src/index.ts'
import { parseText } from '../../search/subjects.ts'

test.each([
  ['never: { journal: { contains: etcd } }', expect.stringMatching(/^A journal line matched/)],
  ['at: 2s, journal: unicorn', 'The line "unicorn" did not appear in the journal.'],
  ['at: 2s, leader: none', expect.stringMatching(/, but the lesson expects leader none\.$/)],
  [
    'at: 2s, on: m1, store: { /a: "[b]: { c }" }',
    expect.stringMatching(/, but the lesson expects \/a "\[b\]: \{ c \}"\.$/),
  ],
])('describes the failure of { %s }', (expectation, text) => {
  const run = runScenario(parseText(`cluster: 1\nexpect: [{ ${expectation} }]\nduration: 3s`))

  expect(describeChangedExpectations(run, run.failures)).toMatchObject([{ text }])
})
