import { expect, test } from 'vitest'
import type { Issue } from '../../../src/base/errors.ts'
import { handleCommandError } from '../../../src/frontends/cli/error-handler.ts'
import { SimError } from '../../../src/index.ts'

/** Calls the error handler and captures its exit code and stderr. */
function handle(thrown: unknown) {
  let err = ''
  const code = handleCommandError(thrown, {
    err: (text) => {
      err += text
    },
  })
  return { code, err }
}

test('an internal error exits with 3 and prints a stack trace', () => {
  const { code, err } = handle(new Error('assertion failed'))

  expect(code).toBe(3)
  expect(err).toMatch(/^Error: assertion failed\n +at /)
  expect(err).toMatch(
    /This is a bug in etcdsim. Please report it, including the command that you ran\.\n$/,
  )
})

test('treats a thrown non-Error value as an internal error', () => {
  expect(handle('odd')).toEqual({
    code: 3,
    err: 'odd\nThis is a bug in etcdsim. Please report it, including the command that you ran.\n',
  })
})

test('invalid input exits with 2 and prints no stack trace', () => {
  const issue: Issue = {
    severity: 'error',
    code: 'A_B',
    file: 'a.yaml',
    line: 1,
    column: 2,
    message: 'Wrong.',
    hint: 'Fix it.',
  }

  expect(handle(new SimError([issue]))).toEqual({
    code: 2,
    err: 'a.yaml:1:2: Wrong. Fix it. [A_B]\n',
  })
})
