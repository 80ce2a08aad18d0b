import { formatHttpDate } from '../../base/date.ts'
import { memoizeLast } from '../../base/memoize.ts'
import type { System } from '../../sim/host/system.ts'
import type { Headers } from '../../sim/network/http.ts'

/**
 * Returns the `Date` header that Go's HTTP server adds to every response, from the machine's wall
 * clock.
 */
export function dateHeader(system: System): Headers[number] {
  return dateHeaderForSecond(Math.floor(system.wallClock() / 1_000_000))
}

/** Memoized because all responses within one second share the header. */
const dateHeaderForSecond = memoizeLast((second: number) => {
  return ['Date', formatHttpDate(second * 1_000_000)] as const
})
