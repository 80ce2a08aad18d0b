import { seconds } from '../../../base/time.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import type { ExchangeId, HttpRequest } from '../../../sim/network/http.ts'
import { tell } from '../../shared/emit.ts'
import { storeError } from '../../v2store/error.ts'
import { clientError, NOT_FOUND, redirect, redirectRead, sendAnswer } from '../api/responses.ts'
import { say } from '../log.ts'
import { persistStandby } from '../raft/persistence.ts'
import { nextTick } from '../raft/transporter.ts'
import type { Server } from '../state.ts'
import { readMachines } from './join-decision.ts'
import { advanceQuery, beginQuery, isQueryInput, type QueryResult } from './peer-query.ts'
import { decideLook, decidePlace, readSettings } from './standby-decision.ts'
import type { StandbyVisit } from './standby-state.ts'

/** The ticker of a standby's looks at its cluster. */
export const STANDBY_TIMER = 'standby'

/** Seconds; no cluster agrees on less, only a broken answer says so. */
const LEAST_INTERVAL = 1

type Look = Extract<StandbyVisit, { kind: 'look' }>
type Place = Extract<StandbyVisit, { kind: 'place' }>

/** What came of an input that belongs to a standby. */
export type StandbyOutcome =
  /** The look before standing by is over, whatever it found. */
  | { readonly kind: 'looked' }
  /** It is a member now; the index of its join, 0 when it was one already. */
  | { readonly kind: 'promoted'; readonly joinIndex: number }

/**
 * Looks at the cluster before standing by: through the members known from former times, then the
 * given ones. Gives the outcome at once when there is no member to ask.
 *
 * @param peerUrls With scheme, in order.
 *
 * Source: etcd v0.4.9, server/standby_server.go, SyncCluster.
 */
export function lookFirst(
  server: Server,
  peerUrls: readonly string[],
  system: System,
): StandbyOutcome | undefined {
  return beginLook(server, peerUrls, system) ? undefined : endFirstLook(server, false, system)
}

/**
 * Begins to stand by: remembers it on the disk and waits one interval before the first look.
 *
 * Source: etcd v0.4.9, server/standby_server.go, Start and monitorCluster.
 */
export function standBy(server: Server, system: System): void {
  const { standby } = server
  server.phase = { kind: 'standing-by' }
  standby.info = { ...standby.info, isRunning: true }
  persistStandby(server, system)
  standby.intervalUs = seconds(Math.max(LEAST_INTERVAL, standby.info.syncInterval))
  standby.nextLookUs = system.monotonic() + standby.intervalUs
  system.setTimer(STANDBY_TIMER, 0, standby.intervalUs)
  tell(system, { kind: 'standby.started', name: server.config.name, leader: leaderUrlOf(server) })
}

/** Client URL of the leader as last seen; empty when the last look found none. */
function leaderUrlOf(server: Server): string {
  return server.standby.info.cluster.find(({ isLeader }) => isLeader)?.clientUrl ?? ''
}

/** A tick: looks at the cluster, or keeps the tick while a visit is under way. */
export function onStandbyTick(server: Server, system: System): void {
  const { standby } = server
  if (server.phase.kind !== 'standing-by') return
  const now = system.monotonic()
  standby.nextLookUs = nextTick(standby.nextLookUs, standby.intervalUs, now)
  system.setTimer(STANDBY_TIMER, 0, standby.nextLookUs - now)
  if (standby.visit !== null) standby.isLookKept = true
  else lookAgain(server, system)
}

/** Whether an input is about what this standby is asking. */
export function isStandbyInput(server: Server, input: ProgramInput): boolean {
  const { visit } = server.standby
  return visit !== null && isQueryInput(visit.query, input)
}

/** Handles one input that belongs to the standby. */
export function advanceStandby(
  server: Server,
  input: ProgramInput,
  system: System,
): StandbyOutcome | undefined {
  const { visit } = server.standby
  if (visit === null) return undefined
  const result = advanceQuery(server.config, visit.query, input, system)
  if (result === undefined) return undefined
  return visit.kind === 'look'
    ? goOnLooking(server, visit, result, system)
    : goOnAsking(server, visit, result, system)
}

function lookAgain(server: Server, system: System): void {
  if (!beginLook(server, [], system)) endLook(server, false, system)
}

/** False when no member is known. */
function beginLook(server: Server, peerUrls: readonly string[], system: System): boolean {
  const urls = [...clusterUrls(server), ...peerUrls]
  const [first] = urls
  if (first === undefined) return false
  const query = beginQuery(server.config, 'machines', first, system)
  server.standby.visit = { kind: 'look', urls, position: 0, query, machines: [] }
  return true
}

function goOnLooking(
  server: Server,
  look: Look,
  result: QueryResult,
  system: System,
): StandbyOutcome | undefined {
  const { standby, config } = server
  const url = look.urls[look.position] ?? ''
  if (result.kind === 'answered' && look.query.kind === 'machines') {
    const machines = readMachines(result.answer)
    if (machines !== undefined) {
      look.machines = machines
      look.query = beginQuery(config, 'config', url, system)
      return undefined
    }
  } else if (result.kind === 'answered') {
    const settings = readSettings(result.answer)
    if (settings !== undefined) {
      const { syncInterval } = settings
      standby.info = { ...standby.info, cluster: look.machines, syncInterval }
      persistStandby(server, system)
      return endLook(server, true, system)
    }
  }
  look.position += 1
  const next = look.urls[look.position]
  if (next === undefined) return endLook(server, false, system)
  look.query = beginQuery(config, 'machines', next, system)
  return undefined
}

function endLook(server: Server, isFound: boolean, system: System): StandbyOutcome | undefined {
  const { standby, config } = server
  standby.visit = null
  if (server.phase.kind !== 'standing-by') return endFirstLook(server, isFound, system)
  if (!isFound) {
    say(system, 'WARNING', `fail syncing cluster(${listed(server)}): unreachable cluster`)
    return rest(server, system)
  }
  const decision = decideLook(standby.info.cluster, config.peer.url)
  switch (decision.kind) {
    case 'no-leader':
      say(system, 'WARNING', `fail getting leader from cluster(${listed(server)})`)
      return rest(server, system)
    case 'is-member':
      return endInPlace(server, 0, system)
    case 'ask-leader': {
      const query = beginQuery(config, 'version', decision.peerUrl, system)
      standby.visit = { kind: 'place', leaderUrl: decision.peerUrl, query }
      return undefined
    }
  }
}

function endFirstLook(server: Server, isFound: boolean, system: System): StandbyOutcome {
  const text = isFound
    ? `set cluster(${listed(server)}) for standby server`
    : `fail syncing cluster(${listed(server)}): unreachable cluster`
  say(system, 'INFO', text)
  return { kind: 'looked' }
}

function goOnAsking(
  server: Server,
  place: Place,
  result: QueryResult,
  system: System,
): StandbyOutcome | undefined {
  const { kind } = place.query
  if (result.kind !== 'answered' || kind === 'machines') return rest(server, system)
  const decision = decidePlace(kind, result.answer, server.standby.info.cluster.length)
  switch (decision.kind) {
    case 'wait':
      return rest(server, system)
    case 'joined':
      return endInPlace(server, decision.index, system)
    case 'go-on': {
      const next = kind === 'version' ? 'config' : 'join'
      place.query = beginQuery(server.config, next, place.leaderUrl, system)
      return undefined
    }
  }
}

/** The visit led to nothing; a tick that came meanwhile is acted upon now. */
function rest(server: Server, system: System): undefined {
  const { standby } = server
  standby.visit = null
  if (!standby.isLookKept) return
  standby.isLookKept = false
  lookAgain(server, system)
}

/** This machine stands in the registry: standing by ends, on the disk as well. */
function endInPlace(server: Server, joinIndex: number, system: System): StandbyOutcome {
  const { standby, config } = server
  standby.visit = null
  standby.isLookKept = false
  system.clearTimer(STANDBY_TIMER, 0)
  const leader = standby.info.cluster.find(({ isLeader }) => isLeader)?.peerUrl ?? ''
  say(system, 'INFO', `join through leader ${leader}`)
  standby.info = { ...standby.info, isRunning: false }
  persistStandby(server, system)
  tell(system, { kind: 'standby.promoted', name: config.name, via: leader })
  return { kind: 'promoted', joinIndex }
}

function clusterUrls(server: Server): readonly string[] {
  return server.standby.info.cluster.map(({ peerUrl }) => peerUrl)
}

/** Peer URLs as Go prints a list of texts. */
function listed(server: Server): string {
  return `[${clusterUrls(server).join(' ')}]`
}

/**
 * Answers a request to a standby: at the client port all lead to the leader of the last look, at the
 * peer port there is nothing.
 *
 * Source: etcd v0.4.9, server/standby_server.go, redirectRequests; etcd/etcd.go, ModeHandler.
 */
export function handleStandbyRequest(
  server: Server,
  asked: { readonly exchange: ExchangeId; readonly request: HttpRequest; readonly port: number },
  system: System,
): void {
  const { exchange, request, port } = asked
  const isHead = request.method === 'HEAD'
  if (port === server.config.peer.port) {
    sendAnswer(system, exchange, NOT_FOUND, isHead)
    return
  }
  const leader = leaderUrlOf(server)
  if (leader === '') {
    sendAnswer(system, exchange, clientError(storeError(402, '', 0)), isHead)
    return
  }
  const location = leader + request.path
  const isRead = request.method === 'GET' || isHead
  sendAnswer(system, exchange, isRead ? redirectRead(location) : redirect(location), isHead)
}
