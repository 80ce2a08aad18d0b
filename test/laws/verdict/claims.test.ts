// Three laws about the time operators:
//
// 1. A claim has the result that the naive evaluator gives.
// 2. A harmless step anywhere, or any step after an event, does not change a claim about that event.
// 3. `at` implies `by`, and `always` implies `at`. `never` and `by` on one event and window are opposites.
//
// Their exceptions are in claims.ts.

import { expect, test } from 'vitest'
import { checkClaims } from './claims.ts'
import { listSeeds } from './generate.ts'

test('generated claims obey the laws, and few need an exception', () => {
  const results = listSeeds(4, 800).map(checkClaims)
  const claims = results.reduce((sum, one) => sum + one.claims, 0)
  const findings = results.flatMap((one) => one.findings)
  const counts: Record<string, number> = { claims }
  for (const { law, exception = 'WRONG' } of findings)
    counts[`${law}: ${exception}`] = (counts[`${law}: ${exception}`] ?? 0) + 1
  console.log(counts)

  expect(findings.filter(({ exception }) => exception === undefined)).toEqual([])
  expect(claims).toBeGreaterThan(100 * results.length)
  expect(findings.length).toBeLessThan(0.05 * claims)
}, 3_600_000)
