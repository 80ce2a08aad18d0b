import type { ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { type Issue, SimError } from '../../../base/errors.ts'

/** What a caller is told. */
export interface Answer {
  readonly status: number
  readonly type: 'application/json' | 'application/x-ndjson' | 'text/plain'
  /** As it comes, for what may be long or without an end. */
  readonly body: string | AsyncIterable<string>
  readonly headers?: Readonly<Record<string, string>>
}

/** An answer for people and `jq`: members in the order in which they are written. */
export function json(value: object, status = 200): Answer {
  return { status, type: 'application/json', body: `${fittedJson(value)}\n` }
}

/** Says what is wrong and what to do, as `{ "mistakes": [...] }`. */
export function refusal(status: number, issues: readonly Issue[]): Answer {
  // The excerpt repeats what the caller has just sent, and is not readable within JSON.
  return json({ issues: issues.map(({ excerpt: _, ...issue }) => issue) }, status)
}

/** The answer to what was thrown: a person's mistake, or a defect of ours. */
export function answerOfThrown(thrown: unknown): Answer {
  if (thrown instanceof SimError) return refusal(400, thrown.issues)
  const why = thrown instanceof Error ? thrown.message : String(thrown)
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_DEFECT',
    message: `etcdsim has failed: ${why}.`,
    hint: 'Report it with the scenario and what was sent; POST /_sim/reset begins anew.',
  }
  return refusal(500, [issue])
}

/** Sends an answer; it ends early when the caller goes. */
export async function send(
  response: ServerResponse,
  { status, type, body, headers }: Answer,
): Promise<void> {
  response.writeHead(status, {
    'content-type': `${type}; charset=utf-8`,
    'cache-control': 'no-store',
    'x-content-type-options': 'nosniff',
    ...(typeof body === 'string' ? { 'content-length': Buffer.byteLength(body) } : {}),
    ...headers,
  })
  if (typeof body === 'string') {
    response.end(body)
  } else if (response.req.method === 'HEAD') {
    response.end()
  } else {
    response.flushHeaders()
    await pipeline(Readable.from(body), response)
  }
}

/** What fits on a line of this width stays on it. */
const WIDTH = 100

/**
 * JSON as a person would lay it out: what is short on one line, what is long with a line for each of its
 * parts. No line end at the end.
 *
 * @param value Plain data.
 * @param indent Blanks before each line but the first.
 * @param taken Columns that are taken on the first line besides.
 */
export function fittedJson(value: unknown, indent = '', taken = 0): string {
  const line = onOneLine(value)
  const isWhole = typeof value !== 'object' || value === null
  if (isWhole || indent.length + taken + line.length < WIDTH) return line
  const inner = `${indent}  `
  const parts = Array.isArray(value)
    ? value.map((part) => inner + fittedJson(part, inner))
    : membersOf(value).map(([name, part]) => {
        const label = `${JSON.stringify(name)}: `
        return inner + label + fittedJson(part, inner, label.length)
      })
  const [open, close] = Array.isArray(value) ? '[]' : '{}'
  return `${open}\n${parts.join(',\n')}\n${indent}${close}`
}

function onOneLine(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(onOneLine).join(', ')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null'
  const members = membersOf(value).map(
    ([name, part]) => `${JSON.stringify(name)}: ${onOneLine(part)}`,
  )
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`
}

/** Members without a value are left out, as JSON.stringify does. */
const membersOf = (value: object): readonly (readonly [string, unknown])[] =>
  Object.entries(value).filter(([, part]) => part !== undefined)
