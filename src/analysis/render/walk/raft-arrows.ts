// The arrows for Raft messages. The trace does not record these messages, so they come from a
// `RaftObserver`. Each arrow carries the time at which its message arrives or is lost.

import type { SimTime } from '../../../base/time.ts'
import type { ObservedMessage } from '../../../world/raft-history.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { describeStaleLog } from '../picture-parts.ts'
import { findPartOf } from '../playback/arrows.ts'
import { isPeriodic } from '../playback/raft-state.ts'
import { formatIndexes, type IndexRange } from './replication-rows.ts'
import type { ArrowRow, MarkerRow } from './row.ts'

/**
 * Returns arrows, in order of time, for elections, forwarded proposals, appends that carry entries,
 * and the responses to those appends. Periodic entries are left out, and so are
 * repetitions: a leader sends an append again after each heartbeat until it is acknowledged, and
 * may resend a part of the previous append before the response to that append arrives. An append
 * names its term if the receiver is already in a later one.
 *
 * Every heartbeat that arrives gets an arrow, and a request for a vote is followed by the comparison
 * of the logs if the candidate's is behind.
 */
export function createRaftArrows(
  messages: readonly ObservedMessage[],
  events: readonly TraceRecord[],
): readonly (ArrowRow | MarkerRow)[] {
  const terms = events.flatMap(({ t, machine, event }) =>
    'term' in event && /^raft\.(became-|term-started)/.test(event.kind)
      ? { t, machine, term: event.term }
      : [],
  )
  /** By how much the term of a message exceeds that of its receiver; 0 if it is not delivered. */
  const termLead = ({ to, arrivesAt, fate, fields: { term } }: ObservedMessage): number => {
    const current = terms.findLast(({ t, machine }) => machine === to && t < arrivesAt)?.term ?? 0
    return fate === 'delivered' ? Number(term) - current : 0
  }
  const formatOldTerm = (message: ObservedMessage): string =>
    termLead(message) < 0 ? ` (old term ${message.fields.term})` : ''
  const roles = events.filter(({ event }) => event.kind.startsWith('raft.became-'))
  /** Returns the event that started the campaign in which a machine is at `time`, if any. */
  const findCampaign = (name: string, time: SimTime): TraceRecord | undefined => {
    const role = roles.findLast(({ t, machine }) => machine === name && t < time)
    return role?.event.kind.endsWith('candidate') ? role : undefined
  }
  const formatBallot = (message: ObservedMessage): string => {
    const { type, to, response, arrivesAt } = message
    if (response !== null) return `${type} ${response === 'accepted' ? 'yes' : 'no'}`
    // Only a member that still has a leader ignores a pre-vote, and only one for a later term.
    const mayIgnore = type === 'pre-vote' && termLead(message) > 0 && !findCampaign(to, arrivesAt)
    return mayIgnore && !hasResponse(message, messages) ? `${type}? (ignored)` : `${type}?`
  }
  const byArrival = messages.toSorted((a, b) => a.arrivesAt - b.arrivesAt)
  /** For each link, the last indexes of the drawn appends that have not been acknowledged. */
  const unacknowledged = new Map<string, readonly number[]>()
  /** For each link and term, the entries of the last drawn append that was delivered. */
  const delivered = new Map<string, IndexRange>()
  const drawn = new Set<string>()
  const arrows: (ArrowRow | MarkerRow)[] = []
  const drawOnce = (message: ObservedMessage, text: string, round = 0): boolean => {
    const { from, to, fields, fate } = message
    const key = [from, to, fields.term, fate, text, round].join(' ')
    if (drawn.has(key)) return false
    drawn.add(key)
    arrows.push(toArrow(message, text))
    return true
  }
  for (const message of byArrival) {
    const { type, from, to, entries, response, acknowledged, fate } = message
    const link = response === null ? `${from} ${to}` : `${to} ${from}`
    const awaited = unacknowledged.get(link) ?? []
    const [first, last] = [entries[0]?.index, entries.at(-1)?.index]
    if (isBallot(type)) {
      // A retransmission may reach a machine that has rebooted, where no member ever reads it.
      if (message.isRetransmitted && response === null && !hasResponse(message, messages)) continue
      // A message that arrives after its campaign has ended, as after a partition, is left out.
      const campaign = findCampaign(response === null ? from : to, message.arrivesAt)
      const round = fate === 'delivered' ? campaign?.seq : 0
      if (campaign !== undefined && drawOnce(message, formatBallot(message), round))
        arrows.push(...compareLogs(message, events))
    } else if (findPartOf(message) === 'heartbeats') {
      if (fate === 'delivered') arrows.push(toArrow(message, 'heartbeat'))
    } else if (acknowledged !== null && response === 'rejected') {
      if (awaited.length > 0) drawOnce(message, 'reject')
    } else if (acknowledged !== null) {
      const rest = awaited.filter((index) => index > acknowledged)
      if (rest.length < awaited.length) drawOnce(message, `ack ${acknowledged}`)
      unacknowledged.set(link, rest)
    } else if (first !== undefined && last !== undefined && !isPeriodic(message)) {
      const linkInTerm = `${link} ${message.fields.term}`
      const previous = delivered.get(linkInTerm)
      const isResent = previous !== undefined && previous.first <= first && last <= previous.last
      if (type === 'proposal') arrows.push(toArrow(message, 'propose'))
      else if (
        !isResent &&
        drawOnce(message, `append ${formatIndexes({ first, last })}${formatOldTerm(message)}`) &&
        fate === 'delivered'
      ) {
        unacknowledged.set(link, [...awaited, last])
        delivered.set(linkInTerm, { first, last })
      }
    }
  }
  return arrows
}

/** Returns a row if a request for a vote arrives whose log is behind that of the voter. */
function compareLogs(request: ObservedMessage, events: readonly TraceRecord[]): MarkerRow[] {
  const { to, arrivesAt: t, fields, response, fate } = request
  const own = events.findLast(
    (one) => one.machine === to && one.t < t && one.event.kind === 'raft.appended',
  )?.event
  if (response !== null || fate !== 'delivered' || own?.kind !== 'raft.appended') return []
  const text = describeStaleLog({ term: Number(fields.logTerm), index: Number(fields.index) }, own)
  const row = {
    kind: 'marker',
    t,
    actor: to,
    sign: '·',
    style: 'plain',
    part: 'last-entries',
  } as const
  return text === undefined ? [] : [{ ...row, label: [text] }]
}

export const isBallot = (type: ObservedMessage['type']): boolean =>
  type === 'vote' || type === 'pre-vote'

/** Returns true if the receiver of a request responds before the sender repeats the request. */
function hasResponse(request: ObservedMessage, messages: readonly ObservedMessage[]): boolean {
  const next = messages.find(({ type, from, to, response, sentAt }) => {
    const [sender, receiver] = response === null ? [from, to] : [to, from]
    const isSameExchange =
      type === request.type && sender === request.from && receiver === request.to
    return isSameExchange && sentAt >= request.arrivesAt
  })
  return next !== undefined && next.response !== null
}

function toArrow(message: ObservedMessage, text: string): ArrowRow {
  const { arrivesAt, from, to, response, fate } = message
  const isFailed = fate !== 'delivered'
  const actor = response === null ? from : to
  const style = isFailed ? 'fault' : 'plain'
  return {
    kind: 'arrow',
    t: arrivesAt,
    actor,
    from,
    to,
    label: [text],
    style,
    isFailed,
    part: findPartOf(message) ?? 'appends',
  }
}
