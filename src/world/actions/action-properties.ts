// The properties of each kind of action. Code that treats a group of actions alike tests a property
// from this table instead of listing kinds, so that a new action has to be classified only once.

import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import { isDiscoveryHost } from '../host-roles.ts'
import type { Action, Fault } from './action.ts'

export type ActionProperty =
  /** Stays active until its duration elapses or it is healed. */
  | 'fault'
  /** Takes effect once and has nothing to heal. */
  | 'instant'
  /** A partition or another fault of network links. */
  | 'link'
  /** A fault that keeps a machine from running. A `boot` or `resume` ends it. */
  | 'outage'
  /** Ends all processes of a machine. */
  | 'shutdown'
  /** Changes the files on a disk, so that a member may not find what it wrote there. */
  | 'edits-disk'
  /** Can harm the cluster. Use `isDisruptive`, which also considers the action's settings. */
  | 'disruptive'
  /** Starts a machine or a program, or ends a fault. */
  | 'recovery'
  /** Sends one request, and therefore has a named response. */
  | 'request'
  /** Ordinary client traffic, as opposed to a fault or a change of the cluster. */
  | 'traffic'
  /** Changes etcd's files or code, and so has an effect once an etcd process starts. */
  | 'awaits-etcd'
  /**
   * What the action does is decided during the run: it causes further actions, or selects the
   * machines that they target.
   */
  | 'reactive'
  /** Acts on a host's power, processes, disk or clock, which the discovery service's hosts have too. */
  | 'any-host'

type Timing<K> = K extends Fault['kind'] ? 'fault' : 'instant'

const PROPERTIES = {
  partition: ['fault', 'link', 'disruptive'],
  'partition-oneway': ['fault', 'link', 'disruptive'],
  delay: ['fault', 'link', 'disruptive'],
  'packet-loss': ['fault', 'link', 'disruptive'],
  hold: ['fault', 'link', 'disruptive'],
  duplicate: ['fault', 'link', 'disruptive'],
  reorder: ['fault', 'link', 'disruptive'],
  firewall: ['fault', 'disruptive'],
  dns: ['fault', 'disruptive'],
  host: ['fault', 'disruptive'],
  discovery: ['fault', 'disruptive'],
  'tamper-response': ['fault', 'disruptive'],
  'reset-connections': ['instant', 'disruptive'],
  'half-open': ['instant', 'disruptive'],
  'idle-drop': ['fault', 'disruptive'],
  'drop-message': ['instant', 'disruptive'],
  heal: ['instant', 'recovery'],

  stop: ['fault', 'outage', 'shutdown', 'disruptive', 'any-host'],
  crash: ['fault', 'outage', 'shutdown', 'disruptive', 'any-host'],
  pause: ['fault', 'outage', 'disruptive', 'any-host'],
  'pause-program': ['fault'],
  'clock-skew': ['fault', 'disruptive', 'any-host'],
  boot: ['instant', 'recovery', 'any-host'],
  reboot: ['instant', 'shutdown', 'disruptive', 'any-host'],
  resume: ['instant', 'recovery', 'any-host'],

  start: ['instant', 'recovery'],
  respawn: ['instant', 'recovery'],
  upgrade: ['instant', 'awaits-etcd', 'disruptive'],
  kill: ['instant', 'disruptive', 'any-host'],
  expire: ['instant', 'disruptive'],

  'slow-disk': ['fault', 'disruptive', 'any-host'],
  'full-disk': ['fault', 'disruptive', 'any-host'],
  wipe: ['instant', 'awaits-etcd', 'disruptive', 'any-host'],
  'backup-disk': ['instant', 'any-host'],
  'restore-disk': ['instant', 'edits-disk', 'awaits-etcd', 'disruptive', 'any-host'],
  'corrupt-disk': ['instant', 'edits-disk', 'awaits-etcd', 'disruptive', 'any-host'],
  'move-dir': ['instant', 'edits-disk', 'awaits-etcd', 'any-host'],
  'copy-dir': ['instant', 'edits-disk', 'awaits-etcd', 'any-host'],

  request: ['instant', 'request', 'traffic'],
  etcdctl: ['instant', 'request', 'traffic'],
  'raw-request': ['instant', 'request', 'traffic'],
  send: ['instant', 'traffic'],
  disconnect: ['instant', 'traffic'],
  'app-call': ['instant', 'traffic'],
  workload: ['instant', 'traffic', 'reactive'],

  join: ['instant', 'recovery'],
  promote: ['instant'],
  'remove-member': ['instant'],
  'replace-member': ['fault', 'disruptive'],

  select: ['instant', 'reactive'],
  trigger: ['instant', 'reactive'],
  bug: ['instant', 'awaits-etcd'],
} as const satisfies {
  readonly [K in Action['kind']]: readonly [
    Timing<K>,
    ...Exclude<ActionProperty, 'fault' | 'instant'>[],
  ]
}

export const ACTION_KINDS: readonly string[] = Object.keys(PROPERTIES)

/** The faults that only slow or lose packets, or slow a disk. Each is both an action and a key of a step. */
export const SLOWING = [
  'delay',
  'reorder',
  'duplicate',
  'packet-loss',
  'slow-disk',
] as const satisfies readonly Fault['kind'][]

/** The table's own keys, so that a missing row is a type error only at the table. */
type ListedKind = keyof typeof PROPERTIES

type KindWith<P extends ActionProperty> = {
  [K in ListedKind]: P extends (typeof PROPERTIES)[K][number] ? K : never
}[ListedKind]

/** The actions that have a property. */
type ActionWith<P extends ActionProperty> = Extract<Action, { readonly kind: KindWith<P> }>

export type RequestAction = ActionWith<'request'>

export function hasProperty<P extends ActionProperty>(
  action: Action,
  property: P,
): action is ActionWith<P> {
  const properties: readonly ActionProperty[] = PROPERTIES[action.kind as ListedKind]
  return properties.includes(property)
}

export const isFault = (action: Action): action is Fault => hasProperty(action, 'fault')

export const isRequestAction = (action: Action): action is RequestAction =>
  hasProperty(action, 'request')

/** Returns true for a fault that keeps a machine powered off. */
export const isPowerCut = (action: Action) => action.kind === 'stop' || action.kind === 'crash'

/** Returns true for the workload of an `audit` step, which has no clients. */
export const isAudit = ({ clients }: { readonly clients: number }): boolean => clients === 0

/** Returns true if the action can fail or have no effect, so that `allow-failure` applies to it. */
export const canFail = (action: Action): boolean =>
  action.kind !== 'trigger' && action.kind !== 'app-call'

/**
 * Returns true if the action harms the cluster. A fault action that restores a service is not
 * disruptive.
 */
export function isDisruptive(action: Action): boolean {
  if (action.kind === 'host' || action.kind === 'discovery') return action.state !== 'up'
  if (action.kind === 'firewall') return action.action !== 'accept'
  return hasProperty(action, 'disruptive')
}

/** Returns true if the action is disruptive, or harms only a disk's files or a test's application. */
export const isHarmful = (action: Action): boolean =>
  isDisruptive(action) || hasProperty(action, 'edits-disk') || action.kind === 'pause-program'

/**
 * Classifies a request by how it normally ends. A `finite` request ends by itself. A `holding`
 * command prints once it has its lock, leadership or lease, and then keeps running. A `listening`
 * command, such as `watch`, keeps running and may never print anything.
 */
export function getLifetime(action: RequestAction): 'finite' | 'holding' | 'listening' {
  if (action.kind !== 'etcdctl' || action.keyRequest !== undefined) return 'finite'
  const { name, flags, positionals } = readCommand(action)
  if (name === 'watch' || flags.get('listen') === 'true') return 'listening'
  const isHolding =
    name === 'elect' ||
    (name === 'lock' && positionals.length === 1) ||
    (name === 'lease keep-alive' && flags.get('once') !== 'true')
  return isHolding ? 'holding' : 'finite'
}

/** Returns what the variable `$name` of a step stands for, or undefined if the step creates no ID. */
export function findCreatedId(action: Action): 'lease' | 'member' | undefined {
  if (action.kind !== 'etcdctl') return undefined
  const { name } = readCommand(action)
  if (name === 'member add') return 'member'
  const grantsLease = name === 'lease grant' || name === 'lock' || name === 'elect'
  return grantsLease || action.keyRequest?.ttl !== undefined ? 'lease' : undefined
}

/** Returns true for the action of a `stop-faults` step. */
export const isFinalHeal = (action: Action): boolean =>
  action.kind === 'heal' && action.isFinal === true

/** Returns true for the actions that can end a machine's etcd. */
export const endsEtcd = (action: Action): boolean =>
  hasProperty(action, 'shutdown') || action.kind === 'kill' || action.kind === 'upgrade'

/** Returns true for the changes of a disk after which a member may have forgotten votes or entries. */
export const changesLog = (action: Action): boolean =>
  action.kind === 'wipe' ? (action.file ?? 'wal') === 'wal' : changesDisk(action)

/** Returns true for the actions that erase a machine's whole disk. */
export const erasesDisk = (action: Action): boolean =>
  action.kind === 'wipe'
    ? action.file === undefined
    : action.kind === 'crash' && action.disk === 'wiped'

/** Returns true for the actions that erase or edit a machine's disk. */
export const changesDisk = (action: Action): boolean =>
  action.kind === 'wipe' || hasProperty(action, 'edits-disk') || erasesDisk(action)

/** Returns true for the actions that erase or edit a disk of the discovery service. */
export const changesServiceDisk = (action: Action): boolean =>
  'machine' in action && isDiscoveryHost(action.machine) && changesDisk(action)

/** The prefix of the ID of each request that the operator sends to change the members. */
export const OPERATOR_REQUEST_PREFIX = 'operator:'

/** Returns whether an action in a trace is one of the operator's attempts at a change. */
export const isByOperator = (action: Action): boolean =>
  isRequestAction(action) && action.id.startsWith(OPERATOR_REQUEST_PREFIX)
