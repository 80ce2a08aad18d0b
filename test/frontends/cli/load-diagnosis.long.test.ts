import { expect, onTestFinished, test, vi } from 'vitest'
import { etcdsim, IDLE_MACHINE, writeTempFile } from './run-cli.ts'

const DIAGNOSER = '../../../src/harness/run/explain/diagnoser.ts'

/** Runs a scenario in freshly loaded modules, because other tests have already loaded diagnosis. */
async function runInFreshModules(text: string) {
  vi.resetModules()
  let isLoaded = false
  vi.doMock(DIAGNOSER, (importOriginal) => {
    isLoaded = true
    return importOriginal()
  })
  onTestFinished(() => {
    vi.doUnmock(DIAGNOSER)
  })
  const { etcdsim } = await import('./run-cli.ts')
  const { code } = await etcdsim('run', writeTempFile('fresh.yaml', text))
  return { code, isLoaded }
}

test('run does not load diagnosis for a passing scenario', async () => {
  const { code, isLoaded } = await runInFreshModules(IDLE_MACHINE)

  expect(code).toBe(0)
  expect(isLoaded).toBe(false)
})

test.each([
  ['a diagnosis assertion', '{ never: { diagnosis: stale-token } }', 0],
  ['a failure', '{ by: 3s, leader: m1 }', 1],
])('run loads diagnosis for %s', async (_, expectation, expectedCode) => {
  const { code, isLoaded } = await runInFreshModules(`${IDLE_MACHINE}expect: [${expectation}]\n`)

  expect(code).toBe(expectedCode)
  expect(isLoaded).toBe(true)
})

test.each([
  ['walk', '--explain'],
  ['run', '--check-determinism'],
  ['fuzz', '--runs=3', '--kind=pause'],
  ['validate'],
  ['inspect trace'],
  ['inspect state'],
  ['inspect journal', '--machine=m1'],
])('%s accepts a scenario with a diagnosis assertion', async (command, ...options) => {
  const text = `cluster: { size: 3, flags: [--host-whitelist=a] }
steps: [{ at: 5s, etcdctl: put a 1 }]
expect: [{ never: { diagnosis: quorum-lost } }]
duration: 10s
`

  const result = await etcdsim(...command.split(' '), writeTempFile('a.yaml', text), ...options)

  expect(result.code, result.out + result.err).toBe(0)
})
