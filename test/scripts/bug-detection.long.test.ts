import { expect, test } from 'vitest'
import { detectBug } from '../../scripts/bench/bug-detection.ts'
import { CORRECT_HOOKS } from '../../src/index.ts'
import { findBugs } from '../../src/world/bugs/registry.ts'

test('does not find a bug that changes nothing', () => {
  const harmless = { name: 'harmless', hooks: { raft: CORRECT_HOOKS.raft } }
  expect(detectBug(harmless, { maxRuns: 3 })).toEqual({
    bug: harmless,
    found: null,
    runs: 3,
  })
})

test('finds a bug that changes behaviour', () => {
  const [result] = findBugs(['half-is-a-majority']).map((bug) => detectBug(bug, { maxRuns: 100 }))
  expect(result?.found).toMatchObject({ target: 'fuzz:3.4' })
})
