import { describe, expect, test } from 'vitest'
import { readDirectives } from './raft/datadriven/reader.ts'
import { UsageError } from './raft/datadriven/usage-error.ts'
import { handleQuorumDirective } from './raft/quorum/kind.ts'

const runDirective = (line: string) => [...readDirectives(line)].map(handleQuorumDirective)[0]

describe('the committed command', () => {
  test('prints a table that ranks the voters by match index', () => {
    expect(runDirective('committed cfg=(3,10,1,2) idx=(7,_,123456,7)')?.split('\n')).toEqual([
      '        idx',
      'xxx>  123456    (id=1)',
      'x>        7    (id=2)',
      'x>        7    (id=3)',
      '?         0    (id=a)',
      '7',
      '',
    ])
  })

  test('returns the smaller index of a joint configuration, treating an empty half as unbounded', () => {
    expect(runDirective('committed cfg=(1,2) cfgj=(2,3) idx=(5,6,7)')).toMatch(/\n5\n$/)
    expect(runDirective('committed cfg=(1,2) cfgj=zero idx=(5,6)')).toMatch(/\n5\n$/)
    expect(runDirective('committed')).toBe('<empty majority quorum>∞\n')
  })
})

describe('the vote command', () => {
  test.each([
    ['vote', 'VoteWon'],
    ['vote cfg=(1,2,3) votes=(y,_,_)', 'VotePending'],
    ['vote cfg=(1,2,3) votes=(y,_,y)', 'VoteWon'],
    ['vote cfg=(1,2) votes=(y,n)', 'VoteLost'],
    ['vote cfg=(1) cfgj=(2) votes=(y,_)', 'VotePending'],
    ['vote cfg=(1) cfgj=(2) votes=(_,n)', 'VoteLost'],
    ['vote cfg=(1) cfgj=(1) votes=(y)', 'VoteWon'],
  ])('%s', (line, result) => {
    expect(runDirective(line)).toBe(`${result}\n`)
  })
})

test('reports a mismatch between the numbers of values and voters', () => {
  expect(runDirective('committed cfg=(2,1) idx=(5,_,6)')).toBe(
    'error: mismatched input (explicit or _) for voters map[1:{} 2:{}]: [5 0 6]',
  )
})

test.each([
  'elect cfg=(1)',
  'vote cfg=(1) votes=(maybe)',
  'committed cfg=(1) idx=(0)',
  'committed cfg=(1) size=(2)',
])('rejects the malformed command %s', (line) => {
  expect(() => runDirective(line)).toThrow(UsageError)
})
