import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { RunFacts, Start } from '../facts/facts.ts'
import { type Fix, type Flags, startAgain, stopEtcd } from './fix.ts'

/** Heartbeats as slow as they have to be, and elections after ten of them. */
export function timeoutFlags({ edition }: RunFacts, leastUs: Micros): readonly [string, Flags] {
  const heartbeat = Math.min(5_000, Math.ceil(leastUs / ms(50)) * 50)
  const prefix = edition === '0.4' ? 'peer-' : ''
  const flags = {
    [`${prefix}heartbeat-interval`]: `${heartbeat}`,
    [`${prefix}election-timeout`]: `${heartbeat * 10}`,
  }
  const written = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
  return [written.join(' and '), flags]
}

/** Starts all members again with other flags: a leader takes its time to hand over before it ends. */
export const restartWithTimeouts = (members: readonly Start[], flags: Flags): Fix => ({
  kind: 'now',
  // Elections take as many times longer, and some of them end without a leader.
  timeoutUs: seconds(150),
  moves: [
    ...members.map((start) => ({ afterUs: 0, does: stopEtcd(start) })),
    ...members.map((start) => ({ afterUs: seconds(8), does: startAgain(start, flags) })),
  ],
})
