import { decodeUtf8, encodeUtf8 } from '../../../../base/text/utf8.ts'
import { NEVER } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { computeAddedMemberId, parseDecimalId } from '../../ids.ts'
import type { Member } from '../../member.ts'
import { parseEtcdUrls } from '../../options/urls.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import { proposeMemberChange } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { validateMemberAdd, validateMemberRemove } from '../strict-reconfig-check.ts'
import { forwardToLeader } from './forward-to-leader.ts'
import type { RpcHandlers } from './handler.ts'
import { toMemberMessages, toMembershipRpcStatus } from './promotion.ts'
import { checkAdminToken, startLinearizableRead } from './propose.ts'
import { failCall, sendRpcResponse } from './reply.ts'

/**
 * Fails the call and returns true unless the caller has the root role. Source:
 * etcdserver/server.go, checkMembershipOperationPermission.
 */
function rejectNonAdmin(server: ApiMember, call: V3Call, system: System): boolean {
  const error = checkAdminToken(server, call.token, system)
  if (error !== undefined) failCall(server, call, error, system)
  return error !== undefined
}

/** Proposes a membership change. These requests have no server-side timeout. */
function proposeChange(
  server: ApiMember,
  call: V3Call,
  { kind, member }: { readonly kind: 'add' | 'remove' | 'update'; readonly member: Member },
  system: System,
): void {
  const added = kind === 'add' ? member : undefined
  const context = { kind: 'v3', task: { kind: 'change-members', call, added } } as const
  const startedUs = system.monotonic()
  const pending = { exchange: call.exchange, context, startedUs, timeoutUs: NEVER }
  proposeMemberChange(server, { kind, member }, pending, system)
}

const unstartedMember = (id: string, peerUrls: readonly string[], isLearner = false): Member => {
  return { id, peerUrls, name: '', clientUrls: [], isLearner }
}

export function sendMemberList(server: ApiMember, call: V3Call, system: System): void {
  const message = { header: {}, members: toMemberMessages(server) }
  sendRpcResponse(server, call, typedMessage('MembersResponse', message), system)
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/member.go. */
export const CLUSTER_HANDLERS: RpcHandlers<'etcdserverpb.Cluster/'> = {
  'etcdserverpb.Cluster/MemberList': (server, call, { linearizable }, system) => {
    if (linearizable && profileOf(system).hasLinearizableMemberList) {
      startLinearizableRead(server, call, { kind: 'list-members', call }, system)
    } else sendMemberList(server, call, system)
  },
  'etcdserverpb.Cluster/MemberAdd': (server, call, { peerUrls, isLearner }, system) => {
    const parsed = parseEtcdUrls(peerUrls.map(decodeUtf8))
    if (parsed.kind === 'error') {
      failCall(server, call, 'bad-member-urls', system)
      return
    }
    if (rejectNonAdmin(server, call, system)) return
    const urls = parsed.urls.map(encodeUtf8)
    const unixSeconds = Math.floor(system.wallClock() / 1_000_000)
    const member = unstartedMember(computeAddedMemberId(urls, unixSeconds), urls, isLearner)
    const reason = validateMemberAdd(server, member, system)
    if (reason === undefined) proposeChange(server, call, { kind: 'add', member }, system)
    else failCall(server, call, toMembershipRpcStatus(reason), system)
  },
  'etcdserverpb.Cluster/MemberRemove': (server, call, request, system) => {
    if (rejectNonAdmin(server, call, system)) return
    const id = parseDecimalId(request.id) ?? ''
    const reason = validateMemberRemove(server, id, system)
    if (reason !== undefined) failCall(server, call, toMembershipRpcStatus(reason), system)
    else proposeChange(server, call, { kind: 'remove', member: unstartedMember(id, []) }, system)
  },
  'etcdserverpb.Cluster/MemberUpdate': (server, call, request, system) => {
    if (rejectNonAdmin(server, call, system)) return
    // The URLs are not validated here: see `panicOnInvalidUrls`.
    const member = unstartedMember(parseDecimalId(request.id) ?? '', request.peerUrls)
    proposeChange(server, call, { kind: 'update', member }, system)
  },
  'etcdserverpb.Cluster/MemberPromote': (server, call, request, system) => {
    if (rejectNonAdmin(server, call, system)) return
    const id = parseDecimalId(request.id) ?? ''
    forwardToLeader(server, { call, kind: 'promote', id, withKeys: false }, system)
  },
}
