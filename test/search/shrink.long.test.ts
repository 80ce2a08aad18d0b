import { assert, expect, test } from 'vitest'
import { detectBug, shrinkDetectedBug } from '../../scripts/bench/bug-detection.ts'
import { signatureOf } from '../../src/harness/engine/failure.ts'
import { runScenario } from '../../src/index.ts'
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
