import { assertDefined } from '../../base/assert.ts'
import { createExtrapolator } from '../../base/extrapolate.ts'
import { foldValue } from '../../base/hash.ts'
import { throwIfInterrupted } from '../../base/interruption.ts'
import type { Micros } from '../../base/time.ts'
import type { DomainEvent } from '../../sim/host/event.ts'
import { type MachineClock, wallClockAt } from '../../sim/kernel/clock.ts'
import { type EventBatch, emitAll } from '../../sim/kernel/sink.ts'
import type { Core } from '../core.ts'
import { type EventTemplate, type EventTemplates, withTimestamp } from '../event-template.ts'
import type { TraceRecord } from '../trace-record.ts'
import type { SnapshotComparison } from './steady-state.ts'

/** Returns the skipped event with this index by executing its cycle. */
export type Replay = (index: number) => TraceRecord<DomainEvent>

interface RepeatOptions {
  /** The last `count` events are repeated `times` times. */
  readonly count: number
  readonly times: number
  /** The comparison of those events with the previous cycles. */
  readonly comparison: SnapshotComparison
  /** Present for a retry loop, some of whose events cannot be extrapolated. */
  readonly replay: Replay | undefined
}

/**
 * Records the events of the skipped cycles, extrapolating their changing fields, and appends those
 * of an idle cycle to `templates`.
 */
export function repeatEvents(core: Core, templates: EventTemplates, options: RepeatOptions): void {
  const { count, times } = options
  if (count === 0) return
  const before = templates.slice(templates.next - 2 * count, templates.next - count)
  const last = templates.slice(templates.next - count, templates.next)
  const events = new RepeatedEvents(core, before, last, options)
  const digests = last.map(({ event }) => foldValue(0, { kind: event.kind }))
  for (let time = 1; time <= times; time += 1) {
    throwIfInterrupted()
    for (let index = 0; index < count; index += 1) {
      const [previous, current, digest] = [before[index], last[index], digests[index]]
      if (previous === undefined || current === undefined || digest === undefined) break
      const at = current.at + (current.at - previous.at) * time
      const handled = current.handled + (current.handled - previous.handled) * time
      const draws = current.draws + (current.draws - previous.draws) * time
      core.fingerprint.fold(at, current.host ?? -1, handled, digest, draws)
    }
  }
  if (!events.isLoop)
    templates.repeat(
      last.map((_, index) => events.templateAt(events.length - count + index)),
      times,
    )
  emitAll(core.sink, events)
}

/** The events of the skipped cycles, computed on demand. */
class RepeatedEvents implements EventBatch<TraceRecord<DomainEvent>> {
  readonly length: number
  readonly kinds: ReadonlySet<string>
  readonly period: readonly string[]
  readonly isLoop: boolean
  private readonly replay: Replay | undefined
  /** For each linear event of the cycle, a function that returns its value after some cycles. */
  private readonly extrapolations: readonly (((times: number) => EventTemplate) | undefined)[]
  /** The `seq` of the last event before the repetition. */
  private readonly seq: number
  private readonly startUs: Micros
  /** Indexed by host number. */
  private readonly hosts: readonly { readonly name: string; readonly clock: MachineClock }[]

  constructor(
    core: Core,
    before: readonly EventTemplate[],
    last: readonly EventTemplate[],
    { times, comparison, replay }: RepeatOptions,
  ) {
    this.length = last.length * times
    this.period = last.map(({ event }) => event.kind)
    this.kinds = new Set(this.period)
    this.isLoop = replay !== undefined
    this.replay = replay
    this.extrapolations = last.map((template, index) =>
      comparison.isIrregular(template.event)
        ? undefined
        : createExtrapolator(before[index] ?? template, template),
    )
    this.seq = core.seq
    this.startUs = core.worldConfig.startUs
    this.hosts = core.machines.map(({ name, clock }) => ({ name, clock }))
  }

  templateAt(index: number): EventTemplate {
    const { extrapolations } = this
    const extrapolation = assertDefined(
      extrapolations[index % extrapolations.length],
      'the event changes linearly',
    )
    return extrapolation(Math.floor(index / extrapolations.length) + 1)
  }

  at(index: number): TraceRecord<DomainEvent> {
    throwIfInterrupted()
    if (this.replay && !this.extrapolations[index % this.period.length]) return this.replay(index)
    const template = this.templateAt(index)
    const { at, host } = template
    const hostInfo = host === null ? undefined : this.hosts[host]
    const wallClock = hostInfo === undefined ? 0 : wallClockAt(hostInfo.clock, at, this.startUs)
    return toRecord(template, this.seq + index + 1, hostInfo?.name ?? null, wallClock)
  }
}

/** Returns the trace record of a template, which may have been extrapolated. */
export function toRecord(
  { at, cause, event, date }: EventTemplate,
  seq: number,
  machine: string | null,
  wallClock: Micros,
): TraceRecord<DomainEvent> {
  // V8 may hold an extrapolated integer as a double, which `Math.trunc` undoes. One such cause would
  // change the shape of all records, and V8 would then migrate each later one at its first use.
  return {
    seq,
    t: at,
    machine,
    cause: Math.trunc(cause),
    event: withTimestamp(event, date, wallClock),
  }
}
