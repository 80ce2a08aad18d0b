// Law: a search that finds a defect still finds it beside a mild lasting fault, or with later steps.
// The exception is a step that repairs the defect at the time at which it is written.
//
// Each defect has a correct twin, which the same search must pass.

import { readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { parse, stringify } from 'yaml'
import { Random } from '../../../src/base/random.ts'
import type { Step } from '../../../src/index.ts'
import { createSubject, hasFailed } from '../../search/subjects.ts'
import { listSeeds } from './generate.ts'

/** Returns whether a search fails a file of test/fixtures/verdicts, with other steps, under some faults. */
function fails(
  name: string,
  seed: string,
  steps: readonly Step[],
  faults: readonly Step[],
): boolean {
  const text = readFileSync(
    new URL(`../../fixtures/verdicts/${name}.yaml`, import.meta.url),
    'utf8',
  )
  const result = createSubject(stringify({ ...parse(text), steps, expect: [] }), {}, seed).run(
    0,
    faults,
  )
  expect(result.failsWithoutFaults).toBe(false)
  return hasFailed(result)
}

function drawMildFault(random: Random): Step {
  const link = { from: random.pick(['*', 'm1', 'm2']), to: '*' }
  const by = `${random.between(1, 400)}ms`
  const fault = random.pick<Step>([
    { 'packet-loss': { ...link, rate: `${random.between(1, 5)}%` } },
    { delay: { ...link, by } },
    { reorder: { ...link, by, rate: '10%' } },
    { 'slow-disk': { machine: random.pick(['m1', 'm2']), by } },
  ])
  return {
    at: `${random.between(5, 9)}s`,
    ...fault,
    ...(random.chance(50) && { duration: 'forever' }),
    ...(random.chance(30) && { as: 'mild' }),
  }
}

test.each(listSeeds(1, 150))(
  'a unit that never restarts is found beside a mild fault: %s',
  (seed) => {
    const random = new Random(seed)
    const faults = [{ at: '12s', kill: random.pick(['m1', 'm2', 'm3']) }]
    const later = random.chance(50)
      ? [{ at: '20s', put: { key: '/a' }, 'allow-failure': true }]
      : []
    const steps = [drawMildFault(random), ...later]
    const message = JSON.stringify({ steps, faults })

    expect(fails('search-fail-no-restart-with-loss', seed, [], faults)).toBe(true)
    expect(fails('search-fail-no-restart-with-loss', seed, steps, faults), message).toBe(true)
    expect(fails('search-pass-restart-with-loss', seed, steps, faults), message).toBe(false)
  },
)

test.each(listSeeds(1, 100))(
  'an exit in discovery is found although later steps would repair it: %s',
  (seed) => {
    const random = new Random(seed)
    const faults = [
      { at: '0s', discovery: 'refusing', duration: `${random.between(26, 40)}s` },
    ] as const
    const steps = ['m1', 'm2', 'm3'].map((name, index) => {
      const at = `${8 + 5 * index + random.between(0, 2)}s`
      return random.chance(50) ? { at, reboot: name } : { at, crash: name, duration: '1s' }
    })
    const message = JSON.stringify({ steps, faults })

    expect(fails('search-fail-postponed-reboots-repair', seed, [], faults)).toBe(true)
    expect(fails('search-fail-postponed-reboots-repair', seed, steps, faults), message).toBe(true)
    expect(fails('search-pass-postponed-reboots-twin', seed, steps, faults), message).toBe(false)
  },
)
