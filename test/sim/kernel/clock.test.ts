import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { days, hours, seconds } from '../../../src/base/time.ts'
import {
  adjustClock,
  type MachineClock,
  monotonicAt,
  TRUE_CLOCK,
  toMonotonicDelay,
  toTrueDelay,
  wallClockAt,
} from '../../../src/sim/kernel/clock.ts'

const TEN_YEARS = days(3653)
const drift = fc.oneof(fc.constant(0), fc.integer({ min: -100_000, max: 100_000 }))
const duration = fc.oneof(
  fc.nat({ max: 20 }),
  fc.nat({ max: 5_000_000 }),
  fc.nat({ max: TEN_YEARS }),
)
const clockWith = (driftPpm: number): MachineClock => adjustClock(TRUE_CLOCK, 0, 0, driftPpm)
/** Timer drift is truncated to multiples of 1000 ppm. */
const timerDrift = (driftPpm: number): number => Math.trunc(driftPpm / 1000) * 1000

/** Reference implementation of a drifting clock, using BigInt. */
function exactAdvance(us: number, driftPpm: number): number {
  const product = BigInt(us) * BigInt(1_000_000 + driftPpm)
  return Number(product / 1_000_000n)
}

function exactTrueDelay(us: number, driftPpm: number): number {
  const rate = BigInt(1_000_000 + driftPpm)
  return Number((BigInt(us) * 1_000_000n + rate - 1n) / rate)
}

describe('a machine clock', () => {
  test('shows true time without skew or drift', () => {
    const start = 1_407_679_200_000_000

    expect(monotonicAt(TRUE_CLOCK, seconds(5))).toBe(seconds(5))
    expect(wallClockAt(TRUE_CLOCK, seconds(5), start)).toBe(start + seconds(5))
    expect(toTrueDelay(TRUE_CLOCK, seconds(5))).toBe(seconds(5))
  })

  test('is exact to the microsecond over ten years at any drift', () => {
    fc.assert(
      fc.property(drift, duration, (driftPpm, us) => {
        const clock = clockWith(driftPpm)

        expect(wallClockAt(clock, us, 0)).toBe(exactAdvance(us, driftPpm))
        expect(monotonicAt(clock, us)).toBe(exactAdvance(us, timerDrift(driftPpm)))
      }),
      { numRuns: 1000 },
    )
  })

  test('never runs backwards', () => {
    fc.assert(
      fc.property(drift, duration, fc.nat({ max: 30 }), (driftPpm, us, more) => {
        const clock = clockWith(driftPpm)

        expect(monotonicAt(clock, us + more)).toBeGreaterThanOrEqual(monotonicAt(clock, us))
      }),
    )
  })

  test('steps the wall clock but not the monotonic clock when skewed', () => {
    fc.assert(
      fc.property(drift, drift, duration, fc.integer(), (before, after, us, byUs) => {
        const clock = clockWith(before)

        const set = adjustClock(clock, us, byUs, after)

        expect(monotonicAt(set, us)).toBe(monotonicAt(clock, us))
        expect(wallClockAt(set, us, 0) - wallClockAt(clock, us, 0)).toBe(byUs)
        expect(wallClockAt(set, us + 1_000_000, 0) - wallClockAt(set, us, 0)).toBe(
          1_000_000 + after,
        )
        expect(monotonicAt(set, us + 1_000_000) - monotonicAt(set, us)).toBe(
          1_000_000 + timerDrift(after),
        )
      }),
    )
  })

  test('gains six minutes per hour at 10% drift', () => {
    expect(monotonicAt(clockWith(100_000), hours(1))).toBe(seconds(3960))
  })

  test('rejects a fractional or excessive drift, and reads before the last adjustment', () => {
    for (const driftPpm of [100_001, -100_001, 0.5, Number.NaN]) {
      expect(() => adjustClock(TRUE_CLOCK, 0, 0, driftPpm)).toThrow('Assertion failed')
    }
    expect(() => monotonicAt(adjustClock(TRUE_CLOCK, 10, 0, 5), 9)).toThrow('Assertion failed')
  })
})

describe('toTrueDelay', () => {
  test('scales a delay by the drift, rounding up', () => {
    fc.assert(
      fc.property(drift, duration, (driftPpm, us) => {
        expect(toTrueDelay(clockWith(driftPpm), us)).toBe(exactTrueDelay(us, timerDrift(driftPpm)))
      }),
      { numRuns: 1000 },
    )
  })

  test('never lets a timer fire early on the monotonic clock', () => {
    fc.assert(
      fc.property(drift, duration, duration, (driftPpm, us, delay) => {
        const clock = clockWith(driftPpm)

        const end = us + toTrueDelay(clock, delay)

        expect(monotonicAt(clock, end) - monotonicAt(clock, us)).toBeGreaterThanOrEqual(delay)
      }),
      { numRuns: 1000 },
    )
  })

  test('is monotonic and clamps negative delays to 0', () => {
    fc.assert(
      fc.property(drift, duration, fc.nat({ max: 30 }), (driftPpm, delay, more) => {
        const clock = clockWith(driftPpm)

        expect(toTrueDelay(clock, delay + more)).toBeGreaterThanOrEqual(toTrueDelay(clock, delay))
        expect(toTrueDelay(clock, -delay)).toBe(0)
      }),
    )
  })

  test('round-trips through toMonotonicDelay within a microsecond', () => {
    fc.assert(
      fc.property(drift, duration, (driftPpm, delay) => {
        const clock = clockWith(driftPpm)

        const back = toMonotonicDelay(clock, toTrueDelay(clock, delay))

        expect([delay, delay + 1]).toContain(back)
      }),
    )
  })
})
