// Selects the messages between machines that the picture of a paragraph draws: of those that its
// parts name, the latest one between each two machines.

import { ms, type SimTime } from '../../../base/time.ts'
import type { ObservedMessage } from '../../../world/raft-history.ts'
import type { Label } from '../label.ts'
import { hasPart, type PartName } from '../picture-parts.ts'
import type { Playback } from './playback.ts'
import { isPeriodic } from './raft-state.ts'
import type { PlaybackStep } from './steps.ts'

export interface PictureArrow {
  readonly from: string
  readonly to: string
  readonly label: string
  readonly isLost: boolean
  /** True if the sender refuses its vote. */
  readonly isRefusal: boolean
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

/** @param cursor The index of the frame, which belongs to `step` or follows it. */
export function listArrows(
  { frames, raft }: Playback,
  { show, first }: PlaybackStep,
  cursor: number,
): readonly PictureArrow[] {
  const frame = frames[cursor]
  if (frame === undefined || show === null) return []
  const before = frames[first - 1]
  const since: SimTime = Math.max(before?.t ?? 0, frame.t - RECENT_US)
  const requests = frames
    .slice(first, hasPart(show, 'peers') ? cursor + 1 : first)
    .flatMap(({ message }) => (message && message.seq > (before?.seq ?? 0) ? message : []))
    .filter(({ isInferred }) => !isInferred)
    .map(({ from, to, label: [label], isLost }) => ({ from, to, label, isLost, isRefusal: false }))
  const isShown = (message: ObservedMessage) => {
    const { type, from, to, sentAt, arrivesAt, response } = message
    const part = findPartOf(message)
    // A pre-candidate asks at once, but its request may have to wait for a connection.
    const isAsking =
      type === 'pre-vote' && !response && frame.actors[from]?.status === 'pre-candidate'
    // An acceptance that is still on its way would look as if it had been counted.
    const shownAt = response === 'accepted' ? arrivesAt : sentAt - (isAsking ? RECENT_US : 0)
    const isCurrent = shownAt <= frame.t && arrivesAt > since
    return (
      isCurrent && part !== undefined && hasPart(show, part) && frame.actors[to]?.state !== 'off'
    )
  }
  const shown = (raft?.messages ?? []).filter(isShown)
  const arrivals = shown.flatMap(({ arrivesAt }) => (arrivesAt <= frame.t ? arrivesAt : []))
  // What a member sends after the latest arrival belongs to the next picture, unless it refuses.
  const isCause = ({ sentAt, response }: ObservedMessage) =>
    response === 'rejected' || arrivals.length === 0 || sentAt < Math.max(...arrivals)
  const messages = shown.filter(isCause).map((message) => {
    const labels = labelMessage(message)
    // The picture has log indexes only in its logs.
    const label = /\d/.test(labels[0]) ? (labels.at(-1) ?? '') : labels[0]
    const { from, to, fate, response } = message
    const isRefusal = response === 'rejected' && findPartOf(message) === 'votes'
    return { from, to, label, isLost: fate !== 'delivered', isRefusal }
  })
  const byPair = new Map<string, PictureArrow>()
  for (const arrow of [...requests, ...messages])
    if (arrow.from in frame.actors && arrow.to in frame.actors)
      byPair.set([arrow.from, arrow.to].sort().join(), arrow)
  return [...byPair.values()]
}
