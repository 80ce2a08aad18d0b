import { expect, test } from 'vitest'
import { runFixture } from '../../support/vitest-fixture.ts'

test('a test of Vitest fails if it ends while its check, simulate or fuzz is running', () => {
  const errors = runFixture(['awaiting']).map(({ title, failureMessages }) => [
    title,
    failureMessages,
  ])

  const unawaited = (callee: string) => [expect.stringContaining(`its call of ${callee}()`)]
  expect(Object.fromEntries(errors)).toEqual({
    'passes if two runs are awaited in turn': [],
    'passes if the test has aborted its search': [],
    'fails with its own error': [expect.stringContaining('The error of the test.')],
    'fails for check': unawaited('check'),
    'fails for fuzz': unawaited('fuzz'),
    'fails for simulate': unawaited('simulate'),
    'fails for check with a body': unawaited('check'),
    'passes beside a call that a neighbour awaits': [],
    'passes if it awaits its call beside others': [],
    'passes while it cleans up': [],
    'passes beside a neighbour that cleans up': [],
    'passes beside a call that the hook of another suite awaits': [],
    'passes after its hook': [],
    'fails as a concurrent test': unawaited('simulate'),
  })
})
