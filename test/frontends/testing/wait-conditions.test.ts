// `world.eventually` waits for members to catch up, for a leader that a majority follows, and for the
// test's own changes of members.

import { describe, expect, test } from 'vitest'
import {
  type ScenarioArgument,
  simulate,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import { rewind } from '../../../src/harness/engine/rewind.ts'
import { always, type EtcdVersion, Simulation, scenario } from '../../../src/index.ts'
import { describeLong, longTest, sampleCases } from '../../support/long-suite.ts'

type Body = (world: World) => Promise<unknown>

const SOON = { within: '3s' } as const
const TIMED_OUT = /eventually\(\) timed out/
const SEEDS = [1, 2, 3, 4, 5, 6, 7, 8, 9, 10]

/** Runs a body with a follower that hears of everything 80 ms late. */
const withSlowFollower = (body: Body, version: EtcdVersion = '3.6') =>
  simulate({ 'etcd-version': version, cluster: 3 }, { seed: 1 }, async (world) => {
    await world.apply({ select: { role: 'follower', as: 'slow' } })
    await world.apply({ delay: { from: 'leader', to: 'slow', by: '80ms' }, 'allow-failure': true })
    await body(world)
  })

/** Declares a test whose body must pass on ten seeds. Its faults end afterwards. */
function onTenSeeds(name: string, body: Body, cluster: ScenarioArgument = 3): void {
  longTest(name, async () => {
    for (const seed of SEEDS) {
      await simulate(cluster, { seed }, async (world) => {
        await body(world)
        await world.apply({ 'stop-faults': true })
        await world.eventually({ healthy: true })
      })
    }
  })
}

/** A wait that times out fails its test even if the body catches the error, so this runs the whole test. */
function timesOutOnTenSeeds(name: string, body: Body, cluster: ScenarioArgument = 3): void {
  longTest(name, async () => {
    for (const seed of SEEDS)
      await expect(simulate(cluster, { seed }, body)).rejects.toThrow(TIMED_OUT)
  })
}

const put = (world: World, key: string, value: string, ttl?: number) =>
  world.apply({ put: { key, value, to: 'leader', ...(ttl && { ttl }) } })

const followerOf = (world: World) => world.machines.find((one) => one !== world.leader) ?? ''
const splitIntoThree = (world: World) => world.apply({ partition: [['m1'], ['m2'], ['m3']] })

async function expectNoWait(world: World, ...args: Parameters<World['eventually']>) {
  const before = Date.now()
  await world.eventually(...args)
  expect(Date.now()).toBe(before)
}

describe('data', () => {
  test.each(sampleCases(['3.6', '0.4'] as const))(
    'a follower that has yet to apply a key does not lack it, on %s',
    (version) =>
      expect(
        withSlowFollower(async (world) => {
          await put(world, '/job', 'x', 600)
          await world.eventually({ store: { '/job': null }, on: 'slow' }, SOON)
        }, version),
      ).rejects.toThrow(TIMED_OUT),
  )

  test('a timeout names the member that has not caught up', () =>
    expect(
      withSlowFollower(async (world) => {
        await put(world, '/job', 'x')
        await world.eventually({ store: { '/job': null }, on: 'slow' }, { within: '10ms' })
      }),
    ).rejects.toThrow(/m\d has not caught up: it has applied \d+ of the \d+ entries/))

  longTest('a value that is stale on a follower, and has been restored, counts only later', () =>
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

  timesOutOnTenSeeds("a follower does not lack an application's key", async (world) => {
    const leader = world.leader ?? ''
    await world.runApp(() => world.v3(leader).put('/job', 'x'), { on: leader })
    await world.eventually({ store: { '/job': null }, on: followerOf(world) }, SOON)
  })

  for (const fault of ['crash', 'isolate'] as const) {
    timesOutOnTenSeeds(
      `a follower does not lack a key after ${fault} of the leader`,
      async (world) => {
        const follower = followerOf(world)
        await put(world, '/job', 'x')
        await world.apply(fault === 'crash' ? { crash: 'leader' } : { isolate: 'leader' })
        await world.eventually({ store: { '/job': null }, on: follower }, { within: '10s' })
      },
    )
  }

  for (const version of ['0.4', '3.4', '3.6'] as const) {
    timesOutOnTenSeeds(
      `a member does not lack a key after all have lost power, on ${version}`,
      async (world) => {
        const follower = followerOf(world)
        await put(world, '/job', 'x')
        await world.apply({ crash: world.machines, duration: '1s' })
        await world.eventually({ store: { '/job': null }, on: follower }, { within: '20s' })
      },
      { 'etcd-version': version, cluster: 3 },
    )
  }

  onTenSeeds('a key that has just been given a short TTL still counts', async (world) => {
    await put(world, '/a', 'x')
    await put(world, '/a', 'x', 3)
    await world.eventually({ store: { '/a': 'x' }, on: world.machines }, SOON)
  })

  longTest(
    'a member is expected to catch up while the etcd of a majority is in a restart loop',
    () =>
      expect(
        simulate(3, { seed: 1 }, async (world) => {
          const leader = world.leader ?? ''
          const others = world.machines.filter((one) => one !== leader)
          await put(world, '/a', 'x')
          await world.apply({ 'corrupt-disk': others })
          await world.apply({ kill: others })
          await world.apply({ put: { key: '/b', value: 'y', to: leader }, 'allow-failure': true })
          await world.advance('30s')
          await world.eventually({ store: { '/a': 'x' }, on: leader })
        }),
      ).rejects.toThrow(/m\d has not caught up/),
  )

  onTenSeeds('a member that does not hear the leader counts as it is', async (world) => {
    const follower = followerOf(world)
    await world.apply({ isolate: follower })
    await put(world, '/a', 'x')
    await expectNoWait(world, { store: { '/a': null }, on: follower })
  })

  onTenSeeds('so does one that hears no majority, if there is no leader', async (world) => {
    const follower = followerOf(world)
    await world.apply({ isolate: follower })
    await put(world, '/a', 'x')
    await splitIntoThree(world)
    await expectNoWait(world, { store: { '/a': null }, on: follower })
  })

  longTest.each(SEEDS)('a forced recovery may shorten the log: seed %i', (seed) =>
    simulate({ cluster: 3, 'allow-etcd-failure': true }, { seed }, async (world) => {
      const survivor = followerOf(world)
      await put(world, '/kept', 'x')
      await world.advance('1s')
      await world.apply({ isolate: survivor })
      for (let count = 0; count < 12; count += 1) await put(world, '/lost', 'x')
      await world.apply({ reboot: { machine: survivor, flags: ['--force-new-cluster'] } })
      await world.advance('15s')

      await world.eventually({ store: { '/kept': 'x' }, on: survivor }, SOON)
    }),
  )
})

describe('roles', () => {
  test('a leader that has lost its majority does not count, even at the deadline', () =>
    expect(
      simulate(3, { seed: 1 }, async (world) => {
        await splitIntoThree(world)
        await world.eventually({ leader: 'any' }, { within: '100ms' })
      }),
    ).rejects.toThrow(/no majority follows the leader m\d and is connected to it/))

  test('a function has no such condition', () =>
    simulate(3, { seed: 1 }, async (world) => {
      await splitIntoThree(world)
      await expectNoWait(world, ({ leaders }) => leaders.length === 1)
      await world.apply({ heal: true })
    }))

  test('nor has assert', () =>
    simulate(3, { seed: 1 }, async (world) => {
      await splitIntoThree(world)
      world.assert({ leader: 'any' })
      await world.apply({ heal: true })
    }))

  for (const fault of ['isolate', 'stop'] as const) {
    onTenSeeds(`after ${fault} of the leader, the wait returns its successor`, async (world) => {
      const old = world.leader ?? ''
      await world.apply(fault === 'stop' ? { stop: old } : { isolate: old })

      await world.eventually({ leader: 'any' })

      expect(world.leader).not.toBe(old)
    })
  }

  timesOutOnTenSeeds('an isolated member is no follower', async (world) => {
    const follower = followerOf(world)
    await world.apply({ isolate: follower })
    await world.eventually({ followers: [follower] }, SOON)
  })

  timesOutOnTenSeeds('an isolated leader is not the only leader', async (world) => {
    const old = world.leader ?? ''
    await world.apply({ isolate: old })
    await world.eventually({ leaders: [old] }, SOON)
  })

  timesOutOnTenSeeds('a leader whose majority shuts down does not count', async (world) => {
    await world.apply({ stop: 'followers' })
    await world.eventually({ leader: 'any' }, SOON)
  })

  timesOutOnTenSeeds(
    'a leader of etcd 0.4 without followers does not count, although it never steps down',
    async (world) => {
      await world.apply({ crash: 'followers' })
      await world.eventually({ leader: 'any' }, SOON)
    },
    { 'etcd-version': '0.4', cluster: 3 },
  )

  onTenSeeds('a new leader has a follower', async (world) => {
    await world.apply({ crash: 'leader' })
    await world.eventually({ leader: 'any' })
    await world.apply({ get: { key: '/a', to: 'follower' } })
  })

  for (const isThirdDown of [false, true]) {
    const suffix = isThirdDown ? ', also if a third member is down' : ''
    onTenSeeds(`the wait ends soon after a stall, and a write succeeds${suffix}`, async (world) => {
      if (isThirdDown) await world.apply({ crash: 'follower' })
      await world.apply({ partition: [['m1'], ['m2'], ['m3']], duration: '900ms' })
      await world.advance('901ms')
      const before = Date.now()

      await world.eventually({ leader: 'any' })

      expect(Date.now() - before).toBeLessThan(8000)
      await put(world, '/a', 'x')
    })
  }
})

describeLong('changes of members', () => {
  onTenSeeds('replacements in a loop do not overlap', async (world) => {
    for (const machine of ['m1', 'm2', 'm3']) {
      await world.apply({ 'replace-member': machine, duration: '2s' })
      await world.eventually({ healthy: true })
      expect(world.simulation.world.replacements).toEqual([])
      expect(world.members).toHaveLength(3)
    }
  })

  onTenSeeds('a wait that names the members passes while the third is out', async (world) => {
    await world.apply({ 'replace-member': 'm3', duration: '50s' })
    await world.eventually({ healthy: true, members: ['m1', 'm2'] }, { within: '30s' })
  })

  test('a timeout names the step', () =>
    expect(
      simulate(3, { seed: 1 }, async (world) => {
        await world.apply({ 'replace-member': 'm3', duration: '50s' })
        await world.eventually({ healthy: true }, { within: '30s' })
      }),
    ).rejects.toThrow(/the step \(.*m3.*\) has not finished, because its duration has not passed/))

  test('a replacement that a search has generated is not waited for', () =>
    simulate(
      3,
      { seed: 1, faults: [{ at: '100ms', 'replace-member': 'm3', duration: '50s' }] },
      async (world) => {
        await world.advance('20s')
        await expectNoWait(world, { healthy: true })
      },
    ))

  test('the end of a run waits for a replacement', () =>
    simulate(3, { seed: 1 }, async (world) => {
      await world.apply({ 'replace-member': 'm3', duration: '2s' })
      await world.eventually({ members: ['m1', 'm2'] })
      await world.eventually({ members: ['m1', 'm2', 'm3'] })
    }))
})

test('a run can be repeated if allowViolations names one of its properties', () => {
  const options = { properties: [always('mine', () => false)], allowViolations: ['mine'] }
  const run = Simulation.start(scenario({ cluster: 1, duration: '5s' }), options)
  run.runToEnd()

  expect(rewind(run, 1_000_000).now).toBe(1_000_000)
})
