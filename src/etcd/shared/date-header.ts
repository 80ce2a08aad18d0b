import { formatHttpDate } from '../../base/date.ts'
import { memoizeLast } from '../../base/memoize.ts'
import type { System } from '../../sim/host/system.ts'
import type { Headers } from '../../sim/network/http.ts'

/** The `Date` that Go's server adds to every answer, by the machine's own clock. */
export function dateHeader(system: System): Headers[number] {
  return dateOfSecond(Math.floor(system.wallClock() / 1_000_000))
}

/** In whole seconds: the answers of one second share it. */
const dateOfSecond = memoizeLast((second: number) => {
  return ['Date', formatHttpDate(second * 1_000_000)] as const
})
