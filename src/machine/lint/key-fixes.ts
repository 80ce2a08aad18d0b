/** Text edits for keys of a cloud-config that are misspelled, misplaced or have the wrong kind of value. */
import type { TextEdit } from '../../base/errors.ts'
import { lineText, type SourceText } from '../../base/text/source.ts'
import type { UnknownKey, WrongType } from './messages.ts'

/** The options of etcd 2 that replace the address options of etcd 0.4. */
const ETCD2_URLS: ReadonlyMap<string, readonly string[]> = new Map([
  ['addr', ['advertise-client-urls: http://HOST:2379', 'listen-client-urls: http://0.0.0.0:2379']],
  [
    'peer-addr',
    ['initial-advertise-peer-urls: http://HOST:2380', 'listen-peer-urls: http://HOST:2380'],
  ],
])

/** Renames the unknown key in `line`, or moves it to where it is read. Undefined if the intent is unclear. */
export function unknownKeyFix(
  source: SourceText,
  line: number,
  data: Extract<UnknownKey, { format: 'cloud-config' }>,
): TextEdit | undefined {
  const { key, path, isOldAddress, belongsUnder, suggestion } = data
  const text = lineText(source, line)
  const indent = indentOf(text)
  if (isOldAddress) {
    const host = /: *"?(.*?):\d+/.exec(text)?.[1] ?? '$private_ipv4'
    const urls = ETCD2_URLS.get(key.replace('_', '-')) ?? []
    const insert = urls.map((url) => ' '.repeat(indent) + url.replace('HOST', () => host))
    return { line, deleteCount: 1, insert }
  }
  if (belongsUnder === 'coreos') return shiftBlock(source, line, 2 - indent)
  if (belongsUnder === null && suggestion !== null) {
    return replaceLines(line, [text.replace(key, suggestion)])
  }
  const previous = line > 1 ? indentOf(lineText(source, line - 1)) : 0
  return path === 'coreos' && previous > indent
    ? shiftBlock(source, line, previous - indent)
    : undefined
}

/** Turns the value of the key in `line` into a list, or indents the options of an empty etcd section. */
export function wrongTypeFix(
  source: SourceText,
  line: number,
  { key, element, found }: WrongType,
): TextEdit | undefined {
  if (element !== null && element !== 'string' && found !== 'template') return listFix(source, line)
  if (found !== 'null' || (key !== 'etcd' && key !== 'etcd2')) return undefined
  const options = linesAfter(
    source,
    line,
    (text) => !/^\s*(?:units|update|fleet|etcd2?):/.test(text),
  )
  return options.length === 0 ? undefined : replaceLines(line + 1, shifted(options, 2))
}

/** Units were written as a map by name, or the dash of the first element is missing. */
function listFix(source: SourceText, line: number): TextEdit | undefined {
  const body = blockBody(source, line)
  const [first] = body
  if (first === undefined) return undefined
  const unitAsKey = /^( +)([\w@-]+\.[a-z]+):$/
  const fixed = unitAsKey.test(first)
    ? body.map((text) => text.replace(unitAsKey, '$1- name: $2'))
    : [first.replace(/^( *) {2}(?=\S)/, '$1- ')]
  return replaceLines(line + 1, fixed)
}

/** Changes the indentation of a key and of everything nested in it. */
function shiftBlock(source: SourceText, line: number, columns: number): TextEdit {
  return replaceLines(line, shifted([lineText(source, line), ...blockBody(source, line)], columns))
}

function blockBody(source: SourceText, line: number): readonly string[] {
  const indent = indentOf(lineText(source, line))
  return linesAfter(source, line, (text) => text === '' || indentOf(text) > indent)
}

function linesAfter(
  source: SourceText,
  line: number,
  isIncluded: (text: string) => boolean,
): readonly string[] {
  const lines: string[] = []
  for (let next = line + 1; next <= source.lineStarts.length; next += 1) {
    const text = lineText(source, next)
    if (!isIncluded(text)) break
    lines.push(text)
  }
  return lines
}

const shifted = (lines: readonly string[], columns: number): readonly string[] =>
  lines.map((text) => {
    if (text === '') return text
    return columns < 0 ? text.slice(-columns) : ' '.repeat(columns) + text
  })

const replaceLines = (line: number, insert: readonly string[]): TextEdit => ({
  line,
  deleteCount: insert.length,
  insert,
})

/** Returns the number of leading whitespace characters. */
export const indentOf = (text: string): number => text.search(/\S|$/)
