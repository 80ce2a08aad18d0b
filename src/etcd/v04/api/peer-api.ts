import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import type {
  AppendRequest,
  SnapshotRecoveryRequest,
  SnapshotRequest,
  VoteRequest,
} from '../../goraft/message.ts'
import { PEER_VERSION, readJoinRequest } from '../boot/join-codec.ts'
import { say } from '../log.ts'
import { feed, propose } from '../raft/raft-driver.ts'
import { catchUpHeartbeats } from '../raft/tickers.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'
import { handleAdmin } from './admin-api.ts'
import { splitPath } from './client-api.ts'
import { textOf } from './keys-api.ts'
import { noLeader } from './pending-requests.ts'
import { empty, NOT_FOUND, redirect, sendAnswer, text } from './responses.ts'
import { noteReceived } from './statistics.ts'

/**
 * Answers a request to the peer port.
 *
 * Source: etcd v0.4.9, server/peer_server.go, HTTPHandler.
 */
export function handlePeerRequest(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  // By far the most frequent one comes first.
  if (request.path === '/log/append') {
    handleAppend(server, exchange, request, system)
    return
  }
  const { path = '', query } = splitPath(request.path)
  switch (path) {
    case '/vote':
      handleVote(server, exchange, request, system)
      return
    case '/snapshot':
      handleSnapshot(server, exchange, request, system)
      return
    case '/snapshotRecovery':
      handleRecovery(server, exchange, request, system)
      return
    case '/join':
      handleJoin(server, exchange, request, query, system)
      return
    case '/version':
      sendAnswer(system, exchange, text(String(PEER_VERSION)))
      return
    case '/name':
      sendAnswer(system, exchange, text(server.config.name))
      return
    case '/etcdURL':
      sendAnswer(system, exchange, text(server.config.client.url))
      return
    default:
      handleRarer(server, exchange, request, path, system)
  }
}

function handleRarer(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  path: string,
  system: System,
): void {
  const asked = /^\/version\/(\d+)\/check$/.exec(path)
  if (asked !== null) {
    sendAnswer(system, exchange, empty(Number(asked[1]) === PEER_VERSION ? 200 : 403))
  } else if (!handleAdmin(server, exchange, request, path, system)) {
    sendAnswer(system, exchange, NOT_FOUND)
  }
}

/** The message of Raft in a request; undefined when it has none, or one of another kind. */
function messageIn<M extends object>(
  { body }: HttpRequest,
  isKind: (message: object) => message is M,
): M | undefined {
  const message = typeof body === 'string' ? undefined : body.message
  return message !== undefined && isKind(message) ? message : undefined
}

function handleAppend(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = messageIn(request, isAppend)
  if (message === undefined) {
    sendAnswer(system, requestId, empty(400))
    return
  }
  noteReceived(server, message.leaderName, system)
  catchUpHeartbeats(server, message.term, system)
  feed(server, { kind: 'append-request', requestId, message }, system)
}

function handleVote(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = messageIn(request, isVote)
  if (message === undefined) {
    sendAnswer(system, requestId, empty(400))
    return
  }
  catchUpHeartbeats(server, message.term, system)
  feed(server, { kind: 'vote-request', requestId, message }, system)
}

function handleSnapshot(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = messageIn(request, isSnapshotRequest)
  if (message === undefined) sendAnswer(system, requestId, empty(400))
  else feed(server, { kind: 'snapshot-request', requestId, message }, system)
}

function handleRecovery(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = messageIn(request, isRecovery)
  if (message === undefined) sendAnswer(system, requestId, empty(400))
  else feed(server, { kind: 'snapshot-recovery', requestId, message }, system)
}

function isSnapshotRequest(message: object): message is SnapshotRequest {
  return 'lastIndex' in message
}

function isRecovery(message: object): message is SnapshotRecoveryRequest {
  return 'state' in message
}

function isAppend(message: object): message is AppendRequest {
  return 'entries' in message
}

function isVote(message: object): message is VoteRequest {
  return 'candidateName' in message
}

/**
 * Takes a join, whatever the method: the leader puts it into its log, others lead the way to it.
 *
 * Source: etcd v0.4.9, server/peer_server_handlers.go, JoinHttpHandler.
 */
function handleJoin(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  query: string,
  system: System,
): void {
  const reading = readJoinRequest(textOf(request.body))
  if (reading.kind === 'malformed') {
    say(system, 'WARNING', `Malformed json request: ${reading.error}`)
    sendAnswer(system, exchange, empty(500))
    return
  }
  const { raft } = server
  if (raft.state === 'leader') {
    const waiting = { kind: 'join', isHead: false } as const
    propose(server, reading.command, system, { exchange, waiting })
    return
  }
  if (raft.leader === '') {
    sendAnswer(system, exchange, noLeader(server, 'join'))
    return
  }
  const leader = findMember(server, raft.leader)?.peerUrl ?? ''
  sendAnswer(system, exchange, redirect(`${leader}/join${query === '' ? '' : `?${query}`}`))
}
