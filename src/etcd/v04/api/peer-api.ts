import type { System } from '../../../sim/host/system.ts'
import { type ExchangeId, type HttpRequest, peerMessageOf } from '../../../sim/network/http.ts'
import type {
  AppendRequest,
  SnapshotRecoveryRequest,
  SnapshotRequest,
  VoteRequest,
} from '../../goraft/message.ts'
import { PEER_VERSION, parseJoinRequest } from '../boot/join-codec.ts'
import { logLine } from '../log.ts'
import { propose, stepRaft } from '../raft/raft-driver.ts'
import { catchUpHeartbeats } from '../raft/tickers.ts'
import { findMember } from '../registry.ts'
import type { Server } from '../state.ts'
import { handleAdminRequest } from './admin-api.ts'
import { splitRequestTarget } from './client-api.ts'
import { bodyText } from './keys-api.ts'
import { noLeaderResponse } from './pending-requests.ts'
import {
  emptyResponse,
  NOT_FOUND,
  redirectResponse,
  sendApiResponse,
  textResponse,
} from './responses.ts'
import { recordAppendReceived } from './statistics.ts'

/**
 * Handles a request on the peer port.
 *
 * Source: etcd v0.4.9, server/peer_server.go, HTTPHandler.
 */
export function handlePeerRequest(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  // Fast path: AppendEntries is by far the most frequent request.
  if (request.path === '/log/append') {
    handleAppend(server, exchange, request, system)
    return
  }
  const { path = '', query } = splitRequestTarget(request.path)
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
      sendApiResponse(system, exchange, textResponse(String(PEER_VERSION)))
      return
    case '/name':
      sendApiResponse(system, exchange, textResponse(server.config.name))
      return
    case '/etcdURL':
      sendApiResponse(system, exchange, textResponse(server.config.client.url))
      return
    default:
      handleOtherPath(server, exchange, request, path, system)
  }
}

function handleOtherPath(
  server: Server,
  exchange: ExchangeId,
  request: HttpRequest,
  path: string,
  system: System,
): void {
  const versionCheck = /^\/version\/(\d+)\/check$/.exec(path)
  if (versionCheck !== null) {
    sendApiResponse(
      system,
      exchange,
      emptyResponse(Number(versionCheck[1]) === PEER_VERSION ? 200 : 403),
    )
  } else if (!handleAdminRequest(server, exchange, request, path, system)) {
    sendApiResponse(system, exchange, NOT_FOUND)
  }
}

/** Returns the Raft message in a request, or undefined if it has none of the expected kind. */
function raftMessageOf<M extends object>(
  { body }: HttpRequest,
  isKind: (message: object) => message is M,
): M | undefined {
  const message = peerMessageOf(body)
  return message !== undefined && isKind(message) ? message : undefined
}

function handleAppend(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = raftMessageOf(request, isAppend)
  if (message === undefined) {
    sendApiResponse(system, requestId, emptyResponse(400))
    return
  }
  recordAppendReceived(server, message.leaderName, system)
  catchUpHeartbeats(server, message.term, system)
  stepRaft(server, { kind: 'append-request', requestId, message }, system)
}

function handleVote(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = raftMessageOf(request, isVote)
  if (message === undefined) {
    sendApiResponse(system, requestId, emptyResponse(400))
    return
  }
  catchUpHeartbeats(server, message.term, system)
  stepRaft(server, { kind: 'vote-request', requestId, message }, system)
}

function handleSnapshot(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = raftMessageOf(request, isSnapshotRequest)
  if (message === undefined) sendApiResponse(system, requestId, emptyResponse(400))
  else stepRaft(server, { kind: 'snapshot-request', requestId, message }, system)
}

function handleRecovery(
  server: Server,
  requestId: ExchangeId,
  request: HttpRequest,
  system: System,
): void {
  const message = raftMessageOf(request, isRecovery)
  if (message === undefined) sendApiResponse(system, requestId, emptyResponse(400))
  else stepRaft(server, { kind: 'snapshot-recovery', requestId, message }, system)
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
 * Handles `/join` with any method. The leader proposes the join; other members redirect to it.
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
  const parsed = parseJoinRequest(bodyText(request.body))
  if (parsed.kind === 'malformed') {
    logLine(system, 'WARNING', `Malformed json request: ${parsed.error}`)
    sendApiResponse(system, exchange, emptyResponse(500))
    return
  }
  const { raft } = server
  if (raft.state === 'leader') {
    const waiting = { kind: 'join', isHead: false } as const
    propose(server, parsed.command, system, { exchange, waiting })
    return
  }
  if (raft.leader === '') {
    sendApiResponse(system, exchange, noLeaderResponse(server, 'join'))
    return
  }
  const leader = findMember(server, raft.leader)?.peerUrl ?? ''
  sendApiResponse(
    system,
    exchange,
    redirectResponse(`${leader}/join${query === '' ? '' : `?${query}`}`),
  )
}
