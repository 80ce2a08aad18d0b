import { expect, test } from 'vitest'
import { parse } from 'yaml'
import { append, commentOut, editYaml, remove, set } from '../../../src/base/text/yaml-edit.ts'

test.each([
  ['a: [x, y, z]\n', ['a', 0], 'a: [y, z]\n'],
  ['a: [x, y, z]\n', ['a', 2], 'a: [x, y]\n'],
  ['a: { b: 1, c: [2] }\n', ['a', 'c'], 'a: { b: 1 }\n'],
  ['a:\n  - b: 1\n    c: 2\n', ['a', 0, 'b'], 'a:\n  - c: 2\n'],
  ['a:\n  - b: 1\n    c: 2\n  - d\n', ['a', 0], 'a:\n  - d\n'],
  ['a:\n  - x # 1\n  # 2\n  - y # 3\n  # 4\n  - z\n', ['a', 1], 'a:\n  - x # 1\n  # 4\n  - z\n'],
  ['a:\n  - x # 1\n  - x # 2\n', ['a', 0], 'a:\n  - x # 2\n'],
  ['a:\n  # 1\n  - x\n  - y\n', ['a', 0], 'a:\n  - y\n'],
  ['# 1\na:\n  # 2\n  - x # 3\nb: 1\n', ['a'], '# 1\nb: 1\n'],
  ['# file\na: 1 # why\nb: 2\n', ['a'], '# file\n# why\nb: 2\n'],
  ['a: |\n  x\n  # y\nb: 1\nc: 2', ['b'], 'a: |\n  x\n  # y\nc: 2\n'],
  ['a: |\n  x\nb:\n  c: 1\n  # y\n', ['b'], 'a: |\n  x\n# y\n'],
  ['a: |+\n  x\nb: 1\n\nc: 2\n', ['b'], 'a: |+\n  x\nc: 2\n'],
  ['a: &x [1]\nb: *x\n', ['a'], 'b: [ 1 ]\n'],
  [
    'a: &x { b: 1, c: 2 }\nd: { <<: *x, e: 3 }\n',
    ['d', 'b'],
    'a: &x { b: 1, c: 2 }\nd: { e: 3, c: 2 }\n',
  ],
  ['a: 1\n', ['b'], 'a: 1\n'],
])('removes from %j at %j', (text, path, expected) => {
  expect(editYaml(text, [remove(path)])).toBe(expected)
})

test.each([
  ['a: { b: "1" } # c\n', ['a', 'b'], 'a: { b: 2 } # c\n'],
  ['a: 1', ['b'], 'a: 1\nb: 2\n'],
  ['a: |+\n  x\n\n...\n', ['b'], 'a: |+\n  x\n\nb: 2\n...\n'],
  ['a: &x 1   # c\nb: [*x]\n', ['a'], 'a: 2   # c\nb: [1]\n'],
  ['a: !!str 1\n', ['a'], 'a: 2\n'],
  ['a: [b: 1]\n', ['a', 0, 'c'], 'a: [{ b: 1, c: 2 }]\n'],
  ['a: { b }\n', ['a', 'b'], 'a: { b: 2 }\n'],
  ['? a\n: 1\n', ['b'], '? a\n: 1\nb: 2\n'],
  ['\ufeffa: 1\r\n', ['b'], '\ufeffa: 1\r\nb: 2\r\n'],
  ['a:\n- &x { b: 1 }\n- <<: *x\n  c: 1\n', ['d'], 'a:\n- &x { b: 1 }\n- <<: *x\n  c: 1\nd: 2\n'],
])('sets a value in %j at %j', (text, path, expected) => {
  expect(editYaml(text, [set(path, 2)])).toBe(expected)
})

test.each([
  ['a:\n- x\nb: 1\n', 'a:\n- x\n- {}\nb: 1\n'],
  ['a: [x]\n', 'a: [x, {}]\n'],
  ['a: [\n  x # c\n]\n', 'a: [\n  x, # c\n  {},\n]\n'],
  ['a: [] # c\nb: 1\n', 'a: # c\n  - {}\nb: 1\n'],
  ['a:\n  # c\nb: 1\n', 'a:\n  - {}\n  # c\nb: 1\n'],
  ['b: |+\n  x\n  ', 'b: |+\n  x\na:\n  - {}\n'],
  ['b: 1 # c\n...\n', 'b: 1 # c\na:\n  - {}\n...\n'],
  ['a:\n- |+\n  x\n\n\nb: 1\n', 'a:\n- |+\n  x\n\n\n- {}\nb: 1\n'],
  ['a:\n- |\n  x\n\nb: 1\n', 'a:\n- |\n  x\n- {}\n\nb: 1\n'],
  ['a:\n- |\n  x  \n', 'a:\n- |\n  x  \n- {}\n'],
])('appends to the list in %j', (text, expected) => {
  expect(editYaml(text, [append('a', [{}])])).toBe(expected)
})

test.each(['|', '>', '|-', '|+'])('spaces that end the text stay in a scalar with %s', (style) => {
  for (const lineEnd of ['\n', '\r\n']) {
    const text = `a: ${style}\n  text\n    `.replaceAll('\n', lineEnd)

    expect(parse(editYaml(text, [set(['b'], 1)]))).toEqual({ ...parse(text), b: 1 })
  }
})

test('a replaced value stays nowhere in the text, also if a merge key supplied it', () => {
  const text =
    'a:\n- <<: &x { b: secret }\n  c: 1\n- { <<: *x, c: 2 }\n- &y { b: secret }\n- <<: *y\n'
  const edits = [0, 1, 2, 3].map((index) => set(['a', index, 'b'], 'hidden'))

  expect(editYaml(text, edits)).not.toContain('secret')
})

test('a key that is commented out keeps its lines, and its aliases keep their values', () => {
  const text = 'a:\n  - &x one # c\nb: *x\n'

  expect(editYaml(text, [commentOut('a')])).toBe('# a:\n#   - &x one # c\nb: one\n')
})

test('edits a text with many aliases whose last line has only spaces', () => {
  const text = `a: &x 1\nb:\n${'- *x\n'.repeat(120)}`

  expect(editYaml(`${text}  `, [set(['c'], 2)])).toBe(`${text}c: 2\n`)
})
