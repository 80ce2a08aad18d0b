import { expect, test } from 'vitest'
import { inputPolicy } from './required-input.ts'

test.each([
  [true, { CI: 'true', ETCDSIM_SKIP: 'go' }, 'run'],
  [false, {}, 'skip'],
  [false, { CI: 'false' }, 'skip'],
  [false, { CI: 'true' }, 'fail'],
  [false, { CI: 'true', ETCDSIM_SKIP: 'golang' }, 'fail'],
  [false, { CI: 'true', ETCDSIM_SKIP: 'python,go' }, 'skip'],
])('with isPresent %s and environment %j, the policy is %s', (isPresent, env, policy) => {
  expect(inputPolicy({ name: 'go', isPresent, hint: '' }, env)).toBe(policy)
})
