// How a machine of etcd 0.4 joins a running cluster through the token. With v2 and v3 discovery, a
// token serves only for the bootstrap.

import { check, simulate } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, NO_TIMEOUT, SEARCH } from './clusters.ts'

describe('one reachable peer is enough to join and learn all members', NO_TIMEOUT, () => {
  test('on 0.4, if that peer is the leader', async () => {
    const scenarios = clusters('0.4', { min: 3, max: 5 })

    // A generated fault could depose the leader.
    await check(scenarios, { ...SEARCH, faults: false }, async (world) => {
      const { machines, spares, leader } = world
      const followers = machines.filter((machine) => machine !== leader)

      await world.apply([{ partition: [spares, followers] }, { boot: spares }])

      await world.eventually({ members: [...machines, ...spares], on: spares })
    })
  })

  test('but not if it is a follower, which redirects to the leader', async () => {
    const cluster = { size: 3, spares: 1, bootstrap: 'discovery' } as const

    await simulate({ 'etcd-version': '0.4', cluster }, {}, async (world) => {
      await world.apply([{ partition: [['m4'], ['leader']] }, { boot: 'm4' }])

      await world.eventually({ 'exit-code': 1, on: 'm4' })
      world.assert({ members: world.machines })
    })
  })
})

describe('the 30th machine works like the others', NO_TIMEOUT, () => {
  test('on 0.4', async () => {
    await check(clusters('0.4', { min: 29, max: 29 }), SEARCH, async (world) => {
      await world.apply({ boot: 'm30' })

      // The machine may be a standby, which redirects the write to a member.
      await world.eventually(() => world.apply({ put: { key: '/a', value: '1', to: 'm30' } }))
      await world.eventually({ store: { '/a': '1' }, on: 'leader' })
    })
  })
})

describe('registrations of dead members do not block a join', NO_TIMEOUT, () => {
  test('on 0.4, if the dead members are a minority', async () => {
    const inputs = fc.subarray(['m1', 'm2', 'm3', 'm4', 'm5'], { minLength: 1, maxLength: 2 })

    await check(clusters('0.4', { min: 5, max: 7 }), { ...SEARCH, inputs }, async (world, dead) => {
      const { machines, spares } = world

      await world.apply([{ crash: dead }, { boot: spares }])

      await world.eventually({ members: [...machines, ...spares], on: spares })
    })
  })

  test('but they do if they are the majority, because a join needs a quorum', async () => {
    const cluster = { size: 3, spares: 1, bootstrap: 'discovery' } as const

    await simulate({ 'etcd-version': '0.4', cluster }, {}, async (world) => {
      await world.apply([{ crash: ['m1', 'm2'] }, { boot: 'm4' }])
      await world.advance('1m')

      world.assert({ event: { kind: 'cluster.join-accepted', machine: 'm4' }, count: 0 })
      world.assert({ members: world.machines, on: 'm3' })
    })
  })
})
