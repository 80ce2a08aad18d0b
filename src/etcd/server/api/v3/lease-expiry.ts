import { formatLeaseId } from '../../../../base/text/hex-id.ts'
import { decodeUtf8 } from '../../../../base/text/utf8.ts'
import { type Micros, ms, NEVER } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { Message } from '../../../api/schema.ts'
import { ANONYMOUS } from '../../../auth/permission.ts'
import { ROOT } from '../../../auth/store.ts'
import {
  demoteLessor,
  type Lease,
  leasesByExpiry,
  remainingTtlSeconds,
  renewLease,
  takeDueCheckpoint,
} from '../../../lease/lessor.ts'
import { emitEvent } from '../../../shared/emit.ts'
import { emitApiEvent, type LeaseStatus } from '../../api-event.ts'
import { logLine } from '../../logger.ts'
import { profileOf } from '../../profile.ts'
import type { Continuation } from '../../raft/continuation.ts'
import { isLocked } from '../../raft/locks.ts'
import { peekRequestId } from '../../raft/pending-requests.ts'
import { proposeV3Request, rejectIfOverloaded, requestTimeoutUs } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { proposeInternal } from './propose.ts'
import { timeToNextPeriod } from './stream.ts'

/** Timer for the leader's next scan for expired leases. */
export const LEASE_EXPIRY_TIMER = 'lease-expiry'

/** Source: etcd v3.4.23, lease/lessor.go, runLoop; leaseRevokeRate. */
const SCAN_INTERVAL_US = ms(500)
const MAX_REVOKES_PER_SCAN = 500
/** Source: etcd v3.4.23, etcdserver/server.go, maxPendingRevokes. */
const MAX_PENDING_REVOKES = 16

/** The key of the `LEASE_EXPIRY_TIMER` for `overtakenRevokes`. Scans have key 0. */
const OVERTAKEN_KEY = 1

/**
 * Renews a lease on the primary lessor and returns its TTL in seconds, or 0 for an unknown lease. The
 * lease must not have expired.
 * Source: etcd v3.4.23, lease/lessor.go, Renew.
 */
export function renewLeaseLocally(server: ApiMember, id: string, system: System): number {
  const lease = server.backend.leases.byId.get(id)
  if (lease === undefined) return 0
  const { expiryUs: beforeUs } = lease
  renewLease(lease, system.monotonic())
  // A renewal discards the extension that a new leader gave the lease, so the lease may now expire
  // earlier than before.
  if (lease.expiryUs < beforeUs) scheduleScan(server, system)
  // The renewal makes the checkpointed TTL obsolete, so clear it.
  if (lease.checkpoint.seconds > 0) proposeCheckpoints(server, [{ id, remainingTtl: 0 }], system)
  emitApiEvent(server, { kind: 'lease.renewed', lease: id }, system)
  return lease.ttlSeconds
}

/** Returns a lease's remaining TTL on the primary lessor. An unknown lease has -1 and no granted TTL. */
export function leaseTimeToLive(
  { backend }: ApiMember,
  id: string,
  withKeys: boolean,
  system: System,
): LeaseStatus {
  const lease = backend.leases.byId.get(id)
  if (lease === undefined) return { id, ttl: -1, grantedTtl: 0, keys: [] }
  const ttl = remainingTtlSeconds(lease, system.monotonic())
  return { id, ttl, grantedTtl: lease.ttlSeconds, keys: withKeys ? [...lease.keys].sort() : [] }
}

/**
 * Demotes the lessor of a member that has lost leadership, and keeps the leader's scan timer set.
 * Source: etcd v3.4.23, etcdserver/server.go, run.
 */
export function syncLessorWithLeadership(server: ApiMember, system: System): void {
  const { backend, leadership, raft, applied, calls, driver } = server
  const { leases } = backend
  // While the Raft loop is stalled, the server does not learn that Raft has entered a later
  // term, so its lessor stays primary.
  const isUnaware =
    leases.isPrimary && driver.stall !== null && !profileOf(system).confirmsLeadershipForLeases
  const isCounting = leadership.isLeader && (applied.term === raft.term || isUnaware)
  if (!isCounting) {
    calls.scanDueUs = NEVER
    if (leases.isPrimary) demoteLessor(leases)
  }
  // A renewal that postpones the next expiry needs no new timer. The scan that is already scheduled
  // detects the later expiry.
  if (isCounting && leases.isTimerStale) scheduleScan(server, system)
}

/**
 * Returns the monotonic time from which a scan proposes to revoke a lease, or proposes that again.
 * The server replaces the lessor's default retry interval of 3 s with its request timeout.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, NewServer; measured on 3.4, 3.5 and 3.7.
 */
const revocationDueUs = (server: ApiMember, { expiryUs, foundExpiredUs }: Lease): Micros =>
  foundExpiredUs === null ? expiryUs : foundExpiredUs + requestTimeoutUs(server)

/**
 * Schedules the first scan after the next expiry or checkpoint. Scans are aligned to the process
 * start.
 */
function scheduleScan(server: ApiMember, system: System): void {
  const { backend, serving, calls } = server
  const now = system.monotonic()
  backend.leases.isTimerStale = false
  let soonestUs = Number.POSITIVE_INFINITY
  for (const lease of backend.leases.byId.values())
    soonestUs = Math.min(soonestUs, revocationDueUs(server, lease), lease.nextCheckpointUs)
  if (soonestUs === Number.POSITIVE_INFINITY) {
    calls.scanDueUs = NEVER
    system.clearTimer(LEASE_EXPIRY_TIMER, 0)
    return
  }
  const atUs = Math.max(soonestUs, now)
  calls.scanDueUs = atUs + timeToNextPeriod(atUs - serving.processStartUs, SCAN_INTERVAL_US)
  system.setTimer(LEASE_EXPIRY_TIMER, 0, calls.scanDueUs - now)
}

/**
 * Returns the time from the next scan to each expiry and checkpoint. The scans for a lease that a client
 * renews are periodic, so a fast-forward would otherwise carry them past the deadlines of other leases.
 */
export function listLeaseLimits(server: ApiMember): readonly Micros[] {
  return [...server.backend.leases.byId.values()]
    .flatMap((lease) => [revocationDueUs(server, lease), lease.nextCheckpointUs])
    .map((dueUs) => dueUs - server.calls.scanDueUs)
    .filter(Number.isFinite)
}

export function onLeaseExpiryTimer(server: ApiMember, system: System, key: number): void {
  if (key === OVERTAKEN_KEY) proposeOvertakenRevokes(server, system)
  else startRevocations(server, scanLeases(server, system), system)
}

/** Measured with SIGSTOP: 22 of 230 rounds, with losses on each of 3.4 to 3.7. */
const OVERTAKEN_PERCENT = 10

/**
 * Decides the race between a scan that a pause has delayed and the messages that arrived meanwhile.
 * Call it before each input. Usually the messages come first, and a deposed leader does not scan.
 * Sometimes it scans first, but the messages overtake its revokes on the way to Raft. Raft then
 * forwards the revokes to the new leader, which may have renewed the leases. The leadership check of
 * 3.5 and later does not prevent that, since one tick after the pause counts as being active.
 *
 * Source: etcd v3.7.1, etcdserver/server.go, revokeExpiredLeases, ensureLeadership and isActive.
 */
export function raceOverdueScan(server: ApiMember, system: System): void {
  const { calls, config } = server
  if (calls.scanDueUs === NEVER || system.monotonic() - calls.scanDueUs <= config.tickUs) return
  calls.scanDueUs = NEVER
  if (system.randomInt('revoke-race', 1, 100) > OVERTAKEN_PERCENT) return
  calls.overtakenRevokes = scanLeases(server, system)
  // The inputs that the pause has deferred are all handled at the current instant.
  system.setTimer(LEASE_EXPIRY_TIMER, OVERTAKEN_KEY, 1)
}

function proposeOvertakenRevokes(server: ApiMember, system: System): void {
  const leases = server.calls.overtakenRevokes
  server.calls.overtakenRevokes = []
  startRevocations(server, leases, system)
}

/** Returns the expired leases that are due to be revoked, and schedules the next scan. */
function scanLeases(server: ApiMember, system: System): readonly string[] {
  const { backend, config } = server
  const { leases } = backend
  if (!leases.isPrimary) return []
  if (isLocked(server, 'lessor')) {
    scheduleScan(server, system)
    return []
  }
  const now: Micros = system.monotonic()
  const due = leasesByExpiry(leases)
    .filter((lease) => lease.expiryUs <= now && revocationDueUs(server, lease) <= now)
    .slice(0, server.rules.limits.revokesPerScan ?? MAX_REVOKES_PER_SCAN)
  const expired = due.map(({ id }) => id)
  emitApiEvent(server, { kind: 'lease.scanned', leases: expired }, system)
  for (const lease of due) {
    if (lease.foundExpiredUs === null) emitLeaseExpired(server, lease.id, system)
    lease.foundExpiredUs = now
  }
  if (config.v3.checkpoints !== 'none') checkpointDueLeases(server, now, system)
  scheduleScan(server, system)
  return expired
}

/**
 * Proposes the first 16 revocations of a scan. Each of the others starts when one has ended, which
 * takes the request timeout if it is not applied. They start even if the member no longer leads.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, run; v3.7.1, revokeExpiredLeases.
 */
export function startRevocations(server: ApiMember, ids: readonly string[], system: System): void {
  if (ids.length === 0) return
  const { calls, rules } = server
  const scan = calls.nextScan
  calls.nextScan += 1
  calls.revocations.set(scan, ids)
  const slots = Math.min(ids.length, rules.limits.pendingRevokes ?? MAX_PENDING_REVOKES)
  for (let slot = 0; slot < slots; slot += 1) revokeNext(server, scan, system)
}

/** Proposes the next revocation of a scan as root, because keys of any user may be attached to the lease. */
function revokeNext(server: ApiMember, scan: number, system: System): void {
  const { calls, backend, rules, raft, requests } = server
  const [id, ...others] = calls.revocations.get(scan) ?? []
  const mayRevoke = rules.member.revokesExpiredLease(raft.role === 'leader')
  if (others.length > 0 && mayRevoke) calls.revocations.set(scan, others)
  else calls.revocations.delete(scan)
  if (id === undefined || !mayRevoke) return
  const context = { kind: 'v3', task: { kind: 'revoke-expired-lease', id, scan } } as const
  const pending = { exchange: 0, context, startedUs: system.monotonic() }
  if (rejectIfOverloaded(server, pending)) return
  const { users } = backend
  const operation = { kind: 'lease-revoke', request: { id } } as const
  const authInfo = users.isEnabled ? { user: ROOT, revision: users.revision } : ANONYMOUS
  const request = peekRequestId(requests)
  emitApiEvent(server, { kind: 'lease.revoking', lease: id, request }, system)
  proposeV3Request(server, { authInfo, operation }, pending, system)
}

/**
 * Logs a failed revocation, and starts the next one. Source: etcdserver/server.go, run.
 *
 * @param error - Undefined if this member has applied the entry.
 */
export function finishRevocation(
  server: ApiMember,
  { id, scan }: Continuation<'revoke-expired-lease'>,
  error: string | undefined,
  system: System,
): void {
  if (error !== undefined)
    logLine(system, 'W', 'etcdserver', `failed to revoke ${formatLeaseId(id)} ("${error}")`)
  revokeNext(server, scan, system)
}

export function emitLeaseExpired(server: ApiMember, id: string, system: System): void {
  emitEvent(system, {
    kind: 'lease.expired',
    name: server.config.name,
    memberId: server.id,
    lease: formatLeaseId(id),
    keys: [...(server.backend.leases.byId.get(id)?.keys ?? [])].sort().map(decodeUtf8),
  })
}

/** Source: etcd v3.4.23, lease/lessor.go, maxLeaseCheckpointBatchSize. */
const MAX_CHECKPOINT_BATCH = 1000

/**
 * Proposes the lease checkpoints that are due. Source: lease/lessor.go, checkpointScheduledLeases.
 */
function checkpointDueLeases(server: ApiMember, now: Micros, system: System): void {
  const due: LeaseCheckpoint[] = []
  for (const lease of server.backend.leases.byId.values()) {
    const remainingTtl = takeDueCheckpoint(lease, now)
    if (remainingTtl === undefined) continue
    due.push({ id: lease.id, remainingTtl })
    const details = { kind: 'lease.checkpointed', lease: lease.id, seconds: remainingTtl } as const
    emitApiEvent(server, details, system)
  }
  for (let from = 0; from < due.length; from += MAX_CHECKPOINT_BATCH) {
    proposeCheckpoints(server, due.slice(from, from + MAX_CHECKPOINT_BATCH), system)
  }
}

type LeaseCheckpoint = Message<'LeaseCheckpoint'>

function proposeCheckpoints(
  server: ApiMember,
  checkpoints: readonly LeaseCheckpoint[],
  system: System,
): void {
  const operation = { kind: 'lease-checkpoint', request: { checkpoints } } as const
  proposeInternal(server, operation, system)
}
