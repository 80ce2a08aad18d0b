import type { System } from '../../../sim/host/system.ts'
import type { Snapshot } from '../../raft/message.ts'
import { recoverStore, type SavedStore, saveStore } from '../../v2store/snapshot.ts'
import type { Store } from '../../v2store/store.ts'
import { raftIdOf } from '../ids.ts'
import { addPeer, removePeer } from '../transport/transport.ts'
import { applyChange } from './conf-change.ts'
import type { Command } from './entry.ts'
import { forceVersionCheck, learnNames, recoverMembership } from './membership.ts'
import type { Applied, Replica } from './state-machine.ts'
import { applyRequest } from './v2.ts'
import { applyOperation } from './v3/apply.ts'
import { type Backend, recoverBackend, type SavedBackend, saveBackend } from './v3/backend.ts'

/**
 * Applies what a committed entry asks for. Each API has its own part of the state.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, apply.
 */
export function applyCommand(replica: Replica, command: Command, system: System): Applied {
  switch (command.api) {
    case 'v2':
      return applyRequest(replica, command.request, system)
    case 'v3':
      return applyOperation(replica, command.logged, system)
    case 'members':
      return applyChange(replica, command, system)
    case 'none':
      // A leader's first entry: now it may look after the version of the cluster.
      forceVersionCheck(system)
      return { kind: 'done' }
  }
}

/**
 * Takes over the state in a snapshot that the leader sent.
 *
 * Source: etcd v3.4.23, etcdserver/server.go, applySnapshot.
 */
export function applySnapshot(
  replica: Replica,
  { index, term, data }: Snapshot,
  system: System,
): void {
  const saved = decodeState(data)
  // Clients go on waiting for changes; of those that the snapshot skips they are not told.
  const { watchers } = replica.store
  replica.store = { ...recoverStore(saved), watchers }
  recoverMembership(replica.membership, saved.nodes)
  recoverBackend(replica.backend, saved.v3)
  replica.applied = { index, term }
  meetPeers(replica, system)
}

/**
 * Learns the ids of the members in a snapshot that has arrived: Raft tells of them by their numbers
 * before the snapshot is applied.
 */
export function learnNamesIn({ membership }: Replica, { data }: Snapshot): void {
  learnNames(membership, decodeState(data).nodes)
}

/**
 * Connects to the members that a snapshot has brought, and to none that it has not.
 *
 * Departure: etcd closes all connections and opens them anew.
 */
function meetPeers({ id: ownId, membership, transport }: Replica, system: System): void {
  const { members } = membership
  for (const { id, raftId } of [...transport.peers.values()]) {
    if (!members.has(id)) removePeer(transport, raftId, system)
  }
  for (const { id, peerUrls: urls } of members.values()) {
    if (id !== ownId) addPeer(transport, { id, raftId: raftIdOf(id), urls }, system)
  }
}

/** What a snapshot holds: nothing of version 3 as long as nobody has used it. */
export interface SavedState extends SavedStore {
  readonly v3?: SavedBackend
}

/** The state of a member as the payload of a snapshot. */
export function encodeState(store: Store, backend: Backend): string {
  const v3 = saveBackend(backend)
  const saved: SavedState = saveStore(store)
  return JSON.stringify(v3 === undefined ? saved : { ...saved, v3 })
}

/** Reads back what `encodeState` wrote. */
export function decodeState(data: string): SavedState {
  return JSON.parse(data) as SavedState
}
