import { type Micros, ms } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import type { EtcdFlags } from '../facts/flags.ts'

/** A tenth of the longest election timeout that etcd accepts. */
export const MAX_HEARTBEAT_US = ms(5000)

/**
 * Returns a heartbeat interval of at least `minUs`, capped at 5 s, and an election timeout of ten
 * intervals: as text and as flags.
 */
export function timeoutFlags(
  { etcdVersion }: RunFacts,
  minUs: Micros,
): readonly [string, EtcdFlags] {
  const heartbeat = Math.ceil(Math.min(minUs, MAX_HEARTBEAT_US) / ms(50)) * 50
  const prefix = !hasV3Api(etcdVersion) ? 'peer-' : ''
  const flags = {
    [`${prefix}heartbeat-interval`]: `${heartbeat}`,
    [`${prefix}election-timeout`]: `${heartbeat * 10}`,
  }
  const formatted = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
  return [formatted.join(' and '), flags]
}
