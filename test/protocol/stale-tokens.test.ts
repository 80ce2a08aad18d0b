// What a machine does with the token of a cluster that no longer runs.

import { check, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, NO_TIMEOUT, PROTOCOLS, SEARCH } from './clusters.ts'

/** A machine that can neither join nor bootstrap exits, which would otherwise fail a run. */
const withExits = <T>(scenario: T) => ({ ...scenario, 'allow-etcd-failure': true })

describe('a stale token never bootstraps another cluster', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s, for a machine with a new address', async (protocol) => {
    await check(clusters(protocol, { min: 1, max: 3 }).map(withExits), SEARCH, async (world) => {
      await world.apply({ crash: { machine: world.machines, disk: 'wiped' } })
      world.always(({ members }) => members.every((member) => member.members.length === 0))

      await world.apply({ boot: world.spares })
      await world.advance('1m')
    })
  })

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

    await check(scenarios, { ...SEARCH, inputs }, async (world, days) => {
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
