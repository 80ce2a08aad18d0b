import fc from 'fast-check'
import { describe, expect, test } from 'vitest'
import { formatIssue } from '../../../src/base/errors.ts'
import { createSourceText } from '../../../src/base/text/source.ts'
import { MAX_TEXT_LENGTH } from '../../../src/base/text/text-length.ts'
import { findYamlEntry, parseYaml, spanAt, toPlainValue } from '../../../src/base/text/yaml.ts'
import { longTest, propertyRuns, sampleCases } from '../../support/long-suite.ts'

const parse = (text: string) => parseYaml(createSourceText('f.yaml', text))
const messages = (text: string) => parse(text).issues.map(formatIssue)

test('records the location of every key and value', () => {
  const { document, issues } = parse('a: 1\nb:\n  - "2"\n  - { c: 4s }\nd:\n')

  expect(issues).toEqual([])
  expect(toPlainValue(document)).toEqual({ a: 1, b: ['2', { c: '4s' }], d: null })
  expect(findYamlEntry(document, 'b')?.keyAt).toEqual({ from: 5, to: 6, line: 2, column: 1 })
  expect(spanAt(document, ['b', 1, 'c'])).toMatchObject({ line: 4, column: 10 })
  expect(spanAt(document, ['b', 1, 'c'], 'key')).toMatchObject({ line: 4, column: 7 })
  expect(spanAt(document, ['b', 1, 'nothing'])).toMatchObject({ line: 4, column: 5 })
  expect(spanAt(document, ['d'])).toMatchObject({ line: 5, column: 1 })
})

test('keeps the source text of scalars', () => {
  const { document } = parse('a: 010\nb: "010"\nyes: no\n1: x\n')

  expect(findYamlEntry(document, 'a')?.value).toMatchObject({
    raw: '010',
    value: 10,
  })
  expect(findYamlEntry(document, 'b')?.value).toMatchObject({
    raw: '010',
    value: '010',
  })
  expect(findYamlEntry(document, 'yes')?.value).toMatchObject({ raw: 'no', value: 'no' })
  expect(findYamlEntry(document, '1')?.value).toMatchObject({ value: 'x' })
})

test('expands aliases and treats __proto__ as an ordinary key', () => {
  const { document } = parse('a: &x [1]\nb: *x\n__proto__: 2\n')

  expect(JSON.stringify(toPlainValue(document))).toBe('{"a":[1],"b":[1],"__proto__":2}')
})

describe('issues have a location and a hint', () => {
  test.each([
    [
      'a:\n\tb: 1\n',
      'f.yaml:2:1: The line is indented with a tab; YAML allows only spaces. Replace each tab with two spaces. [YAML_TAB]',
    ],
    [
      'a:\n  b: 1\n c: 2\n',
      'f.yaml:3:2: The line is indented by 1 space, which matches no open block. Remove 1 space so that "c" lines up with "a". [YAML_INDENTATION]',
    ],
    [
      'a:\n  b: 1\n   c: 2\n',
      'f.yaml:3:4: The line is indented by 3 spaces, which matches no open block. Remove 1 space so that "c" lines up with "b". [YAML_INDENTATION]',
    ],
    [
      'a: 1\na: 2\n',
      'f.yaml:2:1: Duplicate key "a"; it first appears on line 1. Remove one of them, or merge their values. [YAML_DUPLICATE_KEY]',
    ],
    [
      'a: b: c\n',
      'f.yaml:1:4: The value "b: c" contains ": ", which starts a new key. Quote the value, or move the nested key to its own line. [YAML_SYNTAX]',
    ],
    [
      'ab\nb: 1\n',
      'f.yaml:1:1: The line "ab" has no colon, but is followed by keys. Add a colon and a space after the key, for example "ab: value". [YAML_SYNTAX]',
    ],
    [
      'a: "x\nb: 1\n',
      'f.yaml:1:4: This quote is never closed. Add the closing quote at the end of the value, as in "10.10.10.1". [YAML_SYNTAX]',
    ],
    [
      'a: @x\n',
      'f.yaml:1:4: An unquoted value cannot start with "@". Quote the value: \'@x\'. [YAML_SYNTAX]',
    ],
    [
      'a: *x\n',
      'f.yaml:1:4: The alias "*x" has no matching anchor. Quote the value, or define the anchor "&x" earlier in the file. [YAML_ALIAS]',
    ],
    [
      'a: 1\n---\nb: 2\n',
      'f.yaml:2:1: A second YAML document starts at "---"; only one is allowed. Move the second document to a separate file. [YAML_MANY_DOCUMENTS]',
    ],
    [
      '',
      'f.yaml:1:1: The file is empty or contains only comments. Add at least one key, for example "title: My first scenario". [TEXT_EMPTY]',
    ],
    [
      'a: \0',
      'f.yaml:1:4: The file is not text: it contains the character "\\x00". Save it as UTF-8 text, or check the file name. [TEXT_BINARY]',
    ],
  ])('%j', (text, message) => {
    expect(messages(text)).toEqual([message])
  })

  test('reports all issues in file order', () => {
    expect(
      parse('a: 1\na: 2\nb: *x\nc: 1\nc: 2\n').issues.map(({ code, line }) => [code, line]),
    ).toEqual([
      ['YAML_DUPLICATE_KEY', 2],
      ['YAML_ALIAS', 3],
      ['YAML_DUPLICATE_KEY', 5],
    ])
  })
})

describe('malicious input', () => {
  test('rejects an oversized file', () => {
    const { issues } = parse('a: 1\n'.repeat(MAX_TEXT_LENGTH))

    expect(issues.map((issue) => issue.code)).toEqual(['TEXT_TOO_LARGE'])
  })

  test.each(
    sampleCases([
      ['brackets', '['.repeat(200_000)],
      ['dashes', '- '.repeat(200_000)],
      [
        'indentation',
        Array.from({ length: 300 }, (_, depth) => `${' '.repeat(depth)}a:`).join('\n'),
      ],
    ]),
  )('rejects deeply nested %s', (_, text) => {
    expect(parse(text).issues.map((issue) => issue.code)).toEqual(['YAML_TOO_DEEP'])
  })

  longTest('rejects exponential alias expansion', () => {
    const text = `a: &a [1,1,1,1,1,1,1,1,1,1]\n${[...'bcdefgh']
      .map(
        (name, at) =>
          `${name}: &${name} [${Array(10)
            .fill(`*${'abcdefg'.charAt(at)}`)
            .join(',')}]`,
      )
      .join('\n')}`

    expect(parse(text).issues.map(formatIssue)).toMatchInlineSnapshot(`
      [
        "f.yaml:1:10: The document has more than 400000 values after expanding aliases. Remove nested aliases, or split the file. [YAML_TOO_MANY]",
      ]
    `)
  })

  test.each(['a: &x [*x]', 'a: &x { b: [1, { c: *x }] }'])(
    'rejects the circular alias %s',
    (text) => {
      expect(parse(text).issues.map((issue) => issue.code)).toEqual(['YAML_ALIAS'])
    },
  )

  test('rejects an unknown tag', () => {
    expect(parse('a: !!python/object:os.system b').issues.map(formatIssue)).toMatchInlineSnapshot(`
      [
        "f.yaml:1:4: Unknown tag "!!python/object:os.system". Remove it, or quote the value if it is not meant as a tag, for example "!important". [YAML_TAG]",
      ]
    `)
  })

  test('never throws on arbitrary input', () => {
    const tokens = fc.constantFrom(
      'a',
      ': ',
      '\n',
      ' ',
      '- ',
      '"',
      "'",
      '[',
      '{',
      ']',
      '}',
      ',',
      '\t',
      '&a',
      '*a',
      '|',
      '>',
      '#',
      '?',
      '!x',
      '%',
      '~',
      '<<',
    )
    fc.assert(
      fc.property(
        fc.oneof(
          fc.string({ unit: 'binary' }),
          fc.array(tokens).map((parts) => parts.join('')),
        ),
        (text) => {
          const { document, issues } = parse(text)

          toPlainValue(document)
          for (const issue of issues) expect(formatIssue(issue)).not.toMatch(/undefined|NaN/)
        },
      ),
      { numRuns: propertyRuns(1000) },
    )
  })
})

test.each([
  ['steps:\n  - { at: 1s, crash: m1\n  - { at: 2s, boot: m1 }\nduration: 3s\n', 2],
  ['steps:\n  - { at: 1s, put: { key: a }\n\n# Then.\nduration: 3s\n', 2],
  ['steps: [\n  { at: 1s },\n  { at: 2s\n  ]\nduration: 3s\n', 3],
])('an unclosed bracket is reported where it opens: %j', (text, line) => {
  expect(parseYaml(createSourceText('a.yaml', text)).issues).toMatchObject([
    { line, message: 'A list or map in brackets is not closed.' },
  ])
})
