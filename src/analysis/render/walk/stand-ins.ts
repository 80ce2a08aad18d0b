import type { TraceRecord } from '../../../world/trace-record.ts'
import { requestIdOf } from '../../requests/outcome.ts'
import type { WalkRow } from './row.ts'

/**
 * The rows that exist only because a narration names their events. Such a row is left out if other rows
 * draw its event: the effects of an action, or the parts that a paragraph shows of the same instant.
 */
export class StandIns {
  private readonly all = new Set<WalkRow>()
  private readonly replaced = new Set<WalkRow>()
  /** The row of an action, by the ID of its request and by the sequence numbers of its effects so far. */
  private readonly byEffect = new Map<number | string, WalkRow>()

  add(record: TraceRecord, row: WalkRow): WalkRow {
    this.all.add(row)
    if (record.machine === null)
      this.byEffect.set(record.seq, row).set(requestIdOf(record) ?? record.seq, row)
    return row
  }

  /** Must see every event, in order, before `add` does. */
  observe(record: TraceRecord, hasRow: boolean): void {
    const row = this.byEffect.get(requestIdOf(record) ?? '') ?? this.byEffect.get(record.cause)
    if (row !== undefined && hasRow) this.replaced.add(row)
    else if (row !== undefined) this.byEffect.set(record.seq, row)
  }

  dropRedundant(rows: readonly WalkRow[]): readonly WalkRow[] {
    return rows.filter((row, index) => {
      if (!this.all.has(row)) return true
      if (row.kind !== 'marker') return !this.replaced.has(row)
      const start = rows.findLastIndex((one, at) => at < index && one.kind === 'step')
      const end = rows.findIndex((one, at) => at > index && one.kind === 'step')
      const [heading, ...paragraph] = rows.slice(start, end < 0 ? undefined : end)
      const drawsInstant = (other: WalkRow) =>
        other !== row &&
        (other.kind === 'arrow'
          ? other.t === row.t && [other.from, other.to].includes(row.actor)
          : other.kind === 'marker' && other.part && other.t === row.t && other.actor === row.actor)
      return !(heading?.kind === 'step' && heading.step.show && paragraph.some(drawsInstant))
    })
  }
}
