import { describe, expect, test } from 'vitest'
import {
  check,
  type ScenarioArgument,
  simulate,
  type World,
} from '../../../src/frontends/testing/testing.ts'
import { type Step, scenario } from '../../../src/index.ts'
import { longTest, sampleCases } from '../../support/long-suite.ts'

const run = <T>(body: (world: World) => T | Promise<T>, cluster: ScenarioArgument = 3) =>
  simulate(cluster, { seed: 1, echo: false }, body)

describe('a write survives the loss of the leader', () => {
  const body = (faults: readonly Step[]) => async (world: World) => {
    await world.apply({ put: { key: '/job', value: 'worker-1' } })
    const old = world.leader
    await world.apply(faults)
    await world.advance('5s')
    expect(world.leader, 'the leader').not.toBe(old)
    expect(await world.apply({ get: { key: '/job', to: 'leader' } })).toMatchObject({
      value: 'worker-1',
    })
  }

  test('passes with a crash', () => run(body([{ crash: 'leader', duration: '10s' }])))

  test('fails without the crash', () => expect(run(body([]))).rejects.toThrow(/^the leader/))
})

longTest('one discovery token gives one cluster', () =>
  check(
    { cluster: { size: 3, bootstrap: 'discovery' } },
    { from: 'power-on', seed: 1, runs: 3 },
    async (world) => {
      await world.advance('80s')
      expect(world.simulation.registry()).toBeDefined()
    },
  ),
)

describe('the scenario of a test', () => {
  const noLeader = { cluster: 3, expect: [{ at: '10s', leader: 'none' }] }

  test.each<readonly [string, ScenarioArgument, RegExp]>(
    sampleCases([
      ['an expectation', scenario({ ...noLeader, duration: '20s' }), /Expected: leader: "none"/],
      ['an expectation after the body', noLeader, /Expected: leader: "none"/],
      [
        'a step',
        { cluster: 3, steps: [{ at: '20s', resume: 'm1' }], duration: '21s' },
        /m1 was not paused/,
      ],
      [
        'a request',
        { cluster: 3, steps: [{ at: '20s', etcdctl: 'get a --rev=9' }], duration: '21s' },
        /^A step failed/,
      ],
      [
        'an expectation without an end',
        {
          cluster: 3,
          steps: [
            { at: '8s', kill: 'm1' },
            { at: '9s', kill: 'm2' },
          ],
          expect: [{ never: { event: { kind: 'process.exited' } }, since: '7s' }],
        },
        /Expected: never/,
      ],
    ]),
  )('fails it through %s', (_, cluster, message) =>
    expect(run(() => undefined, cluster)).rejects.toThrow(message),
  )

  longTest('runs past its last request, and decides expectations without an end', () =>
    run(() => undefined, {
      cluster: 3,
      steps: [{ at: '20s', put: { key: '/a', value: '1' }, as: 'write' }],
      expect: [{ always: { leader: 'any' }, since: '10s' }],
    }),
  )

  test.each(sampleCases(['0.4', '3.4', '3.6']))(
    'has all members when the body starts, on etcd %s',
    (version) =>
      run(
        (world) => {
          expect([world.members, world.machines]).toEqual([
            ['m1', 'm2', 'm3'],
            ['m1', 'm2', 'm3'],
          ])
          expect(world.simulation.scenario.discovery).toBeNull()
        },
        { cluster: { size: 3, spares: 1 }, 'etcd-version': version },
      ),
  )
})

describe('world.apply', () => {
  const failing = { etcdctl: 'get a --rev=9' }

  test.each<readonly [Step, RegExp]>(
    sampleCases([
      [failing, /^A step failed/],
      [{ resume: 'm1' }, /had no effect, because m1 was not paused/],
      [{ heal: true }, /had no effect/],
      [{ at: '1m', resume: 'm1' }, /^The step at 1m never ran/],
      [{ when: { kind: 'machine.crashed' }, kill: 'm1' }, /never ran/],
    ]),
  )('fails the test for %j', (step, message) =>
    expect(run((world) => world.apply(step))).rejects.toThrow(message),
  )

  test('returns the result of a request that may fail', () =>
    run(async (world) => {
      const result = await world.apply({ ...failing, 'allow-failure': true })
      expect(result).toMatchObject({ ok: false, exitCode: 1 })
    }))

  test('can be retried by eventually', () =>
    run(async (world) => {
      await world.apply({ pause: ['m2', 'm3'], duration: '20s' })
      await world.eventually(() => world.apply({ put: { key: '/a', value: '1' } }))
      expect(world.simulation.now).toBeGreaterThan(20_000_000)
    }))

  test('runs beside another request, and returns as soon as its own has ended', () =>
    run(async (world) => {
      const change = world.apply({ watch: { key: '/a' } })
      await world.advance('1s')
      const before = world.simulation.now
      await world.apply({ put: { key: '/a', value: '1' } })
      expect(await change).toMatchObject({ value: '1' })
      expect(world.simulation.now - before).toBeLessThan(100_000)
    }))

  test('defines aliases, which url and v3 accept like roles', () =>
    run(async (world) => {
      const old = world.url('leader')
      await world.apply({ crash: 'leader', as: 'old' })
      expect(() => world.url('leader')).toThrow(/TESTING_NO_SUCH_ROLE/)
      await world.eventually(() =>
        world
          .v3('leader')
          .put('a', '1')
          .then(() => true),
      )
      expect(world.url('old')).toBe(old)
      expect(new Set([old, world.url('leader'), world.url('follower')]).size).toBe(3)
    }))
})

test.each<readonly [string, (world: World) => unknown]>([
  ['advance', (world) => void world.advance('1s')],
  ['eventually', (world) => void world.eventually(() => true)],
  ['apply', (world) => [world.apply({ kill: 'm1' }), world.advance('1s')][1]],
])('a forgotten await of %s fails the test', (method, body) =>
  expect(run(body)).rejects.toThrow(`did not await a call of world.${method}()`),
)
