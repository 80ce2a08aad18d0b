import { goDuration } from '../../../base/go/duration.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { innerText } from '../../api/errors.ts'
import { sizeOfMessage } from '../../api/size.ts'
import type { Applied } from '../apply/state-machine.ts'
import type { LoggedOperation } from '../apply/v3/internal-raft-request.ts'
import { requestText } from '../apply/v3/request-stringer.ts'
import { say } from '../logger.ts'
import { noteSync } from './metrics.ts'
import type { RaftMember } from './state.ts'

/** Source: etcd v3.4.23, wal/wal.go, warnSyncDuration. */
const LONG_SYNC_US = seconds(1)

/** The log was made safe in this time. Source: etcd v3.4.23, wal/wal.go, sync. */
export function noteSaved({ counters }: RaftMember, tookUs: Micros, system: System): void {
  noteSync(counters, tookUs)
  if (tookUs <= LONG_SYNC_US) return
  const what = `sync duration of ${goDuration(tookUs)}`
  say(system, 'W', 'wal', `${what}, expected less than ${goDuration(LONG_SYNC_US)}`)
}

/** Source: etcd v3.4.23, mvcc/backend/backend.go, defaultBatchInterval; etcdserver/server.go, warnApplyDuration. */
const BATCH_US = ms(100)
const LONG_US = ms(100)

/**
 * Says that a request has waited for the database. What is applied is written every 100 ms, and nothing is applied
 * meanwhile: that takes as long as the log's last write, and comes after the one that is under way.
 *
 * Departure: only the journal knows of the wait; the answer does not come later for it.
 *
 * Source: etcd v3.4.23, mvcc/backend/batch_tx.go, commit; etcdserver/util.go, warnOfExpensiveRequest.
 */
export function saySlowApply(
  { counters, backend, applied: { index } }: RaftMember,
  logged: LoggedOperation,
  applied: Applied,
  system: System,
): void {
  const { lastSyncUs, database } = counters
  if (lastSyncUs <= LONG_US || index <= backend.replaysTo) return
  const now = system.monotonic()
  if (now >= database.untilUs) {
    const fromUs = now + BATCH_US
    counters.database = { fromUs, untilUs: fromUs + 2 * lastSyncUs }
    return
  }
  const tookUs = database.untilUs - now
  if (now < database.fromUs || tookUs <= LONG_US || applied.kind !== 'v3') return
  const { result } = applied
  const outcome =
    'refused' in result
      ? `error:${innerText(result.refused)}`
      : `size:${sizeOfMessage(result.name, result.fields)}`
  const what = `request ${goQuote(requestText(logged))} with result ${goQuote(outcome)}`
  say(system, 'W', 'etcdserver', `${what} took too long (${goDuration(tookUs)}) to execute`)
}
