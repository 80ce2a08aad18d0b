/** go-yaml's syntax errors: their codes, their wording, and the line that each release prints. */
import { type GoYamlVersion, MAX_YAML_DEPTH, type YamlMark } from './yaml-node.ts'

const SCANNER_MESSAGES = {
  'control-character': 'control characters are not allowed',
  'utf8-leading': 'invalid leading UTF-8 octet',
  'utf8-trailing': 'invalid trailing UTF-8 octet',
  'utf8-incomplete': 'incomplete UTF-8 octet sequence',
  'unexpected-character': 'found character that cannot start any token',
  'tab-after-scalar': 'found a tab character that violates indentation',
  'tab-in-block-scalar': 'found a tab character where an indentation space is expected',
  'unexpected-value': 'mapping values are not allowed in this context',
  'unexpected-key': 'mapping keys are not allowed in this context',
  'unexpected-entry': 'block sequence entries are not allowed in this context',
  'missing-colon': "could not find expected ':'",
  'colon-in-flow': "found unexpected ':'",
  'unclosed-quote': 'found unexpected end of stream',
  'unknown-escape': 'found unknown escape character',
  'invalid-hex-escape': 'did not find expected hexdecimal number',
  'invalid-code-point': 'found invalid Unicode character escape code',
  'invalid-block-header': 'did not find expected comment or line break',
  'zero-indentation': 'found an indentation indicator equal to 0',
  'invalid-anchor': 'did not find expected alphabetic or numeric character',
  'invalid-tag': 'did not find expected whitespace or line break',
  'invalid-directive': 'found unknown directive name',
  'too-deep': `exceeded max depth of ${MAX_YAML_DEPTH}`,
}

const PARSER_MESSAGES = {
  'expected-key': 'did not find expected key',
  'expected-entry': "did not find expected '-' indicator",
  'expected-node': 'did not find expected node content',
  'expected-document': 'did not find expected <document start>',
  'unclosed-list': "did not find expected ',' or ']'",
  'unclosed-map': "did not find expected ',' or '}'",
  'undefined-tag-handle': 'found undefined tag handle',
  'duplicate-tag-directive': 'found duplicate %TAG directive',
}

const MESSAGES = { ...SCANNER_MESSAGES, ...PARSER_MESSAGES }

/** The misspellings are upstream's. */
const V1_MESSAGES: typeof MESSAGES = {
  ...MESSAGES,
  'tab-after-scalar': 'found a tab character that violate intendation',
  'tab-in-block-scalar': 'found a tab character where an intendation space is expected',
  'zero-indentation': 'found an intendation indicator equal to 0',
}

export type SyntaxErrorCode = keyof typeof MESSAGES

/** A syntax error, independent of any release's wording. */
export interface YamlSyntaxError {
  readonly code: SyntaxErrorCode
  /** The position at which the error was detected; absent for encoding errors. */
  readonly at?: YamlMark | undefined
  /** The start of the enclosing construct, such as the quote that is never closed. */
  readonly context?: YamlMark | undefined
}

export interface GoYamlError extends Omit<YamlSyntaxError, 'code'> {
  readonly kind: 'failed'
  readonly code: SyntaxErrorCode | 'unknown-anchor'
  /** go-yaml's wording, without the line: "did not find expected key". */
  readonly problem: string
}

export function toGoYamlError(error: YamlSyntaxError, version: GoYamlVersion): GoYamlError {
  const messages = version === 'v1' ? V1_MESSAGES : MESSAGES
  return { kind: 'failed', ...error, problem: messages[error.code] }
}

/** Formats an error like go-yaml v1. Its line numbers start at 0, one less than in an editor. */
export function formatGoYamlV1Error({ problem, at, context }: GoYamlError): string {
  return `YAML error: ${withLine(at?.line || context?.line || 0, problem)}`
}

/** Formats an error like go-yaml v2, which prints the line where the error was detected. */
export function formatGoYamlV2Error({ code, problem, at, context }: GoYamlError): string {
  return `yaml: ${withLine(printedLine(code, at) || context?.line || 0, problem)}`
}

/**
 * Formats an error like go-yaml v3, which prefers the line where the enclosing construct starts.
 */
export function formatGoYamlV3Error({ code, problem, at, context }: GoYamlError): string {
  return `yaml: ${withLine(printedLine(code, context) || printedLine(code, at), problem)}`
}

/** Since v2, scanner errors count lines from 1; parser errors still count from 0. */
function printedLine(code: GoYamlError['code'], mark: YamlMark | undefined): number {
  if (mark === undefined || mark.line === 0) return 0
  return code in PARSER_MESSAGES ? mark.line : mark.line + 1
}

/** No release prints a line number for the first line. */
function withLine(line: number, problem: string): string {
  return line === 0 ? problem : `line ${line}: ${problem}`
}
