import type { TraceEvent, TraceRecord } from '../../../world/runtime/trace-record.ts'
import type { Violation } from '../../invariants/invariant.ts'
import { formatRecord } from '../format-event.ts'

/** An event in the Trace Event Format. Times are in microseconds. */
type TraceEntry = Readonly<Record<string, unknown>>

const ROLE_THREAD = 1
const EVENT_THREAD = 2

/** Event kinds exported as instants. Client requests are exported as spans instead. */
const INSTANT_KINDS = /^(machine|process|unit|cluster|member|discovery|store|action|fault)\./

/** Event kinds that end the span of a machine's Raft role. */
const STOP_KINDS: ReadonlySet<TraceEvent['kind']> = new Set([
  'machine.crashed',
  'machine.powered-off',
  'process.exited',
])

/**
 * Renders a run for Perfetto or Chrome, with one process per machine. Raft roles are spans, terms
 * and applied indexes are counters, client requests are async spans, and other events are instants.
 *
 * Source: Chrome's "Trace Event Format"; Perfetto, "Importing legacy traces".
 */
export function renderPerfetto(
  events: Iterable<TraceRecord>,
  violations: readonly Violation[],
  endedAt: number,
): string {
  const entries: TraceEntry[] = []
  const machines = new Map<string, number>()
  const roles = new Map<number, { readonly name: string; readonly since: number }>()
  const pidOf = (machine: string): number => {
    const existing = machines.get(machine)
    if (existing !== undefined) return existing
    const pid = machines.size + 1
    machines.set(machine, pid)
    entries.push({ ph: 'M', pid, tid: 0, name: 'process_name', args: { name: machine } })
    entries.push({ ph: 'M', pid, tid: ROLE_THREAD, name: 'thread_name', args: { name: 'role' } })
    entries.push({ ph: 'M', pid, tid: EVENT_THREAD, name: 'thread_name', args: { name: 'events' } })
    return pid
  }
  const endRole = (pid: number, at: number): void => {
    const role = roles.get(pid)
    roles.delete(pid)
    if (role === undefined || at <= role.since) return
    const span = { ts: role.since, dur: at - role.since }
    entries.push({ ph: 'X', cat: 'raft', name: role.name, pid, tid: ROLE_THREAD, ...span })
  }
  for (const recorded of events) {
    const { t: ts, machine, event } = recorded
    const pid = pidOf(machine ?? 'outside')
    if (event.kind.startsWith('raft.became-') && 'term' in event) {
      endRole(pid, ts)
      roles.set(pid, { name: `${event.kind.slice(12)} ${event.term}`, since: ts })
      entries.push({ ph: 'C', name: 'term', pid, tid: 0, ts, args: { term: event.term } })
    } else if (event.kind === 'raft.applied') {
      entries.push({ ph: 'C', name: 'applied', pid, tid: 0, ts, args: { index: event.index } })
    } else if (event.kind === 'client.requested') {
      const name = `${event.method} ${event.url}`
      entries.push({ ph: 'b', cat: 'client', id: event.id, name, pid, tid: EVENT_THREAD, ts })
    } else if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      const outcome = event.kind === 'client.responded' ? `${event.status}` : event.failure
      const args = { response: outcome }
      entries.push({
        ph: 'e',
        cat: 'client',
        id: event.id,
        name: event.id,
        pid,
        tid: EVENT_THREAD,
        ts,
        args,
      })
    } else if (INSTANT_KINDS.test(event.kind)) {
      entries.push({
        ph: 'i',
        s: 't',
        name: formatRecord(recorded),
        cat: event.kind,
        pid,
        tid: EVENT_THREAD,
        ts,
      })
    }
    if (STOP_KINDS.has(event.kind)) {
      const isEtcd = !('program' in event) || event.program === 'etcd'
      if (isEtcd) endRole(pid, ts)
    }
  }
  for (const pid of [...roles.keys()]) endRole(pid, endedAt)
  // Violations are not part of the trace. Each becomes a global instant, drawn across all machines.
  for (const { at: ts, invariant, message } of violations) {
    const name = `${invariant} is violated: ${message}`
    const pid = pidOf('outside')
    entries.push({ ph: 'i', s: 'g', name, cat: 'invariant.violated', pid, tid: EVENT_THREAD, ts })
  }
  return JSON.stringify({ displayTimeUnit: 'ms', traceEvents: entries })
}
