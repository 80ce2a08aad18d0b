import { describe, expect, test } from 'vitest'
import { evaluateRun } from '../../../src/harness/run/run.ts'
import { type Action, runScenario, Simulation, seconds } from '../../../src/index.ts'
import { threeMachines } from './small-scenario.ts'

const CRASH = { kind: 'crash', machine: 'm3', disk: 'kept' } as const
const begin = (until = seconds(10)): Simulation => {
  const run = Simulation.start(threeMachines())
  run.runUntil(until)
  return run
}

describe('what is applied', () => {
  test('has happened when the call returns, in the next microsecond; several share a moment', () => {
    const run = begin()

    run.apply({ kind: 'partition', groups: [['m1'], ['m2']] })
    run.apply(CRASH)

    expect(run.machines().map(({ power }) => power)).toEqual(['on', 'on', 'off'])
    expect(run.actions.map(({ at }) => at)).toEqual([seconds(10) + 1, seconds(10) + 1])
    expect(run.now).toBe(seconds(10) + 1)
  })

  test('leaves the time that was asked for a time to run to and to plan for', () => {
    const run = begin()

    run.apply(CRASH)
    run.runUntil(seconds(10))
    run.apply({ kind: 'boot', machine: 'm3' })
    run.plan(seconds(10), { kind: 'heal' })

    expect(run.actions.map(({ at }) => at - run.now)).toEqual([0, 0, 0])
  })

  test('in a listener is done after the event, which the listener cannot pass', () => {
    const run = begin(0)
    const seen: (string | undefined)[] = []
    const look = () => seen.push(run.machines()[0]?.power)
    run.once('cluster.created', () => {
      run.apply({ ...CRASH, machine: 'm1' })
      look()
    })
    run.runUntil(seconds(3))
    look()
    run.once('*', () => {
      run.runUntil(seconds(9))
    })

    expect(() => run.runUntil(seconds(10))).toThrow(/SIMULATION_IS_RUNNING/)
    expect(seen).toEqual(['on', 'off'])
  })

  test('is refused with every number that no story could hold, and nothing is done', () => {
    const run = begin(0)
    const does: Action = {
      kind: 'reorder',
      from: 'm1',
      to: 'm2',
      perMillion: 2_000_000,
      byUs: 0.5,
    }

    expect(() => run.apply(does)).toThrowErrorMatchingInlineSnapshot(`
      [SimError: "perMillion" of reorder is 2000000: no whole number from 0 to 1000000. Write one, such as 50_000 for 5 %. [WORLD_BAD_NUMBER]
      "byUs" of reorder is 0.5: no whole number from 0 to 3153600000000000. Write one, such as ms(50). [WORLD_BAD_NUMBER]]
    `)
    expect(run.actions).toEqual([])
  })
})

describe('a run becomes a story', () => {
  test('that repeats what was applied and planned, and leaves out what is to come', () => {
    const run = begin()
    run.apply(CRASH)
    run.plan(seconds(11), { kind: 'boot', machine: 'm3' })
    run.plan(seconds(30), { kind: 'heal' })
    run.runUntil(seconds(12))

    const again = runScenario(run.recorded())

    expect(again.scenario.steps.map(({ at }) => at)).toEqual([seconds(10) + 1, seconds(11)])
    expect(again.fingerprint).toBe(run.fingerprint)
  })

  test('unless something was done for which stories have no word', () => {
    const pinned = begin()
    pinned.stubRandom('boot-time m2', [1_000_000])
    const other = begin().fork({ seed: 'other' })
    const forgetful = Simulation.start(threeMachines(), { keepSteps: false })
    forgetful.apply(CRASH)

    const messages = [pinned, other, forgetful].map((run) => {
      try {
        return run.recorded().title
      } catch (thrown) {
        return String(thrown)
      }
    })

    expect(messages).toMatchInlineSnapshot(`
      [
        "SimError: This run cannot be told as a story: its chance "boot-time m2" was pinned. Repeat it by the same calls, or leave this out. [RUN_NOT_SERIALIZABLE]",
        "SimError: This run cannot be told as a story: it has another seed since 10s. Repeat it by the same calls, or leave this out. [RUN_NOT_SERIALIZABLE]",
        "SimError: This run cannot be told as a story: its steps are not kept (\`keepSteps\`). Repeat it by the same calls, or leave this out. [RUN_NOT_SERIALIZABLE]",
      ]
    `)
  })

  test('and its command says so', () => {
    const run = begin()
    const commandOf = (): string => evaluateRun(run, run.runUntil(run.now)).command

    const before = commandOf()
    run.apply(CRASH)

    expect([before, commandOf()]).toEqual([
      'runScenario(scenario, {"seed":"1"})',
      'runScenario(simulation.recorded())',
    ])
  })
})

test('a fork with another seed has the same past and another future', () => {
  const run = begin()

  const [same, other] = [run.fork({ seed: run.seed }), run.fork({ seed: 'other' })]
  const isAlike = other.fingerprint === run.fingerprint
  for (const each of [run, same, other]) {
    each.apply({ ...CRASH, machine: 'm1' })
    each.runUntil(seconds(15))
  }

  expect(isAlike).toBe(true)
  expect(same.fingerprint).toBe(run.fingerprint)
  expect(other.fingerprint).not.toBe(run.fingerprint)
  expect(other.seed).toBe('other')
})
