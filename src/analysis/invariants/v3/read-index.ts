// Checks the ReadIndex protocol, which makes reads linearizable without a log entry.
//
// A client sees a stale value only if an election, a write and a read follow in the right order, so
// the fuzzer finds a violation of the protocol's rules much sooner. Real etcd violates them in several
// ways, which `findKnownBug` recognizes.
//
// Source: Raft thesis, section 6.4.

import type { KnownBug } from '../known-bugs.ts'
import { findWrongQuorum, hasQuorum, updateSupport } from './raft.ts'
import { type ApiEventOf, type Call, type Context, nameOf, type ReadRequest } from './state.ts'

/** The number of entries that `V3State.readRequests` and `RaftTrack.unsafeReads` retain. */
const MAX_REQUESTS = 256
const MAX_UNSAFE_READS = 8

export function trackReadRequest(
  { state, shadow, profile, now }: Context,
  { token, isRetry }: ApiEventOf<'raft.read-requested'>,
): void {
  const { raft, era } = shadow
  const { number, tokens } = raft.lastRead
  raft.lastRead = isRetry
    ? { number, tokens: [...tokens, token] }
    : { number: number + 1, tokens: [token] }
  let latest = raft
  for (const other of state.shadows.values()) {
    const isPeer = other.era.id === era.id
    if (isPeer && other.raft.leaderTerm > latest.leaderTerm) latest = other.raft
  }
  const { readRequests } = state
  const { leaderTerm, commit } = latest
  const isReused = !profile.renewsReadIndexId
  readRequests.set(token, { at: now, leaderTerm, commit, isReused, releasedIn: 0 })
  if (readRequests.size > MAX_REQUESTS) readRequests.delete(readRequests.keys().next().value ?? '')
}

/**
 * Handles a heartbeat response that has reached the leader: records the time at which it was sent.
 */
export function trackConfirmation(
  context: Context,
  { message }: ApiEventOf<'raft.confirmation-received'>,
): void {
  const { state, source, now } = context
  if (message.term !== source.leaderTerm) return
  updateSupport(context, message.term, state.memberIds.get(message.from) ?? '', (given) => {
    // Compare by identity, because several responses can have the same context. The sender and the
    // receiver see the same message object.
    const sentAt = given.confirmations.findLast((sent) => sent.message === message)?.at ?? now
    return { confirmedAt: Math.max(given.confirmedAt, sentAt) }
  })
}

/** Checks the reads that a leader releases. Call it before `checkReady` updates the `RaftTrack`. */
export function checkReads(context: Context, { ready }: ApiEventOf<'raft.ready'>): void {
  const { state, shadow, source } = context
  const { raft } = shadow
  const isLeading = source.leaderTerm !== 0 && source.leaderTerm === raft.leaderTerm
  if (isLeading && shadow.history !== undefined) {
    const forwarded = ready.messages.flatMap(({ kind, index, entries }) =>
      kind === 'read-index-resp' ? { index, token: entries[0]?.data ?? '' } : [],
    )
    checkRelease(context, [...ready.readStates, ...forwarded])
  }
  for (const { token } of ready.readStates) {
    if (!raft.lastRead.tokens.includes(token)) continue
    const { number } = raft.lastRead
    raft.confirmedRead = number
    const knownBug = state.readRequests.get(token)?.knownBug
    if (knownBug === undefined) continue
    raft.unsafeReads = [...raft.unsafeReads.slice(1 - MAX_UNSAFE_READS), { number, knownBug }]
  }
}

const VIOLATIONS = {
  early: 'served a read before it had committed an entry of its own',
  outdated: 'served a read at an index below its commit index when the read was requested',
  unconfirmed: 'served a read that no majority had confirmed after it was requested',
} as const

type Rule = keyof typeof VIOLATIONS

function checkRelease(
  context: Context,
  reads: readonly { readonly index: number; readonly token: string }[],
): void {
  const { readRequests, checked } = context.state
  const term = context.source.leaderTerm
  const repeated: string[] = []
  for (const { token } of reads) {
    const request = readRequests.get(token)
    if (request?.releasedIn === term && request.isReused) repeated.push(token)
    if (request !== undefined) readRequests.set(token, { ...request, releasedIn: term })
  }
  for (const { index, token } of reads) {
    const request = readRequests.get(token)
    if (request === undefined) continue
    checked['raft-quorum'] += 1
    for (const rule of listViolatedRules(context, request, index)) {
      const knownBug = findKnownBug(context, rule, request, repeated)
      if (knownBug !== undefined) readRequests.set(token, { ...request, knownBug })
      const problem = `the leader of term ${term} ${VIOLATIONS[rule]}`
      context.report('raft-quorum', problem, { term }, knownBug)
    }
  }
}

function listViolatedRules(context: Context, request: ReadRequest, index: number): Rule[] {
  const { leaderTerm, termStart } = context.shadow.raft
  const violated: Rule[] = []
  if (request.leaderTerm === leaderTerm && index < request.commit) violated.push('outdated')
  if (index < termStart) violated.push('early')
  if (!hasQuorum(context, ({ confirmedAt }) => confirmedAt >= request.at))
    violated.push('unconfirmed')
  return violated
}

/**
 * Returns the known upstream bug that made a leader break a rule, if it is one.
 * @param repeated The tokens of retries that the leader now releases for the second time.
 *
 * Source: etcd-io/raft v3.6.0, raft.go, stepLeader, which answers a ReadIndex at once if the
 * configuration has one voter; etcd issue 20418.
 */
function findKnownBug(
  context: Context,
  rule: Rule,
  request: ReadRequest,
  repeated: readonly string[],
): KnownBug | undefined {
  const { state, shadow, history, profile } = context
  const { machine } = shadow
  const { id, voterSets, hadSingleVoter, electedAt, changedAt } = shadow.raft
  const soleVoter = hadSingleVoter
    ? voterSets.findLast(({ length }) => length === 1)?.[0]
    : undefined
  if (rule === 'early' && soleVoter === id && !profile.raft.countsSelfImmediately) {
    const cause = { at: electedAt, text: `${machine} was elected, and is the only voter` }
    return { name: 'read-before-first-commit', cause }
  }
  if (rule !== 'unconfirmed') return undefined
  const wrongVotersBug = findWrongQuorum(context, ({ confirmedAt }) => confirmedAt >= request.at)
  if (wrongVotersBug !== undefined) return wrongVotersBug
  if (soleVoter !== undefined && history.model.members.get(id) === null) {
    const cause = {
      at: changedAt,
      text: `the leader ${machine} applied its own removal, which left one voter`,
    }
    return { name: 'read-from-removed-leader', cause }
  }
  // In etcd issue 20418, a retry is queued behind newer reads, and the heartbeat responses to its
  // first attempt release all of those reads.
  const isConfirmed = (token: string) =>
    hasQuorum(context, (given) => given.confirmations.some((one) => one.message.context === token))
  const retried = state.readRequests.get(repeated.find(isConfirmed) ?? '')
  const text = `a member requested a read index, which it later asked ${machine} for again under the same ID`
  return retried && { name: 'read-index-retry', cause: { at: retried.at, text } }
}

/**
 * Checks that a linearizable read used a read index that was requested after the read arrived. An
 * earlier read index may be stale.
 */
export function checkReadIndex(context: Context, call: Call): void {
  if (context.shadow.raft.confirmedRead > call.readsBefore) return
  const problem = `a ${nameOf(call)} was served without a read index that was requested after it arrived`
  context.report('raft-quorum', problem)
}

/** Returns the known upstream bug through which a read got its read index, if there is one. */
export function explainStaleRead({ shadow }: Context, call: Call): KnownBug | undefined {
  if (call.entry !== undefined) return undefined
  return shadow.raft.unsafeReads.find(({ number }) => number === call.readsBefore + 1)?.knownBug
}
