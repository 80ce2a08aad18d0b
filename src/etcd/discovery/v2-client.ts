import { seconds } from '../../base/time.ts'
import { unreachable } from '../../base/unreachable.ts'
import type { ProgramInput } from '../../sim/host/program.ts'
import type { System } from '../../sim/host/system.ts'
import { goDialFailure } from '../../sim/network/go-errors.ts'
import { type ConnectionFailure, headerOf } from '../../sim/network/http.ts'
import { targetOf } from '../../sim/network/request-url.ts'
import { pauseSeconds, pauseText } from './v2-decision.ts'
import { failed, type SizedOutcome, type SizedTools } from './v2-outcome.ts'
import { panic, takeNode } from './v2-progress.ts'
import {
  askSize,
  askWait,
  createSized,
  follow,
  PAUSE_TIMER,
  type SizedClient,
  type SizedOptions,
  undialable,
} from './v2-request.ts'
import { type RegistryAnswer, readAnswer } from './v2-response.ts'

/** Timers of the client: a program that embeds it lists them among its own. */
export const SIZED_TIMERS = [PAUSE_TIMER]

const MAX_REDIRECTS = 10
const INVALID_JSON =
  'client: response is invalid json. The endpoint is probably not valid etcd cluster endpoint'
const KEY_EXISTS = 105

/**
 * Begins: asks for the size.
 *
 * A program embeds the client like this: `startSized` once; every input for which `isSizedInput`
 * holds goes to `advanceSized`, whose first outcome that is not undefined is the result.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2discovery/discovery.go, joinCluster and getCluster.
 */
export function startSized(options: SizedOptions, system: System): SizedClient {
  const client = createSized(options)
  askSize(client, false, system)
  return client
}

/** Whether an input is about this client. */
export function isSizedInput({ exchange }: SizedClient, input: ProgramInput): boolean {
  if (input.kind === 'timer') return input.timer === PAUSE_TIMER
  const isMine = 'exchange' in input && input.kind !== 'request' && input.kind !== 'aborted'
  return isMine && exchange !== 0 && input.exchange === exchange
}

/** Takes an input that belongs to the client; the outcome once it is over. */
export function advanceSized(
  client: SizedClient,
  input: ProgramInput,
  tools: SizedTools,
): SizedOutcome | undefined {
  switch (input.kind) {
    case 'timer':
      if (client.step.kind !== 'paused') return takeTrouble(client, undialable(client.asked), tools)
      askSize(client, client.step.isChecking, tools.system)
      return undefined
    case 'head':
      client.status = input.head.status
      client.index = headerOf(input.head.headers, 'X-Etcd-Index') ?? ''
      client.location = headerOf(input.head.headers, 'Location') ?? ''
      return undefined
    case 'chunk':
      if (typeof input.body === 'string') client.body += input.body
      return undefined
    case 'ended':
      return takeEnd(client, tools)
    case 'failed':
      return takeFailure(client, input.failure, tools)
    default:
      return undefined
  }
}

/** A copy that goes its own way. */
export function cloneSized(client: SizedClient): SizedClient {
  return { ...client, found: [...client.found] }
}

/** Source: etcd v3.4.23, client/client.go, redirectFollowingHTTPClient.Do. */
function takeEnd(client: SizedClient, tools: SizedTools): SizedOutcome | undefined {
  const { status, location } = client
  if (status < 300 || status > 399) return takeAnswer(client, readAnswer(client), tools)
  if (location === '') return takeTrouble(client, 'location header not set', tools)
  if (client.redirects >= MAX_REDIRECTS) {
    return takeTrouble(client, 'client: too many redirects', tools)
  }
  follow(client, location, tools.system)
  return undefined
}

function takeFailure(
  client: SizedClient,
  failure: ConnectionFailure,
  tools: SizedTools,
): SizedOutcome | undefined {
  // The limit of a request is shorter than that of its dial; a wait feels only the latter.
  const isOverdue = client.deadline !== null && failure.endsWith('-timeout')
  if (isOverdue) return failed('context deadline exceeded', 'unanswered')
  return takeTrouble(client, failureText(client, failure), tools)
}

function takeAnswer(
  client: SizedClient,
  answer: RegistryAnswer,
  tools: SizedTools,
): SizedOutcome | undefined {
  const { step } = client
  switch (answer.kind) {
    case 'trouble':
      return takeTrouble(client, answer.detail, tools)
    case 'error': {
      const isTaken = step.kind === 'registering' && answer.code === KEY_EXISTS
      if (isTaken && tools.rules?.registersAgain === true) {
        askSize(client, true, tools.system)
        return undefined
      }
      return isTaken ? failed(answer.text, 'duplicate-id') : failed(answer.text)
    }
    case 'empty':
      // A service that gives up on a wait says nothing: the same is asked once more.
      if (step.kind !== 'waiting' && step.kind !== 'seeing-self') {
        return failed('client: response body is empty')
      }
      askWait(client, tools.system)
      return undefined
    case 'not-json':
      return failed(step.kind === 'size' ? 'discovery: bad discovery endpoint' : INVALID_JSON)
    case 'no-node':
      return panic()
    case 'node':
      return takeNode(client, answer, tools)
    default:
      return unreachable(answer)
  }
}

const DISCOVERY = 'discovery'

/** Why an exchange failed, in the words of Go's network library. */
function failureText(client: SizedClient, failure: ConnectionFailure): string {
  if (failure === 'reset') return client.status === 0 ? 'EOF' : 'unexpected EOF'
  const through = targetOf(client.proxy)
  const endpoint = (through ?? targetOf(client.asked))?.endpoint ?? { host: '', port: 0 }
  // Whatever limit ran out, it is told as that of the dial.
  const isTimeout = failure.endsWith('-timeout')
  const why = goDialFailure(endpoint, isTimeout ? 'dial-timeout' : failure) ?? ''
  return through === undefined ? why : `proxyconnect tcp: ${why}`
}

/**
 * Takes what went wrong between the client and the registry: it is asked again after a pause, except
 * about the own registration, which is made once.
 *
 * Source: etcd v3.4.23, client/client.go, httpClusterClient.Do; client/cluster_error.go;
 * etcdserver/api/v2discovery/discovery.go, createSelf.
 */
function takeTrouble(
  client: SizedClient,
  detail: string,
  tools: SizedTools,
): SizedOutcome | undefined {
  const { step } = client
  switch (step.kind) {
    case 'registering':
      return failed(detail)
    case 'seeing-self': {
      // Only here the whole error is printed, with the line break that ends each of its details.
      const unavailable = 'client: etcd cluster is unavailable or misconfigured'
      return failed(`${unavailable}; error #0: ${detail}\n`)
    }
    case 'size':
    case 'list':
      return pause(client, { detail, what: 'cluster status check' }, step.isChecking, tools)
    case 'waiting':
      return pause(client, { detail, what: 'waiting for other nodes' }, true, tools)
    case 'paused':
      return undefined
    default:
      return unreachable(step)
  }
}

/** Source: the same, checkClusterRetry, waitNodesRetry and logAndBackoffForRetry. */
function pause(
  client: SizedClient,
  { detail, what }: { readonly detail: string; readonly what: string },
  isChecking: boolean,
  { system, say }: SizedTools,
): undefined {
  client.pauses += 1
  const length = pauseSeconds(client.pauses)
  const next = `retrying in ${pauseText(length)}`
  say('E', DISCOVERY, `error #0: ${detail}`)
  say('I', DISCOVERY, `${what}: error connecting to ${client.endpoint}, ${next}`)
  client.step = { kind: 'paused', isChecking }
  client.exchange = 0
  system.setTimer(PAUSE_TIMER, 0, seconds(length))
  return undefined
}
