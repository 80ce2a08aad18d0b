import { seconds } from '../../../base/time.ts'
import type { RequestOutcome } from '../../requests/outcome.ts'
import { isOneOf } from '../one-of.ts'
import type { FactsBuilder, MachineFact } from './builder.ts'
import type { ClientRequest, Fact } from './facts.ts'
import { parseV2KeyRequest } from './parse-request.ts'

/** Updates the facts with a finished HTTP request. Ignores the requests of the health check. */
export function observeHttpRequest(
  builder: FactsBuilder,
  { action, http, status, failure, text }: RequestOutcome,
  end: Fact,
): void {
  const { id, from: via } = action
  if (http === null || id.startsWith('health:')) return
  const { method, url, body: requestBody } = http.event
  const sent = { at: http.t, seq: http.seq, id, via, method, url, requestBody }
  const request: ClientRequest = { ...sent, status, failure }
  if (status === null || status >= 500) builder.failures.push({ ...end, id, url })
  if (status === null) {
    if (isOneOf(failure, 'refused', 'dial-timeout', 'no-route'))
      recordFailedRequest(builder, request)
    return
  }
  if (status < 300) recordWrite(builder, request, end.at)
  const isChange = method !== 'GET' && /\/v2\/members/.test(url)
  const isRejected = text.startsWith('404 page not found') || (isChange && status >= 500)
  const key = parseV2KeyRequest(url, requestBody)?.key ?? ''
  const isV3OnlyKey =
    method === 'GET' &&
    status === 404 &&
    [key, key.slice(1)].some((name) => builder.writtenKeys.has(`v3 ${name}`))
  if (isRejected || isV3OnlyKey) recordFailedRequest(builder, request)
  else if (status < 500) clearFailedRequests(builder, request)
}

/** Requests with the same client, server and API prefix count as retries of each other. */
const retryKey = ({ via, url }: ClientRequest): string =>
  `${via} ${/^[a-z]+:\/\/[^/]*(?:\/[^/?]*){0,2}/.exec(url)?.[0] ?? url}`

/** Records a failed request, unless an equivalent one is already recorded. */
export function recordFailedRequest(builder: FactsBuilder, request: ClientRequest): void {
  if (builder.failedRequests.some((other) => retryKey(other) === retryKey(request))) return
  builder.failedRequests = [...builder.failedRequests, request]
}

/** Discards earlier failures of a request that has now succeeded. */
export function clearFailedRequests(builder: FactsBuilder, request: ClientRequest): void {
  if (builder.failedRequests.length === 0) return
  builder.failedRequests = builder.failedRequests.filter(
    (other) => retryKey(other) !== retryKey(request),
  )
}

/** Longer than any write takes in a healthy cluster. */
const SLOW_WRITE_US = seconds(0.5)

function recordWrite(builder: FactsBuilder, request: ClientRequest, respondedAt: number): void {
  const { method, url, requestBody, at, seq, via } = request
  const write = method === 'GET' ? undefined : parseV2KeyRequest(url, requestBody)
  if (write === undefined) return
  const { key, value, ttlSeconds } = write
  builder.writtenKeys.set(`v2 ${key}`, value)
  builder.v2WriteTimes.set(key, respondedAt)
  builder.lastWriteAt = respondedAt
  const durationUs = respondedAt - at
  builder.slowWrite = durationUs < SLOW_WRITE_US ? null : { at, seq, via, durationUs }
  builder.hasLifetimes ||= ttlSeconds !== null
  builder.expiringKeys[ttlSeconds === null ? 'delete' : 'add'](key)
  if (ttlSeconds === null) builder.ttls.delete(key)
  else builder.ttls.set(key, { at, ttlSeconds })
}

/** The leader checks TTLs every 500 ms, so expiry times are approximate. */
const TOLERANCE_US = seconds(1.5)

/** Records a v2 key that expired before its TTL had elapsed. */
export function handleKeyExpired(
  builder: FactsBuilder,
  { key }: { readonly key: string },
  { at, seq }: MachineFact,
): void {
  const write = builder.ttls.get(key)
  if (write === undefined) return
  builder.ttls.delete(key)
  const { ttlSeconds } = write
  const livedUs = at - write.at
  if (seconds(ttlSeconds) - livedUs < TOLERANCE_US) return
  builder.earlyExpiries.push({ at, seq, key, ttlSeconds, livedUs })
}
