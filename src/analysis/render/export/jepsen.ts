import type { Recorded } from '../../../world/trace/event.ts'
import { formatAction } from '../format-action.ts'
import { keyCallOf, type RegisterCall, textOf } from './register-call.ts'

/**
 * What clients asked of registers, and faults, as a history of Jepsen in EDN, an entry in each line: writes,
 * compare-and-swaps and reads by a quorum, of both versions' keys. Keys that end, or that are used as more than a
 * register, are left out. `etcdsim check` reads it again. A process whose answer is unknown never comes back.
 *
 * Source: jepsen.history.
 */
export function* renderJepsen(events: Iterable<Recorded>): Generator<string> {
  const others = noRegisters(events)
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
      const { kind } = event.does
      if (kind === 'request' || kind === 'find') continue
      const value = JSON.stringify(formatAction(event.does))
      yield entry(t, ':nemesis', `:type :info, :f :${kind}, :value ${value}`)
    } else if (event.kind === 'client.requested') {
      const call = keyCallOf(event)?.register
      if (call === undefined || others.has(call.key)) continue
      const process = free.shift() ?? processes++
      open.set(event.id, { call, process })
      yield entry(t, `${process}`, sayEntry('invoke', call, call.value))
    } else if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      const begun = open.get(event.id)
      if (begun === undefined) continue
      open.delete(event.id)
      const { call, process } = begun
      const { type, value } = event.kind === 'client.responded' ? outcomeOf(call, event) : UNKNOWN
      if (type !== 'info') free.push(process)
      yield entry(t, `${process}`, sayEntry(type, call, value ?? call.value))
    }
  }
}

const sayEntry = (type: string, { f, key }: RegisterCall, value: string): string =>
  `:type :${type}, :f :${f}, :value [${JSON.stringify(key)} ${value}]`

interface Outcome {
  readonly type: 'ok' | 'fail' | 'info'
  readonly value?: string
}

const UNKNOWN: Outcome = { type: 'info' }

function outcomeOf(
  { f, key }: RegisterCall,
  { status, body }: { readonly status: number; readonly body: string },
): Outcome {
  if (status >= 500) return UNKNOWN
  if (!key.startsWith('/')) return keysOutcome(f, status, body)
  if (f !== 'read') return { type: status < 300 ? 'ok' : 'fail' }
  if (status === 404) return { type: 'ok', value: 'nil' }
  const { node } = JSON.parse(body) as { readonly node?: { readonly value?: string } }
  return node?.value === undefined
    ? { type: 'fail' }
    : { type: 'ok', value: JSON.stringify(node.value) }
}

/** An answer of version 3 through the JSON gateway. */
function keysOutcome(f: RegisterCall['f'], status: number, body: string): Outcome {
  if (status !== 200) return { type: 'fail' }
  const { kvs = [], succeeded = false } = JSON.parse(body) as {
    readonly kvs?: readonly { readonly value?: string }[]
    readonly succeeded?: boolean
  }
  if (f === 'cas') return { type: succeeded ? 'ok' : 'fail' }
  if (f === 'write') return { type: 'ok' }
  const [found] = kvs
  return { type: 'ok', value: found === undefined ? 'nil' : JSON.stringify(textOf(found.value)) }
}

/** Keys to which something happened that no register knows. */
function noRegisters(events: Iterable<Recorded>): ReadonlySet<string> {
  const keys = new Set<string>()
  for (const { event } of events) {
    if (event.kind !== 'client.requested') continue
    const call = keyCallOf(event)
    if (call !== undefined && call.register === undefined) keys.add(call.key)
  }
  return keys
}
