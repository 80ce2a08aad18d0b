import type { ConfChange, ConfState } from './conf-change.ts'
import type { EntryId } from './log/entry.ts'
import type { Message, Snapshot } from './message.ts'
import type { Progress } from './progress.ts'
import type { Role } from './ready.ts'
import type { ConfVerdict } from './rules.ts'

type Nothing = Record<never, never>
type Target = { target: number }
type Index = { index: number }
type Membership = { configuration: ConfState }
type Peer = { peer: number; progress: Progress }
/** A request for a vote, and what it was weighed against; ticks are what is left of a lease. */
type Vote = { message: Message; last: EntryId; vote: number; remainingTicks: number }
type Votes = { response: 'vote-resp' | 'pre-vote-resp' }
type Log = {
  committed: number
  applied: number
  applying: number
  unstable: { entries: { first: number; length: number }; offsetInProgress: number }
}
type Restored = { commit: number; lastIndex: number; lastTerm: number; snapshot: Snapshot }

/**
 * The fields of each kind of trace event. Each kind corresponds to one of upstream's log lines.
 */
interface Facts {
  'switched-configuration': Membership
  'became-follower': Nothing
  'became-candidate': Nothing
  'became-pre-candidate': Nothing
  'became-leader': Nothing
  started: Omit<Restored, 'snapshot'> & { voters: readonly number[]; applied: number }
  'leaving-joint': Membership
  'leave-joint-refused': Membership
  'forgot-leader': { leader: number }
  'forget-leader-ignored': Nothing
  'hup-ignored-by-leader': Nothing
  unpromotable: Nothing
  'campaign-blocked': Nothing
  'starting-election': Nothing
  'vote-requested': { request: 'vote' | 'pre-vote'; last: EntryId; to: number }
  'vote-ignored-in-lease': Vote
  'vote-granted': Vote
  'vote-rejected': Vote
  'vote-received': Votes & { from: number; isRejected: boolean }
  'votes-counted': Votes & { granted: number; rejected: number }
  'higher-term': { message: Message }
  'lower-term-ignored': { message: Message }
  'quorum-inactive': Nothing
  'timeout-now-ignored': { role: Role; from: number }
  'transfer-ignored-learner': Nothing
  'transfer-ignored-same-target': Target
  'transfer-aborted-for-next': Target
  'transfer-ignored-self': Nothing
  'transfer-started': Target
  'timeout-now-sent-at-once': Target
  'timeout-now-sent-after-append': Target
  'timeout-now-received': { from: number }
  'transfer-dropped-leaderless': Nothing
  'proposal-dropped-leaderless': Nothing
  'proposal-not-forwarded': { leader: number }
  'proposal-dropped-in-transfer': Target
  'proposal-dropped-too-large': Nothing
  'conf-change-ignored': Membership & {
    change: ConfChange
    reason: Exclude<ConfVerdict, 'accept'>
    pendingIndex: number
    applied: number
  }
  'read-dropped-leaderless': Nothing
  'read-answer-malformed': { from: number; count: number }
  'no-progress': { peer: number }
  'append-rejection-received': { from: number; index: number; hint: EntryId }
  'progress-decreased': Peer
  /** The own term at the index of the append; 0 if there is none. */
  'append-rejected': { message: Message; ownTerm: number }
  'log-conflict': { index: number; existingTerm: number; conflictingTerm: number }
  'unstable-truncated': Index
  'unstable-replaced': Index
  'peer-unreachable': Peer
  'snapshot-held-back': { peer: number }
  'snapshot-unavailable': { peer: number }
  /** Progress is that before the peer is put into snapshot state. */
  'snapshot-sent': Peer & { firstIndex: number; commit: number; snapshot: Snapshot }
  'snapshot-paused': Peer
  'snapshot-recovered': Peer
  'snapshot-succeeded': Peer
  'snapshot-failed': Peer
  'snapshot-restoring': { log: Log; snapshot: Snapshot }
  'snapshot-restored': Restored
  'snapshot-fast-forwarded': Restored
  'snapshot-accepted': { commit: number; snapshot: Snapshot }
  'snapshot-ignored': { commit: number; snapshot: Snapshot }
  'snapshot-to-leader': Nothing
  'snapshot-without-self': { snapshot: Snapshot }
  'stale-append-ack': { message: Message }
  'stable-missing': Index
  'stable-matches-snapshot': Index
  'stable-mismatch': { acknowledged: EntryId; unstable: EntryId }
}

/** One kind of observation with what is told beside it. */
export type RaftEventData = {
  [Kind in keyof Facts]: { readonly kind: Kind } & Readonly<Facts[Kind]>
}[keyof Facts]

/**
 * What happens at a node, with the term it has then.
 *
 * Objects of the node's state (`progress`, `log`) are shown as they are at that moment and change later:
 * an observer that keeps them copies them.
 */
export type RaftEvent = { readonly node: number; readonly term: number } & RaftEventData

/** Told what happens at a node while it works; must not touch the node. */
export type RaftListener = (observation: RaftEvent) => void
