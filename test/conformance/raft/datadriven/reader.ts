import { type CommandLine, parseCommandLine } from './command-line.ts'
import type { Directive } from './directive.ts'
import { UsageError } from './usage-error.ts'

const SEPARATOR = '----'

/** A syntax error in a datadriven file. */
export class ParseError extends UsageError {
  /** The 1-based line number of the error. */
  readonly line: number

  constructor(line: number, problem: string) {
    super(problem)
    this.name = 'ParseError'
    this.line = line
  }
}

/** Reads text line by line, ignoring a trailing newline. */
class Lines {
  /** The number of the last line read, or 0 before the first. */
  number = 0
  readonly #lines: readonly string[]

  constructor(text: string) {
    const lines = text.split('\n')
    if (lines.at(-1) === '') lines.pop()
    this.#lines = lines.map((line) => (line.endsWith('\r') ? line.slice(0, -1) : line))
  }

  /** Returns the next line, or undefined at the end of the file. */
  next(): string | undefined {
    const line = this.#lines[this.number]
    if (line !== undefined) this.number += 1
    return line
  }
}

/**
 * Yields the directives of a file lazily, so that those before a syntax error still run. `subtest`
 * lines are validated but not yielded.
 *
 * @throws {ParseError} at a syntax error.
 *
 * Source: cockroachdb/datadriven v1.0.2, test_data_reader.go and datadriven.go, runSubTest.
 */
export function* readDirectives(text: string): Generator<Directive> {
  const lines = new Lines(text)
  const open: string[] = []
  for (;;) {
    const head = readHead(lines)
    if (head === undefined) break
    if (head.parsed.command === 'subtest') {
      handleSubtest(open, head)
      continue
    }
    const input = readInput(lines)
    yield {
      line: head.line,
      command: head.parsed.command,
      args: head.parsed.args,
      input: input.text,
      expected: input.isClosed ? readExpected(lines) : '',
      source: head.source,
    }
  }
  const unfinished = open.at(-1)
  if (unfinished !== undefined) {
    throw new ParseError(lines.number, `subtest ${unfinished} has no subtest end`)
  }
}

interface Head {
  readonly line: number
  readonly source: string
  readonly parsed: CommandLine
}

/**
 * Reads the next command, skipping comments and blank lines. Returns undefined at the end of the
 * file.
 */
function readHead(lines: Lines): Head | undefined {
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    let source = line.trim()
    if (source.startsWith('#')) continue
    const first = lines.number
    while (source.endsWith('\\')) {
      const next = lines.next()
      if (next === undefined) break
      source = `${source.slice(0, -1)} ${next.trim()}`
    }
    const parsed = parseAt(first, source)
    if (parsed !== undefined) return { line: first, source, parsed }
  }
  return undefined
}

function parseAt(line: number, source: string): CommandLine | undefined {
  try {
    return parseCommandLine(source)
  } catch (error) {
    throw error instanceof UsageError ? new ParseError(line, error.message) : error
  }
}

/** Opens or closes a subtest. `open` is the stack of open subtests, outermost first. */
function handleSubtest(open: string[], { line, parsed }: Head): void {
  const [first, second] = parsed.args
  const current = open.at(-1)
  if (first === undefined || parsed.args.length > 2) {
    throw new ParseError(line, 'write subtest NAME, subtest end or subtest end NAME')
  }
  if (first.key === 'end') {
    if (current === undefined) throw new ParseError(line, 'no subtest is open here')
    if (second !== undefined && second.key !== current) {
      throw new ParseError(line, `subtest ${current} is open, not ${second.key}`)
    }
    open.pop()
    return
  }
  if (second !== undefined) throw new ParseError(line, 'subtest takes exactly one name')
  if (current !== undefined && !first.key.startsWith(`${current}/`)) {
    throw new ParseError(line, `the name of a subtest within this one begins with ${current}/`)
  }
  open.push(first.key)
}

/** Reads up to the separator or the end of the file. */
function readInput(lines: Lines): { readonly text: string; readonly isClosed: boolean } {
  const input: string[] = []
  let line = lines.next()
  while (line !== undefined && line !== SEPARATOR) {
    input.push(line)
    line = lines.next()
  }
  return { text: input.join('\n').trim(), isClosed: line !== undefined }
}

function readExpected(lines: Lines): string {
  const first = lines.next()
  if (first === SEPARATOR) return readDoubleBlock(lines)
  let expected = ''
  for (let line = first; line !== undefined && line.trim() !== ''; line = lines.next()) {
    expected += `${line}\n`
  }
  return expected
}

/**
 * Reads expected output that may contain blank lines. It ends with two separators and an empty
 * line.
 */
function readDoubleBlock(lines: Lines): string {
  let expected = ''
  for (let line = lines.next(); line !== undefined; line = lines.next()) {
    expected += `${line}\n`
    if (line !== SEPARATOR) continue
    const second = lines.next()
    if (second === SEPARATOR) {
      const after = lines.next()
      if (after !== undefined && after !== '') {
        throw new ParseError(
          lines.number,
          'expected an empty line after the closing double separator',
        )
      }
      return expected.slice(0, -SEPARATOR.length - 1)
    }
    if (second !== undefined) expected += `${second}\n`
  }
  return expected
}
