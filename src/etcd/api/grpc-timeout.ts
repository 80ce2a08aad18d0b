import type { Micros } from '../../base/time.ts'

const UNITS_US: Readonly<Record<string, number>> = {
  ...{ H: 3_600_000_000, M: 60_000_000, S: 1_000_000, m: 1000, u: 1, n: 1e-3 },
}
/** Three years: who waits longer waits for ever. */
const MAX_US = 1e14

/**
 * How long a caller waits, as `grpc-timeout` says it; at least a microsecond. Undefined for what is no time.
 *
 * Source: grpc-go v1.33.3, internal/transport/http_util.go, decodeTimeout.
 */
export function readTimeout(text: string): Micros | undefined {
  const [, digits, unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(text) ?? []
  const unitUs = UNITS_US[unit]
  if (digits === undefined || unitUs === undefined) return undefined
  return Math.min(Math.max(1, Math.ceil(Number(digits) * unitUs)), MAX_US)
}
