import { markApplied } from './log/apply-cursor.ts'
import type { Entry } from './log/entry.ts'
import { totalEncodedSize, totalPayloadSize } from './log/entry-size.ts'
import { releaseEntries, releaseSnapshot } from './log/writes.ts'
import { leaveJointIfDue } from './membership.ts'
import type { WriteReceipt } from './message.ts'
import { emit, type Raft } from './raft.ts'

/** Handles the application's confirmation that a write is durable. */
export function handleWritten(raft: Raft, receipt: WriteReceipt): void {
  const { log } = raft
  const { term, index, snapshot } = receipt
  if (index !== 0) {
    // After a change of term, a later write that is still in progress may overwrite these entries.
    const isStale = term !== 0 && term < raft.term
    if (isStale) emit(raft, { kind: 'stale-append-ack', message: receipt })
    else {
      const problem = releaseEntries(log, receipt)
      if (problem !== undefined) emit(raft, problem)
    }
  }
  if (snapshot === undefined) return
  // A snapshot holds only committed state, so it is valid in any term. It counts as applied.
  releaseSnapshot(log, snapshot)
  markApplied(raft.applyCursor, log, snapshot.index, 0)
  leaveJointIfDue(raft)
}

/** Handles the application's confirmation that it has applied committed entries. */
export function handleApplied(raft: Raft, entries: readonly Entry[]): void {
  const last = entries.at(-1)
  if (last === undefined) return
  markApplied(raft.applyCursor, raft.log, last.index, totalEncodedSize(entries))
  raft.uncommittedSize = Math.max(0, raft.uncommittedSize - totalPayloadSize(entries))
  leaveJointIfDue(raft)
}
