import type { System } from '../../../../sim/host/system.ts'
import { failureOf, printedFailure } from '../../../api/errors.ts'
import type { Draft, Message } from '../../../api/schema.ts'
import { written } from '../../../api/typed-message.ts'
import { refuseAccess } from '../../../auth/permission.ts'
import { TO_THE_END } from '../../../mvcc/key-range.ts'
import type { Call } from '../../raft/continuation.ts'
import type { ApiMember } from '../state.ts'
import type { Handlers } from './handler.ts'
import { whoAsks } from './propose.ts'
import { removeWatcher } from './remove-watcher.ts'
import { reply } from './reply.ts'
import type { OpenStream, Watcher } from './state.ts'
import { updateStream } from './stream.ts'
import { addWatcher, armProgress } from './watchable-store.ts'

/** Who asks for no id gets the next free one. */
const AUTOMATIC = '0'
const NO_WATCHER = '-1'

const FILTER = { NOPUT: 0, NODELETE: 1 } as const

type Create = Message<'WatchCreateRequest'>

/** Sends a message of a watch stream; its header shows the present revision unless told otherwise. */
function tell(
  server: ApiMember,
  call: Call,
  message: Draft<'WatchResponse'>,
  system: System,
): void {
  const header = { revision: server.backend.keys.revision }
  reply(server, call, written('WatchResponse', { header, ...message }), system)
}

/** Source: etcd v3.4.23, etcdserver/api/v3rpc/watch.go, recvLoop. */
export const WATCH_HANDLERS: Handlers<'etcdserverpb.Watch/'> = {
  'etcdserverpb.Watch/Watch': (server, call, request, system) => {
    const { createRequest, cancelRequest, progressRequest } = request
    const stream = server.calls.streams.get(call.exchange)
    if (stream === undefined) return
    if (createRequest !== undefined) create(server, stream, createRequest, system)
    else if (cancelRequest !== undefined) {
      const { watchId } = cancelRequest
      const number = stream.watchers.get(watchId)
      if (number === undefined) return
      removeWatcher(server, number, system)
      const watchers = new Map(stream.watchers)
      watchers.delete(watchId)
      updateStream(server, call.exchange, { watchers })
      tell(server, call, { watchId, canceled: true }, system)
    } else if (progressRequest !== undefined) tell(server, call, { watchId: NO_WATCHER }, system)
  },
}

function create(server: ApiMember, stream: OpenStream, asked: Create, system: System): void {
  const { call, watchers } = stream
  const request = { ...asked, key: asked.key === '' ? '\0' : asked.key }
  const refusal = refusalOf(server, stream, request, system)
  if (refusal !== undefined) {
    const refused = { watchId: NO_WATCHER, created: true, canceled: true, cancelReason: refusal }
    tell(server, call, refused, system)
    return
  }
  let { nextId } = stream
  let id = request.watchId
  if (id === AUTOMATIC) {
    while (watchers.has(String(nextId))) nextId += 1
    id = String(nextId)
    nextId += 1
  }
  const { revision } = server.backend.keys
  const number = addWatcher(server, watcherOf(call, id, request, revision), system)
  const known = new Map(watchers).set(id, number)
  updateStream(server, call.exchange, { watchers: known, nextId })
  if (request.progressNotify) armProgress(server, call.exchange, system)
  tell(server, call, { watchId: id, created: true }, system)
}

function refusalOf(
  server: ApiMember,
  { call, watchers }: OpenStream,
  { key, rangeEnd, watchId }: Create,
  system: System,
): string | undefined {
  const asker = whoAsks(server, call, system)
  const refused =
    'refused' in asker
      ? asker.refused
      : refuseAccess(server.backend.users, asker, { kind: 'read', key, rangeEnd })
  if (refused !== undefined) return printedFailure(failureOf(refused))
  if (rangeEnd !== '' && rangeEnd !== TO_THE_END && rangeEnd <= key) {
    return 'mvcc: watcher range is empty'
  }
  const isDouble = watchId !== AUTOMATIC && watchers.has(watchId)
  return isDouble ? 'mvcc: duplicate watch ID provided on the WatchStream' : undefined
}

function watcherOf({ exchange }: Call, id: string, request: Create, revision: number): Watcher {
  const { key, rangeEnd, startRevision, filters, prevKv, fragment, progressNotify } = request
  return {
    exchange,
    id,
    key,
    rangeEnd,
    isWithoutPuts: filters.includes(FILTER.NOPUT),
    isWithoutDeletes: filters.includes(FILTER.NODELETE),
    next: startRevision === 0 ? revision + 1 : startRevision,
    hasPrevious: prevKv,
    isFragmented: fragment,
    wantsProgress: progressNotify,
  }
}
