import { expect, test } from 'vitest'
import { bareWorld, start, summarize } from './clusters.ts'

test('reports a member that has the name of another one in --initial-cluster', () => {
  const world = bareWorld(3, [
    [0, start(1, [1, 2, 3])],
    [1, start(2, [1, 2, 3])],
    [2, start(3, [1, 2, 3], {}, ['--name=m1'])],
  ])

  expect(summarize(world)).toEqual(['duplicate-name m3'])
})
