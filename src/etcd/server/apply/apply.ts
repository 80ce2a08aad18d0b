// Applies committed Raft entries and snapshots to a member's state machine.
//
// entry.ts decodes an entry into a `Command`, and `applyCommand` dispatches it to the v2 store
// (v2.ts), the v3 backend (v3/) or the membership (conf-change.ts and membership.ts). `Replica`
// (state-machine.ts) is the state that entries change, and `ApplyResult` is passed to the request
// that proposed the entry. fatal.ts reproduces the cases where etcd crashes while applying.
//
// Upstream: etcd v3.4.23, etcdserver/server.go, apply.go and apply_v2.go.

import type { System } from '../../../sim/host/system.ts'
import type { Snapshot } from '../../raft/message.ts'
import { recoverStore, type SavedStore, saveStore } from '../../v2store/snapshot.ts'
import type { Store } from '../../v2store/store.ts'
import type { DatabaseFile } from '../files/database.ts'
import { toRaftId } from '../ids.ts'
import { logEvent } from '../logger.ts'
import type { Config } from '../options/config.ts'
import { profileOf } from '../profile.ts'
import { addPeer, removePeer, updatePeer } from '../transport/transport.ts'
import { applyClusterRequest, panicOnRequest } from './cluster-request.ts'
import {
  emitVersionRefused,
  exitIfDowngraded,
  recordClusterVersion,
  recordDowngradeTarget,
} from './cluster-version.ts'
import { applyMemberChange } from './conf-change.ts'
import type { EntryCommand } from './entry.ts'
import { crashDuringApply } from './fatal.ts'
import { forceVersionCheck } from './membership.ts'
import type { ApplyResult, Replica } from './state-machine.ts'
import { loadMembership, withReplayedMembers } from './stored-members.ts'
import { applyV2Request, KEYS_NAMESPACE, type V2LogRequest } from './v2.ts'
import { applyOperation } from './v3/apply.ts'
import { recoverBackend } from './v3/backend.ts'

/**
 * Applies a committed entry to the part of the state that its API owns.
 * Source: etcd v3.4.23, etcdserver/server.go, apply.
 */
export function applyCommand(replica: Replica, command: EntryCommand, system: System): ApplyResult {
  switch (command.api) {
    case 'v2':
      return canApplyV2Request(command.request, system)
        ? applyV2Request(replica, command.request, system)
        : panicOnRequest(replica, 'v2-request', system)
    case 'cluster':
      return profileOf(system).appliesClusterRequests
        ? applyClusterRequest(replica, command.request, system)
        : panicOnRequest(replica, 'unknown-request', system)
    case 'v3':
      if (
        command.logged.operation.kind === 'auth-status' &&
        !profileOf(system).appliesClusterRequests
      ) {
        return panicOnRequest(replica, 'unknown-request', system)
      }
      return applyOperation(replica, command.logged, system)
    case 'members':
      return withReplayedMembers(replica, () => applyMemberChange(replica, command, system))
    case 'none':
      // A new leader's empty entry triggers a cluster version check.
      forceVersionCheck(system)
      return { kind: 'done' }
  }
}

function canApplyV2Request({ method, path }: V2LogRequest, system: System): boolean {
  const { v2Requests } = profileOf(system)
  return v2Requests === 'cluster'
    ? method === 'PUT' && path.startsWith('/0/')
    : v2Requests === 'all'
}

/**
 * Returns the error for a snapshot with v2 keys, if the member's `--v2-deprecation` stage forbids
 * them. In a release without the v2 API, the message always names the stage `write-only`.
 *
 * Source: etcd v3.5.30, etcdserver/server.go, assertNoV2StoreContent; v3.6.14, etcdmain/config.go.
 */
export function validateV2Keys(config: Config, { nodes }: SavedStore): string | undefined {
  const { checksV2Keys, hasV2Api } = profileOf(config)
  const isTolerated = ['not-yet', 'write-only-skip-check'].includes(config.v2Deprecation)
  if (!checksV2Keys || isTolerated) return undefined
  if (!nodes.some(({ path }) => path.startsWith(`${KEYS_NAMESPACE}/`))) return undefined
  const stage = hasV2Api ? config.v2Deprecation : 'write-only'
  return `detected disallowed custom content in v2store for stage --v2-deprecation=${stage}`
}

/**
 * Replaces the state machine with a snapshot from the leader.
 * Source: etcd v3.4.23, etcdserver/server.go, applySnapshot.
 */
export function applySnapshot(
  replica: Replica,
  { index, term, data, confState }: Snapshot,
  database: DatabaseFile,
  system: System,
): void {
  const saved = decodeSnapshotState(data)
  if (validateV2Keys(replica.config, saved) !== undefined) {
    emitVersionRefused('v2-data', replica.membership.version, system)
    const text = 'illegal v2store content'
    crashDuringApply(replica, { kind: 'panic', source: 'etcdserver', text }, system)
    return
  }
  // v2 watchers survive, but miss the events that the snapshot skips.
  const { watchers } = replica.store
  replica.store = { ...recoverStore(saved), watchers }
  loadMembership(replica.membership, saved.nodes, database, system)
  replica.skipIndex = database.consistentIndex
  const { backend, rules } = replica
  const { granted } = backend.users
  recoverBackend(backend, database.v3, rules.member)
  backend.isReplaced = true
  backend.users.granted = rules.member.permissionsAfterSnapshot(backend.users.granted, granted)
  replica.applied = { index, term }
  replica.confState = confState
  recordDowngradeTarget(replica, system)
  if (exitIfDowngraded(replica, system)) return
  recordClusterVersion(replica, system)
  syncPeers(replica, system)
  logEvent(system, {
    level: 'info',
    msg: 'applied snapshot',
    fields: {
      'current-snapshot-index': index,
      'current-applied-index': index,
      'incoming-leader-snapshot-index': index,
      'incoming-leader-snapshot-term': term,
    },
  })
}

/**
 * Updates the transport's peers to match the membership after a snapshot.
 * Departure: etcd closes and reopens all connections.
 * See `streams-after-snapshot` in docs/fidelity.md.
 */
function syncPeers({ id: ownId, membership, transport }: Replica, system: System): void {
  const { members } = membership
  for (const { id, raftId } of [...transport.peers.values()]) {
    if (!members.has(id)) removePeer(transport, raftId, system)
  }
  for (const { id, peerUrls: urls } of members.values()) {
    if (id === ownId) continue
    const peer = { id, raftId: toRaftId(id), urls }
    const known = transport.peers.get(peer.raftId)
    if (known === undefined) addPeer(transport, peer, system)
    else if (known.urls.join() !== urls.join()) updatePeer(transport, peer, system)
  }
}

/** Serializes the v2 store, which includes the members, as the payload of a snapshot. */
export const encodeSnapshotState = (store: Store): string => JSON.stringify(saveStore(store))

export const decodeSnapshotState = (data: string): SavedStore => JSON.parse(data)
