import { formatConnectionFailure } from '../../analysis/render/format-event.ts'
import type { JournalRow, Playback } from '../../analysis/render/playback/playback.ts'
import { concludeRequest, isInDoubt } from '../../analysis/requests/conclusion.ts'
import {
  collectOutcomes,
  hasFailed,
  REQUEST_EVENT_KINDS,
  type RequestOutcome,
  readOutput,
} from '../../analysis/requests/outcome.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import type { SimTime } from '../../base/time.ts'
import { routeOf } from '../../etcd/api/route.ts'
import type { Run } from '../../harness/run/run.ts'
import type { ConnectionFailure } from '../../sim/network/http.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { type AddedStep, timeOf } from './added-step.ts'

const COMMAND_EVENT_KINDS = new Set([
  'client.requested',
  'client.responded',
  'client.failed',
  'etcdctl.started',
  'etcdctl.output',
  'etcdctl.exited',
])

type EventSource = Pick<Run, 'trace'>

export interface CommandResult {
  readonly isOk: boolean
  /** Null if the command is still running at the end of the run. */
  readonly endedAt: SimTime | null
  /** The first paragraph of the output or, if the command failed, its last line. */
  readonly output: string
}

/** Returns the result of each step's request or join, or null for any other step. */
export function collectResults(
  run: EventSource,
  steps: readonly AddedStep[],
): readonly (CommandResult | null)[] {
  if (steps.length === 0) return []
  const outcomes = collectOutcomes(run.trace.of(REQUEST_EVENT_KINDS))
  return steps.map((step) => {
    if (typeof step.join === 'string') return findJoinResult(run, step.join, timeOf(step))
    const outcome = outcomes.get(String(step.as))
    if (outcome === undefined) return null
    const { failure, endedAt } = outcome
    const output = failure === null ? readOutput(outcome).trimEnd() : formatNoResponse(failure)
    const isOk = !hasFailed(outcome)
    const conclusion = concludeRequest(outcome)
    // etcd 0.4 answers a removal with a log index in binary.
    if (conclusion?.kind === 'succeeded' && !conclusion.unmet && isHttpRemoval(outcome))
      return { isOk, endedAt, output: 'Removed.' }
    // A value may contain an empty line.
    const isRead = conclusion?.kind === 'succeeded' && conclusion.pairs !== undefined
    if (isOk) return { isOk, endedAt, output: isRead ? output : (output.split('\n\n')[0] ?? '') }
    const note = isInDoubt(conclusion) ? ' (outcome unknown)' : ''
    return { isOk, endedAt, output: `${output.split('\n').at(-1)}${note}` }
  })
}

const isHttpRemoval = ({ action }: RequestOutcome): boolean =>
  action.kind !== 'etcdctl' && action.method === 'DELETE' && routeOf(action).kind === 'members'

function findJoinResult({ trace }: EventSource, joiner: string, since: SimTime): CommandResult {
  for (const { t, machine, event } of trace.of(
    new Set(['member-change.finished', 'member-change.failed']),
  )) {
    if (machine !== joiner || t < since) continue
    if ('action' in event && event.action.kind !== 'join') continue
    return event.kind === 'member-change.failed'
      ? { isOk: false, endedAt: t, output: `Failed, because ${event.reason}.` }
      : { isOk: true, endedAt: t, output: 'Joined.' }
  }
  return { isOk: false, endedAt: null, output: 'Not joined yet.' }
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
export function collectCommands({ trace }: EventSource, steps: readonly AddedStep[]): CommandLog {
  const added = new Set(steps.map((step) => String(step.as)))
  const printed = new Map<string, string>()
  const rows: JournalRow[] = []
  const responseSeqs = new Map<string, number>()
  for (const { seq, t, machine, event } of trace.of(COMMAND_EVENT_KINDS)) {
    if (!('id' in event) || typeof event.id !== 'string') continue
    const isAdded = added.has(event.id)
    if (!isAdded && !event.kind.startsWith('etcdctl.')) continue
    const output = formatCommandEvent(event, printed.get(event.id) ?? '').trimEnd()
    if (event.kind === 'etcdctl.output') {
      printed.set(event.id, (printed.get(event.id) ?? '') + event.text)
    }
    if (isAdded) responseSeqs.set(event.id, seq)
    if (output !== '' && machine !== null) rows.push({ seq, t, machine, text: output })
  }
  return { rows, responseSeqs: [...responseSeqs.values()] }
}

/** Formats a command event as terminal text. `printed` is the command's output so far. */
function formatCommandEvent(event: TraceRecord['event'], printed: string): string {
  switch (event.kind) {
    case 'client.requested': {
      const method = event.method === 'GET' ? '' : ` -X${event.method}`
      const data = event.body === '' ? '' : ` -d ${shellQuote(event.body)}`
      return `$ curl ${shellQuote(event.url)}${method}${data}`
    }
    case 'client.responded':
      return event.body || `${event.status}`
    case 'client.failed':
      return formatNoResponse(event.failure)
    case 'etcdctl.output':
      return event.text
    case 'etcdctl.exited':
      return event.output.slice(printed.length) || (event.code === 0 ? '' : `exit ${event.code}`)
    case 'etcdctl.started':
      return `$ ${event.tool ?? 'etcdctl'} ${event.args.map(shellQuote).join(' ')}`
    default:
      return ''
  }
}

/** Returns the playback with `rows` merged into its journal, in event order. */
export function withJournalRows(playback: Playback, rows: readonly JournalRow[]): Playback {
  if (rows.length === 0) return playback
  return { ...playback, journal: [...playback.journal, ...rows].sort((a, b) => a.seq - b.seq) }
}
