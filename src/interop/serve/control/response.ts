import type { ServerResponse } from 'node:http'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { errorMessage, type Issue, SimError } from '../../../base/errors.ts'

export interface ControlResponse {
  readonly status: number
  readonly type: 'application/json' | 'application/x-ndjson' | 'text/plain'
  /** An iterable is streamed, for bodies that are long or endless. */
  readonly body: string | AsyncIterable<string>
  readonly headers?: Readonly<Record<string, string>>
}

/** Creates a pretty-printed JSON response. */
export function jsonResponse(value: object, status = 200): ControlResponse {
  return { status, type: 'application/json', body: `${formatJson(value)}\n` }
}

/** Creates an error response with the body `{ "issues": [...] }`. */
export function errorResponse(status: number, issues: readonly Issue[]): ControlResponse {
  // Omit the source excerpt: it repeats the request and is unreadable inside JSON.
  return jsonResponse({ issues: issues.map(({ excerpt: _, ...issue }) => issue) }, status)
}

/** The codes of errors that mean a valid request conflicts with the server's state (HTTP 409). */
const CONFLICTS = ['CONTROL_STEP_FAILED', 'CONTROL_ABORTED']

/**
 * Converts an exception to a response: 400 or 409 for a client error, and 500 for an internal
 * error.
 */
export function exceptionToResponse(thrown: unknown): ControlResponse {
  if (thrown instanceof SimError) {
    const isConflict = thrown.issues.some(({ code }) => CONFLICTS.includes(code))
    return errorResponse(isConflict ? 409 : 400, thrown.issues)
  }
  const reason = errorMessage(thrown)
  const issue: Issue = {
    severity: 'error',
    code: 'CONTROL_INTERNAL_ERROR',
    message: `Internal error in etcdsim: ${reason}.`,
    hint: 'Please report it with the scenario and the request. POST /_sim/reset restarts the scenario.',
  }
  return errorResponse(500, [issue])
}

/** Sends a response. Streaming stops if the client disconnects. */
export async function sendControlResponse(
  response: ServerResponse,
  { status, type, body, headers }: ControlResponse,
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

/** Maximum line width of formatted JSON. */
const WIDTH = 100

/**
 * Formats JSON, keeping each object or array on one line if it fits. Adds no trailing newline.
 * @param indent Indentation of every line but the first.
 * @param usedColumns Columns already used on the first line, besides the indentation.
 */
export function formatJson(value: unknown, indent = '', usedColumns = 0): string {
  const line = formatInline(value)
  const isPrimitive = typeof value !== 'object' || value === null
  if (isPrimitive || indent.length + usedColumns + line.length < WIDTH) return line
  const inner = `${indent}  `
  const parts = Array.isArray(value)
    ? value.map((part) => inner + formatJson(part, inner))
    : definedEntries(value).map(([name, part]) => {
        const label = `${JSON.stringify(name)}: `
        return inner + label + formatJson(part, inner, label.length)
      })
  const [open, close] = Array.isArray(value) ? '[]' : '{}'
  return `${open}\n${parts.join(',\n')}\n${indent}${close}`
}

function formatInline(value: unknown): string {
  if (Array.isArray(value)) return `[${value.map(formatInline).join(', ')}]`
  if (typeof value !== 'object' || value === null) return JSON.stringify(value) ?? 'null'
  const members = definedEntries(value).map(
    ([name, part]) => `${JSON.stringify(name)}: ${formatInline(part)}`,
  )
  return members.length === 0 ? '{}' : `{ ${members.join(', ')} }`
}

/** Omits undefined values, as JSON.stringify does. */
const definedEntries = (value: object): readonly (readonly [string, unknown])[] =>
  Object.entries(value).filter(([, part]) => part !== undefined)
