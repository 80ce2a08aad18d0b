import { NEVER } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import { bytesFromText, textFromBytes } from '../../../../sim/network/http.ts'
import { written } from '../../../api/typed-message.ts'
import { refuseAdministration } from '../../../auth/permission.ts'
import { addedMemberId, idOfDecimal } from '../../ids.ts'
import type { Member } from '../../member.ts'
import { readUrls } from '../../options/urls.ts'
import type { Call } from '../../raft/continuation.ts'
import { proposeMemberChange } from '../../raft/propose.ts'
import type { ApiMember } from '../state.ts'
import { refuseAddition, refuseRemoval } from '../strict-reconfig-check.ts'
import { runErrand } from './forward-to-leader.ts'
import type { Handlers } from './handler.ts'
import { changeFailure, membersMessage } from './promotion.ts'
import { whoAsks } from './propose.ts'
import { fail, reply } from './reply.ts'

/** Only `root` may change members. Source: etcdserver/server.go, checkMembershipOperationPermission. */
function isRefused(server: ApiMember, call: Call, system: System): boolean {
  const asker = whoAsks(server, call, system)
  const refused =
    'refused' in asker ? asker.refused : refuseAdministration(server.backend.users, asker)
  if (refused !== undefined) fail(server, call, refused, system)
  return refused !== undefined
}

/** These requests have no time limit of their own. */
function change(
  server: ApiMember,
  call: Call,
  { kind, member }: { readonly kind: 'add' | 'remove' | 'update'; readonly member: Member },
  system: System,
): void {
  const added = kind === 'add' ? member : undefined
  const purpose = { kind: 'v3', task: { kind: 'change-members', call, added } } as const
  const startedUs = system.monotonic()
  const waiting = { exchange: call.exchange, purpose, startedUs, limitUs: NEVER }
  proposeMemberChange(server, { kind, member }, waiting, system)
}

const unstarted = (id: string, peerUrls: readonly string[], isLearner = false): Member => {
  return { id, peerUrls, name: '', clientUrls: [], isLearner }
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/member.go. */
export const CLUSTER_HANDLERS: Handlers<'etcdserverpb.Cluster/'> = {
  'etcdserverpb.Cluster/MemberList': (server, call, _, system) => {
    const message = { header: {}, members: membersMessage(server) }
    reply(server, call, written('MembersResponse', message), system)
  },
  'etcdserverpb.Cluster/MemberAdd': (server, call, { peerUrls, isLearner }, system) => {
    const reading = readUrls(peerUrls.map(textFromBytes))
    if (reading.kind === 'error') {
      fail(server, call, 'bad-member-urls', system)
      return
    }
    if (isRefused(server, call, system)) return
    const urls = reading.urls.map(bytesFromText)
    const unixSeconds = Math.floor(system.wallClock() / 1_000_000)
    const member = unstarted(addedMemberId(urls, unixSeconds), urls, isLearner)
    const reason = refuseAddition(server, member, system)
    if (reason === undefined) change(server, call, { kind: 'add', member }, system)
    else fail(server, call, changeFailure(reason), system)
  },
  'etcdserverpb.Cluster/MemberRemove': (server, call, asked, system) => {
    if (isRefused(server, call, system)) return
    const id = idOfDecimal(asked.id) ?? ''
    const reason = refuseRemoval(server, id, system)
    if (reason !== undefined) fail(server, call, changeFailure(reason), system)
    else change(server, call, { kind: 'remove', member: unstarted(id, []) }, system)
  },
  'etcdserverpb.Cluster/MemberUpdate': (server, call, asked, system) => {
    if (isRefused(server, call, system)) return
    // Whatever text is given for a URL is taken: see `endByUrl`.
    const member = unstarted(idOfDecimal(asked.id) ?? '', asked.peerUrls)
    change(server, call, { kind: 'update', member }, system)
  },
  'etcdserverpb.Cluster/MemberPromote': (server, call, asked, system) => {
    if (isRefused(server, call, system)) return
    const id = idOfDecimal(asked.id) ?? ''
    runErrand(server, { call, kind: 'promote', id, hasKeys: false }, system)
  },
}
