import type { Issue } from '../../base/errors.ts'
import { decodeContent } from '../../base/go/decode-content.ts'
import { isPacked } from '../../base/go/gunzip.ts'
import type { LibyamlFailure } from '../../base/go/yaml-error.ts'
import type { LibyamlDocument, Mark } from '../../base/go/yaml-node.ts'
import { readLibyaml } from '../../base/go/yaml-parse.ts'
import {
  type IssueText,
  issueAt,
  lineText,
  type Place,
  placeAt,
  quoteShort,
  type SourceText,
} from '../../base/text/source.ts'
import { MAX_TEXT_LENGTH } from '../../base/text/text-length.ts'
import { unreadableText } from '../../base/text/yaml-errors.ts'
import { type Belongs, misindented } from '../../base/text/yaml-indentation.ts'
import { fitDocument, structsOf, textOf } from '../cloudinit/decode.ts'
import { CLOUD_CONFIG, schemaAt } from '../cloudinit/schema.ts'
import { classifyUserData } from '../cloudinit/user-data.ts'

/**
 * Why a machine would reject user-data, for whoever wrote it: place, excerpt and remedy. Empty when it
 * would be accepted; what is accepted and yet wrong is no matter of this function.
 *
 * The parser stops at the first mistake, so there is at most one.
 *
 * Codes: TEXT_TOO_LARGE, TEXT_BINARY, CLOUD_CONFIG_HEADER, CLOUD_CONFIG_TAB, CLOUD_CONFIG_INDENTATION,
 * CLOUD_CONFIG_COLON, CLOUD_CONFIG_QUOTE, CLOUD_CONFIG_BRACKET, CLOUD_CONFIG_CHARACTER, CLOUD_CONFIG_ALIAS,
 * CLOUD_CONFIG_CONTENT, CLOUD_CONFIG_YAML.
 */
export function explainCloudConfig(source: SourceText): Issue[] {
  const { text } = source
  if (isPacked(text)) return []
  const kind = classifyUserData(text)
  if (kind === 'empty' || kind === 'script' || kind === 'ignition') return []
  const unreadable = unreadableText(source, MAX_TEXT_LENGTH)
  if (unreadable !== undefined && unreadable.code !== 'TEXT_EMPTY') return [unreadable]
  if (kind !== 'cloud-config') return [wrongHeader(source)]
  const issue = explainYaml(source)
  return issue === undefined ? [] : [issue]
}

/** The same for a text whose first line does not matter; undefined when it would be accepted. */
export function explainYaml(source: SourceText): Issue | undefined {
  const document = readLibyaml(source.text)
  if (document.kind === 'failed') return explainFailure(source, document, isKnownKey)
  return wrongContent(source, document)
}

const START: Place = { line: 1, column: 1 }

function wrongHeader(source: SourceText): Issue {
  const first = lineText(source, 1)
  const byteOrderMark = first.startsWith('\ufeff')
  return issueAt(source, START, {
    code: 'CLOUD_CONFIG_HEADER',
    message: byteOrderMark
      ? 'The file begins with a byte order mark, so its first line is not "#cloud-config".'
      : `The first line is ${quoteShort(first)}; it must be exactly "#cloud-config".`,
    hint: byteOrderMark
      ? 'Save the file as UTF-8 without a byte order mark.'
      : 'Write "#cloud-config" as the first line, with nothing before or behind it.',
  })
}

/**
 * Why a text is no YAML. What libyaml complains about is a symptom; the cause is looked for in the lines
 * around it.
 *
 * @param belongs Which keys the document may have, to tell where a line was meant to stand.
 */
export function explainFailure(
  source: SourceText,
  failure: LibyamlFailure,
  belongs: Belongs,
): Issue {
  const at = failure.at ?? failure.context
  const place = placeOf(source, at)
  if (failure.code === 'unknown-anchor') return unknownAlias(source, failure.problem)
  const tab = tabBefore(source, place.line)
  if (tab !== undefined && TAB_SYMPTOMS.has(failure.code)) {
    return issueAt(source, tab, TAB)
  }
  switch (failure.code) {
    case 'expected-key':
    case 'expected-entry':
    case 'expected-document':
    case 'unexpected-entry':
      return badIndentation(source, place.line, belongs)
    case 'unexpected-value':
      return misplacedColon(source, place, belongs)
    case 'missing-colon':
      return missingColon(source, placeOf(source, failure.context ?? at).line)
    case 'unclosed-quote':
      return openQuote(source, failure, place)
    case 'unclosed-list':
    case 'unclosed-map':
      return openBracket(source, failure, place)
    case 'unexpected-character':
      return needsQuotes(source, place)
    case 'colon-in-flow':
      return colonInBrackets(source, place)
    default:
      return issueAt(source, place, {
        code: 'CLOUD_CONFIG_YAML',
        message: `This is not valid YAML: ${failure.problem}.`,
        hint: 'Correct the line, or the line before it.',
      })
  }
}

/** By position, not by line: the parser also counts lone carriage returns, and the end of the text, as lines. */
function placeOf(source: SourceText, at: Mark | undefined): Place {
  return at === undefined ? START : placeAt(source, at.index)
}

const TAB: IssueText = {
  code: 'CLOUD_CONFIG_TAB',
  message: 'A tab stands where the line is indented; YAML allows blanks only.',
  hint: 'Replace each tab by two blanks.',
  note: 'this is a tab',
}

const TAB_SYMPTOMS: ReadonlySet<LibyamlFailure['code']> = new Set([
  'tab-after-scalar',
  'tab-in-block-scalar',
  'unexpected-character',
  'missing-colon',
])

function tabBefore(source: SourceText, line: number): Place | undefined {
  for (const candidate of [line, line - 1]) {
    const match = /^ *\t/.exec(lineText(source, candidate))
    if (match !== null) return { line: candidate, column: match[0].length }
  }
  return undefined
}

function badIndentation(source: SourceText, line: number, belongs: Belongs): Issue {
  const lost = lostLine(source, line)
  if (lost !== undefined) return lost
  const above = lineAbove(source, line)
  const aboveText = lineText(source, above)
  const isDeeper = indentOf(lineText(source, line)) > indentOf(aboveText)
  if (isDeeper && /^ *[\w-]+\s*$/.test(aboveText)) return missingColon(source, above)
  return { ...misindented(source, line, belongs), code: 'CLOUD_CONFIG_INDENTATION' }
}

/** Whether a key may stand under a path of keys: "coreos.etcd". */
export function isKnownKey(path: string, key: string): boolean {
  const steps = path === '' ? [] : path.replaceAll('-', '_').split('.')
  const found = schemaAt(steps)
  const schema = found?.kind === 'list' ? found.of : found
  return schema?.kind === 'struct' && schema.fields.has(key.replaceAll('-', '_'))
}

const indentOf = (text: string): number => /^ */.exec(text)?.[0].length ?? 0

/**
 * A key where none may stand. Three causes look alike to the parser: a line above without its colon, a
 * key under a key that has a value already, and a value that holds a colon.
 */
function misplacedColon(source: SourceText, place: Place, belongs: Belongs): Issue {
  const text = lineText(source, place.line)
  const dash = /^ *-(?=[^\s-])/.exec(text)
  if (dash !== null) {
    return issueAt(source, { line: place.line, column: dash[0].length + 1 }, noBlank('-', 'name'))
  }
  const before = text.slice(0, place.column - 1)
  if (/:\s/.test(before)) {
    return issueAt(source, place, {
      code: 'CLOUD_CONFIG_COLON',
      message: 'The value holds a colon and a blank, which begin a new key.',
      hint: `Put the value in quotes: ${quotedValue(text)}.`,
    })
  }
  const above = lineAbove(source, place.line)
  const aboveText = lineText(source, above)
  if (/^ *-(?=[^\s-])/.test(aboveText)) {
    const column = indentOf(aboveText) + 2
    return issueAt(source, { line: above, column }, noBlank('-', 'name'))
  }
  if (!/:(\s|$)/.test(aboveText)) return missingColon(source, above)
  return badIndentation(source, place.line, belongs)
}

const noBlank = (mark: string, example: string): IssueText => ({
  code: 'CLOUD_CONFIG_COLON',
  message: `A blank is missing behind "${mark}".`,
  hint: `Write "${mark} ${example}: ...".`,
})

function quotedValue(text: string): string {
  const value = /:\s+(.*)$/.exec(text)?.[1] ?? ''
  return `"${value.slice(0, 50).replaceAll('"', '\\"')}"`
}

function lineAbove(source: SourceText, line: number): number {
  for (let above = line - 1; above >= 1; above -= 1) {
    if (!/^\s*(#.*)?$/.test(lineText(source, above))) return above
  }
  return line
}

/** The rest of a text behind `|`, which stands further left than the text's first line and so is none of it. */
export interface LostText {
  readonly firstLine: number
  /** Blanks in front of the first line, and in front of the rest. */
  readonly wanted: number
  readonly found: number
}

/** What a text has lost from a line on; undefined when no text ends there, or a key follows it. */
export function lostText(source: SourceText, line: number): LostText | undefined {
  const text = lineText(source, line)
  const found = indentOf(text)
  if (/^ *(- |-$|[\w-]+:(\s|$))/.test(text)) return undefined
  let firstLine = line
  let above = lineAbove(source, line)
  while (above < firstLine && indentOf(lineText(source, above)) > found) {
    firstLine = above
    above = lineAbove(source, above)
  }
  const isText = /[:-] +[|>][-+\d]*\s*$/.test(lineText(source, above))
  if (firstLine === line || !isText) return undefined
  return { firstLine, wanted: indentOf(lineText(source, firstLine)), found }
}

function lostLine(source: SourceText, line: number): Issue | undefined {
  const lost = lostText(source, line)
  if (lost === undefined) return undefined
  const place = { line, column: lost.found + 1 }
  return issueAt(source, place, {
    code: 'CLOUD_CONFIG_INDENTATION',
    message: `The text that begins in line ${lost.firstLine} ends above this line, which stands further left.`,
    hint: `Indent it by ${lost.wanted} blanks, as the first line of the text.`,
  })
}

function missingColon(source: SourceText, line: number): Issue {
  const lost = lostLine(source, line)
  if (lost !== undefined) return lost
  const text = lineText(source, line)
  const word = text.trim().replace(/^- */, '')
  const glued = /^([\w-]+):(\S.*)$/.exec(word)
  const column = text.trimEnd().length + 1
  if (glued !== null) {
    const at = indentOf(text) + (glued[1]?.length ?? 0) + 2
    return issueAt(
      source,
      { line, column: at },
      {
        code: 'CLOUD_CONFIG_COLON',
        message: `A blank is missing behind the colon of ${quoteShort(word)}.`,
        hint: `Write "${glued[1]}: ${glued[2]}".`,
      },
    )
  }
  return issueAt(
    source,
    { line, column },
    {
      code: 'CLOUD_CONFIG_COLON',
      message: `A colon is missing behind ${quoteShort(word)}.`,
      hint: `Write "${word.split(/\s/)[0]}:", and its value behind a blank or on deeper lines.`,
    },
  )
}

function openQuote(source: SourceText, failure: LibyamlFailure, place: Place): Issue {
  const { context } = failure
  const at = context === undefined ? place : placeOf(source, context)
  return issueAt(source, at, {
    code: 'CLOUD_CONFIG_QUOTE',
    message: 'A quote is opened here and never closed.',
    hint: 'Close it at the end of the value, for example "10.10.10.1".',
  })
}

function openBracket(source: SourceText, failure: LibyamlFailure, place: Place): Issue {
  const { context } = failure
  const at = context === undefined ? place : placeOf(source, context)
  const close = failure.code === 'unclosed-list' ? ']' : '}'
  return issueAt(source, at, {
    code: 'CLOUD_CONFIG_BRACKET',
    message: `A bracket is opened here, and before line ${place.line} neither "," nor "${close}" follows its values.`,
    hint: `Close it with "${close}" where it ends.`,
  })
}

function colonInBrackets(source: SourceText, { line, column }: Place): Issue {
  const text = lineText(source, line)
  const start = text.slice(0, column - 1).search(/[^[\]{},\s][^[\]{},]*$/)
  const word = /^[^[\]{},]*/.exec(text.slice(start))?.[0].trim() ?? ''
  return issueAt(
    source,
    { line, column: start + 1 },
    {
      code: 'CLOUD_CONFIG_COLON',
      message: `Within brackets the colon of ${quoteShort(word)} is not taken for part of the value.`,
      hint: `Put the value in quotes: "${word}".`,
    },
  )
}

function needsQuotes(source: SourceText, place: Place): Issue {
  const rest = lineText(source, place.line).slice(place.column - 1)
  return issueAt(source, place, {
    code: 'CLOUD_CONFIG_CHARACTER',
    message: `A value cannot begin with ${quoteShort(rest.charAt(0))}.`,
    hint: `Put it in quotes: '${rest.trim().slice(0, 40).replaceAll("'", "''")}'.`,
  })
}

/** What a document that is valid YAML can still be rejected for. */
function wrongContent(source: SourceText, document: LibyamlDocument): Issue | undefined {
  const { value, problem } = fitDocument(document, CLOUD_CONFIG)
  if (problem !== undefined) return unknownAlias(source, problem)
  for (const file of structsOf(value, 'write_files')) {
    const decoded = decodeContent(textOf(file, 'content'), textOf(file, 'encoding'))
    if (decoded.kind === 'decoded') continue
    return issueAt(source, firstPlace(source, /\bencoding\s*:/), {
      code: 'CLOUD_CONFIG_CONTENT',
      message: `The content of ${quoteShort(textOf(file, 'path'))} is rejected: ${decoded.problem}.`,
      hint: 'Remove "encoding", or use "base64" with content that is encoded so.',
    })
  }
  return undefined
}

function unknownAlias(source: SourceText, problem: string): Issue {
  return issueAt(source, firstPlace(source, /\*[\w-]/), {
    code: 'CLOUD_CONFIG_ALIAS',
    message: `${problem.charAt(0).toUpperCase()}${problem.slice(1)}.`,
    hint: 'Put a text that begins with an asterisk in quotes, for example "*.service".',
  })
}

function firstPlace(source: SourceText, pattern: RegExp): Place {
  for (let line = 1; line <= source.lineStarts.length; line += 1) {
    const match = pattern.exec(lineText(source, line))
    if (match !== null) return { line, column: match.index + 1 }
  }
  return START
}
