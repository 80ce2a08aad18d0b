import { expect, test } from 'vitest'
import type { ClusterView } from '../../../src/analysis/invariants/property.ts'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'

const run = (body: (world: World) => Promise<unknown>, strict = false) =>
  simulate({ cluster: { size: 1, spares: 1 } }, { seed: 1, echo: false, strict }, body)

test('a wait for an event that has already occurred names that event', async () => {
  const result = run(async (world) => {
    await world.apply({ join: 'm2' })
    await world.eventually({ event: { kind: 'member.added' } }, { within: '1s' })
  })

  await expect(result).rejects.toThrow(/Nearest: member.added on m\d at \S+, before the window/)
})

test('an event in the microsecond of the call is before the window too', async () => {
  const result = run(async (world) => {
    const elected = { event: { kind: 'raft.became-leader' } } as const
    await world.apply({ reboot: 'm1' })
    await world.eventually(elected)
    await world.eventually(elected, { within: '1s' })
  })

  await expect(result).rejects.toThrow(/Nearest: raft.became-leader .*, before the window/)
})

test('a fault without effect names allow-failure in the syntax of the test', async () => {
  const result = run(async (world) => {
    await world.apply({ 'drop-response': { from: 'operator' } })
    await world.advance('1s')
  }, true)

  await expect(result).rejects.toThrow("add `'allow-failure': true` to it")
})

test.each([
  ['assertions', { leader: 'any' }],
  ['a function', ({ leaders }: ClusterView) => leaders.length > 0],
] as const)('world.always with %s fails when the tolerance runs out', async (_, condition) => {
  let since = 0
  const result = run(async (world) => {
    world.always(condition, { tolerance: '1s' })
    await world.apply({ crash: 'm1', duration: '3s' })
    since = world.simulation.now
    await world.advance('10s')
  })
  const error = await result.catch((thrown: unknown) => thrown)

  expect(error).toHaveProperty('failures.0.at', since + 1_000_001)
})
