// The v2 discovery client. Upstream: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go.
//
// A member checks the registry (the size, then the registrations), registers itself, waits until
// it can read its own registration, checks again, and watches until `size` members have
// registered. An etcd proxy does the same without registering. `http.ts` sends the requests, and
// `response.ts` decodes the responses. The keys are:
//
//   TOKEN/_config/size    3
//   TOKEN/HEX_ID          NAME=PEER_URL[,NAME=PEER_URL...]

import { formatGoDuration } from '../../../base/go/duration.ts'
import { parseUrl } from '../../../base/go/url.ts'
import { compareStrings } from '../../../base/sorted.ts'
import { unreachable } from '../../../base/unreachable.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { encodeForm } from '../../../sim/network/request-url.ts'
import type { DiscoveryFailureReason } from '../../shared/discovery-event.ts'
import { emitEvent } from '../../shared/emit.ts'
import type { LogEvent } from '../../shared/log-event.ts'
import { baseName, joinPath, normalizeKey } from '../../v2store/path.ts'
import { type DiscoveryRules, REAL_DISCOVERY_RULES } from '../bug-hooks.ts'
import { discoveryToken } from '../discovery-url.ts'
import { backoffDelayUs, parseRegistrationValue, type Registration } from '../registration.ts'
import {
  advanceCall,
  type CallResult,
  INVALID_URL_TIMER,
  isCallInput,
  type RegistryAddress,
  type RegistryCall,
  type RegistryRequest,
  startCall,
} from './http.ts'
import type { RegistryNode } from './response.ts'

const BACKOFF_TIMER = 'v2-discovery-backoff'

/** The client's timers. A program that embeds the client must declare them. */
export const V2_DISCOVERY_TIMERS = [BACKOFF_TIMER, INVALID_URL_TIMER]

const LOG_PACKAGE = 'discovery'
const KEY_EXISTS = 105
const INVALID_JSON =
  'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint'
const NIL_POINTER_PANIC: V2DiscoveryOutcome = {
  kind: 'panic',
  line: 'panic: runtime error: invalid memory address or nil pointer dereference',
}

export interface V2DiscoveryOptions {
  /** The discovery URL exactly as configured: `http://host:port/v2/keys/<path>/<token>`. */
  readonly url: string
  /**
   * `join` for a member. `get-cluster` for an etcd proxy, which reads the registry but never
   * registers.
   */
  readonly purpose: 'join' | 'get-cluster'
  /** The member name, for trace events. */
  readonly name: string
  /** The key under which this member registers; empty for an etcd proxy. */
  readonly memberId: string
  /** `name=url` pairs, sorted and joined by commas; empty for an etcd proxy. */
  readonly registration: string
  /** URL of the HTTP proxy for discovery requests; empty for none. */
  readonly proxy: string
}

type Step = 'size' | 'list' | 'register' | 'watch-self' | 'watch-peers'

export interface V2DiscoveryClient {
  readonly options: V2DiscoveryOptions
  readonly address: RegistryAddress
  /** The path of the discovery URL, not normalized. */
  readonly tokenPath: string
  /** The request in progress, or the one that failed before the current backoff. */
  step: Step
  /** The request in flight, or null during a backoff. */
  call: RegistryCall | null
  /**
   * True if the registry is being checked again, after this member has registered or after a watch
   * for peers has failed.
   */
  isRecheck: boolean
  /** The number of backoffs so far. Unlike in v3 discovery, a success does not reset it. */
  retries: number
  /** The expected cluster size; 0 until it has been read. */
  size: number
  /** The registrations found so far, oldest first. */
  found: readonly Registration[]
  /** The index at which the next watch starts. */
  waitIndex: number
}

export type V2DiscoveryOutcome =
  /** `text` is the initial cluster: the `name=url` pairs of exactly `size` registrations. */
  | { readonly kind: 'cluster'; readonly text: string }
  /**
   * Other machines hold the first `size` registrations. An etcd proxy gets this outcome only on a
   * recheck; on its first check it gets `cluster`.
   */
  | { readonly kind: 'full' }
  /** `error` is the text that etcd logs. It may contain a newline. */
  | { readonly kind: 'failed'; readonly reason: DiscoveryFailureReason; readonly error: string }
  /** The process panics. `line` is the first line of Go's panic output. */
  | { readonly kind: 'panic'; readonly line: string }

export interface V2DiscoveryContext {
  readonly system: System
  readonly log: (event: LogEvent) => void
  /** Counts the distinct names in a list of `name=url` pairs; undefined if the list is invalid. */
  readonly countNames: (text: string) => number | undefined
  /** The decisions that an injected bug can replace. Default: those of real etcd. */
  readonly rules?: DiscoveryRules
}

/**
 * Starts v2 discovery by requesting the cluster size. Pass every input that matches
 * `isV2DiscoveryInput` to `advanceV2Discovery` until it returns an outcome.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster and getCluster.
 */
export function startV2Discovery(options: V2DiscoveryOptions, system: System): V2DiscoveryClient {
  const parsed = parseUrl(options.url)
  const { scheme, authority, path, query } =
    parsed.kind === 'url' ? parsed.url : { scheme: '', authority: '', path: '', query: '' }
  const base = scheme === '' ? '' : `${scheme}://${authority}`
  const client: V2DiscoveryClient = {
    options,
    address: { base, endpoint: query === '' ? base : `${base}?${query}`, proxy: options.proxy },
    tokenPath: path,
    step: 'size',
    call: null,
    isRecheck: false,
    retries: 0,
    size: 0,
    found: [],
    waitIndex: 0,
  }
  request(client, 'size', system)
  return client
}

export function cloneV2Discovery(client: V2DiscoveryClient): V2DiscoveryClient {
  return { ...client, call: client.call && { ...client.call } }
}

export function isV2DiscoveryInput({ call }: V2DiscoveryClient, input: ProgramInput): boolean {
  if (call !== null) return isCallInput(call, input)
  return input.kind === 'timer' && input.timer === BACKOFF_TIMER
}

/** Handles an input of this client. Returns undefined until discovery has finished. */
export function advanceV2Discovery(
  client: V2DiscoveryClient,
  input: ProgramInput,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  // No call is in flight during a backoff, so the input must be the backoff timer.
  if (client.call === null) return request(client, 'size', context.system)
  const result = advanceCall(client.call, input, context.system)
  return result && handleResult(client, result, context)
}

const tokenOf = ({ options }: V2DiscoveryClient): string => discoveryToken(options.url)

function request(client: V2DiscoveryClient, step: Step, system: System): undefined {
  client.step = step
  client.call = startCall(client.address, createRequest(client), `v2-${step}`, system)
}

function createRequest({
  step,
  options,
  tokenPath,
  waitIndex,
}: V2DiscoveryClient): RegistryRequest {
  // Upstream normalizes the path of a key under the token, but not the token's own path.
  const keyPath = (key: string) => joinPath(normalizeKey(tokenPath), key)
  const get = 'quorum=false&recursive=false&sorted=false'
  const wait = `wait=true&waitIndex=${waitIndex}`
  switch (step) {
    case 'size':
      return { kind: 'get', path: `${keyPath('_config/size')}?${get}` }
    case 'list':
      return { kind: 'get', path: `${tokenPath}?${get}` }
    case 'register': {
      const form = encodeForm([['value', options.registration]])
      return { kind: 'put', path: `${keyPath(options.memberId)}?prevExist=false`, form }
    }
    case 'watch-self':
      return { kind: 'watch', path: `${keyPath(options.memberId)}?recursive=false&${wait}` }
    case 'watch-peers':
      return { kind: 'watch', path: `${tokenPath}?recursive=true&${wait}` }
    default:
      return unreachable(step)
  }
}

function handleResult(
  client: V2DiscoveryClient,
  result: CallResult,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { step } = client
  switch (result.kind) {
    case 'node':
      return handleNode(client, result, context)
    case 'cluster-error':
      return handleClusterError(client, result.detail, context)
    case 'timeout':
      return fail('service-unreachable', 'context deadline exceeded')
    case 'error':
      if (step !== 'register' || result.code !== KEY_EXISTS) {
        return fail('service-error', result.text)
      }
      if (context.rules?.allowDuplicateId === true) return recheck(client, context)
      return fail('previously-registered', 'discovery: found duplicate id')
    case 'empty':
      // The service ends a watch that has timed out with an empty body.
      if (step === 'watch-self' || step === 'watch-peers') {
        return request(client, step, context.system)
      }
      return fail('service-error', 'client: response body is empty')
    case 'not-json': {
      const error = step === 'size' ? 'discovery: bad discovery endpoint' : INVALID_JSON
      return fail('service-error', error)
    }
    case 'no-node':
      return NIL_POINTER_PANIC
    default:
      return unreachable(result)
  }
}

/** Handles a successful response: sends the next request or returns the outcome. */
function handleNode(
  client: V2DiscoveryClient,
  { node, index }: Extract<CallResult, { kind: 'node' }>,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { system } = context
  switch (client.step) {
    case 'size': {
      const size = parseClusterSize(node.value)
      if (size === undefined) return fail('bad-size', 'discovery: size key is bad')
      client.size = size
      return request(client, 'list', system)
    }
    case 'list':
      client.waitIndex = index + 1
      return handleList(client, listRegistrations(node), context)
    case 'register':
      emitEvent(system, {
        kind: 'discovery.registered',
        ...eventFieldsOf(client),
        peerUrl: parseRegistrationValue(client.options.registration).peerUrl,
      })
      client.waitIndex = node.createdIndex
      return request(client, 'watch-self', system)
    case 'watch-self':
      return recheck(client, context)
    case 'watch-peers': {
      // As in etcd, every watch event counts as a new registration, even a deletion.
      const peer = toRegistration(node)
      client.found = [...client.found, peer]
      client.waitIndex = node.modifiedIndex + 1
      logFound(client, 'peer', peer, context)
      return waitForPeers(client, context)
    }
    default:
      return unreachable(client.step)
  }
}

function recheck(client: V2DiscoveryClient, { system }: V2DiscoveryContext): undefined {
  client.isRecheck = true
  return request(client, 'size', system)
}

/** Parses `_config/size`. Returns undefined if Go's `strconv.ParseUint` would reject it. */
export function parseClusterSize(text: string): number | undefined {
  if (!/^\d+$/.test(text) || BigInt(text) >= 2n ** 64n) return undefined
  return Number(text)
}

/** Returns the registrations in a token's directory, oldest first: every child except `_config`. */
export function listRegistrations(directory: RegistryNode): readonly Registration[] {
  return directory.nodes
    .filter(({ key }) => baseName(key) !== '_config')
    .map(toRegistration)
    .sort((a, b) => a.createdIndex - b.createdIndex || compareStrings(a.id, b.id))
}

function toRegistration({ key, value, createdIndex }: RegistryNode): Registration {
  return { id: baseName(key), value, createdIndex }
}

/** Source: v2discovery/discovery.go, checkCluster, joinCluster and getCluster. */
function handleList(
  client: V2DiscoveryClient,
  listed: readonly Registration[],
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { size, isRecheck, options } = client
  const peers = listed.map(({ value }) => parseRegistrationValue(value).peerUrl)
  emitEvent(context.system, { kind: 'discovery.peers-listed', ...eventFieldsOf(client), peers })
  const isJoining = options.purpose === 'join'
  const { selectMembers } = context.rules ?? REAL_DISCOVERY_RULES
  const members = selectMembers(listed, size, options.memberId)
  if (members === null) {
    if (isJoining || isRecheck) return { kind: 'full' }
    // An etcd proxy only needs the member list, so a full cluster is the normal case.
    return toInitialCluster(listed.slice(0, size), size, context.countNames)
  }
  if (isJoining && !isRecheck) return request(client, 'register', context.system)
  client.found = members
  for (const member of members) {
    logFound(client, member.id === options.memberId ? 'self' : 'peer', member, context)
  }
  return waitForPeers(client, context)
}

/** Watches until `size` members have registered. Source: v2discovery/discovery.go, waitNodes. */
function waitForPeers(
  client: V2DiscoveryClient,
  { system, log, countNames }: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { found, size } = client
  const fields = { 'discovery-url': client.address.endpoint, 'found-peers': found.length }
  if (found.length < size) {
    const missing = size - found.length
    log({
      level: 'info',
      msg: 'found peers from discovery server; waiting for more',
      fields: { ...fields, 'needed-peers': missing },
      capnslog: [['N', LOG_PACKAGE, `found ${found.length} peer(s), waiting for ${missing} more`]],
    })
    emitEvent(system, { kind: 'discovery.waiting', ...eventFieldsOf(client), missing })
    return request(client, 'watch-peers', system)
  }
  log({
    level: 'info',
    msg: 'found all needed peers from discovery server',
    fields,
    capnslog: [['N', LOG_PACKAGE, `found ${size} needed peer(s)`]],
  })
  // With size 0, etcd panics because it accesses the first member of an empty cluster. A proxy does
  // not access it.
  if (size === 0 && client.options.purpose === 'join') return NIL_POINTER_PANIC
  return toInitialCluster(found, size, countNames)
}

/**
 * Joins the registrations into the initial cluster, which must have `size` distinct names.
 *
 * Source: v2discovery/discovery.go, nodesToCluster.
 */
export function toInitialCluster(
  registrations: readonly Registration[],
  size: number,
  countNames: V2DiscoveryContext['countNames'],
): V2DiscoveryOutcome {
  const text = registrations.map(({ value }) => value).join(',')
  const names = countNames(text)
  if (names === undefined) return fail('service-error', 'discovery: invalid URL')
  if (names !== size) return fail('duplicate-name', 'discovery: found duplicate name')
  return { kind: 'cluster', text }
}

function fail(reason: DiscoveryFailureReason, error: string): V2DiscoveryOutcome {
  return { kind: 'failed', reason, error }
}

/**
 * Handles a network error or a 5xx response. The check and the watch for peers are retried after a
 * backoff. The registration and the watch that confirms it are not retried.
 *
 * Source: etcd v3.4.23, client/cluster_error.go; etcdserver/api/v2discovery/discovery.go,
 * createSelf, checkClusterRetry and waitNodesRetry.
 */
function handleClusterError(
  client: V2DiscoveryClient,
  detail: string,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  switch (client.step) {
    case 'size':
    case 'list':
      return backOff(client, 'cluster status check', detail, context)
    case 'register':
      return fail('service-error', detail)
    case 'watch-self': {
      // Only this step prints the full ClusterError, which ends each detail with a newline.
      const unavailable = 'client: etcd cluster is unavailable or misconfigured'
      return fail('service-error', `${unavailable}; error #0: ${detail}\n`)
    }
    case 'watch-peers':
      client.isRecheck = true
      return backOff(client, 'waiting for other nodes', detail, context)
    default:
      return unreachable(client.step)
  }
}

/**
 * Waits, then repeats the whole check. There is no practical limit on the retries.
 *
 * Source: v2discovery/discovery.go, logAndBackoffForRetry.
 */
function backOff(
  client: V2DiscoveryClient,
  operation: string,
  detail: string,
  { system, log }: V2DiscoveryContext,
): undefined {
  const { endpoint } = client.address
  client.retries += 1
  const delayUs = backoffDelayUs(client.retries)
  const backoff = formatGoDuration(delayUs)
  log({
    level: 'info',
    msg: 'retry connecting to discovery service',
    fields: { url: endpoint, reason: operation, backoff },
    capnslog: [
      ['E', LOG_PACKAGE, `error #0: ${detail}`],
      ['I', LOG_PACKAGE, `${operation}: error connecting to ${endpoint}, retrying in ${backoff}`],
    ],
  })
  client.call = null
  system.setRetryTimer(BACKOFF_TIMER, 0, delayUs)
}

function logFound(
  { address }: V2DiscoveryClient,
  role: 'self' | 'peer',
  { id }: Registration,
  { log }: V2DiscoveryContext,
): void {
  log({
    level: 'info',
    msg: `found ${role} from discovery server`,
    fields: { 'discovery-url': address.endpoint, [role]: id },
    capnslog: [['N', LOG_PACKAGE, `found ${role} ${id} in the cluster`]],
  })
}

/** Returns the fields that all events of a client have. */
const eventFieldsOf = (client: V2DiscoveryClient) => ({
  name: client.options.name,
  memberId: client.options.memberId,
  token: tokenOf(client),
})
