import { parseGoYaml } from '../../base/go/yaml-parse.ts'
import { decodeYamlDocument } from '../../base/go/yaml-value.ts'
import {
  createSourceText,
  lineText,
  type SourceLocation,
  type SourceText,
} from '../../base/text/source.ts'
import { type KeyPredicate, suggestIndentShift } from '../../base/text/yaml-indentation.ts'
import { findUnderindentedBlock, isKnownKey, type UnderindentedBlock } from './parse-errors.ts'

/** The format-specific parts of a YAML repair. */
export interface RepairOptions {
  /** Returns the line at which parsing fails, or Infinity if the text parses. */
  readonly failedLine: (text: string) => number
  readonly belongs: KeyPredicate
}

const CLOUD_CONFIG: RepairOptions = { failedLine, belongs: isKnownKey }

/**
 * Repairs one YAML syntax error so that later errors can be found. Line numbers are preserved.
 *
 * Tries a few likely edits and uses the first that lets the parser get further. If none does, it
 * blanks the line and the block nested under it.
 *
 * @param location - The location of the error.
 * @param code - The issue code, which selects the edits to try first.
 */
export function repairYaml(
  source: SourceText,
  location: SourceLocation,
  code: string,
  options: RepairOptions = CLOUD_CONFIG,
): SourceText {
  const before = options.failedLine(source.text)
  for (const repaired of candidateRepairs(source, location, code, options.belongs)) {
    if (options.failedLine(repaired) > Math.max(before, location.line)) {
      return createSourceText(source.file, repaired)
    }
  }
  return createSourceText(source.file, withoutBlock(source, location.line))
}

function failedLine(text: string): number {
  const document = parseGoYaml(text)
  if (document.kind === 'failed') return (document.at ?? document.context)?.line ?? 0
  return decodeYamlDocument(document).kind === 'failed' ? 0 : Number.POSITIVE_INFINITY
}

function* candidateRepairs(
  source: SourceText,
  location: SourceLocation,
  code: string,
  belongs: KeyPredicate,
): Generator<string> {
  const text = lineText(source, location.line)
  const before = text.slice(0, location.column - 1)
  const after = text.slice(location.column - 1)
  const indent = /^[ \t]*/.exec(text)?.[0] ?? ''
  const rest = text.slice(indent.length)
  if (code === 'CLOUD_CONFIG_BRACKET') {
    yield withLine(source, location.line, `${text}]`)
    yield withLine(source, location.line, `${text}}`)
  }
  if (code === 'CLOUD_CONFIG_COLON' && /[[{][^\]}]*$/.test(before)) {
    yield withLine(source, location.line, before + after.replace(/^[^[\]{},]+/, "'$&'"))
  }
  if (code === 'CLOUD_CONFIG_INDENTATION') {
    const block = findUnderindentedBlock(source, location.line)
    if (block !== undefined) yield reindentBlockScalar(source, location.line, block)
    yield moved(source, location.line, suggestIndentShift(source, location.line, belongs))
  }
  yield withLine(source, location.line, indent.replaceAll('\t', '  ') + rest)
  yield withLine(source, location.line, `${before} ${after}`)
  // Inserting a space before a key must also shift its nested block.
  yield insertSpace(source, location)
  yield withLine(source, location.line, text.replace(/^(\s*(?:- )?[\w-]+) /, '$1: '))
  yield withLine(source, location.line, `${text}:`)
  yield withLine(source, location.line, `${text}"`)
  yield withLine(source, location.line, `${text}'`)
  yield withLine(source, location.line, `${before}'${after.replaceAll("'", "''")}'`)
  yield withLine(
    source,
    location.line,
    text.replace(/: +(.*)$/, (_, value) => `: '${value}'`),
  )
  for (const move of [1, 2, 3, 4]) {
    yield withLine(source, location.line, ' '.repeat(move) + text)
    if (move <= indent.length) yield withLine(source, location.line, text.slice(move))
  }
}

/**
 * Re-indents under-indented lines to match their block scalar, up to the next key or less indented
 * line.
 */
function reindentBlockScalar(
  source: SourceText,
  line: number,
  { expected, found }: UnderindentedBlock,
): string {
  const lines = source.text.split('\n')
  const isOutside = (text: string): boolean =>
    text !== '' && (indentOf(text) < found || /^ *[\w-]+:(\s|$)/.test(text))
  const next = lines.findIndex((text, at) => at >= line && isOutside(text))
  const end = next === -1 ? lines.length : next
  const moved = (text: string, at: number): boolean => at >= line - 1 && at < end && text !== ''
  return lines
    .map((text, at) => (moved(text, at) ? ' '.repeat(expected - found) + text : text))
    .join('\n')
}

function withLine(source: SourceText, line: number, text: string): string {
  const start = source.lineStarts[line - 1] ?? source.text.length
  return (
    source.text.slice(0, start) + text + source.text.slice(start + lineText(source, line).length)
  )
}

/** Shifts a line and its nested block by `columns`, which may be negative. */
function moved(source: SourceText, line: number, columns: number): string {
  const lines = source.text.split('\n')
  const end = blockEnd(lines, line)
  return lines
    .map((text, at) => {
      if (at < line - 1 || at >= end) return text
      return columns > 0 ? ' '.repeat(columns) + text : text.slice(-columns)
    })
    .join('\n')
}

function insertSpace(source: SourceText, location: SourceLocation): string {
  const lines = source.text.split('\n')
  const depth = indentOf(lines[location.line - 1] ?? '')
  const end = blockEnd(lines, location.line)
  return lines
    .map((text, at) => {
      if (at < location.line - 1 || at >= end) return text
      const cut = at === location.line - 1 ? location.column - 1 : depth
      return `${text.slice(0, cut)} ${text.slice(cut)}`
    })
    .join('\n')
}

function withoutBlock(source: SourceText, line: number): string {
  const lines = source.text.split('\n')
  const end = blockEnd(lines, line)
  return lines.map((text, at) => (at >= line - 1 && at < end ? '' : text)).join('\n')
}

/** Returns the 1-based number of the last line in the block nested under `line`. */
function blockEnd(lines: readonly string[], line: number): number {
  const depth = indentOf(lines[line - 1] ?? '')
  let end = line
  while (end < lines.length && indentOf(lines[end] ?? '') > depth) end += 1
  return end
}

const indentOf = (text: string): number => /^[ \t]*/.exec(text)?.[0].length ?? 0
