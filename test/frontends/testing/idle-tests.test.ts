// Errors in a test that would otherwise let it pass, or fail with a misleading message.

import { describe, expect, test } from 'vitest'
import {
  always,
  check,
  eventually,
  simulate,
  sometimes,
} from '../../../src/frontends/testing/testing.ts'
import { runScenario, type ScenarioInput, scenario } from '../../../src/index.ts'
import { longTest } from '../../support/long-suite.ts'

describe('a property that a body builds', () => {
  test.for([
    [eventually, 'await world.eventually('],
    [always, 'world.always('],
    [sometimes, 'world.assert('],
  ] as const)('fails the test if nothing checks it (%#)', ([build, advice]) =>
    expect(
      simulate(1, {}, async () => {
        await build('heals', { healthy: true })
      }),
    ).rejects.toThrow(advice),
  )

  test('may be checked in a run of its own', () =>
    simulate(1, {}, () => {
      const properties = [always('small', ({ members }) => members.length < 2, { tolerance: '1s' })]
      runScenario(scenario({ cluster: 1, duration: '4s' }), { properties })
    }))

  test('differs from one that other code builds meanwhile', async () => {
    let resume = () => {}
    const started = new Promise<void>((resolve) => {
      resume = resolve
    })
    const running = simulate(1, {}, async (world) => {
      resume()
      await world.advance('1s')
    })

    await started
    always('for later', () => true)

    await running
  })
})

describe('check watches the bugs of its scenario', () => {
  // The cluster has the bug's hook, but no member restarts.
  const idle = { cluster: 1, bugs: ['vote-not-persisted'] }
  const options = { seed: 1, runs: 2, faults: false } as const
  const message = 'The bug "vote-not-persisted" changed no decision in any run'

  test('without a body', () => expect(check(idle, options)).rejects.toThrow(message))

  test('and those of its options too', () =>
    expect(check(1, { ...options, bugs: idle.bugs })).rejects.toThrow(message))

  test('with a body', () =>
    expect(check(idle, options, (world) => world.advance('1s'))).rejects.toThrow(message))
})

describe('by warns of a match that precedes the first step', () => {
  type Expectation = NonNullable<ScenarioInput['expect']>[number]
  const elected = { event: { kind: 'raft.became-leader' } } as const
  const listWarnings = (
    expectation: Expectation,
    steps = [{ at: '5s', put: { key: 'a', value: 'b' } }],
  ) =>
    runScenario(
      scenario({ cluster: 1, steps, expect: [expectation], duration: '7s' }),
    ).warnings.map(({ message }) => message)

  test.for<Expectation>([
    { by: '6s', ...elected },
    { by: '6s', journal: 'became leader' },
    { by: '6s', event: { kind: 'raft.applied', index: 2 } },
  ])('for %j', (expectation) => {
    expect(listWarnings(expectation)).toEqual([
      expect.stringMatching(/before the step at 5s ended the boot.*"since: 0s"/),
    ])
  })

  test.for<Expectation>([
    { by: '6s', since: '0s', ...elected },
    { by: '6s', ...elected, count: 1 },
    { at: '6s', ...elected },
    { by: '5s', ...elected },
    { by: '6s', event: { kind: 'raft.applied' } },
    { by: '6s', event: { kind: 'action.applied' } },
  ])('but not for %j', (expectation) => {
    expect(listWarnings(expectation)).toEqual([])
  })

  test('even if it matches again after the deadline', () => {
    const steps = [
      { at: '5s', etcdctl: 'get a' },
      { at: '6.5s', put: { key: 'a', value: 'b' } },
    ]
    const expectations = [{ by: '6s', event: { kind: 'raft.applied' } }] as const

    const { warnings } = runScenario(
      scenario({ cluster: 1, steps, expect: expectations, duration: '7s' }),
    )

    expect(warnings).toHaveLength(1)
  })

  test('nor without steps', () => {
    expect(listWarnings({ by: '6s', ...elected }, [])).toEqual([])
  })
})

describe('a step without an effect says', () => {
  longTest('that runApp has stopped an application with open timers', () =>
    expect(
      simulate(1, { hosts: ['a'] }, async (world) => {
        await world.runApp(
          async () => {
            await world.v3('m1').put('a', 'b')
            setInterval(() => {}, 1000)
          },
          { on: 'a', duration: '3s' },
        )
        await world.apply({ crash: 'a' })
      }),
    ).rejects.toThrow(/timers or sockets still open.*"duration".*world\.start\(\)/),
  )

  test('nothing of timers if the application has exited', () =>
    expect(
      simulate(1, { hosts: ['a'] }, async (world) => {
        await world.runApp(() => world.v3('m1').put('a', 'b'), { on: 'a' })
        await world.apply({ crash: 'a' })
      }),
    ).rejects.toThrow('no process had run on a'))

  test('that a stopped machine needs a boot', () =>
    expect(
      simulate(1, {}, async (world) => {
        await world.apply({ stop: 'm1' })
        await world.advance('10s')
        await world.apply({ start: { machine: 'm1', flags: ['--force-new-cluster'] } })
      }),
    ).rejects.toThrow('m1 was powered off. Use a "boot" step, which takes "flags" too'))
})
