import { isFields, parseFields } from '../../base/json.ts'
import { type Head, headerOf } from '../../sim/network/http.ts'
import { type OwnAnswer, textAnswer } from './service-response.ts'

/** What of the storage's keys no client sees. */
export const REGISTRY = '/_etcd/registry'

/**
 * What a client is told of the storage's answer: the event with keys that begin at the token. It is
 * always 200, also for what was created; whatever went wrong is one text.
 *
 * Source: discoveryserver of 2019, handlers/token.go, TokenHandler.
 */
export function publicAnswer(method: string, head: Head, body: string): OwnAnswer {
  const event = parseFields(body)
  const isEvent = (head.status === 200 || head.status === 201) && event !== undefined
  if (!isEvent) return refusal(`unable to ${method} token`)
  return {
    status: 200,
    headers: [
      ['Content-Type', 'application/json'],
      ['X-Etcd-Index', headerOf(head.headers, 'X-Etcd-Index') ?? '0'],
    ],
    body: JSON.stringify(fromToken(event)),
  }
}

/** What a wait is answered that nothing has ended within a minute. */
export const NOTHING_CAME: OwnAnswer = { status: 200, headers: [], body: '' }

/** What a request is answered that cannot be met. */
export function refusal(why: string): OwnAnswer {
  const { headers, ...rest } = textAnswer(400, `${why}\n`)
  return { ...rest, headers: [...headers, ['X-Content-Type-Options', 'nosniff']] }
}

/** The event with the keys of all its nodes shortened; the order of members stays. */
function fromToken(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(fromToken)
  if (!isFields(value)) return value
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [
      name,
      name === 'key' && typeof field === 'string' ? shorten(field) : fromToken(field),
    ]),
  )
}

function shorten(key: string): string {
  return key.startsWith(`${REGISTRY}/`) ? key.slice(REGISTRY.length) : key
}

/** Tokens are collected when they are this old, and no longer when they are older than that. */
const COLLECTED_FROM_HOURS = 168
const COLLECTED_TO_HOURS = 11 * COLLECTED_FROM_HOURS

/** Whether a token whose record is so many hours old is collected. */
export function isCollected(hours: number): boolean {
  return hours >= COLLECTED_FROM_HOURS && hours < COLLECTED_TO_HOURS
}
