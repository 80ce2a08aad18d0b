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
import { tellRoutine } from '../../shared/emit.ts'
import { applySnapshot, learnNamesIn } from '../apply/apply.ts'
import { changeOf } from '../apply/conf-change.ts'
import { say } from '../logger.ts'
import { sendMessages } from '../transport/send.ts'
import type { TransportReport } from '../transport/state.ts'
import { applyEntry } from './apply-entry.ts'
import {
  noteReceived,
  noteSent,
  reportAppended,
  reportObservations,
  reportSoftState,
  timeHeartbeat,
} from './events.ts'
import { panicText } from './log-line.ts'
import { settleReads, takeReadStates } from './read-index.ts'
import { noteSaved } from './slow-disk.ts'
import type { Proposal, RaftMember } from './state.ts'
import { persistReady, snapshotIfDue } from './storage.ts'

/** The timer of Raft's next tick that matters. */
export const TICK_TIMER = 'raft-tick'

/** A ticker that has not ticked. */
export const NO_TICKER = { done: 0, armedTick: Number.POSITIVE_INFINITY } as const

/** Starts the ticker: ticks are counted from now on. */
export function startTicker(server: RaftMember, system: System): void {
  server.driver.ticker = { startUs: system.monotonic(), ...NO_TICKER }
  armTicker(server, system)
}

/** The tick timer went off. */
export function onTick(server: RaftMember, system: System): void {
  server.driver.ticker.armedTick = Number.POSITIVE_INFINITY
  driveRaft(server, system)
}

/**
 * Hands in the ticks since the last input; while the disk is at work there are none. A process that was
 * halted longer than Raft would have slept gets one: a Go ticker drops the rest.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start: one loop ticks and saves.
 */
function catchUp(server: RaftMember, system: System): void {
  const { raft, config } = server
  const { ticker, saving } = server.driver
  if (saving !== null) return
  const now = Math.floor((system.monotonic() - ticker.startUs) / config.tickUs)
  const passed = now - ticker.done
  if (passed <= 0) return
  ticker.done = now
  passTicks(server, passed > ticksUntilDue(raft) ? 1 : passed, system)
}

function passTicks(server: RaftMember, count: number, system: System): void {
  if (server.driver.isStopped) return
  try {
    tick(server.raft, count)
  } catch (error) {
    endInPanic(server, error, system)
  }
}

/** Lets ticks pass that did not: a member with company need not wait for a whole timeout. */
export function skipTicks(server: RaftMember, count: number, system: System): void {
  const skip = () => {
    for (let passed = 0; passed < count; passed += 1) passTicks(server, 1, system)
  }
  askRaft(server, skip, system)
}

function armTicker(server: RaftMember, system: System): void {
  const { raft, config } = server
  const { ticker, saving } = server.driver
  // Armed when the disk has done its work.
  if (saving !== null) return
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

/** Before every input to Raft. */
function wakeRaft(server: RaftMember, system: System): void {
  server.driver.surroundings.system = system
  catchUp(server, system)
}

/** Gives Raft a message of a peer. */
export function receive(server: RaftMember, message: Message, system: System): void {
  if (message.kind === 'prop') {
    submit(server, { kind: 'forwarded', id: '', message }, system)
    return
  }
  if (message.kind === 'app') noteReceived(server, system)
  if (message.snapshot !== undefined) learnNamesIn(server, message.snapshot)
  wakeRaft(server, system)
  if (server.driver.isStopped) return
  try {
    step(server.raft, message)
  } catch (error) {
    endInPanic(server, error, system)
  }
  driveOn(server, system)
}

/** What is no line of the log: Go itself finds it, or the library panics with a bare error. */
const UNLOGGED: ReadonlySet<PanicReason['kind']> = new Set<PanicReason['kind']>([
  'removed-candidate-won',
  'removed-all-voters',
])

/** Where the library panics its process ends; every other error is thrown on. */
function endInPanic(server: RaftMember, error: unknown, system: System): void {
  if (!(error instanceof RaftPanic)) throw error
  reportObservations(server, system)
  server.driver.isStopped = true
  const { reason } = error
  const text = panicText(reason)
  if (!UNLOGGED.has(reason.kind)) say(system, 'C', 'raft', text)
  system.log(`panic: ${text}`)
  system.exit(2)
}

/** What the transport tells. */
export function takeReports(
  server: RaftMember,
  reports: readonly TransportReport[],
  system: System,
): void {
  for (const report of reports) {
    switch (report.kind) {
      case 'message':
        receive(server, report.message, system)
        break
      case 'unreachable':
        askRaft(server, () => reportUnreachable(server.raft, report.peer), system)
        break
      case 'snapshot-sent':
        askRaft(server, () => reportSnapshot(server.raft, report.peer, report.result), system)
        break
      case 'removed':
        if (server.leaving?.kind !== 'expelled') {
          server.leaving = { kind: 'expelled', isTold: false }
        }
        break
    }
  }
}

/** Anything else that Raft is asked to do. */
export function askRaft(server: RaftMember, act: () => void, system: System): void {
  wakeRaft(server, system)
  act()
  driveRaft(server, system)
}

/**
 * Puts a proposal into the log, or keeps it until a leader is known. One that another member has
 * forwarded has no limit: its client may long have been told that it failed.
 *
 * Source: etcd v3.4.23, raft/node.go, run: proposals are taken while there is a leader;
 * api/rafthttp/peer.go, startPeer: those of others wait in a routine of their own.
 */
export function submit(server: RaftMember, proposal: Proposal, system: System): void {
  server.driver.proposals = [...server.driver.proposals, proposal]
  driveRaft(server, system)
}

function handProposal({ raft, rules }: RaftMember, proposal: Proposal): void {
  switch (proposal.kind) {
    case 'request':
      proposeData(raft, proposal.data)
      return
    case 'change':
      proposeConfChange(raft, 'conf-change', changeOf(proposal, rules.member.learnersVote))
      return
    case 'forwarded':
      step(raft, { ...proposal.message, from: raft.id })
  }
}

/**
 * Carries out what Raft wants until it wants nothing, or waits for the disk. What is asked while an
 * entry is applied waits for its turn.
 */
export function driveRaft(server: RaftMember, system: System): void {
  if (server.driver.isDriving || server.driver.isStopped) return
  wakeRaft(server, system)
  driveOn(server, system)
}

/** The same when Raft has just been given something: it knows what time it is. */
function driveOn(server: RaftMember, system: System): void {
  if (server.driver.isDriving || server.driver.isStopped) return
  server.driver.isDriving = true
  do {
    reportObservations(server, system)
    handProposals(server)
    if (server.driver.saving !== null || !hasReady(server.raft)) break
    const given = ready(server.raft)
    if (holdsOnlyMessages(given)) {
      // As nearly always. What was only sent leaves nothing more to carry out.
      sendOut(server, given.messages, system)
      advance(server.raft)
      break
    }
    takeReady(server, given, system)
  } while (!server.driver.isStopped)
  reportObservations(server, system)
  server.driver.isDriving = false
  server.driver.surroundings.system = null
  if (!server.driver.isStopped) armTicker(server, system)
}

function handProposals(server: RaftMember): void {
  const { raft, driver } = server
  const { proposals } = driver
  if (raft.leader === 0 || proposals.length === 0) return
  driver.proposals = []
  for (const proposal of proposals) handProposal(server, proposal)
}

function holdsOnlyMessages(given: Ready): boolean {
  const { softState, hardState, snapshot, entries, committedEntries, readStates } = given
  const isStateless = softState === undefined && hardState === undefined && snapshot === undefined
  if (readStates.length > 0) return false
  return isStateless && entries.length === 0 && committedEntries.length === 0
}

/**
 * One hand-out: apply what is committed, and, beside it, save. A leader's messages leave at once, a
 * follower's when its disk has what they promise. What is committed by this very write, as with a single
 * member, waits for the disk.
 *
 * Source: etcd v3.4.23, etcdserver/raft.go, start and shouldWaitWALSync.
 */
function takeReady(server: RaftMember, given: Ready, system: System): void {
  reportSoftState(server, given, system)
  if (given.snapshot !== undefined && given.snapshot.index > server.applied.index) {
    applySnapshot(server, given.snapshot, system)
    const { index } = given.snapshot
    server.driver.snapshotIndex = index
    tellRoutine(system, { kind: 'raft.restored', name: server.config.name, index })
  }
  const { member } = server.rules
  const isFirst = !member.appliesUnsaved && commitsUnsaved(given)
  const leavesAtOnce = member.sendsUnsaved(server.raft.role === 'leader') && !isFirst
  if (leavesAtOnce) sendOut(server, given.messages, system)
  const upTo = persistReady(server, given, system)
  reportAppended(server, given.entries, system)
  takeReadStates(server, given.readStates)
  const isWaiting = upTo !== null && isFirst
  if (!isWaiting) applyEntries(server, given.committedEntries, system)
  const messages = leavesAtOnce ? [] : given.messages
  const committed = isWaiting ? given.committedEntries : NO_ENTRIES
  if (upTo === null) finishReady(server, messages, system)
  else server.driver.saving = { upTo, sinceUs: system.monotonic(), committed, messages }
}

/** Whether entries are committed that the disk does not have yet. */
function commitsUnsaved({ entries, committedEntries }: Ready): boolean {
  const [first] = entries
  const last = committedEntries.at(-1)
  if (first === undefined || last === undefined) return false
  return last.term > first.term || (last.term === first.term && last.index >= first.index)
}

function applyEntries(server: RaftMember, entries: readonly Entry[], system: System): void {
  for (const entry of entries) {
    if (server.driver.isStopped) return
    try {
      applyEntry(server, entry, system)
    } catch (error) {
      endInPanic(server, error, system)
    }
    if (server.leaving?.kind === 'broken') {
      server.driver.isStopped = true
      server.driver.surroundings.told = []
    }
  }
  settleReads(server, system)
}

/** The disk has everything up to a write. */
export function onWritten(server: RaftMember, upTo: WriteId, system: System): void {
  const { driver, config } = server
  const { saving, ticker } = driver
  if (saving === null || upTo < saving.upTo || driver.isStopped) return
  noteSaved(server, system.monotonic() - saving.sinceUs, system)
  driver.surroundings.system = system
  // What applying an entry asks of Raft waits for its turn.
  driver.isDriving = true
  applyEntries(server, saving.committed, system)
  driver.saving = null
  driver.isDriving = false
  if (driver.isStopped) return
  finishReady(server, saving.messages, system)
  // Of the ticks of the meantime one is left.
  const now = Math.floor((system.monotonic() - ticker.startUs) / config.tickUs)
  ticker.done = Math.max(ticker.done, now - 1)
  driveRaft(server, system)
}

function finishReady(server: RaftMember, messages: readonly Message[], system: System): void {
  sendOut(server, messages, system)
  advance(server.raft)
  snapshotIfDue(server, system)
}

function sendOut(server: RaftMember, messages: readonly Message[], system: System): void {
  for (const { kind, to } of messages) {
    if (kind === 'app') noteSent(server, system)
    else if (kind === 'heartbeat') timeHeartbeat(server, to, system)
  }
  const reports = sendMessages(server.transport, messages, system)
  for (const report of reports) {
    if (report.kind === 'unreachable') reportUnreachable(server.raft, report.peer)
    if (report.kind === 'snapshot-sent') reportSnapshot(server.raft, report.peer, report.result)
  }
}
