import { hashText } from '../../../base/hash.ts'
import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import { bytesFromText, textFromBytes } from '../../../sim/network/http.ts'
import type { ConfChange, ConfOperation } from '../../raft/conf-change.ts'
import { applyConfChange } from '../../raft/node.ts'
import { tell } from '../../shared/emit.ts'
import { compareIds, raftIdOf } from '../ids.ts'
import { say } from '../logger.ts'
import { readUrls } from '../options/urls.ts'
import { addPeer, removePeer, updatePeer } from '../transport/transport.ts'
import { endBroken } from './fatal.ts'
import {
  addMember,
  type MemberChange,
  refusalOf,
  removeMember,
  updateRaftAttributes,
} from './membership.ts'
import type { Applied, Replica } from './state-machine.ts'

/** What a configuration entry carries besides Raft's own operation. */
export interface ChangeContext {
  /** Id of the request; empty for a founding member. */
  readonly id: string
  readonly change: MemberChange
}

const OPERATIONS = {
  add: 'add-node',
  promote: 'add-node',
  remove: 'remove-node',
  update: 'update-node',
} as const

/** A change of the membership as Raft takes it. @param learnersVote True: a learner is a voter to Raft. */
export function changeOf({ id, change }: ChangeContext, learnersVote = false): ConfChange {
  const { kind, member } = change
  const isLearner = kind === 'add' && member.isLearner && !learnersVote
  const operation: ConfOperation = {
    kind: isLearner ? 'add-learner-node' : OPERATIONS[kind],
    node: raftIdOf(member.id),
  }
  return { transition: 'auto', operations: [operation], context: contextOf({ id, change }) }
}

/** The context of a founding member's entry. */
export function contextOf(context: ChangeContext): string {
  return JSON.stringify(context)
}

/** Reads back what `changeOf` wrote. */
export function contextIn(change: ConfChange): ChangeContext {
  return JSON.parse(change.context) as ChangeContext
}

/** The change that Raft makes of a refused one: none, but the entry counts as applied. */
function nothingOf(change: ConfChange): ConfChange {
  return {
    ...change,
    operations: change.operations.map((operation) => ({ ...operation, node: 0 })),
  }
}

const PACKAGE = 'etcdserver/membership'

/**
 * Applies a change of the membership: to Raft, to the store and to the connections.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applyConfChange.
 */
export function applyChange(
  replica: Replica,
  { change, wanted }: { readonly change: ConfChange; readonly wanted: MemberChange },
  system: System,
): Applied {
  const reason = refusalOf(replica.membership, wanted)
  if (reason !== undefined) {
    applyConfChange(replica.raft, nothingOf(change))
    return { kind: 'refused', reason }
  }
  const isTold = wanted.kind !== 'remove' || replica.rules.member.tellsOfRemovals
  applyConfChange(replica.raft, isTold ? change : nothingOf(change))
  takeChange(replica, wanted, system)
  const { name } = replica.config
  const { clusterId, members } = replica.membership
  const { index } = replica.applied
  let hash = 0
  for (const id of [...members.keys()].sort(compareIds)) hash = hashText(id, hash)
  tell(system, { kind: 'membership.applied', name, clusterId, index, members: hash })
  return { kind: 'done' }
}

function takeChange(replica: Replica, { kind, member }: MemberChange, system: System): void {
  const { membership, store, config } = replica
  const { id, peerUrls } = member
  const raftId = raftIdOf(id)
  const peer = { id, raftId, urls: peerUrls }
  const where = `to cluster ${membership.clusterId}`
  const { name } = config
  membership.names.set(raftId, id)
  switch (kind) {
    case 'add':
      addMember(membership, store, member)
      say(system, 'I', PACKAGE, `added member ${id} [${peerUrls.join(' ')}] ${where}`)
      tell(system, { kind: 'member.added', name, member: id, peerUrl: peerUrls[0] ?? '' })
      if (id !== replica.id) addPeer(replica.transport, peer, system)
      return
    case 'promote': {
      const known = membership.members.get(id) ?? member
      updateRaftAttributes(membership, store, { ...known, isLearner: false })
      say(system, 'N', PACKAGE, `promote member ${id} in cluster ${membership.clusterId}`)
      return
    }
    case 'update': {
      const known = membership.members.get(id) ?? member
      updateRaftAttributes(membership, store, { ...known, peerUrls })
      const urls = peerUrls.join(' ')
      tell(system, { kind: 'member.updated', name, member: id, peerUrl: peerUrls[0] ?? '' })
      say(system, 'N', PACKAGE, `updated member ${id} [${urls}] in cluster ${membership.clusterId}`)
      if (id === replica.id || endByUrls(replica, peerUrls, system)) return
      updatePeer(replica.transport, peer, system)
      return
    }
    case 'remove': {
      removeMember(membership, store, id)
      say(system, 'I', PACKAGE, `removed member ${id} from cluster ${membership.clusterId}`)
      tell(system, { kind: 'member.removed', name, member: id })
      if (id === replica.id) beginRemoval(replica, system)
      else removePeer(replica.transport, raftId, system)
    }
  }
}

/**
 * Version 3 takes any text for a peer URL. A member that shall reach another one by such a text ends.
 *
 * Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer.
 */
export function endByUrls(
  replica: Pick<Replica, 'leaving'>,
  urls: readonly string[],
  system: System,
): boolean {
  const reading = readUrls(urls.map(textFromBytes))
  if (reading.kind === 'urls') return false
  const what = `newURLs [${urls.join(' ')}] should never fail`
  const text = `${what}: ${bytesFromText(reading.message)}`
  endBroken(replica, { kind: 'panic', source: 'rafthttp', text }, system)
  return true
}

/** The timer of an end in good order. */
export const LEAVING_TIMER = 'leaving'

/** How long a removed member still answers. Source: etcd v3.4.23, server.go, applyEntries. */
const REMOVAL_DELAY_US = seconds(1)

/** The log says that this member is removed: it ends in a second. */
function beginRemoval(replica: Replica, system: System): void {
  if (replica.leaving !== null) return
  replica.leaving = { kind: 'removed' }
  system.setTimer(LEAVING_TIMER, 0, REMOVAL_DELAY_US)
}
