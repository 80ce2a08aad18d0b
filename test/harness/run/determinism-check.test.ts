import { expect, test } from 'vitest'
import { renderDivergence } from '../../../src/analysis/render/divergence.ts'
import { checkDeterminism } from '../../../src/harness/run/determinism-check.ts'
import { evaluateRun } from '../../../src/harness/run/run.ts'
import { runScenario, Simulation } from '../../../src/index.ts'
import { loadScenario } from '../../../src/node.ts'

const newCluster = loadScenario('scenarios/new-cluster.yaml')

/** A nondeterministic runner: its call count leaks into the run. */
function leakyRunner(): typeof runScenario {
  let calls = 0
  return (scenario, options) => {
    calls += 1
    const simulation = Simulation.start(scenario, options)
    simulation.stubRandom('boot-time m2', [1_000_000 + calls])
    return evaluateRun(simulation, simulation.runUntil(scenario.endsAt))
  }
}

test('reports a deterministic run as the same', () => {
  expect(checkDeterminism(runScenario(newCluster), {})).toEqual({ kind: 'same' })
})

test('reports the first event at which a nondeterministic run diverges', () => {
  const run = leakyRunner()
  const result = checkDeterminism(run(newCluster, {}), {}, run)

  expect(result.kind).toBe('diverged')
  if (result.kind !== 'diverged') return
  const names = { left: 'first', right: 'second' }
  expect(renderDivergence(result.divergence, names)).toMatchInlineSnapshot(`
    [
      "The runs first differ at event 96.",
      "  both    {"seq":95,"t":4000000,"machine":"m2","kind":"machine.powered-on","cause":94,"boot":1,"machineId":"c72c63ffce6680737ea2b670456aaacd"}",
      "  first   {"seq":96,"t":5000001,"machine":"m2","kind":"process.started","cause":95,"process":6,"program":"init"}",
      "  second  {"seq":96,"t":5000002,"machine":"m2","kind":"process.started","cause":95,"process":6,"program":"init"}",
    ]
  `)
})

test('reports different fingerprints when the traces are equal', () => {
  const run = runScenario(newCluster)
  const other = (): typeof run => ({ ...run, fingerprint: '0' })

  expect(checkDeterminism(run, {}, other)).toEqual({
    kind: 'fingerprint-mismatch',
    first: run.fingerprint,
    second: '0',
  })
})
