// The functions `always` and `eventually` only build a property, but resemble the methods of `World`
// that check a condition. A body that calls the wrong one would test nothing.

import { formatProperty, type StateProperty } from '../../analysis/invariants/property.ts'
import { SimError } from '../../base/errors.ts'
import { hasAsyncContext } from '../../interop/apps/runtime/context.ts'
import { currentSandbox, type Runtime } from '../../interop/apps/runtime/process.ts'

/** For each world, an error for each property that its code has built, and that nothing has used. */
const errors = new WeakMap<Runtime, Set<SimError>>()

const HINTS = {
  always: 'Write `world.always(condition)`',
  eventually: 'Write `await world.eventually(condition)`',
  sometimes: 'Write `world.assert(condition)` where it must be true',
} as const

/** Returns an equal property. If a body has built it, the test fails unless its predicate is read. */
export function requireChecked(property: StateProperty): StateProperty {
  const runtime = hasAsyncContext() ? currentSandbox()?.runtime : undefined
  if (runtime === undefined) return property
  const error = new SimError([
    {
      severity: 'error',
      code: 'TESTING_UNCHECKED_PROPERTY',
      message: `The body has built the property ${formatProperty(property)}, which nothing checks.`,
      hint: `${HINTS[property.kind]}, or pass the property in the option "properties".`,
    },
  ])
  const unchecked = errors.get(runtime) ?? new Set()
  errors.set(runtime, unchecked.add(error))
  return {
    ...property,
    get predicate() {
      unchecked.delete(error)
      return property.predicate
    },
  }
}

/** @throws {SimError} TESTING_UNCHECKED_PROPERTY. */
export function throwIfUnchecked(runtime: Runtime): void {
  const [first] = errors.get(runtime) ?? []
  if (first !== undefined) throw first
}
