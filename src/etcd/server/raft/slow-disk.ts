import { formatGoDuration } from '../../../base/go/duration.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { internalErrorMessage } from '../../api/errors.ts'
import { sizeOfMessage } from '../../api/size.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import type { InternalRaftRequest } from '../apply/v3/internal-raft-request.ts'
import { formatRaftRequest } from '../apply/v3/request-stringer.ts'
import { logEvent } from '../logger.ts'
import { recordFsync } from './metrics.ts'
import type { RaftMember } from './state.ts'

/** Source: etcd v3.4.23, wal/wal.go, warnSyncDuration. */
const SLOW_FSYNC_US = seconds(1)

/**
 * Records the duration of a WAL fsync and warns if it was slow.
 *
 * Source: etcd v3.4.23, wal/wal.go, sync.
 */
export function recordWalSync({ metrics }: RaftMember, durationUs: Micros, system: System): void {
  recordFsync(metrics, durationUs)
  if (durationUs <= SLOW_FSYNC_US) return
  const message = `sync duration of ${formatGoDuration(durationUs)}`
  const expected = formatGoDuration(SLOW_FSYNC_US)
  logEvent(system, {
    level: 'warn',
    msg: 'slow fdatasync',
    fields: { took: formatGoDuration(durationUs), 'expected-duration': expected },
    capnslog: [['W', 'wal', `${message}, expected less than ${expected}`]],
  })
}

/** Source: etcd v3.4.23, mvcc/backend/backend.go, defaultBatchInterval; embed/config.go, DefaultWarningApplyDuration. */
const BATCH_INTERVAL_US = ms(100)
const SLOW_APPLY_US = ms(100)

/**
 * Logs the "took too long" warning for a request that a backend commit would have blocked. The
 * backend commits every 100 ms and blocks applies meanwhile. A commit is assumed to take as long as
 * the last WAL fsync, and to queue behind the one in progress.
 *
 * Departure: the delay appears only in the log. The response is not actually delayed.
 * Source: etcd v3.4.23, mvcc/backend/batch_tx.go, commit; etcdserver/util.go,
 * warnOfExpensiveRequest.
 */
export function logSlowApply(
  { metrics, backend, applied: { index } }: RaftMember,
  logged: InternalRaftRequest,
  applied: ApplyResult,
  system: System,
): void {
  const { lastSyncUs, database } = metrics
  if (lastSyncUs <= SLOW_APPLY_US || index <= backend.replayEndIndex) return
  const now = system.monotonic()
  if (now >= database.untilUs) {
    const fromUs = now + BATCH_INTERVAL_US
    metrics.database = { fromUs, untilUs: fromUs + 2 * lastSyncUs }
    return
  }
  const durationUs = database.untilUs - now
  if (now < database.fromUs || durationUs <= SLOW_APPLY_US || applied.kind !== 'v3') return
  const { result } = applied
  const outcome =
    'error' in result
      ? `error:${internalErrorMessage(result.error)}`
      : `size:${sizeOfMessage(result.name, result.fields)}`
  logSlowRequest(
    { prefix: '', request: formatRaftRequest(logged), response: outcome, tookUs: durationUs },
    system,
  )
}

interface SlowRequest {
  /**
   * The text that precedes the request in the warning: empty, or the kind of read followed by a
   * space.
   */
  readonly prefix: string
  readonly request: string
  readonly response: string
  readonly tookUs: Micros
}

export function logSlowRequest(
  { prefix, request, response, tookUs }: SlowRequest,
  system: System,
): void {
  const took = formatGoDuration(tookUs)
  const message = `${prefix}request ${goQuote(request)} with result ${goQuote(response)}`
  logEvent(system, {
    level: 'warn',
    msg: 'apply request took too long',
    fields: {
      took,
      'expected-duration': formatGoDuration(SLOW_APPLY_US),
      prefix,
      request,
      response,
    },
    capnslog: [['W', 'etcdserver', `${message} took too long (${took}) to execute`]],
  })
}
