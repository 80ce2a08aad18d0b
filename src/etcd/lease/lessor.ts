// The lessor: a member's v3 leases, their deadlines and the keys attached to them.
//
// `Lessor` is plain data, and the caller passes in the time (monotonic, in microseconds). Grants,
// revocations and attachments are replicated through Raft, but only the primary lessor, the
// leader's, tracks deadlines. A new leader restarts each lease from its full TTL or its last
// checkpoint. Timers and the revocation of expired leases are the server's job.
//
// Upstream: etcd v3.4.23, lease/lessor.go.

import { foldNumber, hashText } from '../../base/hash.ts'

/** A 64-bit lease ID as a decimal string; `0` means no lease. */
export type LeaseId = string

export interface Lease {
  readonly id: LeaseId
  /** The granted TTL, in whole seconds. */
  readonly ttlSeconds: number
  /** Deadline on the monotonic clock. Infinite unless the lessor is primary. */
  expiryUs: number
  /** Monotonic time of the last scan that found the lease expired; null before the first. */
  foundExpiredUs: number | null
  readonly keys: Set<string>
  /**
   * The remaining TTL at the last checkpoint, from which a new leader resumes; 0 if there is none.
   * `isPersisted` is true if the checkpoint is persisted across restarts.
   */
  checkpoint: { readonly seconds: number; readonly isPersisted: boolean }
  /** Monotonic time of the next checkpoint; infinite if none is scheduled. */
  nextCheckpointUs: number
}

const NO_CHECKPOINT = { seconds: 0, isPersisted: false } as const

/** All leases of one member. */
export interface Lessor {
  readonly byId: Map<LeaseId, Lease>
  /** The lease to which each key is attached. */
  readonly byKey: Map<string, LeaseId>
  /** The writes to the database's leases. Saved states share this array, so it is only appended to. */
  records: LeaseRecord[]
  /** True on the leader, the only member that tracks deadlines. */
  isPrimary: boolean
  /** 32-bit hash of all grants and revocations; initially 0. */
  digest: number
  /**
   * True if the time of the next expiry or checkpoint may have changed. The server clears the flag
   * when it reschedules its lease scan timer.
   */
  isTimerStale: boolean
}

/** The reasons for which a lease request is rejected. */
export type LeaseError = 'lease-exists' | 'lease-not-found' | 'ttl-too-large'

/** Source: etcd v3.4.23, lease/lessor.go, MaxLeaseTTL. */
const MAX_TTL_SECONDS = 9_000_000_000
const SECOND_US = 1_000_000

/**
 * With at least this many leases, a new leader spreads out their deadlines.
 *
 * Source: leaseRevokeRate.
 */
const LEASE_REVOKE_RATE = 1000
/** Maximum expirations per second after spreading. */
const MAX_EXPIRIES_PER_SECOND = 750

export function createLessor(): Lessor {
  return {
    byId: new Map(),
    byKey: new Map(),
    records: [],
    isPrimary: false,
    digest: 0,
    isTimerStale: false,
  }
}

export function cloneLessor({ byId, byKey, records, ...rest }: Lessor): Lessor {
  const copied = new Map<LeaseId, Lease>()
  for (const [id, lease] of byId) copied.set(id, { ...lease, keys: new Set(lease.keys) })
  return { byId: copied, byKey: new Map(byKey), records: [...records], ...rest }
}

function createLease(id: LeaseId, ttlSeconds: number): Lease {
  const never = Number.POSITIVE_INFINITY
  return {
    id,
    ttlSeconds,
    expiryUs: never,
    foundExpiredUs: null,
    keys: new Set(),
    checkpoint: NO_CHECKPOINT,
    nextCheckpointUs: never,
  }
}

/** Grants a lease. A TTL below the minimum is raised to the minimum. */
export function grantLease(
  leases: Lessor,
  { id, ttlSeconds }: { readonly id: LeaseId; readonly ttlSeconds: number },
  { minTtlSeconds, nowUs }: { readonly minTtlSeconds: number; readonly nowUs: number },
): Lease | { readonly error: LeaseError } {
  if (ttlSeconds > MAX_TTL_SECONDS) return { error: 'ttl-too-large' }
  if (leases.byId.has(id)) return { error: 'lease-exists' }
  const seconds = Math.max(ttlSeconds, minTtlSeconds)
  const expiryUs = leases.isPrimary ? nowUs + seconds * SECOND_US : Number.POSITIVE_INFINITY
  const lease: Lease = createLease(id, seconds)
  lease.expiryUs = expiryUs
  leases.byId.set(id, lease)
  addRecord(leases, toRecord(lease))
  // The minimum follows from a member's own election timeout, so members can differ in `seconds`.
  leases.digest = foldNumber(hashText(id, leases.digest), ttlSeconds)
  leases.isTimerStale = true
  return lease
}

/**
 * Revokes a lease and returns its keys in byte order, for the caller to delete. Returns undefined
 * for an unknown lease.
 */
export function revokeLease(leases: Lessor, id: LeaseId): readonly string[] | undefined {
  const lease = leases.byId.get(id)
  if (lease === undefined) return undefined
  leases.byId.delete(id)
  addRecord(leases, { id, ttlSeconds: null, checkpointSeconds: 0 })
  leases.digest = hashText(id, leases.digest)
  leases.isTimerStale = true
  for (const key of lease.keys) leases.byKey.delete(key)
  return [...lease.keys].sort()
}

/** Attaches a key to a lease, detaching it from its previous one. ID 0 only detaches it. */
export function attachKey({ byId, byKey }: Lessor, key: string, id: LeaseId): void {
  const before = byKey.get(key)
  if (before === id || (before === undefined && id === '0')) return
  if (before !== undefined) byId.get(before)?.keys.delete(key)
  const lease = byId.get(id)
  if (lease === undefined) byKey.delete(key)
  else {
    lease.keys.add(key)
    byKey.set(key, id)
  }
}

/** Resets the deadline to a full TTL from now. */
export function renewLease(lease: Lease, nowUs: number): void {
  lease.expiryUs = nowUs + lease.ttlSeconds * SECOND_US
}

/**
 * Returns the remaining TTL in whole seconds, truncated towards zero. It is 0 within a second of the
 * deadline, and negative for a lease that is overdue by more.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, LeaseTimeToLive.
 */
export function remainingTtlSeconds({ expiryUs }: Lease, nowUs: number): number {
  // `|| 0` turns -0 into 0.
  return Math.trunc((expiryUs - nowUs) / SECOND_US) || 0
}

/** Returns the leases by deadline, earliest first. Ties are in grant order. */
export function leasesByExpiry({ byId }: Lessor): readonly Lease[] {
  return [...byId.values()].sort((a, b) =>
    a.expiryUs === b.expiryUs ? 0 : a.expiryUs - b.expiryUs,
  )
}

/**
 * Makes the lessor primary. Each lease gets its full (or checkpointed) TTL plus `extraUs`, which
 * gives clients time to find the new leader.
 *
 * @param isRenewed If false (an injected bug), leases get only `extraUs`.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Promote.
 */
export function promoteLessor(
  leases: Lessor,
  nowUs: number,
  { extraUs, isRenewed }: { readonly extraUs: number; readonly isRenewed: boolean },
): void {
  leases.isPrimary = true
  leases.isTimerStale = true
  for (const lease of leases.byId.values()) {
    lease.expiryUs = nowUs + (isRenewed ? checkpointedTtl(lease) * SECOND_US : 0) + extraUs
  }
  if (leases.byId.size >= LEASE_REVOKE_RATE) spreadExpiries(leasesByExpiry(leases))
}

/** Leases that expire close together. */
interface Burst {
  readonly startUs: number
  readonly leases: Lease[]
}

/** Limits the expiry rate: beyond its first 750, the leases of a burst get evenly spaced deadlines. */
function spreadExpiries(soonestFirst: readonly Lease[]): void {
  const bursts: Burst[] = []
  for (const lease of soonestFirst) {
    const open = bursts.at(-1)
    if (open !== undefined && lease.expiryUs <= open.startUs + reachUs(open))
      open.leases.push(lease)
    else bursts.push({ startUs: lease.expiryUs, leases: [lease] })
  }
  for (const burst of bursts) {
    for (const [index, lease] of burst.leases.entries()) {
      if (index >= MAX_EXPIRIES_PER_SECOND) lease.expiryUs = slotUs(burst, index + 1)
    }
  }
}

/** The deadline of the lease with a 1-based rank in an overfull burst. */
const slotUs = ({ startUs }: Burst, rank: number): number =>
  startUs + Math.floor((SECOND_US * rank) / MAX_EXPIRIES_PER_SECOND)

/** How far a burst extends: one second or, once it is overfull, the delay of its last lease. */
function reachUs(burst: Burst): number {
  const { length } = burst.leases
  const overflowing = length > MAX_EXPIRIES_PER_SECOND ? burst.leases.at(-1) : undefined
  return overflowing === undefined ? SECOND_US : slotUs(burst, length) - overflowing.expiryUs
}

/** Stops tracking deadlines when the member loses leadership. */
export function demoteLessor(leases: Lessor): void {
  leases.isPrimary = false
  for (const lease of leases.byId.values()) {
    lease.expiryUs = Number.POSITIVE_INFINITY
    lease.foundExpiredUs = null
    lease.nextCheckpointUs = Number.POSITIVE_INFINITY
  }
}

const checkpointedTtl = ({ checkpoint, ttlSeconds }: Lease): number =>
  checkpoint.seconds || ttlSeconds

/** Source: defaultLeaseCheckpointInterval. */
const CHECKPOINT_INTERVAL_SECONDS = 300

/**
 * Schedules the next checkpoint if the lease outlasts the interval.
 *
 * Source: lease/lessor.go, scheduleCheckpointIfNeeded.
 */
export function scheduleCheckpoint(
  lease: Lease,
  nowUs: number,
  intervalSeconds = CHECKPOINT_INTERVAL_SECONDS,
): void {
  const isLong = checkpointedTtl(lease) > intervalSeconds
  lease.nextCheckpointUs = isLong ? nowUs + intervalSeconds * SECOND_US : Number.POSITIVE_INFINITY
}

/**
 * Consumes a due checkpoint and returns the remaining TTL to record, in seconds, or undefined if
 * there is nothing to record.
 *
 * Source: findDueScheduledCheckpoints.
 */
export function takeDueCheckpoint(lease: Lease, nowUs: number): number | undefined {
  if (lease.nextCheckpointUs > nowUs) return undefined
  lease.nextCheckpointUs = Number.POSITIVE_INFINITY
  const seconds = Math.ceil((lease.expiryUs - nowUs) / SECOND_US)
  return seconds <= 0 || seconds >= lease.ttlSeconds ? undefined : seconds
}

export function checkpointLease(
  leases: Lessor,
  lease: Lease,
  checkpoint: Lease['checkpoint'],
): void {
  lease.checkpoint = checkpoint
  if (checkpoint.isPersisted) addRecord(leases, toRecord(lease))
}

/** A lease as the database stores it: without its deadline and its keys. */
interface LeaseRecord {
  readonly id: LeaseId
  /** Null once the lease is revoked. */
  readonly ttlSeconds: number | null
  /** The persisted remaining TTL, or 0. */
  readonly checkpointSeconds: number
}

const toRecord = ({ id, ttlSeconds, checkpoint }: Lease): LeaseRecord => ({
  id,
  ttlSeconds,
  checkpointSeconds: checkpoint.isPersisted ? checkpoint.seconds : 0,
})

/** Appends a record, and starts a new array once most records are outdated. */
function addRecord(leases: Lessor, record: LeaseRecord): void {
  if (leases.records.length < 2 * leases.byId.size) leases.records.push(record)
  else leases.records = [...leases.byId.values()].map(toRecord)
}

/** The leases in a database: the result of the first `count` records. */
export interface SavedLeases {
  readonly digest: number
  readonly records: readonly LeaseRecord[]
  readonly count: number
}

export function saveLeases({ digest, records }: Lessor): SavedLeases {
  return { digest, records, count: records.length }
}

/** Returns the saved leases. The caller attaches their keys. */
export function recoverLeases({ digest, records, count }: SavedLeases): Lessor {
  const leases = { ...createLessor(), digest, records: records.slice(0, count) }
  for (const { id, ttlSeconds, checkpointSeconds: seconds } of leases.records) {
    if (ttlSeconds === null) leases.byId.delete(id)
    else {
      const checkpoint = { seconds, isPersisted: true }
      leases.byId.set(id, { ...createLease(id, ttlSeconds), checkpoint })
    }
  }
  return leases
}
