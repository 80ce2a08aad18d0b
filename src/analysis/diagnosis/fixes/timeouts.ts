import { type Micros, ms } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { RunFacts } from '../facts/facts.ts'
import type { EtcdFlags } from '../facts/flags.ts'

/**
 * Returns a heartbeat interval of at least `minUs`, capped at 5 s, and an election timeout of ten
 * intervals: as text and as flags.
 */
export function timeoutFlags(
  { etcdVersion }: RunFacts,
  minUs: Micros,
): readonly [string, EtcdFlags] {
  const heartbeat = Math.min(5_000, Math.ceil(minUs / ms(50)) * 50)
  const prefix = !hasV3Api(etcdVersion) ? 'peer-' : ''
  const flags = {
    [`${prefix}heartbeat-interval`]: `${heartbeat}`,
    [`${prefix}election-timeout`]: `${heartbeat * 10}`,
  }
  const formatted = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
  return [formatted.join(' and '), flags]
}
