import fc from 'fast-check'
import { expect, test } from 'vitest'
import { seconds } from '../../../src/base/time.ts'
import {
  AVAILABILITY_LIMIT,
  delayAfterCheck,
  MAX_ATTEMPTS,
  pauseAfterAttempt,
} from '../../../src/machine/cloudinit/retry.ts'

/** When a datasource that is never there is looked for, in microseconds after the first look. */
function looks(): readonly number[] {
  const times = [0]
  for (let waited = 0; ; ) {
    waited += delayAfterCheck(times.length, waited)
    if (waited >= AVAILABILITY_LIMIT) return times
    times.push(waited)
  }
}

test('a datasource is looked for after 100 ms, twice as long each time, then every 30 s', () => {
  const times = looks()

  expect(times.map((time) => time / 1_000_000)).toEqual([
    0, 0.1, 0.3, 0.7, 1.5, 3.1, 6.3, 12.7, 25.5, 51.1, 81.1, 111.1, 141.1, 171.1, 201.1, 231.1,
    261.1, 291.1,
  ])
})

test('the search ends after exactly five minutes, however often it was looked', () => {
  fc.assert(
    fc.property(
      fc.integer({ min: 1, max: 100 }),
      fc.nat(AVAILABILITY_LIMIT - 1),
      (checks, waited) => {
        const delay = delayAfterCheck(checks, waited)

        expect(delay).toBeGreaterThanOrEqual(1)
        expect(delay).toBeLessThanOrEqual(seconds(30))
        expect(waited + delay).toBeLessThanOrEqual(AVAILABILITY_LIMIT)
      },
    ),
  )
})

test('a fetch sleeps 51.3 s in all: 100 ms, twice as long each time, at most 5 s', () => {
  const pauses = Array.from({ length: MAX_ATTEMPTS }, (_, at) => pauseAfterAttempt(at + 1))

  expect(pauses.slice(0, 8).map((pause) => pause / 1_000_000)).toEqual([
    0.1, 0.2, 0.4, 0.8, 1.6, 3.2, 5, 5,
  ])
  expect(pauses.reduce((sum, pause) => sum + pause, 0)).toBe(seconds(51.3))
})
