import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import { formatPattern } from '../../../world/runtime/pattern.ts'
import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'
import type { Assertion } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import type { HistoryAssertion } from './history.ts'

type Of<K extends HistoryAssertion['kind']> = Extract<HistoryAssertion, { readonly kind: K }>

/** Describes what happened instead of what a history assertion expects. */
export function describeHistoryMismatch(
  assertion: HistoryAssertion,
  count: number,
  view: RunView,
): string {
  switch (assertion.kind) {
    case 'journal':
      return describeMissingSource([assertion], sourcesIn(view)) ?? 'no journal line matched'
    case 'exit':
      return describeExits(assertion, view)
    case 'response':
    case 'command':
      return describeResponse(assertion.id, view)
    case 'event':
      return count === 0
        ? `there was no ${formatPattern(assertion.pattern)}`
        : `the count of ${assertion.pattern.kind} was ${count}`
  }
}

/** Describes the event that made a `never` expectation fail. */
export function describeHistoryMatch(assertion: HistoryAssertion, view: RunView): string {
  switch (assertion.kind) {
    case 'journal':
      return 'a journal line matched'
    case 'exit':
      return describeExits(assertion, view)
    case 'response':
    case 'command':
      return describeResponse(assertion.id, view)
    case 'event':
      return `there was ${formatPattern(assertion.pattern)}`
  }
}

const MAX_LISTED_TIMES = 5

function describeExits({ program, on }: Of<'exit'>, view: RunView): string {
  const times = new Map<string, number[]>()
  for (const { t, machine, event } of view.eventsOfKind(new Set(['process.exited']))) {
    if (event.kind !== 'process.exited' || event.program !== program) continue
    if (on !== null && on !== machine) continue
    const how =
      event.code === null ? `was killed by ${event.signal}` : `exited with code ${event.code}`
    const key = `${program} on ${machine} ${how}`
    times.set(key, [...(times.get(key) ?? []), t])
  }
  if (times.size === 0) return `${program} did not exit${on === null ? '' : ` on ${on}`}`
  return [...times].map(([how, at]) => `${how} at ${listTimes(at)}`).join(', ')
}

function listTimes(times: readonly number[]): string {
  const shown = times.slice(0, MAX_LISTED_TIMES).map(formatTimeMs)
  const last =
    times.length > MAX_LISTED_TIMES ? `${times.length - MAX_LISTED_TIMES} more times` : shown.pop()
  return shown.length === 0 ? `${last}` : `${shown.join(', ')} and ${last}`
}

/** Formats a time, truncated to milliseconds. */
export const formatTimeMs = (time: SimTime): string => formatDuration(time - (time % 1000))

const OUTCOMES = new Set([
  'client.responded',
  'client.failed',
  'etcdctl.output',
  'etcdctl.exited',
  'action.applied',
])

/** Describes the outcome of the request or command with this ID. */
function describeResponse(id: string, view: RunView): string {
  let request: TraceRecord | undefined
  let last: TraceRecord | undefined
  for (const recorded of view.eventsOfKind(OUTCOMES)) {
    const { event } = recorded
    if (event.kind === 'action.applied') {
      if ('id' in event.action && event.action.id === id) request = recorded
    } else if ('id' in event && event.id === id) {
      last = recorded
    }
  }
  if (request === undefined) return `"${id}" had not been sent yet`
  const { event } = request
  const via = event.kind === 'action.applied' && 'from' in event.action ? event.action.from : ''
  const isOff = view.machines().some(({ name, power }) => name === via && power === 'off')
  const off = isOff ? `; ${via}, which sends it, is powered off` : ''
  if (last !== undefined) {
    const isOver = last.event.kind === 'client.responded' || last.event.kind === 'etcdctl.exited'
    const detail = isOver ? '' : off
    return `"${id}" ${formatOutcome(last, request)}${detail}${explainConnectionRefused(last, view)}`
  }
  return `"${id}", sent at ${formatTimeMs(request.t)}, had no response yet${off}`
}

const MAX_BODY_LENGTH = 42

function formatOutcome({ t, event }: TraceRecord, request: TraceRecord | undefined): string {
  const at = formatTimeMs(t)
  if (event.kind === 'client.responded') {
    return `returned ${event.status} at ${at}${formatExcerpt(event.body)}`
  }
  if (event.kind === 'etcdctl.output') return `printed at ${at}${formatExcerpt(event.text)}`
  if (event.kind === 'etcdctl.exited') {
    // etcdctl prints its error last.
    const [last = ''] = event.output.trimEnd().split('\n').slice(-1)
    return `exited with code ${event.code} at ${at}${formatExcerpt(last)}`
  }
  const failure = event.kind === 'client.failed' ? event.failure : ''
  return `got no response: ${failure} at ${at}${describeTimeout(request, t)}`
}

/** Formats the start of `text` on one line, after a colon. Empty for blank text. */
function formatExcerpt(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  if (line === '') return ''
  return `: ${line.length > MAX_BODY_LENGTH ? `${line.slice(0, MAX_BODY_LENGTH)}...` : line}`
}

/** The client's default timeout; see `client/v2-requests.ts`. */
const DEFAULT_TIMEOUT_US = 5_000_000

/** Describes the timeout that failed the request at `at`. Empty if it failed earlier. */
function describeTimeout(request: TraceRecord | undefined, at: SimTime): string {
  if (request?.event.kind !== 'action.applied' || !('timeoutUs' in request.event.action)) return ''
  const { timeoutUs } = request.event.action
  if (at - request.t < timeoutUs) return ''
  return timeoutUs === DEFAULT_TIMEOUT_US
    ? ', after the default `timeout` of 5s'
    : `, after ${formatDuration(timeoutUs)}`
}

/** Explains a refused connection by the etcd processes that exited. */
function explainConnectionRefused({ event }: TraceRecord, view: RunView): string {
  if (event.kind !== 'client.failed' || event.failure !== 'refused') return ''
  const failures = describeEtcdFailures(view)
  return failures === '' ? '' : `; ${failures}`
}

const PROCESS_KINDS = new Set(['process.started', 'process.exited', 'journal.line'])

/**
 * Describes machines whose etcd exited with an error and is not running, with its last log line.
 * The usual cause is an invalid flag. Empty if there are none.
 */
export function describeEtcdFailures(view: RunView): string {
  const running = new Set(view.members().map(({ machine }) => machine))
  const ends = new Map<string, string>()
  const lastLines = new Map<string, string>()
  const usages = new Set<string>()
  for (const { t, machine, event } of view.eventsOfKind(PROCESS_KINDS)) {
    if (machine === null || running.has(machine)) continue
    if (event.kind === 'process.started' && isEtcd(event.program)) usages.delete(machine)
    if (event.kind === 'journal.line' && event.source.startsWith('etcd')) {
      // The error is the last line before the usage text, or else the last line.
      if (event.text.startsWith('Usage')) usages.add(machine)
      if (!usages.has(machine))
        lastLines.set(machine, event.text.replace(/^[\d-]+ [\d:.]+ \w \| /, ''))
    }
    if (event.kind !== 'process.exited' || !isEtcd(event.program)) continue
    if (event.code === null || event.code === 0) continue
    const lastLine = lastLines.get(machine)
    const detail = lastLine === undefined ? '' : ` ("${lastLine.slice(0, 80)}")`
    ends.set(
      machine,
      `etcd on ${machine} exited with code ${event.code} at ${formatTimeMs(t)}${detail}`,
    )
  }
  return [...ends.values()].slice(0, 3).join(', ')
}

function sourcesIn(view: RunView): ReadonlySet<string> {
  const sources = new Set<string>()
  for (const { event } of view.eventsOfKind(new Set(['journal.line']))) {
    if (event.kind === 'journal.line') sources.add(event.source)
  }
  return sources
}

/**
 * Describes a journal source that an assertion names but that has written nothing. Undefined if
 * there is none.
 */
export function describeMissingSource(
  assertions: readonly Assertion[],
  sources: ReadonlySet<string>,
): string | undefined {
  for (const assertion of assertions) {
    if (assertion.kind !== 'journal' || assertion.source === null || sources.has(assertion.source))
      continue
    const available =
      sources.size === 0
        ? 'all journals are empty'
        : `the sources are ${[...sources].sort().join(', ')}`
    return `no journal line has the source "${assertion.source}"; ${available}`
  }
  return undefined
}
