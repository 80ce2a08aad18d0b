import { sayFailure } from '../../analysis/render/format-event.ts'
import type { Playback, JournalRow } from '../../analysis/render/playback/playback.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import type { Recorded } from '../../world/trace/event.ts'
import type { Fault } from './fault.ts'

const WORD = 'typed-'
const KINDS = new Set([
  ...['client.requested', 'client.responded', 'client.failed'],
  ...['etcdctl.started', 'etcdctl.output', 'etcdctl.exited'],
])

/** What was typed, where, and a name for its answer. */
export function typedOf({ who }: Fault, position: number) {
  const [machine = '', ...words] = who.split(' ')
  return { machine, line: words.join(' '), id: `${WORD}${position}` }
}

/** Commands of a run as lines of a terminal. */
export interface Commands {
  readonly rows: readonly JournalRow[]
  /** Numbers of the events that answer what was typed, in its order. */
  readonly answers: readonly number[]
}

/** What was typed, and each etcdctl of the story itself, with what they printed. */
export function commandsOf(simulation: Simulation, faults: readonly Fault[]): Commands {
  const typed = new Map(
    faults.map((fault, position) => {
      const { machine, line, id } = typedOf(fault, position)
      return [id, { machine, line }]
    }),
  )
  const printed = new Map<string, string>()
  const rows: JournalRow[] = []
  const answers = new Map<string, number>()
  for (const { seq, t, machine, event } of simulation.happened(KINDS)) {
    if (!('id' in event) || typeof event.id !== 'string') continue
    const own = typed.get(event.id)
    if (own === undefined && !event.kind.startsWith('etcdctl.')) continue
    const said = sayCommand(event, own?.line, printed.get(event.id) ?? '').trimEnd()
    if (event.kind === 'etcdctl.output') {
      printed.set(event.id, (printed.get(event.id) ?? '') + event.text)
    }
    if (own !== undefined) answers.set(event.id, seq)
    const at = own?.machine ?? machine
    if (said !== '' && at !== null) rows.push({ seq, t, machine: at, text: said })
  }
  return { rows, answers: [...answers.values()] }
}

/** The command at its beginning, then what it prints. `printed`: what it has printed before. */
function sayCommand(event: Recorded['event'], line: string | undefined, printed: string): string {
  switch (event.kind) {
    case 'client.responded':
      return event.body || `${event.status}`
    case 'client.failed':
      return `No answer: ${sayFailure(event.failure)}`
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

/** A film with more lines in the journals of its machines. */
export function withRows(playback: Playback, rows: readonly JournalRow[]): Playback {
  if (rows.length === 0) return playback
  return { ...playback, journal: [...playback.journal, ...rows].sort((a, b) => a.seq - b.seq) }
}
