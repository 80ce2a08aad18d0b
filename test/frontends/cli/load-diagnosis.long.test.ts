import { expect, test, vi } from 'vitest'
import { IDLE_MACHINE, writeTempFile } from './run-cli.ts'

/** Runs a scenario in freshly loaded modules, because other tests have already loaded diagnosis. */
async function runInFreshModules(text: string) {
  vi.resetModules()
  const { etcdsim } = await import('./run-cli.ts')
  const { getDiagnoser } = await import('../../../src/harness/run/simulation.ts')
  const { code } = await etcdsim('run', writeTempFile('fresh.yaml', text))
  return { code, getDiagnoser }
}

test('run does not load diagnosis for a passing scenario', async () => {
  const { code, getDiagnoser } = await runInFreshModules(IDLE_MACHINE)

  expect(code).toBe(0)
  expect(getDiagnoser).toThrow('enableDiagnosis')
})

test.each([
  ['a diagnosis assertion', '{ never: { diagnosis: stale-token } }', 0],
  ['a failure', '{ by: 3s, leader: m1 }', 1],
])('run loads diagnosis for %s', async (_, expectation, expectedCode) => {
  const { code, getDiagnoser } = await runInFreshModules(
    `${IDLE_MACHINE}expect: [${expectation}]\n`,
  )

  expect(code).toBe(expectedCode)
  expect(getDiagnoser).not.toThrow()
})
