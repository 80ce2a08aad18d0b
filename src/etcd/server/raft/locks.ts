// The locks through which a slow database stops other parts of a member.
//
// A commit or a defragmentation holds the database (database.ts). The apply loop then blocks at its
// next entry, and keeps any lock that it has taken for that entry (apply-loop.ts). The Raft loop and
// the requests of clients wait for those locks in turn (raft-node.ts and api/waits.ts).

import { profileOf } from '../profile.ts'
import type { Lock, RaftMember } from './state.ts'

export function isLocked({ database, applyLoop, config }: RaftMember, lock: Lock): boolean {
  switch (lock) {
    case 'database':
      return database.operation !== null
    case 'quota':
      return database.operation?.kind === 'defrag' && profileOf(config).defragBlocksQuotaCheck
    case 'lessor':
    case 'member-list':
    case 'auth':
      return applyLoop.heldLock === lock
  }
}

/** Returns true while the apply loop waits until the member's own snapshot is written. */
export const awaitsOwnSnapshot = ({ applyLoop, config }: RaftMember): boolean =>
  applyLoop.saving !== null && !profileOf(config).savesSnapshotInBackground

/** Returns true while the database or the apply loop waits for the disk. */
export const isBackendBusy = (server: RaftMember): boolean =>
  server.database.operation !== null || awaitsOwnSnapshot(server)
