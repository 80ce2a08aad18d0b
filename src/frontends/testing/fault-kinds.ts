import { formatDuration } from '../../base/text/duration.ts'
import { ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { Fault } from './fault-injector.ts'

/**
 * A kind of generated fault. `wipe` is a crash that also erases the disk. `remove-member` removes
 * the member from the cluster permanently.
 */
export type FaultKind =
  | 'delay'
  | 'packet-loss'
  | 'partition-oneway'
  | 'partition'
  | 'pause'
  | 'clock-skew'
  | 'crash'
  | 'wipe'
  | 'remove-member'

/** Describes how faults of one kind are created and formatted. */
export interface FaultKindSpec {
  readonly on: 'network' | 'machine'
  /**
   * Relative frequency. Partitions and pauses find the most bugs, because the affected process does
   * not notice them.
   */
  readonly weight: number
  /** @param strength Severity in (0, 1]. Most kinds ignore it. */
  readonly createAction: (host: string, strength: number) => Action
  /** Returns an empty string for an action of another kind. */
  readonly format: (action: Action) => string
}

const crash = (disk: 'kept' | 'wiped'): FaultKindSpec => ({
  on: 'machine',
  weight: 2,
  createAction: (machine) => ({ kind: 'crash', machine, disk }),
  format: (action) => (action.kind === 'crash' ? `crash ${action.machine} ${action.disk}` : ''),
})

/** Ordered from mild to severe. Shrinking moves a fault towards the first entry. */
export const FAULT_KIND_SPECS: Readonly<Record<FaultKind, FaultKindSpec>> = {
  delay: {
    on: 'network',
    weight: 1,
    createAction: (from, strength) => ({
      kind: 'delay',
      from,
      to: '*',
      byUs: ms(Math.ceil(2000 * strength)),
    }),
    format: (action) =>
      action.kind === 'delay' ? `delay ${action.from} by ${formatDuration(action.byUs)}` : '',
  },
  'packet-loss': {
    on: 'network',
    weight: 1,
    createAction: (from, strength) => ({
      kind: 'packet-loss',
      from,
      to: '*',
      perMillion: Math.ceil(9 * strength) * 100_000,
    }),
    format: (action) =>
      action.kind === 'packet-loss'
        ? `packet-loss ${action.perMillion / 10_000}% from ${action.from}`
        : '',
  },
  'partition-oneway': {
    on: 'network',
    weight: 2,
    createAction: (from) => ({ kind: 'partition-oneway', from, to: '*' }),
    format: (action) =>
      action.kind === 'partition-oneway' ? `partition-oneway from ${action.from}` : '',
  },
  partition: {
    on: 'network',
    weight: 3,
    createAction: (host) => ({ kind: 'partition', groups: [[host], ['*']] }),
    format: (action) =>
      action.kind === 'partition' ? `partition ${action.groups.join(' | ')}` : '',
  },
  pause: {
    on: 'machine',
    weight: 3,
    createAction: (machine) => ({ kind: 'pause', machine }),
    format: (action) => (action.kind === 'pause' ? `pause ${action.machine}` : ''),
  },
  'clock-skew': {
    on: 'machine',
    weight: 2,
    createAction: (machine, strength) => ({
      kind: 'clock-skew',
      machine,
      driftPpm: 0,
      byUs: seconds(Math.ceil(60 * strength)),
    }),
    format: (action) =>
      action.kind === 'clock-skew' ? `clock-skew ${action.machine} by ${action.byUs / 1e6}s` : '',
  },
  crash: crash('kept'),
  wipe: crash('wiped'),
  'remove-member': {
    on: 'machine',
    weight: 2,
    createAction: (member) => ({
      kind: 'member',
      id: '',
      from: 'operator',
      endpoint: '',
      timeoutUs: seconds(5),
      change: { kind: 'remove', member, hosts: [] },
    }),
    format: (action) => (action.kind === 'member' ? `remove-member ${action.change.member}` : ''),
  },
}

/** Formats a fault for a counterexample: `0s for 7s: pause m1`. */
export function formatTimedFault({ at, duration, action }: Fault): string {
  const descriptions = Object.values(FAULT_KIND_SPECS).map((kind: FaultKindSpec) =>
    kind.format(action),
  )
  return `${at / 1e6}s for ${duration / 1e6}s: ${descriptions.find((text) => text !== '')}`
}
