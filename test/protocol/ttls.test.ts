// How long the discovery service keeps a registration.

import { check, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { clusters, NO_TIMEOUT, SEARCH } from './clusters.ts'

const SECOND_US = 1_000_000
const WEEK_US = 7 * 24 * 3600 * SECOND_US

describe('a registration does not expire while its etcd runs', NO_TIMEOUT, () => {
  test('on 0.4, which refreshes it', async () => {
    // Without a refresh, it would expire after 168 hours.
    const inputs = fc.integer({ min: 169, max: 200 })
    // An outage of a week would let any registration expire.
    const faults = { maxDuration: '1m' } as const
    const scenarios = clusters('0.4', { min: 1, max: 3 })

    await check(scenarios, { ...SEARCH, inputs, faults }, async (world, hours) => {
      world.always({ event: { kind: 'store.expired', machine: 'discovery' }, count: 0 })

      await world.advance(`${hours}h`)

      await world.eventually({ registry: world.machines })
    })
  })
})

describe('a registration expires 7 days after its last refresh', NO_TIMEOUT, () => {
  test('on 0.4, if the service is running then', async () => {
    // The first refresh comes after 21 hours.
    const inputs = fc.integer({ min: 22, max: 50 })
    const faults = { within: '22h', maxDuration: '1m' } as const
    const scenarios = clusters('0.4', { min: 1, max: 3 })

    await check(scenarios, { ...SEARCH, inputs, faults }, async (world, hours) => {
      const registration = { machine: 'discovery', key: { matches: '/m1$' } }
      let refreshedAt = 0
      let expiredAt = Infinity
      world.on({ kind: 'store.changed', ...registration }, ({ t }) => (refreshedAt = t))
      world.on({ kind: 'store.expired', ...registration }, ({ t }) => (expiredAt = t))

      await world.advance(`${hours}h`)
      await world.apply({ 'stop-faults': true })
      await world.apply({ crash: world.machines })
      await world.advance('7d1h')

      // The service looks for expired keys twice a second.
      expect(Math.abs(expiredAt - refreshedAt - WEEK_US)).toBeLessThan(SECOND_US)
    })
  })

  test.each(['discovery-v2', 'discovery-v3'] as const)('but never with %s', async (bootstrap) => {
    const scenario = { 'etcd-version': '3.6', cluster: { size: 1, bootstrap } }

    await simulate(scenario, {}, async (world) => {
      await world.apply({ crash: 'm1' })

      await world.advance('30d')

      world.assert({ registry: ['m1'] })
    })
  })
})
