// How long the discovery service keeps a registration.

import type { ClusterView } from 'etcdsim'
import { check, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, NO_TIMEOUT, SEARCH } from './clusters.ts'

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
    const refresh = { kind: 'discovery.registered', machine: 'm1' } as const
    const isRegistered = ({ registry }: ClusterView) =>
      registry?.entries.some(({ name }) => name === 'm1') === true
    // Hours of failed elections cannot be fast-forwarded, and would take many minutes.
    const faults = { maxDuration: '1m' } as const

    await check(clusters('0.4', { min: 1, max: 3 }), { ...SEARCH, faults }, async (world) => {
      // The generated faults may hit the first refresh, which comes after 21 hours.
      await world.advance('22h')
      await world.apply({ 'stop-faults': true })
      await world.eventually({ event: refresh }, { within: '22h' })
      await world.apply({ crash: world.machines })

      // The service looks for expired keys twice a second.
      await world.advance('6d23h59m59s')
      world.assert(isRegistered)
      await world.advance('2s')
      world.assert((cluster) => !isRegistered(cluster))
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
