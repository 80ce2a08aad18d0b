import { expect, test } from 'vitest'
import { formatCell, type Witness } from '../../scripts/docs/invariant-table.ts'

const invariant = { name: 'raft-quorum', description: '', unit: '' }
const witnesses: readonly Witness[] = [
  { defect: 'other-check', generation: '0.4', fails: ['exit'] },
  { defect: 'minority', generation: '3.x', fails: ['exit', 'raft-quorum'] },
]

test('a cell names only a defect that its invariant notices on its version', () => {
  expect(formatCell(invariant, '3.x', witnesses)).toBe('`minority`')
  expect(formatCell(invariant, '0.4', witnesses)).toBe('Not shown')
})

test('an invariant cannot be declared inapplicable where it notices a defect', () => {
  const limited = { ...invariant, notOn: { '0.4': 'no quorum', '3.x': 'no quorum' } }

  expect(formatCell(limited, '0.4', witnesses)).toBe('Does not apply: no quorum')
  expect(() => formatCell(limited, '3.x', witnesses)).toThrow('raft-quorum notices minority on 3.x')
})
