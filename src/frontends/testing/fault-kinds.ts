import { formatDuration } from '../../base/text/duration.ts'
import { ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Fault } from './fault-plan.ts'

/** What can go wrong; `wipe` is a power cut that takes the disk, `member` strikes one off the list for good. */
export type FaultKind =
  | 'slow'
  | 'lose'
  | 'cut'
  | 'partition'
  | 'pause'
  | 'skew'
  | 'crash'
  | 'wipe'
  | 'member'

/** How faults of a kind are made, and what they are called. */
export interface Kind {
  readonly on: 'network' | 'machine'
  /** Shares in what is drawn. Who is alone or stood still, and does not know it, finds out most mistakes. */
  readonly shares: number
  /** @param strength Above 0, up to 1; most kinds know no degrees. */
  readonly strike: (host: string, strength: number) => Action
  /** Empty for faults of other kinds. */
  readonly say: (does: Action) => string
}

const crash = (disk: 'kept' | 'wiped'): Kind => ({
  on: 'machine',
  shares: 2,
  strike: (machine) => ({ kind: 'crash', machine, disk }),
  say: (does) => (does.kind === 'crash' ? `crash ${does.machine} ${does.disk}` : ''),
})

/** From mild to severe: this is the way back when a counterexample shrinks. */
export const KINDS: Readonly<Record<FaultKind, Kind>> = {
  slow: {
    on: 'network',
    shares: 1,
    strike: (from, strength) => ({
      ...{ kind: 'slow', from, to: '*' },
      byUs: ms(Math.ceil(2000 * strength)),
    }),
    say: (does) =>
      does.kind === 'slow' ? `slow ${does.from} by ${formatDuration(does.byUs)}` : '',
  },
  lose: {
    on: 'network',
    shares: 1,
    strike: (from, strength) => ({
      ...{ kind: 'lose', from, to: '*' },
      perMillion: Math.ceil(9 * strength) * 100_000,
    }),
    say: (does) =>
      does.kind === 'lose' ? `lose ${does.perMillion / 10_000} % from ${does.from}` : '',
  },
  cut: {
    on: 'network',
    shares: 2,
    strike: (from) => ({ kind: 'cut', from, to: '*' }),
    say: (does) => (does.kind === 'cut' ? `cut all from ${does.from}` : ''),
  },
  partition: {
    on: 'network',
    shares: 3,
    strike: (alone) => ({ kind: 'partition', groups: [[alone], ['*']] }),
    say: (does) => (does.kind === 'partition' ? `partition ${does.groups.join(' | ')}` : ''),
  },
  pause: {
    on: 'machine',
    shares: 3,
    strike: (machine) => ({ kind: 'pause', machine }),
    say: (does) => (does.kind === 'pause' ? `pause ${does.machine}` : ''),
  },
  skew: {
    on: 'machine',
    shares: 2,
    strike: (machine, strength) => ({
      ...{ kind: 'skew', machine, driftPpm: 0 },
      byUs: seconds(Math.ceil(60 * strength)),
    }),
    say: (does) => (does.kind === 'skew' ? `skew ${does.machine} by ${does.byUs / 1e6}s` : ''),
  },
  crash: crash('kept'),
  wipe: crash('wiped'),
  member: {
    on: 'machine',
    shares: 2,
    strike: (member) => ({
      ...{ kind: 'member', id: '', via: 'operator', endpoint: '', timeoutUs: seconds(5) },
      change: { kind: 'remove', member, hosts: [] },
    }),
    say: (does) => (does.kind === 'member' ? `remove member ${does.change.member}` : ''),
  },
}

/** A fault in a few words: `0s for 7s: pause m1`. */
export function sayFault({ at, lasts, does }: Fault): string {
  const words = Object.values(KINDS).map((kind: Kind) => kind.say(does))
  return `${at / 1e6}s for ${lasts / 1e6}s: ${words.find((text) => text !== '')}`
}
