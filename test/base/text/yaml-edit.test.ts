import { expect, test } from 'vitest'
import { appendYaml, removeYaml, setYaml } from '../../../src/base/text/yaml-edit.ts'

test.each([
  ['a: [x, y, z]\n', ['a', 0], 'a: [y, z]\n'],
  ['a: [x, y, z]\n', ['a', 2], 'a: [x, y]\n'],
  ['a: { b: 1, c: [2] }\n', ['a', 'c'], 'a: { b: 1 }\n'],
  ['a:\n  - b: 1\n    c: 2\n', ['a', 0, 'b'], 'a:\n  - c: 2\n'],
  ['a:\n  - b: 1\n    c: 2\n  - d\n', ['a', 0], 'a:\n  - d\n'],
  ['a:\n  - x # 1\n  # 2\n  - y # 3\n  # 4\n  - z\n', ['a', 1], 'a:\n  - x # 1\n  # 4\n  - z\n'],
  ['a:\n  # 1\n  - x\n  - y\n', ['a', 0], 'a:\n  - y\n'],
  ['# file\na: 1\nb: 2\n', ['a'], '# file\nb: 2\n'],
  ['a: |\n  x\n  # y\nb: 1\nc: 2', ['b'], 'a: |\n  x\n  # y\nc: 2'],
  ['a: 1\n', ['b'], 'a: 1\n'],
])('removes from %j at %j', (text, path, expected) => {
  expect(removeYaml(text, path)).toBe(expected)
})

test('replaces a value, or adds a missing key', () => {
  expect(setYaml('a: { b: "1" } # c\n', ['a', 'b'], '2')).toBe('a: { b: 2 } # c\n')
  expect(setYaml('a: 1', ['b'], '2')).toBe('a: 1\nb: 2\n')
  expect(setYaml('a: |+\n  x\n\n...\n', ['b'], '2')).toBe('a: |+\n  x\n\nb: 2\n...\n')
})

test.each([
  ['a:\n- x\nb: 1\n', 'a:\n- x\n- y\nb: 1\n'],
  ['a: [x]\n', 'a: [x, y]\n'],
  ['a: []\nb: 1\n', 'b: 1\na:\n  - y\n'],
  ['b: |+\n  x\n  ', 'b: |+\n  x\na:\n  - y\n'],
  ['b: 1 # c\n...\n', 'b: 1 # c\na:\n  - y\n...\n'],
  ['b: |+\n  x\n\n', 'b: |+\n  x\n\na:\n  - y\n'],
  ['a:\n- |+\n  x\n\n\nb: 1\n', 'a:\n- |+\n  x\n\n\n- y\nb: 1\n'],
  ['a:\n- |\n  x\n\nb: 1\n', 'a:\n- |\n  x\n- y\n\nb: 1\n'],
  ['a:\n- |\n  x  \n', 'a:\n- |\n  x  \n- y\n'],
])('appends to the list in %j', (text, expected) => {
  expect(appendYaml(text, 'a', 'y')).toBe(expected)
})
