import type { IncomingMessage } from 'node:http'
import { throwIssue } from '../../../base/errors.ts'

/** The largest body that is read, in bytes. */
export const MAX_BODY = 1_048_576

/** Whether a request says itself that its body is too large. */
export function isTooLarge(request: IncomingMessage): boolean {
  return Number(request.headers['content-length'] ?? 0) > MAX_BODY
}

/**
 * Reads the whole body as text; undefined when it is too large: the rest is not kept then.
 *
 * It rejects when the caller has gone before the end.
 */
export async function readBody(request: IncomingMessage): Promise<string | undefined> {
  const chunks: Buffer[] = []
  let size = 0
  // The stream must not be destroyed early, or its connection could not carry the answer.
  for await (const chunk of request.iterator({ destroyOnReturn: false })) {
    size += chunk.length
    if (size > MAX_BODY) {
      // What is left is read and dropped, within the time that a request may take.
      request.resume()
      return undefined
    }
    chunks.push(chunk)
  }
  return Buffer.concat(chunks).toString('utf8')
}

/**
 * Reads a JSON object; an empty body is an empty one.
 *
 * @param example A body that would be right, for the message.
 * @throws {SimError} CONTROL_BAD_JSON, CONTROL_NO_OBJECT, CONTROL_UNKNOWN_KEY.
 */
export function readFields<K extends string>(
  text: string,
  known: readonly K[],
  example: string,
): Readonly<Partial<Record<K, unknown>>> {
  const value = text.trim() === '' ? {} : parseJson(text, example)
  const hint = `Send ${known.map((key) => `"${key}"`).join(' or ')}, such as '${example}'.`
  if (typeof value !== 'object' || value === null || Array.isArray(value)) {
    return throwIssue({ code: 'CONTROL_NO_OBJECT', message: 'The body is no JSON object.', hint })
  }
  const strange = Object.keys(value).find((key) => !(known as readonly string[]).includes(key))
  if (strange === undefined) return value as Readonly<Partial<Record<K, unknown>>>
  const message = `There is no key "${strange.slice(0, 60)}" here.`
  return throwIssue({ code: 'CONTROL_UNKNOWN_KEY', message, hint })
}

function parseJson(text: string, example: string): unknown {
  try {
    return JSON.parse(text)
  } catch {
    return throwIssue({
      code: 'CONTROL_BAD_JSON',
      message: 'The body is no JSON.',
      hint: `Put names in double quotes, and the whole in single ones: curl -d '${example}'.`,
    })
  }
}
