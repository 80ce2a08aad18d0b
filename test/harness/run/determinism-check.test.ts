import { expect, test } from 'vitest'
import { renderDivergence } from '../../../src/analysis/render/divergence.ts'
import { checkDeterminism } from '../../../src/harness/run/determinism-check.ts'
import { evaluateRun, runScenario } from '../../../src/harness/run/run.ts'
import { Simulation } from '../../../src/harness/run/simulation.ts'
import { loadScenario } from '../../../src/node.ts'

const story = loadScenario('scenarios/new-cluster.yaml')

/** A runner into which something from outside leaks: how often it was called. */
function leakyRunner(): typeof runScenario {
  let calls = 0
  return (scenario, options) => {
    calls += 1
    const simulation = Simulation.start(scenario, options)
    simulation.stubRandom('boot-time m2', [1_000_000 + calls])
    return evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  }
}

test('a run that repeats itself is the same', () => {
  expect(checkDeterminism(runScenario(story), {})).toEqual({ kind: 'same' })
})

test('a leak shows at the first event that differs', () => {
  const run = leakyRunner()
  const repetition = checkDeterminism(run(story, {}), {}, run)

  expect(repetition.kind).toBe('diverged')
  if (repetition.kind !== 'diverged') return
  const names = { left: 'first', right: 'second' }
  expect(renderDivergence(repetition.divergence, names)).toMatchInlineSnapshot(`
    [
      "The runs differ first at event 101.",
      "  both    {"seq":100,"t":4000000,"machine":"m2","kind":"machine.powered-on","cause":99,"boot":1,"machineId":"c72c63ffce6680737ea2b670456aaacd"}",
      "  first   {"seq":101,"t":5000001,"machine":"m2","kind":"process.started","cause":100,"process":7,"program":"init"}",
      "  second  {"seq":101,"t":5000002,"machine":"m2","kind":"process.started","cause":100,"process":7,"program":"init"}",
    ]
  `)
})

test('a difference that no event tells of shows in the fingerprints', () => {
  const run = runScenario(story)
  const other = (): typeof run => ({ ...run, fingerprint: '0' })

  expect(checkDeterminism(run, {}, other)).toEqual({
    kind: 'unseen',
    first: run.fingerprint,
    second: '0',
  })
})
