import { assert, expect, test } from 'vitest'
import { detectBug, shrinkDetectedBug } from '../../scripts/bench/bug-detection.ts'
import { signatureOf } from '../../src/harness/engine/failure.ts'
import { runScenario } from '../../src/index.ts'
import { documentFromText } from '../../src/search/document.ts'
import { REDUCING_PASSES } from '../../src/search/shrink/passes.ts'
import { findBugs } from '../../src/world/bugs/registry.ts'
import { parseText } from './subjects.ts'

const TIMEOUT_MS = 300_000

test.each(findBugs(['half-is-a-majority', 'watch-gap', 'lease-not-refreshed-on-promote']))(
  'shrinks a fuzz run that detects $name to a short scenario that fails only with the bug',
  async (bug) => {
    const { found } = detectBug(bug, { maxRuns: 300 })
    assert(found)

    const { yaml } = await shrinkDetectedBug(bug, found.seed, Infinity)
    const scenario = parseText(yaml)

    expect(yaml.length, yaml).toBeLessThan(1000)
    expect(yaml).not.toMatch(/raw-request|bare: true/)
    expect(runScenario(scenario).failures.map(signatureOf)).toContain(signatureOf(found.violation))
    expect(runScenario({ ...scenario, bugs: [] }).failures).toEqual([])
  },
  TIMEOUT_MS,
)

test('removes spread-out steps as a group, and merges repeated writes', () => {
  const steps = Array.from({ length: 12 }, (_, index) =>
    index % 4 === 0 ? `{ at: ${index}s, reboot: m1 }` : `{ at: ${index}s, put: { key: /a } }`,
  )
  const document = documentFromText(`cluster: 1\nsteps: [${steps}]\nduration: 12s`, {
    file: 'a.yaml',
    read: () => undefined,
  })
  const candidates = REDUCING_PASSES.flatMap((pass) => [...pass(document, { key: '', at: 12e6 })])
  const lists = candidates.map(({ input }) => input.steps ?? [])

  expect(lists[0]?.map(({ at }) => at)).toEqual(['0s', '4s', '8s'])
  expect(lists.flat()).toContainEqual({ at: '1s', put: { key: '/a' }, repeat: 3, every: '1s' })
})
