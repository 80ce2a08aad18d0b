import type { TraceRecord } from '../../world/trace-record.ts'

/** The data needed to attribute a machine's journal lines to its units. */
export interface JournalUnits {
  /** Programs started by each unit, e.g. "etcd.service" -> "etcd". */
  readonly programs: ReadonlyMap<string, ReadonlySet<string>>
  /** Unit names, keyed by the description that systemd uses in its messages. */
  readonly described: ReadonlyMap<string, string>
}

interface UnitCollector {
  readonly programs: Map<string, Set<string>>
  readonly described: Map<string, string>
  readonly processes: Map<number, string>
  /** The unit description in systemd's last message, if that was "Starting ...". */
  starting: string | undefined
}

const STARTING = /^Starting (.*)\.\.\.$/s

/** Collects each machine's units from the trace. */
export function collectJournalUnits(
  events: Iterable<TraceRecord>,
): ReadonlyMap<string, JournalUnits> {
  const machines = new Map<string, UnitCollector>()
  for (const { machine, event } of events) {
    if (machine === null) continue
    let collector = machines.get(machine)
    if (collector === undefined) {
      collector = {
        programs: new Map(),
        described: new Map(),
        processes: new Map(),
        starting: undefined,
      }
      machines.set(machine, collector)
    }
    if (event.kind === 'journal.line') {
      if (event.source === 'systemd') collector.starting = STARTING.exec(event.text)?.[1]
    } else if (event.kind === 'unit.started') {
      collector.processes.set(event.process, event.unit)
      // This event falls between systemd's "Starting" and "Started" messages.
      if (collector.starting !== undefined) collector.described.set(collector.starting, event.unit)
    } else if (event.kind === 'process.started') {
      addProgram(collector, event.process, event.program)
    }
  }
  return machines
}

function addProgram(
  { programs, processes }: UnitCollector,
  process: number,
  program: string,
): void {
  const unit = processes.get(process)
  if (unit === undefined) return
  const existing = programs.get(unit)
  if (existing === undefined) programs.set(unit, new Set([program]))
  else existing.add(program)
}

const ABOUT_DESCRIBED =
  /^(?:Starting|Started|Stopping|Stopped|Reloading|Reloaded|Finished|Failed to start|Dependency failed for) (.*?)(?:\.\.\.|\.)$/s
const ABOUT_NAMED = /^([\w@:.\\-]+\.(?:service|target|timer|socket|mount)): /

/** Returns the unit that a systemd message refers to, if any. */
export function unitOfSystemdLine(units: JournalUnits, text: string): string | undefined {
  const described = ABOUT_DESCRIBED.exec(text)?.[1]
  if (described !== undefined) return units.described.get(described)
  return ABOUT_NAMED.exec(text)?.[1]
}
