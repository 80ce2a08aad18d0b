import type { System } from '../../../sim/host/system.ts'
import {
  type Body,
  type ExchangeId,
  type HttpRequest,
  headerOf,
} from '../../../sim/network/http.ts'
import { type FormValues, formValue, parseForm } from '../../shared/form.ts'
import { beginWatch } from '../../shared/v2-watch.ts'
import { type StoreErrorCode, storeError } from '../../v2store/error.ts'
import { getKey } from '../../v2store/read.ts'
import { renderEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import { command, type EtcdCommand, type GetCommand } from '../apply/command.ts'
import { KEYS } from '../apply/store-events.ts'
import { propose } from '../raft/raft-driver.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'
import { readDeletion, readPost, readPut, type WriteReading } from './keys-write.ts'
import { noLeader } from './pending-requests.ts'
import {
  clientError,
  empty,
  open,
  readHeaders,
  redirect,
  redirectRead,
  sendAnswer,
} from './responses.ts'

/** A request to the key space, taken apart. */
export interface KeysRequest {
  readonly exchange: ExchangeId
  readonly request: HttpRequest
  /** Bytes, with a slash in front. */
  readonly key: string
  /** Query and, for PUT and POST, the form in the body, which comes first. */
  readonly form: FormValues
}

/**
 * Answers a request below `/v2/keys/`. Undefined methods are the caller's to refuse.
 *
 * Source: etcd v0.4.9, server/v2, one handler per method.
 */
export function handleKeys(server: Server, asked: KeysRequest, system: System): void {
  switch (asked.request.method) {
    case 'GET':
    case 'HEAD':
      handleRead(server, asked, system)
      return
    case 'PUT':
      handleWrite(server, asked, readPut(asked.key, asked.form, system.wallClock()), system)
      return
    case 'POST':
      handleWrite(server, asked, readPost(asked.key, asked.form, system.wallClock()), system)
      return
    default:
      handleWrite(server, asked, readDeletion(asked.key, asked.form), system)
  }
}

/** The values of a request: of the body first, if it is a form and the method reads one. */
export function formOf(request: HttpRequest, query: string): FormValues {
  const form = new Map<string, string[]>()
  const isForm = /^application\/x-www-form-urlencoded\b/.test(
    headerOf(request.headers, 'Content-Type') ?? '',
  )
  const readsBody = request.method === 'PUT' || request.method === 'POST'
  if (readsBody && isForm) parseForm(textOf(request.body), form)
  return parseForm(query, form)
}

/** The bytes of a body; none of a Raft message. */
export function textOf(body: Body): string {
  return typeof body === 'string' ? body : ''
}

/** A parameter that cannot be read is refused here, by followers too and without an entry. */
function handleWrite(
  server: Server,
  asked: KeysRequest,
  reading: WriteReading,
  system: System,
): void {
  if (reading.kind === 'command') dispatch(server, asked, reading.command, system)
  else refuse(server, asked, reading, system)
}

/**
 * Puts a command into the log, or sends the client to the leader.
 *
 * Source: etcd v0.4.9, server/peer_server.go and server.go, dispatch.
 */
function dispatch(server: Server, asked: KeysRequest, written: EtcdCommand, system: System): void {
  const { exchange, request } = asked
  const isHead = request.method === 'HEAD'
  const { raft } = server
  if (raft.state === 'leader') {
    propose(server, written, system, { exchange, waiting: { kind: 'key', isHead } })
    return
  }
  if (raft.leader === '') {
    sendAnswer(system, exchange, noLeader(server, 'key'), isHead)
    return
  }
  const location = leaderUrl(server) + request.path
  const isRead = request.method === 'GET' || isHead
  sendAnswer(system, exchange, isRead ? redirectRead(location) : redirect(location), isHead)
}

/** Client URL of the leader; empty when none is known, which makes a redirect relative. */
function leaderUrl(server: Server): string {
  return findMember(server, server.raft.leader)?.clientUrl ?? ''
}

/** Source: etcd v0.4.9, server/v2/get_handler.go. */
function handleRead(server: Server, asked: KeysRequest, system: System): void {
  const { exchange, request, key, form } = asked
  const isHead = request.method === 'HEAD'
  const isRecursive = formValue(form, 'recursive') === 'true'
  const isSorted = formValue(form, 'sorted') === 'true'
  if (formValue(form, 'quorum') === 'true') {
    const read = command<GetCommand>({ name: 'etcd:get', key, isRecursive, isSorted })
    dispatch(server, asked, read, system)
    return
  }
  if (formValue(form, 'consistent') === 'true' && server.raft.state !== 'leader') {
    sendAnswer(system, exchange, redirectRead(leaderUrl(server) + request.path), isHead)
    return
  }
  if (formValue(form, 'wait') === 'true') {
    handleWatch(server, asked, isRecursive, system)
    return
  }
  const draw = (low: number, high: number) => system.draw('listing-order', low, high)
  const nowUs = system.wallClock()
  const result = getKey(server.store, key, { isRecursive, isSorted, draw, nowUs })
  if (result.kind === 'error') {
    sendAnswer(system, exchange, clientError(result.error), isHead)
    return
  }
  if (isHead) {
    sendAnswer(system, exchange, empty(200))
    return
  }
  const body = renderEvent(result.event)
  sendAnswer(system, exchange, { status: 200, headers: readHeaders(server), body })
}

/**
 * Waits for a change. The head goes at once and shows the index at the time of the request.
 *
 * Source: etcd v0.4.9, server/v2/get_handler.go, handleWatch.
 */
function handleWatch(
  server: Server,
  asked: KeysRequest,
  isRecursive: boolean,
  system: System,
): void {
  const { exchange, key, form } = asked
  const waitIndex = formValue(form, 'waitIndex')
  if (waitIndex !== '' && !/^\d+$/.test(waitIndex)) {
    refuse(server, asked, { code: 203, cause: 'Watch From Index' }, system)
    return
  }
  const wanted = {
    path: key,
    isRecursive,
    isStream: formValue(form, 'stream') === 'true',
    sinceIndex: Number(waitIndex),
  }
  const result = beginWatch(server, exchange, { ...wanted, face: KEYS }, system)
  switch (result.kind) {
    case 'error':
      sendAnswer(system, exchange, clientError(result.error))
      return
    case 'waiting':
      open(system, exchange, readHeaders(server))
      return
    case 'event': {
      const body = renderEvent(result.event)
      sendAnswer(system, exchange, { status: 200, headers: readHeaders(server), body })
      return
    }
  }
}

function refuse(
  server: Server,
  asked: KeysRequest,
  wrong: { readonly code: StoreErrorCode; readonly cause: string },
  system: System,
): void {
  const error = storeError(wrong.code, wrong.cause, storeIndex(server.store))
  sendAnswer(system, asked.exchange, clientError(error), asked.request.method === 'HEAD')
}
