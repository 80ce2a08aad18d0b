import { FSYNC_BUCKETS_MS } from '../raft/metrics.ts'
import type { ApiResponse } from './responses.ts'
import type { ApiMember } from './state.ts'

type Series = readonly [name: string, type: 'gauge' | 'counter', help: string, value: number]

const FSYNC_METRIC = 'etcd_disk_wal_fsync_duration_seconds'
/** Resident memory of the process, excluding the database. */
const BASE_MEMORY_BYTES = 30_000_000

/**
 * Handles `/metrics` with the most commonly monitored series.
 * Departure: Go runtime metrics, gRPC metrics and most server metrics are omitted.
 * Source: etcd v3.4.23, etcdserver/metrics.go, mvcc/metrics.go and wal/metrics.go.
 */
export function metricsResponse(server: ApiMember): ApiResponse {
  const body = [...collectSeries(server).map(renderSeries), renderFsyncHistogram(server)].join('')
  return {
    status: 200,
    headers: [['Content-Type', 'text/plain; version=0.0.4; charset=utf-8']],
    body,
  }
}

function collectSeries({
  raft,
  leadership,
  applied,
  requests,
  metrics,
  backend,
  calls,
}: ApiMember): readonly Series[] {
  const { size, keys } = backend
  const proposals = 'etcd_server_proposals'
  const database = 'etcd_mvcc_db_total_size'
  return [
    [
      `${database}_in_bytes`,
      'gauge',
      'Total size of the underlying database physically allocated in bytes.',
      size.file,
    ],
    [
      `${database}_in_use_in_bytes`,
      'gauge',
      'Total size of the underlying database logically in use in bytes.',
      size.used,
    ],
    ['etcd_debugging_mvcc_keys_total', 'gauge', 'Total number of keys.', keys.latest.size],
    [
      'etcd_debugging_mvcc_watcher_total',
      'gauge',
      'Total number of watchers.',
      calls.watchers.size,
    ],
    [
      'etcd_server_has_leader',
      'gauge',
      'Whether or not a leader exists.',
      leadership.publishedLeader === 0 ? 0 : 1,
    ],
    [
      'etcd_server_is_leader',
      'gauge',
      'Whether or not this member is a leader.',
      leadership.publishedLeader === raft.id ? 1 : 0,
    ],
    [
      'etcd_server_leader_changes_seen_total',
      'counter',
      'The number of leader changes seen.',
      metrics.leaderChanges,
    ],
    [
      `${proposals}_applied_total`,
      'gauge',
      'The total number of consensus proposals applied.',
      applied.index,
    ],
    [
      `${proposals}_committed_total`,
      'gauge',
      'The total number of consensus proposals committed.',
      metrics.committedIndex,
    ],
    [
      `${proposals}_failed_total`,
      'counter',
      'The total number of failed proposals seen.',
      metrics.failedProposals,
    ],
    [
      `${proposals}_pending`,
      'gauge',
      'The current number of pending proposals to commit.',
      requests.waiting.size,
    ],
    [
      'process_resident_memory_bytes',
      'gauge',
      'Resident memory size in bytes.',
      BASE_MEMORY_BYTES + size.used,
    ],
  ]
}

const renderSeries = ([name, type, help, value]: Series): string =>
  `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${renderNumber(value)}\n`

/** Formats a number as Go formats a float64: large values use an exponent. */
function renderNumber(value: number): string {
  if (Math.abs(value) < 1e6 || !Number.isInteger(value)) return String(value)
  const [digits = '', exponent = ''] = value.toExponential().split('e+')
  return `${digits}e+${exponent.padStart(2, '0')}`
}

/** Formats the WAL fsync histogram. Bucket counts are cumulative. */
function renderFsyncHistogram({ metrics }: ApiMember): string {
  const lines = [
    `# HELP ${FSYNC_METRIC} The latency distributions of fsync called by WAL.`,
    `# TYPE ${FSYNC_METRIC} histogram`,
  ]
  let count = 0
  for (const [bucket, bucketCount] of metrics.syncs.entries()) {
    const upperBoundMs = FSYNC_BUCKETS_MS[bucket]
    count += bucketCount
    lines.push(
      `${FSYNC_METRIC}_bucket{le="${upperBoundMs === undefined ? '+Inf' : upperBoundMs / 1000}"} ${count}`,
    )
  }
  const sum = renderNumber(metrics.syncUs / 1_000_000)
  return [...lines, `${FSYNC_METRIC}_sum ${sum}`, `${FSYNC_METRIC}_count ${count}`, ''].join('\n')
}
