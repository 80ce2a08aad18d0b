import { NEVER } from '../../../../base/time.ts'
import type { ProgramInput } from '../../../../sim/host/program.ts'
import type { System } from '../../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../../sim/network/http.ts'
import { written } from '../../../api/typed-message.ts'
import { idOf } from '../../apply/membership.ts'
import { decimalId } from '../../ids.ts'
import { requestLimitUs } from '../../raft/propose.ts'
import { askMember } from '../../transport/request.ts'
import { json, sendAnswer, textError } from '../responses.ts'
import type { ApiMember } from '../state.ts'
import { renewHere, timeToLive } from './lease-expiry.ts'
import { answerPromotion, promoteHere } from './promotion.ts'
import { endStream, fail, reply } from './reply.ts'
import type { Errand } from './state.ts'
import { updateStream } from './stream.ts'

/** The timer of the next try of those who wait for a leader. */
export const ERRAND_TIMER = 'errands'

/** Where members ask the leader about leases. Source: etcd v3.4.23, lease/leasehttp/http.go. */
export const RENEW_PATH = '/leases'
/** The same for what a lease has left. */
export const TIME_TO_LIVE_PATH = '/leases/internal'

/**
 * Does what only the leader can: here if this member leads, else by asking it, for as long as a request may take.
 *
 * Source: etcd v3.4.23, etcdserver/v3_server.go, LeaseRenew and LeaseTimeToLive; server.go, PromoteMember.
 */
export function runErrand(
  server: ApiMember,
  asked: Pick<Errand, 'call' | 'kind' | 'id' | 'hasKeys'>,
  system: System,
): void {
  const dueUs = system.monotonic() + requestLimitUs(server)
  const { revision } = server.backend.keys
  const nothing = { urls: [], position: 0, status: 0, body: '' }
  pursue(server, { ...asked, revision, dueUs, ...nothing }, system)
}

function pursue(server: ApiMember, errand: Errand, system: System): void {
  const { membership, raft, calls, config } = server
  if (doHere(server, errand, system)) return
  const leader = membership.members.get(idOf(membership, raft.leader))
  if (leader !== undefined && leader.id !== server.id) {
    askLeader(server, { ...errand, urls: leader.peerUrls, position: 0 }, system)
    return
  }
  calls.waiting = [...calls.waiting, errand]
  const leftUs = errand.dueUs - system.monotonic()
  const roundUs = config.electionTicks * config.tickUs
  if (calls.waiting.length === 1) {
    system.setTimer(ERRAND_TIMER, 0, Math.max(0, Math.min(leftUs, roundUs)))
  }
}

/** Gives whether this member could do it. */
function doHere(server: ApiMember, errand: Errand, system: System): boolean {
  const { call, kind, id, hasKeys, revision } = errand
  if (kind === 'promote') return promoteHere(server, call, id, system)
  if (!server.backend.leases.isCounting) return false
  if (kind === 'renew') {
    const ttl = renewHere(server, id, system)
    // When its time is over the answer waits for its end.
    if (ttl !== undefined) answerRenewal(server, call.exchange, { id, ttl, revision }, system)
  } else answerTimeToLive(server, errand, timeToLive(server, id, hasKeys, system), system)
  return true
}

function answerTimeToLive(
  server: ApiMember,
  { call, id }: Errand,
  found: ReturnType<typeof timeToLive>,
  system: System,
): void {
  const header = { revision: server.backend.keys.revision }
  reply(server, call, written('LeaseTimeToLiveResponse', { header, id, ...found }), system)
}

/** Who waited for a leader tries again. */
export function onErrandTimer(server: ApiMember, system: System): void {
  const { calls } = server
  const { waiting } = calls
  calls.waiting = []
  for (const errand of waiting) {
    if (errand.dueUs > system.monotonic()) pursue(server, errand, system)
    else fail(server, errand.call, 'no-leader', system)
  }
}

const PATHS = { renew: RENEW_PATH, 'time-to-live': TIME_TO_LIVE_PATH } as const

function askLeader(server: ApiMember, errand: Errand, system: System): void {
  const { kind, id, hasKeys, urls, position, dueUs } = errand
  const path = kind === 'promote' ? `/members/promote/${decimalId(id)}` : PATHS[kind]
  const body = { kind: 'peer-call', message: { id, hasKeys } } as const
  const total = Math.max(1, dueUs - system.monotonic())
  const request = { method: 'POST', path, body } as const
  const limits = { dial: NEVER, header: NEVER, total }
  server.calls.errands.set(askMember(urls[position] ?? '', request, limits, system), errand)
}

/** Whether an input is about something that the leader was asked. */
export function isErrandInput({ calls }: ApiMember, input: ProgramInput): boolean {
  return 'exchange' in input && input.kind !== 'request' && calls.errands.has(input.exchange)
}

/** Takes the leader's answer; who gets none asks at the next URL, and then again. */
export function takeErrandInput(server: ApiMember, input: ProgramInput, system: System): void {
  if (input.kind !== 'answered' && input.kind !== 'failed') return
  const errand = server.calls.errands.get(input.exchange)
  if (errand === undefined) return
  server.calls.errands.delete(input.exchange)
  if (input.kind === 'answered' && isAnswer(server, errand, input, system)) return
  const position = errand.position + 1
  if (position < errand.urls.length) askLeader(server, { ...errand, position }, system)
  else waitForOther(server, errand, system)
}

/** The leader that was known is none, or cannot be reached. */
function waitForOther(server: ApiMember, errand: Errand, system: System): void {
  const { calls, config } = server
  calls.waiting = [...calls.waiting, errand]
  if (calls.waiting.length > 1) return
  const leftUs = errand.dueUs - system.monotonic()
  system.setTimer(ERRAND_TIMER, 0, Math.max(0, Math.min(leftUs, config.tickUs)))
}

function isAnswer(
  server: ApiMember,
  errand: Errand,
  { status, body }: Extract<ProgramInput, { kind: 'answered' }>,
  system: System,
): boolean {
  const { call, kind, id, revision } = errand
  const text = typeof body === 'string' ? body : ''
  if (kind === 'promote') return answerPromotion(server, errand, { status, text }, system)
  if (status !== 200) return false
  const found = JSON.parse(text)
  if (kind === 'time-to-live') answerTimeToLive(server, errand, found, system)
  else answerRenewal(server, call.exchange, { id, ttl: found.ttl, revision }, system)
  return true
}

/** Renews the lease that a stream asks for next: each is answered before the one behind it. */
export function renewNext(server: ApiMember, exchange: number, system: System): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  const [id] = stream.renewals
  if (id !== undefined) {
    runErrand(server, { call: stream.call, kind: 'renew', id, hasKeys: false }, system)
  } else if (stream.isHalfClosed) endStream(server, stream.call, system)
}

/** Answers a renewal, and goes on with the next one. `ttl`: 0 for an unknown lease. */
export function answerRenewal(
  server: ApiMember,
  exchange: number,
  { id, ttl, revision }: { readonly id: string; readonly ttl: number; readonly revision: number },
  system: System,
): void {
  const stream = server.calls.streams.get(exchange)
  if (stream === undefined) return
  const message = { header: { revision }, id, ttl }
  reply(server, stream.call, written('LeaseKeepAliveResponse', message), system)
  updateStream(server, exchange, { renewals: stream.renewals.slice(1) })
  renewNext(server, exchange, system)
}

/**
 * Answers another member that takes this one for the leader.
 *
 * Source: etcd v3.4.23, lease/leasehttp/http.go, ServeHTTP.
 */
export function answerMember(
  server: ApiMember,
  exchange: ExchangeId,
  { path, body }: Pick<HttpRequest, 'path' | 'body'>,
  system: System,
): void {
  const recipient = { exchange, port: 'peer', isHead: false } as const
  const asked = typeof body === 'string' ? {} : body.message
  const { id = '0', hasKeys = false } = asked as { id?: string; hasKeys?: boolean }
  if (!server.backend.leases.isCounting) {
    sendAnswer(system, recipient, textError(400, 'not a primary lessor'))
  } else if (path === TIME_TO_LIVE_PATH) {
    sendAnswer(system, recipient, json(JSON.stringify(timeToLive(server, id, hasKeys, system))))
  } else {
    // Departure: upstream waits for the end of a lease whose time is over; it is as good as gone.
    const ttl = renewHere(server, id, system) ?? 0
    sendAnswer(system, recipient, json(JSON.stringify({ ttl })))
  }
}
