import type { EtcdctlEvent } from '../../../etcd/etcdctl/event.ts'
import type { HttpRequested } from '../../../sim/network/event.ts'
import type { ConnectionFailure } from '../../../sim/network/http.ts'
import type { Recorded } from '../../../world/trace/event.ts'
import type { Violation } from '../../invariants/invariant.ts'
import { isShownAsNote, sayFaultEnd, formatAction } from '../format-action.ts'
import { type Command, commandOf, rpcOf, sayEnded, sayPrinted } from '../format-etcdctl.ts'
import { sayFailure } from '../format-event.ts'
import {
  type Call,
  callOf,
  isTrouble,
  sayAnswer,
  sayAnswered,
  sayFailed,
  sayRequest,
  sayWaiting,
  topicOf,
} from '../format-http.ts'
import type { Label } from '../label.ts'
import { markOf, sayTold } from '../lane-marker.ts'
import type { BoundStep } from '../narration.ts'
import { withoutRepeats } from '../repeated-attempts.ts'
import { slowCalls } from '../slow-calls.ts'
import { type ArrowRow, DISCOVERY, type MarkRow, OPERATOR, type WalkRow } from './row.ts'

/** What is looked at while rows are made. */
interface Telling {
  /** Requests under way that were or may be shown, by exchange. */
  readonly requests: Map<number, HttpRequested>
  /** What clients wait for, by the names of their calls. */
  readonly calls: Map<string, Call>
  /** Commands of etcdctl that go on, by their names. */
  readonly commands: Map<string, Command>
  /** Those of them that keep a lease alive. */
  readonly renewing: Set<string>
  /** Names of the calls that are worth a row before their outcome. */
  readonly slow: ReadonlySet<string>
  /** Where calls of clients outside are made, by their names. */
  readonly callers: Map<string, string>
  /** Machines by the names under which they are registered. */
  readonly owners: Map<string, string>
  /** Members whose removal was told: each member carries it out. */
  readonly removed: Set<string>
  /** True: the discovery service is a cluster, and its machines have lanes like others. */
  readonly isServiceShown: boolean
  /** Text of the last mark of each lane: repeated ones are left out. */
  readonly lastMarks: Map<string, string>
}

/** Rows kept at most: beyond, a walkthrough tells no one anything. */
const MAX_ROWS = 2000

/**
 * What a walkthrough shows of a run, in order: the steps of the story each before the event that
 * shows it, and a violation behind the event at which it shows.
 */
export function walkRows(
  events: readonly Recorded[],
  steps: readonly BoundStep[],
  violations: readonly Violation[],
): readonly WalkRow[] {
  const rows: WalkRow[] = []
  const telling: Telling = {
    requests: new Map(),
    calls: new Map(),
    callers: new Map(),
    commands: new Map(),
    renewing: new Set(),
    slow: slowCalls(events),
    owners: new Map(),
    removed: new Set(),
    isServiceShown: events.some(({ machine }) => machine === `${DISCOVERY}-2`),
    lastMarks: new Map(),
  }
  const stepsBySeq = groupBySeq(steps)
  const told = new Set(steps.flatMap(({ seq, clauseSeqs }) => [seq, ...clauseSeqs]))
  const violationsBySeq = groupBySeq(violations)
  let left = 0
  for (const recorded of events) {
    for (const step of stepsBySeq.get(recorded.seq) ?? []) rows.push({ kind: 'step', step })
    const row = rowOf(telling, recorded) ?? (told.has(recorded.seq) ? toldRow(recorded) : undefined)
    if (row !== undefined && rows.length < MAX_ROWS) rows.push(row)
    else if (row !== undefined) left += 1
    for (const violation of violationsBySeq.get(recorded.seq) ?? []) rows.push(noteOf(violation))
  }
  if (left > 0) rows.push(noteOfRest(rows, left))
  return withoutRepeats(rows)
}

function groupBySeq<T extends { readonly seq: number }>(items: readonly T[]): Map<number, T[]> {
  const groups = new Map<number, T[]>()
  for (const item of items) {
    const group = groups.get(item.seq)
    if (group === undefined) groups.set(item.seq, [item])
    else group.push(item)
  }
  return groups
}

function noteOf({ at, invariant, claim }: Violation): WalkRow {
  const text = `✗ ${invariant} is violated: ${claim}`
  return { kind: 'note', t: at, text, style: 'fault' }
}

function noteOfRest(rows: readonly WalkRow[], left: number): WalkRow {
  const last = rows.findLast((row) => row.kind !== 'step')
  const text = `… and ${left} more; "etcdsim trace" tells them all`
  return { kind: 'note', t: last?.t ?? 0, text, style: 'plain' }
}

function rowOf(telling: Telling, recorded: Recorded): WalkRow | undefined {
  const { t, event } = recorded
  switch (event.kind) {
    case 'http.requested':
    case 'http.responded':
    case 'http.failed':
      return arrowOf(telling, recorded)
    case 'discovery.registered':
      if (recorded.machine !== null) telling.owners.set(event.name, recorded.machine)
      return undefined
    case 'member.removed':
      return removalRow(telling, recorded, event.member)
    case 'client.requested': {
      if (telling.calls.has(event.id)) return undefined
      const call = callOf({ ...event, url: withNames(telling, event.url) })
      telling.calls.set(event.id, call)
      if (!telling.slow.has(event.id)) return undefined
      return clientMark(recorded, { text: sayWaiting(call), isFault: false })
    }
    case 'client.responded':
    case 'client.failed':
      return unlessTold(telling, event.id, clientRow(telling, recorded))
    case 'etcdctl.started':
    case 'etcdctl.output':
    case 'etcdctl.exited':
      return commandRow(telling, recorded, event)
    case 'action.applied':
      if (event.does.kind === 'member') {
        const { kind, member } = event.does.change
        telling.calls.set(event.does.id, { deed: `${kind} ${member}`, value: '' })
      }
      if (event.does.kind === 'relay') telling.callers.set(event.does.id, event.does.via)
      if (event.does.kind === 'hang-up') {
        return unlessTold(telling, event.does.id, givenUp(telling, t, event.does.id))
      }
      if (!isShownAsNote(event.does)) return undefined
      return { kind: 'note', t, text: `! ${formatAction(event.does)}`, style: 'plain' }
    case 'fault.healed':
      if (!isShownAsNote(event.does)) return undefined
      return { kind: 'note', t, text: `! ${sayFaultEnd(event.does)}`, style: 'plain' }
    case 'invariant.violated':
      return { kind: 'note', t, text: `✗ ${event.invariant}: ${event.claim}`, style: 'fault' }
    default:
      return markRowOf(telling, recorded)
  }
}

function arrowOf(telling: Telling, recorded: Recorded): ArrowRow | undefined {
  const { t, machine, event } = recorded
  // What a person asks from outside has a row of its own.
  if (machine === null || machine === OPERATOR) return undefined
  switch (event.kind) {
    case 'http.requested': {
      telling.requests.set(event.exchange, event)
      const called = rpcOf(event)
      if (called === '' || topicOf(event) === 'peer-question' || event.to === machine) {
        return undefined
      }
      const course = { t, actor: machine, from: machine, to: event.to }
      const isRegistration = topicOf(event) === 'register'
      if (called !== undefined) return arrow(course, [called])
      return { ...arrow(course, sayRequest(event)), isRegistration }
    }
    case 'http.responded': {
      const request = telling.requests.get(event.exchange)
      telling.requests.delete(event.exchange)
      if (request === undefined || event.from === machine) return undefined
      // Its command says what came of it.
      if (rpcOf(request) !== undefined) return undefined
      if (topicOf(request) === 'peer-question' && (event.status < 400 || event.status === 404)) {
        return undefined
      }
      return arrow({ t, actor: machine, from: request.to, to: machine }, sayAnswer(request, event))
    }
    case 'http.failed': {
      telling.requests.delete(event.exchange)
      if (event.to === machine) return undefined
      return arrow(
        { t, actor: machine, from: machine, to: event.to },
        sayFailureShortly(event.failure),
        true,
      )
    }
    default:
      return undefined
  }
}

function arrow(
  course: Pick<ArrowRow, 't' | 'actor' | 'from' | 'to'>,
  label: Label,
  isBroken = false,
): ArrowRow {
  const isRegistry = course.from.startsWith(DISCOVERY) || course.to.startsWith(DISCOVERY)
  const style = isBroken ? 'fault' : isRegistry ? 'registry' : 'plain'
  return { kind: 'arrow', ...course, label, style, isBroken }
}

/** What a command of etcdctl does and prints, on the lane of the machine where it was typed. */
function commandRow(
  { commands, renewing, slow }: Telling,
  recorded: Recorded,
  event: EtcdctlEvent,
): MarkRow | undefined {
  if (event.kind === 'etcdctl.started') {
    const command = commandOf(event)
    commands.set(event.id, command)
    if (!slow.has(event.id)) return undefined
    return clientMark(recorded, { text: sayWaiting(command), isFault: false })
  }
  const command = commands.get(event.id)
  if (command === undefined) return undefined
  if (event.kind === 'etcdctl.output') {
    // A lease is renewed again and again: once is enough to know.
    if (renewing.has(event.id)) return undefined
    if (command.name === 'lease') renewing.add(event.id)
    return clientMark(recorded, { text: sayPrinted(command, event.text), isFault: false })
  }
  commands.delete(event.id)
  return clientMark(recorded, { text: sayEnded(command, event), isFault: event.code !== 0 })
}

/** What a client's call came to, on the lane of the machine where it was made. */
function clientRow(telling: Telling, recorded: Recorded): MarkRow | undefined {
  const { event } = recorded
  if (event.kind !== 'client.failed' && event.kind !== 'client.responded') return undefined
  const call = telling.calls.get(event.id) ?? { deed: 'client', value: '' }
  telling.calls.delete(event.id)
  if (event.kind === 'client.responded') {
    const isFault = isTrouble(call, event)
    return clientMark(recorded, { text: sayAnswered(call, event), isFault })
  }
  const [why] = sayFailureShortly(event.failure)
  return clientMark(recorded, { text: sayFailed(call, why), isFault: true })
}

function clientMark(
  { t, machine }: Recorded,
  { text, isFault }: { readonly text: string; readonly isFault: boolean },
): MarkRow | undefined {
  if (machine === null || machine === DISCOVERY) return undefined
  const [sign, style] = isFault ? (['✗', 'fault'] as const) : (['·', 'plain'] as const)
  return { kind: 'mark', t, actor: machine, sign, label: [text], style, isClient: true }
}

/** A URL with the names of machines in place of those under which they are registered. */
const withNames = ({ owners }: Telling, url: string): string =>
  url.replace(/[0-9a-f]{32}$/, (id) => owners.get(id) ?? id)

/** Short enough for every lane, so that a thing has one word at every width. */
function sayFailureShortly(failure: ConnectionFailure): Label {
  switch (failure) {
    case 'dial-timeout':
      return ['silent']
    case 'header-timeout':
    case 'total-timeout':
      return ['timeout']
    default:
      return [sayFailure(failure)]
  }
}

/** Clients outside ask the same again and again: it is shown until they hear something else. */
function unlessTold(telling: Telling, id: string, row: MarkRow | undefined): MarkRow | undefined {
  if (row === undefined || !telling.callers.has(id)) return row
  const lane = `client on ${row.actor}`
  if (telling.lastMarks.get(lane) === row.label[0]) return undefined
  telling.lastMarks.set(lane, row.label[0])
  return row
}

/** A client outside has waited long enough; nothing when it has its answer. */
function givenUp(telling: Telling, t: number, id: string): MarkRow | undefined {
  const [call, actor] = [telling.calls.get(id), telling.callers.get(id)]
  if (call === undefined || actor === undefined) return undefined
  telling.calls.delete(id)
  const label: Label = [sayFailed(call, 'given up')]
  return { kind: 'mark', t, actor, sign: '✗', label, style: 'fault', isClient: true }
}

/** The first time that a member carries out the removal of another. */
function removalRow(
  { owners, removed }: Telling,
  { t, machine }: Recorded,
  member: string,
): MarkRow | undefined {
  if (machine === null || removed.has(member)) return undefined
  removed.add(member)
  const label: Label = [`removes ${owners.get(member) ?? 'a member'}`]
  return { kind: 'mark', t, actor: machine, sign: '✗', label, style: 'fault' }
}

/** A row for what a step tells of and rows otherwise leave out. */
function toldRow({ t, machine, event }: Recorded): MarkRow | undefined {
  const text = sayTold(event)
  if (machine === null || text === undefined) return undefined
  return { kind: 'mark', t, actor: machine, sign: '·', label: [text], style: 'plain' }
}

function markRowOf(telling: Telling, recorded: Recorded): MarkRow | undefined {
  const { t, machine, event } = recorded
  const mark = markOf(event)
  if (mark === undefined || machine === null) return undefined
  // The service's own cluster of one is not what a walkthrough is about: only its entries are.
  const isHidden = machine === DISCOVERY && !telling.isServiceShown
  if (isHidden && event.kind !== 'store.expired') return undefined
  if (event.kind === 'cluster.bootstrapped') telling.owners.set(event.id, machine)
  const key = mark.repeats ?? `${mark.sign} ${mark.label[0]}`
  if (mark.repeats !== undefined && telling.lastMarks.get(machine) === key) return undefined
  telling.lastMarks.set(machine, key)
  const label = event.kind === 'store.expired' ? sayExpired(telling, event.key) : mark.label
  return { kind: 'mark', t, actor: machine, ...mark, label }
}

/** Whose entry under a token, if a machine of this run has registered it. */
function sayExpired(telling: Telling, key: string): Label {
  const owner = telling.owners.get(key.slice(key.lastIndexOf('/') + 1))
  return [owner === undefined ? `${key} ends` : `${owner}'s address ends`]
}
