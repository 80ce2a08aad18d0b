import { expect, test } from 'vitest'
import { paint, stripAnsi } from '../../../src/analysis/render/ansi.ts'
import { displayWidth, splitGraphemes } from '../../../src/analysis/render/display-width.ts'
import { Line, packItems, truncateToWidth, wrapText } from '../../../src/analysis/render/line.ts'

const LAYOUT = { width: 20, ascii: false, color: false }

test('measures combining marks as 0 columns, wide characters as 2 and control characters as 1', () => {
  expect(
    ['abc', 'e\u0301', '日本', '👩‍💻', '\u001b[31m', '│', ''].map((text) => displayWidth(text)),
  ).toEqual([3, 1, 4, 2, 5, 1, 0])
})

test.each([
  ['✅', 2],
  ['❌⭐', 4],
  ['🇩🇪', 2],
  ['🇩🇪🇯🇵', 4],
  ['👍🏽', 2],
  ['1\ufe0f\u20e3', 2],
  ['▶\ufe0f', 2],
  ['한글ｱa', 6],
  ['\u1112\u1161\u11ab', 2],
  ['\u200b', 0],
])('%s is %d columns wide', (text, width) => {
  expect(displayWidth(text)).toBe(width)
})

test('truncation does not split a flag', () => {
  expect(truncateToWidth('🇩🇪🇯🇵🇫🇷', 4, false)).toBe('🇩🇪…')
})

test('replaces control characters in untrusted text', () => {
  const texts = splitGraphemes('a\u001b\u009b\n\t\u202eb\ud800', false).map(({ text }) => text)

  expect(texts).toEqual(['a', '?', '?', ' ', ' ', '?', 'b', '?'])
})

test('truncates with an ellipsis without splitting a wide character', () => {
  expect([
    truncateToWidth('abcdef', 4, false),
    truncateToWidth('日本日本', 4, false),
    truncateToWidth('abc', 3, false),
  ]).toEqual(['abc…', '日…', 'abc'])
})

test('blanks the other half of an overwritten wide character', () => {
  const line = new Line(LAYOUT)

  line.put(0, '日本日')
  line.put(1, 'x')
  line.put(4, 'y')

  expect(line.finish()).toBe(' x本y')
})

test('emits ANSI escapes per styled run, and stripAnsi removes them', () => {
  const line = new Line({ ...LAYOUT, color: true })

  line.put(0, 'plain ')
  line.put(6, 'bad', 'fault')
  line.put(9, '!', 'heading')

  expect(line.finish()).toBe('plain \u001b[31mbad\u001b[0m\u001b[1m!\u001b[0m')
  expect(stripAnsi(line.finish())).toBe('plain bad!')
  expect(paint('bad', 'fault', false)).toBe('bad')
})

test('wraps at word boundaries with a hanging indent and splits overlong words', () => {
  const text = 'one two three four 0123456789abcdefghij'

  expect(wrapText(LAYOUT, { first: ' 1', indent: 4, text })).toEqual([
    ' 1  one two three',
    '    four',
    '    0123456789abcdef',
    '    ghij',
  ])
  expect(wrapText(LAYOUT, { text: '' })).toEqual([''])
})

test('packs items onto lines in order', () => {
  const items = ['one', 'two', 'three', 'four'].map((text) => ({ text }))

  expect(packItems(LAYOUT, { first: 'all', indent: 5, items, gap: 2 })).toEqual([
    'all  one  two  three',
    '     four',
  ])
})
