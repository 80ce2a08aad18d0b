import type { System } from '../../../../sim/host/system.ts'
import type { Failure } from '../../../api/errors.ts'
import type { Draft } from '../../../api/schema.ts'
import { written } from '../../../api/typed-message.ts'
import { decimalId, idOfDecimal } from '../../ids.ts'
import { type Member, sortedMembers } from '../../member.ts'
import type { Call } from '../../raft/continuation.ts'
import { proposePromotionFor, reasonAgainst } from '../promotion.ts'
import type { ApiMember } from '../state.ts'
import { fail, reply } from './reply.ts'
import type { Errand } from './state.ts'

/** A member as messages show it. */
export function memberMessage(member: Member): Draft<'Member'> {
  const { id, name, peerUrls, clientUrls, isLearner } = member
  return { id: decimalId(id), name, peerUrls, clientUrls, isLearner }
}

/** All members; the header of such answers has no revision. */
export function membersMessage({ membership }: ApiMember): readonly Draft<'Member'>[] {
  return sortedMembers(membership.members.values()).map(memberMessage)
}

const UNHEALTHY = 'etcdserver: unhealthy cluster'

/**
 * What clients are told of a change that is refused, by what the server calls it.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/util.go, toGRPCErrorMap.
 */
const REFUSALS: Readonly<Record<string, Failure>> = {
  'membership: ID removed': { code: 5, text: 'etcdserver: member not found' },
  'membership: ID not found': { code: 5, text: 'etcdserver: member not found' },
  'membership: ID exists': { code: 9, text: 'etcdserver: member ID already exist' },
  'membership: peerURL exists': { code: 9, text: 'etcdserver: Peer URLs already exists' },
  'membership: too many learner members in cluster': {
    code: 9,
    text: 'etcdserver: too many learner members in cluster',
  },
  'membership: can only promote a learner member': {
    code: 9,
    text: 'etcdserver: can only promote a learner member',
  },
  'etcdserver: can only promote a learner member which is in sync with leader': {
    code: 9,
    text: 'etcdserver: can only promote a learner member which is in sync with leader',
  },
  [UNHEALTHY]: { code: 14, text: UNHEALTHY },
}

/** What a client is told; what has no words of its own is passed on. */
export function changeFailure(reason: string): Failure {
  return REFUSALS[reason] ?? { code: 2, text: reason }
}

/** Promotes a learner if this member leads; gives whether it does. */
export function promoteHere(server: ApiMember, call: Call, id: string, system: System): boolean {
  if (server.raft.role !== 'leader') return false
  const reason = reasonAgainst(server, id, system)
  if (reason !== undefined) fail(server, call, changeFailure(reason), system)
  else {
    const task = { kind: 'change-members', call, added: undefined } as const
    proposePromotionFor(
      server,
      id,
      { exchange: call.exchange, purpose: { kind: 'v3', task } },
      system,
    )
  }
  return true
}

/** Takes what the leader says about a promotion; false when it says nothing useful. */
export function answerPromotion(
  server: ApiMember,
  { call, id }: Errand,
  { status, text }: { readonly status: number; readonly text: string },
  system: System,
): boolean {
  if (status === 200) {
    const members = membersMessage(server).map((member) =>
      idOfDecimal(member.id ?? '') === id ? { ...member, isLearner: false } : member,
    )
    reply(server, call, written('MembersResponse', { header: {}, members }), system)
    return true
  }
  const reason = Object.keys(REFUSALS)
    .reverse()
    .find((known) => text.includes(known))
  if (reason === undefined && status !== 404) return false
  fail(server, call, changeFailure(reason ?? 'membership: ID not found'), system)
  return true
}
