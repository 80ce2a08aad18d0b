import { describe, expect, test } from 'vitest'
import { evaluateRun } from '../../../src/harness/run/run.ts'
import { runScenario, Simulation, seconds } from '../../../src/index.ts'
import type { Action } from '../../../src/world/actions/action.ts'
import { longTest } from '../../support/long-suite.ts'
import { threeMachines } from './small-scenario.ts'

const CRASH = { kind: 'crash', machine: 'm3', disk: 'kept' } as const
const startRun = (until: number = seconds(10)): Simulation => {
  const run = Simulation.start(threeMachines())
  run.runUntil(until)
  return run
}

describe('Simulation.apply', () => {
  test('takes effect in the next microsecond before returning, and consecutive calls share a timestamp', () => {
    const run = startRun()

    run.applyAction({ kind: 'partition', groups: [['m1'], ['m2']] })
    run.applyAction(CRASH)

    expect(run.machines().map(({ power }) => power)).toEqual(['on', 'on', 'off'])
    expect(run.actions.map(({ at }) => at)).toEqual([seconds(10) + 1, seconds(10) + 1])
    expect(run.now).toBe(seconds(10) + 1)
  })

  test('still accepts the last requested time in runUntil and schedule', () => {
    const run = startRun()

    run.applyAction(CRASH)
    run.runUntil(seconds(10))
    run.applyAction({ kind: 'boot', machine: 'm3' })
    run.schedule(seconds(10), { kind: 'heal' })

    expect(run.actions.map(({ at }) => at - run.now)).toEqual([0, 0, 0])
  })

  test('is deferred inside a listener, which cannot advance time', () => {
    const run = startRun(0)
    const seen: (string | undefined)[] = []
    const recordPower = () => seen.push(run.machines()[0]?.power)
    run.once('cluster.created', () => {
      run.applyAction({ ...CRASH, machine: 'm1' })
      recordPower()
    })
    run.runUntil(seconds(3))
    recordPower()
    run.once('*', () => {
      run.runUntil(seconds(9))
    })

    expect(() => run.runUntil(seconds(10))).toThrow(/SIMULATION_IS_RUNNING/)
    expect(seen).toEqual(['on', 'off'])
  })

  test('rejects every out-of-range number and applies nothing', () => {
    const run = startRun(0)
    const action: Action = {
      kind: 'reorder',
      from: 'm1',
      to: 'm2',
      perMillion: 2_000_000,
      byUs: 0.5,
    }

    expect(() => run.applyAction(action)).toThrowErrorMatchingInlineSnapshot(`
      [SimError: "perMillion" of reorder must be an integer from 0 to 1000000, but is 2000000. Use a value such as 50_000 for 5 %. [WORLD_BAD_NUMBER]
      "byUs" of reorder must be an integer from 0 to 3153600000000000, but is 0.5. Use a value such as ms(50). [WORLD_BAD_NUMBER]]
    `)
    expect(run.actions).toEqual([])
  })
})

describe('Simulation.toScenario', () => {
  test('reproduces applied and scheduled actions and omits future ones', () => {
    const run = startRun()
    run.applyAction(CRASH)
    run.schedule(seconds(11), { kind: 'boot', machine: 'm3' })
    run.schedule(seconds(30), { kind: 'heal' })
    run.runUntil(seconds(12))

    const again = runScenario(run.toScenario())

    expect(again.scenario.steps.map(({ at }) => at)).toEqual([seconds(10) + 1, seconds(11)])
    expect(again.fingerprint).toBe(run.fingerprint)
  })

  longTest('throws if the run cannot be expressed as a scenario', () => {
    const stubbed = startRun()
    stubbed.stubRandom('boot-time m2', [1_000_000])
    const other = startRun().fork({ seed: 'other' })
    const withoutSteps = Simulation.start(threeMachines(), { keepSteps: false })
    withoutSteps.applyAction(CRASH)

    const messages = [stubbed, other, withoutSteps].map((run) => {
      try {
        return run.toScenario().title
      } catch (thrown) {
        return String(thrown)
      }
    })

    expect(messages).toMatchInlineSnapshot(`
      [
        "SimError: This run cannot be converted to a scenario: its PRNG stream "boot-time m2" was stubbed. Reproduce it with the same API calls, or avoid the feature named here. [RUN_NOT_SERIALIZABLE]",
        "SimError: This run cannot be converted to a scenario: its seed was changed at 10s. Reproduce it with the same API calls, or avoid the feature named here. [RUN_NOT_SERIALIZABLE]",
        "SimError: This run cannot be converted to a scenario: its steps were not retained (\`keepSteps\` is false). Reproduce it with the same API calls, or avoid the feature named here. [RUN_NOT_SERIALIZABLE]",
      ]
    `)
  })

  test('appears in reproCommand after an external action', () => {
    const run = startRun()
    const reproCommand = (): string => evaluateRun(run, run.runUntil(run.now)).reproCommand

    const before = reproCommand()
    run.applyAction(CRASH)

    expect([before, reproCommand()]).toEqual([
      'runScenario(scenario, {"seed":"1"})',
      'runScenario(simulation.toScenario())',
    ])
  })
})

test('a fork with a different seed shares the history and then diverges', () => {
  const run = startRun()

  const [same, other] = [run.fork({ seed: run.seed }), run.fork({ seed: 'other' })]
  const isSameBefore = other.fingerprint === run.fingerprint
  for (const each of [run, same, other]) {
    each.applyAction({ ...CRASH, machine: 'm1' })
    each.runUntil(seconds(15))
  }

  expect(isSameBefore).toBe(true)
  expect(same.fingerprint).toBe(run.fingerprint)
  expect(other.fingerprint).not.toBe(run.fingerprint)
  expect(other.seed).toBe('other')
})
