import type { CheckerEvent } from '../../../src/analysis/invariants/invariant.ts'
import type { EtcdTransientEvent } from '../../../src/etcd/shared/event.ts'
import type { TraceEvent } from '../../../src/world/trace-record.ts'

/** Builds sequentially numbered checker events from `[time, machine, event]` tuples. */
export function toCheckerEvents(
  ...specs: readonly (readonly [number, string | null, TraceEvent | EtcdTransientEvent])[]
): readonly CheckerEvent[] {
  return specs.map(([t, machine, event], index) => {
    return { seq: index + 1, t, machine, cause: index, event } as CheckerEvent
  })
}
