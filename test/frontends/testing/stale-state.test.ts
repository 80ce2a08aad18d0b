// `world.eventually` does not accept a state that the test's latest steps are about to undo.

import { describe, expect, test } from 'vitest'
import { simulate, type World } from '../../../src/frontends/testing/testing.ts'
import { rewind } from '../../../src/harness/engine/rewind.ts'
import { always, type EtcdVersion, Simulation, scenario } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const STALE = /timed out .* It held at the call, but only until the latest steps took effect/
const SOON = { within: '3s' } as const

/** Runs a body with a follower that hears of everything 100 ms late. */
const withSlowFollower = (body: (world: World) => Promise<unknown>, version: EtcdVersion = '3.6') =>
  simulate({ 'etcd-version': version, cluster: 3 }, { seed: 1 }, async (world) => {
    await world.apply({ select: { role: 'follower', as: 'slow' } })
    await world.apply({ delay: { from: 'leader', to: 'slow', by: '80ms' }, 'allow-failure': true })
    await body(world)
  })

const put = (world: World, key: string, value: string, ttl?: number) =>
  world.apply({ put: { key, value, to: 'leader', ...(ttl && { ttl }) } })

const splitIntoThree = (world: World) => world.apply({ partition: [['m1'], ['m2'], ['m3']] })

describe('eventually does not accept', () => {
  test.each(sampleCases(['3.6', '0.4'] as const))(
    'the absence of a key that a follower has yet to apply, on %s',
    (version) =>
      expect(
        withSlowFollower(async (world) => {
          await put(world, '/job', 'x', 600)
          await world.eventually({ store: { '/job': null }, on: 'slow' }, SOON)
        }, version),
      ).rejects.toThrow(STALE),
  )

  test('a leader that has lost its quorum', () =>
    expect(
      simulate(3, { seed: 1 }, async (world) => {
        await splitIntoThree(world)
        await world.eventually({ leader: 'any' }, SOON)
      }),
    ).rejects.toThrow(STALE))

  longTest('that leader, if its election timeout is long', () =>
    expect(
      simulate(
        { cluster: { size: 3, flags: ['--election-timeout=6000'] } },
        { seed: 1 },
        async (world) => {
          await splitIntoThree(world)
          await world.eventually({ leader: 'any' })
        },
      ),
    ).rejects.toThrow(STALE),
  )

  longTest('that leader, if an event is asserted too', () =>
    expect(
      simulate(3, { seed: 1 }, async (world) => {
        await splitIntoThree(world)
        await world.eventually({ leader: 'any', event: { kind: 'link.dropping' } }, SOON)
      }),
    ).rejects.toThrow(STALE),
  )

  test('the health of a cluster whose leader shuts down, and hands over first', () =>
    expect(
      simulate(3, { seed: 1 }, async (world) => {
        await world.apply({ stop: 'leader' })
        await world.eventually({ healthy: true }, SOON)
      }),
    ).rejects.toThrow('timed out'))

  longTest('a value that an earlier step has written, and a later one replaces', () =>
    expect(
      withSlowFollower(async (world) => {
        await put(world, '/a', 'old')
        await world.advance('50ms')
        await put(world, '/a', 'new')
        await put(world, '/other', 'x')
        await world.advance('40ms')
        await world.eventually({ store: { '/a': 'old' }, on: 'slow' }, SOON)
      }),
    ).rejects.toThrow(STALE),
  )

  longTest('a value that has outlived its TTL, and that the latest step replaces', () =>
    expect(
      withSlowFollower(async (world) => {
        await put(world, '/a', 'old', 2)
        await world.advance('1.7s')
        await put(world, '/a', 'old')
        await world.advance('100ms')
        await put(world, '/a', 'new')
        await world.eventually({ store: { '/a': 'old' }, on: 'slow' }, SOON)
      }),
    ).rejects.toThrow(STALE),
  )

  longTest('a value that is stale on a follower, and has been restored on the leader', () =>
    withSlowFollower(async (world) => {
      await put(world, '/a', 'x')
      await world.advance('1s')
      await put(world, '/a', 'y')
      await put(world, '/a', 'x')
      const before = Date.now()

      await world.eventually({ store: { '/a': 'x' }, on: world.machines })

      expect(Date.now()).toBeGreaterThan(before)
    }),
  )

  longTest('a stale state on one of several machines', () =>
    withSlowFollower(async (world) => {
      await put(world, '/job', 'x', 2)
      const absent = { store: { '/job': null }, on: world.machines }

      await world.eventually(absent)

      world.assert(absent)
    }),
  )
})

describe('eventually returns at once for', () => {
  async function expectNoWait(world: World, ...args: Parameters<World['eventually']>) {
    const before = Date.now()
    await world.eventually(...args)
    expect(Date.now()).toBe(before)
  }

  test('a state that lasts', () =>
    simulate(1, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x')
      await expectNoWait(world, { leader: 'any' })
    }))

  test('a state that the latest step has brought about, although it ends', () =>
    simulate(1, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x', 2)
      await expectNoWait(world, { store: { '/a': 'x' }, on: 'm1' })
    }))

  test('a state that also ends without the later steps', () =>
    simulate(1, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x', 2)
      await put(world, '/b', 'x')
      await expectNoWait(world, { store: { '/a': 'x' }, on: 'm1' })
    }))

  longTest('a state that a generated fault is about to end', () =>
    simulate(3, { seed: 1, faults: [{ at: '100ms', isolate: 'leader' }] }, async (world) => {
      await put(world, '/a', 'x')
      await world.advance('200ms')
      await expectNoWait(world, { leader: world.leader ?? '' })
    }),
  )

  longTest('a state that the steps undo only after more than 5 s', () =>
    simulate(1, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x')
      await put(world, '/a', 'x', 7)
      await expectNoWait(world, { store: { '/a': 'x' }, on: 'm1' })
    }),
  )

  longTest('a state that a step of more than 5 s ago is about to end', () =>
    simulate(1, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x')
      await put(world, '/a', 'x', 7)
      await world.advance('6s')
      await put(world, '/b', 'x')
      await expectNoWait(world, { store: { '/a': 'x' }, on: 'm1' })
    }),
  )

  longTest('a state that lasts for the whole of within', () =>
    simulate(3, { seed: 1 }, async (world) => {
      await splitIntoThree(world)
      await expectNoWait(world, { leader: 'any' }, { within: '100ms' })
      await world.apply({ heal: true })
    }),
  )

  test('a function', () =>
    simulate(3, { seed: 1 }, async (world) => {
      await splitIntoThree(world)
      await expectNoWait(world, ({ leaders }) => leaders.length === 1)
      await world.apply({ heal: true })
    }))
})

longTest('the look ahead does not change the run', async () => {
  const run = (isWaiting: boolean) =>
    simulate(3, { seed: 1 }, async (world) => {
      await put(world, '/a', 'x', 2)
      await put(world, '/b', 'x')
      if (isWaiting) await world.eventually({ store: { '/a': 'x' }, on: world.leader ?? '' })
      await world.advance('3s')
      return world.simulation.trace.length
    })

  expect(await run(true)).toBe(await run(false))
})

test('a run can be repeated if allowViolations names one of its properties', () => {
  const options = { properties: [always('mine', () => false)], allowViolations: ['mine'] }
  const run = Simulation.start(scenario({ cluster: 1, duration: '5s' }), options)
  run.runToEnd()

  expect(rewind(run, 1_000_000).now).toBe(1_000_000)
})
