// The individual faults of fuzz runs. Each fault heals after its duration, and a fault that stops
// etcd also restarts it.

import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/actions/action.ts'
import type { ScheduledStep } from '../../world/config.ts'
import type { Cluster } from './cluster.ts'

/** The inputs of a fault generator. */
export interface FaultContext {
  readonly random: Random
  readonly cluster: Pick<Cluster, 'members' | 'spares' | 'electionUs' | 'isBare' | 'hasShortLogs'>
  /** The target: a machine name, or an alias that is bound at run time. */
  readonly machine: string
  readonly durationUs: Micros
}

export interface FaultKind {
  /**
   * The effect on the target: it stays available (`degrades`), becomes unreachable (`disconnects`),
   * or etcd exits and has to be restarted (`stops`).
   */
  readonly effect: 'degrades' | 'disconnects' | 'stops'
  /** Returns the steps, with times relative to the start of the fault. */
  readonly generate: (context: FaultContext) => readonly ScheduledStep[]
}

/** Time until systemd has restarted a unit or booted a machine, and the member has caught up. */
export const SYSTEMD_RESTART_US = seconds(13)

/**
 * Returns a partition that cuts the target off from the other members. Clients can still reach the
 * target, and sometimes so can the spare machines, which may have joined as learners.
 */
export function isolate(
  { random, cluster, machine, durationUs }: FaultContext,
  id?: string,
): Action {
  const others = [...cluster.members, ...(random.chance(60) ? cluster.spares : [])]
  const groups = [[machine], others.filter((name) => name !== machine)]
  // A partition needs two sides, so a single member is cut off from the operator's host instead.
  if (others.length === 1) groups[1] = ['operator']
  return { kind: 'partition', groups, ...(id === undefined ? {} : { id }), durationUs }
}

/** Applies an action that stops etcd, and starts etcd again after the duration. */
function withRestart(
  { cluster, machine, durationUs }: FaultContext,
  action: Action,
): readonly ScheduledStep[] {
  const respawn = { at: durationUs + ms(1), action: { kind: 'respawn', machine } } as const
  return cluster.isBare ? [{ at: 0, action }, respawn] : [{ at: 0, action }]
}

export function losePower(context: FaultContext): readonly ScheduledStep[] {
  const { random, machine, durationUs } = context
  const disk = random.pick(['kept', 'unsynced-lost', 'unsynced-lost', 'torn'] as const)
  return withRestart(context, { kind: 'crash', machine, disk, durationUs })
}

const signal = (machine: string, name: 'SIGKILL' | 'SIGTERM'): Action => ({
  kind: 'kill',
  machine,
  program: 'etcd',
  signal: name,
})

/**
 * Applies an action that may or may not make etcd exit. After the duration, kills etcd and restarts
 * it, so that the result is the same in both cases.
 */
const withKillAndRestart = (context: FaultContext, action: Action): readonly ScheduledStep[] => [
  ...withRestart(context, action),
  ...(context.cluster.isBare
    ? [{ at: context.durationUs, action: signal(context.machine, 'SIGKILL') }]
    : []),
]

const single = (
  effect: FaultKind['effect'],
  create: (context: FaultContext) => Action,
): FaultKind => ({
  effect,
  generate: (context) => [{ at: 0, action: create(context) }],
})

/** Picks a link to or from the target. The other end may be `*`. */
function drawLink<T extends object>(
  { random, cluster, machine, durationUs }: FaultContext,
  fields: T,
) {
  const other = random.pick(['*', ...cluster.members.filter((name) => name !== machine)])
  const ends = random.chance(50) ? { from: machine, to: other } : { from: other, to: machine }
  return { ...ends, ...fields, durationUs }
}

const drawRate = ({ random }: FaultContext): number => random.between(1, 40) * 10_000

/** Draws a delay between a twentieth of the election timeout and three election timeouts. */
const drawDelay = ({ random, cluster }: FaultContext): Micros =>
  random.duration(cluster.electionUs / 20, 3 * cluster.electionUs)

/**
 * Returns a partition that splits the members into two sides. With `isBridge`, one member is on
 * neither side and can reach both.
 */
function split(context: FaultContext, isBridge: boolean): Action {
  const { random, cluster, durationUs } = context
  const names = random
    .shuffle([...cluster.members, ...cluster.spares.slice(0, random.between(0, 2))])
    .slice(isBridge ? 1 : 0)
  const half = Math.floor(names.length / 2)
  return half === 0
    ? isolate(context)
    : { kind: 'partition', groups: [names.slice(0, half), names.slice(half)], durationUs }
}

/**
 * The generators of single faults. Users see only the steps that they generate, not the keys of
 * this table.
 */
export const FAULT_KINDS = {
  isolate: single('disconnects', (context) => isolate(context)),
  partition: single('disconnects', (context) => split(context, false)),
  bridge: single('disconnects', (context) => split(context, true)),
  'partition-oneway': single('disconnects', (context) => ({
    kind: 'partition-oneway',
    ...drawLink(context, {}),
  })),
  host: single('disconnects', ({ random, machine: host, durationUs }) => {
    return {
      kind: 'host',
      host,
      state: random.pick(['silent', 'refusing', 'hanging'] as const),
      durationUs,
    }
  }),
  hold: single('disconnects', (context) => ({
    kind: 'hold',
    ...drawLink(context, { replayUs: context.random.duration(ms(2), context.cluster.electionUs) }),
  })),
  pause: single('disconnects', ({ machine, durationUs }) => ({
    kind: 'pause',
    machine,
    durationUs,
  })),
  crash: { effect: 'stops', generate: losePower },
  stop: {
    effect: 'stops',
    generate: (context) =>
      withRestart(context, {
        kind: 'stop',
        machine: context.machine,
        durationUs: context.durationUs,
      }),
  },
  kill: {
    effect: 'stops',
    generate: (context) => withRestart(context, signal(context.machine, 'SIGKILL')),
  },
  terminate: {
    effect: 'stops',
    generate: (context) => withKillAndRestart(context, signal(context.machine, 'SIGTERM')),
  },
  'full-disk': {
    effect: 'stops',
    generate: (context) =>
      withKillAndRestart(context, {
        kind: 'full-disk',
        machine: context.machine,
        durationUs: context.durationUs,
      }),
  },
  'slow-disk': single('degrades', (context) => {
    return {
      kind: 'slow-disk',
      machine: context.machine,
      byUs: drawDelay(context),
      durationUs: context.durationUs,
    }
  }),
  'packet-loss': single('degrades', (context) => ({
    kind: 'packet-loss',
    ...drawLink(context, { perMillion: drawRate(context) }),
  })),
  duplicate: single('degrades', (context) => ({
    kind: 'duplicate',
    ...drawLink(context, { perMillion: drawRate(context) }),
  })),
  reorder: single('degrades', (context) => {
    return {
      kind: 'reorder',
      ...drawLink(context, { perMillion: drawRate(context), byUs: drawDelay(context) }),
    }
  }),
  delay: single('degrades', (context) => ({
    kind: 'delay',
    ...drawLink(context, { byUs: drawDelay(context) }),
  })),
  firewall: single('degrades', (context) => ({
    kind: 'firewall',
    ...drawLink(context, { port: null, action: 'drop' } as const),
  })),
  'clock-step': single('degrades', ({ random, machine, durationUs }) => {
    return {
      kind: 'clock-skew',
      machine,
      byUs: ms(random.between(-8000, 8000) || 1),
      driftPpm: 0,
      durationUs,
    }
  }),
  'clock-drift': single('degrades', ({ random, machine, durationUs }) => {
    return {
      kind: 'clock-skew',
      machine,
      byUs: 0,
      driftPpm: random.between(-50_000, 50_000) || 1,
      durationUs,
    }
  }),
} as const satisfies Record<string, FaultKind>

export const delayBy = (byUs: Micros, steps: readonly ScheduledStep[]): readonly ScheduledStep[] =>
  steps.map(({ at, action }) => ({ at: at + byUs, action }))

/**
 * Wraps steps in triggers, so that their times are relative to an event instead of to the start of
 * the fault.
 */
export const onEvent = (
  {
    when,
    nth,
    withinUs,
  }: Required<Pick<Extract<Action, { kind: 'trigger' }>, 'when' | 'nth' | 'withinUs'>>,
  steps: readonly ScheduledStep[],
): readonly ScheduledStep[] =>
  steps.map(({ at, action }) => ({
    at: 0,
    action: { kind: 'trigger', when, nth, afterUs: at, withinUs, action },
  }))

/** Returns the latest time at which one of the steps can still have an effect. */
export const endOf = (steps: readonly ScheduledStep[]): Micros =>
  Math.max(0, ...steps.map(({ at, action }) => at + actionDuration(action)))

function actionDuration(action: Action): Micros {
  if (action.kind === 'trigger')
    return (action.withinUs ?? 0) + action.afterUs + actionDuration(action.action)
  return 'durationUs' in action ? (action.durationUs ?? 0) : 0
}
