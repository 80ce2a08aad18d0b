// After the bootstrap, Raft alone decides who the members are.

import { check } from 'etcdsim/testing'
import * as fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { clusters, forAll, NO_TIMEOUT, PROTOCOLS, search } from './clusters.ts'

describe('a change of members keeps the acknowledged writes', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s', async (protocol) => {
    const inputs = fc.constantFrom('m1', 'm2', 'm3')
    const scenarios = clusters(protocol, { min: 3, max: 4 })

    await check(scenarios, { ...search(), inputs }, async (world, old) => {
      const write = (key: string) =>
        world.eventually(() => world.apply({ put: { key, value: 'kept' } }))

      // A generated fault can make either change fail, which must lose nothing either.
      await write('/before')
      await world.apply({ join: world.spares, 'allow-failure': true })
      await write('/between')
      await world.apply({ 'remove-member': old, 'allow-failure': true })

      await world.apply({ 'stop-faults': true })
      // A join that timed out may have been committed later, which leaves a member that is already off.
      await world.apply({ crash: world.members, duration: '1s', 'allow-failure': true })
      await world.eventually({ store: { '/before': 'kept', '/between': 'kept' }, on: 'leader' })
    })
  })
})

describe('the quorum follows the changes of members', NO_TIMEOUT, () => {
  describe.each(PROTOCOLS)('on %s', (protocol) => {
    test.each(['leader', 'follower'])('if a new machine replaces the %s', async (role) => {
      await forAll(clusters(protocol, { min: 3, max: 3 }), async (world) => {
        await world.apply({ join: 'm4' })
        await world.apply({ 'remove-member': role })
        const { members } = world
        expect(members).toHaveLength(3)
        await world.apply({ crash: world.machines.filter((machine) => !members.includes(machine)) })
        // A later entry makes the members save that the removal is committed. Without it, a power loss
        // leads to the known bug `removed-before-commit-spread`.
        await world.eventually(() => world.apply({ put: { key: '/saved', value: '1', to: 'm4' } }))
        await world.eventually({ members, store: { '/saved': '1' }, on: members })

        // Two of the three restart, while the token still lists the first members.
        const others = members.filter((machine) => machine !== 'm4')
        const quorum = [...others.slice(1), 'm4']
        await world.apply({ crash: members })
        await world.apply({ boot: quorum })
        await world.eventually(() => world.apply({ put: { key: '/a', to: 'm4' } }))
        world.assert({ members, on: quorum })

        await world.apply({ crash: 'follower' })
        const { ok } = await world.apply({
          put: { key: '/b', to: 'leader' },
          'allow-failure': true,
        })
        expect(ok).toBe(false)
      })
    })
  })
})
