import { ms } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { MessageInit } from '../../../api/schema.ts'
import { sizeOfMessage } from '../../../api/size.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import type { Change } from '../../../mvcc/event.ts'
import { findPrevKv, matchesWatchFilter, readChangeBatch } from '../../../mvcc/watch.ts'
import { emitApiEvent } from '../../api-event.ts'
import { maxMessageBytes } from '../../options/v3-config.ts'
import { profileOf } from '../../profile.ts'
import type { ApiMember } from '../state.ts'
import { removeWatcher } from './remove-watcher.ts'
import { sendRpcResponse } from './reply.ts'
import type { Watcher } from './state.ts'
import { timeToNextPeriod, updateStream } from './stream.ts'

/** Timer that sends past events to unsynced watchers. */
export const SYNC_WATCHERS_TIMER = 'sync-watchers'
/** Timer for a watch stream's progress notifications. */
export const WATCH_PROGRESS_TIMER = 'watch-progress'

/** Source: etcd v3.4.23, mvcc/watchable_store.go, syncWatchersLoop and maxWatchersPerSync. */
const SYNC_INTERVAL_US = ms(100)
const MAX_WATCHERS_PER_SYNC = 512
/** Source: etcd v3.4.23, mvcc/watcher_group.go, watchBatchMaxRevs. */
const MAX_REVISIONS = 1000

/**
 * Registers a watcher and returns its number. A watcher that starts at a past revision is unsynced.
 */
export function addWatcher(server: ApiMember, watcher: Watcher, system: System): number {
  const { calls, backend } = server
  if (!backend.isWatched) {
    backend.isWatched = true
    calls.notifiedRevision = backend.keys.revision
  }
  const number = calls.nextWatcher
  calls.nextWatcher += 1
  const { revision } = backend.keys
  const next = server.rules.member.watchStartRevision(watcher.next, revision)
  calls.watchers.set(number, { ...watcher, next })
  const { key, rangeEnd } = watcher
  if (rangeEnd !== '') calls.rangeWatchers.add(number)
  else calls.keyWatchers.set(key, [...(calls.keyWatchers.get(key) ?? []), number])
  if (next <= revision) {
    calls.unsynced.add(number)
    scheduleSync(server, system)
  }
  return number
}

/** Schedules the next sync of unsynced watchers, aligned to the process start. */
function scheduleSync({ serving }: ApiMember, system: System): void {
  const sinceUs = system.monotonic() - serving.processStartUs
  system.setTimer(SYNC_WATCHERS_TIMER, 0, timeToNextPeriod(sinceUs, SYNC_INTERVAL_US))
}

/**
 * Pauses or resumes the watchers of a stream. A paused watcher becomes unsynced at its next event,
 * and later catches up from the store, unless that event has been compacted by then.
 * Source: etcd v3.4.23, mvcc/watchable_store.go, notify and moveVictims.
 */
export function setStreamPaused(
  server: ApiMember,
  exchange: ExchangeId,
  isPaused: boolean,
  system: System,
): void {
  updateStream(server, exchange, { isPaused })
  emitApiEvent(server, { kind: 'api.paused', exchange, isPaused }, system)
  if (!isPaused && server.calls.unsynced.size > 0) system.setTimer(SYNC_WATCHERS_TIMER, 0, 0)
}

const isPaused = ({ calls }: ApiMember, watcher: Watcher | undefined): boolean =>
  calls.streams.get(watcher?.exchange ?? 0)?.isPaused === true

/** Sends changes to the synced watchers: one response per revision, with events in apply order. */
export function notifyWatchers(
  server: ApiMember,
  changes: readonly Change[],
  system: System,
): void {
  const { calls } = server
  for (let from = 0; from < changes.length; ) {
    const revision = changes[from]?.modRevision ?? 0
    let to = from + 1
    while (changes[to]?.modRevision === revision) to += 1
    notifyRevision(server, changes.slice(from, to), revision, system)
    calls.notifiedRevision = revision
    from = to
  }
}

function notifyRevision(
  server: ApiMember,
  changes: readonly Change[],
  revision: number,
  system: System,
): void {
  const { calls } = server
  const changesByWatcher = new Map<number, Change[]>()
  for (const change of changes) {
    for (const number of [...(calls.keyWatchers.get(change.key) ?? []), ...calls.rangeWatchers]) {
      const watcher = calls.watchers.get(number)
      if (watcher === undefined || calls.unsynced.has(number) || watcher.next > revision) continue
      if (!matchesWatchFilter(watcher, change)) continue
      if (isPaused(server, watcher)) {
        calls.watchers.set(number, { ...watcher, next: revision })
        calls.unsynced.add(number)
        continue
      }
      const matching = changesByWatcher.get(number)
      if (matching === undefined) changesByWatcher.set(number, [change])
      else matching.push(change)
    }
  }
  for (const [number, matching] of changesByWatcher)
    sendEvents(server, number, matching, revision, system)
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendLoop. */
function sendEvents(
  server: ApiMember,
  number: number,
  changes: readonly Change[],
  revision: number,
  system: System,
): void {
  const { calls, backend, config } = server
  const watcher = calls.watchers.get(number)
  const call = calls.streams.get(watcher?.exchange ?? 0)?.call
  if (watcher === undefined || call === undefined) return
  calls.recentlyNotified.add(number)
  const events = changes.map((change) => ({
    type: change.isDelete ? 1 : 0,
    kv: change,
    prevKv: watcher.withPrevKv ? findPrevKv(backend.keys, change) : undefined,
  }))
  const message = { header: { revision }, watchId: watcher.id, events }
  const maxBytes = server.rules.limits.watchFragmentBytes ?? maxMessageBytes(config.v3)
  const parts = watcher.isFragmented ? splitIntoFragments(message, maxBytes) : [message]
  for (const part of parts)
    sendRpcResponse(server, call, typedMessage('WatchResponse', part), system)
}

type WatchMessage = MessageInit<'WatchResponse'> & {
  readonly events: readonly MessageInit<'Event'>[]
}

/**
 * Splits an oversized response between events. All parts but the last have `fragment` set.
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendFragments.
 */
function splitIntoFragments(message: WatchMessage, maxBytes: number): readonly WatchMessage[] {
  if (message.events.length < 2 || sizeOfMessage('WatchResponse', message) < maxBytes) {
    return [message]
  }
  const parts: WatchMessage[] = []
  let events: MessageInit<'Event'>[] = []
  const emptySize = sizeOfMessage('WatchResponse', { ...message, fragment: true, events: [] })
  let size = emptySize
  for (const event of message.events) {
    const eventSize = sizeOfMessage('WatchResponse', { events: [event] })
    if (events.length > 0 && size + eventSize >= maxBytes) {
      parts.push({ ...message, fragment: true, events })
      events = []
      size = emptySize
    }
    events.push(event)
    size += eventSize
  }
  return [...parts, { ...message, events }]
}

/**
 * Sends past events to unsynced watchers, up to 1000 revisions each. A watcher that catches up
 * becomes synced.
 * Source: etcd v3.4.23, mvcc/watchable_store.go, syncWatchers.
 */
export function onSyncWatchersTimer(server: ApiMember, system: System): void {
  const { calls, backend } = server
  const { keys } = backend
  const ready = [...calls.unsynced].filter(
    (number) => !isPaused(server, calls.watchers.get(number)),
  )
  for (const number of ready.slice(
    0,
    server.rules.limits.watchersPerSync ?? MAX_WATCHERS_PER_SYNC,
  )) {
    const watcher = calls.watchers.get(number)
    if (watcher === undefined) continue
    if (watcher.next < keys.compacted) {
      cancelCompacted(server, number, watcher, system)
      continue
    }
    const options = {
      from: watcher.next,
      maxRevisions: server.rules.limits.watchBatchRevisions ?? MAX_REVISIONS,
    }
    const { changes, next } = readChangeBatch(keys, watcher, options)
    calls.watchers.set(number, { ...watcher, next })
    const matching = changes.filter((change) => matchesWatchFilter(watcher, change))
    if (matching.length > 0) sendEvents(server, number, matching, keys.revision, system)
    if (next > keys.revision) calls.unsynced.delete(number)
  }
  if (ready.some((number) => calls.unsynced.has(number))) scheduleSync(server, system)
}

/**
 * Cancels a watcher whose next revision has been compacted. Its watch ID stays in use until the
 * client cancels it.
 */
function cancelCompacted(
  server: ApiMember,
  number: number,
  { exchange, id }: Watcher,
  system: System,
): void {
  const call = server.calls.streams.get(exchange)?.call
  removeWatcher(server, number)
  if (call === undefined) return
  const { compacted: compactRevision } = server.backend.keys
  // After a compaction at revision 0, the response for a negative start revision is empty.
  const message = { header: {}, watchId: id, canceled: compactRevision !== 0, compactRevision }
  sendRpcResponse(server, call, typedMessage('WatchResponse', message), system)
}

/**
 * After a snapshot has replaced the store, resumes each watcher from its first unsent revision, or
 * on 3.4 from the revision at which it last caught up.
 * Source: etcd v3.4.23 and v3.5.30, mvcc/watchable_store.go, Restore, notify and syncWatchers.
 */
export function restartWatchers(server: ApiMember, system: System): void {
  const { calls, backend } = server
  for (const [number, watcher] of calls.watchers) {
    if (!profileOf(system).resumesWatchersAfterSnapshot) calls.unsynced.add(number)
    const next = calls.unsynced.has(number)
      ? watcher.next
      : Math.max(watcher.next, calls.notifiedRevision + 1)
    calls.watchers.set(number, { ...watcher, next })
    if (next <= backend.keys.revision) calls.unsynced.add(number)
  }
  calls.notifiedRevision = backend.keys.revision
  if (calls.unsynced.size > 0) scheduleSync(server, system)
}

/** Starts progress notifications on a stream, unless they are already running. */
export function startProgressNotify(server: ApiMember, exchange: ExchangeId, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined || stream.progressUs !== null) return
  const { watchProgressUs } = server.config.v3
  // Jitter keeps the streams from all sending at the same time.
  const jitterUs = system.randomInt('watch-progress', 0, Math.floor(watchProgressUs / 10) - 1)
  const progressUs = watchProgressUs + jitterUs
  updateStream(server, exchange, { progressUs })
  const sinceUs = system.monotonic() - stream.openedUs
  system.setTimer(WATCH_PROGRESS_TIMER, stream.number, timeToNextPeriod(sinceUs, progressUs))
}

/**
 * Sends a progress notification to each synced watcher that requested them and has had no events
 * since the last tick.
 */
export function onWatchProgressTimer(server: ApiMember, number: number, system: System): void {
  const { calls, backend } = server
  const stream = [...calls.streams.values()].find((open) => open.number === number)
  if (stream === undefined || stream.progressUs === null) return
  system.setTimer(WATCH_PROGRESS_TIMER, number, stream.progressUs)
  for (const watcherNumber of stream.watchers.values()) {
    const watcher = calls.watchers.get(watcherNumber)
    if (watcher === undefined || !watcher.wantsProgress) continue
    const isIdle =
      !calls.recentlyNotified.delete(watcherNumber) && !calls.unsynced.has(watcherNumber)
    const header = { revision: backend.keys.revision }
    const message = typedMessage('WatchResponse', { header, watchId: watcher.id })
    const isEarly =
      profileOf(system).ignoresProgressUnlessSynced && watcher.startRevision > header.revision
    if (isIdle && !isEarly) sendRpcResponse(server, stream.call, message, system)
  }
}
