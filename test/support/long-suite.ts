import { describe, test } from 'vitest'

export const IS_LONG_SUITE = process.env.ETCDSIM_SUITE === 'long'

/**
 * Declares a slow test under `npm run test:long`. `npm test` does not list it, so that "skipped"
 * always means a missing input. For a whole file, use `*.long.test.ts`.
 */
export function longTest(name: string, body: () => void | Promise<void>, timeoutMs?: number): void {
  if (IS_LONG_SUITE) test(name, body, timeoutMs)
}

/** Declares a group of slow tests, as `longTest` declares one. */
export function describeLong(name: string, body: () => void): void {
  if (IS_LONG_SUITE) describe(name, body)
}

const SAMPLE_INTERVAL = 8

/**
 * Selects from many slow cases of one test: all of them under `npm run test:long`, and every eighth
 * under `npm test`.
 */
export function sampleCases<const T>(cases: readonly T[]): readonly T[] {
  return IS_LONG_SUITE ? cases : cases.filter((_, index) => index % SAMPLE_INTERVAL === 0)
}

/**
 * Scales the run count of an expensive property by `ETCDSIM_PROPERTY_SCALE`. By default that gives
 * all of `full` under `npm run test:long`, and a tenth under `npm test`.
 */
export function propertyRuns(full: number): number {
  return Math.ceil(full * Number(process.env.ETCDSIM_PROPERTY_SCALE))
}
