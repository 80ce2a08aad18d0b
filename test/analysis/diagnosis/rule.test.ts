import { expect, test } from 'vitest'
import { type DiagnosisRule, runRule } from '../../../src/analysis/diagnosis/rule.ts'
import { factsOf } from './rules/findings.ts'

test('a rule must declare the names of its findings', () => {
  const detect: DiagnosisRule['detect'] = () => [
    {
      name: 'lost-disk',
      machine: 'm1',
      at: 1,
      seq: 1,
      causeText: '',
      fix: { kind: 'advice', text: '' } as const,
      explains: [],
    },
  ]

  expect(runRule({ names: ['lost-disk'], detect }, factsOf([]), [])).toHaveLength(1)
  expect(() => runRule({ names: ['stale-data-dir'], detect }, factsOf([]), [])).toThrow(
    '"lost-disk"',
  )
})
