import { foldNumber, hashText } from '../../base/hash.ts'

/** Id of a lease: a 64-bit number as decimal text; `0` is none. */
export type LeaseId = string

/** One lease. Only the functions of this file change it. */
export interface Lease {
  readonly id: LeaseId
  /** Whole seconds. */
  readonly ttlSeconds: number
  /** Monotonic clock; infinite on members that do not lead: they count no time. */
  endsUs: number
  readonly keys: Set<string>
  /** What it had left when that was noted last: a new leader goes on from there. 0: nothing is noted. */
  noted: { readonly seconds: number; readonly isKept: boolean }
  /** When that is noted next: monotonic clock of the member that counts; infinite when it is not. */
  notedNextUs: number
}

/** Nothing is noted of a lease. */
const UNNOTED = { seconds: 0, isKept: false } as const

/**
 * All leases of a member, a pure core: times are handed in, in microseconds.
 *
 * Source: etcd v3.4.23, lease/lessor.go.
 */
export interface Leases {
  readonly byId: Map<LeaseId, Lease>
  /** The lease that each key hangs on. */
  readonly byKey: Map<string, LeaseId>
  /** Whether this member counts their time: it leads. */
  isCounting: boolean
  /** 32-bit hash of what was granted and revoked; 0 before. */
  digest: number
}

/** Why a lease is refused. */
export type LeaseRefusal = 'lease-exists' | 'lease-not-found' | 'ttl-too-large'

/** Source: etcd v3.4.23, lease/lessor.go, MaxLeaseTTL. */
const MAX_SECONDS = 9_000_000_000
const SECOND_US = 1_000_000

/** From so many leases on, a new leader spreads their ends. Source: leaseRevokeRate. */
const MANY_LEASES = 1000
/** So many may then end within a second. */
const MAX_ENDS = 750

/** No leases, and nobody who counts. */
export function createLeases(): Leases {
  return { byId: new Map(), byKey: new Map(), isCounting: false, digest: 0 }
}

/** A copy that goes its own way. */
export function cloneLeases({ byId, byKey, isCounting, digest }: Leases): Leases {
  const copied = new Map<LeaseId, Lease>()
  for (const [id, lease] of byId) copied.set(id, { ...lease, keys: new Set(lease.keys) })
  return { byId: copied, byKey: new Map(byKey), isCounting, digest }
}

function createLease(id: LeaseId, ttlSeconds: number, keys: Set<string>): Lease {
  const never = Number.POSITIVE_INFINITY
  return { id, ttlSeconds, endsUs: never, keys, noted: UNNOTED, notedNextUs: never }
}

/** Grants a lease; a short lifetime is raised to the least one. */
export function grantLease(
  leases: Leases,
  { id, ttlSeconds }: { readonly id: LeaseId; readonly ttlSeconds: number },
  { leastSeconds, nowUs }: { readonly leastSeconds: number; readonly nowUs: number },
): Lease | { readonly refused: LeaseRefusal } {
  if (ttlSeconds > MAX_SECONDS) return { refused: 'ttl-too-large' }
  if (leases.byId.has(id)) return { refused: 'lease-exists' }
  const seconds = Math.max(ttlSeconds, leastSeconds)
  const endsUs = leases.isCounting ? nowUs + seconds * SECOND_US : Number.POSITIVE_INFINITY
  const lease: Lease = createLease(id, seconds, new Set())
  lease.endsUs = endsUs
  leases.byId.set(id, lease)
  leases.digest = foldNumber(hashText(id, leases.digest), seconds)
  return lease
}

/** Ends a lease; gives its keys in byte order, which are to be deleted. Undefined: it is unknown. */
export function revokeLease(leases: Leases, id: LeaseId): readonly string[] | undefined {
  const lease = leases.byId.get(id)
  if (lease === undefined) return undefined
  leases.byId.delete(id)
  leases.digest = hashText(id, leases.digest)
  for (const key of lease.keys) leases.byKey.delete(key)
  return [...lease.keys].sort()
}

/** A key hangs on this lease from now on, and on no other; on none with the id 0. */
export function attachKey({ byId, byKey }: Leases, key: string, id: LeaseId): void {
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

/** Begins the lifetime of a lease anew. */
export function renewLease(lease: Lease, nowUs: number): void {
  lease.endsUs = nowUs + lease.ttlSeconds * SECOND_US
}

/** Whole seconds that a lease has left, rounded down towards zero; 0 when its time is over. */
export function secondsLeft({ endsUs }: Lease, nowUs: number): number {
  return Math.max(0, Math.trunc((endsUs - nowUs) / SECOND_US))
}

/** Leases by the time they have left; of equal ones the older first. */
export function byTimeLeft({ byId }: Leases): readonly Lease[] {
  return [...byId.values()].sort((one, other) =>
    one.endsUs === other.endsUs ? 0 : one.endsUs - other.endsUs,
  )
}

/**
 * This member leads: every lease has its whole lifetime again, and some time more in which clients can find the
 * new leader.
 *
 * @param isRenewed False: nothing but that time is left of them.
 *
 * Source: etcd v3.4.23, lease/lessor.go, Promote.
 */
export function beginCounting(
  leases: Leases,
  nowUs: number,
  { extraUs, isRenewed }: { readonly extraUs: number; readonly isRenewed: boolean },
): void {
  leases.isCounting = true
  for (const lease of leases.byId.values()) {
    lease.endsUs = nowUs + (isRenewed ? secondsDue(lease) * SECOND_US : 0) + extraUs
  }
  if (leases.byId.size >= MANY_LEASES) spreadEnds(byTimeLeft(leases))
}

/** Leases that expire close together. */
interface Burst {
  readonly startUs: number
  readonly leases: Lease[]
}

/** Limits the expiry rate: beyond its first 750, the leases of a burst get evenly spaced deadlines. */
function spreadEnds(soonestFirst: readonly Lease[]): void {
  const bursts: Burst[] = []
  for (const lease of soonestFirst) {
    const open = bursts.at(-1)
    if (open !== undefined && lease.endsUs <= open.startUs + reachUs(open)) open.leases.push(lease)
    else bursts.push({ startUs: lease.endsUs, leases: [lease] })
  }
  for (const burst of bursts) {
    for (const [index, lease] of burst.leases.entries()) {
      if (index >= MAX_ENDS) lease.endsUs = slotUs(burst, index + 1)
    }
  }
}

/** The deadline of the lease with a 1-based rank in an overfull burst. */
const slotUs = ({ startUs }: Burst, rank: number): number =>
  startUs + Math.floor((SECOND_US * rank) / MAX_ENDS)

/** How far a burst extends: one second or, once it is overfull, the delay of its last lease. */
function reachUs(burst: Burst): number {
  const { length } = burst.leases
  const overflowing = length > MAX_ENDS ? burst.leases.at(-1) : undefined
  return overflowing === undefined ? SECOND_US : slotUs(burst, length) - overflowing.endsUs
}

/** Another member leads: nobody here knows how long leases last. */
export function endCounting(leases: Leases): void {
  leases.isCounting = false
  for (const lease of leases.byId.values()) {
    lease.endsUs = Number.POSITIVE_INFINITY
    lease.notedNextUs = Number.POSITIVE_INFINITY
  }
}

const secondsDue = ({ noted, ttlSeconds }: Lease): number => noted.seconds || ttlSeconds

/** What longer leases have left is noted so often. Source: defaultLeaseCheckpointInterval. */
const NOTE_SECONDS = 300

/** Sets when it is noted next how long a lease has left. Source: lease/lessor.go, scheduleCheckpointIfNeeded. */
export function planNote(lease: Lease, nowUs: number): void {
  const isLong = secondsDue(lease) > NOTE_SECONDS
  lease.notedNextUs = isLong ? nowUs + NOTE_SECONDS * SECOND_US : Number.POSITIVE_INFINITY
}

/** What is to be noted now of a lease; undefined when nothing is. Source: findDueScheduledCheckpoints. */
export function dueNote(lease: Lease, nowUs: number): number | undefined {
  if (lease.notedNextUs > nowUs) return undefined
  lease.notedNextUs = Number.POSITIVE_INFINITY
  const seconds = Math.ceil((lease.endsUs - nowUs) / SECOND_US)
  return seconds <= 0 || seconds >= lease.ttlSeconds ? undefined : seconds
}

/** Leases as a snapshot holds them. */
export interface SavedLeases {
  readonly digest: number
  readonly leases: readonly {
    readonly id: LeaseId
    readonly ttlSeconds: number
    readonly keys: readonly string[]
    /** What it had left when that was noted, where a restart keeps it. */
    readonly notedSeconds?: number
  }[]
}

/** What a snapshot holds of leases: not how long they last. */
export function saveLeases({ byId, digest }: Leases): SavedLeases {
  const leases = [...byId.values()].map(({ id, ttlSeconds, keys, noted }) => {
    const saved = { id, ttlSeconds, keys: [...keys] }
    return noted.isKept ? { ...saved, notedSeconds: noted.seconds } : saved
  })
  return { digest, leases }
}

/** The leases that were saved. */
export function recoverLeases(saved: SavedLeases): Leases {
  const leases = createLeases()
  leases.digest = saved.digest
  for (const { id, ttlSeconds, keys, notedSeconds } of saved.leases) {
    const lease = createLease(id, ttlSeconds, new Set(keys))
    if (notedSeconds !== undefined) lease.noted = { seconds: notedSeconds, isKept: true }
    leases.byId.set(id, lease)
    for (const key of keys) leases.byKey.set(key, id)
  }
  return leases
}
