import { written } from '../../../api/typed-message.ts'
import { grantLease, planNote, revokeLease } from '../../../lease/lessor.ts'
import { beginWriting, deleteKeys } from '../../../mvcc/write.ts'
import { tellRoutine } from '../../../shared/emit.ts'
import type { Config } from '../../options/config.ts'
import type { Carrier } from './applier.ts'
import { finishWriting } from './kv.ts'

const SECOND_US = 1_000_000

/** The least lifetime of leases. Source: etcd v3.4.23, etcdserver/server.go, NewServer, minTTL. */
function leastSeconds({ electionTicks, tickUs }: Config): number {
  return Math.ceil((Math.floor((3 * electionTicks) / 2) * tickUs) / SECOND_US)
}

/** Grants a lease; its time runs on the member that leads. */
export const grant: Carrier<'lease-grant'> = ({ backend, config }, { id, ttl }, system) => {
  const { leases, keys } = backend
  const times = { leastSeconds: leastSeconds(config), nowUs: system.monotonic() }
  const lease = grantLease(leases, { id, ttlSeconds: ttl }, times)
  if ('refused' in lease) return lease
  const { ttlSeconds } = lease
  const { name, v3 } = config
  if (leases.isCounting && v3.checkpoints !== 'none') planNote(lease, times.nowUs)
  const clockUs = times.nowUs
  tellRoutine(system, { kind: 'lease.renewed', name, lease: id, ttlSeconds, clockUs })
  const header = { revision: keys.revision }
  return written('LeaseGrantResponse', { header, id, ttl: lease.ttlSeconds })
}

/**
 * Notes what leases have left. Without a further flag a restart forgets it.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Checkpoint.
 */
export const noteLeft: Carrier<'lease-checkpoint'> = (replica, { checkpoints }, system) => {
  const { backend, config, applied } = replica
  const { leases, keys } = backend
  const isKept = config.v3.checkpoints === 'kept'
  for (const { id, remainingTtl: seconds } of checkpoints) {
    const lease = leases.byId.get(id)
    if (lease === undefined || (!isKept && applied.index <= backend.replaysTo)) continue
    lease.noted = { seconds, isKept }
    if (leases.isCounting) planNote(lease, system.monotonic())
  }
  return written('HeaderResponse', { header: { revision: keys.revision } })
}

/** The keys of a lease go in one revision. */
export const revoke: Carrier<'lease-revoke'> = (replica, { id }) => {
  const { backend } = replica
  const attached = revokeLease(backend.leases, id)
  if (attached === undefined) return { refused: 'lease-not-found' }
  const writing = beginWriting(backend.keys)
  for (const key of attached) deleteKeys(writing, { key, rangeEnd: '' })
  finishWriting(replica, writing)
  return written('HeaderResponse', { header: { revision: backend.keys.revision } })
}
