import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  layoutStage,
  type Point,
  routeMessage,
} from '../../../src/frontends/playground/stage/layout.ts'
import { longTest } from '../../support/long-suite.ts'

const namesOf = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, position) => `m${position + 1}`)

const stages = fc.record({
  width: fc.integer({ min: 360, max: 1600 }),
  count: fc.integer({ min: 1, max: 30 }),
  hasRegistry: fc.boolean(),
})

longTest('places machines inside the stage, below the registry and without overlap', () => {
  fc.assert(
    fc.property(stages, ({ width, count, hasRegistry }) => {
      const machines = namesOf(count)
      const rows = hasRegistry ? count + 1 : null

      const { at, box, card } = layoutStage({ width, height: 560, machines, rows })

      const centres = [...at.values()]
      for (const [position, { x, y }] of centres.entries()) {
        expect(x - box / 2).toBeGreaterThanOrEqual(0)
        expect(x + box / 2).toBeLessThanOrEqual(width)
        expect(y - box / 2).toBeGreaterThan(card === null ? 0 : card.y + card.height)
        for (const other of centres.slice(position + 1)) {
          expect(Math.max(Math.abs(other.x - x), Math.abs(other.y - y))).toBeGreaterThan(box)
        }
      }
    }),
  )
})

/** Whether the segment from `a` to `b` crosses a machine's box. */
function crosses(a: Point, b: Point, centre: Point, box: number): boolean {
  const half = box / 2 - 1
  return (
    Math.max(a.x, b.x) > centre.x - half &&
    Math.min(a.x, b.x) < centre.x + half &&
    Math.max(a.y, b.y) > centre.y - half &&
    Math.min(a.y, b.y) < centre.y + half
  )
}

test('never routes a message through a machine', () => {
  fc.assert(
    fc.property(stages, fc.nat(), fc.nat(), fc.boolean(), (stage, one, other, isRequest) => {
      const machines = namesOf(stage.count)
      const rows = stage.hasRegistry ? stage.count + 1 : null
      const layout = layoutStage({ width: stage.width, height: 560, machines, rows })
      const from = machines[one % machines.length] ?? ''
      const to = [...machines, 'discovery'][other % (machines.length + 1)] ?? ''
      fc.pre(from !== to)

      const { points = [] } = routeMessage(layout, { from, to }, isRequest) ?? {}

      for (const [position, point] of points.slice(1).entries()) {
        const before = points[position] ?? point
        for (const centre of layout.at.values()) {
          expect(crosses(before, point, centre, layout.box)).toBe(false)
        }
      }
    }),
  )
})
