import type { Recorded } from '../../../world/trace/event.ts'
import { describe } from '../format-event.ts'

/** One entry of a trace that Perfetto and Chrome read; times in microseconds. */
type TraceEntry = Readonly<Record<string, unknown>>

const ROLES = 1
const EVENTS = 2

/** What else happened on a machine: requests of clients are spans of their own. */
const SHOWN = /^(machine|process|unit|cluster|member|discovery|store|intervention|fault|check)\./

/**
 * A run as trace events: a process for each machine, with its roles as spans, what happened as instants, terms and
 * applied entries as counters, and clients' requests as spans that may overlap.
 *
 * Source: Chrome's "Trace Event Format"; Perfetto, "Importing legacy traces".
 */
export function renderPerfetto(events: Iterable<Recorded>, endedAt: number): string {
  const entries: TraceEntry[] = []
  const machines = new Map<string, number>()
  const roles = new Map<number, { readonly name: string; readonly since: number }>()
  const pidOf = (machine: string): number => {
    const known = machines.get(machine)
    if (known !== undefined) return known
    const pid = machines.size + 1
    machines.set(machine, pid)
    entries.push({ ph: 'M', pid, tid: 0, name: 'process_name', args: { name: machine } })
    entries.push({ ph: 'M', pid, tid: ROLES, name: 'thread_name', args: { name: 'role' } })
    entries.push({ ph: 'M', pid, tid: EVENTS, name: 'thread_name', args: { name: 'events' } })
    return pid
  }
  const endRole = (pid: number, at: number): void => {
    const role = roles.get(pid)
    roles.delete(pid)
    if (role === undefined || at <= role.since) return
    const span = { ts: role.since, dur: at - role.since }
    entries.push({ ph: 'X', cat: 'raft', name: role.name, pid, tid: ROLES, ...span })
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
      entries.push({ ph: 'b', cat: 'client', id: event.id, name, pid, tid: EVENTS, ts })
    } else if (event.kind === 'client.responded' || event.kind === 'client.failed') {
      const what = event.kind === 'client.responded' ? `${event.status}` : event.failure
      const args = { answer: what }
      entries.push({
        ph: 'e',
        cat: 'client',
        id: event.id,
        name: event.id,
        pid,
        tid: EVENTS,
        ts,
        args,
      })
    } else if (SHOWN.test(event.kind)) {
      entries.push({
        ph: 'i',
        s: 't',
        name: describe(recorded),
        cat: event.kind,
        pid,
        tid: EVENTS,
        ts,
      })
    }
    if (/^(machine.(crashed|powered-off)|process.exited)$/.test(event.kind)) {
      const isEtcd = !('program' in event) || event.program === 'etcd'
      if (isEtcd) endRole(pid, ts)
    }
  }
  for (const pid of [...roles.keys()]) endRole(pid, endedAt)
  return JSON.stringify({ displayTimeUnit: 'ms', traceEvents: entries })
}
