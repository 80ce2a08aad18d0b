// Checks the messages that members send against the rules that make Raft safe.
//
// Violating one of these rules loses data only if several faults follow in the right order, but
// these checks report the first violation. The voters are taken from the model, not from the Raft
// node. read-index.ts checks the rules of linearizable reads.

import type { Message } from '../../../etcd/raft/message.ts'
import { findStall } from '../disk-stalls.ts'
import type { KnownBug } from '../known-bugs.ts'
import { blameQueuedChange } from '../one-change-at-a-time.ts'
import {
  type ApiEventOf,
  type Context,
  isLearner,
  type RaftTrack,
  type Support,
  toDecimalId,
  type V3State,
} from './state.ts'

/** The number of recent terms, and of ReadIndex confirmations per member, that are retained. */
const MAX_TERMS = 256
const MAX_CONFIRMATIONS = 64

const NO_SUPPORT: Support = { votedFor: 0, acknowledged: 0, confirmations: [], confirmedAt: -1 }
export const NO_PROMISES: RaftTrack['promised'] = { term: 0, vote: 0, index: 0, indexInTerm: 0 }

/** Creates the `RaftTrack` of a member whose process has just started. */
export function startRaftTrack(
  state: V3State,
  { source, raft, clusterId }: ApiEventOf<'api.state-loaded'>,
  promised: RaftTrack['promised'],
): RaftTrack {
  const id = toDecimalId(source.member)
  state.memberIds.set(raft.id, id)
  startTerm(state, clusterId, raft.term)
  return {
    id,
    promised,
    voterSets: [],
    storedMembers: null,
    queuedChange: undefined,
    restored: undefined,
    wrongVoters: undefined,
    wrongVoterSets: [],
    readyAt: 0,
    readyUs: 0,
    electedAt: 0,
    changedAt: 0,
    applied: 0,
    isStopped: false,
    hadSingleVoter: source.hasSingleVoter,
    term: raft.term,
    vote: raft.vote,
    unsynced: [],
    lastRead: { number: 0, tokens: [] },
    confirmedRead: 0,
    unsafeReads: [],
    leaderTerm: 0,
    termStart: 0,
    commit: 0,
    lastIndex: 0,
    firstObservedIndex: 0,
    hasNewEntries: false,
    isTransferring: false,
  }
}

function startTerm({ lastTerms }: V3State, clusterId: string, term: number): void {
  if (term > (lastTerms.get(clusterId) ?? 0)) lastTerms.set(clusterId, term)
}

/**
 * Returns the votes and acknowledgements that each member has sent in a term, by decimal member ID.
 */
function supportIn(state: V3State, clusterId: string, term: number): Map<string, Support> {
  const { support } = state
  const key = `${clusterId} ${term}`
  const known = support.get(key) ?? new Map<string, Support>()
  support.set(key, known)
  if (support.size > MAX_TERMS) forgetOldestTerm(state)
  return known
}

/** Changes the `Support` of the member with the decimal ID `id`. */
export function updateSupport(
  { state, shadow }: Context,
  term: number,
  id: string,
  change: (given: Support) => Partial<Support>,
): void {
  const support = supportIn(state, shadow.settings.clusterId, term)
  const given = support.get(id) ?? NO_SUPPORT
  support.set(id, { ...given, ...change(given) })
}

/**
 * Drops the `Support` of the oldest term that no member currently leads. A leader's term is kept
 * however old it is, because an isolated candidate can advance by any number of terms.
 */
function forgetOldestTerm({ support, shadows }: V3State): void {
  const led = [...shadows.values()].map(
    ({ settings, raft }) => `${settings.clusterId} ${raft.leaderTerm}`,
  )
  support.delete([...support.keys()].find((key) => !led.includes(key)) ?? '')
}

/**
 * Checks that a restarted member still has the term, vote and log entries that it reported to its
 * peers.
 */
export function checkRestart(context: Context, loaded: ApiEventOf<'api.state-loaded'>): void {
  const { promised } = context.shadow.raft
  if (promised === NO_PROMISES) return
  context.state.checked['raft-promises-kept'] += 1
  const { term, vote, lastIndex } = loaded.raft
  let problem: string | undefined
  if (term < promised.term)
    problem = `term ${term}, after sending messages in term ${promised.term}`
  else if (term === promised.term && promised.vote !== 0 && vote !== promised.vote) {
    problem = `no record of its vote in term ${term}`
  } else if (lastIndex < promised.index) {
    problem = `a log up to index ${lastIndex}, after acknowledging index ${promised.index}`
  }
  if (problem !== undefined) context.report('raft-promises-kept', `etcd restarted with ${problem}`)
}

export function checkMessages(context: Context, event: ApiEventOf<'raft.messages-sent'>): void {
  const { state, shadow } = context
  const { raft, settings } = shadow
  if (!event.isAfterSync && event.messages.some((message) => raft.unsynced.includes(message))) {
    context.report(
      'raft-promises-kept',
      'etcd sent a vote or an acknowledgement before it was on disk',
    )
  }
  for (const message of event.messages) {
    const { kind, term, index, to, isRejected } = message
    if (kind === 'timeout-now') checkTimeoutNow(context, message, event.last)
    if (isRejected || !(kind === 'vote' || kind === 'vote-resp' || isAcknowledgement(message)))
      continue
    const support = supportIn(state, settings.clusterId, term)
    const given = support.get(raft.id) ?? NO_SUPPORT
    if (kind === 'heartbeat-resp' || (kind === 'app-resp' && index > 0))
      checkAddressee(context, support, message)
    if (kind === 'heartbeat-resp') {
      const recent = given.confirmations.slice(1 - MAX_CONFIRMATIONS)
      support.set(raft.id, { ...given, confirmations: [...recent, { message, at: context.now }] })
      continue
    }
    if (term > raft.promised.term)
      raft.promised = { ...raft.promised, term, vote: 0, indexInTerm: 0 }
    if (kind === 'app-resp') {
      if (index > given.acknowledged) support.set(raft.id, { ...given, acknowledged: index })
      if (term === raft.promised.term && index > raft.promised.indexInTerm)
        raft.promised = { ...raft.promised, indexInTerm: index }
      if (index > raft.promised.index && term === raft.promised.term && index <= event.last.index) {
        raft.promised = { ...raft.promised, index }
      }
    } else if (kind === 'vote') {
      support.set(raft.id, { ...given, candidacy: { index, term: message.logTerm } })
      forgetEarlierEras(context, term)
      startTerm(state, settings.clusterId, term)
      checkCandidate(context, message)
      checkVote(context, term, settings.raft.id)
    } else {
      support.set(raft.id, { ...given, votedFor: to })
      checkVote(context, term, to)
      const candidate = support.get(state.memberIds.get(to) ?? '')?.candidacy
      if (candidate !== undefined) checkUpToDate(context, event.last, candidate, term)
    }
  }
}

/**
 * Drops the votes for a new candidate, and the acknowledgements for a new leader, that an earlier era
 * has left in the same term. `Support` is not kept by era, because the members of two eras accept each
 * other's messages.
 */
function forgetEarlierEras({ state, shadow, source }: Context, term: number): void {
  const { raft, settings, era } = shadow
  if (era.recovery === 0) return
  const support = supportIn(state, settings.clusterId, term)
  for (const id of raft.voterSets.flat()) {
    const given = support.get(id)
    if (given === undefined) continue
    if (source.leaderTerm === term) support.set(id, { ...given, acknowledged: 0 })
    else if (given.votedFor === settings.raft.id) support.set(id, { ...given, votedFor: 0 })
  }
}

const isAcknowledgement = ({ kind, context }: Message): boolean =>
  kind === 'app-resp' || (kind === 'heartbeat-resp' && context !== '')

/**
 * Checks that a member acknowledges only the leader of its own term. It must reject the messages of
 * an earlier leader.
 */
function checkAddressee(
  context: Context,
  support: ReadonlyMap<string, Support>,
  { to, term }: Message,
): void {
  const { state } = context
  const id = state.memberIds.get(to)
  // The leader of a term is unknown if the term has been forgotten.
  if (id === undefined || support.get(id)?.isLeader || state.support.size >= MAX_TERMS) return
  const problem = `etcd acknowledged a message from a member that is not the leader of term ${term}`
  context.report('raft-promises-kept', problem, { term })
}

/** The context of a vote request that voters must answer even if their leader is alive. */
const TRANSFER_CONTEXT = 'CampaignTransfer'

/** Returns when a leader told the member to campaign for a term, if one did. */
const findTransferTime = ({ state, shadow }: Context, term: number) =>
  supportIn(state, shadow.settings.clusterId, term - 1).get(shadow.raft.id)?.transferredAt

function checkCandidate(context: Context, { term, context: reason }: Message): void {
  const { shadow } = context
  const { raft } = shadow
  const report = (problem: string, knownBug?: KnownBug) =>
    context.report('raft-quorum', problem, { term }, knownBug)
  if (shadow.history !== undefined && !raft.voterSets.some((voters) => voters.includes(raft.id)))
    report(
      `${isLearner(context) ? 'a learner' : 'a member that is not a voter'} stood for election`,
      raft.wrongVoterSets.find(({ voters }) => voters.includes(raft.id))?.knownBug,
    )
  if (reason !== TRANSFER_CONTEXT) return
  if (findTransferTime(context, term) !== undefined) return
  report(
    `etcd forced an election in term ${term}, although no leader had transferred leadership to it`,
  )
}

/**
 * Checks that a leader hands over only to a member that has acknowledged its whole log.
 *
 * Source: Raft thesis, section 3.10.
 */
function checkTimeoutNow(context: Context, { to, term }: Message, last: EntryId): void {
  const { state, shadow } = context
  updateSupport(context, term, state.memberIds.get(to) ?? '', ({ acknowledged }) => {
    // Fast-forwarding may have skipped the last entries, together with their acknowledgements.
    // Entries of a later term arrived after the decision, while the message waited for an fsync.
    if (acknowledged < last.index && last.index <= shadow.raft.lastIndex && last.term <= term) {
      const problem = `the leader of term ${term} transferred leadership to a member that had not acknowledged index ${last.index}`
      context.report('raft-quorum', problem, { term })
    }
    return { transferredAt: context.now }
  })
}

function checkVote(context: Context, term: number, vote: number): void {
  const { raft } = context.shadow
  context.state.checked['raft-promises-kept'] += 1
  if (term !== raft.promised.term) return
  if (raft.promised.vote !== 0 && raft.promised.vote !== vote) {
    context.report('raft-promises-kept', `etcd voted twice in term ${term}`, { term })
  }
  raft.promised = { ...raft.promised, vote }
}

type EntryId = ApiEventOf<'raft.messages-sent'>['last']

function checkUpToDate(context: Context, own: EntryId, candidate: EntryId, term: number): void {
  // Skip the check if the member has just appended entries, which may have arrived after it decided
  // on its vote.
  if (context.shadow.raft.hasNewEntries) return
  if ((candidate.term - own.term || candidate.index - own.index) >= 0) return
  const problem = `etcd voted in term ${term} for a candidate whose log is behind its own`
  context.report('raft-promises-kept', problem, { term })
}

export function checkReady(context: Context, event: ApiEventOf<'raft.ready'>): void {
  const { shadow, source } = context
  const { raft } = shadow
  const { entries, snapshot, hardState } = event.ready
  const first = snapshot === undefined ? entries[0]?.index : snapshot.index + 1
  raft.hasNewEntries = first !== undefined
  checkProgress(context, event, first)
  if (first !== undefined) {
    if (first <= raft.promised.index) raft.promised = { ...raft.promised, index: first - 1 }
    // Fast-forwarding skips entries together with their acknowledgements, so commits before this
    // index cannot be checked.
    if (first > raft.lastIndex + 1) raft.firstObservedIndex = first
    raft.lastIndex = entries.at(-1)?.index ?? first - 1
    checkLogLength(context, hardState?.term ?? raft.term)
  }
  checkTerm(context, event)
  checkCampaign(context, event)
  trackUnsynced(context, event)
  if (source.leaderTerm !== 0 && shadow.history !== undefined) checkLeader(context, event)
  raft.term = hardState?.term ?? raft.term
  raft.vote = hardState?.vote ?? raft.vote
  if (source.leaderTerm !== raft.leaderTerm && source.leaderTerm !== 0)
    updateSupport(context, source.leaderTerm, raft.id, () => ({ isLeader: true }))
  raft.leaderTerm = source.leaderTerm
  raft.isTransferring = source.isTransferring
  raft.hadSingleVoter = source.hasSingleVoter
  raft.commit = hardState?.commit ?? raft.commit
  if (raft.voterSets.length > 1) raft.voterSets = raft.voterSets.slice(-1)
  if (raft.wrongVoterSets.length > 0)
    raft.wrongVoterSets = raft.wrongVoters ? [raft.wrongVoters] : []
  raft.readyAt = context.now
  raft.readyUs = source.clockUs
}

/**
 * Checks that a running member's term and commit index never decrease, and that a leader only
 * appends to its log.
 *
 * @param first The index from which the `Ready` replaces or extends the log, if it does.
 */
function checkProgress(
  context: Context,
  { ready: { hardState } }: ApiEventOf<'raft.ready'>,
  first = Number.POSITIVE_INFINITY,
): void {
  const { raft } = context.shadow
  const { term, commit } = hardState ?? raft
  const report = (problem: string) => context.report('raft-promises-kept', problem, { term })
  if (term < raft.term) report(`etcd went back from term ${raft.term} to term ${term}`)
  if (commit < raft.commit) report(`etcd lowered its commit index from ${raft.commit} to ${commit}`)
  if (raft.leaderTerm === term && context.source.leaderTerm === term && first <= raft.lastIndex)
    report(`the leader of term ${term} overwrote its own entry at index ${first}`)
}

/**
 * Checks that a candidate has applied every membership change that it knows to be committed. etcd
 * changes its configuration only when it applies the entry, so the candidate would otherwise count
 * votes against an outdated set of voters.
 *
 * Source: etcd-io/raft, doc.go, "Implementation notes".
 */
function checkCampaign(context: Context, { ready }: ApiEventOf<'raft.ready'>): void {
  const { state, shadow, source, profile } = context
  const { raft, machine } = shadow
  const { queuedChange } = raft
  const change = ready.committedEntries.findLast((entry) => entry.change !== undefined)
  if (change !== undefined && shadow.history !== undefined)
    raft.queuedChange = { index: change.index, isFromLeadership: source.leaderTerm !== 0 }
  // A candidate commits nothing, so these entries were committed before the campaign.
  const index = (change ?? queuedChange)?.index
  const request = ready.messages.findLast(({ kind }) => kind === 'vote')
  if (ready.softState?.role !== 'candidate' || index === undefined || request === undefined) return
  const isTransfer = request.context === TRANSFER_CONTEXT && profile.raft.campaignChecks === 'lax'
  const wasLeader = change === undefined && queuedChange?.isFromLeadership
  const at = isTransfer ? findTransferTime(context, request.term) : undefined
  const stall = wasLeader ? findStall(state.stalls, machine, 'backend', context.now) : undefined
  const text = `the leader transferred its leadership to ${machine}`
  const knownBug: KnownBug | undefined =
    at === undefined
      ? stall && blameQueuedChange(machine, stall.since, index)
      : { name: 'transfer-before-change-applied', cause: { at, text } }
  const problem = `etcd stood for election before it had applied the membership change at index ${index}`
  context.report('raft-quorum', problem, { index }, knownBug)
}

/**
 * Checks that a member enters only terms in which some member has campaigned. A pre-vote does not
 * start a term.
 */
function checkTerm(context: Context, { ready: { hardState } }: ApiEventOf<'raft.ready'>): void {
  const { state, shadow } = context
  const { clusterId, raft: own } = shadow.settings
  if (hardState === undefined || hardState.term === shadow.raft.term) return
  const { term, vote } = hardState
  if (vote === own.id) startTerm(state, clusterId, term)
  else if (term > (state.lastTerms.get(clusterId) ?? 0)) {
    context.report('raft-quorum', `etcd entered term ${term}, in which nobody has campaigned`, {
      term,
    })
  }
}

/**
 * Records the votes and append responses in a `Ready` that must not be sent before that `Ready` has
 * been fsynced.
 */
function trackUnsynced(
  { shadow: { raft }, source }: Context,
  { ready }: ApiEventOf<'raft.ready'>,
): void {
  const { entries, hardState: { term, vote } = raft } = ready
  const isNewVote = term !== raft.term || vote !== raft.vote
  const firstNew = entries[0]?.index ?? Number.POSITIVE_INFINITY
  const mustWait = ({ kind, index, isRejected }: Message) =>
    !isRejected && (kind === 'app-resp' ? index >= firstNew : kind === 'vote-resp' && isNewVote)
  raft.unsynced = source.leaderTerm === 0 ? ready.messages.filter(mustWait) : []
}

/**
 * Checks that a follower has not truncated an entry that it acknowledged in the same term. Only the
 * leader of a later term may overwrite such an entry.
 */
function checkLogLength(context: Context, term: number): void {
  const { raft } = context.shadow
  const acknowledged = raft.promised.indexInTerm
  if (term !== raft.promised.term || raft.lastIndex >= acknowledged) return
  const problem = `etcd cut its log back to index ${raft.lastIndex}, after acknowledging index ${acknowledged} in the same term`
  context.report('raft-promises-kept', problem, { term })
}

function checkLeader(context: Context, event: ApiEventOf<'raft.ready'>): void {
  const { state, shadow, source } = context
  const { raft, settings } = shadow
  const term = source.leaderTerm
  const { entries, hardState } = event.ready
  const report = (problem: string, knownBug?: KnownBug) =>
    context.report('raft-quorum', `the leader of term ${term} ${problem}`, { term }, knownBug)
  const requireQuorum = (supports: Supports, problem: string) => {
    if (!hasQuorum(context, supports)) report(problem, findWrongQuorum(context, supports))
  }
  if (raft.leaderTerm !== term) {
    raft.electedAt = context.now
    forgetEarlierEras(context, term)
    raft.termStart = entries.find((entry) => entry.term === term)?.index ?? 0
    requireQuorum(
      ({ votedFor }) => votedFor === settings.raft.id,
      'was elected without the votes of a majority',
    )
    state.checked['raft-quorum'] += 1
    return
  }
  if (raft.isTransferring && source.isTransferring && entries.length > 0)
    report('accepted a proposal while it was transferring leadership')
  const commit = hardState?.commit ?? raft.commit
  if (commit > raft.commit && commit >= raft.firstObservedIndex && commit <= raft.lastIndex) {
    state.checked['raft-quorum'] += 1
    if (commit < raft.termStart) report(`committed index ${commit}, which is of an earlier term`)
    else
      requireQuorum(
        ({ acknowledged }) => acknowledged >= commit,
        `committed index ${commit}, which no majority has acknowledged`,
      )
  }
  // A heartbeat has no log consistency check, so it may carry a commit index only to a follower
  // that has acknowledged entries in this term.
  for (const { kind, to, commit: index } of event.ready.messages) {
    if (kind !== 'heartbeat' || index === 0) continue
    if (supportOf(context).get(state.memberIds.get(to) ?? '')?.acknowledged) continue
    report(
      `told a member to commit index ${index}, although it has acknowledged nothing in that term`,
    )
  }
}

const supportOf = ({ state, shadow, source }: Context) =>
  supportIn(state, shadow.settings.clusterId, source.leaderTerm)

type Supports = (given: Support) => boolean

/**
 * Returns true if the leader and the members for which `supports` holds form a majority in any of
 * the leader's `voterSets`.
 */
export function hasQuorum(
  context: Context,
  supports: Supports,
  voterSets = context.shadow.raft.voterSets,
): boolean {
  const { id: self } = context.shadow.raft
  const support = supportOf(context)
  const isSupporter = (id: string) => id === self || supports(support.get(id) ?? NO_SUPPORT)
  return voterSets.some((voters) => 2 * voters.filter(isSupporter).length > voters.length)
}

/** Returns the known upstream bug that has given the leader wrong voters, if it has a majority of those. */
export const findWrongQuorum = (context: Context, supports: Supports): KnownBug | undefined =>
  context.shadow.raft.wrongVoterSets.find(({ voters }) => hasQuorum(context, supports, [voters]))
    ?.knownBug
