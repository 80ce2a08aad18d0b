import { parseGoDuration } from '../../../base/go/duration.ts'
import { type Micros, minutes, ms } from '../../../base/time.ts'
import { type Settings, settingOf } from './flags.ts'

/** What flags say of version 3's API. */
export interface Version3Settings {
  /** Whether the JSON gateway is there. */
  readonly isGatewayEnabled: boolean
  /** Of one request, as it stands in the log. */
  readonly mostRequestBytes: number
  readonly mostOperations: number
  /** Infinite without a quota. */
  readonly quotaBytes: number
  /** How often watchers that ask for it hear that nothing has happened. */
  readonly watchProgressUs: Micros
  /** How often the leader compares the keys of all members; 0: never. */
  readonly corruptCheckUs: Micros
  /** Whether a member compares its keys with the others' when it starts again. */
  readonly isStartChecked: boolean
  /** Whether the leader notes in the log how long leases have left, and whether a restart keeps that. */
  readonly checkpoints: 'none' | 'passing' | 'kept'
  /** Null: the history is compacted only when somebody asks for it. */
  readonly compaction: AutomaticCompaction | null
}

/** How a leader compacts by itself: what is older than a span, or all but so many revisions. */
export type AutomaticCompaction =
  | { readonly kind: 'periodic'; readonly keptUs: Micros }
  | { readonly kind: 'revision'; readonly kept: number }

/** Source: etcd v3.4.23, etcdserver/quota.go, DefaultQuotaBytes. */
const DEFAULT_QUOTA = 2 * 1024 ** 3
const HOUR_US = minutes(60)
const LEAST_PROGRESS_US = ms(100)
const USUAL_PROGRESS_US = minutes(10)

/** Reads the flags of version 3's API. */
export function version3Of(settings: Settings): Version3Settings {
  const get = (flag: string): string => settingOf(settings, flag)
  const quota = Number(get('quota-backend-bytes'))
  const progress = get('experimental-watch-progress-notify-interval')
  return {
    isGatewayEnabled: get('enable-grpc-gateway') === 'true',
    mostRequestBytes: Number(get('max-request-bytes')),
    mostOperations: Number(get('max-txn-ops')),
    quotaBytes: quota < 0 ? Number.POSITIVE_INFINITY : quota || DEFAULT_QUOTA,
    watchProgressUs: Math.max(LEAST_PROGRESS_US, parseGoDuration(progress) ?? USUAL_PROGRESS_US),
    corruptCheckUs: parseGoDuration(get('experimental-corrupt-check-time')) ?? 0,
    isStartChecked: get('experimental-initial-corrupt-check') === 'true',
    checkpoints: checkpointsOf(get),
    compaction: compactionOf(get('auto-compaction-mode'), get('auto-compaction-retention')),
  }
}

function checkpointsOf(get: (flag: string) => string): Version3Settings['checkpoints'] {
  if (get('experimental-enable-lease-checkpoint') !== 'true') return 'none'
  return get('experimental-enable-lease-checkpoint-persist') === 'true' ? 'kept' : 'passing'
}

/** Source: etcd v3.4.23, embed/etcd.go, parseCompactionRetention. */
function compactionOf(mode: string, retention: string): AutomaticCompaction | null {
  const isNumber = /^\d+$/.test(retention)
  const kept = isNumber ? Number(retention) : (parseGoDuration(retention) ?? 0)
  if (kept <= 0) return null
  if (mode === 'revision') return { kind: 'revision', kept: isNumber ? kept : kept * 1000 }
  return { kind: 'periodic', keptUs: isNumber ? kept * HOUR_US : kept }
}
