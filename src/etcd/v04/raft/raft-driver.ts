import { foldNumber } from '../../../base/hash.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Action, Effect, Observation } from '../../goraft/effect.ts'
import type { RaftInput } from '../../goraft/input.ts'
import type { LogEntry } from '../../goraft/message.ts'
import { nextCommitted, takeEffect, takeProposal } from '../../goraft/raft.ts'
import { step } from '../../goraft/step.ts'
import { tell, tellRoutine } from '../../shared/emit.ts'
import { digestStore } from '../../v2store/store.ts'
import {
  answerOutcome,
  answerProposalLost,
  answerProposalRefused,
} from '../api/pending-requests.ts'
import { applyEntry } from '../apply/apply.ts'
import { type EtcdCommand, isEtcdCommand } from '../apply/command.ts'
import type { Outcome } from '../apply/outcome.ts'
import type { Server, Waiting } from '../state.ts'
import { learnClusterId } from './cluster-id.ts'
import { persistCut, persistEntries } from './persistence.ts'
import { reportObservation } from './raft-report.ts'
import { awaitSnapshot } from './snapshot-ticker.ts'
import { recover, sendSnapshot } from './snapshot-transfer.ts'
import {
  replyStopped,
  replyTo,
  sendAppend,
  sendVote,
  startTicker,
  stopTicker,
} from './transporter.ts'

/** The election timer of Raft. */
export const ELECTION_TIMER = 'election'

/** Gives Raft one input and does everything that follows from it. */
export function feed(server: Server, input: RaftInput, system: System): void {
  step(server.raft, input, system.monotonic())
  driveRaft(server, system)
}

/** Puts a command into the log; its outcome answers the exchange `requestId`. Leaders only. */
export function propose(
  server: Server,
  command: EtcdCommand,
  system: System,
  waits?: { readonly exchange: number; readonly waiting: Waiting },
): void {
  if (waits !== undefined) server.waiting.set(waits.exchange, waits.waiting)
  feed(server, { kind: 'propose', command, requestId: waits?.exchange ?? 0 }, system)
}

/**
 * Carries out what Raft wants, and applies what is committed, one entry at a time. Clients are
 * answered when all of it is applied: until then the log is locked against those who ask for its
 * commit index, so that their answers show that of the last entry.
 *
 * Source: etcd v0.4.9, goraft, log.go, setCommitIndex; measured, quorum-loss-ttl.
 */
export function driveRaft(server: Server, system: System): void {
  const { raft } = server
  // Nearly always no request waits: then no list is made.
  let outcomes: Finished[] | null = null
  for (;;) {
    for (let effect = takeEffect(raft); effect !== undefined; effect = takeEffect(raft)) {
      carryOutEffect(server, effect, system)
      if (server.phase.kind === 'ended') return
    }
    const entry = nextCommitted(raft)
    if (entry === undefined) break
    const outcome = commit(server, entry, system)
    const requestId = takeProposal(raft, entry.index)
    if (requestId === undefined) continue
    outcomes ??= []
    outcomes.push({ requestId, outcome })
  }
  if (outcomes === null) return
  for (const { requestId, outcome } of outcomes) answerOutcome(server, requestId, outcome, system)
}

/** An applied entry that a request waits for. */
interface Finished {
  readonly requestId: number
  readonly outcome: Outcome
}

function commit(server: Server, entry: LogEntry, system: System): Outcome {
  const { index, term, command } = entry
  const { clusterId } = server
  const { name } = server.config
  const outcome = applyEntry(server, entry, system)
  awaitSnapshot(server, system)
  // A clock entry that let something expire is worth keeping.
  const isRoutine = command.name === 'etcd:sync' && outcome.kind === 'done'
  const report = isRoutine ? tellRoutine : tell
  const digest = digestOf(entry)
  const store = digestStore(server.store)
  report(system, { kind: 'raft.applied', name, clusterId, index, term, digest, store })
  return outcome
}

function carryOutEffect(server: Server, effect: Effect, system: System): void {
  switch (effect.kind) {
    case 'send-append':
      sendAppend(server, effect, system)
      return
    case 'reply-append':
    case 'reply-vote':
      replyTo(server, effect.requestId, effect.message, system)
      return
    case 'arm-election':
      armElection(server, system)
      return
    case 'appended':
      persistEntries(server, system, effect.entries)
      for (const entry of effect.entries) reportAppended(server, entry, system)
      return
    default:
      carryOutRareEffect(server, effect, system)
  }
}

type Rarer = Exclude<
  Action,
  { kind: 'send-append' | 'reply-append' | 'reply-vote' | 'arm-election' | 'appended' }
>

function carryOutRareEffect(server: Server, effect: Rarer | Observation, system: System): void {
  switch (effect.kind) {
    case 'send-vote':
      sendVote(server, effect, system)
      return
    case 'truncated':
      persistCut(server, system, effect.from)
      reportTruncated(server, effect.from, system)
      return
    case 'disarm-election':
      system.clearTimer(ELECTION_TIMER, 0)
      return
    case 'start-heartbeat':
      startTicker(server, effect.peer, system)
      return
    case 'stop-heartbeat':
      stopTicker(server, effect.peer, system)
      return
    case 'reply-stopped':
      replyStopped(effect.requestId, system)
      return
    case 'proposal-lost':
      answerProposalLost(server, effect.requestId, system)
      return
    case 'proposal-rejected':
      answerProposalRefused(server, effect.requestId, system)
      return
    case 'offer-snapshot':
    case 'send-snapshot':
      sendSnapshot(server, effect, system)
      return
    case 'reply-snapshot':
      replyTo(server, effect.requestId, effect.message, system)
      return
    case 'recover':
      recover(server, effect.message, system)
      return
    case 'panic':
      server.phase = { kind: 'ended' }
      system.log(panicLine(effect.message))
      system.exit(2)
      return
    default:
      reportObservation(server, effect, system)
  }
}

/** Uniform in [T, 2T), drawn anew each time. Source: etcd v0.4.9, goraft, timer helpers. */
function armElection(server: Server, system: System): void {
  const { electionUs } = server.config
  const delay = system.draw('election-timeout', electionUs, 2 * electionUs)
  system.setTimer(ELECTION_TIMER, 0, delay)
}

/** 32-bit hash of an entry's term and command, equal on all members that hold it. */
function digestOf({ command, term }: LogEntry): number {
  return foldNumber(command.digest, term)
}

function reportAppended(server: Server, entry: LogEntry, system: System): void {
  const { index, term, command } = entry
  const { name } = server.config
  if (isEtcdCommand(command) && command.name === 'etcd:join') {
    learnClusterId(server, command.clusterId, system)
  }
  const report = command.name === 'etcd:sync' ? tellRoutine : tell
  const digest = digestOf(entry)
  const { clusterId } = server
  report(system, {
    kind: 'raft.appended',
    name,
    clusterId,
    index,
    term,
    command: command.name,
    digest,
  })
}

function reportTruncated(server: Server, from: number, system: System): void {
  const { name } = server.config
  const { clusterId } = server
  tell(system, { kind: 'raft.truncated', name, clusterId, from })
  // Without its founding entry a member belongs to no cluster yet.
  if (from <= 1) server.clusterId = ''
}

/** First line of what the Go runtime prints. */
function panicLine(message: string): string {
  return message.startsWith('raft: ') ? `panic: ${message}` : `panic: assertion failed: ${message}`
}
