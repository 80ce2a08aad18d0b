import { type Micros, minutes, ms, seconds } from '../../base/time.ts'

/** How long coreos-cloudinit waits for a datasource to become available. */
export const AVAILABILITY_TIMEOUT_US: Micros = minutes(5)
/** Maximum number of fetch attempts per document. */
export const MAX_ATTEMPTS = 15

const INITIAL_CHECK_DELAY_US = ms(100)
const MAX_CHECK_DELAY_US = seconds(30)
const INITIAL_BACKOFF_US = ms(100)
const MAX_BACKOFF_US = seconds(5)

/**
 * Returns the delay until the next availability check, capped at the time left until the timeout.
 * At least 1 µs.
 *
 * @param checks - Number of checks so far; at least 1.
 * @param waitedUs - Time since the first check; less than `AVAILABILITY_TIMEOUT_US`.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, selectDatasource.
 */
export function delayAfterCheck(checks: number, waitedUs: Micros): Micros {
  const delay = exponentialBackoff(INITIAL_CHECK_DELAY_US, checks - 1, MAX_CHECK_DELAY_US)
  return Math.min(delay, AVAILABILITY_TIMEOUT_US - waitedUs)
}

/**
 * Returns the backoff after a failed fetch attempt. Upstream also sleeps after the last attempt.
 *
 * @param attempt - 1 to 15.
 *
 * Source: coreos-cloudinit 1.14, pkg/http_client.go, GetRetry.
 */
export function backoffAfterAttempt(attempt: number): Micros {
  return exponentialBackoff(INITIAL_BACKOFF_US, attempt - 1, MAX_BACKOFF_US)
}

function exponentialBackoff(first: Micros, times: number, max: Micros): Micros {
  let delay = first
  for (let count = 0; count < times && delay < max; count += 1) delay *= 2
  return Math.min(delay, max)
}
