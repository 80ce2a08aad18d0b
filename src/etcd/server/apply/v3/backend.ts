import { foldValue, hashCombine } from '../../../../base/hash.ts'
import {
  type AuthStore,
  cloneAuthStore,
  createAuthStore,
  digestAuthStore,
  recoverAuthStore,
  type SavedAuthStore,
  saveAuthStore,
} from '../../../auth/store.ts'
import {
  attachKey,
  cloneLessor,
  createLessor,
  type Lessor,
  recoverLeases,
  type SavedLeases,
  saveLeases,
} from '../../../lease/lessor.ts'
import type { Change } from '../../../mvcc/event.ts'
import type { KeyHash } from '../../../mvcc/key-hash.ts'
import {
  cloneMvcc,
  createMvcc,
  type Mvcc,
  recoverMvcc,
  type SavedMvcc,
  saveMvcc,
} from '../../../mvcc/mvcc.ts'
import { type MemberRules, REAL_MEMBER_RULES } from '../../bug-hooks.ts'

/** An active alarm. `memberId` is an unsigned decimal string, which is not validated. */
export interface Alarm {
  readonly memberId: string
  readonly alarm: number
}

/** A restriction that an active alarm places on requests. */
export type AlarmGuard = 'no-space' | 'corrupt'

/**
 * The checks that run before a request is applied. A newly raised alarm replaces the permission and
 * quota checks; after a restart, alarm guards run in addition to them.
 * Source: etcd v3.4.23, etcdserver/apply.go, Alarm; server.go, restoreAlarms.
 */
export interface ApplyChecks {
  readonly guards: readonly AlarmGuard[]
  /** Whether permissions and the quota are checked. */
  readonly isChecked: boolean
}

/** Permission and quota checks, with no alarm guards. */
export const DEFAULT_APPLY_CHECKS: ApplyChecks = { guards: [], isChecked: true }

/** An auth token's user, and the monotonic time at which it expires unless it is used. */
export interface AuthToken {
  readonly user: string
  readonly expiresUs: number
}

/** The replicated v3 state, plus member-local bookkeeping. */
export interface Backend {
  keys: Mvcc
  leases: Lessor
  users: AuthStore
  /** 32-bit hash of the auth store; 0 until it first changes. */
  usersDigest: number
  alarms: readonly Alarm[]
  checks: ApplyChecks
  /** Size of the database file and of the part in use, in bytes. */
  size: { readonly file: number; readonly used: number }
  readonly tokens: Map<string, AuthToken>
  /** The KV hashes that this process computed at its most recent compactions, oldest first. */
  compactionHashes: readonly (KeyHash & { readonly revision: number })[]
  /** Changes that have not yet been sent to local watchers. */
  pendingChanges: Change[]
  /** True while any watcher, lock waiter or observer exists. Changes are buffered only then. */
  isWatched: boolean
  /** Set when a snapshot has replaced the state, until watchers have been restarted. */
  isReplaced: boolean
}

/** Size of an empty database, in bytes. */
const EMPTY_SIZE = { file: 20_480, used: 16_384 } as const

export function createBackend(): Backend {
  return {
    keys: createMvcc(),
    leases: createLessor(),
    users: createAuthStore(),
    usersDigest: 0,
    alarms: [],
    checks: DEFAULT_APPLY_CHECKS,
    size: EMPTY_SIZE,
    tokens: new Map(),
    compactionHashes: [],
    pendingChanges: [],
    isWatched: false,
    isReplaced: false,
  }
}

export function cloneBackend(backend: Backend): Backend {
  const { keys, leases, users, tokens, pendingChanges } = backend
  return {
    ...backend,
    keys: cloneMvcc(keys),
    leases: cloneLessor(leases),
    users: cloneAuthStore(users),
    tokens: new Map(tokens),
    pendingChanges: [...pendingChanges],
  }
}

/** Returns a 32-bit hash of the replicated v3 state, or 0 if the v3 API has never been used. */
export function digestBackend({ keys, leases, usersDigest, alarms }: Backend): number {
  const { digest, compacted } = keys
  const isUsed = digest !== 0 || compacted !== -1 || leases.digest !== 0 || usersDigest !== 0
  if (!isUsed && alarms.length === 0) return 0
  const hash = hashCombine(hashCombine(digest, compacted), leases.digest)
  return foldValue(hashCombine(hash, usersDigest), alarms)
}

/** The v3 state in a database file. */
export interface SavedBackend {
  /** See `digestBackend`. */
  readonly digest: number
  readonly keys: SavedMvcc
  readonly leases: SavedLeases
  readonly users: SavedAuthStore
  readonly alarms: readonly Alarm[]
  readonly size: Backend['size']
}

/** Returns the v3 state for a commit. The cost does not depend on the number of keys or leases. */
export function saveBackend(backend: Backend): SavedBackend {
  const { keys, leases, users, alarms, size } = backend
  return {
    digest: digestBackend(backend),
    keys: saveMvcc(keys),
    leases: saveLeases(leases),
    users: saveAuthStore(users),
    alarms,
    size,
  }
}

/**
 * Restores the v3 state from a database, and reinstalls the guards of active alarms.
 * Source: etcd v3.4.23, etcdserver/server.go, applySnapshot and restoreAlarms.
 */
export function recoverBackend(
  backend: Backend,
  { keys, leases, users, alarms, size }: SavedBackend,
  rules: MemberRules = REAL_MEMBER_RULES,
): void {
  const changes = keys.changes.slice(0, keys.count)
  backend.keys = recoverMvcc(rules.restoreKeys({ ...keys, changes }))
  backend.leases = rules.restoresLeases ? recoverLeases(leases) : createLessor()
  for (const { change } of backend.keys.latest.values())
    if (!change.isDelete) attachKey(backend.leases, change.key, change.lease)
  backend.users = recoverAuthStore(users)
  backend.usersDigest = digestAuthStore(backend.users)
  backend.alarms = alarms
  backend.size = size
  backend.checks = checksAfterRestart(alarms)
  backend.pendingChanges = []
}

/** Returns the checks that apply after a restart with these alarms active. */
export function checksAfterRestart(alarms: readonly Alarm[]): ApplyChecks {
  const isRaised = (type: number): boolean => alarms.some(({ alarm }) => alarm === type)
  const guards: AlarmGuard[] = []
  if (isRaised(ALARM_TYPE.CORRUPT)) guards.push('corrupt')
  if (isRaised(ALARM_TYPE.NOSPACE)) guards.push('no-space')
  return guards.length === 0 ? DEFAULT_APPLY_CHECKS : { guards, isChecked: true }
}

export const ALARM_TYPE = { NONE: 0, NOSPACE: 1, CORRUPT: 2 } as const

const PAGE_BYTES = 4096

/** Rounds the bytes in use up to whole pages. */
export const dbFileSize = (used: number): number => Math.ceil(used / PAGE_BYTES) * PAGE_BYTES

/** Estimates the bytes that a change occupies in the database file. The constants are measured. */
export function storedSize({ key, value }: Change): number {
  return Math.ceil((key.length + value.length + 110) * 1.088)
}
