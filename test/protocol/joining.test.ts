// How a machine of etcd 0.4 joins a running cluster through the token. With v2 and v3 discovery, a
// token serves only for the bootstrap.

import { check, simulate } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, forAll, NO_TIMEOUT, search } from './clusters.ts'

describe('one reachable peer is enough to join and learn all members', NO_TIMEOUT, () => {
  test('on 0.4, if that peer is the leader', async () => {
    const scenarios = clusters('0.4', { min: 3, max: 5 })

    // A generated fault could depose the leader.
    await check(scenarios, { ...search(4), faults: false }, async (world) => {
      const { machines, spares, leader } = world
      const followers = machines.filter((machine) => machine !== leader)

      await world.apply([{ partition: [spares, followers] }, { boot: spares }])

      await world.eventually({ members: [...machines, ...spares], on: spares })
    })
  })

  test('also if it becomes reachable only for the second attempt', async () => {
    await forAll(clusters('0.4', { min: 1, max: 1 }), async (world) => {
      await world.apply([{ partition: [['m1'], ['m2']] }, { boot: 'm2' }])
      await world.eventually({ event: { kind: 'cluster.join-failed', machine: 'm2' } })

      await world.apply({ heal: true })

      await world.eventually({ members: ['m1', 'm2'], on: 'm2' })
      world.assert({ event: { kind: 'etcd.started', machine: 'm2' }, count: 1 })
    })
  })

  test('also if -peers names it, and the service is down', async () => {
    await forAll(clusters('0.4', { min: 1, max: 3 }), async (world) => {
      const { machines, spares } = world
      const flags = ['-peers=10.10.10.1:7001']

      await world.apply([{ discovery: 'refusing' }, { boot: { machine: spares, flags } }])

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
    await check(clusters('0.4', { min: 29, max: 29 }), search(), async (world) => {
      await world.apply({ boot: 'm30' })

      // The machine may be a standby, which redirects the write to a member.
      await world.eventually(() => world.apply({ put: { key: '/a', value: '1', to: 'm30' } }))
      await world.eventually({ store: { '/a': '1' }, on: 'leader' })
    })
  })
})

describe('a standby takes the place of a dead member', NO_TIMEOUT, () => {
  test.each(['leader', 'follower'])('on 0.4, if that was the %s', async (role) => {
    const flags = ['-cluster-active-size=3', '-cluster-remove-delay=10']

    await forAll(clusters('0.4', { min: 3, max: 3, spares: 2, flags }), async (world) => {
      world.always(({ currentMembers }) => currentMembers.length <= 3)
      await world.apply({ boot: world.spares })
      await world.advance('10s')
      world.assert({ event: { kind: 'standby.started' }, count: 2 })
      // A standby remembers the cluster.
      await world.apply([{ discovery: 'refusing' }, { reboot: world.spares }])

      await world.apply({ crash: role })

      await world.eventually({ event: { kind: 'standby.promoted' } })
      await world.advance('10s')
      await world.eventually({ members: world.members, on: world.members })
    })
  })
})

describe('registrations of dead members do not block a join', NO_TIMEOUT, () => {
  test('on 0.4, if the dead members are a minority', async () => {
    const inputs = fc.subarray(['m1', 'm2', 'm3', 'm4', 'm5'], { minLength: 1, maxLength: 2 })

    await check(
      clusters('0.4', { min: 5, max: 7 }),
      { ...search(), inputs },
      async (world, dead) => {
        const { machines, spares } = world

        await world.apply([{ crash: dead }, { boot: spares }])

        await world.eventually({ members: [...machines, ...spares], on: spares })
      },
    )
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
