// After the bootstrap, Raft alone decides who the members are.

import { check } from 'etcdsim/testing'
import fc from 'fast-check'
import { describe, test } from 'vitest'
import { clusters, NO_TIMEOUT, PROTOCOLS, SEARCH } from './clusters.ts'

describe('a change of members keeps the acknowledged writes', NO_TIMEOUT, () => {
  test.each(PROTOCOLS)('on %s', async (protocol) => {
    const inputs = fc.constantFrom('m1', 'm2', 'm3')
    const scenarios = clusters(protocol, { min: 3, max: 4 })

    await check(scenarios, { ...SEARCH, inputs }, async (world, old) => {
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
