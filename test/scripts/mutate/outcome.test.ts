import { expect, test } from 'vitest'
import { classifyPassed, nameExemptions } from '../../../scripts/mutate/outcome.ts'
import type { Exemption } from '../../../src/harness/verdict/exemption.ts'

const cause = { at: 0, text: 'a step' }
const SET_ASIDE: Exemption = { kind: 'set-aside', bug: 'stuck-snapshotting', cause }
const WAIVER: Exemption = { kind: 'waiver', machine: 'm1', state: 'off', cause }
const exit = (error: string): Exemption => ({ kind: 'exit', machine: 'm1', error, cause })

const run = (fingerprint: string, knownBugs: string[] = [], ...exemptions: Exemption[]) => ({
  fingerprint,
  exemptions: nameExemptions({ kind: 'passed', knownBugs }, exemptions),
})

test.each([
  ['changes nothing', 'no effect', run('a', ['x']), run('a', ['x'])],
  ['keeps a waiver', 'survived', run('a', [], WAIVER), run('b', [], WAIVER)],
  ['avoids a known bug', 'survived', run('a', ['x'], SET_ASIDE), run('b')],
  [
    'exits at another index',
    'survived',
    run('a', [], exit('index 1')),
    run('b', [], exit('index 2')),
  ],
  ['adds an allowed exit', 'excused', run('a'), run('b', [], exit('no space'))],
  ['needs a waiver', 'excused', run('a'), run('b', [], WAIVER)],
  [
    'is set aside for a bug that was harmless',
    'excused',
    run('a', ['x']),
    run('b', ['x'], SET_ASIDE),
  ],
  ['hits another known bug in the same trace', 'excused', run('a', ['x']), run('a', ['y'])],
])('a mutant that %s counts as "%s"', (_, kind, original, mutated) => {
  expect(classifyPassed([{ name: 'seed 1', original, mutated }], 1).kind).toBe(kind)
})

test('compares each run with that of the same seed, and names the first that is excused', () => {
  const pairs = [
    { name: 'seed 1', original: run('a', ['x']), mutated: run('a', ['x']) },
    { name: 'seed 2', original: run('b'), mutated: run('c', ['x']) },
  ]

  expect(classifyPassed(pairs, 9).detail).toBe(
    '1 of 9 runs differ, 1 excused, first seed 2: known bug x',
  )
})
