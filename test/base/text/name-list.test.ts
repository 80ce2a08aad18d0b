import { expect, test } from 'vitest'
import { formatNameList } from '../../../src/base/text/name-list.ts'

test.each([
  [[], ''],
  [['m3'], 'm3'],
  [['m3', 'm2'], 'm2 and m3'],
  [['m11', 'm9', 'm10'], 'm9 to m11'],
  [['m1', 'm3', 'm4', 'm5', 'm7'], 'm1, m3 to m5 and m7'],
  [['web', 'm2', 'db2', 'm1', 'm3'], 'db2, m1 to m3 and web'],
  [['m01', 'm02', 'm03'], 'm01 to m03'],
])('formats %j as "%s"', (names, expected) => {
  expect(formatNameList(names)).toBe(expected)
})
