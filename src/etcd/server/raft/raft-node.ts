// Connects the Raft library (`src/etcd/raft`) to a member's clock, WAL, transport and state machine.
// Upstream: etcdserver/raft.go and raft/node.go.
//
// `driveRaft` is the `Ready` loop: it sends messages, persists entries (`storage.ts`) and applies
// committed ones (`apply-entry.ts`). The loop pauses while an fsync is in progress and resumes in
// `handleFsyncComplete`. Ticks are delivered lazily: the timer is set only for the next tick on
// which Raft would act, and elapsed ticks are caught up before each input.
//
// Requests enter through `propose.ts` or `read-index.ts` and wait in `pending-requests.ts`.
// `v2-sync.ts` and `version-monitor.ts` are periodic tasks of the leader. `events.ts` and
// `log-line.ts` turn Raft's events into trace events and log lines. `RaftMember` in `state.ts` is
// the state that these files share.

import { ms } from '../../../base/time.ts'
import type { WriteId } from '../../../sim/host/disk.ts'
import type { System } from '../../../sim/host/system.ts'
import { type Entry, NO_ENTRIES } from '../../raft/log/entry.ts'
import type { Message } from '../../raft/message.ts'
import {
  proposeConfChange,
  propose as proposeData,
  reportSnapshot,
  reportUnreachable,
  step,
  tick,
  ticksUntilDue,
} from '../../raft/node.ts'
import { type PanicReason, RaftPanic } from '../../raft/panic.ts'
import { advance, hasReady, ready } from '../../raft/raw-node.ts'
import type { Ready } from '../../raft/ready.ts'
import { emitEvent, emitTransientEvent, printFatalError } from '../../shared/emit.ts'
import { emitApiEvent } from '../api-event.ts'
import { applySnapshot, recordSnapshotMemberIds } from '../apply/apply.ts'
import { toConfChange } from '../apply/conf-change.ts'
import { describePeer } from '../apply/membership.ts'
import { withReplayedMembers } from '../apply/stored-members.ts'
import { logRaftLine } from '../logger.ts'
import { profileOf } from '../profile.ts'
import { sendToPeers } from '../transport/send.ts'
import type { TransportReport } from '../transport/state.ts'
import { applyEntry, emitStateLoaded, emitStateSaved } from './apply-entry.ts'
import {
  emitAppendedEntries,
  emitMessagesSent,
  emitReady,
  flushRaftEvents,
  handleSoftState,
  recordAppendReceived,
  recordAppendSent,
  recordHeartbeatSent,
} from './events.ts'
import { formatRaftPanic } from './log-line.ts'
import { completeAppliedReads, handleReadStates } from './read-index.ts'
import { recordWalSync } from './slow-disk.ts'
import type { Proposal, RaftMember } from './state.ts'
import {
  captureSnapshot,
  commitDatabase,
  commitMembers,
  persistReady,
  snapshotIfDue,
} from './storage.ts'

/** Timer for the next tick on which Raft will act. */
export const TICK_TIMER = 'raft-tick'

export const INITIAL_TICKER = { done: 0, armedTick: Number.POSITIVE_INFINITY } as const

/** Starts counting ticks from the current time. */
export function startTicker(server: RaftMember, system: System): void {
  server.driver.ticker = { startUs: system.monotonic(), ...INITIAL_TICKER }
  armTicker(server, system)
}

export function onRaftTick(server: RaftMember, system: System): void {
  server.driver.ticker.armedTick = Number.POSITIVE_INFINITY
  driveRaft(server, system)
}

/**
 * Delivers the ticks that have elapsed since the last input. No ticks are delivered during an
 * fsync, because upstream ticks and saves in the same loop. A process that was paused beyond Raft's
 * next timeout gets only one tick, because a Go ticker drops the rest.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start.
 */
function catchUpTicks(server: RaftMember, system: System): void {
  const { raft, config } = server
  const { ticker, pendingSync } = server.driver
  if (pendingSync !== null) return
  const now = Math.floor((system.monotonic() - ticker.startUs) / config.tickUs)
  const elapsed = now - ticker.done
  if (elapsed <= 0) return
  ticker.done = now
  deliverTicks(server, elapsed > ticksUntilDue(raft) ? 1 : elapsed, system)
}

/** Returns true if Raft gets no more input, because the process has exited or is shutting down. */
const isRaftStopped = ({ driver, leaving }: RaftMember): boolean =>
  driver.isStopped || leaving?.kind === 'lingering'

function deliverTicks(server: RaftMember, count: number, system: System): void {
  if (isRaftStopped(server)) return
  try {
    tick(server.raft, count)
  } catch (error) {
    handleRaftPanic(server, error, system)
  }
}

/** Advances Raft by extra ticks to shorten the first election timeout. Upstream: `advanceTicks`. */
export function advanceTicks(server: RaftMember, count: number, system: System): void {
  const skip = () => {
    for (let elapsed = 0; elapsed < count; elapsed += 1) deliverTicks(server, 1, system)
  }
  runRaftAction(server, skip, system)
}

function armTicker(server: RaftMember, system: System): void {
  const { raft, config } = server
  const { ticker, pendingSync } = server.driver
  // The timer is set again when the fsync completes.
  if (pendingSync !== null) return
  const dueTick = ticker.done + ticksUntilDue(raft)
  if (dueTick === ticker.armedTick) return
  ticker.armedTick = dueTick
  if (dueTick === Number.POSITIVE_INFINITY) {
    system.clearTimer(TICK_TIMER, 0)
    return
  }
  const dueUs = ticker.startUs + dueTick * config.tickUs
  system.setTimer(TICK_TIMER, 0, Math.max(0, dueUs - system.monotonic()))
}

/** Prepares Raft for an input. Must be called before each one. */
function prepareRaft(server: RaftMember, system: System): void {
  server.driver.raftContext.system = system
  catchUpTicks(server, system)
}

/** Steps Raft with a message from a peer. */
export function handleRaftMessage(server: RaftMember, message: Message, system: System): void {
  if (message.kind === 'prop') {
    submitProposal(server, { kind: 'forwarded', id: '', message }, system)
    return
  }
  if (message.kind === 'app') recordAppendReceived(server, system)
  if (message.snapshot !== undefined) recordSnapshotMemberIds(server, message.snapshot)
  prepareRaft(server, system)
  if (isRaftStopped(server)) return
  if (message.kind === 'heartbeat-resp' && message.context !== '')
    emitApiEvent(server, { kind: 'raft.confirmation-received', message }, system)
  try {
    step(server.raft, message)
  } catch (error) {
    handleRaftPanic(server, error, system)
  }
  runReadyLoop(server, system)
}

/** Panics that bypass the logger: a Go runtime error, and a plain `panic(err)` in the library. */
const UNLOGGED_PANICS: ReadonlySet<PanicReason['kind']> = new Set<PanicReason['kind']>([
  'removed-candidate-won',
  'removed-all-voters',
  'empty-snapshot',
])

/** Exits the process on a `RaftPanic`. Rethrows any other error. */
function handleRaftPanic(server: RaftMember, error: unknown, system: System): void {
  if (!(error instanceof RaftPanic)) throw error
  flushRaftEvents(server, system)
  server.driver.isStopped = true
  const { reason } = error
  const text = formatRaftPanic(reason)
  if (!UNLOGGED_PANICS.has(reason.kind)) logRaftLine(system, 'C', text)
  printFatalError(system, `panic: ${text}`)
  system.exit(2)
}

/** Passes received messages and delivery reports from the transport to Raft. */
export function handleTransportReports(
  server: RaftMember,
  reports: readonly TransportReport[],
  system: System,
): void {
  for (const report of reports) {
    switch (report.kind) {
      case 'message':
        handleRaftMessage(server, report.message, system)
        break
      case 'unreachable':
        runRaftAction(server, () => reportUnreachable(server.raft, report.peer), system)
        break
      case 'snapshot-sent':
        runRaftAction(server, () => reportSnapshot(server.raft, report.peer, report.result), system)
        break
      case 'removed':
        // A member that waits for its clients or its version monitor goes on waiting.
        if (!['removed-by-peer', 'draining', 'lingering'].includes(server.leaving?.kind ?? '')) {
          server.leaving = { kind: 'removed-by-peer', isLogged: false }
        }
        break
    }
  }
}

/** Runs an operation on the Raft node, then processes the resulting `Ready`. */
export function runRaftAction(server: RaftMember, action: () => void, system: System): void {
  if (server.leaving?.kind === 'lingering') return
  prepareRaft(server, system)
  action()
  driveRaft(server, system)
}

/**
 * Submits a proposal, which is queued until a leader is known. A proposal forwarded by another
 * member has no deadline, so it may commit long after its client has timed out.
 *
 * Source: etcd v3.4.23, raft/node.go, run (accepts proposals only while there is a leader);
 * api/rafthttp/peer.go, startPeer (forwarded proposals wait in a separate goroutine).
 */
export function submitProposal(server: RaftMember, proposal: Proposal, system: System): void {
  server.driver.proposals = [...server.driver.proposals, proposal]
  driveRaft(server, system)
}

function proposeToRaft({ raft, rules }: RaftMember, proposal: Proposal): void {
  switch (proposal.kind) {
    case 'request':
      proposeData(raft, proposal.data)
      return
    case 'change':
      proposeConfChange(raft, 'conf-change', toConfChange(proposal, rules.member.learnersVote))
      return
    case 'forwarded':
      step(raft, { ...proposal.message, from: raft.id })
  }
}

/**
 * Processes `Ready`s until there are none left or an fsync is in progress. Not reentrant: work
 * requested while an entry is being applied is picked up by the running loop.
 */
export function driveRaft(server: RaftMember, system: System): void {
  if (server.driver.isDriving || isRaftStopped(server)) return
  prepareRaft(server, system)
  runReadyLoop(server, system)
}

/** The `Ready` loop itself. The caller must already have called `prepareRaft`. */
function runReadyLoop(server: RaftMember, system: System): void {
  if (server.driver.isDriving || isRaftStopped(server)) return
  server.driver.isDriving = true
  do {
    flushRaftEvents(server, system)
    flushProposals(server)
    if (server.driver.pendingSync !== null || !hasReady(server.raft)) break
    const rd = ready(server.raft)
    if (hasOnlyMessages(rd)) {
      // Fast path for the common case: a `Ready` that has only messages to send.
      if (rd.messages.some(({ kind }) => kind === 'read-index-resp')) emitReady(server, rd, system)
      sendRaftMessages(server, rd.messages, system)
      advance(server.raft)
      // Newer Raft releases count the member's own vote only after the `Ready` that contains the
      // vote has been handled. The member may therefore just have won a pre-vote, so check for
      // another `Ready`.
      if (profileOf(system).raft.countsSelfImmediately) break
      continue
    }
    handleReady(server, rd, system)
  } while (!server.driver.isStopped)
  flushRaftEvents(server, system)
  server.driver.isDriving = false
  server.driver.raftContext.system = null
  if (!server.driver.isStopped) armTicker(server, system)
}

function flushProposals(server: RaftMember): void {
  const { raft, driver } = server
  const { proposals } = driver
  if (raft.leader === 0 || proposals.length === 0) return
  driver.proposals = []
  for (const proposal of proposals) proposeToRaft(server, proposal)
}

function hasOnlyMessages(rd: Ready): boolean {
  const { softState, hardState, snapshot, entries, committedEntries, readStates } = rd
  const isStateless = softState === undefined && hardState === undefined && snapshot === undefined
  if (readStates.length > 0) return false
  return isStateless && entries.length === 0 && committedEntries.length === 0
}

/**
 * Handles one `Ready`: applies the committed entries while the new ones are being persisted. A
 * leader sends its messages immediately, a follower only after the fsync. Entries that are
 * committed by this same write, as in a single-member cluster, are applied after the fsync.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start and shouldWaitWALSync.
 */
function handleReady(server: RaftMember, rd: Ready, system: System): void {
  emitReady(server, rd, system)
  handleSoftState(server, rd, system)
  if (rd.snapshot !== undefined && rd.snapshot.index > server.applied.index) {
    commitDatabase(server, system)
    applySnapshot(server, rd.snapshot, system)
    if (server.leaving?.kind === 'broken') {
      server.driver.isStopped = true
      return
    }
    const { index } = rd.snapshot
    server.driver.snapshotIndex = index
    commitMembers(server, system)
    emitTransientEvent(system, { kind: 'raft.restored', name: server.config.name, index })
    emitStateLoaded(server, 'snapshot', system)
  }
  const { member } = server.rules
  const mustSyncFirst = !member.appliesBeforeSync && commitsUnstableEntries(rd)
  const sendsImmediately = member.sendsBeforeSync(server.raft.role === 'leader') && !mustSyncFirst
  if (sendsImmediately) sendRaftMessages(server, rd.messages, system)
  const upTo = persistReady(server, rd, system)
  emitAppendedEntries(server, rd.entries, system)
  handleReadStates(server, rd.readStates)
  const isWaiting = upTo !== null && mustSyncFirst
  if (!isWaiting) applyEntries(server, rd.committedEntries, system)
  const messages = sendsImmediately ? [] : rd.messages
  const committed = isWaiting ? rd.committedEntries : NO_ENTRIES
  if (upTo === null) {
    sendRaftMessages(server, messages, system)
    finishReady(server, system)
  } else server.driver.pendingSync = { upTo, sinceUs: system.monotonic(), committed, messages }
}

/** Returns true if the `Ready` commits entries that are not in the WAL yet. */
function commitsUnstableEntries({ entries, committedEntries }: Ready): boolean {
  const [first] = entries
  const last = committedEntries.at(-1)
  if (first === undefined || last === undefined) return false
  return last.term > first.term || (last.term === first.term && last.index >= first.index)
}

function applyEntries(server: RaftMember, entries: readonly Entry[], system: System): void {
  if (entries.length > 0) withReplayedMembers(server, () => applyInOrder(server, entries, system))
  if (!server.driver.isStopped) completeAppliedReads(server, system)
}

function applyInOrder(server: RaftMember, entries: readonly Entry[], system: System): void {
  for (const entry of entries) {
    if (server.driver.isStopped) return
    try {
      applyEntry(server, entry, system)
    } catch (error) {
      handleRaftPanic(server, error, system)
    }
    if (server.leaving?.kind === 'broken') {
      server.driver.isStopped = true
      server.driver.raftContext.events = []
    }
  }
}

/** Resumes the `Ready` loop once all writes up to `upTo` are durable. */
export function handleFsyncComplete(server: RaftMember, upTo: WriteId, system: System): void {
  const { driver, config } = server
  const { pendingSync, ticker } = driver
  if (pendingSync === null || upTo < pendingSync.upTo || driver.isStopped) return
  recordWalSync(server, system.monotonic() - pendingSync.sinceUs, system)
  driver.raftContext.system = system
  // Defer any Raft work that applying an entry triggers.
  driver.isDriving = true
  applyEntries(server, pendingSync.committed, system)
  driver.pendingSync = null
  driver.isDriving = false
  if (driver.isStopped) return
  sendRaftMessages(server, pendingSync.messages, system, true)
  finishReady(server, system)
  // Of the ticks that elapsed during the fsync, keep only one.
  const now = Math.floor((system.monotonic() - ticker.startUs) / config.tickUs)
  ticker.done = Math.max(ticker.done, now - 1)
  driveRaft(server, system)
}

function finishReady(server: RaftMember, system: System): void {
  advance(server.raft)
  const { snapshotIndex: before } = server.driver
  snapshotIfDue(server, system)
  if (server.driver.snapshotIndex !== before) emitStateSaved(server, false, system)
}

function sendRaftMessages(
  server: RaftMember,
  messages: readonly Message[],
  system: System,
  isAfterSync = false,
): void {
  let hasSnapshot = false
  for (const { kind, to } of messages) {
    if (kind === 'app') recordAppendSent(server, system)
    else if (kind === 'heartbeat') recordHeartbeatSent(server, to, system)
    else if (kind === 'snap') hasSnapshot = true
  }
  emitMessagesSent(server, messages, system, isAfterSync)
  deliverToTransport(
    server,
    hasSnapshot ? queueSnapshots(server, messages, system) : messages,
    system,
  )
}

function deliverToTransport(
  server: RaftMember,
  messages: readonly Message[],
  system: System,
): void {
  for (const report of sendToPeers(server.transport, messages, system)) {
    if (report.kind === 'unreachable') reportUnreachable(server.raft, report.peer)
    if (report.kind === 'snapshot-sent') reportSnapshot(server.raft, report.peer, report.result)
  }
}

/** Timer for the moment at which the leader takes the snapshots that Raft wants to send. */
export const SEND_SNAPSHOTS_TIMER = 'send-snapshots'

/**
 * etcd takes a snapshot for a peer in its apply loop, which may apply further entries first. If one
 * of them is the attributes that a joining member has published, that member never applies the entry
 * itself, and serves clients only after its retry.
 *
 * Source: etcd v3.6.14, etcdserver/server.go, applyAll. Measured on 3.6 and 3.7: 15 of 22 joins were delayed in that way.
 */
const MAX_SNAPSHOT_DELAY_US = ms(5)

/** Keeps each MsgSnap for `onSendSnapshotsTimer`, and returns the other messages. */
function queueSnapshots(
  { driver }: RaftMember,
  messages: readonly Message[],
  system: System,
): readonly Message[] {
  const delayUs = system.randomInt('snapshot-delay', 0, MAX_SNAPSHOT_DELAY_US)
  if (driver.snapshots.length === 0) system.setTimer(SEND_SNAPSHOTS_TIMER, 0, delayUs)
  driver.snapshots = [...driver.snapshots, ...messages.filter(({ kind }) => kind === 'snap')]
  return messages.filter(({ kind }) => kind !== 'snap')
}

export function onSendSnapshotsTimer(server: RaftMember, system: System): void {
  const { snapshots } = server.driver
  server.driver.snapshots = []
  if (server.raft.role !== 'leader' || isRaftStopped(server)) return
  const messages = snapshots.map((message) => withCurrentSnapshot(server, message, system))
  runRaftAction(server, () => deliverToTransport(server, messages, system), system)
}

/**
 * Replaces the stored snapshot in a MsgSnap with a snapshot of the current state. A member that was
 * added after the stored snapshot was taken would reject that snapshot, whose configuration does
 * not include the member.
 *
 * Source: etcd v3.4.23, etcdserver/snapshot_merge.go, createMergedSnapshotMessage.
 */
function withCurrentSnapshot(server: RaftMember, message: Message, system: System): Message {
  commitDatabase(server, system)
  const snapshot = captureSnapshot(server)
  emitStateSaved(server, true, system)
  emitEvent(system, {
    kind: 'raft.snapshot-sent',
    name: server.config.name,
    memberId: server.id,
    ...describePeer(server.membership, message.to, system),
    index: snapshot.index,
  })
  return { ...message, snapshot }
}
