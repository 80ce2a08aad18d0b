import type { System } from '../../../../sim/host/system.ts'
import type { Failure } from '../../../api/errors.ts'
import { written } from '../../../api/typed-message.ts'
import { CHANGE_REFUSALS } from '../../apply/membership.ts'
import type { Call, Task, TaskKind } from '../../raft/continuation.ts'
import type { Outcome } from '../../raft/pending-requests.ts'
import type { ApiMember } from '../state.ts'
import { logIn } from './auth.ts'
import { noteCompacted } from './compactor.ts'
import { compareHashes } from './corruption.ts'
import { observe, speak } from './election.ts'
import { answerRenewal } from './forward-to-leader.ts'
import { answer, readNow, readTransactionNow } from './kv.ts'
import { sayNotEnded } from './lease-expiry.ts'
import {
  awaitTurn,
  enter,
  hasSucceeded,
  look,
  oldestUnder,
  revisionOf,
  takePlace,
} from './mutex.ts'
import { changeFailure, memberMessage, membersMessage } from './promotion.ts'
import { endStream, fail, reply } from './reply.ts'
import { saySlowRead } from './slow-read.ts'

type Doing<K extends TaskKind> = (
  server: ApiMember,
  task: Task<K>,
  outcome: Outcome,
  system: System,
) => void

/** Why a request has come to nothing; undefined when it has not. */
function failureIn(outcome: Outcome): Failure | undefined {
  if (outcome.kind === 'leader-changed') return { code: 14, text: 'etcdserver: leader changed' }
  if (outcome.kind !== 'timed-out') return undefined
  const { cause } = outcome
  return { code: cause.startsWith('etcdserver: ') ? 14 : 2, text: cause }
}

/** Serves a read; the journal tells of a slow one. */
function serveRead(
  server: ApiMember,
  task: Task<'range'> | Task<'read-transaction'>,
  outcome: Outcome,
  system: System,
): void {
  const { call } = task
  const failure = failureIn(outcome)
  if (failure !== undefined) {
    saySlowRead(task, failure.text, system)
    fail(server, call, failure, system)
    return
  }
  const result =
    task.kind === 'range'
      ? readNow(server, call, task.request, system)
      : readTransactionNow(server, call, task.request, system)
  saySlowRead(task, result, system)
  answer(server, call, result, system)
}

/** Goes on only when the read may be served. */
const whenServed =
  <K extends TaskKind>(act: Doing<K>, callOf: (task: Task<K>) => Call): Doing<K> =>
  (server, task, outcome, system) => {
    if (failureIn(outcome) === undefined) act(server, task, outcome, system)
    else giveUp(server, callOf(task), outcome, system)
  }

/** What goes on when an entry is applied or a read may be served. */
const TASKS: { readonly [K in TaskKind]: Doing<K> } = {
  answer: (server, { call }, outcome, system) => {
    const failure = failureIn(outcome)
    if (failure !== undefined) fail(server, call, failure, system)
    else if (outcome.kind === 'v3') answer(server, call, outcome.result, system)
  },
  'refuse-write': (server, { call }, _, system) => fail(server, call, 'no-space', system),
  panic: (server, _, __, system) => {
    const text = 'panic: runtime error: invalid memory address or nil pointer dereference'
    system.log(text)
    server.driver.isStopped = true
    system.exit(2)
  },
  range: serveRead,
  'read-transaction': serveRead,
  'log-in': (server, { call, request }, outcome, system) => {
    const failure = failureIn(outcome)
    if (failure === undefined) logIn(server, call, request, system)
    else fail(server, call, failure, system)
  },
  'change-members': (server, { call, added }, outcome, system) => {
    const failure =
      outcome.kind === 'refused'
        ? changeFailure(CHANGE_REFUSALS[outcome.reason])
        : failureIn(outcome)
    if (failure !== undefined) {
      fail(server, call, failure, system)
      return
    }
    const members = membersMessage(server)
    const answered =
      added === undefined
        ? written('MembersResponse', { header: {}, members })
        : written('MemberAddResponse', { header: {}, member: memberMessage(added), members })
    reply(server, call, answered, system)
  },
  'end-lease': (server, { id }, outcome, system) => {
    server.calls.ending.delete(id)
    const failure = failureIn(outcome)
    if (failure !== undefined) sayNotEnded(id, failure.text, system)
    const { revision } = server.backend.keys
    // Who asked for more time too late learns that the lease is gone.
    for (const [exchange, { renewals }] of server.calls.streams) {
      if (failure === undefined && renewals[0] === id) {
        answerRenewal(server, exchange, { id, ttl: 0, revision }, system)
      }
    }
  },
  'compare-hashes': (server, _, outcome, system) =>
    compareHashes(server, failureIn(outcome) === undefined, system),
  compact: (server, { revision }, outcome, system) =>
    noteCompacted(server, revision, outcome, system),
  'begin-candidacy': (server, { candidate }, outcome, system) => {
    if (outcome.kind === 'v3' && !('refused' in outcome.result)) enter(server, candidate, system)
    else giveUp(server, candidate.call, outcome, system)
  },
  'enter-candidacy': (server, { candidate }, outcome, system) => {
    if (outcome.kind === 'v3' && !('refused' in outcome.result)) {
      takePlace(server, candidate, outcome.result, system)
    } else giveUp(server, candidate.call, outcome, system)
  },
  'change-value': (server, { candidate }, outcome, system) => {
    if (outcome.kind === 'v3' && !('refused' in outcome.result)) {
      if (hasSucceeded(outcome.result)) awaitTurn(server, candidate, system)
      else fail(server, candidate.call, 'election-not-leader', system)
    } else giveUp(server, candidate.call, outcome, system)
  },
  'await-turn': whenServed(
    (server, { candidate }, _, system) => look(server, candidate, system),
    ({ candidate }) => candidate.call,
  ),
  speak: (server, { call, speech }, outcome, system) => {
    if (outcome.kind === 'v3' && !('refused' in outcome.result)) speak(server, call, speech, system)
    else giveUp(server, call, outcome, system)
  },
  'speak-as-leader': (server, { call, isStrict }, outcome, system) => {
    if (outcome.kind !== 'v3' || 'refused' in outcome.result) giveUp(server, call, outcome, system)
    else if (isStrict && !hasSucceeded(outcome.result)) {
      fail(server, call, 'election-not-leader', system)
    } else {
      const header = { revision: revisionOf(outcome.result) }
      reply(server, call, written('HeaderResponse', { header }), system)
    }
  },
  'find-leader': whenServed(
    (server, { call, prefix }, _, system) => {
      const kv = oldestUnder(server, call, prefix, system)
      const header = { revision: server.backend.keys.revision }
      if (kv === undefined) fail(server, call, 'election-no-leader', system)
      else if ('refused' in kv) fail(server, call, kv.refused, system)
      else reply(server, call, written('LeaderResponse', { header, kv }), system)
    },
    ({ call }) => call,
  ),
  observe: (server, { call, prefix }, outcome, system) => {
    // Who cannot find out who leads hears nothing more, not even why.
    if (failureIn(outcome) === undefined) observe(server, call, prefix, system)
    else endStream(server, call, system)
  },
}

/** What locks and elections ask they ask as clients do: the code is lost on the way. */
function giveUp(server: ApiMember, call: Call, outcome: Outcome, system: System): void {
  const failure = failureIn(outcome)
  if (failure !== undefined) fail(server, call, { ...failure, code: 2 }, system)
  else if (outcome.kind === 'v3' && 'refused' in outcome.result) {
    fail(server, call, outcome.result.refused, system)
  }
}

/** Generic, so that the compiler sees that task and deed belong together. */
export function goOn<K extends TaskKind>(
  server: ApiMember,
  task: Task<K>,
  outcome: Outcome,
  system: System,
): void {
  TASKS[task.kind](server, task, outcome, system)
}
