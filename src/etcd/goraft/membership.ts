import { createProgress, startHeartbeat } from './progress.ts'
import { emit, type GoRaft } from './raft.ts'
import { sendFinalAppend } from './replicate.ts'

/**
 * Called when a join command is applied. The quorum grows immediately, and a leader starts
 * replicating from the beginning of its log. Does nothing for this member or a known peer.
 *
 * Source: etcd v0.4.9, goraft, server.go, AddPeer.
 */
export function addPeer(raft: GoRaft, name: string, nowUs: number): void {
  if (name === raft.settings.name || raft.peers.has(name)) return
  const progress = createProgress(nowUs)
  if (raft.state === 'leader') startHeartbeat(raft, name, progress, nowUs)
  raft.peers.set(name, progress)
  emit(raft, { kind: 'peer-added', peer: name })
}

/**
 * Called when a remove command is applied. The quorum shrinks immediately, and a leader sends a
 * final append so that the peer learns of its removal. As in goraft, the peer stays in `synced`.
 * Does nothing for this member or an unknown name.
 *
 * Source: etcd v0.4.9, goraft, server.go, RemovePeer; peer.go, heartbeat.
 */
export function removePeer(raft: GoRaft, name: string): void {
  const progress = raft.peers.get(name)
  if (progress === undefined) return
  raft.peers.delete(name)
  if (raft.state === 'leader') {
    emit(raft, { kind: 'stop-heartbeat', peer: name })
    sendFinalAppend(raft, name, progress)
  }
  emit(raft, { kind: 'peer-removed', peer: name })
}
