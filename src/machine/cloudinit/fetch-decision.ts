import { hostOf, isIpAddress, portOf, schemeOf } from '../../base/address.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { Micros } from '../../base/time.ts'
import { backoffAfterAttempt, MAX_ATTEMPTS } from './retry.ts'
import type { FetchEndpoint, FetchStatus } from './user-data-source.ts'

/** The outcome of one fetch attempt, with its log lines (without timestamps). */
export type FetchDecision =
  | { readonly kind: 'fetched'; readonly log: readonly string[] }
  /** The document does not exist, which is not an error. */
  | { readonly kind: 'missing'; readonly log: readonly string[] }
  /** Retry after `inUs`. */
  | { readonly kind: 'retry'; readonly log: readonly string[]; readonly inUs: Micros }
  | { readonly kind: 'failed'; readonly log: readonly string[]; readonly reason: string }

/**
 * Decides the outcome of a fetch attempt: 2xx succeeds, 4xx is final, and anything else is retried.
 *
 * @param attempt - 1-based. Upstream also sleeps after the last attempt, so the fetch fails at
 *   `MAX_ATTEMPTS + 1`.
 * @param nowUs - The machine's monotonic time.
 *
 * Departure: a successful first attempt logs nothing, as if the document came from a file.
 * Source: coreos-cloudinit 1.14, pkg/http_client.go, GetRetry and Get;
 * datasource/metadata/metadata.go, FetchData.
 */
export function decideFetch(fetch: FetchEndpoint, attempt: number, nowUs: Micros): FetchDecision {
  if (attempt > MAX_ATTEMPTS) {
    const reason = `Unable to fetch data. Maximum retries reached: ${MAX_ATTEMPTS}`
    return { kind: 'failed', log: [], reason }
  }
  const status = nowUs >= fetch.recoversAtUs ? 200 : fetch.status
  const attempted = `Fetching data from ${fetch.url}. Attempt #${attempt}`
  if (hasStatusClass(status, 2)) return { kind: 'fetched', log: attempt === 1 ? [] : [attempted] }
  if (hasStatusClass(status, 4)) {
    if (fetch.mayBeMissing) return { kind: 'missing', log: [attempted] }
    return { kind: 'failed', log: [attempted], reason: `Not found. HTTP status code: ${status}` }
  }
  const inUs = backoffAfterAttempt(attempt)
  const log = [
    attempted,
    formatFetchError(fetch.url, status),
    `Sleeping for ${formatDuration(inUs)}...`,
  ]
  return { kind: 'retry', log, inUs }
}

function hasStatusClass(status: FetchStatus, hundreds: number): boolean {
  return status !== 'unreachable' && Math.floor(status / 100) === hundreds
}

function formatFetchError(url: string, status: FetchStatus): string {
  if (status !== 'unreachable') return `Server error. HTTP status code: ${status}`
  return `Unable to fetch data: Get ${url}: ${formatDialError(url)}`
}

/**
 * Formats Go's dial error. A host name fails at the DNS lookup, because the name server is
 * unreachable too.
 */
function formatDialError(url: string): string {
  const host = hostOf(url)
  if (!isIpAddress(host)) return `dial tcp: lookup ${host}: no such host`
  const port = portOf(url) || (schemeOf(url) === 'https' ? '443' : '80')
  return `dial tcp ${host}:${port}: connect: connection refused`
}
