import { parseGoDuration } from '../../../base/go/duration.ts'
import { type Micros, minutes, ms } from '../../../base/time.ts'
import { getSetting, type Settings } from './flags.ts'

/** The settings of the v3 API. */
export interface V3Config {
  /** Whether the gRPC JSON gateway is enabled. */
  readonly isGatewayEnabled: boolean
  /** Maximum size of one request, as encoded in the Raft log. */
  readonly maxRequestBytes: number
  readonly maxTxnOps: number
  /** Backend quota, or Infinity if it is disabled. */
  readonly quotaBytes: number
  /** Interval between the commits of the backend database. */
  readonly batchIntervalUs: Micros
  /** Number of writes at which the backend database commits early. */
  readonly batchLimit: number
  /** Interval between progress notifications, for watchers that request them. */
  readonly watchProgressUs: Micros
  /** Interval between the leader's KV hash checks, or 0 if they are disabled. */
  readonly corruptCheckUs: Micros
  /** Whether a restarting member compares its KV hash with its peers'. */
  readonly isInitialCorruptCheckEnabled: boolean
  /**
   * Whether the leader checkpoints the remaining TTLs of leases, and whether the checkpoints
   * survive a restart.
   */
  readonly checkpoints: 'none' | 'in-memory' | 'persisted'
  /** Null if auto-compaction is disabled. */
  readonly compaction: AutoCompaction | null
}

/** The auto-compaction policy: retain history for a duration, or retain a number of revisions. */
export type AutoCompaction =
  | { readonly kind: 'periodic'; readonly retentionUs: Micros }
  | { readonly kind: 'revision'; readonly retainedRevisions: number }

/** Source: etcd v3.4.23, etcdserver/quota.go, DefaultQuotaBytes. */
const DEFAULT_QUOTA = 2 * 1024 ** 3
const HOUR_US = minutes(60)
const MIN_PROGRESS_INTERVAL_US = ms(100)
const DEFAULT_PROGRESS_INTERVAL_US = minutes(10)
/** Source: etcd v3.4.23, mvcc/backend/backend.go, defaultBatchInterval and defaultBatchLimit. */
const DEFAULT_BATCH_INTERVAL_US = ms(100)
const DEFAULT_BATCH_LIMIT = 10_000

/**
 * Returns the size of the largest gRPC message that a member accepts.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/grpc.go, Server and grpcOverheadBytes.
 */
export const maxMessageBytes = ({ maxRequestBytes }: V3Config): number =>
  maxRequestBytes + 512 * 1024

export function parseV3Config(settings: Settings): V3Config {
  const get = (flag: string): string => getSetting(settings, flag)
  const quota = Number(get('quota-backend-bytes'))
  const progress = get('experimental-watch-progress-notify-interval')
  return {
    isGatewayEnabled: get('enable-grpc-gateway') === 'true',
    maxRequestBytes: Number(get('max-request-bytes')),
    maxTxnOps: Number(get('max-txn-ops')),
    quotaBytes: quota < 0 ? Number.POSITIVE_INFINITY : quota || DEFAULT_QUOTA,
    batchIntervalUs: Math.max(
      1,
      parseGoDuration(get('backend-batch-interval')) || DEFAULT_BATCH_INTERVAL_US,
    ),
    batchLimit: Number(get('backend-batch-limit')) || DEFAULT_BATCH_LIMIT,
    watchProgressUs: Math.max(
      MIN_PROGRESS_INTERVAL_US,
      parseGoDuration(progress) ?? DEFAULT_PROGRESS_INTERVAL_US,
    ),
    corruptCheckUs: parseGoDuration(get('experimental-corrupt-check-time')) ?? 0,
    isInitialCorruptCheckEnabled: get('experimental-initial-corrupt-check') === 'true',
    checkpoints: checkpointMode(get),
    compaction: parseAutoCompaction(get('auto-compaction-mode'), get('auto-compaction-retention')),
  }
}

function checkpointMode(get: (flag: string) => string): V3Config['checkpoints'] {
  if (get('experimental-enable-lease-checkpoint') !== 'true') return 'none'
  return get('experimental-enable-lease-checkpoint-persist') === 'true' ? 'persisted' : 'in-memory'
}

/** Source: etcd v3.4.23, embed/etcd.go, parseCompactionRetention. */
function parseAutoCompaction(mode: string, retention: string): AutoCompaction | null {
  const isNumber = /^\d+$/.test(retention)
  const amount = isNumber ? Number(retention) : (parseGoDuration(retention) ?? 0)
  if (amount <= 0 || mode === '') return null
  if (mode === 'revision')
    return { kind: 'revision', retainedRevisions: isNumber ? amount : amount * 1000 }
  return { kind: 'periodic', retentionUs: isNumber ? amount * HOUR_US : amount }
}
