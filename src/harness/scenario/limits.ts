import * as z from 'zod'
import type { InternalLimits } from '../../etcd/shared/limits.ts'

const limit = (description: string) => z.int().min(1).optional().describe(description)

export const limitsSchema = z
  .strictObject({
    'catch-up-entries': limit(
      'Entries that stay in the log after a snapshot. Default: 5000, or 200 in etcd 0.4.',
    ),
    'message-bytes': limit('Size of the entries in one Raft message. Default: 1048576.'),
    'inflight-messages': limit('Unacknowledged appends per follower. Default: 512.'),
    'watch-batch-revisions': limit(
      'Revisions in one response to a watcher that is catching up. Default: 1000.',
    ),
    'watchers-per-sync': limit('Watchers that catch up in one round. Default: 512.'),
    'revokes-per-scan': limit('Expired leases that the leader revokes in one scan. Default: 500.'),
    'pending-revokes': limit('Revocations of one scan that are proposed at a time. Default: 16.'),
    'watch-fragment-bytes': limit(
      'Size from which a response is split, if the watcher allows it. Default: 2097152.',
    ),
    'lease-checkpoint-seconds': limit(
      'Seconds between two checkpoints of a lease, if they are enabled. Default: 300.',
    ),
    'apply-backlog': limit(
      'How far the commit index may exceed the last applied entry before a member answers `too many requests`. Default: 5000.',
    ),
  })
  .describe('Smaller values for internal constants of etcd, so that a short run reaches them.')

type LimitsShape = z.output<typeof limitsSchema>

const KEYS: readonly (readonly [keyof LimitsShape, keyof InternalLimits])[] = [
  ['catch-up-entries', 'catchUpEntries'],
  ['message-bytes', 'messageBytes'],
  ['inflight-messages', 'inflightMessages'],
  ['watch-batch-revisions', 'watchBatchRevisions'],
  ['watchers-per-sync', 'watchersPerSync'],
  ['revokes-per-scan', 'revokesPerScan'],
  ['pending-revokes', 'pendingRevokes'],
  ['watch-fragment-bytes', 'watchFragmentBytes'],
  ['lease-checkpoint-seconds', 'leaseCheckpointSeconds'],
  ['apply-backlog', 'applyBacklog'],
]

export const resolveLimits = (shape: LimitsShape): InternalLimits =>
  Object.fromEntries(
    KEYS.flatMap(([key, field]) => (shape[key] === undefined ? [] : [[field, shape[key]]])),
  )

export const serializeLimits = (limits: InternalLimits): LimitsShape =>
  Object.fromEntries(
    KEYS.flatMap(([key, field]) => (limits[field] === undefined ? [] : [[key, limits[field]]])),
  )
