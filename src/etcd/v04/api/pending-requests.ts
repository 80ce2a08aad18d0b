import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { createStoreError } from '../../v2store/error.ts'
import { isCreation } from '../../v2store/event.ts'
import { renderStoreEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import { renderClusterConfig } from '../apply/cluster-config.ts'
import type { ApplyResult } from '../apply/outcome.ts'
import { encodeCommitIndex } from '../boot/join-codec.ts'
import { getClusterConfig } from '../registry.ts'
import type { PendingRequest, Server } from '../state.ts'
import {
  type ApiResponse,
  binaryResponse,
  clientErrorResponse,
  emptyResponse,
  internalErrorResponse,
  jsonResponse,
  keyHeaders,
  peerErrorResponse,
  sendApiResponse,
} from './responses.ts'

/**
 * The error for a request whose entry a new leader truncated. Source: etcd v0.4.9, goraft, log.go.
 */
const NOT_COMMITTED_ERROR = 'command failed to be committed due to node failure'

/** Runs a deferred sync tick once the previous SYNC proposal has finished. */
export const DEFERRED_SYNC_TIMER = 'deferred-sync'

/** Request ID of the leader's SYNC proposal. Negative, so that it never equals an exchange ID. */
export const SYNC_REQUEST_ID = -3

/** Responds to the request whose entry was applied, if its client is still connected. */
export function respondApplied(
  server: Server,
  requestId: number,
  outcome: ApplyResult,
  system: System,
): void {
  finishInternalProposal(server, requestId, system)
  respond(server, requestId, system, (pending) => toResponse(server, pending, outcome))
}

/** Fails the request whose entry was truncated from the log. */
export function respondProposalLost(server: Server, requestId: number, system: System): void {
  finishInternalProposal(server, requestId, system)
  respond(server, requestId, system, () => internalErrorResponse(NOT_COMMITTED_ERROR))
}

/** Fails a request that was proposed on a member that is not the leader. */
export function respondProposalRejected(server: Server, requestId: number, system: System): void {
  finishInternalProposal(server, requestId, system)
  respond(server, requestId, system, (pending) => noLeaderResponse(server, pending.kind))
}

/** Builds error 300 (Raft internal error) in the format of the client port or the peer port. */
export function noLeaderResponse(server: Server, kind: PendingRequest['kind']): ApiResponse {
  const error = createStoreError(300, '', storeIndex(server.store))
  return kind === 'key' ? clientErrorResponse(error) : peerErrorResponse(error)
}

/** Unblocks the ticker that made this proposal. A deferred sync tick runs immediately. */
function finishInternalProposal(server: Server, requestId: number, system: System): void {
  const index = server.internalProposals.indexOf(requestId)
  if (index === -1) return
  server.internalProposals.splice(index, 1)
  if (requestId === SYNC_REQUEST_ID && server.tickers.isSyncDeferred)
    system.setTimer(DEFERRED_SYNC_TIMER, 0, 0)
}

function respond(
  server: Server,
  exchange: ExchangeId,
  system: System,
  buildResponse: (pending: PendingRequest) => ApiResponse,
): void {
  const pending = server.pendingRequests.get(exchange)
  if (pending === undefined) return
  server.pendingRequests.delete(exchange)
  sendApiResponse(system, exchange, buildResponse(pending), pending.isHead)
}

function toResponse(server: Server, pending: PendingRequest, outcome: ApplyResult): ApiResponse {
  switch (outcome.kind) {
    case 'event': {
      const { event } = outcome
      const headers = keyHeaders(server, event.node.modifiedIndex)
      return { status: isCreation(event) ? 201 : 200, headers, body: renderStoreEvent(event) }
    }
    case 'error':
      return pending.kind === 'key'
        ? clientErrorResponse(outcome.error)
        : peerErrorResponse(outcome.error)
    case 'index':
      return binaryResponse(encodeCommitIndex(outcome.index))
    case 'done':
      if (pending.kind !== 'config') return emptyResponse(200)
      return jsonResponse(`${renderClusterConfig(getClusterConfig(server))}\n`)
  }
}
