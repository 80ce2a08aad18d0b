import { fold32, foldValue } from '../../../../base/hash.ts'
import {
  cloneUsers,
  createUsers,
  digestUsers,
  recoverUsers,
  type SavedUsers,
  saveUsers,
  type Users,
} from '../../../auth/store.ts'
import {
  cloneLeases,
  createLeases,
  type Leases,
  recoverLeases,
  type SavedLeases,
  saveLeases,
} from '../../../lease/lessor.ts'
import type { Change } from '../../../mvcc/event.ts'
import {
  cloneMvcc,
  createMvcc,
  type Mvcc,
  recoverMvcc,
  type SavedMvcc,
  saveMvcc,
} from '../../../mvcc/mvcc.ts'

/** An alarm that stands. `memberId`: unsigned decimal, as given; nobody checks it. */
export interface Alarm {
  readonly memberId: string
  readonly alarm: number
}

/** What an alarm lets refuse many requests. */
export type Guard = 'no-space' | 'corrupt'

/**
 * What stands before the state. An alarm that is raised takes the place of all checks; after a start alarms stand in
 * front of them.
 *
 * Source: etcd v3.4.23, etcdserver/apply.go, Alarm; server.go, restoreAlarms.
 */
export interface Gate {
  readonly guards: readonly Guard[]
  /** Whether permissions and the quota are looked at. */
  readonly isChecked: boolean
}

/** Nothing but the usual checks. */
export const OPEN_GATE: Gate = { guards: [], isChecked: true }

/** Who holds a token, and until when without using it: monotonic clock. */
export interface Token {
  readonly user: string
  readonly untilUs: number
}

/** What the log makes of version 3's requests, and what only this member knows of them. */
export interface Backend {
  keys: Mvcc
  leases: Leases
  users: Users
  /** 32-bit hash of the users; 0 before their first change. */
  usersDigest: number
  alarms: readonly Alarm[]
  gate: Gate
  /** Bytes of the database file, and how many of them are in use. */
  size: { readonly file: number; readonly used: number }
  readonly tokens: Map<string, Token>
  /** Changes that watchers here have not been told of. */
  untold: Change[]
  /** Somebody watches: changes are worth remembering. */
  isWatched: boolean
  /** All of it came in a snapshot just now. */
  isReplaced: boolean
  /** Up to this index the log is only gone through again after a start: nothing is said. */
  readonly replaysTo: number
  /** The log is being gone through again. */
  isReplaying: boolean
}

/** Bytes of an empty database. */
const EMPTY_SIZE = { file: 20_480, used: 16_384 } as const

/** No keys, leases, users or alarms. */
export function createBackend(replaysTo: number): Backend {
  return {
    keys: createMvcc(),
    leases: createLeases(),
    users: createUsers(),
    usersDigest: 0,
    alarms: [],
    gate: OPEN_GATE,
    size: EMPTY_SIZE,
    tokens: new Map(),
    untold: [],
    isWatched: false,
    isReplaced: false,
    replaysTo,
    isReplaying: replaysTo > 0,
  }
}

/** A copy that goes its own way. */
export function cloneBackend(backend: Backend): Backend {
  const { keys, leases, users, tokens, untold } = backend
  return {
    ...backend,
    keys: cloneMvcc(keys),
    leases: cloneLeases(leases),
    users: cloneUsers(users),
    tokens: new Map(tokens),
    untold: [...untold],
  }
}

/** 32-bit hash of what all members agree on; 0 as long as nobody has used version 3. */
export function digestBackend({ keys, leases, usersDigest, alarms }: Backend): number {
  const { digest, compacted } = keys
  const isUsed = digest !== 0 || compacted !== -1 || leases.digest !== 0 || usersDigest !== 0
  if (!isUsed && alarms.length === 0) return 0
  const hash = fold32(fold32(digest, compacted), leases.digest)
  return foldValue(fold32(hash, usersDigest), alarms)
}

/** Everything of version 3 that a snapshot holds. */
export interface SavedBackend {
  readonly keys: SavedMvcc
  readonly leases: SavedLeases
  readonly users: SavedUsers
  readonly alarms: readonly Alarm[]
  readonly size: Backend['size']
}

/** What a snapshot holds; undefined as long as nobody has used version 3. */
export function saveBackend(backend: Backend): SavedBackend | undefined {
  if (digestBackend(backend) === 0) return undefined
  const { keys, leases, users, alarms, size } = backend
  return {
    keys: saveMvcc(keys),
    leases: saveLeases(leases),
    users: saveUsers(users),
    alarms,
    size,
  }
}

/**
 * Takes over what was saved. Alarms stand guard again.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applySnapshot and restoreAlarms.
 */
export function recoverBackend(backend: Backend, saved: SavedBackend | undefined): void {
  const fresh = createBackend(0)
  const { keys, leases, users, alarms, size } = saved ?? {}
  backend.keys = keys === undefined ? fresh.keys : recoverMvcc(keys)
  backend.leases = leases === undefined ? fresh.leases : recoverLeases(leases)
  backend.users = users === undefined ? fresh.users : recoverUsers(users)
  backend.usersDigest = digestUsers(backend.users)
  backend.alarms = alarms ?? []
  backend.size = size ?? EMPTY_SIZE
  backend.gate = gateAfterStart(backend.alarms)
  backend.untold = []
  backend.isReplaced = true
}

/** What stands before the state after a start. */
export function gateAfterStart(alarms: readonly Alarm[]): Gate {
  const isRaised = (type: number): boolean => alarms.some(({ alarm }) => alarm === type)
  const guards: Guard[] = []
  if (isRaised(ALARM_TYPE.CORRUPT)) guards.push('corrupt')
  if (isRaised(ALARM_TYPE.NOSPACE)) guards.push('no-space')
  return guards.length === 0 ? OPEN_GATE : { guards, isChecked: true }
}

/** Kinds of alarms, as messages number them. */
export const ALARM_TYPE = { NONE: 0, NOSPACE: 1, CORRUPT: 2 } as const

/** Bytes of a page of the file. */
const PAGE_BYTES = 4096

/** The size of a file with so much in it. */
export const fileSize = (used: number): number => Math.ceil(used / PAGE_BYTES) * PAGE_BYTES

/** Bytes that a change takes in the file, as measured. */
export function storedSize({ key, value }: Change): number {
  return Math.ceil((key.length + value.length + 110) * 1.088)
}
