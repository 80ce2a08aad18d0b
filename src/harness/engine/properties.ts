// The functions with which a user of the library states a property.

import type { ClusterView, StateProperty } from '../../analysis/invariants/property.ts'
import {
  CHECKED_LATER,
  either,
  FUNCTION,
  OBJECT,
  requireArgument,
  STRING,
  validateOptions,
} from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { type Duration, requireDuration } from '../../base/text/duration.ts'
import type { Assertions } from '../scenario/schema.ts'

let wrapProperty = (property: StateProperty): StateProperty => property

/** Passes every property that is built from now on through a function. The test library calls this once. */
export function wrapProperties(wrap: typeof wrapProperty): void {
  wrapProperty = wrap
}

/**
 * States that a predicate is true after every change of the state, in every run. Properties apply
 * once the cluster is up, unless `from` is `'power-on'`.
 * @param predicate A function, or a scenario's assertions such as `{ leader: 'any' }`.
 * @param options With `tolerance`, the predicate may be false for at most that long at a time.
 * @example
 * ```ts
 * import { always, check } from 'etcdsim/testing'
 *
 * const small = always('no list exceeds 3', ({ members }) => members.every((one) => one.members.length <= 3))
 * await check(3, { seed: 1, runs: 5, properties: [small] })
 * ```
 */
export function always(
  name: string,
  predicate: ((cluster: ClusterView) => boolean) | Assertions,
  options: { readonly tolerance?: Duration } = {},
): StateProperty {
  validateOptions('always', options, { tolerance: CHECKED_LATER })
  const property = { kind: 'always', name, predicate } as const
  if (options.tolerance === undefined) return build(property)
  return build({ ...property, toleranceUs: requireDuration(options.tolerance, 'tolerance') })
}

/**
 * States that a predicate is true at the end of every run, or becomes true in the time that the
 * cluster then gets to recover: at least 60 s after the last fault has ended. A search sets a run
 * aside if a known upstream bug has left its cluster stuck.
 */
export function eventually(
  name: string,
  predicate: ((cluster: ClusterView) => boolean) | Assertions,
  ...extra: never[]
): StateProperty {
  rejectOptions('eventually', extra)
  return build({ kind: 'eventually', name, predicate })
}

/**
 * States that a predicate is true at least once in a whole search, which shows that the search
 * reaches that situation. In `simulate` and `runScenario`, it must be true in that one run.
 */
export function sometimes(
  name: string,
  predicate: ((cluster: ClusterView) => boolean) | Assertions,
  ...extra: never[]
): StateProperty {
  rejectOptions('sometimes', extra)
  return build({ kind: 'sometimes', name, predicate })
}

function build(property: StateProperty): StateProperty {
  requireArgument(`name of ${property.kind}`, property.name, STRING)
  requireArgument(`predicate of ${property.kind}`, property.predicate, either(FUNCTION, OBJECT))
  return wrapProperty(property)
}

/** @throws {SimError} BAD_ARGUMENT if there are further arguments, which would otherwise be ignored. */
function rejectOptions(callee: string, extra: readonly unknown[]): void {
  if (extra.length === 0) return
  throwIssue({
    code: 'BAD_ARGUMENT',
    message: `${callee} takes no options.`,
    hint: "To limit how long a state may last, put always(name, predicate, { tolerance: '2s' }) in the option properties.",
  })
}
