import type { Recorded } from '../../../world/trace/event.ts'
import { matches } from '../../../world/trace/pattern.ts'
import type { Claim, CommandClaim, ResponseClaim } from '../../scenario/scenario.ts'

/** Claims about what has happened: each event either counts for them or not. */
export type HistoryClaim = Extract<
  Claim,
  { kind: 'journal' | 'exit' | 'response' | 'command' | 'event' }
>

/** Whether a claim is about what has happened. */
export function isHistory(claim: Claim): claim is HistoryClaim {
  return ['journal', 'exit', 'response', 'command', 'event'].includes(claim.kind)
}

/** Whether events of a kind can count for a claim. */
export function mayCount(claim: Claim, kind: string): boolean {
  if (claim.kind === 'journal') return kind === 'journal.line'
  if (claim.kind === 'exit') return kind === 'process.exited'
  if (claim.kind === 'response') {
    return kind === 'client.responded' || kind === 'client.failed' || kind === 'etcdctl.exited'
  }
  if (claim.kind === 'command') {
    return kind === 'etcdctl.exited' || (kind === 'etcdctl.output' && claim.exit === null)
  }
  return claim.kind === 'event' && kind === claim.pattern.kind
}

/** Whether an event counts for a claim. */
export function countsFor(claim: HistoryClaim, recorded: Recorded): boolean {
  switch (claim.kind) {
    case 'journal':
      return isLine(claim, recorded)
    case 'exit':
      return isExit(claim, recorded)
    case 'response':
      return isResponse(claim, recorded)
    case 'command':
      return isCommand(claim, recorded)
    case 'event':
      return matches(claim.pattern, recorded)
  }
}

/** Whether a claim holds after so many events that count for it. */
export function holdsAfter(claim: HistoryClaim, count: number): boolean {
  return claim.kind === 'event' && claim.count !== null ? count === claim.count : count > 0
}

const isOn = (on: string | null, recorded: Recorded): boolean =>
  on === null || recorded.machine === on

function isLine(claim: Extract<HistoryClaim, { kind: 'journal' }>, recorded: Recorded): boolean {
  const { event } = recorded
  if (event.kind !== 'journal.line' || !isOn(claim.on, recorded)) return false
  if (claim.source !== null && event.source !== claim.source) return false
  const { wanted } = claim
  if ('contains' in wanted) return event.text.includes(wanted.contains)
  return new RegExp(wanted.matches).test(event.text)
}

function isExit(claim: Extract<HistoryClaim, { kind: 'exit' }>, recorded: Recorded): boolean {
  const { event } = recorded
  if (event.kind !== 'process.exited' || !isOn(claim.on, recorded)) return false
  return event.program === claim.program && event.code === claim.code
}

function isCommand({ id, exit, output }: CommandClaim, { event }: Recorded): boolean {
  if (event.kind === 'etcdctl.output') {
    return event.id === id && exit === null && !!output && event.text.includes(output)
  }
  if (event.kind !== 'etcdctl.exited' || event.id !== id) return false
  if (exit !== null && event.code !== exit) return false
  return output === '' ? event.output === '' : event.output.includes(output ?? '')
}

function isResponse(claim: ResponseClaim, recorded: Recorded): boolean {
  const { event } = recorded
  if (event.kind === 'etcdctl.exited') {
    const { status, bodyContains, failure } = claim
    return event.id === claim.id && (status ?? bodyContains ?? failure) === null
  }
  if (event.kind === 'client.failed') {
    return event.id === claim.id && claim.failure !== null && event.failure === claim.failure
  }
  if (event.kind !== 'client.responded' || event.id !== claim.id || claim.failure !== null) {
    return false
  }
  const hasStatus = claim.status === null || event.status === claim.status
  return hasStatus && (claim.bodyContains === null || event.body.includes(claim.bodyContains))
}
