import { formatDuration } from '../../../base/text/duration.ts'
import type { SimTime } from '../../../base/time.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import { isEtcd } from '../../../world/trace/is-etcd.ts'
import { sayPattern } from '../../../world/trace/pattern.ts'
import type { Claim } from '../../scenario/scenario.ts'
import type { RunView } from '../run-view.ts'
import type { HistoryClaim } from './claim-history.ts'

type Of<K extends HistoryClaim['kind']> = Extract<HistoryClaim, { readonly kind: K }>

/** What happened instead of what a claim wants, in a few words. */
export function foundAfter(claim: HistoryClaim, count: number, view: RunView): string {
  switch (claim.kind) {
    case 'journal':
      return missingSource([claim], sourcesIn(view)) ?? 'no such line'
    case 'exit':
      return foundExit(claim, view)
    case 'response':
    case 'command':
      return foundResponse(claim.id, view)
    case 'event':
      return count === 0 ? `no ${sayPattern(claim.pattern)}` : `${count} of ${claim.pattern.kind}`
  }
}

/** The last thing that happened for a claim that should never have come true. */
export function foundTrue(claim: HistoryClaim, view: RunView): string {
  switch (claim.kind) {
    case 'journal':
      return 'there is such a line'
    case 'exit':
      return foundExit(claim, view)
    case 'response':
    case 'command':
      return foundResponse(claim.id, view)
    case 'event':
      return `there was ${sayPattern(claim.pattern)}`
  }
}

/** Times that are listed at most. */
const MAX_TIMES = 5

function foundExit({ program, on }: Of<'exit'>, view: RunView): string {
  const times = new Map<string, number[]>()
  for (const { t, machine, event } of view.happened(new Set(['process.exited']))) {
    if (event.kind !== 'process.exited' || event.program !== program) continue
    if (on !== null && on !== machine) continue
    const how =
      event.code === null ? `was ended by ${event.signal}` : `ended with code ${event.code}`
    const key = `${program} on ${machine} ${how}`
    times.set(key, [...(times.get(key) ?? []), t])
  }
  if (times.size === 0) return `${program} did not end${on === null ? '' : ` on ${on}`}`
  return [...times].map(([how, at]) => `${how} at ${listTimes(at)}`).join(', ')
}

function listTimes(times: readonly number[]): string {
  const shown = times.slice(0, MAX_TIMES).map(sayTime)
  const last = times.length > MAX_TIMES ? `${times.length - MAX_TIMES} more times` : shown.pop()
  return shown.length === 0 ? `${last}` : `${shown.join(', ')} and ${last}`
}

/** A time to the millisecond. */
export const sayTime = (time: SimTime): string => formatDuration(time - (time % 1000))

const OUTCOMES = new Set([
  ...['client.responded', 'client.failed', 'etcdctl.output', 'etcdctl.exited'],
  'action.applied',
])

/** What became of a request. */
function foundResponse(id: string, view: RunView): string {
  let asked: Recorded | undefined
  let last: Recorded | undefined
  for (const recorded of view.happened(OUTCOMES)) {
    const { event } = recorded
    if (event.kind === 'action.applied') {
      if ('id' in event.does && event.does.id === id) asked = recorded
    } else if ('id' in event && event.id === id) {
      last = recorded
    }
  }
  if (asked === undefined) return `"${id}" had not been asked for yet`
  const { event } = asked
  const via = event.kind === 'action.applied' && 'via' in event.does ? event.does.via : ''
  const isOff = view.machines().some(({ name, power }) => name === via && power === 'off')
  const off = isOff ? `; ${via}, where it was asked for, is off` : ''
  if (last !== undefined) {
    const isOver = last.event.kind === 'client.responded' || last.event.kind === 'etcdctl.exited'
    const why = isOver ? '' : off
    return `"${id}" ${sayOutcome(last, asked)}${why}${deathsAfter(last, view)}`
  }
  return `"${id}", asked at ${sayTime(asked.t)}, had no answer yet${off}`
}

/** Characters of a body that are shown. */
const MAX_BODY = 42

function sayOutcome({ t, event }: Recorded, asked: Recorded | undefined): string {
  const at = sayTime(t)
  if (event.kind === 'client.responded') {
    return `was answered ${event.status} at ${at}${sayText(event.body)}`
  }
  if (event.kind === 'etcdctl.output') return `has printed at ${at}${sayText(event.text)}`
  if (event.kind === 'etcdctl.exited') {
    // What went wrong stands at the end.
    const [last = ''] = event.output.trimEnd().split('\n').slice(-1)
    return `ended with ${event.code} at ${at}${sayText(last)}`
  }
  const failure = event.kind === 'client.failed' ? event.failure : ''
  return `had no answer: ${failure} at ${at}${limitOf(asked, t)}`
}

/** The beginning of a text in one line, behind a colon; empty for none. */
function sayText(text: string): string {
  const line = text.replace(/\s+/g, ' ').trim()
  if (line === '') return ''
  return `: ${line.length > MAX_BODY ? `${line.slice(0, MAX_BODY)}...` : line}`
}

/** What a client waits that is told nothing else; see `client/v2-requests.ts`. */
const USUAL_LIMIT = 5_000_000

/** The limit of a request that ended it at this time; empty when something else did. */
function limitOf(asked: Recorded | undefined, at: SimTime): string {
  if (asked?.event.kind !== 'action.applied' || !('timeoutUs' in asked.event.does)) return ''
  const { timeoutUs } = asked.event.does
  if (at - asked.t < timeoutUs) return ''
  return timeoutUs === USUAL_LIMIT
    ? ', after the 5s that hold when `timeout` is left out'
    : `, after ${formatDuration(timeoutUs)}`
}

/** Why nobody listens. */
function deathsAfter({ event }: Recorded, view: RunView): string {
  if (event.kind !== 'client.failed' || event.failure !== 'refused') return ''
  const deaths = foundDeaths(view)
  return deaths === '' ? '' : `; ${deaths}`
}

const DEATHS = new Set(['process.started', 'process.exited', 'journal.line'])

/**
 * Machines on which no etcd runs since one ended by itself, with its last words: mostly a wrong command line.
 * Empty when there are none.
 */
export function foundDeaths(view: RunView): string {
  const running = new Set(view.members().map(({ machine }) => machine))
  const ends = new Map<string, string>()
  const words = new Map<string, string>()
  const usages = new Set<string>()
  for (const { t, machine, event } of view.happened(DEATHS)) {
    if (machine === null || running.has(machine)) continue
    if (event.kind === 'process.started' && isEtcd(event.program)) usages.delete(machine)
    if (event.kind === 'journal.line' && event.source.startsWith('etcd')) {
      // What is wrong stands before the usage, and else at the end.
      if (event.text.startsWith('Usage')) usages.add(machine)
      if (!usages.has(machine)) words.set(machine, event.text.replace(/^[\d-]+ [\d:.]+ \w \| /, ''))
    }
    if (event.kind !== 'process.exited' || !isEtcd(event.program)) continue
    if (event.code === null || event.code === 0) continue
    const said = words.get(machine)
    const why = said === undefined ? '' : ` ("${said.slice(0, 80)}")`
    ends.set(machine, `etcd on ${machine} ended with code ${event.code} at ${sayTime(t)}${why}`)
  }
  return [...ends.values()].slice(0, 3).join(', ')
}

function sourcesIn(view: RunView): ReadonlySet<string> {
  const sources = new Set<string>()
  for (const { event } of view.happened(new Set(['journal.line']))) {
    if (event.kind === 'journal.line') sources.add(event.source)
  }
  return sources
}

/** Whether a source that a claim names has written anything; what there is instead, when it has not. */
export function missingSource(
  claims: readonly Claim[],
  sources: ReadonlySet<string>,
): string | undefined {
  for (const claim of claims) {
    if (claim.kind !== 'journal' || claim.source === null || sources.has(claim.source)) continue
    const there =
      sources.size === 0 ? 'no journal has a line' : `there are ${[...sources].sort().join(', ')}`
    return `nothing called "${claim.source}" wrote here; ${there}`
  }
  return undefined
}
