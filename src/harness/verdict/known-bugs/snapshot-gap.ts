// The known upstream bugs of a member that takes the entries in a snapshot for a backlog. Such a member
// still votes and replicates, so these rules name no victims, and explain no outage.
//
// Source: etcd v3.7.1, etcdserver/v3_server.go, processInternalRaftRequestOnce; server.go, applySnapshot.

import type { SimTime } from '../../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../../base/version.ts'
import { internalErrorMessage } from '../../../etcd/api/errors.ts'
import { profileOf } from '../../../etcd/server/profile.ts'
import { maxApplyBacklog } from '../../../etcd/shared/limits.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { type RunView, recordsOf } from '../../engine/run-view.ts'
import { between, type KnownBugRule } from './rule.ts'

const REJECTION = internalErrorMessage('too-many-requests')

const publishesWithV3 = (etcdVersion: EtcdVersion): boolean =>
  hasV3Api(etcdVersion) && profileOf({ etcdVersion }).proposesClusterRequests

export const SNAPSHOT_GAP_RULES: readonly KnownBugRule[] = [
  {
    name: 'writes-refused-after-snapshot',
    affects: hasV3Api,
    explain(run, { kind, received, data, at }) {
      if (kind !== 'step' || !received?.includes(REJECTION)) return undefined
      const [client = ''] = data?.machines ?? []
      const response = recordsOf(run, 'http.responded', client).findLast(({ t }) => t === at)
      // The trace has no exchanges within a machine.
      return findSnapshotGap(run, response?.event.from ?? client, at)
    },
  },
  {
    name: 'joiner-of-idle-cluster',
    affects: publishesWithV3,
    explainLiveness(run, { invariant, data }) {
      const member = run.members().find(({ machine }) => machine === data?.machines?.[0])
      if (invariant !== 'member-serves' || member?.view.role !== 'follower') return undefined
      const snapshot = findSnapshotGap(run, member.machine, run.now)
      if (snapshot?.event.index !== member.view.appliedIndex) return undefined
      const lines = recordsOf(run, 'journal.line', member.machine).filter(between(snapshot.seq))
      return lines.some(({ event }) => event.text.includes(REJECTION)) ? snapshot : undefined
    },
  },
]

/**
 * Returns the last snapshot that a machine's process had received by a time, if it is further beyond
 * the last entry which that process had applied than etcd allows. Any later entry closes the gap.
 */
function findSnapshotGap(run: RunView, machine: string, at: SimTime) {
  const start = recordsOf(run, 'etcd.configured', machine).findLast(({ t }) => t <= at)
  const isOfProcess = ({ seq, t }: TraceRecord) => seq > (start?.seq ?? 0) && t <= at
  const snapshot = recordsOf(run, 'raft.snapshot-restored', machine).findLast(isOfProcess)
  const entry = recordsOf(run, 'raft.applied', machine).findLast(isOfProcess)
  const gap = (snapshot?.event.index ?? 0) - (entry?.event.index ?? 0)
  return gap > maxApplyBacklog(run.scenario.limits) ? snapshot : undefined
}
