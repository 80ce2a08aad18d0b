/** Maps js-yaml's errors to the ones that go-yaml reports for the same text. */
import { COLLECTION_STYLE, EVENT_ID, type Event, SCALAR_STYLE } from 'js-yaml'
import type { SyntaxErrorCode, YamlSyntaxError } from './yaml-error.ts'
import type { ParserError, YamlSource } from './yaml-events.ts'

/** Errors inside one token, by js-yaml's reason. The first match applies. */
const BY_REASON: readonly (readonly [RegExp, SyntaxErrorCode])[] = [
  [/^unknown escape/, 'unknown-escape'],
  [/^expected hexadecimal/, 'invalid-hex-escape'],
  [/^expected a valid Unicode/, 'invalid-code-point'],
  [/^bad explicit indentation/, 'zero-indentation'],
  [/^repeat of|^a line break is expected/, 'invalid-block-header'],
  [/^name of an/, 'invalid-anchor'],
  [/^undeclared tag handle/, 'undefined-tag-handle'],
  [/^there is a previously declared/, 'duplicate-tag-directive'],
  [/^tag |^named tag|verbatim tag$/, 'invalid-tag'],
  [/directive/, 'invalid-directive'],
  [/^nesting exceeded/, 'too-deep'],
  [/^expected the node content/, 'expected-node'],
]

/** js-yaml reports most misplaced tokens as bad indentation; go-yaml names the token. */
const BY_TOKEN: readonly (readonly [RegExp, SyntaxErrorCode])[] = [
  [/^[@`%\t]/, 'unexpected-character'],
  [/^:(\s|$)/, 'unexpected-value'],
  [/^-(\s|$)/, 'unexpected-entry'],
  [/^\?(\s|$)/, 'unexpected-key'],
]

const lookUp = (table: typeof BY_REASON, text: string): SyntaxErrorCode | undefined =>
  table.find(([pattern]) => pattern.test(text))?.[1]

/** A node that contains the end of a text. */
interface OpenNode {
  readonly type: 'list' | 'map' | 'plain' | 'quoted' | 'block'
  readonly start: number
  /** True for a quote or bracket that the text does not close. */
  readonly isUnclosed: boolean
  readonly isFlow: boolean
}

export function toSyntaxError(source: YamlSource, error: ParserError): YamlSyntaxError {
  const { reason, offset } = error
  const at = source.mark(offset)
  const known = lookUp(BY_REASON, reason)
  if (known === 'duplicate-tag-directive' || known === 'invalid-directive') {
    // js-yaml has read past the directive's line.
    return { code: known, at: source.mark(Math.max(0, offset - 1)) }
  }
  if (known !== undefined) return { code: known, at }
  if (/^expected ':'|multiline key/.test(reason)) return missingColon(source, offset)

  const before = source.text.slice(source.lineStart(offset), offset)
  const token = lookUp(BY_TOKEN, source.text.slice(offset, offset + 2))
  const open = findOpenNodes(source, offset)
  const unclosed = open.findLast((node) => node.isUnclosed)
  const context = unclosed && source.mark(unclosed.start)
  if (reason.endsWith('quoted scalar')) return { code: 'unclosed-quote', at, context }
  if (unclosed !== undefined) {
    if (token === 'unexpected-character') return { code: token, at }
    // The end of the text counts as the start of a line.
    const isEnd = offset === source.text.length && at.column > 0
    const next = isEnd ? { ...at, line: at.line + 1, column: 0 } : at
    const expectsNode = /[[{,:]$/.test(source.text.slice(0, offset).trimEnd())
    if (expectsNode) return { code: 'expected-node', at: next }
    return { code: unclosed.type === 'list' ? 'unclosed-list' : 'unclosed-map', at: next, context }
  }
  if (reason.endsWith('flow collection')) return { code: 'missing-colon', at }

  const isMidLine = before.trim() !== ''
  const tab = findIndentingTab(source, offset)
  // On a scalar's continuation line, a tab after some spaces is only whitespace.
  const isContinuation = tab?.code === 'tab-after-scalar' && isMidLine && before.startsWith(' ')
  if (tab !== undefined && !isContinuation) return tab
  if (token === 'unexpected-character' || (token !== undefined && isMidLine)) {
    return { code: token, at }
  }
  const isStrayFlowIndicator = /[,\]}]/.test(source.text.charAt(offset))
  if (isStrayFlowIndicator && /(^|[-:])$/.test(source.text.slice(0, offset).trimEnd())) {
    return { code: 'expected-node', at }
  }
  return misplacedNode(source, offset, open)
}

/** The error names the innermost block collection that is still open in the node's column. */
function misplacedNode(
  source: YamlSource,
  offset: number,
  open: readonly OpenNode[],
): YamlSyntaxError {
  const at = source.mark(offset)
  const blocks = open
    .filter(({ type, isFlow }) => !isFlow && (type === 'list' || type === 'map'))
    .map(({ type, start }) => ({ type, context: source.mark(start) }))
  // A list in the column of its key counts as part of the map.
  const block = blocks.findLast(
    ({ context }, depth) =>
      context.column <= at.column && context.column !== blocks[depth - 1]?.context.column,
  )
  if (block === undefined) return { code: 'expected-document', at }
  const code = block.type === 'list' ? 'expected-entry' : 'expected-key'
  return { code, at, context: block.context }
}

function findIndentingTab(source: YamlSource, errorOffset: number): YamlSyntaxError | undefined {
  const lineStart = source.lineStart(errorOffset)
  const offset = lineStart + source.text.slice(lineStart).search(/[^ ]|$/)
  if (source.text[offset] !== '\t') return undefined
  const at = source.mark(offset)
  const last = findOpenNodes(source, offset).at(-1)
  if (last?.type === 'block' || (last?.type === 'plain' && isLastToken(source, last, offset))) {
    const code = last.type === 'block' ? 'tab-in-block-scalar' : 'tab-after-scalar'
    return { code, at, context: source.mark(last.type === 'block' ? last.start - 1 : last.start) }
  }
  return { code: 'unexpected-character', at }
}

function isLastToken(source: YamlSource, scalar: OpenNode, offset: number): boolean {
  return !/\s#|[:\]}]\s/.test(source.text.slice(scalar.start, offset))
}

/**
 * js-yaml reads a key without a colon as a scalar that continues on the following lines. The key
 * is on the last line before which the text still parses; go-yaml stops at the next token.
 */
function missingColon(source: YamlSource, offset: number): YamlSyntaxError {
  const { text } = source
  let line = source.lineStart(offset)
  while (line > 0 && source.canRetry() && 'reason' in source.parse(text.slice(0, line))) {
    line = source.lineStart(line - 1)
  }
  const column = text.slice(line).search(/[^ ]|$/)
  const next = new RegExp(`(?<=\\n {0,${column}})[^\\s#]|:\\s|$`, 'g')
  next.lastIndex = line + column + 1
  const at = source.mark(next.exec(text)?.index ?? text.length)
  return { code: 'missing-colon', at, context: source.mark(line + column) }
}

/**
 * Returns the nodes that contain an offset, outermost first. js-yaml returns no events on error, so
 * the text before the offset is parsed with its quotes and brackets closed. Empty if that fails
 * too.
 */
function findOpenNodes(source: YamlSource, offset: number): OpenNode[] {
  let text = source.text.slice(0, offset)
  let closers = 0
  do {
    const result = source.parse(text)
    if (!('reason' in result)) return lastBranch(result, closers)
    if (result.reason.startsWith('missed comma') && closers > 0 && text.endsWith(']')) {
      text = `${text.slice(0, -1)}}`
      continue
    }
    const closer = CLOSERS.find(([pattern]) => pattern.test(result.reason))?.[1]
    if (closer === undefined) return []
    text += closer
    closers += 1
  } while (source.canRetry())
  return []
}

const CLOSERS: readonly (readonly [RegExp, string])[] = [
  [/within a single quoted/, "'"],
  [/within a double quoted/, '"'],
  [/within a flow collection/, ']'],
]

/** The path to the last node. Its outermost `closers` quotes and brackets are the unclosed ones. */
function lastBranch(events: readonly Event[], closers: number): OpenNode[] {
  const branch: Omit<OpenNode, 'isUnclosed'>[] = []
  let depth = 0
  for (const event of events) {
    if (event.type === EVENT_ID.POP) depth = Math.max(0, depth - 1)
    if (event.type === EVENT_ID.POP || event.type === EVENT_ID.DOCUMENT) continue
    if (event.type === EVENT_ID.SCALAR && event.valueStart < 0) continue
    branch.length = depth
    if (event.type === EVENT_ID.ALIAS) continue
    if (event.type === EVENT_ID.SCALAR) {
      const type = SCALAR_TYPES[event.style]
      const isFlow = type === 'quoted'
      branch.push({ type, start: event.valueStart - (isFlow ? 1 : 0), isFlow })
    } else {
      const type = event.type === EVENT_ID.SEQUENCE ? 'list' : 'map'
      branch.push({ type, start: event.start, isFlow: event.style === COLLECTION_STYLE.FLOW })
      depth += 1
    }
  }
  const unclosed = branch.filter((node) => node.isFlow).slice(0, closers)
  return branch.map((node) => ({ ...node, isUnclosed: unclosed.includes(node) }))
}

const SCALAR_TYPES = {
  [SCALAR_STYLE.PLAIN]: 'plain',
  [SCALAR_STYLE.SINGLE_QUOTED]: 'quoted',
  [SCALAR_STYLE.DOUBLE_QUOTED]: 'quoted',
  [SCALAR_STYLE.LITERAL_BLOCK]: 'block',
  [SCALAR_STYLE.FOLDED_BLOCK]: 'block',
} as const
