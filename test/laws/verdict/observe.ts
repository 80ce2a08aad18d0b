// Records the state of a run after each of its events, for evaluate.ts.

import { type Scenario, Simulation } from '../../../src/index.ts'
import { findLeader } from '../../../src/sim/host/cluster-status.ts'
import { END_US, type Fields } from './generate.ts'

export interface Moment {
  readonly t: number
  /** The `seq` of the last recorded event. */
  readonly seq: number
  readonly isHealthy: boolean
  /** A machine, or `none`. */
  readonly leader: string
  /** The leader's member list. */
  readonly members: string | undefined
  /** By machine and key. A machine is missing while it has no store. */
  readonly stores: Readonly<Record<string, Readonly<Record<string, string | null>>>>
  /** True if the leader has applied as many entries as any log has ever had. */
  readonly isLeaderCurrent: boolean
  /** True while a change of members or a start of etcd is under way. */
  readonly isChanging: boolean
}

type Event = Fields & { readonly t: number; readonly seq: number; readonly kind: string }

export interface Observed {
  readonly moments: readonly Moment[]
  /** Without those that a member reports again after a restart. */
  eventsOf(kind: string): readonly Event[]
  readonly faultTimes: readonly number[]
  /** The first fault or change of members after the first election. */
  readonly disturbedAt: number
  readonly bootEnd: number
}

const FAULTS = [
  'crash',
  'reboot',
  'stop',
  'kill',
  'pause',
  'partition',
  'slow-disk',
  'replace-member',
]
const STORELESS = ['discovering', 'joining', 'initialized', 'proxy', 'standby', 'stopped']

export function observe(scenario: Scenario): Observed {
  const run = Simulation.start({ ...scenario, expect: [] })
  const moments: Moment[] = []
  let [longestLog, previous] = [0, '']
  const sample = (): boolean => {
    const all = run.members()
    const active = all.filter(({ machine }) => !run.machine(machine)?.paused)
    const leader = active.find((one) => one === findLeader(all))
    longestLog = Math.max(longestLog, ...all.map(({ view }) => view.lastIndex))
    const stores = active.flatMap(({ machine, view }) => {
      const read = (key: string) => view.getV3?.(key) ?? view.getV2(key) ?? null
      return STORELESS.includes(view.role)
        ? []
        : [[machine, { '/a': read('/a'), '/b': read('/b') }]]
    })
    const state = {
      seq: run.trace.length,
      isHealthy: run.healthProblems()?.length === 0,
      leader: leader?.machine ?? 'none',
      members: leader?.view.members
        .map(({ peerUrl }) => `m${new URL(peerUrl).hostname.split('.')[3]}`)
        .sort()
        .join(),
      stores: Object.fromEntries(stores),
      isLeaderCurrent: leader !== undefined && leader.view.appliedIndex >= longestLog,
      isChanging:
        run.world.replacements.length + run.world.pendingChanges.length > 0 ||
        run.world.findUndecidedEtcd() !== undefined,
    }
    const text = JSON.stringify(state)
    if (text !== previous) moments.push({ t: moments.length === 0 ? -1 : run.now, ...state })
    previous = text
    return false
  }
  sample()
  run.runUntil(sample, { by: END_US })

  const all = [...run.trace].map(({ event, ...record }): Event => ({ ...record, ...event }))
  const events = withoutReplays(all).filter(
    ({ machine, kind }) => !String(machine).startsWith('discovery') || kind.startsWith('store.'),
  )
  const byKind = new Map<string, readonly Event[]>()
  const eventsOf = (kind: string) => {
    if (!byKind.has(kind))
      byKind.set(
        kind,
        events.filter((one) => one.kind === kind),
      )
    return byKind.get(kind) ?? []
  }
  // The only `boot` is that of a machine which boots by itself.
  const actions = eventsOf('action.applied')
    .map(({ t, seq, action }) => ({ ...Object(action), t, seq }))
    .filter(({ kind }) => kind !== 'boot')
  const changesMembers = ({ kind, id }: Fields) =>
    kind === 'join' || kind === 'remove-member' || String(id).startsWith('operator:')
  const electedSeq = eventsOf('raft.became-leader')[0]?.seq ?? Infinity
  const healthySeq = moments.find(({ isHealthy }) => isHealthy)?.seq ?? Infinity
  const disturbedAt =
    actions.find(
      (one) => one.seq > electedSeq && (FAULTS.includes(one.kind) || changesMembers(one)),
    )?.t ?? Infinity
  return {
    moments,
    eventsOf,
    faultTimes: actions.flatMap(({ kind, t }) => (FAULTS.includes(kind) ? t : [])),
    disturbedAt,
    bootEnd: Math.min(disturbedAt, actions.find(({ seq }) => seq > healthySeq)?.t ?? Infinity),
  }
}

/**
 * etcdsim recognizes a replay by its index. This goes by content instead: a process's nth report of a change
 * is a replay if an earlier process of the same member on the same disk has made n such reports.
 */
function withoutReplays(events: readonly Event[]): readonly Event[] {
  const disks = new Map<unknown, { readonly most: Map<string, number>; own: Map<string, number> }>()
  return events.filter(
    ({ machine, kind, disk: fate, memberId, key, revision, storeIndex, lease, peerId }) => {
      if (fate === 'wiped' || kind === 'standby.started') disks.delete(machine)
      const disk = disks.get(machine) ?? { most: new Map(), own: new Map() }
      disks.set(machine, disk)
      if (kind === 'etcd.started') disk.own = new Map()
      if (!/^(kv\.|store\.|member\.|lease\.(granted|revoked))/.test(kind)) return true
      const change = [memberId, kind, key, revision, storeIndex, lease, peerId].join()
      const nth = (disk.own.get(change) ?? 0) + 1
      disk.own.set(change, nth)
      const isNew = nth > (disk.most.get(change) ?? 0)
      if (isNew) disk.most.set(change, nth)
      return isNew
    },
  )
}
