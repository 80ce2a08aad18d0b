// With no options, `check` must find bugs that need faults on the time scales of production.

import { describe, expect, test } from 'vitest'
import { check } from '../../src/frontends/testing/testing.ts'
import { APPLICATIONS } from './applications.ts'

describe.each(Object.entries(APPLICATIONS))('%s', (_, application) => {
  // Other tests cover shrinking, which would take most of the time.
  const options = {
    seed: 1,
    hosts: application.hosts,
    name: 'production',
    shrinkTime: '0s',
  } as const

  test('check finds the bug', async () => {
    const result = check(3, options, (world) => application.test(world, false))

    await expect(result).rejects.toThrow(new RegExp(`^.*${application.failure}`))
  })

  test('the corrected application passes', async () => {
    await check(3, { ...options, runs: 5 }, (world) => application.test(world, true))
  })
})
