// Sequential reference models of etcd's APIs: what a single server without faults would answer.
// They correspond to `tests/robustness/model` upstream.
//
// The models are written from the API documentation and may import nothing of the simulated stores
// or servers, so that an error which all members share is still found. Where etcd is known to
// differ from its documentation, a comment that begins with "Undocumented" says how.
//
// This file has the v3 state machine with its leases, alarms and members; v3-kv.ts has its key
// space and v3-auth.ts its users. v2.ts is the key tree of the v2 API.

import type { Message, MessageInit, MessageName } from '../../etcd/api/schema.ts'
import { type RpcResult, typedMessage } from '../../etcd/api/typed-message.ts'
import { ALL_ACCESS, type AuthChange, type AuthModel, changeAuth, NO_AUTH } from './v3-auth.ts'
import {
  cloneKvModel,
  compact,
  createKvModel,
  deleteKeys,
  deleteRange,
  getKey,
  type KeyValue,
  type KvModel,
  type KvModelRules,
  put,
  type Rejection,
  range,
  txn,
} from './v3-kv.ts'

interface Lease {
  readonly ttlSeconds: number
  /** The remaining TTL at the last checkpoint; 0 if there is none. */
  readonly checkpointSeconds: number
  /**
   * Every key that was ever put with this lease. The set only grows, so copies of a model share it.
   */
  readonly usedBy: Set<string>
}

export interface ClusterMember {
  readonly peerUrls: readonly string[]
  readonly isLearner: boolean
  /** Set on a learner that the API treats as a voter, through a known upstream bug. */
  readonly isListedAsVoter?: true
}

/** Whether the API treats a member as a learner. */
export const isListedAsLearner = (member: ClusterMember | null | undefined): boolean =>
  member?.isLearner === true && member.isListedAsVoter !== true

/** Everything that the members of a cluster replicate for the v3 API. */
export interface V3Model {
  readonly kv: KvModel
  readonly leases: Map<string, Lease>
  auth: AuthModel
  alarms: readonly Message<'AlarmMember'>[]
  /** The members, by decimal ID. Null for a removed member, whose ID cannot be used again. */
  readonly members: Map<string, ClusterMember | null>
}

export function createV3Model(): V3Model {
  return { kv: createKvModel(), leases: new Map(), auth: NO_AUTH, alarms: [], members: new Map() }
}

export function cloneV3Model(model: V3Model): V3Model {
  const { kv, leases, members } = model
  return { ...model, kv: cloneKvModel(kv), leases: new Map(leases), members: new Map(members) }
}

/** A request of the KV, Lease, Auth or Maintenance service. */
export type V3Request =
  | AuthChange
  | { readonly kind: 'range'; readonly request: Message<'RangeRequest'> }
  | { readonly kind: 'put'; readonly request: Message<'PutRequest'> }
  | { readonly kind: 'delete-range'; readonly request: Message<'DeleteRangeRequest'> }
  | { readonly kind: 'txn'; readonly request: Message<'TxnRequest'> }
  | { readonly kind: 'compaction'; readonly request: Message<'CompactionRequest'> }
  | { readonly kind: 'lease-grant'; readonly request: Message<'LeaseGrantRequest'> }
  | { readonly kind: 'lease-revoke'; readonly request: Message<'LeaseRequest'> }
  | { readonly kind: 'lease-checkpoint'; readonly request: Message<'LeaseCheckpointRequest'> }
  | { readonly kind: 'alarm'; readonly request: Message<'AlarmRequest'> }
  | { readonly kind: 'user-get'; readonly request: Message<'AuthNameRequest'> }
  | { readonly kind: 'role-get'; readonly request: Message<'AuthRoleRequest'> }
  | { readonly kind: 'authenticate' | 'auth-status' | 'user-list' | 'role-list' }

/** The behaviours in which etcd versions differ (see `ServerProfile`). Default: as in 3.4. */
interface ModelRules extends KvModelRules {
  readonly hashesPasswordFirst?: boolean
  readonly showsRootPermission?: boolean
  readonly hasAlarmHeader?: boolean
  readonly hasStrictAuth?: boolean
}

function validateGrant(change: AuthChange) {
  if (change.kind !== 'role-grant-permission') return undefined
  if (change.request.perm === undefined) return 'permission-not-given'
  const { key, rangeEnd } = change.request.perm
  const isEmpty = key === '' || (rangeEnd !== '' && rangeEnd !== '\0' && rangeEnd <= key)
  return isEmpty ? 'invalid-auth-management' : undefined
}

const MAX_TTL_SECONDS = 9_000_000_000

const toResult = <N extends MessageName>(name: N, response: MessageInit<N> | Rejection) =>
  'error' in response ? (response as Rejection) : typedMessage(name, response)

/**
 * Executes a request of a caller who is permitted to make it.
 * @param minTtlSeconds Shorter leases are granted with this TTL.
 * @returns Undefined if the model does not determine the response.
 */
export function execute(
  model: V3Model,
  operation: V3Request,
  minTtlSeconds = 0,
  rules: ModelRules = {},
): RpcResult | undefined {
  const { kv, leases } = model
  const { length: eventsBefore } = kv.events
  const result = dispatch(model, operation, minTtlSeconds, rules)
  for (const { key, kv: value } of kv.events.slice(eventsBefore)) {
    if (value !== undefined) leases.get(value.lease)?.usedBy.add(key)
  }
  return result
}

function dispatch(
  model: V3Model,
  operation: V3Request,
  minTtl: number,
  rules: ModelRules,
): RpcResult | undefined {
  const { kv, leases, auth } = model
  const header = { revision: kv.revision }
  switch (operation.kind) {
    case 'range':
      return toResult('RangeResponse', range(kv, operation.request, rules))
    case 'put':
      return toResult('PutResponse', put(kv, operation.request, leases))
    case 'delete-range':
      return toResult('DeleteRangeResponse', deleteRange(kv, operation.request))
    case 'txn':
      return toResult('TxnResponse', txn(kv, operation.request, leases, rules))
    case 'compaction':
      return toResult('HeaderResponse', compact(kv, operation.request.revision))
    case 'lease-grant':
      return grantLease(model, operation.request, minTtl)
    case 'lease-revoke':
      return revokeLease(model, operation.request.id)
    case 'lease-checkpoint':
      for (const { id, remainingTtl } of operation.request.checkpoints) {
        const lease = leases.get(id)
        if (lease !== undefined) leases.set(id, { ...lease, checkpointSeconds: remainingTtl })
      }
      return undefined
    case 'alarm': {
      const { request } = operation
      if (!rules.hasAlarmHeader)
        return typedMessage('AlarmResponse', { alarms: applyAlarm(model, request) })
      const isIgnored = request.action === ACTIVATE && request.alarm === 0
      return typedMessage('AlarmResponse', {
        header,
        alarms: isIgnored ? [] : applyAlarm(model, request),
      })
    }
    case 'auth-status':
    case 'authenticate':
      return undefined
    case 'user-get': {
      const roles = auth.users.get(operation.request.name)?.roles
      if (roles === undefined) return { error: 'user-not-found' }
      return typedMessage('AuthRolesResponse', { header, roles })
    }
    case 'role-get': {
      const { role } = operation.request
      const stored = auth.roles.get(role)
      if (stored === undefined) return { error: 'role-not-found' }
      const perm = rules.showsRootPermission && role === 'root' ? [ALL_ACCESS] : stored
      return typedMessage('AuthRoleGetResponse', { header, perm })
    }
    case 'user-list':
      return typedMessage('AuthUsersResponse', { header, users: [...auth.users.keys()].sort() })
    case 'role-list':
      return typedMessage('AuthRolesResponse', { header, roles: [...auth.roles.keys()].sort() })
    default: {
      const changed =
        (rules.hasStrictAuth && validateGrant(operation)) ||
        changeAuth(auth, operation, rules.hashesPasswordFirst)
      if (typeof changed === 'string') return { error: changed }
      model.auth = changed
      return typedMessage('HeaderResponse', { header })
    }
  }
}

function grantLease(
  { kv, leases }: V3Model,
  { id, ttl: requested }: Message<'LeaseGrantRequest'>,
  minTtlSeconds: number,
): RpcResult {
  if (requested > MAX_TTL_SECONDS) return { error: 'ttl-too-large' }
  if (leases.has(id)) return { error: 'lease-exists' }
  const ttl = Math.max(requested, minTtlSeconds)
  leases.set(id, { ttlSeconds: ttl, checkpointSeconds: 0, usedBy: new Set() })
  return typedMessage('LeaseGrantResponse', { header: { revision: kv.revision }, id, ttl })
}

function revokeLease(model: V3Model, id: string): RpcResult {
  const { kv, leases } = model
  if (!leases.has(id)) return { error: 'lease-not-found' }
  deleteKeys(kv, attachedKeys(model, id))
  leases.delete(id)
  return typedMessage('HeaderResponse', { header: { revision: kv.revision } })
}

/** Returns the keys whose current lease is `id`, in byte order. */
export function attachedKeys({ kv, leases }: V3Model, id: string): readonly KeyValue[] {
  return [...(leases.get(id)?.usedBy ?? [])]
    .sort()
    .flatMap((key) => getKey(kv, key) ?? [])
    .filter(({ lease }) => lease === id)
}

const [GET, ACTIVATE] = [0, 1]

/** Applies an Alarm request, and returns the alarms that it listed, raised or cleared. */
function applyAlarm(
  model: V3Model,
  { action, memberId, alarm }: Message<'AlarmRequest'>,
): V3Model['alarms'] {
  const { alarms } = model
  if (action === GET) return alarms.filter((active) => alarm === 0 || active.alarm === alarm)
  const same = alarms.filter((active) => active.memberId === memberId && active.alarm === alarm)
  if (action !== ACTIVATE) model.alarms = alarms.filter((active) => !same.includes(active))
  else if (same.length === 0) model.alarms = [...alarms, { memberId, alarm }]
  return action === ACTIVATE ? [{ memberId, alarm }] : same
}

/** A request of the Cluster service. `id` is decimal. */
export interface MemberRequest extends ClusterMember {
  readonly kind: 'add' | 'promote' | 'remove' | 'update'
  readonly id: string
}

/** Applies a membership change. Returns false, and changes nothing, if the request is invalid. */
export function changeMembers({ members }: V3Model, request: MemberRequest): boolean {
  const { kind, id, peerUrls, isLearner } = request
  const member = members.get(id)
  const isUrlTaken = [...members].some(
    ([other, listed]) => other !== id && listed?.peerUrls.some((url) => peerUrls.includes(url)),
  )
  if (kind === 'add') {
    if (member !== undefined || isUrlTaken) return false
    members.set(id, { peerUrls, isLearner })
    return true
  }
  if (member === undefined || member === null) return false
  if (kind === 'remove') members.set(id, null)
  else if (kind === 'update' && !isUrlTaken) members.set(id, { ...member, peerUrls })
  else if (kind === 'promote' && isListedAsLearner(member))
    members.set(id, { ...member, isLearner: false })
  else return false
  return true
}
