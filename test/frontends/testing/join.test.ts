import { expect, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'

test('apply waits for a join, and rejects with the reason if it fails', () =>
  simulate({ cluster: { size: 3, spares: 1 } }, { seed: 1 }, async (world) => {
    await world.apply({ put: { key: '/a', value: '1' } })
    await world.apply({ join: 'm4' })
    expect(world.simulation.members()).toHaveLength(4)
    expect(world.simulation.now).toBeLessThan(30_000_000)
    expect(await world.apply({ get: { key: '/a', to: 'm4' } })).toMatchObject({ value: '1' })
    await world.apply({ crash: ['m1', 'm2'] })
    await world.apply({ 'replace-member': 'm3', 'allow-failure': true })
    await expect(world.apply({ join: 'm3' })).rejects.toThrow(/already joining or being replaced/)
  }))

test('apply waits for a promotion and a removal', () =>
  simulate({ cluster: { size: 1, spares: 1 } }, { seed: 1 }, async (world) => {
    await world.apply([{ join: { machine: 'm2', learner: true } }, { promote: 'm2' }])
    expect(world.simulation.world.membership.current.voters).toEqual(['m1', 'm2'])
    await world.apply({ 'remove-member': 'm2' })
    expect(world.members).toEqual(['m1'])
    await expect(world.apply({ promote: { machine: 'm2', timeout: '1s' } })).rejects.toThrow(
      /m2 is not a member/,
    )
  }))
