import { hostOf, isLocalAddress } from '../../../base/address.ts'
import type { RequestAction } from '../../../world/actions/action-properties.ts'
import type { TraceEvent, TraceRecord } from '../../../world/trace-record.ts'
import {
  collectOutcomes,
  createRepetitionFilter,
  type RequestOutcome,
  updateOutcomes,
} from '../../requests/outcome.ts'
import {
  describeEtcdctlCall,
  formatEtcdctlExit,
  formatEtcdctlOutput,
  isUnsuccessfulExit,
} from '../format-etcdctl.ts'
import { formatConnectionFailure } from '../format-event.ts'
import {
  type ClientCall,
  describeClientCall,
  formatCompletedCall,
  isErrorResponse,
  revealsEtcd04,
} from '../format-http.ts'
import { extractResult, type PlaybackMachine } from './messages.ts'

/** A request or an etcdctl command, as its client sees it. */
export interface ClientOperation {
  /** The name of the step that sends the request. */
  readonly id: string
  /** A description of the request, such as `writes /colour: red`. */
  readonly request: string
  /** The machine that the client contacts; empty if it may contact several. */
  readonly via: string
  /** The successive states of the operation, starting with `pending`. */
  readonly states: readonly OperationState[]
}

export interface OperationState {
  readonly seq: number
  /**
   * The state of the operation. A long-running command, such as a watch, stays `pending` while it
   * prints output.
   */
  readonly kind: 'pending' | 'succeeded' | 'failed'
  readonly text: string
}

export const OPERATION_MARKS = { pending: '…', succeeded: '✓', failed: '✕' } as const

/** Finds the client operations of a run, in the order in which they start. */
export function findClientOperations(
  events: readonly TraceRecord[],
  machines: readonly PlaybackMachine[],
): readonly ClientOperation[] {
  const outcomes = new Map<string, RequestOutcome>()
  const operations = new Map<RequestAction, ClientOperation & { states: OperationState[] }>()
  const isV04 = events.some(revealsEtcd04)
  const isFolded = createRepetitionFilter(collectOutcomes(events))
  for (const recorded of events) {
    if (isFolded(recorded)) continue
    const outcome = updateOutcomes(outcomes, recorded)
    if (outcome === undefined) continue
    const { seq, event } = recorded
    const { action } = outcome
    if (event.kind === 'client.requested' || event.kind === 'etcdctl.started') {
      const { description, value } =
        event.kind === 'client.requested'
          ? describeClientCall(event, isV04)
          : describeEtcdctlCall(event)
      operations.set(action, {
        id: action.id,
        request: value === '' ? description : `${description}: ${value}`,
        via: findContactedMachine(outcome, machines),
        states: [{ seq, kind: 'pending', text: 'waiting' }],
      })
    }
    const state = toOperationState(outcome, event, isV04)
    if (state !== undefined) operations.get(action)?.states.push({ seq, ...state })
  }
  return [...operations.values()]
}

/** Returns, for each machine, the operation that has last begun or ended between two events. */
export function listChangedOperations(
  operations: readonly ClientOperation[],
  afterSeq: number,
  untilSeq: number,
) {
  const changed = operations.flatMap(({ id, request, via, states }) => {
    const state = states.findLast(({ seq }) => seq <= untilSeq)
    return state !== undefined && state.seq > afterSeq ? { id, request, via, state } : []
  })
  return changed.filter((a) => !changed.some((b) => b.via === a.via && b.state.seq > a.state.seq))
}

/** Returns the machine that a request is sent to, or an empty string if there are several. */
function findContactedMachine(
  { action, http }: RequestOutcome,
  machines: readonly PlaybackMachine[],
): string {
  const [url, other] = action.kind === 'etcdctl' ? action.endpoints : [http?.event.url]
  if (url === undefined || other !== undefined) return ''
  const host = hostOf(url)
  const isLocal = isLocalAddress(host)
  const target = machines.find(({ name, ip }) =>
    isLocal ? name === action.from : ip === host || name === host,
  )
  return target?.name ?? ''
}

/** Returns the state of an operation after one of its events, if the event changes it. */
function toOperationState(
  { action, http }: RequestOutcome,
  event: TraceEvent,
  isV04: boolean,
): Omit<OperationState, 'seq'> | undefined {
  if (event.kind === 'client.failed') {
    return { kind: 'failed', text: formatConnectionFailure(event.failure) }
  }
  if (event.kind === 'client.responded' && http !== null) {
    const call = describeClientCall(http.event, isV04)
    return toResult(call, formatCompletedCall(call, event), isErrorResponse(call, event))
  }
  if (action.kind !== 'etcdctl') return undefined
  const call = describeEtcdctlCall(action)
  if (event.kind === 'etcdctl.output') {
    return { kind: 'pending', text: formatEtcdctlOutput(call, event.text) }
  }
  if (event.kind !== 'etcdctl.exited') return undefined
  return toResult(call, formatEtcdctlExit(call, event), isUnsuccessfulExit(call, event))
}

const toResult = (call: ClientCall, text: string, isFailure: boolean) =>
  ({ kind: isFailure ? 'failed' : 'succeeded', text: extractResult(call, text) }) as const
