import { expect, test } from 'vitest'
import { DIAGNOSIS_NAMES } from '../../../src/analysis/diagnosis/names.ts'
import { RULES } from '../../../src/analysis/diagnosis/registry.ts'
import { type DiagnosisRule, runRule } from '../../../src/analysis/diagnosis/rule.ts'
import { unexplained } from '../../../src/analysis/diagnosis/rules/unexplained.ts'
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

test('the list of diagnosis names is sorted, and has exactly those that the rules declare', () => {
  const declared = new Set([...RULES, unexplained].flatMap(({ names }) => names))

  expect(DIAGNOSIS_NAMES).toEqual([...declared].sort())
})
