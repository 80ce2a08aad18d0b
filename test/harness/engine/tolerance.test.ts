import { describe, expect, test } from 'vitest'
import type { Duration } from '../../../src/base/text/duration.ts'
import { simulate } from '../../../src/frontends/testing/testing.ts'
import type { ScenarioInput } from '../../../src/harness/scenario/schema.ts'
import { always, runScenario, Simulation, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

const pause = (at: string, duration: string) => ({ at, pause: 'm1', duration })
const leader = { leader: 'any' }

const FORMS = {
  always: (tolerance: Duration) => ({ expect: [{ always: leader, since: '4s', tolerance }] }),
  never: (tolerance: Duration) => ({
    expect: [{ never: { leader: 'none' }, since: '4s', tolerance }],
  }),
  property: (tolerance: Duration) => ({ properties: [{ always: leader, tolerance }] }),
}

describe.each(Object.entries(FORMS))('the tolerance of %s', (_, claim) => {
  const build = (tolerance: Duration, input: Partial<ScenarioInput>) =>
    scenario({ cluster: 1, duration: '20s', ...claim(tolerance), ...input })
  const failuresOf = (...args: Parameters<typeof build>) =>
    runScenario(build(...args))
      .failures.map(({ message }) => message)
      .join()
  const steps = [pause('5s', '1s'), pause('7s', '2s'), pause('10s', '3s')]

  test('applies to each interval, and includes its bound', () => {
    expect(failuresOf('3s', { steps })).toBe('')
  })

  test('reports the start and the length of the first interval that is too long', () => {
    expect(failuresOf('1s', { steps })).toContain(
      'for 2s from 7s, longer than the tolerance of 1s: m1 is paused',
    )
  })

  test('fails at the time at which it runs out', () => {
    const run = runScenario(build('1s', { steps }))

    expect(run.failures.map(({ at }) => at)).toEqual([8_000_001])
    expect(run.report()).toMatchObject({ at: 8_000_001, isHealthy: false })
  })

  test('runs out although no event happens', () => {
    const input = { steps: [{ at: '5s', crash: 'm1' }], duration: '2h5s' }

    expect(failuresOf('1h', input)).toContain('for at least 2h from 5s')
  })

  test('is measured separately in a fork', () => {
    const trunk = Simulation.start(build('2s', { steps: [pause('5s', '3s')] }))
    trunk.runUntil('6s')
    const [same, healed] = [trunk.fork(), trunk.fork()]
    healed.apply({ heal: true })
    const reports = [healed, same, trunk].map((run) => {
      run.runToEnd()
      return JSON.stringify([run.violations(), run.expectations()]).includes('for 3s from 5s')
    })

    expect(reports).toEqual([false, true, true])
  })

  test('does not change the run', () => {
    const plain = runScenario(scenario({ cluster: 1, steps, duration: '20s' }))

    expect(runScenario(build('1s', { steps })).fingerprint).toBe(plain.fingerprint)
  })
})

test('a test with a body continues until the length is known', async () => {
  const properties = [always('up', ({ healthy }) => healthy, { tolerance: '100ms' })]
  const run = (duration: Duration) =>
    simulate(1, { properties }, async (world) => {
      await world.apply({ pause: 'm1', duration })
      await world.advance('3s')
    })

  await run('100ms')
  await expect(run('2s')).rejects.toThrow('always("up") is false for 2s from')
  await expect(run('1m')).rejects.toThrow('always("up") is false for at least 3s from')
})

longTest('an interval includes the time that is skipped', () => {
  const properties = [{ always: { store: { a: null }, on: 'm1' }, tolerance: '1d' }]
  const steps = [
    { at: '1m', etcdctl: 'put a 1' },
    { at: '2d1m1s', etcdctl: 'del a' },
  ]
  const run = runScenario(scenario({ cluster: 1, steps, properties, duration: '7d' }), {
    maxEvents: 2e5,
  })

  expect(run.failures.map(({ message }) => message)).toEqual([
    expect.stringMatching(/for 2d.* from 1m/),
  ])
})

longTest.each([0, 3, 6, 9])(
  'short intervals in a restart loop do not add up to 30m%ds',
  (seconds) => {
    const loop = scenario({
      'etcd-version': '0.4',
      cluster: { size: 1, bootstrap: 'discovery' },
      steps: [{ at: '0s', discovery: 'refusing' }],
      from: 'power-on',
      duration: '3h',
    })
    const property = always('p', ({ members }) => members.length > 0, {
      tolerance: `30m${seconds}s` as Duration,
    })

    expect(runScenario(loop, { properties: [property] }).violations).toEqual([])
  },
)

longTest.each([1, 2, 3])(
  'a rolling upgrade keeps its bound unless the leader crashes: seed %d',
  (seed) => {
    const run = (faults: NonNullable<ScenarioInput['steps']>) => {
      const steps = [
        { at: '9s', workload: { for: '15s', clients: 1, pause: '100ms' } },
        ...[1, 2, 3].map((n) => ({
          at: `${5 + 5 * n}s`,
          upgrade: { machine: `m${n}`, to: '3.6' },
        })),
        ...faults,
      ]
      const bound = { always: leader, since: '9s', tolerance: '500ms' }
      const input = { 'etcd-version': '3.5', cluster: 3, steps, expect: [bound], duration: '40s' }
      return runScenario(scenario(input), { seed, strict: true }).failures
    }

    expect(run([])).toEqual([])
    expect(run([{ at: '12s', crash: 'leader', duration: '1s' }])).toMatchObject([
      { received: expect.stringMatching(/^leader: "none" for ([89]\d\dms|1\.\d+s) from 12s/) },
    ])
  },
)

test.each([
  [{ never: { leader: 'none' }, for: '2s' }, 'Use "tolerance"'],
  [{ never: { leader: 'none', for: '2s' } }, 'Use "tolerance"'],
  [{ by: '5s', ...leader, tolerance: '2s' }, 'only applies'],
  [{ never: { 'exit-code': 1 }, tolerance: '2s' }, 'only applies'],
  [{ always: leader, since: '8s', tolerance: '2s' }, 'cannot fail'],
])('rejects %j', (item, message) => {
  expect(() => scenario({ cluster: 1, expect: [item], duration: '10s' })).toThrow(message)
})
