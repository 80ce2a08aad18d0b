// How long the discovery service keeps a registration.

import type { ClusterView } from 'etcdsim'
import { check, simulate } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, forAll, NO_TIMEOUT, search } from './clusters.ts'

describe('a registration does not expire while its etcd runs', NO_TIMEOUT, () => {
  test('on 0.4, which refreshes it', async () => {
    // Without a refresh, it would expire after 168 hours.
    const inputs = fc.integer({ min: 169, max: 200 })
    // An outage of a week would let any registration expire.
    const faults = { maxDuration: '1m' } as const
    const scenarios = clusters('0.4', { min: 2, max: 2 })

    await check(scenarios, { ...search(), inputs, faults }, async (world, hours) => {
      world.always({ event: { kind: 'store.expired', machine: 'discovery' }, count: 0 })

      await world.advance(`${hours}h`)

      await world.eventually({ registry: world.machines })
    })
  })

  test.each([
    ['refusing', '120h'],
    ['silent', '2m'],
    ['storage-down', '2m'],
  ] as const)(
    'also if the service is %s for %s from the first refresh on',
    async (state, duration) => {
      await forAll(clusters('0.4', { min: 1, max: 2 }), async (world) => {
        world.always({ event: { kind: 'store.expired', machine: 'discovery' }, count: 0 })

        await world.apply({ at: '20h59m50s', discovery: state, duration })
        await world.advance('8d')

        world.assert({ journal: 'Discovery heartbeat failed', on: world.machines })
        world.assert({ registry: world.machines })
      })
    },
  )

  test('also after a join and a restart', async () => {
    await forAll(clusters('0.4', { min: 2, max: 2 }), async (world) => {
      await world.apply([{ reboot: 'follower' }, { boot: 'm3' }])

      await world.advance('8d')

      world.assert({ registry: ['m1', 'm2', 'm3'] })
    })
  })

  test('but it does in an outage of a week, and returns with the next refresh', async () => {
    await forAll(clusters('0.4', { min: 1, max: 2 }), async (world) => {
      await world.apply({ discovery: 'refusing', duration: '8d' })
      await world.advance('8d1s')
      world.assert({ registry: [] })

      await world.eventually({ registry: world.machines }, { within: '21h' })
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

    await check(clusters('0.4', { min: 1, max: 3 }), { ...search(), faults }, async (world) => {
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

  test('also if the service restarts in between', async () => {
    await forAll(clusters('0.4', { min: 1, max: 3 }), async (world) => {
      await world.apply([{ crash: world.machines }, { stop: 'discovery', duration: '1h' }])

      await world.advance('6d23h58m')
      world.assert({ registry: world.machines })
      await world.advance('3m')
      world.assert({ registry: [] })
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
