import { type Micros, ms, seconds } from '../../../base/time.ts'
import { hasV3Api } from '../../../base/version.ts'
import type { EtcdStart, RunFacts } from '../facts/facts.ts'
import { type EtcdFlags, type Fix, startEtcdAgain, stopEtcd } from './fix.ts'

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

/**
 * Restarts the members with changed flags. Waits 8 s, because a leader transfers leadership before
 * it exits.
 */
export const restartWithTimeouts = (members: readonly EtcdStart[], flags: EtcdFlags): Fix => ({
  kind: 'now',
  // Elections take longer with the new timeouts, and some end in a split vote.
  timeoutUs: seconds(150),
  steps: [
    ...members.map((start) => ({ afterUs: 0, action: stopEtcd(start) })),
    ...members.map((start) => ({ afterUs: seconds(8), action: startEtcdAgain(start, flags) })),
  ],
})
