import { REMOVED_TERM } from '../../etcd/goraft/message.ts'
import type { Run } from '../run/run.ts'

const TERMS: ReadonlySet<string> = new Set(['raft.term-started'])

/**
 * Describes the known upstream bug that a fuzz run triggered, or returns null. An etcd 0.4 cluster
 * does not recover from this bug.
 *
 * Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest.
 */
export function findKnownUpstreamBug({ scenario, trace }: Run): string | null {
  if (scenario.fuzz?.etcdVersion !== '0.4') return null
  for (const { event } of trace.of(TERMS)) {
    if (event.kind === 'raft.term-started' && event.term === REMOVED_TERM) {
      return 'an etcd 0.4 member with no peers yet replies to candidates that they have been removed'
    }
  }
  return null
}
