import type { YAMLError } from 'yaml'
import type { Issue } from '../errors.ts'
import { compareStrings } from '../sorted.ts'
import { isUtf16, UTF16_ISSUE } from './encoding.ts'
import {
  type IssueText,
  issueAt,
  lineText,
  locationAt,
  quoteShort,
  type SourceLocation,
  type SourceText,
} from './source.ts'
import { escapedByteAt } from './utf8.ts'
import { createIndentationIssue } from './yaml-indentation.ts'

/** Orders issues by line, column, code and data, independently of their wording. */
export function compareIssues(a: Issue, b: Issue): number {
  return (
    (a.line ?? 0) - (b.line ?? 0) ||
    (a.column ?? 0) - (b.column ?? 0) ||
    compareStrings(a.code, b.code) ||
    compareStrings(JSON.stringify(a.data ?? {}), JSON.stringify(b.data ?? {}))
  )
}

export function issueAtOffset(source: SourceText, offset: number, text: IssueText): Issue {
  return issueAt(source, locationAt(source, offset), text)
}

/** U+FFFD, which replaces invalid bytes when decoding UTF-8. */
const REPLACEMENT_CHARACTER = 0xfffd

/** Returns an issue if the text is too large, binary or empty, and so should not be parsed. */
export function validateText(source: SourceText, maxLength: number): Issue | undefined {
  const { file, text } = source
  if (text.length > maxLength) {
    return {
      severity: 'error',
      code: 'TEXT_TOO_LARGE',
      file,
      message: `The file has ${text.length} characters; the limit is ${maxLength} (1 MiB).`,
      hint: 'Check that this is the file you meant, and split it if it is.',
    }
  }
  if (isUtf16(text)) return { severity: 'error', ...UTF16_ISSUE, file, line: 1, column: 1 }
  const binary = findBinaryCharacter(text)
  if (binary !== -1) {
    return issueAtOffset(source, binary, {
      code: 'TEXT_BINARY',
      message:
        text.charCodeAt(binary) === REPLACEMENT_CHARACTER ||
        escapedByteAt(text, binary) !== undefined
          ? 'The file is not valid UTF-8.'
          : `The file is not text: it contains the character ${quoteShort(text.charAt(binary))}.`,
      hint: 'Save it as UTF-8 text, or check the file name.',
    })
  }
  if (isBlank(text)) {
    return {
      severity: 'error',
      code: 'TEXT_EMPTY',
      file,
      line: 1,
      column: 1,
      message: 'The file is empty or contains only comments.',
      hint: 'Add at least one key, for example "title: My first scenario".',
    }
  }
  return undefined
}

function isBlank(text: string): boolean {
  return text.split('\n').every((line) => /^\s*(#.*)?$/.test(line))
}

/** Returns the offset of the first control character or invalid byte; -1 if there is none. */
function findBinaryCharacter(text: string): number {
  for (let offset = 0; offset < text.length; offset += 1) {
    const unit = text.charCodeAt(offset)
    const isControl = unit < 32 && unit !== 9 && unit !== 10 && unit !== 13
    if (isControl || unit === REPLACEMENT_CHARACTER || escapedByteAt(text, offset) !== undefined)
      return offset
  }
  return -1
}

/** Converts a parser error into an issue with a readable message and a hint. */
export function yamlErrorToIssue(source: SourceText, error: YAMLError): Issue {
  const offset = Math.min(error.pos[0], source.text.length)
  const location = locationAt(source, offset)
  const tab = findIndentingTab(source, location)
  if (error.code === 'TAB_AS_INDENT' || tab !== undefined) {
    return issueAt(source, tab ?? location, {
      code: 'YAML_TAB',
      message: 'The line is indented with a tab; YAML allows only spaces.',
      hint: 'Replace each tab with two spaces.',
      note: 'this is a tab',
    })
  }
  switch (error.code) {
    case 'BAD_INDENT':
      return badIndentation(source, location, error.message)
    case 'BLOCK_AS_IMPLICIT_KEY':
    case 'MULTILINE_IMPLICIT_KEY':
      return misplacedColon(source, location)
    case 'MISSING_CHAR':
      return missingCharacter(source, location, error.message)
    case 'BAD_SCALAR_START':
      return needsQuotes(source, location)
    case 'MULTIPLE_DOCS':
      return issueAt(source, location, {
        code: 'YAML_MANY_DOCUMENTS',
        message: 'A second YAML document starts at "---"; only one is allowed.',
        hint: 'Move the second document to a separate file.',
      })
    case 'BAD_ALIAS':
      return issueAt(source, location, aliasText(source, location))
    case 'TAG_RESOLVE_FAILED':
      return issueAt(source, location, {
        code: 'YAML_TAG',
        message: `Unknown tag ${quoteShort(/^\S+/.exec(restOfLine(source, location))?.[0] ?? '!')}.`,
        hint: 'Remove it, or quote the value if it is not meant as a tag, for example "!important".',
      })
    case 'RESOURCE_EXHAUSTION':
      return issueAt(source, location, {
        code: 'YAML_TOO_DEEP',
        message: 'The document is nested too deeply.',
        hint: 'Reduce the nesting.',
      })
    default:
      return syntaxIssue(source, location, error.message)
  }
}

function aliasText(source: SourceText, location: SourceLocation): IssueText {
  return {
    severity: 'error',
    code: 'YAML_ALIAS',
    message: `The alias at ${quoteShort(restOfLine(source, location))} has no matching anchor.`,
    hint: 'Quote the value if it is not meant as an alias, for example "*.service".',
  }
}

function restOfLine(source: SourceText, location: SourceLocation): string {
  return lineText(source, location.line).slice(location.column - 1)
}

/** Finds a tab in the indentation of the line of an error, or of the line before it. */
export function findIndentingTab(
  source: SourceText,
  location: SourceLocation,
): SourceLocation | undefined {
  for (const line of [location.line, location.line - 1]) {
    const match = /^ *\t/.exec(lineText(source, line))
    if (match !== null) return { line, column: match[0].length }
  }
  return undefined
}

export const unclosedBracket = (source: SourceText, offset: number): Issue =>
  issueAt(source, locationAt(source, offset), {
    code: 'YAML_SYNTAX',
    message: 'A list or map in brackets is not closed.',
    hint: `Close it with "${source.text.charAt(offset) === '{' ? '}' : ']'}" where it ends, and indent any further lines of it.`,
  })

function badIndentation(source: SourceText, location: SourceLocation, message: string): Issue {
  if (message.startsWith('Flow')) {
    return issueAt(source, location, {
      code: 'YAML_SYNTAX',
      message: 'A list or map in brackets is not closed.',
      hint: 'Close it with "]" or "}" where it ends.',
    })
  }
  return createIndentationIssue(source, location.line)
}

function misplacedColon(source: SourceText, location: SourceLocation): Issue {
  const text = lineText(source, location.line)
  const hasColon = /:(\s|$)/.test(text)
  if (!hasColon) {
    return issueAt(source, location, {
      code: 'YAML_SYNTAX',
      message: `The line ${quoteShort(text.trim())} has no colon, but is followed by keys.`,
      hint: `Add a colon and a space after the key, for example "${firstWord(text)}: value".`,
    })
  }
  const next = lineText(source, location.line + 1)
  if (/^[^:]*:\s+[^\s#].*$/.test(text) && /^\s+\S+:(\s|$)/.test(next) && !/:\s.*:\s/.test(text)) {
    return createIndentationIssue(source, location.line + 1)
  }
  return issueAt(source, location, {
    code: 'YAML_SYNTAX',
    message: `The value ${quoteShort(restOfLine(source, location))} contains ": ", which starts a new key.`,
    hint: 'Quote the value, or move the nested key to its own line.',
  })
}

const firstWord = (text: string): string => /[\w-]+/.exec(text)?.[0] ?? 'key'

function missingCharacter(source: SourceText, location: SourceLocation, message: string): Issue {
  const isQuote = message.includes('quote')
  const opening = isQuote ? findOpeningQuote(source, location) : location
  return issueAt(source, opening, {
    code: 'YAML_SYNTAX',
    message: isQuote ? 'This quote is never closed.' : `${message}.`,
    hint: isQuote
      ? 'Add the closing quote at the end of the value, as in "10.10.10.1".'
      : 'Add the missing character.',
  })
}

function findOpeningQuote(source: SourceText, location: SourceLocation): SourceLocation {
  for (let line = 1; line <= location.line; line += 1) {
    const match = /(?:^|[:\-,[{] ?)\s*(["'])(?:(?!\1).)*$/.exec(lineText(source, line))
    if (match !== null) {
      const column = lineText(source, line).indexOf(match[1] ?? '"', match.index) + 1
      return { line, column }
    }
  }
  return location
}

export function needsQuotes(source: SourceText, location: SourceLocation): Issue {
  const rest = restOfLine(source, location)
  return issueAt(source, location, {
    code: 'YAML_SYNTAX',
    message: `An unquoted value cannot start with ${quoteShort(rest.charAt(0))}.`,
    hint: `Quote the value: '${rest.trim().slice(0, 40).replaceAll("'", "''")}'.`,
  })
}

function syntaxIssue(source: SourceText, location: SourceLocation, message: string): Issue {
  return issueAt(source, location, {
    code: 'YAML_SYNTAX',
    message: `This is not valid YAML: ${message.replace(/\.$/, '')}.`,
    hint: 'Correct the line, or the line before it.',
  })
}
