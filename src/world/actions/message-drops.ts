import { isRaftMessage } from '../../etcd/server/transport/stream-reader.ts'
import { isGoRaftMessage } from '../../etcd/v04/inspect-raft.ts'
import { peerMessageOf } from '../../sim/network/http.ts'
import type { Packet } from '../../sim/network/packet.ts'

/** A `drop-message` action that has been applied. */
export interface MessageDrop {
  /** The number of the action's `Effect`. */
  readonly effect: number
  /** `from` and `to` are the host numbers of the sender and the receiver. */
  readonly from: number
  readonly to: number
  /** The number of messages still to arrive, including the one to drop. 0 after the drop. */
  readonly remaining: number
}

/**
 * Returns the Raft message that a packet carries, if any. The keep-alive of a stream does not count
 * as a Raft message.
 */
export function raftMessageIn({ request, body }: Packet) {
  const call = peerMessageOf(request?.body ?? body ?? '')
  return call !== undefined && (isRaftMessage(call) || isGoRaftMessage(call)) ? call : undefined
}

/** Returns true if `packet` carries a Raft message on the link of a drop that is still pending. */
export const isCountedBy = ({ from, to, remaining }: MessageDrop, packet: Packet): boolean =>
  remaining > 0 && from === packet.from && to === packet.to && raftMessageIn(packet) !== undefined

/**
 * Removes the Raft message from a packet. The packet itself still arrives, because TCP would
 * retransmit it otherwise. On a Raft stream the receiver ignores the empty chunk, and a POST with
 * an empty body fails.
 */
export function withoutMessage(packet: Packet): Packet {
  const { request } = packet
  return request === null
    ? { ...packet, body: '' }
    : { ...packet, request: { ...request, body: '' } }
}
