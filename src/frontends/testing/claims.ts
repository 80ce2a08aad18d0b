// Tells a false claim about safety from a lack of progress. Only the latter can be due to a cluster
// that a known upstream bug has left stuck.

import { SimError } from '../../base/errors.ts'
import type { Timeline } from '../../interop/apps/timeline.ts'
import { InvariantViolationError, isArgumentError, toError } from './failure.ts'

type Claim = 'safety' | 'progress'

const claims = new WeakMap<Error, Claim>()

/** Records what kind of claim an error is about, and returns the error. */
export function markClaim(error: Error, claim: Claim): Error {
  claims.set(error, claim)
  return error
}

/**
 * Returns true for a violation, a wrong use of the library, and a failed assertion of any library.
 * Any other error is a lack of progress only if a timeout of ours has thrown it, or it follows a failed call.
 */
export function isSafetyFailure(thrown: unknown, timeline: Timeline): boolean {
  const error = toError(thrown)
  if (error instanceof InvariantViolationError || isArgumentError(error)) return true
  if (claims.has(error)) return claims.get(error) === 'safety'
  const isAssertion = error.name === 'AssertionError' || 'matcherResult' in error
  const lastCall = timeline
    .list()
    .findLast(({ kind, call }) => (kind === 'call' || kind === 'failed') && !call?.isUnsent)
  return isAssertion || (!(error instanceof SimError) && lastCall?.kind !== 'failed')
}
