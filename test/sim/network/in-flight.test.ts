import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { InFlight } from '../../../src/sim/network/in-flight.ts'

/** What happens to exchanges: the next one begins, or the one begun `back` before it ends. */
const happenings = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('begin' as const) }),
    fc.record({ kind: fc.constant('end' as const), back: fc.nat(90) }),
  ),
  { maxLength: 300 },
)

describe('exchanges under way', () => {
  test('are found like those of a map', () => {
    fc.assert(
      fc.property(happenings, (list) => {
        const inFlight = new InFlight<string>()
        const map = new Map<number, string>()
        let next = 1
        for (const happening of list) {
          if (happening.kind === 'begin') {
            inFlight.set(next, `value ${next}`)
            map.set(next, `value ${next}`)
            next += 1
          } else {
            inFlight.delete(next - happening.back)
            map.delete(next - happening.back)
          }
        }

        expect(inFlight.size).toBe(map.size)
        expect(inFlight.keys()).toEqual([...map.keys()])
        for (let id = 0; id <= next; id += 1) expect(inFlight.get(id)).toBe(map.get(id))
      }),
    )
  })

  test('outlast any number of later ones', () => {
    const inFlight = new InFlight<string>()

    inFlight.set(3, 'a long poll')
    for (let id = 4; id < 5000; id += 1) {
      inFlight.set(id, 'a heartbeat')
      inFlight.delete(id)
    }

    expect(inFlight.keys()).toEqual([3])
    expect(inFlight.has(3)).toBe(true)
    inFlight.delete(3)
    expect(inFlight.keys()).toEqual([])
  })

  test('go on apart in a clone', () => {
    const inFlight = new InFlight<{ readonly tries: number }>()
    for (let id = 1; id < 50; id += 1) inFlight.set(id, { tries: id })

    const copy = inFlight.clone(({ tries }) => ({ tries: -tries }))
    inFlight.delete(7)

    expect(inFlight.has(7)).toBe(false)
    expect(copy.get(7)).toEqual({ tries: -7 })
    expect(inFlight.get(8)).toEqual({ tries: 8 })
  })

  test('number 0 is no exchange unless it was set', () => {
    const inFlight = new InFlight<string>()

    expect(inFlight.get(0)).toBeUndefined()
    inFlight.delete(0)

    expect(inFlight.keys()).toEqual([])
  })
})
