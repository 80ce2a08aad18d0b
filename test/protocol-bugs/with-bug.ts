// Stands in for `etcdsim/testing` while a property of test/protocol runs with its bug. It allows all
// built-in invariants, and passes any run in which something other than the property has failed.

import * as testing from '../../src/frontends/testing/testing.ts'
import { WITNESSES } from './bugs.ts'

export { always, eventually, passes, sometimes } from '../../src/frontends/testing/testing.ts'

const { bug } = WITNESSES[Number(process.env.ETCDSIM_WITNESS)] ?? {}
const WITH_BUG = { bugs: bug === undefined ? [] : [bug], allowViolations: true } as const

function requireOwnFailure(error: unknown): void {
  const failures = error instanceof testing.RunFailedError ? error.failures : []
  if (failures.some(({ kind }) => kind === 'test' || kind === 'property'))
    throw new Error('The property has failed.')
  console.error(error)
}

export const check = (...[cluster, options, body]: Parameters<typeof testing.check>) =>
  testing
    .check(cluster, { ...options, ...WITH_BUG, shrinkTime: '0s' }, body)
    .catch(requireOwnFailure)

export const simulate = (...[cluster, options, body]: Parameters<typeof testing.simulate>) =>
  testing.simulate(cluster, { ...options, ...WITH_BUG }, body).catch(requireOwnFailure)
