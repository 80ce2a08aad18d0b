import { test } from 'vitest'

export const IS_LONG_SUITE = process.env.ETCDSIM_SUITE === 'long'

/** Declares a slow test that only `npm run test:long` runs. For a whole file, use `*.long.test.ts`. */
export const longTest: (
  name: string,
  body: () => void | Promise<void>,
  timeoutMs?: number,
) => void = test.runIf(IS_LONG_SUITE)

/**
 * Scales the run count of an expensive property by `ETCDSIM_PROPERTY_SCALE`. By default that gives
 * all of `full` under `npm run test:long`, and a tenth under `npm test`.
 */
export function propertyRuns(full: number): number {
  return Math.ceil(full * Number(process.env.ETCDSIM_PROPERTY_SCALE))
}
