// The guarantees of https://etcd.io/docs/v3.6/learning/api_guarantees/#watch-apis. A watcher must
// receive exactly the model's events for its range, from its start revision and in whole revisions.
// That makes it ordered, unique, reliable, atomic and resumable.

import { ms } from '../../../base/time.ts'
import type { Message, MessageInit } from '../../../etcd/api/schema.ts'
import { discardHistory, getEvents, getKey, type KeyEvent } from '../../models/v3-kv.ts'
import type { Cause } from '../cause.ts'
import type { KnownBug, KnownBugName } from '../known-bugs.ts'
import { decideRead } from './auth.ts'
import { findDifference } from './compare.ts'
import {
  type ApiEventOf,
  type Call,
  type Context,
  requestOf,
  type Shadow,
  type Watcher,
} from './state.ts'

type Response = MessageInit<'WatchResponse'>

const [NOPUT, NODELETE] = [0, 1]
const ALL_WATCHERS = '-1'

/**
 * etcd serves unsynced watchers every 100 ms, up to 512 per round. Each advances by at least one
 * revision.
 */
const SYNC_INTERVAL_US = ms(100)
const WATCHERS_PER_SYNC = 512
const DELIVERY_SLACK_US = ms(300)

const watchersOf = ({ streams }: Shadow): readonly Watcher[] =>
  [...streams.values()].flatMap((watchers) => [...watchers.values()])

/** Returns what the member does now as a cause. `action` completes a sentence about its machine. */
const createCause = ({ shadow, now }: Context, action: string): Cause => ({
  at: now,
  text: `${shadow.machine} ${action}`,
})

const blame = (name: KnownBugName, cause: Cause | false | undefined): KnownBug | undefined =>
  cause ? { name, cause } : undefined

const UNREAD = 'had a watch whose client was not reading'

/** Records that the client of a stream has stopped reading, or has resumed. */
export function trackReading(
  context: Context,
  call: Call,
  { exchange, isPaused }: ApiEventOf<'api.paused'>,
): void {
  call.isPaused = isPaused
  if (!isPaused) return
  for (const watcher of context.shadow.streams.get(exchange)?.values() ?? [])
    watcher.lag ??= createCause(context, UNREAD)
}

export function checkWatchResponse(
  context: Context,
  call: Call,
  exchange: number,
  response: Response,
): void {
  const { streams } = context.shadow
  const watchers = streams.get(exchange) ?? new Map<string, Watcher>()
  streams.set(exchange, watchers)
  context.state.checked['watch-reliable'] += 1
  const { watchId = '0', events = [] } = response
  const { createRequest, cancelRequest, progressRequest } =
    requestOf(call, 'etcdserverpb.Watch/Watch') ?? {}
  const watcher = watchers.get(watchId)
  let problem: string | undefined
  if (response.created) {
    problem = createRequest && checkCreated(context, call, watchers, createRequest, response)
  } else if (watchId === ALL_WATCHERS && events.length === 0 && !response.canceled) {
    for (const each of watchers.values())
      checkProgress(context, each, response, progressRequest !== undefined)
  } else if (
    watcher?.isCompacted &&
    context.history.model.kv.compacted === 0 &&
    events.length === 0
  ) {
    // A cancellation due to compaction is marked only by its compact revision. After a compaction
    // at revision 0, it therefore looks like an empty response.
    watchers.delete(watchId)
  } else if (response.canceled) {
    watchers.delete(watchId)
    if (response.compactRevision) problem = watcher && checkCompacted(context, watcher, response)
    else if (cancelRequest?.watchId !== watchId) problem = 'was cancelled without a reason'
  } else if (watcher === undefined) problem = 'got a response, but does not exist'
  else if (events.length === 0) checkProgress(context, watcher, response, false)
  else problem = checkEvents(context, watcher, response)
  if (problem !== undefined) report(context, watcher?.request ?? createRequest, problem)
}

function report(
  context: Context,
  request: Watcher['request'] | undefined,
  problem: string,
  knownBug?: KnownBug,
): void {
  const keys = request?.key === '\0' && request.rangeEnd === '\0' ? 'all keys' : request?.key
  const subject = keys === undefined ? 'a watcher' : `the watcher on ${keys}`
  const data = request && { keys: [request.key] }
  context.report('watch-reliable', `${subject} ${problem}`, data, knownBug)
}

function checkCreated(
  context: Context,
  call: Call,
  watchers: Map<string, Watcher>,
  original: Message<'WatchCreateRequest'>,
  { watchId = '0', canceled, header }: Response,
): string | undefined {
  const { kv } = context.history.model
  const request = { ...original, key: original.key || '\0' }
  const { key, rangeEnd, startRevision } = request
  const isEmpty = rangeEnd !== '' && rangeEnd !== '\0' && rangeEnd <= key
  const permission = decideRead(context, call, request)
  if (canceled) {
    // A watch ID that the client chose may still be in use by a watcher that was cancelled because
    // of compaction.
    const isDoubtful = isEmpty || startRevision < 0 || request.watchId !== '0'
    return isDoubtful || permission !== 'allow' || call.user !== '' ? undefined : 'was refused'
  }
  if (permission === 'deny') {
    const isUnchecked =
      rangeEnd === '\0' &&
      !context.profile.checksOpenWatchRange &&
      decideRead(context, call, { key, rangeEnd: '' }) === 'allow'
    const knownBug = blame(
      'open-watch-unchecked',
      isUnchecked && createCause(context, `was asked to watch all keys from ${key} onwards`),
    )
    context.report(
      'auth-enforced',
      `"${call.user}" was allowed to watch ${key}`,
      { keys: [key] },
      knownBug,
    )
  }
  if (isEmpty) return 'was created with an empty range'
  if (watchers.has(watchId) || (request.watchId !== '0' && request.watchId !== watchId)) {
    return `was created with the wrong ID ${watchId}`
  }
  // Undocumented: 3.4 treats -1 like 0 until the first compaction.
  const isFromNow = startRevision === 0 || (startRevision === -1 && kv.compacted === -1)
  const next = isFromNow ? kv.revision + 1 : startRevision
  const isCompacted = next < kv.compacted
  const progress = { next, cursor: next, fragments: [], behindSince: undefined, skipped: undefined }
  const restart = { earliest: next, backlogEnd: kv.revision, restart: undefined }
  const unread = call.isPaused ? createCause(context, UNREAD) : undefined
  const lag =
    next <= kv.revision
      ? createCause(context, `was asked to watch from the past revision ${next}`)
      : unread
  watchers.set(watchId, {
    request,
    createdAt: context.now,
    lag,
    isCompacted,
    ...restart,
    ...progress,
  })
  return header?.revision === kv.revision
    ? undefined
    : `was created at revision ${header?.revision} instead of ${kv.revision}`
}

const passesFilters = ({ request }: Watcher, { kv }: KeyEvent): boolean =>
  !request.filters.includes(kv === undefined ? NODELETE : NOPUT)

/** Returns the compaction at an event's revision. It cannot affect a synced watcher. */
const findCompaction = ({ history }: Context, { lag }: Watcher, { revision }: KeyEvent) =>
  lag && history.compactions.find((one) => one.revision === revision)

/**
 * Returns the known bug for a deletion at a compacted revision, which etcd 3.4 drops although watchers
 * may still start there (etcd issue 18089).
 */
function findDroppedDeletion(
  context: Context,
  watcher: Watcher,
  event: KeyEvent,
): KnownBug | undefined {
  if (event.kv !== undefined || !context.state.mayLoseTombstones) return undefined
  const compaction = findCompaction(context, watcher, event)
  if (compaction === undefined) return undefined
  const text = `the store of ${context.shadow.machine} was compacted at revision ${event.revision}, which deleted ${event.key}`
  return blame('watch-misses-compacted-deletion', { at: compaction.at, text })
}

/**
 * Returns true if compaction may have removed an event before an unsynced watcher received it.
 * Compaction at a revision keeps only the last event of each key in that revision.
 */
function mayBeLost(context: Context, watcher: Watcher, event: KeyEvent): boolean {
  const { model } = context.history
  const { key, revision } = event
  if (!findCompaction(context, watcher, event)) return false
  if (findDroppedDeletion(context, watcher, event)) return true
  return getEvents(model.kv, { key, rangeEnd: '' }, revision, revision).at(-1) !== event
}

/** Returns the events up to a revision that the watcher has yet to receive. */
function listUndelivered(
  { history }: Context,
  watcher: Watcher,
  upTo: number,
): readonly KeyEvent[] {
  return getEvents(history.model.kv, watcher.request, watcher.cursor, upTo).filter((event) =>
    passesFilters(watcher, event),
  )
}

const findMissed = (context: Context, watcher: Watcher, upTo: number): KeyEvent | undefined =>
  listUndelivered(context, watcher, upTo).find((event) => !mayBeLost(context, watcher, event))

const formatMissed = ({ key, kv, revision }: KeyEvent): string =>
  `missed the ${kv === undefined ? 'deletion' : 'put'} of ${key} at revision ${revision}`

const COMPACTED = 'needs compacted revisions, but was not cancelled'

/**
 * Checks etcd's "bookmarkable" guarantee: all events up to the revision of a progress notification
 * have been delivered.
 *
 * @param isRequested True for the response to a progress request, false for a periodic notification.
 */
function checkProgress(
  context: Context,
  watcher: Watcher,
  response: Response,
  isRequested: boolean,
): void {
  const { request, next, isCompacted } = watcher
  const revision = response.header?.revision ?? 0
  const notified = `was notified of progress to revision ${revision}`
  // Both upstream bugs report the member's current revision, whatever the state of the watcher.
  const notifiesEarly =
    !context.profile.ignoresProgressUnlessSynced && revision === context.history.model.kv.revision
  if (revision < next - 1 && !isCompacted) {
    const startsLater = next === request.startRevision
    const text = `${context.shadow.machine} was asked to watch from the future revision ${next}`
    const knownBug = blame(
      'progress-before-start-revision',
      notifiesEarly && startsLater && { at: watcher.createdAt, text },
    )
    report(context, request, `${notified}, but is already at ${next - 1}`, knownBug)
  }
  const knownBug = blame('progress-overtakes-events', notifiesEarly && isRequested && watcher.lag)
  const missed = findMissed(context, watcher, revision)
  if (isCompacted) report(context, request, COMPACTED, knownBug)
  else if (missed) report(context, request, `${notified}, but ${formatMissed(missed)}`, knownBug)
}

function checkCompacted(
  context: Context,
  { request, next, earliest, restart }: Watcher,
  { compactRevision }: Response,
): string | undefined {
  const { compacted } = context.history.model.kv
  if (next >= compacted) {
    const problem = `was cancelled, although revision ${next} is not compacted`
    if (!restart || earliest >= compacted) return problem
    report(context, request, problem, blame('watch-restarts-after-snapshot', restart))
  }
  return compactRevision === compacted
    ? undefined
    : `was told the compact revision ${compactRevision} instead of ${compacted}`
}

function checkEvents(context: Context, watcher: Watcher, response: Response): string | undefined {
  if (watcher.isCompacted) return COMPACTED
  const events = [...watcher.fragments, ...(response.events ?? [])]
  watcher.fragments = response.fragment ? events : []
  if (response.fragment) return undefined
  const first = events[0]?.kv?.modRevision ?? 0
  if (watcher.restart && first < watcher.next && first >= watcher.earliest) {
    const problem = `went back from revision ${watcher.next} to ${first}`
    const isEarly = first < watcher.request.startRevision
    const name = isEarly ? 'watch-forgets-start-revision' : 'watch-restarts-after-snapshot'
    report(context, watcher.request, problem, blame(name, watcher.restart))
    Object.assign(watcher, { next: first, cursor: first })
  }
  const last = events.at(-1)?.kv?.modRevision ?? 0
  let position = 0
  // Start at `next` instead of `cursor`. The cursor has skipped events that may be lost, but the
  // member may still deliver them.
  for (const expected of listUndelivered(context, { ...watcher, cursor: watcher.next }, last)) {
    const { kv, type = 0 } = events[position] ?? {}
    const isSame = kv?.key === expected.key && kv.modRevision === expected.revision
    if (isSame && type === Number(expected.kv === undefined)) {
      const difference = compareEvent(context, watcher, events[position], expected)
      if (difference !== undefined) return `got ${difference} at revision ${expected.revision}`
      position += 1
    } else if (expected.revision >= watcher.cursor && !mayBeLost(context, watcher, expected)) {
      return formatMissed(expected)
    } else {
      const knownBug = findDroppedDeletion(context, watcher, expected)
      if (knownBug) report(context, watcher.request, formatMissed(expected), knownBug)
    }
  }
  const extra = events[position]?.kv
  if (extra !== undefined) {
    return `got a repeated or unexpected event for ${extra.key} at revision ${extra.modRevision}`
  }
  if (first <= watcher.backlogEnd) watcher.earliest = last + 1
  watcher.next = last + 1
  watcher.cursor = last + 1
  watcher.restart = undefined
  if (last === context.history.model.kv.revision) watcher.lag = undefined
  watcher.behindSince = undefined
  watcher.skipped = undefined
  const revision = response.header?.revision ?? 0
  return revision < last ? `got revision ${last} under the header revision ${revision}` : undefined
}

function compareEvent(
  { history }: Context,
  { request }: Watcher,
  actual: MessageInit<'Event'> | undefined,
  { key, revision, kv }: KeyEvent,
): string | undefined {
  const store = history.model.kv
  const isAvailable = revision - 1 >= store.compacted || actual?.prevKv !== undefined
  const hasPrevious = request.prevKv && kv?.version !== 1 && isAvailable
  return findDifference('Event', actual, {
    type: Number(kv === undefined),
    kv: kv ?? { key, modRevision: revision },
    prevKv: hasPrevious ? getKey(store, key, revision - 1) : undefined,
  })
}

/**
 * Moves the cursor to the first event that the watcher must still receive, and returns that event.
 */
function advanceCursor(context: Context, watcher: Watcher): KeyEvent | undefined {
  const { revision } = context.history.model.kv
  const events = listUndelivered(context, watcher, revision)
  const missed = events.find((event) => !mayBeLost(context, watcher, event))
  for (const event of events) {
    const knownBug = findDroppedDeletion(context, watcher, event)
    watcher.skipped ??= knownBug && { event, at: context.now, knownBug }
  }
  watcher.cursor = missed?.revision ?? Math.max(watcher.cursor, revision + 1)
  return missed
}

/**
 * Marks the watchers that need revisions which a snapshot has compacted. Call it before the model
 * is replaced with the snapshot's model.
 */
export function prepareWatchersForSnapshot(
  context: Context,
  { compacted, revision }: { readonly compacted: number; readonly revision: number },
): void {
  for (const watcher of watchersOf(context.shadow)) {
    advanceCursor(context, watcher)
    watcher.isCompacted ||= watcher.cursor < compacted
    watcher.earliest = Math.min(watcher.earliest, revision + 1)
    watcher.backlogEnd = revision
    watcher.lag = createCause(context, 'installed a snapshot while it had a watcher')
    watcher.restart = context.profile.resumesWatchersAfterSnapshot ? undefined : watcher.lag
  }
}

/** Checks the delivery deadlines, and frees the history that no watcher needs any more. */
export function checkWatchDeadlines(context: Context): void {
  const { history, shadow, now } = context
  const { kv } = history.model
  const watchers = watchersOf(shadow)
  // There is no deadline while a watcher may wait indefinitely: if a client has stopped reading, or
  // if there are more watchers than etcd catches up at a time.
  const isTimed =
    watchers.length <= (shadow.settings.limits.watchersPerSync ?? WATCHERS_PER_SYNC) &&
    !shadow.calls.all().some(({ isPaused }) => isPaused)
  let needed = kv.compacted
  for (const watcher of watchers) {
    const missed = watcher.isCompacted ? undefined : advanceCursor(context, watcher)
    if (!watcher.isCompacted) needed = Math.min(needed, watcher.cursor)
    const { skipped } = watcher
    const waitedUs = now - Math.max(skipped?.at ?? now, shadow.resumedAt)
    if (isTimed && skipped !== undefined && waitedUs > DELIVERY_SLACK_US + SYNC_INTERVAL_US) {
      report(context, watcher.request, formatMissed(skipped.event), skipped.knownBug)
    }
    if (!isTimed || (missed === undefined && !watcher.isCompacted)) {
      watcher.behindSince = undefined
      continue
    }
    watcher.behindSince = Math.max(watcher.behindSince ?? now, shadow.resumedAt)
    // A watcher with filters may need one sync round for each revision that its filters reject.
    const hasFilter = watcher.request.filters.length > 0 && missed !== undefined
    const rounds = 1 + (hasFilter ? missed.revision - (watcher.restart ? 0 : watcher.next) : 0)
    if (now - watcher.behindSince <= DELIVERY_SLACK_US + rounds * SYNC_INTERVAL_US) continue
    report(context, watcher.request, missed === undefined ? COMPACTED : formatMissed(missed))
  }
  discardHistory(kv, needed)
  history.compactions = history.compactions.filter(({ revision }) => revision >= needed)
}
