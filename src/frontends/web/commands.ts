import { formatConnectionFailure } from '../../analysis/render/format-event.ts'
import type { JournalRow, Playback } from '../../analysis/render/playback/playback.ts'
import {
  collectOutcomes,
  hasFailed,
  REQUEST_EVENT_KINDS,
  readOutput,
} from '../../analysis/requests/outcome.ts'
import { seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { Run } from '../../harness/run/run.ts'
import type { ShellCommand } from '../../harness/scenario/shell-command.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { TraceRecord } from '../../world/runtime/trace-record.ts'
import { type Fault, isMemberChange } from './fault.ts'
import { formatMemberCommand, parseMemberTarget } from './sandbox.ts'

const COMMAND_EVENT_KINDS = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'etcdctl.started',
  'etcdctl.output',
  'etcdctl.exited',
])

/** Returns the command that a fault runs, with a request ID. Undefined if it runs none. */
export function toShellCommand(
  fault: Fault,
  position: number,
  version: EtcdVersion,
): ShellCommand | undefined {
  // Include the time, so that the ID does not collide with the IDs in a saved run that has been
  // reopened.
  const id = `typed-${Math.ceil(fault.at / seconds(1))}s-${position + 1}`
  if (fault.action === 'command') {
    const [machine = '', ...words] = fault.target.split(' ')
    return { machine, line: words.join(' '), id }
  }
  const line = isMemberChange(fault) ? formatMemberCommand(fault, version) : undefined
  return line === undefined ? undefined : { machine: parseMemberTarget(fault.target).via, line, id }
}

type EventSource = Pick<Run, 'scenario' | 'trace'>

export interface CommandResult {
  readonly isOk: boolean
  /** The first paragraph of the output or, if the command failed, its last line. */
  readonly output: string
}

/** Returns the result of each fault's command, or null for a fault that runs none. */
export function collectResults(
  run: EventSource,
  faults: readonly Fault[],
): readonly (CommandResult | null)[] {
  if (faults.length === 0) return []
  const outcomes = collectOutcomes(run.trace.of(REQUEST_EVENT_KINDS))
  return faults.map((fault, position) => {
    const outcome = outcomes.get(
      toShellCommand(fault, position, run.scenario.etcdVersion)?.id ?? '',
    )
    if (outcome === undefined) return null
    const { failure } = outcome
    const output = failure === null ? readOutput(outcome).trimEnd() : formatNoResponse(failure)
    const isOk = !hasFailed(outcome)
    return { isOk, output: (isOk ? output.split('\n\n')[0] : output.split('\n').at(-1)) ?? '' }
  })
}

const formatNoResponse = (failure: ConnectionFailure): string =>
  `No response: ${formatConnectionFailure(failure)}`

/** The commands of a run and their output, as journal rows. */
export interface CommandLog {
  readonly rows: readonly JournalRow[]
  /** For each command that the user entered, the sequence number of its last event. */
  readonly responseSeqs: readonly number[]
}

/** Collects the user's commands and the scenario's own etcdctl commands, with their output. */
export function collectCommands(
  { scenario, trace }: EventSource,
  faults: readonly Fault[],
): CommandLog {
  const commands = new Map(
    faults
      .flatMap((fault, position) => toShellCommand(fault, position, scenario.etcdVersion) ?? [])
      .map((command) => [command.id, command]),
  )
  const printed = new Map<string, string>()
  const rows: JournalRow[] = []
  const responseSeqs = new Map<string, number>()
  for (const { seq, t, machine, event } of trace.of(COMMAND_EVENT_KINDS)) {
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
      return formatNoResponse(event.failure)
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
