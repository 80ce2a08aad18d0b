import { REMOVED_TERM } from '../../etcd/goraft/message.ts'
import type { Run } from '../run/run.ts'

const TERMS: ReadonlySet<string> = new Set(['raft.term-started'])

/**
 * A flaw of the real program that a storm has met, in a few words; null for none. No cluster of etcd 0.4 survives it.
 *
 * Source: etcd v0.4.9, goraft, server.go, processRequestVoteRequest.
 */
export function flawIn({ scenario, trace }: Run): string | null {
  if (scenario.storm?.edition !== '0.4') return null
  for (const { event } of trace.of(TERMS)) {
    if (event.kind === 'raft.term-started' && event.term === REMOVED_TERM) {
      return 'in etcd 0.4 a member that knows nobody yet tells candidates that they were removed'
    }
  }
  return null
}
