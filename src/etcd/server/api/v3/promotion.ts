import type { System } from '../../../../sim/host/system.ts'
import type { RpcStatus } from '../../../api/errors.ts'
import type { MessageInit } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { formatDecimalId, parseDecimalId } from '../../ids.ts'
import { type Member, sortedMembers } from '../../member.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { MEMBERSHIP_ERRORS, type MembershipError } from '../membership-errors.ts'
import { parsePromotionError, proposePromotionFor, validatePromotion } from '../promotion.ts'
import type { ApiMember } from '../state.ts'
import { failCall, sendRpcResponse } from './reply.ts'
import type { ForwardedRequest } from './state.ts'

export function toMemberMessage(member: Member): MessageInit<'Member'> {
  const { id, name, peerUrls, clientUrls, isLearner } = member
  return { id: formatDecimalId(id), name, peerUrls, clientUrls, isLearner }
}

/** Returns all members as v3 `Member` messages, sorted by ID. */
export function toMemberMessages({ membership }: ApiMember): readonly MessageInit<'Member'>[] {
  return sortedMembers(membership.members.values()).map(toMemberMessage)
}

/**
 * Maps the server's membership errors to gRPC errors.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/util.go, toGRPCErrorMap.
 */
const RPC_STATUSES: Readonly<Partial<Record<MembershipError, RpcStatus>>> = {
  'id-removed': { code: 5, text: 'etcdserver: member not found' },
  'id-not-found': { code: 5, text: 'etcdserver: member not found' },
  'id-exists': { code: 9, text: 'etcdserver: member ID already exist' },
  'peer-url-exists': { code: 9, text: 'etcdserver: Peer URLs already exists' },
  'too-many-learners': { code: 9, text: 'etcdserver: too many learner members in cluster' },
  'not-a-learner': { code: 9, text: 'etcdserver: can only promote a learner member' },
  'learner-not-ready': { code: 9, text: MEMBERSHIP_ERRORS['learner-not-ready'] },
  unhealthy: { code: 14, text: MEMBERSHIP_ERRORS.unhealthy },
}

/**
 * Converts a membership error to a gRPC error. An unmapped error keeps its message and gets the
 * code Unknown.
 */
export function toMembershipRpcStatus(error: MembershipError): RpcStatus {
  return RPC_STATUSES[error] ?? { code: 2, text: MEMBERSHIP_ERRORS[error] }
}

/** Handles a promotion if this member is the leader. Returns whether it did. */
export function tryPromoteLocally(
  server: ApiMember,
  call: V3Call,
  id: string,
  system: System,
): boolean {
  if (server.raft.role !== 'leader') return false
  const reason = validatePromotion(server, id, system)
  if (reason !== undefined) failCall(server, call, toMembershipRpcStatus(reason), system)
  else {
    const task = { kind: 'change-members', call, added: undefined } as const
    proposePromotionFor(
      server,
      id,
      { exchange: call.exchange, context: { kind: 'v3', task } },
      system,
    )
  }
  return true
}

/**
 * Relays the leader's response to a forwarded promotion. Returns false if the request should be
 * retried.
 */
export function relayPromotionResponse(
  server: ApiMember,
  { call, id }: ForwardedRequest,
  { status, text }: { readonly status: number; readonly text: string },
  system: System,
): boolean {
  if (status === 200) {
    const members = toMemberMessages(server).map((member) =>
      parseDecimalId(member.id ?? '') === id ? { ...member, isLearner: false } : member,
    )
    sendRpcResponse(server, call, typedMessage('MembersResponse', { header: {}, members }), system)
    return true
  }
  const reason = parsePromotionError(status, text)
  if (reason === undefined) return false
  failCall(server, call, toMembershipRpcStatus(reason), system)
  return true
}
