import { hostOf, isLocalAddress } from '../../../base/address.ts'
import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import { describeEtcdctlCall, formatEtcdctlExit, formatEtcdctlOutput } from '../format-etcdctl.ts'
import { formatConnectionFailure } from '../format-event.ts'
import {
  type ClientCall,
  describeClientCall,
  formatCompletedCall,
  isErrorResponse,
} from '../format-http.ts'
import type { PlaybackMachine } from './messages.ts'

/** A request or an etcdctl command, as its client sees it. */
export interface ClientOperation {
  /** A description of the request, such as `writes /colour: red`. */
  readonly request: string
  /** The machine that the client contacts; empty if it may contact several. */
  readonly via: string
  /** The successive states of the operation, starting with `pending`. */
  readonly states: readonly OperationState[]
}

export interface OperationState {
  readonly seq: number
  /** A long-running command, such as a watch, stays pending while it prints. */
  readonly kind: 'pending' | 'succeeded' | 'failed'
  readonly text: string
}

type Event = TraceRecord['event']
/**
 * Returns the new state of one operation after an event, or undefined if the event does not affect
 * the operation.
 */
type OperationTracker = (event: Event) => Omit<OperationState, 'seq'> | undefined

/** Finds the client operations of a run, in the order in which they start. */
export function findClientOperations(
  events: readonly TraceRecord[],
  machines: readonly PlaybackMachine[],
): readonly ClientOperation[] {
  const operations: ClientOperation[] = []
  const open = new Map<
    string,
    { readonly states: OperationState[]; readonly track: OperationTracker }
  >()
  const endpoints = new Map<string, readonly string[]>()
  for (const { seq, machine, event } of events) {
    // Skip the requests that the discovery service sends to its own etcd backend.
    if (machine === 'discovery') continue
    if (event.kind === 'action.applied' && event.action.kind === 'etcdctl') {
      endpoints.set(event.action.id, event.action.endpoints)
    }
    if (event.kind === 'client.requested' || event.kind === 'etcdctl.started') {
      const [url = '', other] = 'url' in event ? [event.url] : (endpoints.get(event.id) ?? [])
      const host = other === undefined ? hostOf(url) : ''
      const isLocal = isLocalAddress(host)
      const target = machines.find(({ name, ip }) =>
        isLocal ? name === machine : host !== '' && (ip === host || name === host),
      )
      const [{ description, value }, track] = startTracking(event)
      const states: OperationState[] = [{ seq, kind: 'pending', text: 'waiting' }]
      const request = value === '' ? description : `${description}: ${value}`
      operations.push({ request, via: target?.name ?? '', states })
      open.set(event.id, { states, track })
    } else if ('id' in event && typeof event.id === 'string') {
      const operation = open.get(event.id)
      const state = operation?.track(event)
      if (state !== undefined) operation?.states.push({ seq, ...state })
    }
  }
  return operations
}

function startTracking(
  start: Extract<Event, { readonly kind: 'client.requested' | 'etcdctl.started' }>,
): readonly [ClientCall, OperationTracker] {
  if (start.kind === 'client.requested') {
    const call = describeClientCall(start)
    const track: OperationTracker = (event) => {
      if (event.kind === 'client.failed') {
        return { kind: 'failed', text: formatConnectionFailure(event.failure) }
      }
      if (event.kind !== 'client.responded') return undefined
      return toResult(call, formatCompletedCall(call, event), isErrorResponse(call, event))
    }
    return [call, track]
  }
  const call = describeEtcdctlCall(start)
  const track: OperationTracker = (event) => {
    if (event.kind === 'etcdctl.output') {
      return { kind: 'pending', text: formatEtcdctlOutput(call, event.text) }
    }
    if (event.kind !== 'etcdctl.exited') return undefined
    return toResult(call, formatEtcdctlExit(call, event), event.code !== 0)
  }
  return [call, track]
}

/**
 * Extracts the result from the text of a finished call, by removing the part that describes the
 * request.
 */
function toResult({ description, value }: ClientCall, text: string, isFailure: boolean) {
  const rest = text.replace(description, '').replace(/^: /, '')
  const result = rest === value ? '' : rest.replace(value && `${value}, `, '')
  return { kind: isFailure ? 'failed' : 'succeeded', text: result || 'OK' } as const
}
