import { memoize } from '../../../base/memoize.ts'
import type { System } from '../../../sim/host/system.ts'
import { removeKey } from '../../v2store/remove.ts'
import type { Store } from '../../v2store/store.ts'
import { createKey, setKey, updateKey } from '../../v2store/write.ts'
import { type HexId, raftIdOf } from '../ids.ts'
import { say } from '../logger.ts'
import type { Member } from '../member.ts'

/** Who belongs to the cluster, as this member has applied it; written to the store below `/0`, too. */
export interface Membership {
  readonly clusterId: HexId
  members: Map<HexId, Member>
  /** Members as a first start knows them, before their entries are applied. */
  listed: readonly Member[]
  /** Ids that were removed: they never come back. */
  readonly removed: Set<HexId>
  /** Ids by their numbers inside Raft; a member that was ever heard of stays. */
  readonly names: Map<number, HexId>
  /** "3.4.0"; null until the members have agreed. */
  version: string | null
}

/** A cluster of which only the own id is known. */
export function createMembership(clusterId: HexId, ownId: HexId): Membership {
  const names = new Map([[raftIdOf(ownId), ownId]])
  return { clusterId, members: new Map(), listed: [], removed: new Set(), names, version: null }
}

/** The member's id that a number inside Raft stands for; empty for 0, which is no member. */
export function idOf({ names }: Membership, raftId: number): HexId {
  return names.get(raftId) ?? ''
}

/** A copy that goes its own way. */
export function cloneMembership(membership: Membership): Membership {
  return {
    ...membership,
    members: new Map(membership.members),
    removed: new Set(membership.removed),
    names: new Map(membership.names),
  }
}

/** A change of the membership as it stands in the log. */
export interface MemberChange {
  readonly kind: 'add' | 'promote' | 'remove' | 'update'
  readonly member: Member
}

/** Why a change is refused when it is applied. Source: etcd v3.4.23, membership/errors.go. */
export const CHANGE_REFUSALS = {
  'id-removed': 'membership: ID removed',
  'id-exists': 'membership: ID exists',
  'id-not-found': 'membership: ID not found',
  'peer-url-exists': 'membership: peerURL exists',
  'too-many-learners': 'membership: too many learner members in cluster',
  'not-a-learner': 'membership: can only promote a learner member',
} as const

/** Names of the reasons. */
export type ChangeRefusal = keyof typeof CHANGE_REFUSALS

/** Learners that a cluster may have. Source: etcd v3.4.23, membership/cluster.go, maxLearners. */
const MAX_LEARNERS = 1

/**
 * Whether a change may be applied; asked when its entry is applied, by every member alike.
 *
 * Source: etcd v3.4.23, etcdserver/api/membership/cluster.go, ValidateConfigurationChange.
 */
export function refusalOf(
  { members, removed }: Membership,
  { kind, member }: MemberChange,
): ChangeRefusal | undefined {
  if (removed.has(member.id)) return 'id-removed'
  const known = members.get(member.id)
  switch (kind) {
    case 'add':
      if (known !== undefined) return 'id-exists'
      if (usesUrlOf(members.values(), member)) return 'peer-url-exists'
      return member.isLearner && countLearners(members.values()) >= MAX_LEARNERS
        ? 'too-many-learners'
        : undefined
    case 'promote':
      if (known === undefined) return 'id-not-found'
      return known.isLearner ? undefined : 'not-a-learner'
    case 'remove':
      return known === undefined ? 'id-not-found' : undefined
    case 'update':
      if (known === undefined) return 'id-not-found'
      return usesUrlOf(members.values(), member) ? 'peer-url-exists' : undefined
  }
}

function usesUrlOf(members: Iterable<Member>, { id, peerUrls }: Member): boolean {
  for (const other of members) {
    if (other.id !== id && other.peerUrls.some((url) => peerUrls.includes(url))) return true
  }
  return false
}

function countLearners(members: Iterable<Member>): number {
  let count = 0
  for (const { isLearner } of members) if (isLearner) count += 1
  return count
}

const memberPath = (id: HexId): string => `/0/members/${id}`

/** Where a member's name and client URLs stand. */
export const attributesPath = (id: HexId): string => `${memberPath(id)}/attributes`

/** Where the version of the cluster stands. */
export const VERSION_PATH = '/0/version'

/** Membership entries live for ever and are never shown with a lifetime. */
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

/** Counts two changes of the store: the member goes, and its id is remembered. */
export function removeMember(membership: Membership, store: Store, id: HexId): void {
  removeKey(store, memberPath(id), { isDirectory: true, isRecursive: true, nowUs: 0 })
  createKey(store, `/0/removed_members/${id}`, permanent(''))
  membership.members.delete(id)
  membership.removed.add(id)
}

/** New peer URLs of a member, or its promotion. */
export function updateRaftAttributes(membership: Membership, store: Store, member: Member): void {
  updateKey(store, `${memberPath(member.id)}/raftAttributes`, permanent(raftAttributes(member)))
  membership.members.set(member.id, member)
}

/** What a member publishes of itself. */
interface Attributes {
  readonly name: string
  readonly clientUrls: readonly string[]
}

/** A published name as the store and the log hold it. */
export function renderAttributes({ name, clientUrls }: Attributes): string {
  return JSON.stringify({ ...(name === '' ? {} : { name }), clientURLs: clientUrls })
}

function readAttributes(value: string): Attributes {
  const { name = '', clientURLs: clientUrls = [] } = JSON.parse(value)
  return { name, clientUrls }
}

/** Members publish the same again whenever they start, and each applies it. */
const attributesIn = memoize(readAttributes)

/** Takes over what a member published, if it is still there. */
export function updateAttributes(
  membership: Membership,
  store: Store,
  { id, value }: { readonly id: HexId; readonly value: string },
): void {
  const member = membership.members.get(id)
  if (member === undefined) return
  const { peerUrls, isLearner } = member
  const { name, clientUrls } = attributesIn(value)
  membership.members.set(id, { id, name, peerUrls, clientUrls, isLearner })
  setKey(store, attributesPath(id), permanent(value))
}

/** Notes the version that the members agreed on. Source: etcd v3.4.23, membership/cluster.go, SetVersion. */
export function setClusterVersion(
  membership: Membership,
  store: Store,
  version: string,
  system: System,
): void {
  const { version: before } = membership
  membership.version = version
  setKey(store, VERSION_PATH, permanent(version))
  const text =
    before === null
      ? `set the initial cluster version to ${shortVersion(version)}`
      : `updated the cluster version from ${shortVersion(before)} to ${shortVersion(version)}`
  say(system, 'N', 'etcdserver/membership', text)
  say(system, 'I', 'etcdserver/api', `enabled capabilities for version ${shortVersion(version)}`)
}

/** "3.4" of "3.4.0". */
export const shortVersion = (version: string): string => version.split('.').slice(0, 2).join('.')

/** The timer of the leader's next look at the members' versions. */
export const VERSION_TIMER = 'version-monitor'

/** A leader's first entry is applied: time to look. Every member hears of it, the leader acts. */
export function forceVersionCheck(system: System): void {
  system.setTimer(VERSION_TIMER, 0, 0)
}

/** A key as a snapshot holds it; the value of a directory is null. */
interface SavedKey {
  readonly path: string
  readonly value: string | null
}

/** Learns the ids of all members in a store, of those that were removed, too. */
export function learnNames({ names }: Membership, entries: readonly SavedKey[]): void {
  for (const { path } of entries) {
    const [, id] = /^\/0\/(?:removed_)?members\/([0-9a-f]+)$/.exec(path) ?? []
    if (id !== undefined) names.set(raftIdOf(id), id)
  }
}

/** Reads the membership back from a store, as after a snapshot. */
export function recoverMembership(membership: Membership, entries: readonly SavedKey[]): void {
  learnNames(membership, entries)
  const values = new Map<string, string>()
  for (const { path, value } of entries) {
    if (value !== null && path.startsWith('/0/')) values.set(path, value)
  }
  membership.members = new Map()
  membership.removed.clear()
  membership.version = values.get(VERSION_PATH) ?? null
  for (const [path, value] of values) {
    const [, removed] = /^\/0\/removed_members\/([0-9a-f]+)$/.exec(path) ?? []
    if (removed !== undefined) membership.removed.add(removed)
    const [, id] = /^\/0\/members\/([0-9a-f]+)\/raftAttributes$/.exec(path) ?? []
    if (id === undefined) continue
    const { peerURLs: peerUrls, isLearner = false } = JSON.parse(value)
    const published = readAttributes(values.get(attributesPath(id)) ?? '{}')
    membership.members.set(id, { id, peerUrls, isLearner, ...published })
  }
}
