// Which faults are active at each event of a trace. The world records the start and the end of every
// fault (world/actions/active-faults.ts), so no renderer needs to know what ends one.

import { isSameJson } from '../../base/json.ts'
import { partitionPoint } from '../../base/sorted.ts'
import type { SimTime } from '../../base/time.ts'
import type { Fault } from '../../world/actions/action.ts'
import { isFault } from '../../world/actions/action-properties.ts'
import type { TraceRecord } from '../../world/trace-record.ts'

/** The time during which a fault was active. */
export interface FaultPeriod {
  readonly fault: Fault
  readonly start: Pick<TraceRecord, 'seq' | 't'>
  /** If a step has ended the fault, this is the event of that step. Absent if the fault outlasts the trace. */
  end?: Pick<TraceRecord, 'seq' | 't'>
}

/** The faults after an event that has started or ended some. */
interface Change {
  readonly seq: number
  readonly t: SimTime
  readonly active: readonly FaultPeriod[]
  readonly ended: readonly FaultPeriod[]
}

export class FaultTimeline {
  /** In the order in which the faults started. */
  readonly periods: FaultPeriod[] = []
  private readonly changes: Change[] = []

  constructor(events: Iterable<TraceRecord>) {
    for (const { seq, t, event } of events) {
      if (event.kind === 'action.applied' && isFault(event.action)) this.start(event.action, seq, t)
      if (event.kind === 'fault.healed') this.end(event.action, seq, t)
      if (event.kind === 'fault.ended') this.end(event.action, event.endedBy ?? seq, t)
    }
  }

  /** Returns the faults that are active after an event, oldest first. The array is the same until they change. */
  activeAfter(seq: number): readonly FaultPeriod[] {
    return this.findLast((change) => change.seq <= seq)?.active ?? NONE
  }

  /** Returns the faults that are active after all events up to and including a time. */
  activeAt(t: SimTime): readonly FaultPeriod[] {
    return this.findLast((change) => change.t <= t)?.active ?? NONE
  }

  /** Returns the faults that end at an event. */
  endedBy(seq: number): readonly Fault[] {
    const change = this.findLast((one) => one.seq <= seq)
    return change?.seq === seq ? change.ended.map(({ fault }) => fault) : []
  }

  private findLast(isBefore: (change: Change) => boolean): Change | undefined {
    return this.changes[partitionPoint(this.changes, isBefore) - 1]
  }

  private start(fault: Fault, seq: number, t: SimTime): void {
    const period = { fault, start: { seq, t } }
    this.periods.push(period)
    const active = [...(this.changes.at(-1)?.active ?? NONE), period]
    this.changes.push({ seq, t, active, ended: NONE })
  }

  private end(fault: Fault, seq: number, t: SimTime): void {
    const last = this.changes.at(-1)
    // Equal faults end in the order in which they started. An excerpt of a trace may lack the start.
    const period = last?.active.find((one) => isSameJson(one.fault, fault))
    if (last === undefined || period === undefined) return
    period.end = { seq, t }
    const active = last.active.filter((one) => one !== period)
    this.changes.push({
      seq,
      t,
      active,
      ended: [...(last.seq === seq ? last.ended : NONE), period],
    })
  }
}

const NONE: readonly FaultPeriod[] = []
