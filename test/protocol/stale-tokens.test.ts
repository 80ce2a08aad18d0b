// What a machine does with the token of a cluster that no longer runs.

import { check, simulate, sometimes } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, forAll, NO_TIMEOUT, SERVICES, search, withExits } from './clusters.ts'

const givesUp = sometimes('the new machine gives up', { event: { kind: 'discovery.failed' } })

/** Only the new machine and the service still run, so any other fault would have no effect. */
const failuresOfService = fc.tuple(
  fc.record({
    when: fc.constant({ kind: 'http.requested', purpose: { matches: 'register|state|size|list' } }),
    nth: fc.integer({ min: 1, max: 2 }),
    discovery: fc.constantFrom('refusing', 'silent', 'hanging', 'storage-down'),
    duration: fc.constantFrom('100ms', '2s', '10s'),
  }),
)

const underFailures = { faults: failuresOfService, properties: [givesUp] }

describe('a stale token never bootstraps another cluster', NO_TIMEOUT, () => {
  test.each(SERVICES)('on %s with %s, for a new address', async (protocol, service) => {
    const scenarios = clusters(protocol, { min: 1, max: 3, service }).map(withExits)

    await check(scenarios, { ...search(2), ...underFailures }, async (world) => {
      await world.apply({ crash: { machine: world.machines, disk: 'wiped' } })
      world.always(({ members }) => members.every((member) => member.members.length === 0))

      await world.apply({ boot: world.spares })
      await world.advance('1m')
    })
  })

  test.each([
    ['0.4', 'public-2014', 1, 'no-peer-listed'],
    ['0.4', 'public-2014', 3, 'no-peer-answers'],
    ['v2', 'public-2014', 2, 'previously-registered'],
    ['v2', 'registry', 2, 'previously-registered'],
  ] as const)(
    'also for old addresses, on %s with %s and size %i',
    async (protocol, service, size, reason) => {
      await forAll(
        clusters(protocol, { min: size, max: size, service }).map(withExits),
        async (world) => {
          await world.apply({ crash: { machine: world.machines, disk: 'wiped' }, duration: '1s' })
          world.always({ leader: 'none' })

          await world.eventually({ event: { kind: 'discovery.failed', reason } })
          await world.advance('30s')
        },
      )
    },
  )

  test('but it does on v3, for machines with the old addresses', async () => {
    const cluster = { size: 3, bootstrap: 'discovery-v3' } as const

    await simulate({ 'etcd-version': '3.6', cluster }, {}, async (world) => {
      await world.apply({ put: { key: '/a', value: '1' } })

      await world.apply({ crash: { machine: world.machines, disk: 'wiped' }, duration: '1s' })

      await world.eventually({ healthy: true })
      world.assert(({ members }) => members.every(({ keys }) => keys.size === 0))
    })
  })
})

describe('a token stays dead after its registrations have expired', NO_TIMEOUT, () => {
  test('on 0.4, if the old members stay off', async () => {
    const inputs = fc.integer({ min: 8, max: 30 })
    const scenarios = clusters('0.4', { min: 1, max: 3 }).map(withExits)

    await check(scenarios, { ...search(), ...underFailures, inputs }, async (world, days) => {
      await world.apply({ crash: world.machines })
      await world.advance(`${days}d`)
      await world.eventually({ registry: [] })
      world.always({ leader: 'none' })

      await world.apply({ boot: world.spares })
      await world.advance('1m')
    })
  })

  test('but it works again if they return with their disks', async () => {
    const cluster = { size: 1, spares: 1, bootstrap: 'discovery' } as const

    await simulate({ 'etcd-version': '0.4', cluster }, {}, async (world) => {
      await world.apply({ crash: 'm1' })
      await world.advance('8d')
      world.assert({ registry: [] })

      await world.apply({ boot: 'm1' })
      await world.eventually({ registry: ['m1'] })
      await world.apply({ boot: 'm2' })

      await world.eventually({ members: ['m1', 'm2'], on: 'm2' })
    })
  })
})
