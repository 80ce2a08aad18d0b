import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { InFlightMap } from '../../../src/sim/network/in-flight.ts'

/** Operations on the map: add the next ID, or delete the ID that is `back` before it. */
const operations = fc.array(
  fc.oneof(
    fc.record({ kind: fc.constant('begin' as const) }),
    fc.record({ kind: fc.constant('end' as const), back: fc.nat(90) }),
  ),
  { maxLength: 300 },
)

describe('InFlightMap', () => {
  test('behaves like a Map', () => {
    fc.assert(
      fc.property(operations, (list) => {
        const inFlight = new InFlightMap<string>()
        const map = new Map<number, string>()
        let next = 1
        for (const operation of list) {
          if (operation.kind === 'begin') {
            inFlight.set(next, `value ${next}`)
            map.set(next, `value ${next}`)
            next += 1
          } else {
            inFlight.delete(next - operation.back)
            map.delete(next - operation.back)
          }
        }

        expect(inFlight.size).toBe(map.size)
        expect(inFlight.keys()).toEqual([...map.keys()])
        for (let id = 0; id <= next; id += 1) expect(inFlight.get(id)).toBe(map.get(id))
      }),
    )
  })

  test('keeps a long-lived entry while many others are added and deleted', () => {
    const inFlight = new InFlightMap<string>()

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

  test('clones its entries independently', () => {
    const inFlight = new InFlightMap<{ readonly tries: number }>()
    for (let id = 1; id < 50; id += 1) inFlight.set(id, { tries: id })

    const copy = inFlight.clone(({ tries }) => ({ tries: -tries }))
    inFlight.delete(7)

    expect(inFlight.has(7)).toBe(false)
    expect(copy.get(7)).toEqual({ tries: -7 })
    expect(inFlight.get(8)).toEqual({ tries: 8 })
  })

  test('has no entry for ID 0 unless it was set', () => {
    const inFlight = new InFlightMap<string>()

    expect(inFlight.get(0)).toBeUndefined()
    inFlight.delete(0)

    expect(inFlight.keys()).toEqual([])
  })
})
