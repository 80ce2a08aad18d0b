import fc from 'fast-check'
import { expect, test } from 'vitest'
import {
  createSourceText,
  formatCodeFrame,
  issueAt,
  locationAt,
  quoteShort,
} from '../../../src/base/text/source.ts'

test('a code frame shows the previous line, the line itself and a caret with its note', () => {
  const source = createSourceText('a.yaml', 'one: 1\ntwo: 2\nthree: 3\n')

  expect(formatCodeFrame(source, { line: 2, column: 6, note: 'here' })).toBe(
    ['   1 | one: 1', '   2 | two: 2', '     |      ^ here'].join('\n'),
  )
  expect(formatCodeFrame(source, { line: 1, column: 1 })).toBe('   1 | one: 1\n     | ^')
})

test('escapes tabs and non-printable characters and keeps the caret aligned', () => {
  const source = createSourceText('a.yaml', '\tk\x00\u00a0: é😀x')

  expect(formatCodeFrame(source, { line: 1, column: 4 })).toBe(
    '   1 | \\tk\\x00\\u00a0: é😀x\n     |        ^',
  )
})

test('truncates a long line around the column', () => {
  const source = createSourceText('a.yaml', `${'a'.repeat(200)}X${'b'.repeat(200)}`)

  const [line, caret] = formatCodeFrame(source, { line: 1, column: 201, width: 60 }).split('\n')

  expect(line).toMatch(/^ {3}1 \| \.\.\.a+Xb+\.\.\.$/)
  expect(line?.length).toBeLessThanOrEqual(60)
  expect(line?.charAt((caret ?? '').length - 1)).toBe('X')
})

test('issueAt adds the file, location and code frame', () => {
  const source = createSourceText('a.yaml', 'k: v')

  expect(issueAt(source, { line: 1, column: 4 }, { code: 'X', message: 'W.', hint: 'R.' })).toEqual(
    {
      severity: 'error',
      code: 'X',
      file: 'a.yaml',
      line: 1,
      column: 4,
      message: 'W.',
      hint: 'R.',
      excerpt: '   1 | k: v\n     |    ^',
    },
  )
})

test('locationAt returns the line and column of every offset', () => {
  fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom('a', '\n', '\r\n', 'ä') }), (text) => {
      const source = createSourceText('a', text)
      for (let offset = 0; offset <= text.length; offset += 1) {
        const location = locationAt(source, offset)
        expect((source.lineStarts[location.line - 1] ?? 0) + location.column - 1).toBe(offset)
      }
    }),
  )
})

test('a code frame always fits the width and has a caret', () => {
  fc.assert(
    fc.property(
      fc.string({ unit: 'binary' }),
      fc.integer({ min: 1, max: 9 }),
      fc.integer({ min: 1, max: 300 }),
      (text, line, column) => {
        const rows = formatCodeFrame(createSourceText('a', text), {
          line,
          column,
          width: 50,
        }).split('\n')

        expect(rows.at(-1)).toMatch(/\^$/)
        for (const row of rows) expect(row.length).toBeLessThanOrEqual(50)
      },
    ),
  )
})

test('quoteShort escapes and truncates its input', () => {
  expect(quoteShort('a\tb')).toBe('"a\\tb"')
  expect(quoteShort('x'.repeat(100))).toBe(`"${'x'.repeat(57)}..."`)
})
