import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { SimError } from '../../../src/base/errors.ts'
import { Prng } from '../../../src/sim/kernel/prng.ts'
import { longTest } from '../../support/long-suite.ts'

const seed = fc.string({ minLength: 1 })
const name = fc.constantFrom(
  'latency m1->m2',
  'latency m2->m1',
  'election-timeout m1',
  'peer-order m3',
)

function drawMany(prng: Prng, stream: string, count: number): number[] {
  const number = prng.stream(stream)
  return Array.from({ length: count }, () => prng.next32(number))
}

function errorMessage(run: () => unknown): string {
  try {
    run()
  } catch (error) {
    if (error instanceof SimError) return error.message
    throw error
  }
  return 'nothing thrown'
}

describe('a stream', () => {
  test('is determined by the seed and its name', () => {
    fc.assert(
      fc.property(seed, seed, name, name, (first, other, left, right) => {
        const drawn = drawMany(new Prng(first), left, 4)

        expect(drawMany(new Prng(first), left, 4)).toEqual(drawn)
        if (first !== other) expect(drawMany(new Prng(other), left, 4)).not.toEqual(drawn)
        if (left !== right) expect(drawMany(new Prng(first), right, 4)).not.toEqual(drawn)
      }),
    )
  })

  test('is independent of other streams and of their creation order', () => {
    const draws = fc.array(fc.tuple(name, fc.boolean()), { maxLength: 60 })

    fc.assert(
      fc.property(seed, draws, (text, list) => {
        const prng = new Prng(text)
        const drawn = new Map<string, number[]>()
        for (const [stream, isNarrow] of list) {
          const number = prng.stream(stream)
          const value = isNarrow ? prng.between(number, 0, 9) : prng.next32(number)
          drawn.set(stream, [...(drawn.get(stream) ?? []), value])
        }

        for (const [stream, values] of drawn) {
          const alone = new Prng(text)
          const number = alone.stream(stream)
          const kinds = list.filter(([other]) => other === stream).map(([, isNarrow]) => isNarrow)
          const again = kinds.map((isNarrow) =>
            isNarrow ? alone.between(number, 0, 9) : alone.next32(number),
          )
          expect(again).toEqual(values)
        }
        expect(prng.draws).toBe(list.length)
      }),
    )
  })

  test('stays independent among thousands of streams', () => {
    const prng = new Prng('many')
    const names = Array.from({ length: 3000 }, (_, position) => `stream ${position}`)
    const first = names.map((stream) => prng.next32(prng.stream(stream)))

    const alone = names.map((stream) => drawMany(new Prng('many'), stream, 1)[0])

    expect(first).toEqual(alone)
    expect(new Set(first).size).toBeGreaterThan(2990)
  })

  test('produces the same values in every release', () => {
    const prng = new Prng('1')
    const stream = prng.stream('latency m1->m2')
    const wide = prng.stream('retry-interval m1')

    const drawn = [
      prng.next32(stream),
      prng.between(stream, 200, 1500),
      prng.between(stream, 1, 1_000_000),
      prng.between(wide, 0, 2 ** 53 - 1),
    ]

    expect(drawn).toMatchInlineSnapshot(`
      [
        3469052738,
        722,
        49814,
        1954968827368175,
      ]
    `)
  })
})

describe('between', () => {
  test('stays within a range of any size', () => {
    const bound = fc.oneof(
      fc.integer({ min: -3, max: 3 }),
      fc.integer({ min: -(2 ** 21), max: 2 ** 21 }),
      fc.integer({ min: -(2 ** 52), max: 2 ** 52 - 1 }),
    )

    fc.assert(
      fc.property(seed, bound, bound, (text, first, other) => {
        const prng = new Prng(text)
        const low = Math.min(first, other)
        const high = Math.max(first, other)
        const stream = prng.stream('s')

        for (let i = 0; i < 20; i += 1) {
          const value = prng.between(stream, low, high)
          expect(Number.isSafeInteger(value) && value >= low && value <= high).toBe(true)
        }
      }),
    )
  })

  test('counts a draw from a single-value range', () => {
    const prng = new Prng('x')

    expect(prng.between(prng.stream('s'), 7, 7)).toBe(7)
    expect(prng.draws).toBe(1)
  })

  longTest('passes a chi-square test for small, medium and large ranges', () => {
    for (const size of [2, 10, 256, 2 ** 17, 2 ** 40]) {
      const prng = new Prng(`chi ${size}`)
      const stream = prng.stream('s')
      const bins = Math.min(size, 256)
      const counts = new Array<number>(bins).fill(0)
      const draws = 100_000
      for (let i = 0; i < draws; i += 1) {
        const bin = Math.floor((prng.between(stream, 0, size - 1) * bins) / size)
        counts[bin] = (counts[bin] ?? 0) + 1
      }

      const mean = draws / bins
      const chiSquare = counts.reduce((sum, count) => sum + (count - mean) ** 2 / mean, 0)

      // Five standard deviations of a chi-square distribution.
      const freedom = bins - 1
      expect(chiSquare).toBeLessThan(freedom + 5 * Math.sqrt(2 * freedom) + 10)
    }
  })

  test('rejects an empty, oversized or NaN range', () => {
    const prng = new Prng('x')
    const stream = prng.stream('s')

    for (const [low, high] of [
      [1, 0],
      [0, 2 ** 54],
      [Number.NaN, 1],
    ] as const) {
      expect(() => prng.between(stream, low, high)).toThrow('Assertion failed')
    }
  })

  test('shows no correlation between adjacent seeds, streams or draws', () => {
    const prng = new Prng('7')
    const other = new Prng('8')
    const left = drawMany(prng, 'latency m1->m2', 20_000)
    const pairs = [
      [left, drawMany(prng, 'latency m1->m3', 20_000)],
      [left, drawMany(other, 'latency m1->m2', 20_000)],
      [left.slice(1), left.slice(0, -1)],
    ] as const

    for (const [xs, ys] of pairs) {
      let agreeing = 0
      for (const [position, x] of xs.entries()) {
        if (x < 2 ** 31 === (ys[position] ?? 0) < 2 ** 31) agreeing += 1
      }
      expect(Math.abs(agreeing / xs.length - 0.5)).toBeLessThan(0.02)
    }
  })
})

describe('stubbed values', () => {
  test('are returned in order and do not shift later draws', () => {
    const unstubbed = new Prng('s')
    const unstubbedStream = unstubbed.stream('a')
    const drawn = [0, 1, 2, 3, 4].map(() => unstubbed.between(unstubbedStream, 0, 1_000_000))

    const prng = new Prng('s')
    prng.stub('a', [11, 22])
    prng.stub('a', [33])
    const stream = prng.stream('a')
    const got = [0, 1, 2, 3, 4].map(() => prng.between(stream, 0, 1_000_000))

    expect(got).toEqual([11, 22, 33, ...drawn.slice(3)])
    expect(prng.draws).toBe(5)
  })

  test('do not affect other streams, and can be appended to', () => {
    const prng = new Prng('s')
    const unstubbed = new Prng('s')
    const [a, b] = [prng.stream('a'), prng.stream('b')]
    prng.stub('a', [1, 2])

    expect(prng.between(a, 0, 9)).toBe(1)
    prng.stub('a', [3])

    expect(prng.next32(b)).toBe(unstubbed.next32(unstubbed.stream('b')))
    expect([prng.between(a, 0, 9), prng.between(a, 0, 9)]).toEqual([2, 3])
  })

  test('throw an error naming the stream when out of range', () => {
    for (const value of [-1, 10, 0.5, Number.NaN]) {
      const prng = new Prng('s')
      prng.stub('latency m1->m2', [value])

      const message = errorMessage(() => prng.between(prng.stream('latency m1->m2'), 0, 9))

      expect(message).toBe(
        `The stubbed value ${value} for stream "latency m1->m2" is outside the range 0 to 9. ` +
          'Use an integer from 0 to 9, for example 0. ' +
          '[PRNG_STUB_OUT_OF_RANGE]',
      )
    }
  })
})

describe('a seed', () => {
  test('must not be empty', () => {
    expect(errorMessage(() => new Prng(''))).toBe(
      'The seed is empty. Use a non-empty string, for example seed: "1". [PRNG_MISSING_SEED]',
    )
  })
})

describe('a clone', () => {
  test('draws the same values as the original, including stubs, independently of it', () => {
    fc.assert(
      fc.property(seed, fc.nat({ max: 5 }), fc.array(name), (text, stubCount, before) => {
        const prng = new Prng(text)
        prng.stub('a', [1, 2, 3, 4, 5].slice(0, stubCount))
        for (const stream of before) prng.next32(prng.stream(stream))
        prng.between(prng.stream('a'), 0, 9)

        const copy = prng.clone()
        const late = ['a', 'new in the copy', 'latency m1->m2']
        const fromCopy = late.map((stream) => copy.between(copy.stream(stream), 0, 9))
        prng.stream('new in the origin')
        const fromOrigin = late.map((stream) => prng.between(prng.stream(stream), 0, 9))

        expect(fromCopy).toEqual(fromOrigin)
        expect(copy.draws).toBe(prng.draws)
      }),
    )
  })

  test('can be stubbed without affecting the original', () => {
    const prng = new Prng('s')
    const copy = prng.clone()
    const unstubbed = new Prng('s')

    copy.stub('a', [5])

    expect(copy.between(copy.stream('a'), 0, 9)).toBe(5)
    expect(prng.between(prng.stream('a'), 0, 9)).toBe(
      unstubbed.between(unstubbed.stream('a'), 0, 9),
    )
  })
})

test('a seed that repeats a shorter one gives other numbers', () => {
  const firsts = ['1', '11', '111', '12', '1212'].map((one) => drawMany(new Prng(one), 'a', 1)[0])

  expect(new Set(firsts).size).toBe(5)
})
