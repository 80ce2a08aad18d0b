import { hashText } from '../../../base/hash.ts'
import { decodeUtf8, encodeUtf8 } from '../../../base/text/utf8.ts'
import { seconds } from '../../../base/time.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ConfChange, ConfOperation } from '../../raft/conf-change.ts'
import { applyConfChange } from '../../raft/node.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { HexId } from '../ids.ts'
import { compareIds, toRaftId } from '../ids.ts'
import { logEvent } from '../logger.ts'
import { parseEtcdUrls } from '../options/urls.ts'
import { profileOf } from '../profile.ts'
import { releaseStreamDials } from '../transport/stream-reader.ts'
import { addPeer, removePeer, updatePeer } from '../transport/transport.ts'
import { crashDuringApply } from './fatal.ts'
import {
  addMember,
  describeMember,
  type MemberChange,
  removeMember,
  updateRaftAttributes,
  validateMemberChange,
} from './membership.ts'
import type { ApplyResult, Replica } from './state-machine.ts'
import {
  findMembersToValidate,
  isInDatabase,
  lacksRemovals,
  storeMember,
} from './stored-members.ts'

/** etcd's payload in the `context` field of a Raft conf change. */
export interface ConfChangeContext {
  /** The request ID; empty for an initial member. */
  readonly id: string
  readonly change: MemberChange
}

const OPERATIONS = {
  add: 'add-node',
  promote: 'add-node',
  remove: 'remove-node',
  update: 'update-node',
} as const

/**
 * Converts a membership change to a Raft conf change.
 * @param learnersVote If true, Raft treats a learner as a voter.
 */
export function toConfChange({ id, change }: ConfChangeContext, learnersVote = false): ConfChange {
  const { kind, member } = change
  const isLearner = kind === 'add' && member.isLearner && !learnersVote
  const operation: ConfOperation = {
    kind: isLearner ? 'add-learner-node' : OPERATIONS[kind],
    node: toRaftId(member.id),
  }
  return {
    transition: 'auto',
    operations: [operation],
    context: encodeConfChangeContext({ id, change }),
  }
}

export function encodeConfChangeContext(context: ConfChangeContext): string {
  return JSON.stringify(context)
}

export function decodeConfChangeContext(change: ConfChange): ConfChangeContext {
  return JSON.parse(change.context) as ConfChangeContext
}

/**
 * Turns a rejected conf change into a no-op (node ID 0), so that Raft still counts it as applied.
 */
function toNoop(change: ConfChange): ConfChange {
  return {
    ...change,
    operations: change.operations.map((operation) => ({ ...operation, node: 0 })),
  }
}

const PACKAGE = 'etcdserver/membership'

/**
 * Applies a membership change to Raft, the v2 store and the transport.
 * Source: etcd v3.4.23, etcdserver/server.go, applyConfChange.
 */
export function applyMemberChange(
  replica: Replica,
  { change, memberChange }: { readonly change: ConfChange; readonly memberChange: MemberChange },
  system: System,
): ApplyResult {
  const reason = validateMemberChange(
    findMembersToValidate(replica),
    memberChange,
    replica.config.maxLearners,
  )
  if (reason !== undefined) {
    applyConfChange(replica.raft, toNoop(change))
    return { kind: 'rejected', reason }
  }
  const appliesToRaft = memberChange.kind !== 'remove' || replica.rules.member.appliesRemovalToRaft
  const isInRaft = profileOf(system).readsVotersFromDatabase && isInDatabase(replica)
  if (!isInRaft)
    replica.confState = applyConfChange(replica.raft, appliesToRaft ? change : toNoop(change))
  updateMembership(replica, memberChange, system)
  storeMember(replica, memberChange.member.id)
  const { name } = replica.config
  const { clusterId, members } = replica.membership
  const { index } = replica.applied
  let hash = 0
  for (const id of [...members.keys()].sort(compareIds)) hash = hashText(id, hash)
  emitEvent(system, {
    kind: 'membership.applied',
    name,
    memberId: replica.id,
    clusterId,
    index,
    membersDigest: lacksRemovals(replica) ? null : hash,
  })
  return { kind: 'done' }
}

function updateMembership(replica: Replica, { kind, member }: MemberChange, system: System): void {
  const { membership, store, config } = replica
  const { id, peerUrls } = member
  const raftId = toRaftId(id)
  const peer = { id, raftId, urls: peerUrls }
  const suffix = `to cluster ${membership.clusterId}`
  const { name } = config
  const ids = { 'cluster-id': membership.clusterId, 'local-member-id': replica.id }
  membership.idsByRaftId.set(raftId, id)
  switch (kind) {
    case 'add':
      addMember(membership, store, member)
      logEvent(system, {
        level: 'info',
        msg: 'added member',
        fields: {
          ...ids,
          'added-peer-id': id,
          'added-peer-peer-urls': peerUrls,
          'added-peer-is-learner': member.isLearner,
        },
        capnslog: [['I', PACKAGE, `added member ${id} [${peerUrls.join(' ')}] ${suffix}`]],
      })
      emitEvent(system, {
        kind: 'member.added',
        name,
        memberId: replica.id,
        ...describeMember(member, system),
        peerUrl: peerUrls[0] ?? '',
      })
      if (member.isLearner) {
        emitEvent(system, {
          kind: 'member.learner-added',
          name,
          memberId: replica.id,
          ...describeMember(member, system),
        })
      }
      if (id !== replica.id) addPeer(replica.transport, peer, system)
      return
    case 'promote': {
      const existing = membership.members.get(id) ?? member
      updateRaftAttributes(membership, store, { ...existing, isLearner: false })
      logEvent(system, {
        level: 'info',
        msg: 'promote member',
        fields: { ...ids, 'promoted-member-id': id },
        capnslog: [['N', PACKAGE, `promote member ${id} in cluster ${membership.clusterId}`]],
      })
      emitEvent(system, {
        kind: 'member.promoted',
        name,
        memberId: replica.id,
        ...describeMember(existing, system),
      })
      return
    }
    case 'update': {
      const existing = membership.members.get(id) ?? member
      // Without `keepsLearnerOnUpdate`, the member list now shows a learner as a voter, although it
      // is still a learner in Raft.
      const isLearner = existing.isLearner && !unlistLearner(replica, id)
      updateRaftAttributes(membership, store, { ...existing, peerUrls, isLearner })
      const urls = peerUrls.join(' ')
      emitEvent(system, {
        kind: 'member.updated',
        name,
        memberId: replica.id,
        ...describeMember({ ...existing, peerUrls }, system),
        peerUrl: peerUrls[0] ?? '',
      })
      logEvent(system, {
        level: 'info',
        msg: 'updated member',
        fields: { ...ids, 'updated-remote-peer-id': id, 'updated-remote-peer-urls': peerUrls },
        capnslog: [
          ['N', PACKAGE, `updated member ${id} [${urls}] in cluster ${membership.clusterId}`],
        ],
      })
      if (id === replica.id || panicOnInvalidUrls(replica, peerUrls, system)) return
      updatePeer(replica.transport, peer, system)
      return
    }
    case 'remove': {
      const removed = membership.members.get(id) ?? member
      removeMember(membership, store, id)
      logEvent(system, {
        level: 'info',
        msg: 'removed member',
        fields: {
          ...ids,
          'removed-remote-peer-id': id,
          'removed-remote-peer-urls': removed.peerUrls,
          'removed-remote-peer-is-learner': removed.isLearner,
        },
        capnslog: [['I', PACKAGE, `removed member ${id} from cluster ${membership.clusterId}`]],
      })
      emitEvent(system, {
        kind: 'member.removed',
        name,
        memberId: replica.id,
        ...describeMember(removed, system),
      })
      if (!replica.rules.member.disconnectsRemoved) return
      if (id === replica.id) scheduleShutdown(replica, system)
      else {
        if (config.isNewClusterForced && winsRaceWithReplay(system))
          releaseStreamDials(replica.transport, raftId)
        removePeer(replica.transport, raftId, system)
      }
    }
  }
}

/** Returns true if an update lists a learner as a voter, and records that for a replay after an upgrade. */
function unlistLearner({ config, membership }: Replica, id: HexId): boolean {
  const { unlisted = [] } = membership.stored
  if (unlisted.includes(id)) return true
  if (profileOf(config).keepsLearnerOnUpdate) return false
  membership.stored = { ...membership.stored, unlisted: [...unlisted, id] }
  return true
}

/**
 * When WAL replay adds a peer and later removes it, decides whether the dials to that peer get a
 * response in between. Replay takes no simulated time, so the outcome is random.
 *
 * Source: measured with etcd 3.4.23 and 3.5.16 on a busy machine: 4 of 6 runs.
 */
const winsRaceWithReplay = (system: System): boolean => system.randomInt('replay-race', 1, 3) < 3

/**
 * Panics and returns true if a peer URL is invalid. The v3 MemberUpdate accepts any string, and
 * each other member crashes when it updates its transport.
 * Source: etcd v3.4.23, api/rafthttp/transport.go, UpdatePeer.
 */
export function panicOnInvalidUrls(
  replica: Pick<Replica, 'leaving'>,
  urls: readonly string[],
  system: System,
): boolean {
  const parsed = parseEtcdUrls(urls.map(decodeUtf8))
  if (parsed.kind === 'urls') return false
  const prefix = `newURLs [${urls.join(' ')}] should never fail`
  const text = `${prefix}: ${encodeUtf8(parsed.message)}`
  crashDuringApply(replica, { kind: 'panic', source: 'rafthttp', text }, system)
  return true
}

/** Timer that drives a graceful shutdown. */
export const SHUTDOWN_TIMER = 'shutdown'

/**
 * Time that a removed member keeps serving before it stops. Source: etcd v3.4.23, server.go,
 * applyEntries.
 */
const REMOVAL_DELAY_US = seconds(1)

/** Schedules this member's shutdown after it has applied its own removal. */
function scheduleShutdown(replica: Replica, system: System): void {
  if (replica.leaving !== null) return
  replica.leaving = { kind: 'removed' }
  system.setTimer(SHUTDOWN_TIMER, 0, REMOVAL_DELAY_US)
}
