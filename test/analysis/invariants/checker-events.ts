import type { Heard } from '../../../src/analysis/invariants/invariant.ts'
import type { EtcdRoutine } from '../../../src/etcd/shared/event.ts'
import type { TraceEvent } from '../../../src/world/trace/event.ts'

/** What checks hear of a run: time, machine and event each, numbered in order. */
export function heardOf(
  ...told: readonly (readonly [number, string | null, TraceEvent | EtcdRoutine])[]
): readonly Heard[] {
  return told.map(([t, machine, event], place) => {
    return { seq: place + 1, t, machine, cause: place, event } as Heard
  })
}
