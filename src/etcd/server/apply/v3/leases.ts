import { formatLeaseId } from '../../../../base/text/hex-id.ts'
import { decodeUtf8 } from '../../../../base/text/utf8.ts'
import type { System } from '../../../../sim/host/system.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import {
  checkpointLease,
  grantLease,
  type Lease,
  promoteLessor,
  revokeLease,
  scheduleCheckpoint,
} from '../../../lease/lessor.ts'
import { beginWriteTxn, deleteKeys } from '../../../mvcc/write.ts'
import { emitEvent } from '../../../shared/emit.ts'
import type { Config } from '../../options/config.ts'
import { isOlder, MIN_CLUSTER_VERSION } from '../cluster-version.ts'
import type { Replica } from '../state-machine.ts'
import type { Applier } from './applier.ts'
import { commitWrite } from './kv.ts'

const SECOND_US = 1_000_000

/**
 * Returns the minimum lease TTL: 1.5 election timeouts, rounded up. Source: etcd v3.4.23,
 * etcdserver/server.go, NewServer, minTTL.
 */
function minTtlSeconds({ electionTicks, tickUs }: Config): number {
  return Math.ceil((Math.floor((3 * electionTicks) / 2) * tickUs) / SECOND_US)
}

/**
 * Promotes the lessor, which starts the countdown of all leases. A new leader does this when it
 * applies the first entry of its term, so a lease granted later in the same batch does not get the
 * extra election timeout.
 * Source: etcd v3.4.23, etcdserver/server.go, applyEntryNormal.
 */
export function promoteLeases(replica: Replica, system: System): void {
  const { backend, config, rules } = replica
  promoteLessor(backend.leases, system.monotonic(), {
    extraUs: config.electionTicks * config.tickUs,
    isRenewed: rules.member.refreshesLeasesOnPromote,
  })
  for (const lease of backend.leases.byId.values()) {
    planCheckpoint(replica, lease, system)
    emitEvent(system, {
      kind: 'lease.extended',
      ...identifyLease(replica, lease),
      ttlUs: lease.expiryUs - system.monotonic(),
      keys: [...lease.keys].sort().map(decodeUtf8),
    })
  }
}

const identifyLease = ({ config, id }: Replica, lease: Pick<Lease, 'id'>) => ({
  name: config.name,
  memberId: id,
  lease: formatLeaseId(lease.id),
})

function planCheckpoint({ backend, config, rules }: Replica, lease: Lease, system: System): void {
  if (!backend.leases.isPrimary || config.v3.checkpoints === 'none') return
  scheduleCheckpoint(lease, system.monotonic(), rules.limits.leaseCheckpointSeconds)
  backend.leases.isTimerStale = true
}

/** Grants a lease. Its TTL counts down only on the leader. */
export const leaseGrantApplier: Applier<'lease-grant'> = (replica, { id, ttl }, system) => {
  const { backend, config } = replica
  const { leases, keys } = backend
  const times = { minTtlSeconds: minTtlSeconds(config), nowUs: system.monotonic() }
  const lease = grantLease(leases, { id, ttlSeconds: ttl }, times)
  if ('error' in lease) return lease
  planCheckpoint(replica, lease, system)
  const ttlUs = lease.ttlSeconds * SECOND_US
  emitEvent(system, { kind: 'lease.granted', ...identifyLease(replica, lease), ttlUs })
  const header = { revision: keys.revision }
  return typedMessage('LeaseGrantResponse', { header, id, ttl: lease.ttlSeconds })
}

/**
 * Records the remaining TTLs of leases. They survive a restart only with
 * `--experimental-enable-lease-checkpoint-persist`, or from cluster version 3.6 on.
 * Source: etcd v3.6.14, lease/lessor.go, Checkpoint and shouldPersistCheckpoints.
 */
export const leaseCheckpointApplier: Applier<'lease-checkpoint'> = (
  replica,
  { checkpoints },
  system,
) => {
  const { backend, config, membership } = replica
  const { leases, keys } = backend
  const isPersisted =
    config.v3.checkpoints === 'persisted' ||
    !isOlder(membership.version ?? MIN_CLUSTER_VERSION, '3.6.0')
  for (const { id, remainingTtl: seconds } of checkpoints) {
    const lease = leases.byId.get(id)
    if (lease === undefined) continue
    checkpointLease(leases, lease, { seconds, isPersisted })
    planCheckpoint(replica, lease, system)
  }
  return typedMessage('HeaderResponse', { header: { revision: keys.revision } })
}

/** Revokes a lease and deletes its attached keys in a single revision. */
export const leaseRevokeApplier: Applier<'lease-revoke'> = (replica, { id }, system) => {
  const { backend } = replica
  const attached = revokeLease(backend.leases, id)
  if (attached === undefined) return { error: 'lease-not-found' }
  const writing = beginWriteTxn(backend.keys)
  for (const key of attached) deleteKeys(writing, { key, rangeEnd: '' })
  commitWrite(replica, writing, system)
  const keys = attached.map(decodeUtf8)
  emitEvent(system, { kind: 'lease.revoked', ...identifyLease(replica, { id }), keys })
  return typedMessage('HeaderResponse', { header: { revision: backend.keys.revision } })
}
