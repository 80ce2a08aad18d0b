import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId } from '../../../sim/network/http.ts'
import { storeError } from '../../v2store/error.ts'
import { isCreation } from '../../v2store/event.ts'
import { renderEvent } from '../../v2store/render.ts'
import { storeIndex } from '../../v2store/store.ts'
import { renderClusterConfig } from '../apply/cluster-config.ts'
import type { Outcome } from '../apply/outcome.ts'
import { encodeIndex } from '../boot/join-codec.ts'
import { clusterConfigOf } from '../registry.ts'
import type { Server, Waiting } from '../state.ts'
import {
  type Answer,
  bytes,
  clientError,
  empty,
  internalError,
  json,
  keyHeaders,
  peerError,
  sendAnswer,
} from './responses.ts'

/** Said when a new leader cuts an entry that a request waits for. Source: etcd v0.4.9, goraft, log.go. */
const LOST = 'command failed to be committed due to node failure'

/** Wakes the sync ticker when a kept tick may be acted upon. */
export const KEPT_SYNC_TIMER = 'kept-sync'

/** Request ID of the leader's clock entry: no exchange has a negative number. */
export const SYNC_REQUEST_ID = -3

/** Answers the request that waits for an applied entry, if its client is still there. */
export function answerOutcome(
  server: Server,
  requestId: number,
  outcome: Outcome,
  system: System,
): void {
  endDuty(server, requestId, system)
  answerWaiting(server, requestId, system, (waiting) => answerFor(server, waiting, outcome))
}

/** Answers the request that waits for an entry which was cut from the log. */
export function answerProposalLost(server: Server, requestId: number, system: System): void {
  endDuty(server, requestId, system)
  answerWaiting(server, requestId, system, () => internalError(LOST))
}

/** Answers a proposal to a member that does not lead. */
export function answerProposalRefused(server: Server, requestId: number, system: System): void {
  endDuty(server, requestId, system)
  answerWaiting(server, requestId, system, (waiting) => noLeader(server, waiting.kind))
}

/** Error 300, as each of the two ports says it. */
export function noLeader(server: Server, kind: Waiting['kind']): Answer {
  const error = storeError(300, '', storeIndex(server.store))
  return kind === 'key' ? clientError(error) : peerError(error)
}

/** The ticker that waited for an entry of its own goes on, at once if it ticked meanwhile. */
function endDuty(server: Server, requestId: number, system: System): void {
  const place = server.duties.indexOf(requestId)
  if (place === -1) return
  server.duties.splice(place, 1)
  if (requestId === SYNC_REQUEST_ID && server.tickers.isSyncKept)
    system.setTimer(KEPT_SYNC_TIMER, 0, 0)
}

function answerWaiting(
  server: Server,
  exchange: ExchangeId,
  system: System,
  answer: (waiting: Waiting) => Answer,
): void {
  const waiting = server.waiting.get(exchange)
  if (waiting === undefined) return
  server.waiting.delete(exchange)
  sendAnswer(system, exchange, answer(waiting), waiting.isHead)
}

function answerFor(server: Server, waiting: Waiting, outcome: Outcome): Answer {
  switch (outcome.kind) {
    case 'event': {
      const { event } = outcome
      const headers = keyHeaders(server, event.node.modifiedIndex)
      return { status: isCreation(event) ? 201 : 200, headers, body: renderEvent(event) }
    }
    case 'error':
      return waiting.kind === 'key' ? clientError(outcome.error) : peerError(outcome.error)
    case 'index':
      return bytes(encodeIndex(outcome.index))
    case 'done':
      if (waiting.kind !== 'config') return empty(200)
      return json(`${renderClusterConfig(clusterConfigOf(server))}\n`)
  }
}
