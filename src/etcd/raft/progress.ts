import { assert } from '../../base/assert.ts'
import type { RaftVersion } from './version.ts'

/**
 * The leader's view of one member's log, with flow control for the appends sent to it.
 *
 * Each `record` function is the transition for one event, and `sendAllowance` tells the sender what
 * the resulting state permits. `match < next` holds unless `RaftVersion.probesBelowMatch` is set.
 *
 * The state names are those of etcd-io/raft, tracker/state.go.
 */
export interface Progress {
  readonly id: number
  readonly isLearner: boolean
  readonly limits: WindowLimits
  /** The highest index that the member has acknowledged. */
  match: number
  /** The index of the next entry to send. */
  next: number
  /** The highest commit index that the member can have learned from the messages sent so far. */
  sentCommit: number
  /** Whether the member has responded since the last quorum check. */
  isRecentlyActive: boolean
  flow: Probe | Pipeline | SnapshotTransfer
}

/** The leader does not know where the logs agree, and sends one append at a time to find out. */
interface Probe {
  readonly state: 'probe'
  readonly awaitsResponse: boolean
}

/** The logs agree, and the leader sends appends without waiting, up to a window. */
interface Pipeline {
  readonly state: 'replicate'
  /** The last index of each unacknowledged append, oldest first. */
  readonly lastIndexes: number[]
  /** The payload bytes of the same appends. Not filled if there is no byte limit. */
  readonly sizes: number[]
  /** Whether a response has earned one empty append, which may be sent despite a full window. */
  maySendEmpty: boolean
}

/** A snapshot is in transit, and no appends are sent. */
interface SnapshotTransfer {
  readonly state: 'snapshot'
  readonly index: number
}

export interface WindowLimits {
  readonly maxInflightMessages: number
  /** 0 means no limit. The append that crosses the limit is still sent. */
  readonly maxInflightBytes: number
}

export const PROBE_READY: Probe = { state: 'probe', awaitsResponse: false }
const PROBE_WAITING: Probe = { state: 'probe', awaitsResponse: true }

/** Creates the progress of a newly added member. It counts as active until the next quorum check. */
export function createProgress(id: number, next: number, limits: WindowLimits): Progress {
  return {
    id,
    isLearner: false,
    limits,
    match: 0,
    next,
    sentCommit: 0,
    isRecentlyActive: true,
    flow: PROBE_READY,
  }
}

export function cloneProgress(peer: Progress, isLearner = peer.isLearner): Progress {
  const { id, next, limits, flow } = peer
  const copy = Object.assign(createProgress(id, next, limits), peer, { isLearner })
  if (flow.state === 'replicate') {
    copy.flow = createPipeline([...flow.lastIndexes], [...flow.sizes], flow.maySendEmpty)
  }
  return copy
}

function createPipeline(lastIndexes: number[], sizes: number[], maySendEmpty: boolean): Pipeline {
  return { state: 'replicate', lastIndexes, sizes, maySendEmpty }
}

/** Returns which appends flow control permits now: any, only one without entries, or none. */
export function sendAllowance(peer: Progress): 'entries' | 'empty' | 'none' {
  const { flow } = peer
  switch (flow.state) {
    case 'replicate':
      if (!isWindowFull(flow, peer.limits)) return 'entries'
      return flow.maySendEmpty ? 'empty' : 'none'
    case 'probe':
      return flow.awaitsResponse ? 'none' : 'entries'
    case 'snapshot':
      return 'none'
  }
}

/** Returns true if the in-flight window has reached its message or byte limit. */
export function isWindowFull({ lastIndexes, sizes }: Pipeline, limits: WindowLimits): boolean {
  if (lastIndexes.length >= limits.maxInflightMessages) return true
  if (limits.maxInflightBytes === 0) return false
  return sizes.reduce((sum, size) => sum + size, 0) >= limits.maxInflightBytes
}

function dropOldest({ lastIndexes, sizes }: Pipeline): void {
  lastIndexes.shift()
  if (sizes.length > 0) sizes.shift()
}

/** Returns true if an append, even an empty one, could raise the member's commit index. */
export function lacksCommit({ sentCommit, next }: Progress, commit: number): boolean {
  return sentCommit < Math.min(commit, next - 1)
}

/** Starts to pipeline appends after the last acknowledged entry. */
export function startPipeline(peer: Progress): void {
  peer.flow = createPipeline([], [], false)
  peer.next = peer.match + 1
}

/** Moves back to `next`. The commit index sent with the abandoned appends may not have arrived. */
function rewind(peer: Progress, next: number, flow: Progress['flow']): void {
  peer.flow = flow
  peer.next = next
  peer.sentCommit = Math.min(peer.sentCommit, next - 1)
}

/** Discards everything learned about the member's log in an earlier term or role. */
export function recordRoleChange(peer: Progress, match: number, next: number): void {
  peer.match = match
  peer.next = next
  peer.sentCommit = 0
  peer.isRecentlyActive = false
  peer.flow = PROBE_READY
}

/** Records that an append with `count` entries of `size` payload bytes was sent. */
export function recordAppend(peer: Progress, count: number, size: number, commit: number): void {
  const { flow, limits } = peer
  assert(flow.state !== 'snapshot', 'no append is sent while a snapshot is in transit')
  peer.sentCommit = commit
  if (flow.state === 'probe') {
    if (count > 0) peer.flow = PROBE_WAITING
    return
  }
  flow.maySendEmpty = false
  if (count === 0) return
  assert(flow.lastIndexes.length < limits.maxInflightMessages, 'the in-flight window has room')
  peer.next += count
  flow.lastIndexes.push(peer.next - 1)
  if (limits.maxInflightBytes > 0) flow.sizes.push(size)
}

/** Records that the member has the log up to `index`. Returns false if the response is stale. */
export function recordAck(peer: Progress, index: number, version: RaftVersion): boolean {
  const { flow } = peer
  const confirmsProbe =
    version.resumesCaughtUpProbe && flow.state === 'probe' && index === peer.match
  peer.next = Math.max(peer.next, index + 1)
  if (index <= peer.match && !confirmsProbe) return false
  peer.match = index
  if (flow.state === 'probe') startPipeline(peer)
  else if (flow.state === 'replicate') {
    const { lastIndexes } = flow
    while (lastIndexes.length > 0 && (lastIndexes[0] ?? 0) <= index) dropOldest(flow)
    flow.maySendEmpty = version.fullWindow === 'send-empty'
  }
  return true
}

/**
 * Records that the member rejected an append. Returns false if the response is stale.
 *
 * @param rejected - The index that preceded the entries of the append.
 * @param hint - The highest index at which the logs can agree.
 */
export function recordRejection(
  peer: Progress,
  rejected: number,
  hint: number,
  version: RaftVersion,
): boolean {
  const { flow, match } = peer
  const isPipelined = flow.state === 'replicate'
  const isCurrent = isPipelined ? rejected > match : rejected === peer.next - 1
  if (!isCurrent) return false
  const floor = version.probesBelowMatch ? 0 : match
  const previous = isPipelined ? match : Math.max(floor, Math.min(hint, rejected - 1))
  rewind(peer, previous + 1, flow.state === 'snapshot' ? flow : PROBE_READY)
  return true
}

/** Permits one more append, in case the appends in flight or their responses were lost. */
export function recordHeartbeatResponse(peer: Progress, version: RaftVersion): void {
  const { flow } = peer
  if (flow.state === 'probe') peer.flow = PROBE_READY
  else if (flow.state === 'replicate' && isWindowFull(flow, peer.limits)) {
    if (version.fullWindow === 'send-empty') flow.maySendEmpty = true
    else dropOldest(flow)
  }
}

/** Abandons the appends in flight, which were probably lost. */
export function recordUnreachable(peer: Progress): void {
  if (peer.flow.state === 'replicate') rewind(peer, peer.match + 1, PROBE_READY)
}

export function recordSnapshot(peer: Progress, index: number): void {
  peer.flow = { state: 'snapshot', index }
  peer.next = index + 1
  peer.sentCommit = index
}

/**
 * Records the end of a snapshot transfer. The next probe waits for a response from the member,
 * which needs time to install the snapshot. Returns false if no snapshot was in transit.
 */
export function recordSnapshotResult(peer: Progress, isDelivered: boolean): boolean {
  const { flow, match } = peer
  if (flow.state !== 'snapshot') return false
  const previous = isDelivered ? Math.max(match, flow.index) : match
  rewind(peer, previous + 1, PROBE_WAITING)
  return true
}
