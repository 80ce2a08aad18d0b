// The record of a client request.
//
// A request begins with one of three actions (`request`, `raw-request`, `etcdctl`) and ends
// with one of three events (`client.responded`, `client.failed`, `etcdctl.exited`). `advanceOutcome`
// folds these and the events in between into a `RequestOutcome`. Assertions, reports, renderers
// and front ends read that record instead of pairing the events themselves. `concludeRequest`
// says whether it has succeeded, was refused, or has an unknown outcome.

import { decodeUtf8 } from '../../base/text/utf8.ts'
import type { SimTime } from '../../base/time.ts'
import { type KeysRoute, routeOf } from '../../etcd/api/route.ts'
import type { KeyRequest, KeyResult } from '../../etcd/client/key-request.ts'
import type { EtcdctlExited } from '../../etcd/etcdctl/event.ts'
import type { ConnectionFailure, GrpcBody, Headers } from '../../sim/network/http.ts'
import {
  getLifetime,
  isRequestAction,
  type RequestAction,
} from '../../world/actions/action-properties.ts'
import type { TraceEvent, TraceRecord } from '../../world/trace-record.ts'
import { parseV2Result } from './v2-result.ts'

/** The state of an HTTP request or etcdctl command, after the events seen so far. */
export interface RequestOutcome {
  readonly action: RequestAction
  /** When the action was applied. */
  readonly sentAt: SimTime
  /**
   * The `client.requested` event, with the method and URL. Null for etcdctl, and until the client
   * sends the request.
   */
  readonly http: TraceRecord<Extract<TraceEvent, { readonly kind: 'client.requested' }>> | null
  /** When a command first printed output before exiting, or null if it has not. */
  readonly firstOutputAt: SimTime | null
  /** Null while the request is pending or streaming. */
  readonly endedAt: SimTime | null
  readonly status: number | null
  /** The response headers. */
  readonly headers: Headers
  readonly failure: ConnectionFailure | null
  readonly exitCode: number | null
  /** The last event of a command, once it has ended. */
  readonly exit?: EtcdctlExited
  /** The first part of a gRPC response, once it has arrived. */
  readonly grpc?: GrpcBody
  /** The output of a command, or the bytes of a response body. See `readOutput`. */
  readonly text: string
  /**
   * The decoded result of a `put`, `get`, `delete` or `watch` step, with either API. Null until the
   * response arrives, and after any failure except a v2 "Key not found".
   */
  readonly result: KeyResult | null
  /** True if a `disconnect` step ended the request. */
  readonly isDisconnected: boolean
}

const NO_RESULT = {
  http: null,
  firstOutputAt: null,
  endedAt: null,
  status: null,
  headers: [],
  failure: null,
  exitCode: null,
  text: '',
  result: null,
  isDisconnected: false,
} as const

/** The kinds of events that belong to a request. */
export const REQUEST_EVENT_KINDS: ReadonlySet<TraceEvent['kind']> = new Set([
  'action.applied',
  'client.requested',
  'client.head',
  'client.chunk',
  'client.responded',
  'client.failed',
  'etcdctl.started',
  'etcdctl.output',
  'etcdctl.exited',
] as const)

/** Matches the limit on the text in `client.responded` and `etcdctl.exited` events. */
export const MAX_OUTPUT_LENGTH = 1_048_576

/** Returns the route of an HTTP request to the v2 keys API, and undefined for any other action. */
export function keysRouteOf(action: RequestAction): KeysRoute | undefined {
  const route = action.kind === 'etcdctl' ? undefined : routeOf(action)
  return route?.kind === 'keys' ? route : undefined
}

/** Returns the `put`, `get`, `delete` or `watch` step that an etcdctl command carries out, if any. */
export const keyRequestOf = (action: RequestAction | undefined): KeyRequest | undefined =>
  action?.kind === 'etcdctl' ? action.keyRequest : undefined

/** Returns true if the outcome of an action can have a `result`. */
export const isKeyRequest = (action: RequestAction): boolean =>
  (keyRequestOf(action) ?? keysRouteOf(action)) !== undefined

/** Returns the ID of the request that an event is about, if any. */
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
  recorded: TraceRecord,
): RequestOutcome | null {
  const { t, event } = recorded
  if (event.kind === 'action.applied' && isRequestAction(event.action)) {
    return { action: event.action, sentAt: t, ...NO_RESULT }
  }
  if (outcome === null || outcome.endedAt !== null) return outcome
  const append = (more: string): RequestOutcome =>
    outcome.text.length < MAX_OUTPUT_LENGTH ? { ...outcome, text: outcome.text + more } : outcome
  switch (event.kind) {
    case 'action.applied':
      return { ...outcome, isDisconnected: true }
    case 'client.requested':
      return { ...outcome, http: { ...recorded, event } }
    case 'client.head':
      return { ...outcome, status: event.status, headers: event.headers }
    case 'client.chunk':
      return event.grpc && !outcome.grpc ? { ...outcome, grpc: event.grpc } : append(event.body)
    case 'etcdctl.output':
      return { ...append(event.text), firstOutputAt: outcome.firstOutputAt ?? t }
    case 'client.responded':
      return {
        ...outcome,
        endedAt: t,
        status: event.status,
        headers: event.headers,
        text: event.body,
        result: parseV2Result(keysRouteOf(outcome.action), decodeUtf8(event.body)),
      }
    case 'client.failed':
      return { ...outcome, endedAt: t, failure: event.failure }
    case 'etcdctl.exited':
      return {
        ...outcome,
        endedAt: t,
        exitCode: event.code,
        exit: event,
        text: event.output,
        result: event.result ?? null,
      }
    default:
      return outcome
  }
}

/**
 * Applies a trace record to `outcomes`, which is keyed by request ID. Returns the new outcome of the
 * request that the record belongs to, or undefined if it belongs to none.
 */
export function updateOutcomes(
  outcomes: Map<string, RequestOutcome>,
  recorded: TraceRecord,
): RequestOutcome | undefined {
  const id = requestIdOf(recorded)
  const outcome = id === undefined ? null : advanceOutcome(outcomes.get(id) ?? null, recorded)
  if (outcome === null) return undefined
  outcomes.set(outcome.action.id, outcome)
  return outcome
}

/** Returns the latest outcome of each request in a trace, by request ID, in the order of sending. */
export function collectOutcomes(
  events: Iterable<TraceRecord>,
): ReadonlyMap<string, RequestOutcome> {
  const outcomes = new Map<string, RequestOutcome>()
  for (const recorded of events) updateOutcomes(outcomes, recorded)
  return outcomes
}

/**
 * Returns a predicate for the events that a summary of a run leaves out. Of a step with `repeat`, it
 * keeps the first request, and the first that did not succeed.
 */
export function createRepetitionFilter(
  outcomes: ReadonlyMap<string, RequestOutcome>,
): (recorded: TraceRecord) => boolean {
  const firstFailures = new Map<string, string>()
  for (const outcome of outcomes.values()) {
    const { id, repetition } = outcome.action
    if (repetition && !firstFailures.has(repetition.step) && !hasSucceeded(outcome))
      firstFailures.set(repetition.step, id)
  }
  return (recorded) => {
    const id = requestIdOf(recorded) ?? ''
    const step = outcomes.get(id)?.action.repetition?.step
    return step !== undefined && id !== step && id !== firstFailures.get(step)
  }
}

/** Returns the output or response body as text. */
export const readOutput = ({ action, text }: RequestOutcome): string =>
  decodeOutput(action.kind, text)

/** Decodes a text like `RequestOutcome.text`, which for an HTTP request consists of bytes. */
export const decodeOutput = (kind: RequestAction['kind'], text: string): string =>
  kind === 'etcdctl' ? text : decodeUtf8(text)

/** What an event does to the output or response body of a request. */
export interface OutputChange {
  readonly text: string
  /** True if the text takes the place of the earlier output, as the error of a killed command does. */
  readonly replaces?: boolean
}

/** Returns what an event adds to the output or response body, even if `text` has no room for it. */
export function getOutputChange(
  before: RequestOutcome | null,
  { event }: TraceRecord,
): OutputChange {
  if (before === null || before.endedAt !== null) return { text: '' }
  const endWith = (text: string): OutputChange =>
    text.startsWith(before.text)
      ? { text: text.slice(before.text.length) }
      : { text, replaces: true }
  switch (event.kind) {
    case 'etcdctl.output':
      return { text: event.text }
    case 'client.chunk':
      return { text: event.body }
    case 'etcdctl.exited':
      return endWith(event.output)
    case 'client.responded':
      return endWith(event.body)
    default:
      return { text: '' }
  }
}

export const isSuccessStatus = (status: number): boolean => status >= 200 && status < 300

/** Returns true if a v2 watch has ended without an event. Its status of 200 was sent beforehand. */
export const isEmptyWatch = ({ action, endedAt, status, text }: RequestOutcome): boolean =>
  endedAt !== null && status === 200 && text === '' && keysRouteOf(action)?.operation === 'watch'

/**
 * Returns true after a connection failure, a status other than 2xx, a non-zero exit code, or a v2
 * watch that timed out. A read of a missing key has not failed, although the v2 API responds with 404.
 */
export function hasFailed(outcome: RequestOutcome): boolean {
  const { failure, status, exitCode, result } = outcome
  if (failure !== null || (exitCode ?? 0) !== 0) return true
  if (result?.values !== undefined) return false
  return (status !== null && !isSuccessStatus(status)) || isEmptyWatch(outcome)
}

/** Returns true if the request has completed successfully, or is streaming its response. */
export function hasSucceeded(outcome: RequestOutcome): boolean {
  if (hasFailed(outcome)) return false
  if (outcome.endedAt !== null || outcome.status !== null) return true
  return outcome.text !== '' && getLifetime(outcome.action) !== 'finite'
}
