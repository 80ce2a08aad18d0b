// The v2 discovery client (upstream: etcdserver/api/v2discovery). It reads the cluster size, lists
// the registrations, registers this member, and watches until `size` members have registered. This
// file handles inputs, errors and retries. `v2/request.ts` holds the state and sends requests,
// `v2/response.ts` parses responses, and `v2/progress.ts` moves to the next step after a success.

import { seconds } from '../../../base/time.ts'
import { unreachable } from '../../../base/unreachable.ts'
import type { ProgramInput } from '../../../sim/host/program.ts'
import type { System } from '../../../sim/host/system.ts'
import { formatGoDialError } from '../../../sim/network/go-errors.ts'
import { type ConnectionFailure, getHeader } from '../../../sim/network/http.ts'
import { parseRequestTarget } from '../../../sim/network/request-url.ts'
import { backoffSeconds, formatBackoff } from './decision.ts'
import { failedOutcome, type V2DiscoveryContext, type V2DiscoveryOutcome } from './outcome.ts'
import { handleRegistryNode, nilPointerPanic } from './progress.ts'
import {
  BACKOFF_TIMER,
  createV2DiscoveryClient,
  followRedirect,
  formatUndialableUrlError,
  requestClusterSize,
  type V2DiscoveryClient,
  type V2DiscoveryOptions,
  watchRegistry,
} from './request.ts'
import { parseRegistryResponse, type RegistryResponse } from './response.ts'

/** The client's timers. A program that embeds the client must declare them. */
export const V2_DISCOVERY_TIMERS = [BACKOFF_TIMER]

const MAX_REDIRECTS = 10
const INVALID_JSON =
  'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint'
const KEY_EXISTS = 105

/**
 * Starts v2 discovery by requesting the cluster size. Pass every input that matches
 * `isV2DiscoveryInput` to `advanceV2Discovery` until it returns an outcome.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster and getCluster.
 */
export function startV2Discovery(options: V2DiscoveryOptions, system: System): V2DiscoveryClient {
  const client = createV2DiscoveryClient(options)
  requestClusterSize(client, false, system)
  return client
}

export function isV2DiscoveryInput({ exchange }: V2DiscoveryClient, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === BACKOFF_TIMER
  const isResponse = 'exchange' in input && input.kind !== 'request' && input.kind !== 'aborted'
  return isResponse && exchange !== 0 && input.exchange === exchange
}

/** Handles an input of this client. Returns the outcome once discovery has finished. */
export function advanceV2Discovery(
  client: V2DiscoveryClient,
  input: ProgramInput,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  switch (input.kind) {
    case 'timer':
      if (client.step.kind !== 'backoff')
        return handleClusterError(client, formatUndialableUrlError(client.requestUrl), context)
      requestClusterSize(client, client.step.isRecheck, context.system)
      return undefined
    case 'head':
      client.status = input.head.status
      client.index = getHeader(input.head.headers, 'X-Etcd-Index') ?? ''
      client.location = getHeader(input.head.headers, 'Location') ?? ''
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') client.body += input.body
      return undefined
    case 'ended':
      return handleEnd(client, context)
    case 'failed':
      return handleFailure(client, input.failure, context)
    default:
      return undefined
  }
}

export function cloneV2Discovery(client: V2DiscoveryClient): V2DiscoveryClient {
  return { ...client, found: [...client.found] }
}

/** Source: etcd v3.4.23, client/client.go, redirectFollowingHTTPClient.Do. */
function handleEnd(
  client: V2DiscoveryClient,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { status, location } = client
  if (status < 300 || status > 399)
    return handleResponse(client, parseRegistryResponse(client), context)
  if (location === '') return handleClusterError(client, 'location header not set', context)
  if (client.redirects >= MAX_REDIRECTS) {
    return handleClusterError(client, 'client: too many redirects', context)
  }
  followRedirect(client, location, context.system)
  return undefined
}

function handleFailure(
  client: V2DiscoveryClient,
  failure: ConnectionFailure,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  // The request timeout is shorter than the dial timeout, so only a watch can hit the latter.
  const timedOut = client.deadline !== null && failure.endsWith('-timeout')
  if (timedOut) return failedOutcome('context deadline exceeded', 'timeout')
  return handleClusterError(client, formatConnectionFailure(client, failure), context)
}

function handleResponse(
  client: V2DiscoveryClient,
  response: RegistryResponse,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { step } = client
  switch (response.kind) {
    case 'server-error':
      return handleClusterError(client, response.detail, context)
    case 'error': {
      const isDuplicateId = step.kind === 'registering' && response.code === KEY_EXISTS
      if (isDuplicateId && context.rules?.allowDuplicateId === true) {
        requestClusterSize(client, true, context.system)
        return undefined
      }
      return isDuplicateId
        ? failedOutcome('discovery: found duplicate id', 'duplicate-id')
        : failedOutcome(response.text)
    }
    case 'empty':
      // The service ends a timed-out watch with an empty body. Restart the watch.
      if (step.kind !== 'waiting' && step.kind !== 'watching-self') {
        return failedOutcome('client: response body is empty')
      }
      watchRegistry(client, context.system)
      return undefined
    case 'not-json':
      return failedOutcome(
        step.kind === 'size' ? 'discovery: bad discovery endpoint' : INVALID_JSON,
      )
    case 'no-node':
      return nilPointerPanic()
    case 'node':
      return handleRegistryNode(client, response, context)
    default:
      return unreachable(response)
  }
}

const LOG_PACKAGE = 'discovery'

/** Formats a connection failure as Go's net package does. */
function formatConnectionFailure(client: V2DiscoveryClient, failure: ConnectionFailure): string {
  if (failure === 'reset') return client.status === 0 ? 'EOF' : 'unexpected EOF'
  const proxy = parseRequestTarget(client.proxy)
  const endpoint = (proxy ?? parseRequestTarget(client.requestUrl))?.endpoint ?? {
    host: '',
    port: 0,
  }
  // Every timeout is reported as a dial timeout.
  const isTimeout = failure.endsWith('-timeout')
  const message = formatGoDialError(endpoint, isTimeout ? 'dial-timeout' : failure) ?? ''
  return proxy === undefined ? message : `proxyconnect tcp: ${message}`
}

/**
 * Handles a network error or 5xx response. Reads and the watch for peers are retried with backoff.
 * The registration and the watch that confirms it are not retried.
 *
 * Source: etcd v3.4.23, client/client.go, httpClusterClient.Do; client/cluster_error.go;
 * etcdserver/api/v2discovery/discovery.go, createSelf.
 */
function handleClusterError(
  client: V2DiscoveryClient,
  detail: string,
  context: V2DiscoveryContext,
): V2DiscoveryOutcome | undefined {
  const { step } = client
  switch (step.kind) {
    case 'registering':
      return failedOutcome(detail)
    case 'watching-self': {
      // Only this step prints the full ClusterError, which ends each detail with a newline.
      const unavailable = 'client: etcd cluster is unavailable or misconfigured'
      return failedOutcome(`${unavailable}; error #0: ${detail}\n`)
    }
    case 'size':
    case 'list':
      return backOff(client, { detail, operation: 'cluster status check' }, step.isRecheck, context)
    case 'waiting':
      return backOff(client, { detail, operation: 'waiting for other nodes' }, true, context)
    case 'backoff':
      return undefined
    default:
      return unreachable(step)
  }
}

/**
 * Source: etcd v3.4.23, v2discovery/discovery.go, checkClusterRetry, waitNodesRetry and
 * logAndBackoffForRetry.
 */
function backOff(
  client: V2DiscoveryClient,
  { detail, operation }: { readonly detail: string; readonly operation: string },
  isRecheck: boolean,
  { system, log }: V2DiscoveryContext,
): undefined {
  client.retries += 1
  const delaySeconds = backoffSeconds(client.retries)
  const next = `retrying in ${formatBackoff(delaySeconds)}`
  log({
    level: 'info',
    msg: 'retry connecting to discovery service',
    fields: { url: client.endpoint, reason: operation, backoff: formatBackoff(delaySeconds) },
    capnslog: [
      ['E', LOG_PACKAGE, `error #0: ${detail}`],
      ['I', LOG_PACKAGE, `${operation}: error connecting to ${client.endpoint}, ${next}`],
    ],
  })
  client.step = { kind: 'backoff', isRecheck }
  client.exchange = 0
  system.setTimer(BACKOFF_TIMER, 0, seconds(delaySeconds))
  return undefined
}
