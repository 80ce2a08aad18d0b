// A new member resolves host names when it compares peer URLs that are spelled differently. It
// repeats a lookup that fails, so it can start although its DNS record appears late.
//
// Source: etcd v3.4.23, pkg/netutil/netutil.go, resolveURL; etcdserver/config.go, advertiseMatchesCluster.

import { type Micros, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatGoLookupError } from '../../../sim/network/go-errors.ts'
import { logEvent } from '../logger.ts'
import type { Resolver } from './bootstrap-mode.ts'

/** Timer for the next attempt of a check whose lookup has failed. */
export const LOOKUP_RETRY_TIMER = 'lookup-retry'

const RETRY_INTERVAL_US = seconds(1)
const RETRY_LIMIT_US = seconds(30)

/**
 * Runs a check that may look up names. Returns `retry` if one of them failed and the timer is set.
 *
 * @param sinceUs The time of the first attempt, on the monotonic clock.
 */
export function checkWithLookups<T>(
  check: (dns: Resolver) => T,
  sinceUs: Micros,
  system: System,
): { readonly result: T } | 'retry' {
  const failures: { readonly host: string; readonly error: string }[] = []
  const result = check({
    lookUpAddress(host) {
      const lookup = system.lookUpAddress(host)
      if (host !== '' && lookup.failure !== undefined)
        failures.push({ host, error: formatGoLookupError(host, lookup.failure) })
      return lookup
    },
  })
  const [fields] = failures
  if (fields === undefined || system.monotonic() - sinceUs >= RETRY_LIMIT_US) return { result }
  const msg = 'failed to resolve URL Host'
  logEvent(system, { level: 'warn', msg, fields: { ...fields, 'retry-interval': '1s' } })
  system.setTimer(LOOKUP_RETRY_TIMER, 0, RETRY_INTERVAL_US)
  return 'retry'
}
