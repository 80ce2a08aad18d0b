import type { SimTime } from '../../../base/time.ts'
import { parseEtcdctlArgs } from '../../../etcd/etcdctl/command-line.ts'
import { type ConnectionFailure, decodeUtf8 } from '../../../sim/network/http.ts'
import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import { isRequestAction, type RequestAction } from '../../scenario/steps/registry.ts'

/** What has become of an HTTP request or etcdctl command so far. */
export interface RequestOutcome {
  readonly action: RequestAction
  readonly sentAt: SimTime
  /** Null while it is pending or streaming. */
  readonly endedAt: SimTime | null
  readonly status: number | null
  readonly failure: ConnectionFailure | null
  readonly exitCode: number | null
  /** The output of a command, or the bytes of a response body. See `readOutput`. */
  readonly text: string
  /** True if a `disconnect` step ended it. */
  readonly isDisconnected: boolean
}

/** The kinds of events that change a `RequestOutcome`. */
export const REQUEST_EVENT_KINDS: ReadonlySet<string> = new Set([
  'action.applied',
  'client.head',
  'client.chunk',
  'client.responded',
  'client.failed',
  'etcdctl.output',
  'etcdctl.exited',
])

/** Matches the limit on the text in `client.responded` and `etcdctl.exited` events. */
const MAX_TEXT_LENGTH = 1_048_576

/** Returns the name of the request that an event is about, if any. */
export function requestIdOf({ event }: TraceRecord): string | undefined {
  if (!REQUEST_EVENT_KINDS.has(event.kind)) return undefined
  if (event.kind !== 'action.applied') return 'id' in event ? event.id : undefined
  const { action } = event
  return isRequestAction(action) || action.kind === 'disconnect' ? action.id : undefined
}

/**
 * Returns the outcome after one more event of the request.
 * @param outcome Null if the request has not been sent.
 */
export function advanceOutcome(
  outcome: RequestOutcome | null,
  { t, event }: TraceRecord,
): RequestOutcome | null {
  if (event.kind === 'action.applied' && isRequestAction(event.action)) {
    const empty = { endedAt: null, status: null, failure: null, exitCode: null, text: '' }
    return { action: event.action, sentAt: t, ...empty, isDisconnected: false }
  }
  if (outcome === null || outcome.endedAt !== null) return outcome
  const append = (more: string): RequestOutcome =>
    outcome.text.length < MAX_TEXT_LENGTH ? { ...outcome, text: outcome.text + more } : outcome
  switch (event.kind) {
    case 'action.applied':
      return { ...outcome, isDisconnected: true }
    case 'client.head':
      return { ...outcome, status: event.status }
    case 'client.chunk':
      return append(event.body)
    case 'etcdctl.output':
      return append(event.text)
    case 'client.responded':
      return { ...outcome, endedAt: t, status: event.status, text: event.body }
    case 'client.failed':
      return { ...outcome, endedAt: t, failure: event.failure }
    case 'etcdctl.exited':
      return { ...outcome, endedAt: t, exitCode: event.code, text: event.output }
    default:
      return outcome
  }
}

/** Returns the output or response body as text, from an offset into `outcome.text`. */
export const readOutput = ({ action, text }: RequestOutcome, offset = 0): string =>
  action.kind === 'etcdctl' ? text.slice(offset) : decodeUtf8(text.slice(offset))

export const isSuccessStatus = (status: number): boolean => status >= 200 && status < 300

/** Returns true after a connection failure, a status other than 2xx, or a non-zero exit code. */
export const hasFailed = ({ failure, status, exitCode }: RequestOutcome): boolean =>
  failure !== null || (status !== null && !isSuccessStatus(status)) || (exitCode ?? 0) !== 0

/** Returns true if the request has completed successfully, or is streaming its response. */
export function hasSucceeded(outcome: RequestOutcome): boolean {
  if (hasFailed(outcome)) return false
  if (outcome.endedAt !== null || outcome.status !== null) return true
  return outcome.text !== '' && getLifetime(outcome.action) !== 'finite'
}

/**
 * Classifies a request by how it normally ends. A `holding` command prints once it has its lock,
 * leadership or lease, and then keeps running. A `listening` one may never print anything.
 */
export function getLifetime(action: RequestAction): 'finite' | 'holding' | 'listening' {
  const line = action.kind === 'etcdctl' ? parseEtcdctlArgs(action.args) : undefined
  if (line === undefined || 'kind' in line) return 'finite'
  const { name, flags, positionals } = line
  if (name === 'watch' || flags.get('listen') === 'true') return 'listening'
  const isHolding =
    name === 'elect' ||
    (name === 'lock' && positionals.length === 1) ||
    (name === 'lease keep-alive' && flags.get('once') !== 'true')
  return isHolding ? 'holding' : 'finite'
}
