// The lanes of a test's applications: for each host, what it has held and what has kept it from working.
// They are read from the trace and from the applications' log, so a view-only trace has them too.

import { FaultTimeline } from '../../../analysis/render/fault-timeline.ts'
import {
  findPartitionBetween,
  listPartitions,
} from '../../../analysis/render/playback/partitions.ts'
import type { ApplicationLogRow } from '../../../analysis/render/walk/application-rows.ts'
import { OPERATOR } from '../../../analysis/render/walk/row.ts'
import { findCurrentAt } from '../../../base/sorted.ts'
import { NEVER, type SimTime } from '../../../base/time.ts'
import type { Fault } from '../../../world/actions/action.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { listHoldings } from './holdings.ts'

/** An interval of a lane. `until` is exclusive, and `NEVER` if the bar outlasts the run. */
export interface Bar<Label extends string = string> {
  readonly label: Label
  readonly from: SimTime
  readonly until: SimTime
}

/** `cut off`: partitions keep the host from exchanging messages with any member. */
export type Impairment = 'paused' | 'killed' | 'cut off' | 'exited'

export interface AppLane {
  readonly host: string
  /** Labelled with the keys that the host holds through its leases. */
  readonly held: readonly Bar[]
  readonly impairments: readonly Bar<Impairment>[]
}

/** Returns a lane for each host that has run an application, in the order of their starts. */
export function createAppLanes(
  events: readonly TraceRecord[],
  log: readonly ApplicationLogRow[],
): readonly AppLane[] {
  // Each call of the test's own clients starts a process on the operator's host.
  const processes = log.filter(({ state, host }) => state !== undefined && host !== OPERATOR)
  if (processes.length === 0) return []
  const holdings = listHoldings(events, log)
  const faults = new FaultTimeline(events)
  const faultTimes = faults.periods.flatMap(({ start, end }) => [start.t, end?.t ?? start.t])
  const members = new Set(
    events.flatMap(({ machine, event }) =>
      event.kind === 'etcd.started' && machine !== null && !isDiscoveryHost(machine) ? machine : [],
    ),
  )
  return [...new Set(processes.map(({ host }) => host))].map((host) => {
    const states = processes.flatMap((row) =>
      row.host === host ? { since: row.at, state: row.state } : [],
    )
    const findImpairment = (t: SimTime): Impairment | undefined => {
      const state = findCurrentAt(states, t)?.state
      if (state !== 'running') return state
      const active = faults.activeAt(t).map(({ fault }) => fault)
      if (active.some((fault) => pauses(fault, host))) return 'paused'
      return isCutOff(host, [...members], active) ? 'cut off' : undefined
    }
    const times = [...states.map(({ since }) => since), ...faultTimes].sort((a, b) => a - b)
    const held = holdings.filter((one) => one.host === host)
    return {
      host,
      held: toBars(held.map(({ t, keys }) => ({ t, label: keys || undefined }))),
      impairments: toBars(times.map((t) => ({ t, label: findImpairment(t) }))),
    }
  })
}

const pauses = (fault: Fault, host: string): boolean =>
  (fault.kind === 'pause' || fault.kind === 'pause-program') && fault.machine === host

function isCutOff(host: string, members: readonly string[], faults: readonly Fault[]): boolean {
  const partitions = listPartitions(faults)
  const others = members.filter((member) => member !== host)
  const isBlocked = (member: string) =>
    findPartitionBetween(partitions, host, member) ?? findPartitionBetween(partitions, member, host)
  return others.length > 0 && others.every(isBlocked)
}

/** Joins successive states into bars. Of several states at one time, the last counts. */
function toBars<Label extends string>(
  states: readonly { readonly t: SimTime; readonly label: Label | undefined }[],
): readonly Bar<Label>[] {
  const changes = states
    .filter(({ t }, position) => states[position + 1]?.t !== t)
    .filter(({ label }, position, all) => all[position - 1]?.label !== label)
  return changes.flatMap(({ t, label }, position) =>
    label === undefined ? [] : { label, from: t, until: changes[position + 1]?.t ?? NEVER },
  )
}
