// Selects the messages between machines that the picture of a paragraph draws: of those that its
// parts name, the latest exchange between each two machines.

import { ms, type SimTime } from '../../../base/time.ts'
import type { NO_OP_ENTRY } from '../../../sim/host/raft-view.ts'
import type { ObservedMessage } from '../../../world/raft-history.ts'
import type { Label } from '../label.ts'
import { hasPart, type PartName, type PicturePart } from '../picture-parts.ts'
import type { Frame } from './frames.ts'
import type { Playback, RaftPlayback } from './playback.ts'
import { isPeriodic } from './raft-state.ts'
import type { PlaybackStep } from './steps.ts'

export interface PictureArrow {
  readonly from: string
  readonly to: string
  readonly label: string
  readonly isLost?: boolean
  /** True if the sender refuses its vote. */
  readonly isRefusal?: boolean
}

/** A Raft message that is older than this belongs to an earlier exchange. */
const RECENT_US = ms(50)

/** Returns the part of a picture that has this message, if any. */
export function findPartOf(message: ObservedMessage): PartName | undefined {
  const { type, response } = message
  if (type === 'vote' || type === 'pre-vote') return 'votes'
  if (isPeriodic(message)) return response === null ? 'heartbeats' : undefined
  return type === 'append' || type === 'proposal' ? 'appends' : undefined
}

/** Returns the labels of a Raft message, longest first. */
export function labelMessage(message: ObservedMessage): Label {
  const { type, name, response, acknowledged, entries } = message
  if (type === 'other') return [name.replace(/^Msg/, '')]
  if (response === 'rejected') return [`${type} rejected`, type === 'append' ? 'reject' : 'no']
  if (response !== null) {
    // The response to an append of an old term acknowledges nothing, and only reports the term.
    if (acknowledged === 0) return [`term ${message.fields.term}`]
    if (acknowledged !== null) return [`ack ${acknowledged}`, 'ack']
    return type === 'vote' || type === 'pre-vote'
      ? [`${type} granted`, 'yes']
      : [`${type} ack`, 'ack']
  }
  if (type === 'vote' || type === 'pre-vote') return [`request ${type}`, `${type}?`]
  if (type !== 'append') return [type]
  const [first, last] = [entries[0]?.index, entries.at(-1)?.index]
  if (first === undefined) return [`append, commit ${message.fields.commit}`, 'append']
  return [`append ${first === last ? first : `${first}–${last}`}`, 'append']
}

const NO_OP_LABEL: typeof NO_OP_ENTRY.label = 'no-op'

/** Returns false for the entries that etcd appends for itself, apart from a leader's first. */
export const isTaught = ({ kind, label }: { readonly kind?: string; readonly label?: string }) =>
  kind === 'data' || kind === 'config' || label === NO_OP_LABEL

/** A request, and its response if there is one. */
type Exchange = readonly (PictureArrow & { readonly at: SimTime })[]

/**
 * Returns the arrows in the order of time. They are numbered if they have more than one sender.
 *
 * @param cursor The index of the frame, which belongs to `step` or follows it.
 */
export function listArrows(
  { frames, raft }: Playback,
  { show, first }: PlaybackStep,
  cursor: number,
): readonly PictureArrow[] {
  const frame = frames[cursor]
  if (frame === undefined || show === null || raft === null) return []
  const before = frames[first - 1]
  const since: SimTime = Math.max(before?.t ?? 0, frame.t - RECENT_US)
  const joins = raft.joins
    .filter(({ seq }) => seq <= frame.seq && hasPart(show, 'last-join'))
    .slice(-1)
    .map(({ from, to, host }): Exchange => [{ from, to, label: `join via ${host}`, at: 0 }])
  const requests = frames
    .slice(first, hasPart(show, 'peers') ? cursor + 1 : first)
    .map(({ message, t: at }): Exchange => {
      if (!message || message.isInferred || message.seq <= (before?.seq ?? 0)) return []
      const { from, to, label, request, isLost } = message
      const arrow = { from, to, label: label[0], isLost, at }
      return request ? [{ from: to, to: from, label: request[0], at }, arrow] : [arrow]
    })
  const byPair = new Map<string, Exchange>()
  for (const exchange of [...joins, ...requests, ...listRaftExchanges(raft, show, frame, since)]) {
    const { from = '', to = '' } = exchange[0] ?? {}
    if (from in frame.actors && to in frame.actors) byPair.set([from, to].sort().join(), exchange)
  }
  const arrows = [...byPair.values()].flat().sort((a, b) => a.at - b.at)
  if (new Set(arrows.map(({ from }) => from)).size < 2) return arrows
  // The messages that a member sends to several others at once share a number.
  const sendings = [...new Set(arrows.map(({ from, at }) => `${from} ${at}`))]
  return arrows.map((arrow) => ({
    ...arrow,
    label: `${sendings.indexOf(`${arrow.from} ${arrow.at}`) + 1}. ${arrow.label}`,
  }))
}

function listRaftExchanges(
  { messages, ignoredVotes, joins }: RaftPlayback,
  show: readonly PicturePart[],
  frame: Frame,
  since: SimTime,
): readonly Exchange[] {
  const newest = joins.findLast(({ seq }) => seq <= frame.seq)?.from
  const isShown = (message: ObservedMessage) => {
    const { type, from, to, sentAt, arrivesAt, response } = message
    const part = findPartOf(message)
    // A pre-candidate asks at once, but its request may have to wait for a connection.
    const isAsking =
      type === 'pre-vote' && !response && frame.actors[from]?.phase === 'pre-candidate'
    // An acceptance that is still on its way would look as if it had been counted.
    const shownAt = response === 'accepted' ? arrivesAt : sentAt - (isAsking ? RECENT_US : 0)
    const isNamed =
      (part !== undefined && hasPart(show, part)) ||
      (hasPart(show, 'last-join') && to === newest && hasMemberList(message))
    const isCurrent = shownAt <= frame.t && (arrivesAt > since || arrivesAt === frame.t)
    return isCurrent && isNamed && frame.actors[to]?.state !== 'off'
  }
  const shown = messages.filter(isShown)
  const arrivals = shown.flatMap(({ arrivesAt }) => (arrivesAt <= frame.t ? arrivesAt : []))
  // What a member sends after the latest arrival belongs to the next picture, unless it refuses.
  const isCause = ({ sentAt, response }: ObservedMessage) =>
    response === 'rejected' || arrivals.length === 0 || sentAt < Math.max(...arrivals)
  const toArrow = (message: ObservedMessage) => {
    const { from, to, fate, response, sentAt: at, arrivesAt } = message
    const labels = labelMessage(message)
    // The picture has log indexes only in its logs.
    let label = /\d/.test(labels[0]) ? (labels.at(-1) ?? '') : labels[0]
    if (hasPart(show, 'members') && hasMemberList(message)) label += ': member list'
    if (ignoredVotes.some(({ t, machine }) => t === arrivesAt && t <= frame.t && machine === to))
      label += ': ignored'
    const isRefusal = response === 'rejected' && findPartOf(message) === 'votes'
    return { from, to, label, isLost: fate !== 'delivered', isRefusal, at }
  }
  return shown.filter(isCause).map((message) => {
    const request = message.response && messages.findLast((one) => isRequestOf(message, one))
    const exchange = request ? [request, message] : [message]
    const changesNothing = findPartOf(message) === 'appends' && !exchange[0]?.entries.some(isTaught)
    return changesNothing ? [] : exchange.map(toArrow)
  })
}

const hasMemberList = ({ type, entries }: ObservedMessage): boolean =>
  type === 'append' && entries.some(({ kind }) => kind === 'config')

const isRequestOf = (response: ObservedMessage, request: ObservedMessage): boolean =>
  request.response === null &&
  request.type === response.type &&
  request.from === response.to &&
  request.to === response.from &&
  request.arrivesAt <= response.sentAt &&
  (!response.acknowledged || request.entries.at(-1)?.index === response.acknowledged)
