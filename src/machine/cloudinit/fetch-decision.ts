import { formatDuration } from '../../base/text/duration.ts'
import type { Micros } from '../../base/time.ts'
import { MAX_ATTEMPTS, pauseAfterAttempt } from './retry.ts'
import type { Fetch, FetchAnswer } from './user-data-source.ts'

/** What one attempt to fetch a document comes to, with what it logs, without the log time. */
export type FetchDecision =
  | { readonly kind: 'got'; readonly log: readonly string[] }
  /** There is no such document, and that is none the worse. */
  | { readonly kind: 'missing'; readonly log: readonly string[] }
  /** The next attempt follows after this pause. */
  | { readonly kind: 'again'; readonly log: readonly string[]; readonly inUs: Micros }
  | { readonly kind: 'failed'; readonly log: readonly string[]; readonly why: string }

/**
 * Decides about an attempt: 2xx is an answer, 4xx is final, all else is tried again.
 *
 * Departure: an answer at the first attempt logs nothing, as if it came from a file.
 *
 * @param attempt From 1; one beyond the last ends the fetch, since the last is slept after, too.
 * @param nowUs On the machine's monotonic clock.
 *
 * Source: coreos-cloudinit 1.14, pkg/http_client.go, GetRetry and Get; datasource/metadata/metadata.go,
 * FetchData.
 */
export function decideFetch(fetch: Fetch, attempt: number, nowUs: Micros): FetchDecision {
  if (attempt > MAX_ATTEMPTS) {
    const why = `Unable to fetch data. Maximum retries reached: ${MAX_ATTEMPTS}`
    return { kind: 'failed', log: [], why }
  }
  const answer = nowUs >= fetch.recoversAtUs ? 200 : fetch.answer
  const attempted = `Fetching data from ${fetch.url}. Attempt #${attempt}`
  if (isOfClass(answer, 2)) return { kind: 'got', log: attempt === 1 ? [] : [attempted] }
  if (isOfClass(answer, 4)) {
    if (fetch.mayBeMissing) return { kind: 'missing', log: [attempted] }
    return { kind: 'failed', log: [attempted], why: `Not found. HTTP status code: ${answer}` }
  }
  const inUs = pauseAfterAttempt(attempt)
  const log = [attempted, sayTrouble(fetch.url, answer), `Sleeping for ${formatDuration(inUs)}...`]
  return { kind: 'again', log, inUs }
}

function isOfClass(answer: FetchAnswer, hundreds: number): boolean {
  return answer !== 'unreachable' && Math.floor(answer / 100) === hundreds
}

function sayTrouble(url: string, answer: FetchAnswer): string {
  if (answer !== 'unreachable') return `Server error. HTTP status code: ${answer}`
  return `Unable to fetch data: Get ${url}: ${sayDialTrouble(url)}`
}

/** In Go's words. A server that has a name is not even found: its name server is as far away. */
function sayDialTrouble(url: string): string {
  const [, scheme, host = '', port] = /^(https?):\/\/([^/:]*)(?::(\d+))?/.exec(url) ?? []
  if (!/^[\d.]+$/.test(host)) return `dial tcp: lookup ${host}: no such host`
  const usualPort = scheme === 'https' ? '443' : '80'
  return `dial tcp ${host}:${port ?? usualPort}: connect: connection refused`
}
