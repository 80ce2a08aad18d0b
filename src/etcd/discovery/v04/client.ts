// The discovery client of etcd 0.4. Upstream: etcd v0.4.9, discovery/discovery.go.
//
// A machine registers its peer address with a TTL and tries to create `_state`. The machine that
// succeeds bootstraps the cluster, and every other machine lists the peers to join. `http.ts` sends
// the requests, and `decision.ts` interprets the responses. The keys are:
//
//   TOKEN/_state    started
//   TOKEN/NAME      PEER_URL

import { assertDefined } from '../../../base/assert.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import { unreachable } from '../../../base/unreachable.ts'
import type { ProgramInput, TimerName } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { encodeForm } from '../../../sim/network/request-url.ts'
import type { DiscoveryFailureReason } from '../../shared/discovery-event.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { DiscoveryUrl } from '../discovery-url.ts'
import {
  createStateUrl,
  listPeersUrl,
  parseDiscoveryUrl,
  registrationUrl,
} from '../discovery-url.ts'
import type { DiscoveryResponse } from './decision.ts'
import {
  decideCreateState,
  decidePeerList,
  decideRegistration,
  SERVICE_UNREACHABLE_ERROR,
  withoutScheme,
} from './decision.ts'
import type { GoEtcdCall, GoEtcdResult } from './http.ts'
import {
  advanceGoEtcdCall,
  cloneGoEtcdCall,
  DISCOVERY_RETRY_TIMER,
  isGoEtcdInput,
  startGoEtcdCall,
} from './http.ts'

/** Seven days. */
const REGISTRATION_TTL_SECONDS = 604_800

/** Interval at which a running etcd 0.4 refreshes its registration: an eighth of the TTL. */
export const DISCOVERY_HEARTBEAT_INTERVAL_US: Micros = seconds(REGISTRATION_TTL_SECONDS / 8)

const HEARTBEAT_TIMER = 'discovery-heartbeat'

/** The client's timers. A program that embeds the client must declare them. */
export const DISCOVERY_TIMERS: readonly TimerName[] = [DISCOVERY_RETRY_TIMER, HEARTBEAT_TIMER]

export interface DiscoveryOptions {
  /**
   * The discovery URL: `https://discovery.etcd.io/<token>` or `http://host:4001/v2/keys/<path>`.
   */
  readonly url: string
  /** `ETCD_NAME`: the key under which this machine registers. */
  readonly name: string
  /** The advertised peer URL, e.g. `http://10.10.10.1:7001`. */
  readonly peerUrl: string
}

/** Writes a log line. The program adds the timestamp and prefix. */
export type DiscoveryLogger = (priority: 'INFO' | 'WARNING' | 'CRITICAL', text: string) => void

export type DiscoveryOutcome =
  /** This machine created `_state`. */
  | { readonly kind: 'initial-leader' }
  /** The `host:port` of each other machine, in response order. Never empty. */
  | { readonly kind: 'peers'; readonly peers: readonly string[] }
  /**
   * `error` is the text that etcd logs after "failed to connect discovery service[URL]: ". The
   * caller emits `discovery.failed` only if it gives up, which a restarting member does not.
   */
  | { readonly kind: 'failed'; readonly error: string; readonly reason: DiscoveryFailureReason }

/**
 * State of the 0.4 discovery client. It lasts as long as the process, because it keeps refreshing
 * the registration.
 *
 * Call `startDiscovery` once, then pass every input that matches `isDiscoveryInput` to
 * `advanceDiscovery` until it returns an outcome. Later inputs drive the heartbeat.
 */
export interface DiscoveryClient {
  readonly options: DiscoveryOptions
  /** Null if the discovery URL is invalid. */
  readonly parsedUrl: DiscoveryUrl | null
  step: DiscoveryStep
  /** Set once the first registration succeeds. The heartbeat runs from then on. */
  isRegistered: boolean
  hasCreatedState: boolean
  /** The in-flight request that refreshes the TTL, if any. */
  heartbeat: GoEtcdCall | null
}

export type DiscoveryStep =
  /** No request can be sent. A zero-delay timer delivers the failure. */
  | { readonly kind: 'invalid-url'; readonly error: string }
  | { readonly kind: 'registering'; readonly call: GoEtcdCall }
  | { readonly kind: 'creating-state'; readonly call: GoEtcdCall }
  | { readonly kind: 'listing'; readonly call: GoEtcdCall }
  | { readonly kind: 'done' }

/** Timer keys. A heartbeat can be in flight at the same time as a start-up request. */
const STARTUP_KEY = 0
const HEARTBEAT_KEY = 1

/**
 * Starts discovery by sending the registration request.
 *
 * The order is always: register, create `_state`, list peers. A machine is therefore in the
 * discovery registry even if its boot later fails.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, Do.
 */
export function startDiscovery(
  options: DiscoveryOptions,
  system: System,
  log: DiscoveryLogger,
): DiscoveryClient {
  const result = parseDiscoveryUrl(options.url)
  if (result.kind === 'invalid') {
    system.setTimer(DISCOVERY_RETRY_TIMER, STARTUP_KEY, 0)
    const step: DiscoveryStep = { kind: 'invalid-url', error: result.error }
    return {
      options,
      parsedUrl: null,
      step,
      isRegistered: false,
      hasCreatedState: false,
      heartbeat: null,
    }
  }
  const parsedUrl = result.url
  log('INFO', `Discovery via ${parsedUrl.base} using prefix ${parsedUrl.prefix}.`)
  const call = startRegistration(options, parsedUrl, STARTUP_KEY, system)
  const step: DiscoveryStep = { kind: 'registering', call }
  return { options, parsedUrl, step, isRegistered: false, hasCreatedState: false, heartbeat: null }
}

/** Returns true for the client's timers and for responses to its requests. */
export function isDiscoveryInput(client: DiscoveryClient, input: ProgramInput): boolean {
  if (input.kind === 'timer') {
    return input.timer === DISCOVERY_RETRY_TIMER || input.timer === HEARTBEAT_TIMER
  }
  const call = callOf(client.step)
  if (call !== null && isGoEtcdInput(call, input)) return true
  return client.heartbeat !== null && isGoEtcdInput(client.heartbeat, input)
}

/**
 * Handles a discovery input. Returns the outcome exactly once, and undefined otherwise.
 *
 * Logs etcd's lines up to and including "Discovery encountered an error" or "Discovery fetched back
 * peer list". The caller logs the rest.
 */
export function advanceDiscovery(
  client: DiscoveryClient,
  input: ProgramInput,
  system: System,
  log: DiscoveryLogger,
): DiscoveryOutcome | undefined {
  const { step, heartbeat } = client
  if (input.kind === 'timer' && input.timer === HEARTBEAT_TIMER) {
    sendHeartbeat(client, system)
    return undefined
  }
  if (heartbeat !== null && isGoEtcdInput(heartbeat, input)) {
    const result = advanceGoEtcdCall(heartbeat, input, system)
    if (result !== undefined) finishHeartbeat(client, result, system, log)
    return undefined
  }
  if (step.kind === 'done') return undefined
  if (step.kind === 'invalid-url') return fail(client, 'service-error', step.error, log)
  if (!isGoEtcdInput(step.call, input)) return undefined
  const result = advanceGoEtcdCall(step.call, input, system)
  if (result === undefined) return undefined
  if (result.kind === 'unreachable') {
    return fail(client, 'service-unreachable', SERVICE_UNREACHABLE_ERROR, log)
  }
  return handleResponse(client, result.response, system, log)
}

export function cloneDiscoveryClient(client: DiscoveryClient): DiscoveryClient {
  const { options, parsedUrl, step, isRegistered, hasCreatedState, heartbeat } = client
  const copy: DiscoveryStep = 'call' in step ? { ...step, call: cloneGoEtcdCall(step.call) } : step
  return {
    options,
    parsedUrl,
    step: copy,
    isRegistered,
    hasCreatedState,
    heartbeat: heartbeat === null ? null : cloneGoEtcdCall(heartbeat),
  }
}

function handleResponse(
  client: DiscoveryClient,
  response: DiscoveryResponse,
  system: System,
  log: DiscoveryLogger,
): DiscoveryOutcome | undefined {
  switch (client.step.kind) {
    case 'registering':
      return handleRegistrationResponse(client, response, system, log)
    case 'creating-state':
      return handleCreateStateResponse(client, response, system, log)
    case 'listing':
      return handleListResponse(client, response, system, log)
    case 'invalid-url':
    case 'done':
      return undefined
    default:
      return unreachable(client.step)
  }
}

function handleRegistrationResponse(
  client: DiscoveryClient,
  response: DiscoveryResponse,
  system: System,
  log: DiscoveryLogger,
): DiscoveryOutcome | undefined {
  const decision = decideRegistration(response)
  if (decision.kind === 'error') return fail(client, 'service-error', decision.error, log)
  emitRegistered(client, system)
  client.isRegistered = true
  system.setTimer(HEARTBEAT_TIMER, HEARTBEAT_KEY, DISCOVERY_HEARTBEAT_INTERVAL_US)
  const body = encodeForm([['value', 'started']])
  const url = createStateUrl(parsedUrlOf(client))
  const purpose = 'v04-create-state'
  const call = startGoEtcdCall({ purpose, method: 'PUT', url, body }, STARTUP_KEY, system)
  client.step = { kind: 'creating-state', call }
  return undefined
}

function handleCreateStateResponse(
  client: DiscoveryClient,
  response: DiscoveryResponse,
  system: System,
  log: DiscoveryLogger,
): DiscoveryOutcome | undefined {
  const decision = decideCreateState(response)
  switch (decision.kind) {
    case 'error':
      return fail(client, 'service-error', decision.error, log)
    case 'created':
      client.hasCreatedState = true
      emitEvent(system, { kind: 'discovery.state-created', ...eventFieldsOf(client) })
      client.step = { kind: 'done' }
      log('INFO', 'Discovery _state was empty, so this machine is the initial leader.')
      log('INFO', 'Discovery fetched back peer list: []')
      return { kind: 'initial-leader' }
    case 'exists':
      emitEvent(system, { kind: 'discovery.state-found', ...eventFieldsOf(client) })
      listPeers(client, system)
      return undefined
    default:
      return unreachable(decision)
  }
}

/** Requests the peer list. After the outcome `initial-leader`, this leads to a second outcome. */
export function listPeers(client: DiscoveryClient, system: System): void {
  const url = listPeersUrl(parsedUrlOf(client))
  const purpose = 'v04-list'
  const call = startGoEtcdCall({ purpose, method: 'GET', url, body: '' }, STARTUP_KEY, system)
  client.step = { kind: 'listing', call }
}

function handleListResponse(
  client: DiscoveryClient,
  response: DiscoveryResponse,
  system: System,
  log: DiscoveryLogger,
): DiscoveryOutcome {
  const { prefix } = parsedUrlOf(client)
  const decision = decidePeerList(response, client.options.name, prefix)
  switch (decision.kind) {
    case 'error':
      return fail(client, 'service-error', decision.error, log)
    case 'no-peers':
      emitEvent(system, { kind: 'discovery.peers-listed', ...eventFieldsOf(client), peers: [] })
      return fail(client, 'no-peer-listed', decision.error, log)
    case 'peers': {
      const peers = decision.urls.map(withoutScheme)
      emitEvent(system, {
        kind: 'discovery.peers-listed',
        ...eventFieldsOf(client),
        peers: decision.urls,
      })
      client.step = { kind: 'done' }
      log('INFO', `Discovery found peers [${decision.urls.join(' ')}]`)
      log('INFO', `Discovery fetched back peer list: [${peers.join(' ')}]`)
      return { kind: 'peers', peers }
    }
    default:
      return unreachable(decision)
  }
}

function fail(
  client: DiscoveryClient,
  reason: DiscoveryFailureReason,
  error: string,
  log: DiscoveryLogger,
): DiscoveryOutcome {
  client.step = { kind: 'done' }
  log('WARNING', `Discovery encountered an error: ${error}`)
  return { kind: 'failed', error, reason }
}

/**
 * Refreshes the registration's TTL. The ticker continues after a failure. A tick is skipped while
 * the previous request is in flight.
 *
 * Source: etcd v0.4.9, discovery/discovery.go, startHeartbeat.
 */
function sendHeartbeat(client: DiscoveryClient, system: System): void {
  system.setTimer(HEARTBEAT_TIMER, HEARTBEAT_KEY, DISCOVERY_HEARTBEAT_INTERVAL_US)
  if (client.heartbeat !== null) return
  const parsedUrl = parsedUrlOf(client)
  client.heartbeat = startRegistration(client.options, parsedUrl, HEARTBEAT_KEY, system)
  emitEvent(system, { kind: 'discovery.heartbeat-sent', ...eventFieldsOf(client) })
}

function finishHeartbeat(
  client: DiscoveryClient,
  result: GoEtcdResult,
  system: System,
  log: DiscoveryLogger,
): void {
  client.heartbeat = null
  const error = findHeartbeatError(result)
  if (error === null) emitRegistered(client, system)
  else log('WARNING', `Discovery heartbeat failed: ${error}`)
}

function findHeartbeatError(result: GoEtcdResult): string | null {
  if (result.kind === 'unreachable') return SERVICE_UNREACHABLE_ERROR
  const decision = decideRegistration(result.response)
  return decision.kind === 'error' ? decision.error : null
}

function startRegistration(
  options: DiscoveryOptions,
  parsedUrl: DiscoveryUrl,
  key: number,
  system: System,
): GoEtcdCall {
  const body = encodeForm([
    ['ttl', String(REGISTRATION_TTL_SECONDS)],
    ['value', options.peerUrl],
  ])
  const url = registrationUrl(parsedUrl, options.name)
  const purpose = key === HEARTBEAT_KEY ? 'v04-refresh' : 'v04-register'
  return startGoEtcdCall({ purpose, method: 'PUT', url, body }, key, system)
}

function emitRegistered(client: DiscoveryClient, system: System): void {
  const { peerUrl } = client.options
  emitEvent(system, {
    kind: 'discovery.registered',
    ...eventFieldsOf(client),
    peerUrl,
  })
}

function callOf(step: DiscoveryStep): GoEtcdCall | null {
  return 'call' in step ? step.call : null
}

function parsedUrlOf(client: DiscoveryClient): DiscoveryUrl {
  return assertDefined(client.parsedUrl, 'discovery sends requests only for a valid URL')
}

/** Returns the fields that all events of a client have. */
function eventFieldsOf(client: DiscoveryClient) {
  const { name } = client.options
  return { name, memberId: name, token: parsedUrlOf(client).token }
}
