import { SYNC_SPANS_MS } from '../raft/metrics.ts'
import type { Answer } from './responses.ts'
import type { ApiMember } from './state.ts'

type Series = readonly [name: string, type: 'gauge' | 'counter', help: string, value: number]

const SYNC = 'etcd_disk_wal_fsync_duration_seconds'
/** What a process needs besides its database. */
const OWN_MEMORY_BYTES = 30_000_000

/**
 * Answers `/metrics` with the series that people watch.
 *
 * Departure: those of Go's runtime, of gRPC and of most rooms of the server are left out.
 *
 * Source: etcd v3.4.23, etcdserver/metrics.go, mvcc/metrics.go and wal/metrics.go.
 */
export function metricsAnswer(server: ApiMember): Answer {
  const body = [...seriesOf(server).map(renderSeries), renderSyncs(server)].join('')
  return {
    status: 200,
    headers: [['Content-Type', 'text/plain; version=0.0.4; charset=utf-8']],
    body,
  }
}

function seriesOf({
  raft,
  applied,
  requests,
  counters,
  backend,
  calls,
}: ApiMember): readonly Series[] {
  const { size, keys } = backend
  const proposals = 'etcd_server_proposals'
  const database = 'etcd_mvcc_db_total_size'
  return [
    [`${database}_in_bytes`, 'gauge', 'Bytes of the database file.', size.file],
    [`${database}_in_use_in_bytes`, 'gauge', 'Bytes of it that are in use.', size.used],
    ['etcd_debugging_mvcc_keys_total', 'gauge', 'Keys of version 3.', keys.latest.size],
    ['etcd_debugging_mvcc_watcher_total', 'gauge', 'Watchers.', calls.watchers.size],
    ['etcd_server_has_leader', 'gauge', 'Whether a leader is known.', raft.leader === 0 ? 0 : 1],
    ['etcd_server_is_leader', 'gauge', 'Whether it leads.', raft.role === 'leader' ? 1 : 0],
    [
      'etcd_server_leader_changes_seen_total',
      'counter',
      'Leaders that followed each other.',
      counters.leaderChanges,
    ],
    [`${proposals}_applied_total`, 'gauge', 'Entries applied.', applied.index],
    [`${proposals}_committed_total`, 'gauge', 'Entries committed.', raft.log.committed],
    [
      `${proposals}_failed_total`,
      'counter',
      'Requests that came to nothing.',
      counters.failedProposals,
    ],
    [`${proposals}_pending`, 'gauge', 'Requests under way.', requests.waiting.size],
    [
      'process_resident_memory_bytes',
      'gauge',
      'Memory of the process.',
      OWN_MEMORY_BYTES + size.used,
    ],
  ]
}

const renderSeries = ([name, type, help, value]: Series): string =>
  `# HELP ${name} ${help}\n# TYPE ${name} ${type}\n${name} ${renderNumber(value)}\n`

/** As Go prints a floating-point number: large ones with an exponent. */
function renderNumber(value: number): string {
  if (Math.abs(value) < 1e6 || !Number.isInteger(value)) return String(value)
  const [digits = '', exponent = ''] = value.toExponential().split('e+')
  return `${digits}e+${exponent.padStart(2, '0')}`
}

/** Each span counts those before it, too. */
function renderSyncs({ counters }: ApiMember): string {
  const lines = [`# HELP ${SYNC} Time until the log was safe.`, `# TYPE ${SYNC} histogram`]
  let count = 0
  for (const [span, times] of counters.syncs.entries()) {
    const end = SYNC_SPANS_MS[span]
    count += times
    lines.push(`${SYNC}_bucket{le="${end === undefined ? '+Inf' : end / 1000}"} ${count}`)
  }
  const sum = renderNumber(counters.syncUs / 1_000_000)
  return [...lines, `${SYNC}_sum ${sum}`, `${SYNC}_count ${count}`, ''].join('\n')
}
