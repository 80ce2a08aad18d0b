import { isJsonObject, parseJsonObject } from '../../../../base/json.ts'
import { getHeader, type ResponseHead } from '../../../../sim/network/http.ts'
import { plainTextResponse, type ServiceResponse } from '../response.ts'

/** Key prefix of all tokens in the backing etcd. It is stripped from responses. */
export const REGISTRY_PREFIX = '/_etcd/registry'

/**
 * Converts a response of the backing etcd into the response for the client, with keys relative to
 * the registry. Success is always 200, even for a created key, and every error becomes the same
 * 400.
 *
 * Source: discoveryserver of 2019, handlers/token.go, TokenHandler.
 */
export function toClientResponse(
  method: string,
  head: ResponseHead,
  body: string,
): ServiceResponse {
  const event = parseJsonObject(body)
  const isEvent = (head.status === 200 || head.status === 201) && event !== undefined
  if (!isEvent) return badRequestResponse(`unable to ${method} token`)
  const isWrite = event.action === 'create' || event.action === 'update'
  return {
    status: 200,
    headers: [
      ['Content-Type', 'application/json'],
      ['X-Etcd-Index', getHeader(head.headers, 'X-Etcd-Index') ?? '0'],
    ],
    body: JSON.stringify(stripKeyPrefixes(isWrite ? { ...event, action: 'set' } : event)),
  }
}

/** The response to a watch that sees no event within a minute. */
export const WATCH_TIMEOUT_RESPONSE: ServiceResponse = { status: 200, headers: [], body: '' }

export function badRequestResponse(message: string): ServiceResponse {
  const { headers, ...rest } = plainTextResponse(400, `${message}\n`)
  return { ...rest, headers: [...headers, ['X-Content-Type-Options', 'nosniff']] }
}

/** Strips the registry prefix from every `key` in an event, preserving field order. */
function stripKeyPrefixes(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(stripKeyPrefixes)
  if (!isJsonObject(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [
      name,
      name === 'key' && typeof field === 'string' ? stripPrefix(field) : stripKeyPrefixes(field),
    ]),
  )
}

function stripPrefix(key: string): string {
  return key.startsWith(`${REGISTRY_PREFIX}/`) ? key.slice(REGISTRY_PREFIX.length) : key
}

/** Only tokens whose age is in this range are garbage-collected. Older ones are skipped. */
export const GC_MIN_AGE_HOURS = 168
const GC_MAX_AGE_HOURS = 11 * GC_MIN_AGE_HOURS

export function shouldCollectToken(ageHours: number): boolean {
  return ageHours >= GC_MIN_AGE_HOURS && ageHours < GC_MAX_AGE_HOURS
}
