import { ms } from '../../../../base/time.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { ExchangeId } from '../../../../sim/network/http.ts'
import type { Draft } from '../../../api/schema.ts'
import { sizeOfMessage } from '../../../api/size.ts'
import { written } from '../../../api/typed-message.ts'
import type { Change } from '../../../mvcc/event.ts'
import { historyFrom, isOfInterest, keyBefore } from '../../../mvcc/watch.ts'
import { tellRoutine } from '../../../shared/emit.ts'
import type { ApiMember } from '../state.ts'
import { removeWatcher } from './remove-watcher.ts'
import { reply } from './reply.ts'
import type { Watcher } from './state.ts'
import { untilNext, updateStream } from './stream.ts'

/** The timer of the next round in which late watchers are told of old changes. */
export const HISTORY_TIMER = 'watch-history'
/** The timer of a stream's next message that nothing has happened. */
export const PROGRESS_TIMER = 'watch-progress'

/** Source: etcd v3.4.23, mvcc/watchable_store.go, syncWatchersLoop and maxWatchersPerSync. */
const ROUND_US = ms(100)
const MAX_WATCHERS = 512
/** Source: etcd v3.4.23, mvcc/watcher_group.go, watchBatchMaxRevs. */
const MAX_REVISIONS = 1000
/** Source: etcd v3.4.23, etcdserver/api/v3rpc/grpc.go, grpcOverheadBytes. */
const OVERHEAD_BYTES = 512 * 1024

/** Takes in a watcher; gives its number. One that begins in the past is late. */
export function addWatcher(server: ApiMember, watcher: Watcher, system: System): number {
  const { calls, backend } = server
  if (!backend.isWatched) {
    backend.isWatched = true
    calls.toldTo = backend.keys.revision
  }
  const number = calls.nextWatcher
  calls.nextWatcher += 1
  const { revision } = backend.keys
  const next = server.rules.member.watchesKeysFrom(watcher.next, revision)
  calls.watchers.set(number, { ...watcher, next })
  const { key, rangeEnd } = watcher
  tellBegan(server, number, watcher, system)
  if (rangeEnd !== '') calls.ofRanges.add(number)
  else calls.ofKey.set(key, [...(calls.ofKey.get(key) ?? []), number])
  if (next <= revision) {
    calls.late.add(number)
    armRound(server, system)
  }
  return number
}

function tellBegan(
  { backend, config }: ApiMember,
  watcher: number,
  { key, rangeEnd, next, isWithoutPuts, isWithoutDeletes }: Watcher,
  system: System,
): void {
  const { name } = config
  const { revision } = backend.keys
  const wanted = { key, rangeEnd, next, isWithoutPuts, isWithoutDeletes }
  tellRoutine(system, { kind: 'watcher.started', name, watcher, revision, ...wanted })
}

/** The rounds are counted from the start of the process. */
function armRound({ serving }: ApiMember, system: System): void {
  const sinceUs = system.monotonic() - serving.processStartUs
  system.setTimer(HISTORY_TIMER, 0, untilNext(sinceUs, ROUND_US))
}

/** All that watchers will hear of changes: one message a revision, in the order of execution. */
export function tellWatchers(server: ApiMember, changes: readonly Change[], system: System): void {
  const { calls } = server
  for (let from = 0; from < changes.length; ) {
    const revision = changes[from]?.modRevision ?? 0
    let to = from + 1
    while (changes[to]?.modRevision === revision) to += 1
    tellRevision(server, changes.slice(from, to), revision, system)
    calls.toldTo = revision
    from = to
  }
}

function tellRevision(
  server: ApiMember,
  changes: readonly Change[],
  revision: number,
  system: System,
): void {
  const { calls } = server
  const told = new Map<number, Change[]>()
  for (const change of changes) {
    for (const number of [...(calls.ofKey.get(change.key) ?? []), ...calls.ofRanges]) {
      const watcher = calls.watchers.get(number)
      if (watcher === undefined || calls.late.has(number) || watcher.next > revision) continue
      if (!isOfInterest(watcher, change)) continue
      const own = told.get(number)
      if (own === undefined) told.set(number, [change])
      else own.push(change)
    }
  }
  for (const [number, own] of told) tellChanges(server, number, own, revision, system)
  const { name } = server.config
  tellRoutine(system, { kind: 'watcher.synced', name, watcher: null, revision })
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendLoop. */
function tellChanges(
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
  calls.heard.add(number)
  tellRoutine(system, { kind: 'watcher.notified', name: config.name, watcher: number, changes })
  const events = changes.map((change) => ({
    type: change.isDelete ? 1 : 0,
    kv: change,
    prevKv: watcher.hasPrevious ? keyBefore(backend.keys, change) : undefined,
  }))
  const message = { header: { revision }, watchId: watcher.id, events }
  const most = config.v3.mostRequestBytes + OVERHEAD_BYTES
  const parts = watcher.isFragmented ? fragmentsOf(message, most) : [message]
  for (const part of parts) reply(server, call, written('WatchResponse', part), system)
}

type WatchMessage = Draft<'WatchResponse'> & { readonly events: readonly Draft<'Event'>[] }

/**
 * Cuts a message that is too large between its events; all parts but the last one say so.
 *
 * Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, sendFragments.
 */
function fragmentsOf(message: WatchMessage, mostBytes: number): readonly WatchMessage[] {
  if (message.events.length < 2 || sizeOfMessage('WatchResponse', message) < mostBytes) {
    return [message]
  }
  const parts: WatchMessage[] = []
  let events: Draft<'Event'>[] = []
  const emptySize = sizeOfMessage('WatchResponse', { ...message, fragment: true, events: [] })
  let size = emptySize
  for (const event of message.events) {
    const eventSize = sizeOfMessage('WatchResponse', { events: [event] })
    if (events.length > 0 && size + eventSize >= mostBytes) {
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
 * Tells late watchers of old changes, up to a thousand revisions each; who has caught up is told at once from then
 * on.
 *
 * Source: etcd v3.4.23, mvcc/watchable_store.go, syncWatchers.
 */
export function onHistoryTimer(server: ApiMember, system: System): void {
  const { calls, backend } = server
  const { keys } = backend
  for (const number of [...calls.late].slice(0, MAX_WATCHERS)) {
    const watcher = calls.watchers.get(number)
    if (watcher === undefined) continue
    if (watcher.next < keys.compacted) {
      tellCompacted(server, number, watcher, system)
      continue
    }
    const wanted = { from: watcher.next, mostRevisions: MAX_REVISIONS }
    const { changes, next } = historyFrom(keys, watcher, wanted)
    calls.watchers.set(number, { ...watcher, next })
    const own = changes.filter((change) => isOfInterest(watcher, change))
    if (own.length > 0) tellChanges(server, number, own, keys.revision, system)
    if (next <= keys.revision) continue
    calls.late.delete(number)
    const { name } = server.config
    const { revision } = keys
    tellRoutine(system, { kind: 'watcher.synced', name, watcher: number, revision })
  }
  if (calls.late.size > 0) armRound(server, system)
}

/** What it wants to hear is forgotten. Its id stays taken until the client gives it up. */
function tellCompacted(
  server: ApiMember,
  number: number,
  { exchange, id }: Watcher,
  system: System,
): void {
  const call = server.calls.streams.get(exchange)?.call
  removeWatcher(server, number, system)
  if (call === undefined) return
  const { compacted: compactRevision } = server.backend.keys
  const message = { header: {}, watchId: id, canceled: true, compactRevision }
  reply(server, call, written('WatchResponse', message), system)
}

/** Another state has come in a snapshot: everybody goes on from the place where it was. */
export function restartWatchers(server: ApiMember, system: System): void {
  const { calls, backend } = server
  for (const [number, watcher] of calls.watchers) {
    const next = calls.late.has(number) ? watcher.next : Math.max(watcher.next, calls.toldTo + 1)
    calls.watchers.set(number, { ...watcher, next })
    tellBegan(server, number, { ...watcher, next }, system)
    if (next <= backend.keys.revision) calls.late.add(number)
  }
  calls.toldTo = backend.keys.revision
  if (calls.late.size > 0) armRound(server, system)
}

/** A stream tells from now on when nothing happens. */
export function armProgress(server: ApiMember, exchange: ExchangeId, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined || stream.progressUs !== null) return
  const { watchProgressUs } = server.config.v3
  // Each stream has its own pace, so that they do not all speak at once.
  const laterUs = system.draw('watch-progress', 0, Math.floor(watchProgressUs / 10) - 1)
  const progressUs = watchProgressUs + laterUs
  updateStream(server, exchange, { progressUs })
  const sinceUs = system.monotonic() - stream.openedUs
  system.setTimer(PROGRESS_TIMER, stream.number, untilNext(sinceUs, progressUs))
}

/**
 * Tells the watchers of a stream that nothing has happened: those that want to know, keep up, and have heard nothing
 * since the last time.
 */
export function onProgressTimer(server: ApiMember, number: number, system: System): void {
  const { calls, backend } = server
  const stream = [...calls.streams.values()].find((one) => one.number === number)
  if (stream === undefined || stream.progressUs === null) return
  system.setTimer(PROGRESS_TIMER, number, stream.progressUs)
  for (const own of stream.watchers.values()) {
    const watcher = calls.watchers.get(own)
    if (watcher === undefined || !watcher.wantsProgress) continue
    const isQuiet = !calls.heard.delete(own) && !calls.late.has(own)
    const header = { revision: backend.keys.revision }
    const message = written('WatchResponse', { header, watchId: watcher.id })
    if (isQuiet) reply(server, stream.call, message, system)
  }
}
