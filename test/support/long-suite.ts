// Assigns tests to the three suites: `npm test`, `npm run test:long` and `npm run test:full`. Each
// includes the one before it. docs/CONTRIBUTING.md says which test belongs where.

import { describe, type TestAPI, test } from 'vitest'

export const IS_FULL_SUITE = process.env.ETCDSIM_SUITE === 'full'

/** True in the full suite too. */
export const IS_LONG_SUITE = IS_FULL_SUITE || process.env.ETCDSIM_SUITE === 'long'

type DeclareTest = ((name: string, body: () => unknown, timeoutMs?: number) => void) &
  Pick<TestAPI, 'each' | 'for'>

const ignore = (): void => {}

/** Unlike `test.skip`, this lists no test, so that "skipped" always means a missing input. */
const unlistedTest: DeclareTest = Object.assign(() => {}, { each: () => ignore, for: () => ignore })

/** Declares a test that `npm test` leaves out. For a whole file, use `*.long.test.ts`. */
export const longTest: DeclareTest = IS_LONG_SUITE ? test : unlistedTest

/** Declares a test that only the full suite runs. For a whole file, use `*.full.test.ts`. */
export const fullTest: DeclareTest = IS_FULL_SUITE ? test : unlistedTest

/** Declares a group of tests that `npm test` leaves out. */
export function describeLong(name: string, body: () => void): void {
  if (IS_LONG_SUITE) describe(name, body)
}

const SAMPLE_INTERVAL = 8

/**
 * Selects from the slow cases of one test: a sample under `npm test`, and otherwise all.
 * @param sample Default: every eighth case. Name the cases if some exceed the budget of events.
 */
export function sampleCases<const T>(
  cases: readonly T[],
  sample: readonly NoInfer<T>[] = cases.filter((_, index) => index % SAMPLE_INTERVAL === 0),
): readonly T[] {
  return IS_LONG_SUITE ? cases : sample
}

/**
 * Scales the run count of an expensive property by `ETCDSIM_PROPERTY_SCALE`. By default that gives
 * all of `full` in the full suite, and a tenth in the others.
 */
export function propertyRuns(full: number): number {
  return Math.ceil(full * Number(process.env.ETCDSIM_PROPERTY_SCALE))
}
