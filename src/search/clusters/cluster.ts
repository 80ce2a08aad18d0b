// The cluster of a generated scenario: its machines, timing, flags and internal limits.

import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import { nameMachines } from '../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'

export interface Cluster {
  /** The keys of the scenario that declare the cluster. */
  readonly hosts: Pick<ScenarioInput, 'etcd-version' | 'cluster' | 'network' | 'limits'>
  readonly members: readonly string[]
  /** The machines that may join later. */
  readonly spares: readonly string[]
  /** The election timeout. A follower campaigns after one to two times this duration. */
  readonly electionUs: Micros
  /** The time by which the members have usually elected a leader. */
  readonly formedAt: Micros
}

export interface ClusterRequest {
  readonly size: number
  readonly spares?: number
  readonly flags?: readonly string[]
  /** Default: drawn. Short timeouts make elections overlap with leases, watches and requests. */
  readonly electionMs?: number
  /** Default: drawn. */
  readonly hasPreVote?: boolean
  /** The chance that a follower needs a snapshot after missing a few writes. Default: 25. */
  readonly shortLogsPercent?: number
  /** If true, links and disks have their usual speed. Default: they are sometimes slow. */
  readonly isFast?: boolean
}

export function drawCluster(
  random: Random,
  version: EtcdVersion,
  request: ClusterRequest,
): Cluster {
  const { size, spares = 0, shortLogsPercent = 25 } = request
  if (!hasV3Api(version)) return drawOldCluster(random, size)
  const {
    electionMs = random.weighted([
      [7, 100],
      [2, 300],
      [1, 1000],
    ]),
  } = request
  const hasShortLogs = random.chance(shortLogsPercent)
  const takesSnapshots = hasShortLogs || random.chance(60)
  const flags = [
    ...(electionMs === 1000
      ? []
      : [
          `--heartbeat-interval=${Math.max(20, electionMs / 10)}`,
          `--election-timeout=${electionMs}`,
        ]),
    `--pre-vote=${request.hasPreVote ?? random.chance(50)}`,
    ...(takesSnapshots ? [`--snapshot-count=${random.scaled(2, hasShortLogs ? 4 : 24)}`] : []),
    ...(request.flags ?? []),
  ]
  // Slow links and disks widen the windows in which a message or a write is in flight.
  const drawSlowMs = () =>
    !request.isFast && random.chance(30) ? random.scaled(2, Math.floor(electionMs / 8)) : 0
  const [linkMs, diskMs] = [drawSlowMs(), drawSlowMs()]
  // A new member asks each peer for its member list, and waits 1 s for one that is starting too.
  const startMs = 1000 * (size - 1) + 100
  const names = nameMachines(size + spares)
  const members = names.slice(0, size)
  return {
    hosts: {
      'etcd-version': version,
      cluster: {
        size,
        ...(spares > 0 && { spares }),
        flags,
      },
      network: {
        // A machine can then return within one election.
        'boot-time': '1ms',
        ...(linkMs > 0 && { latency: `1ms..${linkMs}ms` }),
        ...(diskMs > 0 && { 'fsync-latency': `1ms..${diskMs}ms` }),
      },
      limits: {
        ...drawLimits(random),
        ...(takesSnapshots && { 'catch-up-entries': hasShortLogs ? 1 : random.scaled(1, 8) }),
      },
    },
    members,
    spares: names.slice(size),
    electionUs: ms(electionMs),
    formedAt: ms(100 * Math.ceil((startMs + 15 * diskMs + 3 * electionMs) / 100)),
  }
}

/** etcd 0.4 does not persist its vote, so it is only safe if machines take their usual time to boot. */
function drawOldCluster(random: Random, size: number): Cluster {
  const takesSnapshots = random.chance(50)
  const flags = takesSnapshots ? [`-snapshot-count=${random.scaled(4, 64)}`] : []
  return {
    hosts: {
      'etcd-version': '0.4',
      cluster: { size, bootstrap: 'discovery', flags },
      ...(takesSnapshots && { limits: { 'catch-up-entries': random.scaled(4, 64) } }),
    },
    members: nameMachines(size),
    spares: [],
    electionUs: ms(200),
    formedAt: seconds(size + 3),
  }
}

/**
 * Draws small values for etcd's internal limits, so that a short run reaches them.
 *
 * Source: FoundationDB's simulation, which randomizes its "knobs" for each run.
 */
export const drawLimits = (random: Random): ScenarioInput['limits'] => ({
  ...(random.chance(60) && { 'message-bytes': random.pick([1, 1, 1, 400]) }),
  ...(random.chance(70) && { 'inflight-messages': random.scaled(1, 8) }),
  ...(random.chance(50) && { 'watch-batch-revisions': random.scaled(2, 32) }),
  ...(random.chance(25) && { 'watchers-per-sync': random.between(2, 4) }),
  ...(random.chance(25) && { 'revokes-per-scan': random.between(2, 4) }),
  ...(random.chance(75) && { 'pending-revokes': random.pick([1, 1, 2]) }),
  'watch-fragment-bytes': random.scaled(50, 800),
  'lease-checkpoint-seconds': 1,
})
