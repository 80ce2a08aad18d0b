import type { ConfVerdict } from './bug-hooks.ts'
import type { ConfChange, ConfState } from './conf-change.ts'
import type { EntryId } from './log/entry.ts'
import type { Message, Snapshot, WriteReceipt } from './message.ts'
import type { Progress } from './progress.ts'
import type { Role } from './ready.ts'

type NoFields = Record<never, never>
type Target = { target: number }
type Index = { index: number }
type Membership = { configuration: ConfState }
type Peer = { peer: number; progress: Progress }
/** A vote request, with the voter's last entry, its vote and the ticks left in the leader lease. */
type Vote = { message: Message; last: EntryId; vote: number; remainingTicks: number }
type Votes = { response: 'vote-resp' | 'pre-vote-resp' }
type Log = {
  committed: number
  applied: number
  applying: number
  unstable: { entries: { first: number; length: number }; offsetInProgress: number }
}
type RestoreFields = { commit: number; lastIndex: number; lastTerm: number; snapshot: Snapshot }

/** The fields of each kind of event. Each kind corresponds to one log line of etcd-io/raft. */
interface EventFields {
  'switched-configuration': Membership
  'became-follower': NoFields
  'became-candidate': NoFields
  'became-pre-candidate': NoFields
  'became-leader': NoFields
  started: Omit<RestoreFields, 'snapshot'> & { voters: readonly number[]; applied: number }
  'leaving-joint': Membership
  'leave-joint-rejected': Membership
  'forgot-leader': { leader: number }
  'forget-leader-ignored': NoFields
  'hup-ignored-by-leader': NoFields
  unpromotable: NoFields
  'campaign-blocked': NoFields
  'starting-election': NoFields
  'vote-requested': { request: 'vote' | 'pre-vote'; last: EntryId; to: number }
  'vote-ignored-in-lease': Vote
  'vote-granted': Vote
  'vote-rejected': Vote
  'vote-received': Votes & { from: number; isRejected: boolean }
  'votes-counted': Votes & { granted: number; rejected: number }
  'higher-term': { message: Message }
  'lower-term-ignored': { message: Message }
  'quorum-inactive': NoFields
  'timeout-now-ignored': { role: Role; from: number }
  'transfer-ignored-learner': NoFields
  'transfer-ignored-same-target': Target
  'transfer-aborted-for-next': Target
  'transfer-ignored-self': NoFields
  'transfer-started': Target
  'timeout-now-sent-at-once': Target
  'timeout-now-sent-after-append': Target
  'timeout-now-received': { from: number }
  'transfer-dropped-leaderless': NoFields
  'proposal-dropped-leaderless': NoFields
  'proposal-not-forwarded': { leader: number }
  'proposal-dropped-in-transfer': Target
  'proposal-dropped-too-large': NoFields
  'conf-change-ignored': Membership & {
    change: ConfChange
    reason: Exclude<ConfVerdict, 'accept'>
    pendingIndex: number
    applied: number
  }
  'read-dropped-leaderless': NoFields
  'read-response-malformed': { from: number; count: number }
  'no-progress': { peer: number }
  'append-rejection-received': { from: number; index: number; hint: EntryId }
  'progress-decreased': Peer
  /** `ownTerm` is the follower's term at the index that precedes the append, or 0. */
  'append-rejected': { message: Message; ownTerm: number }
  'log-conflict': { index: number; existingTerm: number; conflictingTerm: number }
  'unstable-truncated': Index
  'unstable-replaced': Index
  'peer-unreachable': Peer
  'snapshot-held-back': { peer: number }
  'snapshot-unavailable': { peer: number }
  /** `progress` is the state before the snapshot is sent. */
  'snapshot-sent': Peer & { firstIndex: number; commit: number; snapshot: Snapshot }
  'snapshot-paused': Peer
  'snapshot-recovered': Peer
  'snapshot-succeeded': Peer
  'snapshot-failed': Peer
  'snapshot-restoring': { log: Log; snapshot: Snapshot }
  'snapshot-restored': RestoreFields
  'snapshot-fast-forwarded': RestoreFields
  'snapshot-accepted': { commit: number; snapshot: Snapshot }
  'snapshot-ignored': { commit: number; snapshot: Snapshot }
  'snapshot-without-self': { snapshot: Snapshot }
  'stale-append-ack': { message: WriteReceipt }
  'stable-missing': Index
  'stable-matches-snapshot': Index
  'stable-mismatch': { acknowledged: EntryId; unstable: EntryId }
}

/** An event without the node ID and term, which `emit` adds. */
export type RaftEventData = {
  [Kind in keyof EventFields]: { readonly kind: Kind } & Readonly<EventFields[Kind]>
}[keyof EventFields]

/**
 * An event at a node, with the node's term at that time.
 *
 * `progress` may be the node's live state, so a listener that retains it must copy it.
 */
export type RaftEvent = { readonly node: number; readonly term: number } & RaftEventData

/** Called synchronously for each event. Must not call into the node. */
export type RaftListener = (observation: RaftEvent) => void
