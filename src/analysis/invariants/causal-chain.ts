import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import type { Trace } from '../../world/trace/trace-store.ts'

const MAX_LINKS = 10_000

/**
 * Follows `cause` links back from event `seq` and returns the chain, oldest first. Empty if there
 * is no such event.
 */
export function causeChain(trace: Trace, seq: number): readonly TraceRecord[] {
  const chain: TraceRecord[] = []
  let recorded = trace.at(seq)
  while (recorded !== undefined && chain.length < MAX_LINKS) {
    chain.push(recorded)
    recorded = recorded.cause < recorded.seq ? trace.at(recorded.cause) : undefined
  }
  return chain.reverse()
}
