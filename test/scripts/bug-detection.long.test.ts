import { expect, test } from 'vitest'
import { detectBug } from '../../scripts/bench/bug-detection.ts'
import type { InjectedBug } from '../../src/index.ts'
import { findBugs } from '../../src/world/bugs/registry.ts'

test('a seed that also fails without the bug is not a find', () => {
  const harmless: InjectedBug = {
    name: 'harmless',
    replaces: 'nothing',
    description: '',
    inject: (hooks) => hooks,
  }
  // Seed 1000 is a canary.
  expect(detectBug(harmless, { firstSeed: 1000, maxRuns: 1 })).toEqual({
    bug: harmless,
    found: null,
    runs: 1,
  })
})

test('finds a bug that changes behaviour', () => {
  const [result] = findBugs(['half-is-a-majority']).map((bug) => detectBug(bug, { maxRuns: 20 }))
  expect(result?.found).toMatchObject({ target: 'fuzz:3.4' })
})
