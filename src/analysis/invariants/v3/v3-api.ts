// Checks every response of the v3 API against the model in `analysis/models`.
//
// A general linearizability checker has to search for the order in which requests took effect. Here
// the members report that order (`etcd/server/api-event.ts`), and the checks verify it:
//
// - A `Shadow` (state.ts) executes, on its own model, each request that a member applies.
// - A write must be answered with the model's result for an entry that holds the client's request
//   and was applied during the call. A read must match the model when it is answered (kv.ts).
// - A linearizable call must not return an older revision than any client knew when it arrived.
// - The Raft invariants show that all members apply the same entries.
//
// Together these imply linearizability, and take linear time to check, even if clients never learn
// the outcome of many requests. watch.ts, lease.ts, lock.ts, auth.ts and membership.ts check the
// other services, and raft.ts checks the rules of Raft that need the model's member list.

import { ms, NEVER, seconds } from '../../../base/time.ts'
import { METHODS } from '../../../etcd/api/methods.ts'
import type { TypedMessage } from '../../../etcd/api/typed-message.ts'
import type { ApiEvent } from '../../../etcd/server/api-event.ts'
import { InFlightMap } from '../../../sim/network/in-flight.ts'
import type { Action } from '../../../world/actions/action.ts'
import { hasProperty } from '../../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import type { V3Request } from '../../models/v3.ts'
import { getKey } from '../../models/v3-kv.ts'
import { STALL_KINDS, trackStalls } from '../disk-stalls.ts'
import {
  type CheckerEvent,
  createViolation,
  type InvariantGroup,
  type InvariantInfo,
  markReported,
  type Violation,
} from '../invariant.ts'
import { RAFT_RULES } from '../raft-rules.ts'
import { memberKey } from '../running-members.ts'
import {
  checkAuthOutcome,
  checkPermission,
  identifyCaller,
  isForbidden,
  trackAlarms,
  trackAuthChange,
  trackLogins,
} from './auth.ts'
import { checkCandidacy } from './client-lock.ts'
import { enterEra, trackAddition, trackBootstrap } from './eras.ts'
import {
  checkAgainstModel,
  checkAlarms,
  checkHash,
  checkHeader,
  checkPutOnce,
  isLinearizable,
  readOf,
  recordPut,
} from './kv.ts'
import {
  allowSkippedRepeats,
  checkCheckpoint,
  checkLeaseAnswer,
  checkLeaseDeadlines,
  checkLeaseEntries,
  checkLeaseResponse,
  checkOwedEntries,
  checkRenewal,
  expectRevocation,
  planCheckpoint,
  recordLeaseAnswer,
  recordLeaseRequest,
  resetTimer,
  settleOwedEntries,
  startTimers,
  trackDroppedRevocations,
  trackLeadership,
} from './lease.ts'
import { checkExpirations, checkRevocation, trackRevocation } from './lease-revocation.ts'
import { checkHandOver, checkLockOutcome, keyOfCall, markDueCalls } from './lock.ts'
import {
  applyMemberChange,
  checkChangeDecision,
  checkLearnerCall,
  checkMembersOutcome,
} from './membership.ts'
import { checkMessages, checkReady, checkRestart, NO_PROMISES, startRaftTrack } from './raft.ts'
import {
  checkReadIndex,
  checkReads,
  explainStaleRead,
  trackConfirmation,
  trackReadRequest,
} from './read-index.ts'
import {
  adoptDatabaseMembers,
  checkSkipped,
  createHistory,
  EMPTY_DATABASE_MODEL,
  executeRequest,
  loadHistory,
  restoreDatabase,
  retainCopied,
  retainReceived,
  saveDatabase,
  saveSnapshot,
} from './saved-states.ts'
import {
  type ApiEventOf,
  type Call,
  type CallEntry,
  type Context,
  cloneV3State,
  type History,
  LOCK_HANDED_OVER,
  NEEDS_V3_API,
  nameOf,
  type Outcome,
  responseOf,
  revisionOf,
  type SeenRevision,
  type Shadow,
  type V3InvariantName,
  type V3State,
} from './state.ts'
import { checkVoters, trackSavedVoters, trackVoters } from './voters.ts'
import {
  checkWatchDeadlines,
  checkWatchResponse,
  prepareWatchersForSnapshot,
  trackReading,
} from './watch.ts'

const INVARIANTS: Readonly<
  Record<V3InvariantName, Omit<InvariantInfo, 'name'> & { readonly label: string }>
> = {
  ...RAFT_RULES,
  'voters-match-log': {
    label: 'Raft has the wrong voters',
    description:
      "A member's Raft has exactly the voters that its applied log implies, and no learner that the log has removed.",
    unit: 'configurations',
    notOn: { '0.4': 'needs the model of the v3 API' },
  },
  'kv-matches-model': {
    label: 'a wrong KV response',
    description: 'Every v3 KV response is that of a single sequential store.',
    unit: 'responses',
    notOn: NEEDS_V3_API,
  },
  'revisions-increase': {
    label: 'a stale read',
    description:
      'A linearizable call never returns an older revision than a client knew before it.',
    unit: 'responses',
    notOn: NEEDS_V3_API,
  },
  'watch-reliable': {
    label: 'a watch has the wrong events',
    description:
      'A v3 watcher promptly receives every matching change exactly once and in revision order.',
    unit: 'responses',
    notOn: NEEDS_V3_API,
  },
  'lease-matches-model': {
    label: 'a wrong lease response',
    description: 'Leases are granted, renewed, listed and revoked as by a single sequential store.',
    unit: 'responses',
    notOn: NEEDS_V3_API,
  },
  'lease-never-early': {
    label: 'a lease expires before its TTL',
    description: 'A lease never expires before its TTL has elapsed since its last renewal.',
    unit: 'expirations',
    notOn: NEEDS_V3_API,
  },
  'lease-expires': {
    label: 'a lease outlives its TTL',
    description: 'A lease that is not renewed is revoked soon after its TTL.',
    unit: 'expirations',
    notOn: NEEDS_V3_API,
  },
  'lock-exclusive': {
    label: 'a lock has the wrong holder',
    description: 'Only the oldest candidate holds a lock or leads an election.',
    unit: 'responses',
    notOn: NEEDS_V3_API,
  },
  'lock-handed-over': LOCK_HANDED_OVER,
  'auth-enforced': {
    label: 'a wrong permission check',
    description: 'Users can do exactly what their roles permit.',
    unit: 'decisions',
    notOn: NEEDS_V3_API,
  },
  'membership-matches-model': {
    label: 'a wrong member list',
    description: 'Member lists reflect exactly the valid membership changes.',
    unit: 'changes and responses',
    notOn: NEEDS_V3_API,
  },
}

/** The invariants whose violation means that the KV history is not linearizable. */
const LINEARIZABILITY: readonly V3InvariantName[] = ['kv-matches-model', 'revisions-increase']

/** Deadlines are checked at most this often. */
const DEADLINE_CHECK_INTERVAL_US = ms(50)

/** The invariants that are not checked, or only in part, on a member that has no model. */
export const MODEL_INVARIANTS: readonly string[] = Object.keys(INVARIANTS).filter(
  (name) => name !== 'raft-promises-kept' && name !== 'revisions-increase',
)

export const v3Api: InvariantGroup<V3State> = {
  invariants: Object.entries(INVARIANTS).map(([name, info]) => ({ name, ...info })),
  kinds: [
    'api.state-loaded',
    'api.state-saved',
    'api.database-saved',
    'database.restored',
    'api.applied',
    'api.skipped',
    'api.change-checked',
    'api.received',
    'api.sent',
    'api.failed',
    'api.closed',
    'api.paused',
    'api.running',
    'lease.renewed',
    'lease.scanned',
    'lease.revoking',
    'lease.answered',
    'lease.locked',
    'lease.checkpointed',
    'raft.ready',
    'raft.messages-sent',
    'raft.read-requested',
    'raft.confirmation-received',
    'action.applied',
    'etcd.configured',
    'etcdctl.candidacy',
    'etcdctl.exited',
    'cluster.bootstrapped',
    'raft.snapshot-restored',
    'raft.stopped',
    ...STALL_KINDS,
  ],
  create: () => ({
    shadows: new Map(),
    savedStates: new Map(),
    savedIds: new Set(),
    support: new Map(),
    readRequests: new Map(),
    memberIds: new Map(),
    lastTerms: new Map(),
    hasLostModel: false,
    hasVolatileCheckpoints: false,
    mayLoseTombstones: false,
    hashes: new Map(),
    floors: new Map(),
    globalFloor: undefined,
    bootstrapModes: new Map(),
    eras: new Map(),
    eraMembers: new Set(),
    recoveryFloors: new Map(),
    committedPuts: new Map(),
    lastPutIndexes: new Map(),
    puts: new Map(),
    renewals: new Map(),
    leaseAnswers: new Map(),
    expiries: new Map(),
    leaseRequests: new Map(),
    expireStep: undefined,
    unlisted: new Set(),
    stalls: new Map(),
    savedWrongVoters: new Map(),
    tokens: new Map(),
    waiters: new Map(),
    checked: Object.fromEntries(
      Object.keys(INVARIANTS).map((name) => [name, 0]),
    ) as V3State['checked'],
    reported: new Set(),
    anomaly: undefined,
    anomalyInEra: undefined,
  }),
  clone: cloneV3State,
  onTimeSkipped: allowSkippedRepeats,
  countChecked: ({ checked }, name) => checked[name as V3InvariantName],
  onEvent,
}

function onEvent(state: V3State, record: CheckerEvent): Violation | undefined {
  const { event, machine, t: now } = record
  // Events have many shapes, which makes each read of `event.kind` slow.
  const { kind } = event
  if (kind === 'action.applied') {
    const { action } = event
    trackDiskStep(state, action, record.seq)
    if (action.kind === 'expire' && action.target.kind === 'lease')
      state.expireStep = { at: now, prefix: action.target.prefix }
  }
  if (machine === null || kind === 'action.applied') return undefined
  if (kind === 'etcd.configured') state.bootstrapModes.set(machine, event.bootstrapMode)
  else if (kind === 'etcdctl.candidacy') return checkCandidacy(state, record, machine, event)
  else if (kind === 'etcdctl.exited') state.waiters.delete(event.id)
  else if (kind === 'database.restored') restoreDatabase(state, machine, event, now)
  else if (kind === 'cluster.bootstrapped') trackBootstrap(state, machine, event, record)
  else if (kind === 'raft.snapshot-restored') {
    const raft = state.shadows.get(memberKey(machine, event.memberId))?.raft
    if (raft !== undefined) raft.restored = { index: event.index, at: now, staleChanges: [] }
  } else if (kind === 'disk.stalled') trackStalls(state.stalls, record)
  else if (kind === 'machine.paused' || kind === 'machine.resumed') {
    trackStalls(state.stalls, record)
    for (const shadow of state.shadows.values()) {
      if (shadow.machine !== machine) continue
      shadow.isPaused = kind === 'machine.paused'
      if (shadow.isPaused) shadow.pausedAt = now
      else shadow.resumedAt = now
    }
  }
  // All other subscribed kinds are API events.
  else return onApiEvent(state, record, machine, event as ApiEvent)
  return undefined
}

function trackDiskStep(state: V3State, action: Action, seq: number): void {
  if (action.kind === 'backup-disk' || action.kind === 'copy-dir' || action.kind === 'move-dir')
    retainCopied(state, action.machine, seq)
  if (!hasProperty(action, 'edits-disk')) return
  for (const { machine, raft } of state.shadows.values())
    if (machine === action.machine) raft.promised = NO_PROMISES
}

function onApiEvent(
  state: V3State,
  record: CheckerEvent,
  machine: string,
  event: ApiEvent,
): Violation | undefined {
  const { kind, source } = event
  const { t: now, seq } = record
  const key = memberKey(machine, source.member)
  const isStart = kind === 'api.state-loaded' && event.reason !== 'snapshot'
  if (isStart) {
    state.shadows.set(key, createShadow(state, machine, event))
    state.hasVolatileCheckpoints ||= event.checkpoints !== 'persisted'
    state.mayLoseTombstones ||= !event.profile.keepsTombstoneAtCompaction
  }
  const shadow = state.shadows.get(key)
  if (shadow === undefined) return undefined
  shadow.raft.isTransferring &&= source.isTransferring
  shadow.raft.hadSingleVoter ||= source.hasSingleVoter
  const call = 'exchange' in event ? shadow.calls.get(event.exchange) : undefined
  let violation: Violation | undefined
  const report: Context['report'] = (invariant, problem, data, knownBug) => {
    // A known bug may explain a wrong list of members, and not a wrong change, so each is reported.
    const reportKey = `${invariant} ${machine} ${knownBug?.name} ${data?.wrongIds !== undefined}`
    // An event yields at most one violation: the first, except that an unexplained violation
    // replaces one that a known bug explains.
    const isTaken = violation !== undefined && (!violation.knownBug || knownBug !== undefined)
    if (isTaken || !markReported(state.reported, reportKey)) return
    violation = createViolation(record, {
      invariant,
      message: `On ${machine}, ${problem}.`,
      data: { machines: [machine], ...data },
      // An API event has the `seq` of the preceding recorded event, which may be unrelated unless
      // both belong to a call.
      causes: call === undefined ? [] : [call.seq, seq],
    })
    if (knownBug !== undefined) violation = { ...violation, knownBug }
    if (!LINEARIZABILITY.includes(invariant)) return
    state.anomaly ??= violation
    state.anomalyInEra ??= violation
  }
  // Without a model, only the order of revisions can be checked.
  const history = shadow.history ?? NO_HISTORY
  const { profile } = shadow.settings
  const context: Context = { state, shadow, history, profile, source, now, report }
  if (kind === 'api.database-saved') {
    saveDatabase(context, event)
    return undefined
  }
  if (shadow.history !== undefined) checkTimers(context, event)
  if (kind === 'api.received') receive(context, call, event, seq)
  else if (kind === 'raft.ready') {
    if (event.ready.snapshot !== undefined) retainReceived(context, event.ready.snapshot.index)
    checkReads(context, event)
    checkReady(context, event)
    checkLeaseEntries(context, event)
  } else if (kind === 'raft.messages-sent') checkMessages(context, event)
  else if (kind === 'raft.read-requested') trackReadRequest(context, event)
  else if (kind === 'raft.confirmation-received') trackConfirmation(context, event)
  else if (kind === 'lease.answered') recordLeaseAnswer(context, event)
  else if (kind === 'lease.revoking') trackRevocation(context, event)
  else if (kind === 'raft.stopped') shadow.raft.isStopped = true
  else if (kind === 'lease.locked') shadow.unlockedAt = event.isLocked ? NEVER : now
  else if (kind === 'api.state-loaded') {
    restore(context, loadHistory(context, event), event)
    if (isStart) checkRestart(context, event)
  } else if (kind === 'api.state-saved') {
    trackSavedVoters(context, event.index)
    saveSnapshot(context, event)
  }
  if (shadow.history !== undefined && kind !== 'api.state-loaded') check(context, call, event)
  if (call !== undefined && kind === 'api.sent') {
    checkOrder(context, call, event.response, record)
    if (readOf(call) !== undefined && isLinearizable(call)) checkReadIndex(context, call)
  }
  if (call !== undefined && 'exchange' in event && endsCall(call, event)) {
    shadow.calls.delete(event.exchange)
    shadow.streams.delete(event.exchange)
  }
  return violation
}

const endsCall = ({ method }: Call, { kind }: ApiEvent): boolean =>
  kind === 'api.sent'
    ? METHODS[method][2] === 'call'
    : kind === 'api.failed' || kind === 'api.closed'

/** Checks the lease timers as they were before an event, which may be the late entry itself. */
function checkTimers(context: Context, { kind }: ApiEvent): void {
  const { shadow, now } = context
  if (shadow.timerTerm === 0 || kind === 'api.running') return
  trackLeadership(context)
  const isDue = now >= shadow.deadlinesCheckedAt + DEADLINE_CHECK_INTERVAL_US
  if (isDue && now > shadow.activeAt && !shadow.isPaused) checkLeaseDeadlines(context)
}

function check(context: Context, call: Call | undefined, event: ApiEvent): void {
  const { kind } = event
  const { shadow, now } = context
  // Check deadlines only at the member's first event after virtual time has advanced, because the
  // member has then finished all work that was due earlier. A paused member has not, although it
  // reports a connection that a fault has closed.
  const hasCaughtUp = now > shadow.activeAt && !shadow.isPaused
  if (kind === 'api.running') {
    const isDue = now >= shadow.activeAt + DEADLINE_CHECK_INTERVAL_US
    if (hasCaughtUp && isDue) checkWatchDeadlines(context)
    return
  }
  if (hasCaughtUp && now >= shadow.deadlinesCheckedAt + DEADLINE_CHECK_INTERVAL_US) {
    shadow.deadlinesCheckedAt = now
    checkWatchDeadlines(context)
    markDueCalls(context)
  }
  shadow.activeAt = now
  if (kind === 'api.applied') apply(context, call, event)
  else if (kind === 'api.skipped') {
    startTimers(context, event.term)
    checkSkipped(context, event)
    shadow.raft.applied = event.index
  } else if (kind === 'api.change-checked') checkChangeDecision(context, event)
  else if (kind === 'lease.renewed') checkRenewal(context, event.lease)
  else if (kind === 'lease.checkpointed') checkCheckpoint(context, event)
  else if (kind === 'lease.scanned') {
    checkExpirations(context, event.leases)
    trackDroppedRevocations(context, event.leases)
  } else if (kind === 'lease.revoking') expectRevocation(context, event.lease)
  else if (kind === 'lease.answered') checkLeaseAnswer(context, event)
  else if (call !== undefined && kind === 'api.paused') trackReading(context, call, event)
  else if (call !== undefined && kind === 'api.failed') checkOutcome(context, call, event)
  else if (call !== undefined && kind === 'api.sent') checkResponse(context, call, event)
}

const NO_HISTORY = createHistory()

function createShadow(state: V3State, machine: string, settings: Shadow['settings']): Shadow {
  const { member } = settings.source
  const before = state.shadows.get(memberKey(machine, member))
  const isResumed = settings.reason === 'restart' && before?.settings.dataDir === settings.dataDir
  const raft = startRaftTrack(state, settings, isResumed ? before.raft.promised : NO_PROMISES)
  const open = {
    calls: new InFlightMap<Call>(),
    streams: new Map(),
    timers: new Map(),
    isWaiterDue: false,
    expired: new Map(),
    pausedAt: 0,
    unlockedAt: 0,
    nextBatchUs: 0,
    revocations: [],
  }
  const times = { timerTerm: 0, backlogUs: 0, activeAt: 0, deadlinesCheckedAt: 0, resumedAt: 0 }
  const model = { history: undefined, databaseMembers: undefined, ...EMPTY_DATABASE_MODEL }
  const era = enterEra(state, machine, settings)
  return { machine, settings, era, ...model, raft, isPaused: false, ...open, ...times }
}

function restore(
  context: Context,
  history: History | undefined,
  loaded: ApiEventOf<'api.state-loaded'>,
): void {
  const { shadow } = context
  if (history !== undefined) prepareWatchersForSnapshot(context, history.model.kv)
  if (history !== undefined) trackAlarms(history, context.now)
  // Calls that arrived while the member had no model cannot be checked against the new model.
  if (shadow.history === undefined) shadow.calls.clear()
  // `tokensRevokedAt` describes the process, and not its database.
  const { tokensRevokedAt } = shadow.history ?? history ?? NO_HISTORY
  shadow.history = history && { ...history, tokensRevokedAt }
  shadow.activeAt = context.now
  shadow.raft.storedMembers = loaded.raftMembers
  if (history === undefined) return
  trackLogins({ ...context, history })
  adoptDatabaseMembers({ shadow, history }, loaded.index)
  trackVoters({ shadow, history }, loaded.index)
  if (loaded.index > 0) checkVoters({ ...context, history }, loaded)
}

function receive(
  context: Context,
  open: Call | undefined,
  { exchange, method, token, request }: ApiEventOf<'api.received'>,
  seq: number,
): void {
  const { state, shadow, history, now } = context
  if (open !== undefined) {
    open.request = request
    if (method === 'etcdserverpb.Lease/LeaseKeepAlive') open.arrivals = [...open.arrivals, now]
    open.isForbidden = isForbidden(context, open)
    recordLeaseRequest(context, open)
    return
  }
  const { user, isTokenRevoked } = identifyCaller(context, token)
  const call: Call = {
    method,
    request,
    at: now,
    seq,
    user,
    isTokenRevoked,
    isForbidden: false,
    isPaused: false,
    floor: state.floors.get(shadow.era.id),
    globalFloor: state.globalFloor,
    recoveryFloor: state.recoveryFloors.get(shadow.era.recovery),
    readsBefore: shadow.raft.lastRead.number,
    entry: undefined,
    arrivals: [now],
    auths: method === 'etcdserverpb.Auth/Authenticate' ? [history.model.auth] : [],
    observed: 0,
    due: undefined,
  }
  call.isForbidden = isForbidden(context, call)
  shadow.calls.set(exchange, call)
  recordPut(context, call)
  recordLeaseRequest(context, call)
  checkLearnerCall(context, call)
}

function apply(context: Context, call: Call | undefined, event: ApiEventOf<'api.applied'>): void {
  const { command, index, term, refusal } = event
  const { kv } = context.history.model
  startTimers(context, term)
  const operation = command.api === 'v3' ? command.logged.operation : undefined
  const key = call && keyOfCall(call, operation)
  const before = key === undefined ? undefined : getKey(kv, key)
  let expected: CallEntry['expected']
  if (command.api === 'members') {
    // The database's members may be those of an earlier index, and this change then comes on top.
    adoptDatabaseMembers(context, index - 1)
    expected = applyMemberChange(context, command.memberChange, refusal)
    adoptDatabaseMembers(context, index)
    trackVoters(context, index)
    if (command.memberChange.kind === 'add') trackAddition(context, command.memberChange.member.id)
  } else if (command.api === 'v3') {
    context.shadow.lastRequest = { index, term }
    const { user } = command.logged.authInfo
    if (call?.user !== undefined && user !== '' && user !== call.user) {
      context.report('auth-enforced', `a call of "${call.user}" was committed as "${user}"`)
    }
    checkPermission(context, user, command.logged.operation, refusal)
    checkAlarms(context, command.logged.operation, refusal)
    settleOwedEntries(context, command.logged, refusal)
    checkRevocation(context, command.logged, refusal)
    if (refusal === undefined) expected = applyRequest(context, command.logged.operation, index)
    else expected = { error: 'permission-denied' }
  }
  checkVoters(context, event)
  if (call === undefined) return
  const after = key === undefined ? undefined : getKey(kv, key)
  call.entry = { operation, expected, index, before, after }
  checkOwedEntries(context, call)
}

function applyRequest(context: Context, operation: V3Request, index: number) {
  const { history, shadow } = context
  const { model } = history
  const { auth } = model
  const { electionTicks, tickUs } = shadow.settings
  // etcd's minimum lease TTL is one and a half election timeouts, rounded up to whole seconds.
  const minTtlSeconds = Math.ceil((Math.floor(1.5 * electionTicks) * tickUs) / seconds(1))
  const { profile, now: at } = context
  shadow.executed = { at, operation, minTtlSeconds, profile, previous: shadow.executed }
  const result = executeRequest(history, shadow.executed)
  if (result !== undefined && 'error' in result) return result
  if (operation.kind === 'put') checkPutOnce(context, operation.request, index)
  else if (operation.kind === 'lease-grant' || operation.kind === 'lease-revoke') {
    resetTimer(context, operation.request.id)
    planCheckpoint(context, operation.request.id)
  } else if (operation.kind === 'lease-checkpoint') {
    for (const { id } of operation.request.checkpoints) planCheckpoint(context, id)
  } else if (model.auth !== auth) trackAuthChange(context, operation, index)
  return result
}

function checkOutcome(context: Context, call: Call, outcome: Outcome): void {
  checkAgainstModel(context, call, outcome)
  checkAuthOutcome(context, call, outcome)
  checkLockOutcome(context, call, outcome)
  checkMembersOutcome(context, call, outcome)
}

function checkResponse(context: Context, call: Call, event: ApiEventOf<'api.sent'>): void {
  const { response, exchange } = event
  checkOutcome(context, call, response)
  checkHeader(context, call, response)
  checkHash(context, call, response)
  checkLeaseResponse(context, call, response)
  if (call.method === 'etcdserverpb.Watch/Watch') {
    checkWatchResponse(context, call, exchange, responseOf(call.method, response))
  } else if (call.method === 'etcdserverpb.KV/Range' && isLinearizable(call)) {
    checkHandOver(context, call)
  }
}

/**
 * Checks that the revision that a linearizable call returns is at least as high as every revision
 * that clients received before the call began. If the older revision comes from another cluster, or
 * from one that was bootstrapped again, etcd is not at fault. That is recorded as an anomaly,
 * because the clients' history is still not linearizable.
 */
function checkOrder(
  context: Context,
  call: Call,
  response: TypedMessage,
  record: CheckerEvent,
): void {
  const { state, shadow } = context
  const { machine, era } = shadow
  const revision = revisionOf(response)
  if (revision === 0) return
  const seen = { revision, machine, seq: record.seq }
  const isNewer = (known: SeenRevision | undefined) => revision > (known?.revision ?? 0)
  const isShared = !isDiscoveryHost(machine)
  if (isNewer(state.floors.get(era.id))) state.floors.set(era.id, seen)
  if (isShared && isNewer(state.globalFloor)) state.globalFloor = seen
  if (isShared && isNewer(state.recoveryFloors.get(era.recovery)))
    state.recoveryFloors.set(era.recovery, seen)
  if (!isLinearizable(call)) return
  state.checked['revisions-increase'] += 1
  // A put creates a new revision, so clients can have seen at most the revision before it.
  const oldest = revision - Number(call.method === 'etcdserverpb.KV/Put')
  const describe = (known: SeenRevision) =>
    `a ${nameOf(call)} returned revision ${revision}, although ${known.machine} had returned revision ${known.revision} before it arrived`
  const findAnomaly = (known: SeenRevision | undefined) =>
    known === undefined || known.revision <= oldest
      ? undefined
      : createViolation(record, {
          invariant: 'revisions-increase',
          message: `On ${machine}, ${describe(known)}.`,
          data: { machines: [machine, known.machine], revision },
          causes: [known.seq, call.seq, record.seq],
        })
  const { floor, globalFloor, recoveryFloor } = call
  if (floor !== undefined && floor.revision > oldest) {
    const machines = [...new Set([machine, floor.machine])]
    const knownBug = explainStaleRead(context, call)
    context.report('revisions-increase', describe(floor), { machines, revision }, knownBug)
  } else if (isShared) {
    state.anomaly ??= findAnomaly(globalFloor)
    state.anomalyInEra ??= findAnomaly(recoveryFloor)
  }
}
