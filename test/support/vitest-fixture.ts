import { spawnSync } from 'node:child_process'

interface TestResult {
  readonly title: string
  readonly status: string
  readonly failureMessages: readonly string[]
}

/** Runs tests of test/fixtures/vitest in a Vitest of their own. */
export function runFixture(args: readonly string[], env = {}): readonly TestResult[] {
  const options = ['--config', 'test/fixtures/vitest/vitest.config.ts', '--reporter=json']
  const { stdout } = spawnSync(
    process.execPath,
    ['node_modules/vitest/vitest.mjs', 'run', ...options, ...args],
    { encoding: 'utf8', env: { ...process.env, ...env } },
  )
  const files: { assertionResults: TestResult[] }[] = JSON.parse(
    stdout.slice(stdout.indexOf('{')),
  ).testResults
  return files.flatMap(({ assertionResults }) => assertionResults)
}
