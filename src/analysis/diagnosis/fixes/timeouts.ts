import { type Micros, ms } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'

/** A tenth of the longest election timeout that etcd accepts. */
export const MAX_HEARTBEAT_US = ms(5000)

/**
 * Formats the flags for a heartbeat interval of at least `minUs`, capped at 5 s, and an election
 * timeout of ten intervals.
 */
export function formatTimeoutFlags({ etcdVersion }: RunFacts, minUs: Micros): string {
  const heartbeat = Math.ceil(Math.min(minUs, MAX_HEARTBEAT_US) / ms(50)) * 50
  const prefix = !hasV3Api(etcdVersion) ? 'peer-' : ''
  return `--${prefix}heartbeat-interval=${heartbeat} and --${prefix}election-timeout=${heartbeat * 10}`
}
