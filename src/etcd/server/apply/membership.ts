import { memoize } from '../../../base/memoize.ts'
import type { System } from '../../../sim/host/system.ts'
import { identifyPeer } from '../../shared/emit.ts'
import type { PeerIdentity } from '../../shared/event.ts'
import { peekNode } from '../../v2store/read.ts'
import { removeKey } from '../../v2store/remove.ts'
import type { Store } from '../../v2store/store.ts'
import { createKey, setKey, updateKey } from '../../v2store/write.ts'
import { type HexId, toRaftId } from '../ids.ts'
import type { Member } from '../member.ts'

/** The cluster membership as applied by this member. It is mirrored in the v2 store under `/0`. */
export interface Membership {
  readonly clusterId: HexId
  members: Map<HexId, Member>
  /** The members in the database, including its open batch. */
  stored: StoredMembers
  /** The member list known at first startup, before the conf change entries are applied. */
  initialMembers: readonly Member[]
  /** IDs of removed members, which can never rejoin. */
  readonly removed: Set<HexId>
  /** Maps Raft IDs to member IDs. Entries are never deleted, even for removed members. */
  readonly idsByRaftId: Map<number, HexId>
  /** The cluster version, such as "3.4.0"; null until it is decided. */
  version: string | null
  /** The target cluster version of the downgrade in progress, or null if there is no downgrade. */
  downgradeTarget: string | null
}

/** The members in the backend database; see stored-members.ts. */
export interface StoredMembers {
  /** The index of the entry that last changed them. */
  readonly index: number
  readonly members: readonly Member[]
  readonly removed: readonly HexId[]
  /** The learners that an update has listed as voters. */
  readonly unlisted?: readonly HexId[]
}

export const NO_STORED_MEMBERS: StoredMembers = { index: 0, members: [], removed: [] }

/** Creates an empty membership that knows only the local member's ID. */
export function createMembership(clusterId: HexId, ownId: HexId): Membership {
  const idsByRaftId = new Map([[toRaftId(ownId), ownId]])
  return {
    clusterId,
    members: new Map(),
    stored: NO_STORED_MEMBERS,
    initialMembers: [],
    removed: new Set(),
    idsByRaftId,
    version: null,
    downgradeTarget: null,
  }
}

/** Returns the member ID for a Raft ID, or an empty string for 0 (none) or an unknown ID. */
export function toMemberId({ idsByRaftId }: Membership, raftId: number): HexId {
  return idsByRaftId.get(raftId) ?? ''
}

/** Returns the fields that identify a member in an event. */
export const describeMember = ({ id, name, peerUrls }: Member, system: System): PeerIdentity =>
  identifyPeer(system, { id, name, url: peerUrls[0] })

const findMember = ({ members, initialMembers }: Membership, id: HexId): Member | undefined =>
  members.get(id) ?? initialMembers.find((initial) => initial.id === id)

/** Like `describeMember`, for a Raft ID. All fields are empty for 0 (none) or an unknown ID. */
export function describePeer(membership: Membership, raftId: number, system: System): PeerIdentity {
  const id = toMemberId(membership, raftId)
  const member = findMember(membership, id)
  return identifyPeer(system, { id, name: member?.name ?? '', url: member?.peerUrls[0] })
}

export function cloneMembership(membership: Membership): Membership {
  return {
    ...membership,
    members: new Map(membership.members),
    removed: new Set(membership.removed),
    idsByRaftId: new Map(membership.idsByRaftId),
  }
}

/** A membership change as stored in the Raft log. */
export interface MemberChange {
  readonly kind: 'add' | 'promote' | 'remove' | 'update'
  readonly member: Member
}

/**
 * Errors that reject a membership change at apply time. Source: etcd v3.4.23, membership/errors.go.
 */
export const MEMBER_CHANGE_ERRORS = {
  'id-removed': 'membership: ID removed',
  'id-exists': 'membership: ID exists',
  'id-not-found': 'membership: ID not found',
  'peer-url-exists': 'membership: peerURL exists',
  'too-many-learners': 'membership: too many learner members in cluster',
  'not-a-learner': 'membership: can only promote a learner member',
} as const

export type MemberChangeError = keyof typeof MEMBER_CHANGE_ERRORS

/**
 * Validates a membership change at apply time, so that all members reach the same result.
 * Source: etcd v3.4.23, etcdserver/api/membership/cluster.go, ValidateConfigurationChange.
 */
export function validateMemberChange(
  { members, removed }: Pick<Membership, 'members' | 'removed'>,
  { kind, member }: MemberChange,
  maxLearners: number,
): MemberChangeError | undefined {
  if (removed.has(member.id)) return 'id-removed'
  const existing = members.get(member.id)
  switch (kind) {
    case 'add':
      if (existing !== undefined) return 'id-exists'
      if (hasPeerUrlConflict(members.values(), member)) return 'peer-url-exists'
      return member.isLearner && countLearners(members.values()) >= maxLearners
        ? 'too-many-learners'
        : undefined
    case 'promote':
      if (existing === undefined) return 'id-not-found'
      return existing.isLearner ? undefined : 'not-a-learner'
    case 'remove':
      return existing === undefined ? 'id-not-found' : undefined
    case 'update':
      if (existing === undefined) return 'id-not-found'
      return hasPeerUrlConflict(members.values(), member) ? 'peer-url-exists' : undefined
  }
}

function hasPeerUrlConflict(members: Iterable<Member>, { id, peerUrls }: Member): boolean {
  for (const other of members) {
    if (other.id !== id && other.peerUrls.some((url) => peerUrls.includes(url))) return true
  }
  return false
}

export function countLearners(members: Iterable<Member>): number {
  let count = 0
  for (const { isLearner } of members) if (isLearner) count += 1
  return count
}

const memberPath = (id: HexId): string => `/0/members/${id}`
export const removedMemberPath = (id: HexId): string => `/0/removed_members/${id}`

/** Returns the v2 store key that holds a member's name and client URLs. */
export const memberAttributesPath = (id: HexId): string => `${memberPath(id)}/attributes`

/** The v2 store key that holds the cluster version. */
export const CLUSTER_VERSION_PATH = '/0/version'

/**
 * The v2 store key that holds the target version of a downgrade.
 *
 * Departure: etcd keeps the target version in the backend database.
 * See `versions-stored-at-once` in docs/fidelity.md.
 */
const DOWNGRADE_PATH = '/0/downgrade'

/** Write options for a membership key, which never has a TTL. */
function permanent(value: string) {
  return { value, expirationUs: null, nowUs: 0, isDirectory: false, isInOrder: false }
}

function raftAttributes({ peerUrls, isLearner }: Member): string {
  return JSON.stringify({ peerURLs: peerUrls, ...(isLearner ? { isLearner } : {}) })
}

/** Source: etcd v3.4.23, etcdserver/api/membership/cluster.go, AddMember; store.go. */
export function addMember(membership: Membership, store: Store, member: Member): void {
  createKey(store, `${memberPath(member.id)}/raftAttributes`, permanent(raftAttributes(member)))
  membership.members.set(member.id, member)
}

/**
 * Removes a member. This makes two store writes: one deletes the member and one records its ID as
 * removed.
 */
export function removeMember(membership: Membership, store: Store, id: HexId): void {
  removeKey(store, memberPath(id), { isDirectory: true, isRecursive: true, nowUs: 0 })
  createKey(store, removedMemberPath(id), permanent(''))
  membership.members.delete(id)
  membership.removed.add(id)
}

/** Stores a member's new peer URLs or its promotion. */
export function updateRaftAttributes(membership: Membership, store: Store, member: Member): void {
  updateKey(store, `${memberPath(member.id)}/raftAttributes`, permanent(raftAttributes(member)))
  membership.members.set(member.id, member)
}

/** The attributes that a member publishes at startup. */
interface Attributes {
  readonly name: string
  readonly clientUrls: readonly string[]
}

/** Encodes a member's attributes as the JSON stored in the log and the v2 store. */
export function encodeMemberAttributes({ name, clientUrls }: Attributes): string {
  return JSON.stringify({ ...(name === '' ? {} : { name }), clientURLs: clientUrls })
}

function parseAttributes(value: string): Attributes {
  const { name = '', clientURLs: clientUrls = [] } = JSON.parse(value)
  return { name, clientUrls }
}

/**
 * Memoized: a member publishes the same attributes at every start, and every member applies them.
 */
const parseAttributesCached = memoize(parseAttributes)

/** Applies a member's published attributes, unless it has been removed. Returns false if it is unknown. */
export function updateAttributes(
  membership: Membership,
  store: Store,
  { id, value }: { readonly id: HexId; readonly value: string },
): boolean {
  if (peekNode(store, memberPath(id)) !== undefined)
    setKey(store, memberAttributesPath(id), permanent(value))
  if (membership.removed.has(id)) return true
  const member = findMember(membership, id)
  if (member === undefined) return false
  const { peerUrls, isLearner } = member
  const { name, clientUrls } = parseAttributesCached(value)
  membership.members.set(id, { id, name, peerUrls, clientUrls, isLearner })
  return true
}

export function storeClusterVersion(membership: Membership, store: Store, version: string): void {
  membership.version = version
  setKey(store, CLUSTER_VERSION_PATH, permanent(version))
}

export function storeDowngradeTarget(
  membership: Membership,
  store: Store,
  target: string | null,
): void {
  membership.downgradeTarget = target
  setKey(store, DOWNGRADE_PATH, permanent(target ?? ''))
}

/** Timer for the leader's next check of the members' versions. */
export const VERSION_MONITOR_TIMER = 'version-monitor'

/** Triggers the version monitor immediately. It runs on every member, but only the leader acts. */
export function forceVersionCheck(system: System): void {
  system.setTimer(VERSION_MONITOR_TIMER, 0, 0)
}

/** A v2 store key in a snapshot. A directory has a null value. */
export interface SavedKey {
  readonly path: string
  readonly value: string | null
}

/** Records the IDs of all current and removed members found in a saved store. */
export function recordMemberIds({ idsByRaftId }: Membership, entries: readonly SavedKey[]): void {
  for (const { path } of entries) {
    const [, id] = /^\/0\/(?:removed_)?members\/([0-9a-f]+)$/.exec(path) ?? []
    if (id !== undefined) idsByRaftId.set(toRaftId(id), id)
  }
}

/** Rebuilds the membership from a saved store, such as a snapshot. */
export function recoverMembership(membership: Membership, entries: readonly SavedKey[]): void {
  const valueAt = (key: string) => entries.find(({ path }) => path === key)?.value
  membership.version = valueAt(CLUSTER_VERSION_PATH) ?? null
  membership.downgradeTarget = valueAt(DOWNGRADE_PATH) || null
  recoverMembers(membership, entries)
}

/** Rebuilds the current and the removed members from a saved store. */
export function recoverMembers(membership: Membership, entries: readonly SavedKey[]): void {
  recordMemberIds(membership, entries)
  const values = new Map<string, string>()
  for (const { path, value } of entries) {
    if (value !== null && path.startsWith('/0/')) values.set(path, value)
  }
  membership.members = new Map()
  membership.removed.clear()
  for (const [path, value] of values) {
    const [, removed] = /^\/0\/removed_members\/([0-9a-f]+)$/.exec(path) ?? []
    if (removed !== undefined) membership.removed.add(removed)
    const [, id] = /^\/0\/members\/([0-9a-f]+)\/raftAttributes$/.exec(path) ?? []
    if (id === undefined) continue
    const { peerURLs: peerUrls, isLearner = false } = JSON.parse(value)
    const published = parseAttributes(values.get(memberAttributesPath(id)) ?? '{}')
    membership.members.set(id, { id, peerUrls, isLearner, ...published })
  }
}
