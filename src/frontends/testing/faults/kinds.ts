import { ms, seconds } from '../../../base/time.ts'
import type { AppFaultAction, FaultAction, FaultTrigger } from './fault.ts'

/**
 * A kind of generated fault. `partition-peers` cuts a member off from the other members, but not
 * from its clients. `restart-etcd` kills the etcd process, which systemd restarts. `wipe` is a
 * crash that also erases the disk. `remove-member` removes the member permanently. `AppFaultAction`
 * documents the application faults.
 */
export type FaultKind =
  | 'delay'
  | 'packet-loss'
  | 'reset-connections'
  | 'lose-response'
  | 'half-open'
  | 'idle-drop'
  | 'partition-oneway'
  | 'partition-peers'
  | 'partition'
  | 'compact'
  | 'pause-app'
  | 'pause'
  | 'clock-skew'
  | 'kill-app'
  | 'restart-etcd'
  | 'crash'
  | 'wipe'
  | 'replace-member'
  | 'remove-member'

/** Describes how faults of one kind are created. */
export interface FaultKindSpec {
  /**
   * The hosts that the fault applies to: any host (`network`), any machine, or the machines that
   * run etcd or an application.
   */
  readonly on: 'network' | 'machine' | 'etcd' | 'app'
  /**
   * Relative frequency. Partitions and pauses find the most bugs, because the affected process does
   * not notice them.
   */
  readonly weight: number
  /** True if the fault takes effect once and has no duration. */
  readonly isInstant?: true
  /** True if the fault leaves every member reachable by its peers. */
  readonly keepsQuorum?: true
  /** True if the fault soon forces a client to reconnect. */
  readonly breaksConnections?: true
  /**
   * The step of a call at which `CheckOptions.everyStep` injects the fault. Absent if `everyStep`
   * skips this kind.
   */
  readonly step?: FaultTrigger['step']
  /** @param strength Severity in (0, 1]. Most kinds ignore it. */
  readonly createAction: (host: string, strength: number) => FaultAction
}

const onHost = (kind: Extract<AppFaultAction, { host: string }>['kind']) => ({
  createAction: (host: string) => ({ kind, host }),
})

const crash = (disk: 'kept' | 'wiped') => ({
  createAction: (machine: string) => ({ kind: 'crash', machine, disk }) as const,
})

const CONNECTIONS = { on: 'network', keepsQuorum: true } as const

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
  },
  'reset-connections': {
    ...CONNECTIONS,
    weight: 1,
    isInstant: true,
    step: 'response',
    ...onHost('reset-connections'),
  },
  'lose-response': {
    ...CONNECTIONS,
    weight: 2,
    breaksConnections: true,
    step: 'request',
    ...onHost('lose-response'),
  },
  'half-open': {
    ...CONNECTIONS,
    weight: 1,
    isInstant: true,
    step: 'response',
    ...onHost('half-open'),
  },
  'idle-drop': { ...CONNECTIONS, weight: 1, ...onHost('idle-drop') },
  'partition-oneway': {
    on: 'network',
    weight: 2,
    createAction: (from) => ({ kind: 'partition-oneway', from, to: '*' }),
  },
  'partition-peers': {
    on: 'etcd',
    weight: 2,
    createAction: (member) => ({ kind: 'partition', groups: [[member], ['peers']] }),
  },
  partition: {
    on: 'network',
    weight: 3,
    step: 'request',
    createAction: (host) => ({ kind: 'partition', groups: [[host], ['*']] }),
  },
  compact: {
    on: 'etcd',
    weight: 1,
    isInstant: true,
    keepsQuorum: true,
    createAction: () => ({ kind: 'compact' }),
  },
  'pause-app': {
    on: 'app',
    weight: 2,
    keepsQuorum: true,
    step: 'response',
    ...onHost('pause-app'),
  },
  pause: { on: 'machine', weight: 2, createAction: (machine) => ({ kind: 'pause', machine }) },
  'clock-skew': {
    on: 'machine',
    weight: 2,
    createAction: (machine, strength) => ({
      kind: 'clock-skew',
      machine,
      driftPpm: 0,
      byUs: seconds(Math.ceil(60 * strength)),
    }),
  },
  'kill-app': { on: 'app', weight: 1, keepsQuorum: true, step: 'request', ...onHost('kill-app') },
  'restart-etcd': {
    breaksConnections: true,
    on: 'etcd',
    weight: 2,
    isInstant: true,
    step: 'request',
    createAction: (machine) => ({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' }),
  },
  crash: { on: 'machine', weight: 2, ...crash('kept') },
  wipe: { on: 'etcd', weight: 2, ...crash('wiped') },
  'replace-member': { on: 'etcd', weight: 1, ...onHost('replace-member') },
  'remove-member': {
    on: 'etcd',
    weight: 2,
    isInstant: true,
    createAction: (member) => ({
      kind: 'member',
      id: '',
      from: 'operator',
      endpoint: '',
      timeoutUs: seconds(5),
      change: { kind: 'remove', member, hosts: [] },
    }),
  },
}

export const FAULT_KINDS = Object.keys(FAULT_KIND_SPECS) as readonly FaultKind[]

/** All kinds except those that etcd or its clients are not designed to survive. */
export const DEFAULT_FAULT_KINDS = FAULT_KINDS.filter(
  (kind) => kind !== 'clock-skew' && kind !== 'wipe' && kind !== 'remove-member',
)

/** Returns which side of the triggering call is the target of a fault of this kind. */
export const targetRoleOf = ({ on }: FaultKindSpec): 'caller' | 'callee' =>
  on === 'etcd' ? 'callee' : 'caller'
