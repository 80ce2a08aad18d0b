import { formatConnectionFailure } from '../../analysis/render/format-event.ts'
import type { JournalRow, Playback } from '../../analysis/render/playback/playback.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import type { Fault } from './fault.ts'

const COMMAND_ID_PREFIX = 'typed-'
const COMMAND_EVENT_KINDS = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'etcdctl.started',
  'etcdctl.output',
  'etcdctl.exited',
])

/** Splits a `command` fault into its machine and command line, and assigns it a request ID. */
export function parseCommandFault({ target }: Fault, position: number) {
  const [machine = '', ...words] = target.split(' ')
  return { machine, line: words.join(' '), id: `${COMMAND_ID_PREFIX}${position}` }
}

/** The commands of a run and their output, as journal rows. */
export interface CommandLog {
  readonly rows: readonly JournalRow[]
  /** For each command that the user entered, the sequence number of its last event. */
  readonly responseSeqs: readonly number[]
}

/** Collects the user's commands and the scenario's own etcdctl commands, with their output. */
export function collectCommands(simulation: Simulation, faults: readonly Fault[]): CommandLog {
  const commands = new Map(
    faults.map((fault, position) => {
      const { machine, line, id } = parseCommandFault(fault, position)
      return [id, { machine, line }]
    }),
  )
  const printed = new Map<string, string>()
  const rows: JournalRow[] = []
  const responseSeqs = new Map<string, number>()
  for (const { seq, t, machine, event } of simulation.eventsOfKind(COMMAND_EVENT_KINDS)) {
    if (!('id' in event) || typeof event.id !== 'string') continue
    const command = commands.get(event.id)
    if (command === undefined && !event.kind.startsWith('etcdctl.')) continue
    const output = formatCommandEvent(event, command?.line, printed.get(event.id) ?? '').trimEnd()
    if (event.kind === 'etcdctl.output') {
      printed.set(event.id, (printed.get(event.id) ?? '') + event.text)
    }
    if (command !== undefined) responseSeqs.set(event.id, seq)
    const at = command?.machine ?? machine
    if (output !== '' && at !== null) rows.push({ seq, t, machine: at, text: output })
  }
  return { rows, responseSeqs: [...responseSeqs.values()] }
}

/** Formats a command event as terminal text. `printed` is the command's output so far. */
function formatCommandEvent(
  event: TraceRecord['event'],
  line: string | undefined,
  printed: string,
): string {
  switch (event.kind) {
    case 'client.responded':
      return event.body || `${event.status}`
    case 'client.failed':
      return `No response: ${formatConnectionFailure(event.failure)}`
    case 'etcdctl.output':
      return event.text
    case 'etcdctl.exited':
      return event.output.slice(printed.length) || (event.code === 0 ? '' : `exit ${event.code}`)
    case 'etcdctl.started':
      return `$ ${line ?? `etcdctl ${event.args.join(' ')}`}`
    default:
      return `$ ${line}`
  }
}

/** Returns the playback with `rows` merged into its journal, in event order. */
export function withJournalRows(playback: Playback, rows: readonly JournalRow[]): Playback {
  if (rows.length === 0) return playback
  return { ...playback, journal: [...playback.journal, ...rows].sort((a, b) => a.seq - b.seq) }
}
