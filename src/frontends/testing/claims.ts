// Tells a false claim about safety from a lack of progress. Only the latter can be due to a cluster
// that a known upstream bug has left stuck.

import { InvariantViolationError, isArgumentError, toError } from './failure.ts'

type Claim = 'safety' | 'progress'

const claims = new WeakMap<Error, Claim>()

/** Records what kind of claim an error is about, and returns the error. */
export function markClaim(error: Error, claim: Claim): Error {
  claims.set(error, claim)
  return error
}

/** Returns true for a violation, a wrong use of the library, and a failed assertion of any library. */
export function isSafetyFailure(thrown: unknown): boolean {
  const error = toError(thrown)
  const isAssertion = error.name === 'AssertionError' || 'matcherResult' in error
  const claim = claims.get(error) ?? (isAssertion ? 'safety' : 'progress')
  return claim === 'safety' || error instanceof InvariantViolationError || isArgumentError(error)
}
