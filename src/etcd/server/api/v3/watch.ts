import type { System } from '../../../../sim/host/system.ts'
import { formatRpcStatus, toRpcStatus } from '../../../api/errors.ts'
import type { Message, MessageInit } from '../../../api/schema.ts'
import { typedMessage } from '../../../api/typed-message.ts'
import { checkKeyPermission } from '../../../auth/permission.ts'
import { OPEN_RANGE_END } from '../../../mvcc/key-range.ts'
import type { Mvcc } from '../../../mvcc/mvcc.ts'
import { profileOf } from '../../profile.ts'
import type { V3Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { RpcHandlers } from './handler.ts'
import { resolveAuthInfo } from './propose.ts'
import { removeWatcher } from './remove-watcher.ts'
import { sendRpcResponse } from './reply.ts'
import type { OpenStream, Watcher } from './state.ts'
import { updateStream } from './stream.ts'
import { addWatcher, startProgressNotify } from './watchable-store.ts'

/** Watch ID with which a client requests an auto-assigned ID. */
const AUTO_WATCH_ID = '0'
const INVALID_WATCH_ID = '-1'

const FILTER = { NOPUT: 0, NODELETE: 1 } as const

type CreateRequest = Message<'WatchCreateRequest'>

/** Sends a watch response. The header defaults to the current revision. */
function sendWatchResponse(
  server: ApiMember,
  call: V3Call,
  message: MessageInit<'WatchResponse'>,
  system: System,
): void {
  const header = { revision: server.backend.keys.revision }
  sendRpcResponse(server, call, typedMessage('WatchResponse', { header, ...message }), system)
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, recvLoop. */
export const WATCH_HANDLERS: RpcHandlers<'etcdserverpb.Watch/'> = {
  'etcdserverpb.Watch/Watch': (server, call, request, system) => {
    const { createRequest, cancelRequest, progressRequest } = request
    const stream = server.calls.streams.get(call.exchange)
    if (stream === undefined) return
    if (createRequest !== undefined) createWatch(server, stream, createRequest, system)
    else if (cancelRequest !== undefined) {
      const { watchId } = cancelRequest
      const number = stream.watchers.get(watchId)
      if (number === undefined) return
      removeWatcher(server, number)
      const watchers = new Map(stream.watchers)
      watchers.delete(watchId)
      updateStream(server, call.exchange, { watchers })
      sendWatchResponse(server, call, { watchId, canceled: true }, system)
    } else if (progressRequest !== undefined && mayReportProgress(server, stream, system))
      sendWatchResponse(server, call, { watchId: INVALID_WATCH_ID }, system)
  },
}

/**
 * Returns true if a progress response may be sent on a stream. Such a response guarantees that the
 * stream has received every event up to its revision, which Kubernetes relies on to serve
 * consistent reads from its cache. etcd 3.4 sends it even if a watcher is unsynced.
 *
 * Source: etcd v3.5.30, mvcc/watchable_store.go, progressIfSync.
 */
function mayReportProgress(
  { calls, backend }: ApiMember,
  { watchers }: OpenStream,
  system: System,
): boolean {
  if (!profileOf(system).ignoresProgressUnlessSynced) return true
  const isSynced = (number: number): boolean => {
    const watcher = calls.watchers.get(number)
    return (
      watcher !== undefined &&
      !calls.unsynced.has(number) &&
      watcher.startRevision <= backend.keys.revision
    )
  }
  return watchers.size > 0 && [...watchers.values()].every(isSynced)
}

function createWatch(
  server: ApiMember,
  stream: OpenStream,
  original: CreateRequest,
  system: System,
): void {
  const { call, watchers } = stream
  const request = { ...original, key: original.key === '' ? '\0' : original.key }
  const error = validateCreate(server, stream, request, system)
  if (error !== undefined) {
    const rejection = {
      watchId: INVALID_WATCH_ID,
      created: true,
      canceled: true,
      cancelReason: error,
    }
    sendWatchResponse(server, call, rejection, system)
    return
  }
  let { nextId } = stream
  let id = request.watchId
  if (id === AUTO_WATCH_ID) {
    while (watchers.has(String(nextId))) nextId += 1
    id = String(nextId)
    nextId += 1
  }
  const number = addWatcher(server, toWatcher(call, id, request, server.backend.keys), system)
  const updated = new Map(watchers).set(id, number)
  updateStream(server, call.exchange, { watchers: updated, nextId })
  if (request.progressNotify) startProgressNotify(server, call.exchange, system)
  sendWatchResponse(server, call, { watchId: id, created: true }, system)
}

function validateCreate(
  server: ApiMember,
  { call, watchers }: OpenStream,
  { key, rangeEnd, watchId, startRevision }: CreateRequest,
  system: System,
): string | undefined {
  if (startRevision < 0 && profileOf(system).rejectsNegativeWatchRevision)
    return toRpcStatus('compacted').text
  const authInfo = resolveAuthInfo(server, call, system)
  const isKeyOnly = rangeEnd === OPEN_RANGE_END && !profileOf(system).checksOpenWatchRange
  const access = { kind: 'read', key, rangeEnd: isKeyOnly ? '' : rangeEnd } as const
  const error =
    'error' in authInfo
      ? authInfo.error
      : checkKeyPermission(server.backend.users, authInfo, access)
  if (error !== undefined) return formatRpcStatus(toRpcStatus(error))
  if (rangeEnd !== '' && rangeEnd !== OPEN_RANGE_END && rangeEnd <= key) {
    return 'mvcc: watcher range is empty'
  }
  const isDuplicate = watchId !== AUTO_WATCH_ID && watchers.has(watchId)
  return isDuplicate ? 'mvcc: duplicate watch ID provided on the WatchStream' : undefined
}

function toWatcher(
  { exchange }: V3Call,
  id: string,
  request: CreateRequest,
  { revision, compacted }: Mvcc,
): Watcher {
  const { key, rangeEnd, startRevision, filters, prevKv, fragment, progressNotify } = request
  return {
    exchange,
    id,
    key,
    rangeEnd,
    isWithoutPuts: filters.includes(FILTER.NOPUT),
    isWithoutDeletes: filters.includes(FILTER.NODELETE),
    // etcd converts a negative start revision to an unsigned one, so the watcher gets no past
    // events.
    next:
      startRevision === 0 || (startRevision < 0 && startRevision >= compacted)
        ? revision + 1
        : startRevision,
    startRevision,
    withPrevKv: prevKv,
    isFragmented: fragment,
    wantsProgress: progressNotify,
  }
}
