// A runner for the datadriven test format (cockroachdb/datadriven), which etcd-io/raft's tests use.
//
// reader.ts splits a file into directives: a command line (command-line.ts), its input and the
// expected output. `playFile` passes each directive to a `Handler` and reports the first mismatch
// as a diff. The handlers are in ../interaction, ../confchange and ../quorum.

import { diffLines } from './difference.ts'
import type { Directive } from './directive.ts'
import { ParseError, readDirectives } from './reader.ts'

/**
 * Executes one directive and returns its output.
 *
 * @throws {UsageError} if the directive is invalid.
 */
export type Handler = (directive: Directive) => string

/**
 * Runs the directives of a file until one produces unexpected output. Returns undefined on success,
 * otherwise `line N` followed by the diff.
 */
export function playFile(text: string, handle: Handler): string | undefined {
  try {
    for (const directive of readDirectives(text)) {
      const failure = playDirective(directive, handle)
      if (failure !== undefined) return `line ${directive.line}${failure}`
    }
  } catch (error) {
    if (error instanceof ParseError) return `line ${error.line}: ${error.message}`
    throw error
  }
  return undefined
}

function playDirective(directive: Directive, handle: Handler): string | undefined {
  let printed: string
  try {
    printed = handle(directive)
  } catch (error) {
    const problem = error instanceof Error ? `${error.name}: ${error.message}` : String(error)
    return `: ${problem}\n    ${directive.source}`
  }
  const actual = printed === '' || printed.endsWith('\n') ? printed : `${printed}\n`
  if (actual === directive.expected) return undefined
  const input = directive.input === '' ? [] : directive.input.split('\n')
  const shown = ['', directive.source, ...input, '---- (- expected, + actual)']
  return [...shown, ...diffLines(directive.expected, actual)].join('\n    ')
}
