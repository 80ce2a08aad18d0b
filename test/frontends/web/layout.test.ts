import fc from 'fast-check'
import { expect, test } from 'vitest'
import { type Point, planStage, wayOf } from '../../../src/frontends/web/layout.ts'

const namesOf = (count: number): readonly string[] =>
  Array.from({ length: count }, (_, position) => `m${position + 1}`)

const stages = fc.record({
  width: fc.integer({ min: 360, max: 1600 }),
  count: fc.integer({ min: 1, max: 30 }),
  hasList: fc.boolean(),
})

test('marks stand apart, within the stage and below the list', () => {
  fc.assert(
    fc.property(stages, ({ width, count, hasList }) => {
      const machines = namesOf(count)
      const rows = hasList ? count + 1 : null

      const { at, box, sheet } = planStage({ width, height: 560, machines, rows })

      const places = [...at.values()]
      for (const [position, { x, y }] of places.entries()) {
        expect(x - box / 2).toBeGreaterThanOrEqual(0)
        expect(x + box / 2).toBeLessThanOrEqual(width)
        expect(y - box / 2).toBeGreaterThan(sheet === null ? 0 : sheet.y + sheet.height)
        for (const other of places.slice(position + 1)) {
          expect(Math.max(Math.abs(other.x - x), Math.abs(other.y - y))).toBeGreaterThan(box)
        }
      }
    }),
  )
})

/** Whether a straight piece of a way runs through the inside of a mark. */
function crosses(a: Point, b: Point, mark: Point, box: number): boolean {
  const half = box / 2 - 1
  return (
    Math.max(a.x, b.x) > mark.x - half &&
    Math.min(a.x, b.x) < mark.x + half &&
    Math.max(a.y, b.y) > mark.y - half &&
    Math.min(a.y, b.y) < mark.y + half
  )
}

test('no message runs through a machine', () => {
  fc.assert(
    fc.property(stages, fc.nat(), fc.nat(), fc.boolean(), (stage, one, other, isQuestion) => {
      const machines = namesOf(stage.count)
      const rows = stage.hasList ? stage.count + 1 : null
      const plan = planStage({ width: stage.width, height: 560, machines, rows })
      const from = machines[one % machines.length] ?? ''
      const to = [...machines, 'discovery'][other % (machines.length + 1)] ?? ''
      fc.pre(from !== to)

      const { points = [] } = wayOf(plan, { from, to }, isQuestion) ?? {}

      for (const [position, point] of points.slice(1).entries()) {
        const before = points[position] ?? point
        for (const mark of plan.at.values()) {
          expect(crosses(before, point, mark, plan.box)).toBe(false)
        }
      }
    }),
  )
})
