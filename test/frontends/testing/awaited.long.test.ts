import { spawnSync } from 'node:child_process'
import { expect, test } from 'vitest'

interface Report {
  readonly testResults: readonly {
    readonly assertionResults: readonly { title: string; failureMessages: string[] }[]
  }[]
}

test('a test of Vitest fails if it ends while its check, simulate or fuzz is running', () => {
  const args = ['run', '--config', 'test/fixtures/vitest/vitest.config.ts', '--reporter=json']

  const { stdout } = spawnSync(process.execPath, ['node_modules/vitest/vitest.mjs', ...args], {
    encoding: 'utf8',
  })

  const { testResults }: Report = JSON.parse(stdout.slice(stdout.indexOf('{')))
  const errors = testResults
    .flatMap(({ assertionResults }) => assertionResults)
    .map(({ title, failureMessages }) => [title, failureMessages])
  const unawaited = (callee: string) => [expect.stringContaining(`its call of ${callee}()`)]
  expect(Object.fromEntries(errors)).toEqual({
    'passes if two runs are awaited in turn': [],
    'passes if the test has aborted its search': [],
    'fails with its own error': [expect.stringContaining('The error of the test.')],
    'fails for check': unawaited('check'),
    'fails for fuzz': unawaited('fuzz'),
    'fails for simulate': unawaited('simulate'),
    'fails for check with a body': unawaited('check'),
  })
})
