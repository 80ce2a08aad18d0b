// Reduces text that a machine rejects, so that no parser can say what its parts are. The result must
// still be rejected, and should show the linter why.

import { REDACTED } from '../../../base/text/redact.ts'
import { dropUnread, dropWords, maskCommand } from './mask.ts'

/** A character that an editor does not show: a mark, an unusual space, a control character or an invalid byte. */
export const INVISIBLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Z}\ufffd](?<![ \t\r\n])/u

/**
 * Drops text that a machine cannot read as a config. Its indentation and its first invisible
 * character stay, because they are the usual causes, which the linter then names.
 */
export function dropRejected(text: string): string {
  const invisible = INVISIBLE.exec(text)
  const position = invisible === null ? -1 : text.slice(0, invisible.index).split('\n').length - 1
  const lines = dropUnread(text, new Set())
    .split('\n')
    .map((line, at) => (at === position ? `${invisible?.[0]}${line}` : line))
  return `${/^[ \t]*/.exec(text)?.[0]}${lines.join('\n')}`
}

/** A comment, other than the header of a cloud-config. */
const COMMENT = /(?<=^|\s)#(?!\s*cloud.?config\s*$).*/gim

/** Keeps the characters for which a parser rejects a comment. */
export const dropComments = (text: string): string =>
  text.replace(COMMENT, (comment) => `#${/[\p{Cc}\p{Cs}\ufffd](?<!\t)/u.exec(comment)?.[0] ?? ''}`)

/** The common escapes that are valid in a quoted string, other than that of a quote. */
const VALID_ESCAPE = /\\(?:[\\/nrt]|u[\da-f]{4})/gi

const dropData = (data: string): string =>
  REDACTED + (/\\./.exec(data.replace(VALID_ESCAPE, ''))?.[0] ?? '')

/** Masks each line as a command. */
export const maskLines = (text: string): string =>
  maskCommand(dropComments(text).replace(/(?<=data:[\w/;=+-]*,)[^\s"']+/g, dropData))

/** The key of a file's or a unit's content, if a scalar follows it. */
const CONTENT_KEY = /\b(?:inline|contents?):\s+(?=[^\s{#])/
const BLOCK_HEADER = /^([ -]*)[^ -].*[|>][-+\d]*(?: +#?)?$/
const ENTRY = /^\s*(-\s|[\w-]+:(\s|$))/

/** Drops the contents of files and units, which it finds by their keys and indentation, and any line of UTF-16. */
export function dropContents(text: string): string {
  let keyColumn: number | undefined
  return text.replace(/[^\r\n]+/g, (line) => {
    const isInside = keyColumn !== undefined && (line.search(/\S/) > keyColumn || !ENTRY.test(line))
    const key = CONTENT_KEY.exec(line)
    // The error may be in the key itself, so any block scalar counts as content.
    if (!isInside) keyColumn = key?.index ?? BLOCK_HEADER.exec(line)?.[1]?.length
    if (line.includes('\0')) return `${REDACTED}\0`
    if (isInside) return dropValue(line)
    if (key === null) return line
    const end = key.index + key[0].length
    return line.slice(0, end) + dropValue(line.slice(end))
  })
}

/** The parts of a line of content that decide whether it is valid YAML. */
const SYNTAX = new RegExp(
  String.raw`(^\s*(?:[|>][-+\d]*\s*#?$|[*&!%@\x60#])?|: |\\.|["'{}[\],]|${INVISIBLE.source})`,
  'u',
)

const dropValue = (text: string): string =>
  text
    .replace(VALID_ESCAPE, ' ')
    .split(SYNTAX)
    .map((part, at) => (at % 2 === 1 ? part : dropWords(part, new Set())))
    .join('')
