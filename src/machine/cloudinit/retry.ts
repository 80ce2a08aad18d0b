import { type Micros, minutes, ms, seconds } from '../../base/time.ts'

/** How long coreos-cloudinit asks for a datasource before it gives up. */
export const AVAILABILITY_LIMIT: Micros = minutes(5)
/** How often coreos-cloudinit tries to fetch one document. */
export const MAX_ATTEMPTS = 15

const FIRST_CHECK_DELAY = ms(100)
const LONGEST_CHECK_DELAY = seconds(30)
const FIRST_PAUSE = ms(100)
const LONGEST_PAUSE = seconds(5)

/**
 * Microseconds from one look for a datasource to the next, or to the end of the search if that is
 * sooner: at least 1.
 *
 * @param checks How often it has been looked for; at least 1.
 * @param waitedUs Time since the first look; less than `AVAILABILITY_LIMIT`.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, selectDatasource.
 */
export function delayAfterCheck(checks: number, waitedUs: Micros): Micros {
  const delay = doubled(FIRST_CHECK_DELAY, checks - 1, LONGEST_CHECK_DELAY)
  return Math.min(delay, AVAILABILITY_LIMIT - waitedUs)
}

/**
 * Microseconds that are slept after a failed attempt; the last one, too, is slept after.
 *
 * @param attempt 1..15.
 *
 * Source: coreos-cloudinit 1.14, pkg/http_client.go, GetRetry.
 */
export function pauseAfterAttempt(attempt: number): Micros {
  return doubled(FIRST_PAUSE, attempt - 1, LONGEST_PAUSE)
}

function doubled(first: Micros, times: number, longest: Micros): Micros {
  let delay = first
  for (let count = 0; count < times && delay < longest; count += 1) delay *= 2
  return Math.min(delay, longest)
}
