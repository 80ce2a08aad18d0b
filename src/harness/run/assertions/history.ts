import { matchesPattern } from '../../../world/runtime/pattern.ts'
import type { TraceRecord } from '../../../world/runtime/trace-record.ts'
import type { Assertion, CommandAssertion, ResponseAssertion } from '../../scenario/scenario.ts'

/** An assertion about past events, evaluated by counting the events that match it. */
export type HistoryAssertion = Extract<
  Assertion,
  { kind: 'journal' | 'exit' | 'response' | 'command' | 'event' }
>

export function isHistoryAssertion(assertion: Assertion): assertion is HistoryAssertion {
  return ['journal', 'exit', 'response', 'command', 'event'].includes(assertion.kind)
}

/** Returns true if events of this kind can match the assertion. */
export function canMatchKind(assertion: Assertion, kind: string): boolean {
  if (assertion.kind === 'journal') return kind === 'journal.line'
  if (assertion.kind === 'exit') return kind === 'process.exited'
  if (assertion.kind === 'response') {
    return kind === 'client.responded' || kind === 'client.failed' || kind === 'etcdctl.exited'
  }
  if (assertion.kind === 'command') {
    return kind === 'etcdctl.exited' || (kind === 'etcdctl.output' && assertion.exit === null)
  }
  return assertion.kind === 'event' && kind === assertion.pattern.kind
}

export function matchesAssertion(assertion: HistoryAssertion, recorded: TraceRecord): boolean {
  switch (assertion.kind) {
    case 'journal':
      return isLine(assertion, recorded)
    case 'exit':
      return isExit(assertion, recorded)
    case 'response':
      return isResponse(assertion, recorded)
    case 'command':
      return isCommand(assertion, recorded)
    case 'event':
      return matchesPattern(assertion.pattern, recorded)
  }
}

/** Returns true if the assertion holds with `count` matching events. */
export function holdsWithCount(assertion: HistoryAssertion, count: number): boolean {
  return assertion.kind === 'event' && assertion.count !== null
    ? count === assertion.count
    : count > 0
}

const isOn = (on: string | null, recorded: TraceRecord): boolean =>
  on === null || recorded.machine === on

function isLine(
  assertion: Extract<HistoryAssertion, { kind: 'journal' }>,
  recorded: TraceRecord,
): boolean {
  const { event } = recorded
  if (event.kind !== 'journal.line' || !isOn(assertion.on, recorded)) return false
  if (assertion.source !== null && event.source !== assertion.source) return false
  const { matcher } = assertion
  if ('contains' in matcher) return event.text.includes(matcher.contains)
  return new RegExp(matcher.matches).test(event.text)
}

function isExit(
  assertion: Extract<HistoryAssertion, { kind: 'exit' }>,
  recorded: TraceRecord,
): boolean {
  const { event } = recorded
  if (event.kind !== 'process.exited' || !isOn(assertion.on, recorded)) return false
  return event.program === assertion.program && event.code === assertion.code
}

function isCommand({ id, exit, output }: CommandAssertion, { event }: TraceRecord): boolean {
  if (event.kind === 'etcdctl.output') {
    return event.id === id && exit === null && !!output && event.text.includes(output)
  }
  if (event.kind !== 'etcdctl.exited' || event.id !== id) return false
  if (exit !== null && event.code !== exit) return false
  return output === '' ? event.output === '' : event.output.includes(output ?? '')
}

function isResponse(assertion: ResponseAssertion, recorded: TraceRecord): boolean {
  const { event } = recorded
  if (event.kind === 'etcdctl.exited') {
    const { status, bodyContains, failure } = assertion
    return event.id === assertion.id && (status ?? bodyContains ?? failure) === null
  }
  if (event.kind === 'client.failed') {
    return (
      event.id === assertion.id && assertion.failure !== null && event.failure === assertion.failure
    )
  }
  if (
    event.kind !== 'client.responded' ||
    event.id !== assertion.id ||
    assertion.failure !== null
  ) {
    return false
  }
  const hasStatus = assertion.status === null || event.status === assertion.status
  return (
    hasStatus && (assertion.bodyContains === null || event.body.includes(assertion.bodyContains))
  )
}
