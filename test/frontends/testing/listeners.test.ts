import { expect, expectTypeOf, test } from 'vitest'
import { simulate } from '../../../src/frontends/testing/testing.ts'

test('a listener gets the events of a group at their time, with the fields of a trace', () =>
  simulate(3, { seed: 1 }, async (world) => {
    const kinds = new Set<string>()
    const elections: object[] = []
    world.on('raft.*', (event) => {
      kinds.add(event.kind)
      expect(world.simulation.now).toBe(event.t)
      if (event.kind !== 'raft.became-leader') return
      expectTypeOf(event.term).toEqualTypeOf<number>()
      elections.push(event)
    })

    await world.apply({ crash: 'leader' })
    await world.advance('5s')

    expect(elections).toMatchObject([{ machine: world.leader, term: 3 }])
    expect([...kinds].filter((kind) => !kind.startsWith('raft.'))).toEqual([])
    expect(kinds).toContain('raft.voted')
  }))

test('a listener can apply steps, and is not called after it has unsubscribed', () =>
  simulate(3, { seed: 1 }, async (world) => {
    const crashed: (string | null)[] = []
    const off = world.on('machine.crashed', async ({ machine }) => {
      crashed.push(machine)
      off()
      await world.apply({ crash: 'm2', duration: '1s' })
    })

    await world.apply({ crash: 'm1', duration: '1s' })
    await world.advance('500ms')

    expect(crashed).toEqual(['m1'])
    expect(world.simulation.machine('m2')?.power).toBe('off')
  }))

test.each([
  ['throws', (): void => expect('listener').toBe('silent')],
  ['rejects', async () => expect('listener').toBe('silent')],
])('a listener that %s fails the test', async (_, listener) => {
  const run = simulate(1, { seed: 1 }, async (world) => {
    world.on('kv.changed', listener)
    await world.apply({ put: { key: 'a' } })
  })

  await expect(run).rejects.toThrow(/'listener' to be 'silent'/)
})

test('rejects kinds that do not exist, or that the scenario cannot produce', () =>
  simulate(1, { seed: 1 }, async (world) => {
    // @ts-expect-error The kind is misspelt.
    expect(() => world.on('raft.became-leder', () => {})).toThrow(
      /Did you mean "raft.became-leader"/,
    )
    expect(() => world.on('standby.*', () => {})).toThrow(/would never be called/)
    await world.apply({ put: { key: 'a' } })
  }))
