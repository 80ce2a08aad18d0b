import { assert } from '../../base/assert.ts'

/**
 * What a leader knows about one peer: the last index it surely has, the next one to send, and how.
 *
 * `match < next`, but for a peer that rejects what it has acknowledged, with the rules of etcd 3.4. Every
 * change of `state` clears `isFlowPaused`, `pendingSnapshot` and the window.
 *
 * Source: etcd-io/raft, tracker/progress.go and inflights.go.
 */
export interface Progress extends WindowLimits {
  readonly id: number
  /** Last index that the peer has acknowledged. */
  match: number
  /** First index to send next; ahead of what was acknowledged while replicating. */
  next: number
  /** Probing sends one append at a time, replicating a stream of them; a snapshot in transfer stops both. */
  state: 'probe' | 'replicate' | 'snapshot'
  /** Highest commit index that the peer may have been told. */
  sentCommit: number
  /** Index of the snapshot in transfer; 0 otherwise. */
  pendingSnapshot: number
  /** Heard of since the last check for an active quorum. */
  isRecentlyActive: boolean
  isFlowPaused: boolean
  isLearner: boolean
  readonly inflights: Inflights
}

/** Appends on the way, oldest first. */
interface Inflights {
  /** Last index and payload bytes alternate: an object for each would cost a tenth of all speed. */
  readonly records: number[]
  /** Records before this position are free again. */
  from: number
}

/** How much may be on the way to one peer. */
export interface WindowLimits {
  readonly maxInflightMessages: number
  /** 0: unlimited. Soft: the append that crosses it may still go. */
  readonly maxInflightBytes: number
}

/** The progress of a new peer. */
export function createProgress(id: number, next: number, limits: WindowLimits): Progress {
  return {
    id,
    match: 0,
    next,
    state: 'probe',
    sentCommit: 0,
    pendingSnapshot: 0,
    isRecentlyActive: true,
    isFlowPaused: false,
    isLearner: false,
    inflights: { records: [], from: 0 },
    maxInflightMessages: limits.maxInflightMessages,
    maxInflightBytes: limits.maxInflightBytes,
  }
}

/** A copy that goes on by itself. */
export function cloneProgress(progress: Progress): Progress {
  const { records, from } = progress.inflights
  const inflights = { records: records.slice(from), from: 0 }
  return Object.assign(createProgress(progress.id, 0, progress), progress, { inflights })
}

/** Begins anew, as for a new term: nothing is known but the role as a learner. */
export function resetProgress(progress: Progress, lastIndex: number, isSelf: boolean): void {
  progress.match = isSelf ? lastIndex : 0
  progress.next = lastIndex + 1
  progress.sentCommit = 0
  progress.isRecentlyActive = false
  enter(progress, 'probe')
}

/** What may go to a peer whose window is full: appends without entries now and then, or nothing. */
export type FullWindow = 'probes' | 'closed'

/** Whether no append may be sent now. */
export function isPaused(progress: Progress, fullWindow: FullWindow = 'probes'): boolean {
  if (fullWindow === 'closed' && progress.state === 'replicate') return isWindowFull(progress)
  return progress.state === 'snapshot' || progress.isFlowPaused
}

/** Sends one append at a time, behind what the peer surely has or was sent as a snapshot. */
export function becomeProbe(progress: Progress): void {
  const last = Math.max(progress.match, progress.pendingSnapshot)
  enter(progress, 'probe')
  goBack(progress, last + 1)
}

/** Sends appends without waiting for answers, as many as the window holds. */
export function becomeReplicate(progress: Progress): void {
  enter(progress, 'replicate')
  progress.next = progress.match + 1
}

/** Sends nothing more until a snapshot up to `index` has arrived. */
export function becomeSnapshot(progress: Progress, index: number): void {
  enter(progress, 'snapshot')
  progress.pendingSnapshot = index
  progress.next = index + 1
  progress.sentCommit = index
}

function enter(progress: Progress, state: Progress['state']): void {
  progress.state = state
  progress.isFlowPaused = false
  progress.pendingSnapshot = 0
  freeInflights(progress.inflights, Number.MAX_VALUE)
}

function goBack(progress: Progress, next: number): void {
  progress.next = next
  progress.sentCommit = Math.min(progress.sentCommit, next - 1)
}

/** Takes in an acknowledgement; false when it says nothing new. */
export function maybeUpdate(progress: Progress, index: number): boolean {
  if (progress.next <= index) progress.next = index + 1
  if (index <= progress.match) return false
  progress.match = index
  progress.isFlowPaused = false
  return true
}

/** An append that a peer has rejected. */
interface Rejection {
  /** The index before the append. */
  readonly rejected: number
  /** Where the logs may match. */
  readonly hint: number
  /** Lowest index to send next. */
  readonly lowestNext: number
}

/** Takes in a rejection; false when it is stale. */
export function maybeDecrease(
  progress: Progress,
  { rejected, hint, lowestNext }: Rejection,
): boolean {
  const { match, next } = progress
  if (progress.state === 'replicate') {
    if (rejected <= match) return false
    goBack(progress, match + 1)
    return true
  }
  if (rejected !== next - 1) return false
  goBack(progress, Math.max(Math.min(rejected, hint + 1), lowestNext))
  progress.isFlowPaused = false
  return true
}

/** Whether an append, even an empty one, would tell the peer of a higher commit index. */
export function canBumpCommit(progress: Progress, commit: number): boolean {
  return commit > progress.sentCommit && progress.sentCommit < progress.next - 1
}

/** Notes that an append with `count` entries of `bytes` payload has been sent. */
export function noteSent(progress: Progress, count: number, bytes: number): void {
  const { state, inflights, maxInflightMessages } = progress
  assert(state !== 'snapshot', 'no append is sent while a snapshot is on the way')
  if (state === 'probe') {
    if (count > 0) progress.isFlowPaused = true
    return
  }
  if (count > 0) {
    assert(inflightCount(progress) < maxInflightMessages, 'nothing is added to a full window')
    progress.next += count
    inflights.records.push(progress.next - 1, bytes)
  }
  progress.isFlowPaused = isWindowFull(progress)
}

/** How many appends are on the way. */
export function inflightCount({ inflights }: Progress): number {
  return (inflights.records.length - inflights.from) / 2
}

/** Whether as much is on the way as may be. */
export function isWindowFull(progress: Progress): boolean {
  const { inflights, maxInflightMessages, maxInflightBytes } = progress
  if (inflightCount(progress) >= maxInflightMessages) return true
  if (maxInflightBytes === 0) return false
  let bytes = 0
  for (let at = inflights.from + 1; at < inflights.records.length; at += 2) {
    bytes += inflights.records[at] ?? 0
  }
  return bytes >= maxInflightBytes
}

/** Frees the oldest append of a full window. */
export function freeOldest(progress: Progress): void {
  const { records, from } = progress.inflights
  if (isWindowFull(progress)) freeInflights(progress.inflights, records[from] ?? 0)
}

/** Frees the window up to an index. */
export function freeInflights(inflights: Inflights, upTo: number): void {
  const { records } = inflights
  while ((records[inflights.from] ?? Number.POSITIVE_INFINITY) <= upTo) inflights.from += 2
  // Free records are dropped many at a time.
  if (inflights.from < records.length && inflights.from < 1024) return
  records.splice(0, inflights.from)
  inflights.from = 0
}
