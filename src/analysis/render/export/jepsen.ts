// Exporters to the formats of other tools. `jepsen.ts` writes client operations as a Jepsen
// history, using
// `register-call.ts` to classify requests. `perfetto.ts` and `shiviz.ts` convert trace records to
// timelines.
// `plantuml.ts` and `svg.ts` draw walkthrough rows as sequence diagrams. `exportRun` in
// `harness/run/view`
// selects the exporter.

import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import { formatAction } from '../format-action.ts'
import { decodeBase64Text, parseKeyCall, type RegisterCall } from './register-call.ts'

const NOT_FAULTS: ReadonlySet<string> = new Set([
  'request',
  'raw-request',
  'workload',
  'select',
  'trigger',
])

/**
 * Renders register operations and faults as a Jepsen history in EDN, one entry per line. It
 * includes writes, compare-and-swaps and quorum reads from both the v2 and v3 APIs. Keys that
 * expire, are deleted or are otherwise not used as plain registers are omitted. As in Jepsen, a
 * process is not reused after an indeterminate result. `etcdsim check-history` reads this format.
 *
 * Source: jepsen.history.
 */
export function* renderJepsen(events: Iterable<TraceRecord>): Generator<string> {
  const excludedKeys = [...findNonRegisterKeys(events)]
  // Deleting a v2 directory also deletes the keys in it.
  const isExcluded = (key: string) =>
    excludedKeys.some((other) => key === other || key.startsWith(`${other}/`))
  const open = new Map<string, { readonly call: RegisterCall; readonly process: number }>()
  const free: number[] = []
  let processes = 0
  let index = 0
  const entry = (t: number, process: string, rest: string): string => {
    const line = `{:index ${index}, :time ${t * 1000}, :process ${process}, ${rest}}`
    index += 1
    return line
  }
  for (const { t, event } of events) {
    if (event.kind === 'action.applied') {
      const { kind } = event.action
      if (NOT_FAULTS.has(kind)) continue
      const value = JSON.stringify(formatAction(event.action))
      yield entry(t, ':nemesis', `:type :info, :f :${kind}, :value ${value}`)
    } else if (event.kind === 'client.requested') {
      const call = parseKeyCall(event)?.register
      if (call === undefined || isExcluded(call.key)) continue
      const process = free.shift() ?? processes++
      open.set(event.id, { call, process })
      yield entry(t, `${process}`, formatOperation('invoke', call, call.value))
    } else if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      const pending = open.get(event.id)
      if (pending === undefined) continue
      open.delete(event.id)
      const { call, process } = pending
      const { type, value } = event.kind === 'client.responded' ? toOutcome(call, event) : UNKNOWN
      if (type !== 'info') free.push(process)
      yield entry(t, `${process}`, formatOperation(type, call, value ?? call.value))
    }
  }
}

const formatOperation = (type: string, { f, key }: RegisterCall, value: string): string =>
  `:type :${type}, :f :${f}, :value [${JSON.stringify(key)} ${value}]`

interface Outcome {
  readonly type: 'ok' | 'fail' | 'info'
  readonly value?: string
}

const UNKNOWN: Outcome = { type: 'info' }

function toOutcome(
  { f, key }: RegisterCall,
  { status, body }: { readonly status: number; readonly body: string },
): Outcome {
  if (status >= 500) return UNKNOWN
  if (!key.startsWith('/')) return toV3Outcome(f, status, body)
  if (f !== 'read') return { type: status < 300 ? 'ok' : 'fail' }
  if (status === 404) return { type: 'ok', value: 'nil' }
  const { node } = JSON.parse(body) as { readonly node?: { readonly value?: string } }
  return node?.value === undefined
    ? { type: 'fail' }
    : { type: 'ok', value: JSON.stringify(node.value) }
}

/** Interprets a v3 response from the JSON gateway. */
function toV3Outcome(f: RegisterCall['f'], status: number, body: string): Outcome {
  if (status !== 200) return { type: 'fail' }
  const { kvs = [], succeeded = false } = JSON.parse(body) as {
    readonly kvs?: readonly { readonly value?: string }[]
    readonly succeeded?: boolean
  }
  if (f === 'cas') return { type: succeeded ? 'ok' : 'fail' }
  if (f === 'write') return { type: 'ok' }
  const [found] = kvs
  return {
    type: 'ok',
    value: found === undefined ? 'nil' : JSON.stringify(decodeBase64Text(found.value)),
  }
}

/** Returns the keys targeted by any operation that the register model does not support. */
function findNonRegisterKeys(events: Iterable<TraceRecord>): ReadonlySet<string> {
  const keys = new Set<string>()
  for (const { event } of events) {
    if (event.kind !== 'client.requested') continue
    const call = parseKeyCall(event)
    if (call !== undefined && call.register === undefined) keys.add(call.key)
  }
  return keys
}
