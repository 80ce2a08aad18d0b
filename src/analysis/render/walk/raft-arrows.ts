// The arrows for Raft messages. The trace does not record these messages, so they come from a
// `RaftObserver`. Each arrow carries the time at which its message arrives or is lost.

import type { ObservedMessage } from '../../../world/raft-history.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { isPeriodic } from '../playback/raft-state.ts'
import { formatIndexes, type IndexRange } from './replication-rows.ts'
import type { ArrowRow } from './row.ts'

/**
 * Returns arrows, in order of time, for forwarded proposals, appends that carry entries, and the
 * responses to those appends. Heartbeats, votes and periodic entries are left out, and so are
 * repetitions: a leader sends an append again after each heartbeat until it is acknowledged, and
 * may resend a part of the previous append before the response to that append arrives. An append
 * names its term if the receiver is already in a later one.
 */
export function createRaftArrows(
  messages: readonly ObservedMessage[],
  events: readonly TraceRecord[],
): readonly ArrowRow[] {
  const terms = events.flatMap(({ t, machine, event }) =>
    'term' in event && /^raft\.(became-|term-started)/.test(event.kind)
      ? { t, machine, term: event.term }
      : [],
  )
  const formatOldTerm = ({ to, arrivesAt, fate, fields: { term } }: ObservedMessage): string => {
    const current = terms.findLast(({ t, machine }) => machine === to && t < arrivesAt)?.term ?? 0
    return fate === 'delivered' && Number(term) < current ? ` (old term ${term})` : ''
  }
  /** For each link, the last indexes of the drawn appends that have not been acknowledged. */
  const unacknowledged = new Map<string, readonly number[]>()
  /** For each link and term, the entries of the last drawn append that was delivered. */
  const delivered = new Map<string, IndexRange>()
  const drawn = new Set<string>()
  const arrows: ArrowRow[] = []
  const drawOnce = (message: ObservedMessage, text: string): boolean => {
    const key = [message.from, message.to, message.fields.term, message.fate, text].join(' ')
    if (drawn.has(key)) return false
    drawn.add(key)
    arrows.push(toArrow(message, text))
    return true
  }
  for (const message of messages.toSorted((a, b) => a.arrivesAt - b.arrivesAt)) {
    const { type, from, to, entries, response, acknowledged, fate } = message
    const link = response === null ? `${from} ${to}` : `${to} ${from}`
    const awaited = unacknowledged.get(link) ?? []
    const [first, last] = [entries[0]?.index, entries.at(-1)?.index]
    if (acknowledged !== null && response === 'rejected') {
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

function toArrow({ arrivesAt, from, to, response, fate }: ObservedMessage, text: string): ArrowRow {
  const isFailed = fate !== 'delivered'
  const actor = response === null ? from : to
  const style = isFailed ? 'fault' : 'plain'
  return { kind: 'arrow', t: arrivesAt, actor, from, to, label: [text], style, isFailed }
}
