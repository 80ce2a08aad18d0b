// `quorum`, faults that last for ever, and faults that repeat.

import { describe, expect, test } from 'vitest'
import { always, check, simulate } from '../../../src/frontends/testing/testing.ts'
import { parseScenario } from '../../../src/harness/scenario/parse.ts'
import { type Run, runScenario, type Step } from '../../../src/index.ts'
import { roundTrip } from './round-trip.ts'

const parse = (steps: string, expectations = '', cluster = '3') =>
  parseScenario(
    `{ cluster: ${cluster}, duration: 40s, steps: [${steps}], expect: [${expectations}] }`,
    {
      file: 'a.yaml',
      read: () => undefined,
    },
  )

const run = (...args: Parameters<typeof parse>) => runScenario(parse(...args))
const outcomesOf = (...args: Parameters<typeof parse>) =>
  run(...args).expectations.map(({ holds }) => holds)
const activeKindsOf = ({ endState }: Run) =>
  endState()?.world.activeFaults.map(({ action }) => action.kind)

describe('quorum', () => {
  const KEPT = '{ always: { quorum: true }, since: 9s }'

  test.each([
    ['{ at: 10s, crash: leader, duration: 5s }', true],
    ['{ at: 10s, isolate: leader, duration: 5s }', true],
    ['{ at: 10s, pause: [m1, m2], duration: 1ms }', false],
    ['{ at: 10s, partition: [[m1], [m2], [m3]], duration: 1s }', false],
    ['{ at: 10s, crash: m1 }, { at: 12s, kill: m2 }', false],
  ])('with %s, it is kept: %s', (steps, isKept) => {
    expect(outcomesOf(steps, KEPT)).toEqual([isKept])
  })

  test('is false until the cluster has formed', () => {
    expect(outcomesOf('', '{ at: 1ms, quorum: false }, { at: 9s, quorum: true }')).toEqual([
      true,
      true,
    ])
  })

  test('counts a voter that has not started, but no learner', () => {
    const add = (flag: string) =>
      `{ at: 10s, etcdctl: "member add m2 --peer-urls=http://10.9.9.9:2380${flag}" }`

    expect(outcomesOf(add(' --learner'), KEPT, '1')).toEqual([true])
    expect(run(add(''), KEPT, '1').expectations[0]?.actual).toContain(
      'no majority of the voters (m1, 1 without a machine)',
    )
  })

  test('is a field of the view', async () => {
    const properties = [always('it has a quorum', ({ quorum }) => quorum)]
    const pause = (machines: string[]) =>
      simulate(3, { properties }, async (world) => {
        await world.apply({ pause: machines, duration: '1s' })
        await world.advance('5s')
      })

    await pause(['m1'])
    await expect(pause(['m1', 'm2'])).rejects.toThrow('it has a quorum')
  })
})

test('a failure says that no member has a role', () => {
  const [result] = run(
    '{ at: 10s, pause: followers }',
    '{ at: 11s, store: { /a: null }, on: followers }',
  ).expectations

  expect(result?.actual).toContain('no member has the role "followers"')
})

describe('duration: forever', () => {
  test.each(['heal: true', 'stop-faults: true'])('outlasts %s, unlike until-healed', (heal) => {
    const steps = (duration: string) =>
      `{ at: 10s, crash: m1, duration: ${duration} }, { at: 10s, isolate: m2 }, { at: 12s, ${heal} }`

    expect(activeKindsOf(run(steps('forever')))).toEqual(['crash'])
    expect(activeKindsOf(run(steps('until-healed')))).toEqual([])
    expect(activeKindsOf(runScenario(roundTrip(parse(steps('until-healed')))))).toEqual([])
  })

  test.each(['heal: dead', 'boot: m1', 'reboot: m1', 'replace-member: m1, duration: 1s'])(
    'ends with %s',
    (step) => {
      const steps = `{ at: 10s, crash: m1, duration: forever, as: dead }, { at: 20s, ${step} }`

      expect(outcomesOf(steps, '{ at: 40s, healthy: true }')).toEqual([true])
    },
  )

  test.each(['', ', as: skew'])('keeps a clock skewed%s', (name) => {
    const skew = `{ at: 10s, clock-skew: { machine: m1, drift: 10000 }, duration: forever${name} }`
    const { endState } = run(`${skew}, { at: 12s, heal: true }`)

    expect(endState()?.world.clockOf('m1').driftPpm).toBe(10_000)
  })

  test.each(['crash: m1', 'replace-member: m1'])('outlasts an earlier %s', (fault) => {
    const steps = `{ at: 10s, ${fault}, duration: 5s }, { at: 13s, crash: m1, duration: forever, allow-failure: true }`

    expect(run(steps).endState()?.machine('m1')?.power).toBe('off')
  })

  test('stop-faults ends a permanent fault of a search, also in its saved run', async () => {
    const faults: Step[] = [{ at: '1s', crash: 'm1', duration: 'forever' }]
    const saved = await simulate(3, { faults }, async (world) => {
      await world.advance('2s')
      await world.apply([
        { delay: { from: 'm2', to: 'm3', by: '1ms' }, duration: 'forever' },
        { 'stop-faults': true },
      ])
      await world.eventually({ healthy: true })
      return world.simulation.toScenario()
    })

    expect(activeKindsOf(runScenario(roundTrip(saved)))).toEqual(['delay'])
  })

  test.each([
    ['crash', ['replace-member']],
    ['pause', ['crash', 'stop', 'replace-member']],
  ] as const)('a search does not end a %s', async (kind, kinds) => {
    const step = { at: '8s', [kind]: 'm5', duration: 'forever' }
    const properties = [
      always('m5 stays down', { event: { kind: 'machine.powered-on', machine: 'm5' }, count: 0 }),
    ]
    const options = { seed: 1, runs: 10, properties, faults: { kinds, after: '8s' } } as const

    const { faults } = await check({ cluster: 5, steps: [step], duration: '15s' }, options)

    expect(faults.effective).toBeGreaterThan(5)
  })

  test('a fault of a test does not end one that its run without faults lacks', () =>
    simulate(
      3,
      { faults: [{ at: '2s', 'replace-member': 'm1', duration: '1s' }] },
      async (world) => {
        await world.apply({ crash: 'm1', duration: 'forever' })
        await world.advance('30s')

        expect(world.simulation.machine('m1')?.power).toBe('off')
      },
    ))
})

describe('a fault with repeat', () => {
  const FLAP = 'pause: leader, duration: 4s, repeat: 3, every: 8s'
  const listPauses = ({ trace }: Run) =>
    [...trace].filter(({ event }) => event.kind === 'machine.paused')

  test('chooses its role again each time, and survives in a saved scenario', () => {
    const scenario = parse(`{ at: 10s, ${FLAP} }`)
    const [first, saved] = [runScenario(scenario), runScenario(roundTrip(scenario))]
    const pauses = listPauses(first)

    expect(pauses.map(({ t }) => t / 1e6)).toEqual([10, 18, 26])
    expect(pauses[1]?.machine).not.toBe(pauses[0]?.machine)
    expect([first.verdict.kind, first.evidence?.faults.effective]).toEqual(['passed', 3])
    expect(saved.fingerprint).toBe(first.fingerprint)
  })

  test('waits for an event only once', () => {
    const scenario = parse(`{ at: 0s, when: { kind: raft.became-leader }, after: 1s, ${FLAP} }`)
    const first = runScenario(scenario)
    const [start = 0, ...others] = listPauses(first).map(({ t }) => t)

    expect(others.map((t) => (t - start) / 1e6)).toEqual([8, 16])
    expect(runScenario(roundTrip(scenario)).fingerprint).toBe(first.fingerprint)
  })

  test("works in a test's body", async () => {
    const saved = await simulate(3, {}, async (world) => {
      await world.apply({ pause: 'follower', duration: '1s', repeat: 2, every: '2s' })
      await world.advance('5s')
      return world.simulation.toScenario()
    })

    expect(listPauses(runScenario(roundTrip(saved)))).toHaveLength(2)
  })

  test('is not counted among the faults of a search', async () => {
    const steps = [{ at: '8s', pause: 'm1', duration: '1s', repeat: 4, every: '2s' }]
    const faults = { max: 1, kinds: ['isolate'], exclude: ['workload'] } as const

    const result = await check({ cluster: 3, steps, duration: '20s' }, { seed: 1, runs: 3, faults })

    expect(result.faults.applied).toBeLessThanOrEqual(3)
  })

  test.each([
    ['pause: m1, duration: 4s, repeat: 2, every: 4s', 'SCENARIO_OVERLAPPING_REPEAT'],
    ['pause: m1, repeat: 2, every: 4s', 'SCENARIO_UNUSED_REPEAT'],
    ['pause: m1, duration: forever, repeat: 2, every: 4s', 'SCENARIO_UNUSED_REPEAT'],
    ['pause: m1, duration: 1s, repeat: 9, every: 4s', 'SCENARIO_ENDS_EARLY'],
  ])('rejects %s', (step, code) => {
    expect(() => parse(`{ at: 10s, ${step} }`)).toThrow(code)
  })
})
