import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import {
  AVAILABILITY_TIMEOUT_US,
  backoffAfterAttempt,
  delayAfterCheck,
  MAX_ATTEMPTS,
} from '../../../src/machine/cloudinit/retry.ts'

/**
 * Returns the times of the checks for a datasource that never becomes available, in microseconds
 * from the first.
 */
function checkTimes(): readonly number[] {
  const times = [0]
  for (let waited = 0; ; ) {
    waited += delayAfterCheck(times.length, waited)
    if (waited >= AVAILABILITY_TIMEOUT_US) return times
    times.push(waited)
  }
}

test('doubles the delay between availability checks from 100 ms up to 30 s', () => {
  const times = checkTimes()

  expect(times.map((time) => time / 1_000_000)).toEqual([
    0, 0.1, 0.3, 0.7, 1.5, 3.1, 6.3, 12.7, 25.5, 51.1, 81.1, 111.1, 141.1, 171.1, 201.1, 231.1,
    261.1, 291.1,
  ])
})

test('never schedules a check beyond the 5-minute timeout', () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 100 }),
      fc.nat(AVAILABILITY_TIMEOUT_US - 1),
      (checks, waited) => {
        const delay = delayAfterCheck(checks, waited)

        expect(delay).toBeGreaterThanOrEqual(1)
        expect(delay).toBeLessThanOrEqual(seconds(30))
        expect(waited + delay).toBeLessThanOrEqual(AVAILABILITY_TIMEOUT_US)
      },
    ),
  )
})

test('doubles the fetch backoff from 100 ms up to 5 s, for 51.3 s in total', () => {
  const pauses = Array.from({ length: MAX_ATTEMPTS }, (_, at) => backoffAfterAttempt(at + 1))

  expect(pauses.slice(0, 8).map((pause) => pause / 1_000_000)).toEqual([
    0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 5, 5,
  ])
  expect(pauses.reduce((sum, pause) => sum + pause, 0)).toBe(seconds(51.3))
})
