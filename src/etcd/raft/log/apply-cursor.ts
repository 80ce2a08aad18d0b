import { assert } from '../../../base/assert.ts'
import type { RaftConfig } from '../config.ts'
import { type Entry, NO_ENTRIES } from './entry.ts'
import { totalEncodedSize } from './entry-size.ts'
import { type RaftLog, readEntries } from './log.ts'

/**
 * The application's position in the committed log: `applied <= delivered <= committed`.
 *
 * Delivering entries spends a byte budget, and applying them refunds it, so a slow application is
 * not given more than `maxCommittedSizePerReady` at a time.
 */
export interface ApplyCursor {
  applied: number
  /** The highest index given to the application to apply. */
  delivered: number
  /** The encoded bytes of the entries that are delivered but not yet applied. */
  spent: number
  /** True from a delivery that the budget cut short until the next refund. */
  awaitsRefund: boolean
}

export function createApplyCursor(applied: number): ApplyCursor {
  return { applied, delivered: applied, spent: 0, awaitsRefund: false }
}

function remainingBudget({ spent, awaitsRefund }: ApplyCursor, config: RaftConfig): number {
  // A budget of at least 1 lets one entry through at a time, however small the limit is.
  const budget = Math.max(1, config.maxCommittedSizePerReady || config.maxSizePerMessage)
  return awaitsRefund ? 0 : budget - spent
}

/** Returns the index after which delivery continues. A pending snapshot covers its entries. */
function position({ delivered }: ApplyCursor, { pendingSnapshot }: RaftLog): number {
  return pendingSnapshot === undefined ? delivered : Math.max(delivered, pendingSnapshot.index)
}

/** Returns the highest index that may be delivered now. */
function limit(log: RaftLog, { hooks, version, asyncStorageWrites }: RaftConfig): number {
  if (log.pendingSnapshot !== undefined && !version.repeatsUnstableEntries) return 0
  return hooks.applicableUpTo(log.committed, log.tail.first - 1, asyncStorageWrites)
}

export function canDeliver(cursor: ApplyCursor, log: RaftLog, config: RaftConfig): boolean {
  return position(cursor, log) < limit(log, config) && remainingBudget(cursor, config) > 0
}

/** Returns the next committed entries to apply, and moves the cursor past them. */
export function deliver(cursor: ApplyCursor, log: RaftLog, config: RaftConfig): readonly Entry[] {
  if (!canDeliver(cursor, log, config)) return NO_ENTRIES
  const end = limit(log, config)
  const budget = remainingBudget(cursor, config)
  const entries = readEntries(log, position(cursor, log) + 1, end + 1, budget)
  const last = entries[entries.length - 1]
  if (last === undefined) return entries
  assert(last.index <= log.committed, 'only committed entries are delivered')
  cursor.delivered = last.index
  cursor.spent += totalEncodedSize(entries)
  cursor.awaitsRefund = last.index < end
  return entries
}

/** Records that the log is applied at least up to `index`, and refunds `size` encoded bytes. */
export function markApplied(cursor: ApplyCursor, log: RaftLog, index: number, size: number): void {
  assert(index <= log.committed, 'only committed entries are applied')
  cursor.applied = Math.max(cursor.applied, index)
  cursor.delivered = Math.max(cursor.delivered, index)
  cursor.spent = Math.max(0, cursor.spent - size)
  cursor.awaitsRefund = false
}
