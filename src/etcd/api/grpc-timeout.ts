import type { Micros } from '../../base/time.ts'

const UNITS_US: Readonly<Record<string, number>> = {
  H: 3_600_000_000,
  M: 60_000_000,
  S: 1_000_000,
  m: 1000,
  u: 1,
  n: 1e-3,
}
/** Cap of about three years, which is effectively no timeout. */
const MAX_TIMEOUT_US = 1e14

/**
 * Parses a `grpc-timeout` header, rounding up to at least 1 µs. Returns undefined if it is
 * malformed.
 * Source: grpc-go v1.33.3, internal/transport/http_util.go, decodeTimeout.
 */
export function parseGrpcTimeout(text: string): Micros | undefined {
  const [, digits, unit = ''] = /^(\d{1,8})([HMSmun])$/.exec(text) ?? []
  const unitUs = UNITS_US[unit]
  if (digits === undefined || unitUs === undefined) return undefined
  return Math.min(Math.max(1, Math.ceil(Number(digits) * unitUs)), MAX_TIMEOUT_US)
}
