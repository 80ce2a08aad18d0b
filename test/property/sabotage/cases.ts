// Generates and runs one case of the sabotage property: a passing test, a route and a damage.

import fc from 'fast-check'
import { stringify } from 'yaml'
import { formatIssue } from '../../../src/base/errors.ts'
import { DOCUMENTED_APPLICATIONS, SMALL_APPLICATIONS } from './applications.ts'
import type { Damage, Pick } from './damage.ts'
import { BUILT_IN, DOCUMENTED, GENERATED } from './scenarios.ts'
import { execute, type Result, type Route, type Subject } from './subject.ts'

const weighted = <T>(...choices: readonly (readonly [number, fc.Arbitrary<T>])[]) =>
  fc.oneof(...choices.map(([weight, arbitrary]) => ({ weight, arbitrary })))

const routes = (...list: readonly Route[]) => fc.constantFrom(...list)

export const APPLICATION_TESTS = fc.tuple(
  weighted(
    [1, fc.constantFrom(...DOCUMENTED_APPLICATIONS)],
    [3, fc.constantFrom(...SMALL_APPLICATIONS)],
  ),
  routes('simulate', 'simulate', 'check'),
)

export const ALL_TESTS = weighted(
  [
    19,
    fc.tuple(
      weighted([1, BUILT_IN], [2, DOCUMENTED], [8, GENERATED]),
      weighted([12, routes('run')], [4, routes('simulate')], [1, routes('check')]),
    ),
  ],
  [1, APPLICATION_TESTS],
)

export interface CaseResult {
  /** `false-pass` and `wrong-error` violate the property. */
  readonly kind: 'failed' | 'rejected' | 'warned' | 'asserted' | 'false-pass' | 'wrong-error'
  readonly description: string
}

const results = new Map<string, Result>()

/** Discards the case unless the test passes. Returns its warnings. */
export async function requirePass(subject: Subject, route: Route): Promise<readonly string[]> {
  const key = JSON.stringify([route, subject])
  const result = results.get(key) ?? (await execute(subject, route))
  results.set(key, result)
  fc.pre(result.kind === 'passed')
  return result.warnings.map(({ message }) => message)
}

/** Discards the case unless the damage applies to the test, and the test passes without it. */
export async function runCase(
  damage: Damage,
  subject: Subject,
  route: Route,
  generate: fc.GeneratorValue,
): Promise<CaseResult> {
  const pick: Pick = (items) => {
    fc.pre(items.length > 0)
    return items[generate(fc.nat, items.length - 1)] as (typeof items)[number]
  }
  // Only a generated scenario can be invalid or fail as it is.
  if (subject.origin === 'generated') await requirePass(subject, 'run')
  const sabotage = damage.apply(subject, pick, route)
  fc.pre(sabotage !== undefined)
  const { damaged, intact = subject, note, isAsserted } = sabotage
  const known = await requirePass(intact, route)
  const result = await execute(damaged, route)
  const { name, scenario, applied } = damaged
  const issues = result.kind === 'rejected' ? result.error.issues.map(formatIssue) : undefined
  const description = stringify({ name, route, note, applied, scenario, issues })
  if (result.kind === 'passed' && result.warnings.some(({ message }) => !known.includes(message)))
    return { kind: 'warned', description }
  if (result.kind === 'passed') return { kind: isAsserted ? 'asserted' : 'false-pass', description }
  if (result.kind !== 'rejected') return { kind: 'failed', description }
  const isAboutDamage = result.error.issues.every(
    ({ severity, code }) => severity === 'warning' || damage.rejections.includes(code),
  )
  return { kind: isAboutDamage ? 'rejected' : 'wrong-error', description }
}
