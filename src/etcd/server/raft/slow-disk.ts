import { formatGoDuration } from '../../../base/go/duration.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { type Micros, ms, seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { internalErrorMessage } from '../../api/errors.ts'
import { sizeOfMessage } from '../../api/size.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { EntryCommand } from '../apply/entry.ts'
import type { ApplyResult } from '../apply/state-machine.ts'
import { formatRaftRequest } from '../apply/v3/request-stringer.ts'
import { logEvent } from '../logger.ts'
import { isBackendBusy } from './locks.ts'
import { recordFsync } from './metrics.ts'
import type { RaftMember } from './state.ts'

/** Source: etcd v3.4.23, wal/wal.go, warnSyncDuration. */
const SLOW_FSYNC_US = seconds(1)

/** Timer for the moment at which an fsync of the WAL has lasted for an election timeout. */
export const WAL_BLOCKAGE_TIMER = 'wal-blocked'

/** Times the fsync that has just started. A healthy disk needs no timer. */
export function timeWalSync({ config, driver }: RaftMember, system: System): void {
  const electionUs = config.electionTicks * config.tickUs
  if (system.disk.maxSyncUs < electionUs) return
  driver.walWait = 'timed'
  system.setTimer(WAL_BLOCKAGE_TIMER, 0, electionUs)
}

export function onWalBlockageTimer({ config, driver, id }: RaftMember, system: System): void {
  if (driver.walWait !== 'timed') return
  driver.walWait = 'long'
  emitEvent(system, { kind: 'wal.blocked', name: config.name, memberId: id })
}

/**
 * Records the duration of a WAL fsync and warns if it was slow.
 *
 * Source: etcd v3.4.23, wal/wal.go, sync.
 */
export function recordWalSync(server: RaftMember, durationUs: Micros, system: System): void {
  const { metrics, driver, config, id: memberId } = server
  const { walWait } = driver
  driver.walWait = 'none'
  if (walWait === 'timed') system.clearTimer(WAL_BLOCKAGE_TIMER, 0)
  if (walWait === 'long')
    emitEvent(system, { kind: 'wal.unblocked', name: config.name, memberId, lengthUs: durationUs })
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

/** Source: etcd v3.4.23, embed/config.go, DefaultWarningApplyDuration. */
export const SLOW_APPLY_US = ms(100)

/**
 * Warns of a v3 request that has waited long for the database. The time that it spent in the queue
 * behind other entries does not count.
 *
 * Source: etcd v3.4.23, etcdserver/util.go, warnOfExpensiveRequest.
 */
export function warnIfSlowApply(
  command: EntryCommand,
  applied: ApplyResult,
  tookUs: Micros,
  system: System,
): void {
  if (tookUs <= SLOW_APPLY_US || command.api !== 'v3' || applied.kind !== 'v3') return
  const { result } = applied
  const outcome =
    'error' in result
      ? `error:${internalErrorMessage(result.error)}`
      : `size:${sizeOfMessage(result.name, result.fields)}`
  logSlowRequest(
    { prefix: '', request: formatRaftRequest(command.logged), response: outcome, tookUs },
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

/** Timer for the moment at which the backend has been busy for an election timeout. */
export const BLOCKAGE_TIMER = 'backend-blocked'

/**
 * Follows how long the backend has been busy without a break. Call it after each input. etcd itself
 * does not notice that it is blocked, so this only emits events.
 */
export function trackBlockage(server: RaftMember, system: System): void {
  const { database, config, id: memberId } = server
  const { blockage } = database
  if (isBackendBusy(server) === (blockage !== null)) return
  if (blockage === null) {
    database.blockage = { sinceUs: system.monotonic(), isLong: false }
    system.setTimer(BLOCKAGE_TIMER, 0, config.electionTicks * config.tickUs)
    return
  }
  database.blockage = null
  system.clearTimer(BLOCKAGE_TIMER, 0)
  if (!blockage.isLong) return
  const lengthUs = system.monotonic() - blockage.sinceUs
  emitEvent(system, { kind: 'backend.unblocked', name: config.name, memberId, lengthUs })
}

export function onBlockageTimer({ database, config, id }: RaftMember, system: System): void {
  if (database.blockage === null) return
  database.blockage = { ...database.blockage, isLong: true }
  const by = database.operation?.kind ?? 'snapshot'
  emitEvent(system, { kind: 'backend.blocked', name: config.name, memberId: id, by })
}
