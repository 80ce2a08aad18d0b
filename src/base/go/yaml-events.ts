/** Runs js-yaml's parser and maps its offsets to positions in the original text. */
import { type Event, parseEvents, YAMLException } from 'js-yaml'
import { partitionPoint } from '../sorted.ts'
import { MAX_YAML_DEPTH, type YamlMark } from './yaml-node.ts'

export interface ParserError {
  /** js-yaml's wording. */
  readonly reason: string
  readonly offset: number
}

/** Characters that may be parsed for one document before retries stop; bounds hostile input. */
const RETRY_BUDGET = 4_000_000

/**
 * One document and js-yaml's view of it.
 *
 * YAML 1.2 requires the continuation lines of a quoted scalar or flow collection to be indented.
 * go-yaml does not, and a closing bracket in the column of its key is common. Leading spaces mean
 * nothing on those lines, so each one that js-yaml rejects is padded and the text is parsed again.
 */
export class YamlSource {
  /** The padded text, to which all offsets refer. */
  text: string
  readonly result: readonly Event[] | ParserError

  private lineStarts: readonly number[]
  private readonly originalLineStarts: readonly number[]
  private readonly padding = new Map<number, number>()
  private readonly surrogatePairs: readonly number[]
  private budget = RETRY_BUDGET

  constructor(original: string) {
    this.text = original
    this.lineStarts = findLineStarts(original)
    this.originalLineStarts = this.lineStarts
    this.surrogatePairs = offsetsOf(original, /[\u{10000}-\u{10ffff}]/gu)
    let result = this.parse(original)
    while ('reason' in result && result.reason === 'deficient indentation' && this.canRetry()) {
      this.padLine(result.offset)
      result = this.parse(this.text)
    }
    this.result = result
  }

  /** Parses a variant of the text, and charges it to the retry budget. */
  parse(text: string): readonly Event[] | ParserError {
    this.budget -= text.length
    try {
      return parseEvents(text, { maxDepth: MAX_YAML_DEPTH })
    } catch (error) {
      if (!(error instanceof YAMLException)) throw error
      return { reason: error.reason, offset: Math.min(error.mark?.position ?? 0, text.length) }
    }
  }

  canRetry(): boolean {
    return this.budget > 0
  }

  lineStart(offset: number): number {
    return this.lineStarts[this.lineAt(offset)] ?? 0
  }

  mark(offset: number): YamlMark {
    const line = this.lineAt(offset)
    const start = this.originalLineStarts[line] ?? 0
    const width = Math.max(0, offset - this.lineStart(offset) - (this.padding.get(line) ?? 0))
    const index = start + width
    const pairs = countBelow(this.surrogatePairs, index) - countBelow(this.surrogatePairs, start)
    const byteOrderMark = line === 0 && width > 0 && this.text.startsWith('\ufeff') ? 1 : 0
    return { index, line, column: width - pairs - byteOrderMark }
  }

  private lineAt(offset: number): number {
    return countBelow(this.lineStarts, offset + 1) - 1
  }

  /** The required indentation is not reported, so the padding doubles until it is enough. */
  private padLine(offset: number): void {
    const line = this.lineAt(offset)
    const start = this.lineStart(offset)
    const present = this.padding.get(line) ?? 0
    const added = present || 16
    this.padding.set(line, present + added)
    this.text = this.text.slice(0, start) + ' '.repeat(added) + this.text.slice(start)
    this.lineStarts = this.lineStarts.map((other) => (other > start ? other + added : other))
  }
}

function findLineStarts(text: string): number[] {
  return [0, ...offsetsOf(text, /\n|\r(?!\n)/g).map((offset) => offset + 1)]
}

function offsetsOf(text: string, pattern: RegExp): number[] {
  return Array.from(text.matchAll(pattern), (match) => match.index)
}

const countBelow = (sorted: readonly number[], limit: number): number =>
  partitionPoint(sorted, (item) => item < limit)
