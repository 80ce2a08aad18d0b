import type { IncomingMessage } from 'node:http'
import { throwIssue } from '../../../base/errors.ts'

export const MAX_BODY_BYTES = 1_048_576

/** Returns true if the Content-Length header exceeds the limit. */
export function isBodyTooLarge(request: IncomingMessage): boolean {
  return Number(request.headers['content-length'] ?? 0) > MAX_BODY_BYTES
}

/**
 * Reads the body as UTF-8. Returns undefined if it is too large, and rejects if the client
 * disconnects first.
 */
export async function readBody(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = []
  let size = 0
  // Destroying the stream would close the connection before the response is sent.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length
    if (size > MAX_BODY_BYTES) {
      // Discard the rest. The request timeout limits how long that takes.
      request.resume()
      return undefined
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

/**
 * Parses a JSON object that may have only the given keys. An empty body counts as `{}`.
 * @param example A valid body, for error hints.
 * @throws {SimError} CONTROL_BAD_JSON, CONTROL_NOT_AN_OBJECT, CONTROL_UNKNOWN_KEY.
 */
export function parseJsonFields<K extends string>(
  text: string,
  allowedKeys: readonly K[],
  example: string,
): Readonly<Partial<Record<K, unknown>>> {
  const value = text.trim() === '' ? {} : parseJson(text, example)
  const hint = `Send ${allowedKeys.map((key) => `"${key}"`).join(' or ')}, such as '${example}'.`
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return throwIssue({
      code: 'CONTROL_NOT_AN_OBJECT',
      message: 'The body is not a JSON object.',
      hint,
    })
  }
  const unknownKey = Object.keys(value).find(
    (key) => !(allowedKeys as readonly string[]).includes(key),
  )
  if (unknownKey === undefined) return value as Readonly<Partial<Record<K, unknown>>>
  const message = `Unknown key "${unknownKey.slice(0, 60)}".`
  return throwIssue({ code: 'CONTROL_UNKNOWN_KEY', message, hint })
}

function parseJson(text: string, example: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return throwIssue({
      code: 'CONTROL_BAD_JSON',
      message: 'The body is not valid JSON.',
      hint: `Put keys in double quotes and the whole body in single quotes: curl -d '${example}'.`,
    })
  }
}
