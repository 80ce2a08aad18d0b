import { type FormValues, formValue } from '../../../base/go/form.ts'
import type { System } from '../../../sim/host/system.ts'
import type { Body, ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { startV2Watch } from '../../shared/v2-watch.ts'
import { createStoreError, type StoreErrorCode } from '../../v2store/error.ts'
import { getKey } from '../../v2store/read.ts'
import { renderStoreEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import { createCommand, type EtcdCommand, type GetCommand } from '../apply/command.ts'
import { STORE_ADAPTER } from '../apply/store-events.ts'
import { propose } from '../raft/raft-driver.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'
import {
  type ParsedWrite,
  parseDeleteRequest,
  parsePostRequest,
  parsePutRequest,
} from './keys-write.ts'
import { noLeaderResponse } from './pending-requests.ts'
import {
  clientErrorResponse,
  emptyResponse,
  htmlRedirectResponse,
  keyReadHeaders,
  redirectResponse,
  sendApiResponse,
  startStreamingResponse,
} from './responses.ts'

/** A parsed `/v2/keys` request. */
export interface KeysRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
  /** A byte string with a leading slash. */
  readonly key: string
  /** Query parameters and, for PUT and POST, form fields. Form fields take precedence. */
  readonly form: FormValues
}

/**
 * Handles a `/v2/keys/` request. The caller must reject unsupported methods.
 *
 * Source: etcd v0.4.9, server/v2, one handler per method.
 */
export function handleKeysRequest(server: Server, keysRequest: KeysRequest, system: System): void {
  switch (keysRequest.request.method) {
    case 'GET':
    case 'HEAD':
      handleRead(server, keysRequest, system)
      return
    case 'PUT':
      handleWrite(
        server,
        keysRequest,
        parsePutRequest(keysRequest.key, keysRequest.form, system.wallClock()),
        system,
      )
      return
    case 'POST':
      handleWrite(
        server,
        keysRequest,
        parsePostRequest(keysRequest.key, keysRequest.form, system.wallClock()),
        system,
      )
      return
    default:
      handleWrite(
        server,
        keysRequest,
        parseDeleteRequest(keysRequest.key, keysRequest.form),
        system,
      )
  }
}

/** Returns the body as a byte string, or '' for a Raft message. */
export function bodyText(body: Body): string {
  return typeof body === 'string' ? body : ''
}

/** Any member rejects an invalid parameter itself, without a redirect or a log entry. */
function handleWrite(
  server: Server,
  keysRequest: KeysRequest,
  parsed: ParsedWrite,
  system: System,
): void {
  if (parsed.kind === 'command') dispatch(server, keysRequest, parsed.command, system)
  else sendError(server, keysRequest, parsed, system)
}

/**
 * Proposes a command on the leader; otherwise redirects the client to the leader.
 *
 * Source: etcd v0.4.9, server/peer_server.go and server.go, dispatch.
 */
function dispatch(
  server: Server,
  keysRequest: KeysRequest,
  proposal: EtcdCommand,
  system: System,
): void {
  const { exchange, request } = keysRequest
  const isHead = request.method === 'HEAD'
  const { raft } = server
  if (raft.state === 'leader') {
    propose(server, proposal, system, { exchange, waiting: { kind: 'key', isHead } })
    return
  }
  if (raft.leader === '') {
    sendApiResponse(system, exchange, noLeaderResponse(server, 'key'), isHead)
    return
  }
  const location = leaderUrl(server) + request.path
  const isRead = request.method === 'GET' || isHead
  sendApiResponse(
    system,
    exchange,
    isRead ? htmlRedirectResponse(location) : redirectResponse(location),
    isHead,
  )
}

/**
 * Returns the leader's client URL, or '' if there is no leader, which makes the redirect relative.
 */
function leaderUrl(server: Server): string {
  return findMember(server, server.raft.leader)?.clientUrl ?? ''
}

/** Source: etcd v0.4.9, server/v2/get_handler.go. */
function handleRead(server: Server, keysRequest: KeysRequest, system: System): void {
  const { exchange, request, key, form } = keysRequest
  const isHead = request.method === 'HEAD'
  const isRecursive = formValue(form, 'recursive') === 'true'
  const isSorted = formValue(form, 'sorted') === 'true'
  if (formValue(form, 'quorum') === 'true') {
    const read = createCommand<GetCommand>({ name: 'etcd:get', key, isRecursive, isSorted })
    dispatch(server, keysRequest, read, system)
    return
  }
  if (formValue(form, 'consistent') === 'true' && server.raft.state !== 'leader') {
    sendApiResponse(
      system,
      exchange,
      htmlRedirectResponse(leaderUrl(server) + request.path),
      isHead,
    )
    return
  }
  if (formValue(form, 'wait') === 'true') {
    handleWatch(server, keysRequest, isRecursive, system)
    return
  }
  const draw = (low: number, high: number) => system.randomInt('listing-order', low, high)
  const nowUs = system.wallClock()
  const result = getKey(server.store, key, { isRecursive, isSorted, draw, nowUs })
  if (result.kind === 'error') {
    sendApiResponse(system, exchange, clientErrorResponse(result.error), isHead)
    return
  }
  if (isHead) {
    sendApiResponse(system, exchange, emptyResponse(200))
    return
  }
  const body = renderStoreEvent(result.event)
  sendApiResponse(system, exchange, { status: 200, headers: keyReadHeaders(server), body })
}

/**
 * Starts a watch. The headers are sent at once and carry the index at the time of the request.
 *
 * Source: etcd v0.4.9, server/v2/get_handler.go, handleWatch.
 */
function handleWatch(
  server: Server,
  keysRequest: KeysRequest,
  isRecursive: boolean,
  system: System,
): void {
  const { exchange, key, form } = keysRequest
  const waitIndex = formValue(form, 'waitIndex')
  if (waitIndex !== '' && !/^\d+$/.test(waitIndex)) {
    sendError(server, keysRequest, { code: 203, cause: 'Watch From Index' }, system)
    return
  }
  const options = {
    path: key,
    isRecursive,
    isStream: formValue(form, 'stream') === 'true',
    sinceIndex: Number(waitIndex),
  }
  const result = startV2Watch(server, exchange, { ...options, adapter: STORE_ADAPTER }, system)
  switch (result.kind) {
    case 'error':
      sendApiResponse(system, exchange, clientErrorResponse(result.error))
      return
    case 'waiting':
      startStreamingResponse(system, exchange, keyReadHeaders(server))
      return
    case 'event': {
      const body = renderStoreEvent(result.event)
      sendApiResponse(system, exchange, { status: 200, headers: keyReadHeaders(server), body })
      return
    }
  }
}

function sendError(
  server: Server,
  keysRequest: KeysRequest,
  failure: { readonly code: StoreErrorCode; readonly cause: string },
  system: System,
): void {
  const error = createStoreError(failure.code, failure.cause, storeIndex(server.store))
  sendApiResponse(
    system,
    keysRequest.exchange,
    clientErrorResponse(error),
    keysRequest.request.method === 'HEAD',
  )
}
