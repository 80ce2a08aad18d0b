import { noteApplied } from '../membership.ts'
import type { Message } from '../message.ts'
import { type Raft, tell } from '../raft.ts'
import { encodedSizeOf, payloadSizeOf } from './entry-size.ts'
import { stableSnapshotTo, stableTo } from './unstable.ts'

/**
 * Storage has written the log up to an index, or a snapshot, or both.
 *
 * Source: etcd-io/raft, raft.go, Step, MsgStorageAppendResp.
 */
export function takeStorageAppend(raft: Raft, message: Message): void {
  const { index, logTerm } = message
  if (index !== 0) {
    const problem = stableTo(raft.log.unstable, { term: logTerm, index })
    if (problem !== undefined) tell(raft, problem)
  }
  takeStoredSnapshot(raft, message)
}

/** A stored snapshot counts as applied. */
export function takeStoredSnapshot(raft: Raft, { snapshot }: Message): void {
  if (snapshot === undefined) return
  stableSnapshotTo(raft.log.unstable, snapshot.index)
  noteApplied(raft, snapshot.index, 0)
}

/** The application has applied entries. */
export function takeStorageApply(raft: Raft, { entries }: Message): void {
  const last = entries[entries.length - 1]
  if (last === undefined) return
  noteApplied(raft, last.index, encodedSizeOf(entries))
  raft.uncommittedSize = Math.max(0, raft.uncommittedSize - payloadSizeOf(entries))
}
