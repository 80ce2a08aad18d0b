import type { SimTime } from '../../../base/time.ts'
import type { ObservedMember, ObservedMessage, RaftHistory } from '../../../world/raft-history.ts'
import type { Frame } from './frames.ts'

/** A point in a run: a time, and the last trace event so far. */
export interface Moment {
  readonly t: SimTime
  readonly seq: number
}

type FrameTime = Pick<Frame, 't' | 'seq' | 'source'>

/** Returns true if the frame shows this moment or a later one. */
export const hasReached = (frame: FrameTime, { t, seq }: Moment): boolean =>
  t < frame.t || (t === frame.t && (seq <= frame.seq || frame.source !== 'trace'))

/**
 * Returns the state of a machine's member in a frame, or undefined if the machine has not run a
 * member yet.
 */
export function memberAt(
  { members, until }: RaftHistory,
  machine: string,
  frame: FrameTime,
): ObservedMember | undefined {
  const states = frame.t > until ? [] : (members[machine] ?? [])
  let [low, high] = [0, states.length]
  while (low < high) {
    const middle = (low + high) >> 1
    const state = states[middle]
    if (state !== undefined && hasReached(frame, state)) low = middle + 1
    else high = middle
  }
  return states[low - 1]
}

/**
 * Returns true if a message is in flight at time `t`. A dropped message also counts at the time of
 * the drop, so that the frame of the drop shows it.
 */
export const isInFlight = ({ sentAt, arrivesAt, fate }: ObservedMessage, t: SimTime): boolean =>
  sentAt <= t && (t < arrivesAt || (t === arrivesAt && fate === 'dropped'))

/** Returns true for the messages that an idle cluster keeps sending. */
export const isPeriodic = ({ type, entries }: ObservedMessage): boolean =>
  type === 'heartbeat' || (entries.length > 0 && entries.every(({ kind }) => kind === 'periodic'))

/** A member that responds to a vote request does so within this time, including its disk write. */
const RESPONSE_US = 100_000

export type ArrivedMessage = ObservedMessage & { readonly isIgnored: boolean }

/**
 * Finds the messages that arrived between two frames and explain the second, most significant
 * first. A message is omitted once it is superseded, for example by a change of its sender's role.
 */
export function findStepMessages(history: RaftHistory, before: Frame, last: Frame) {
  const recent = history.messages.filter(
    (one) => one.arrivesAt > before.t && one.sentAt <= last.t + RESPONSE_US && !isPeriodic(one),
  )
  /** When the next response is sent, by type, requester and responder. */
  const responses = new Map<string, SimTime>()
  const found = recent.reverse().flatMap((message): ArrivedMessage[] => {
    const { type, from, to, sentAt, arrivesAt: t, response, fate, entries, fields } = message
    if (response !== null) responses.set(`${type} ${to} ${from}`, sentAt)
    const [sender, receiver] = [from, to].map((name) => memberAt(history, name, last))
    if (fate !== 'delivered' || t > last.t || !sender?.isRunning || !receiver?.isRunning) return []
    const keepIf = (isKept: boolean, isIgnored = false) =>
      isKept ? [{ ...message, isIgnored }] : []
    const earlier = memberAt(history, to, before)
    if (response !== null) {
      const hasGrown = sender.lastIndex !== memberAt(history, from, before)?.lastIndex
      const hasElected = type === 'vote' && earlier?.role !== 'leader'
      const isNews = type === 'append' ? hasGrown || response === 'rejected' : hasElected
      return keepIf(isNews && receiver.role === 'leader')
    }
    if (type === 'proposal') {
      const isOfClient = entries.some(({ kind }) => kind !== 'internal')
      return keepIf(
        isOfClient ? earlier?.role === 'leader' : earlier?.commitIndex === receiver.commitIndex,
      )
    }
    if (type === 'append' && entries.length > 0) {
      const { term = 0 } = memberAt(history, to, { t, seq: 0, source: 'raft' }) ?? {}
      const isStale = Number(fields.term) < term
      return keepIf(isStale || sender.role === 'leader', isStale)
    }
    const isAnswered =
      (responses.get(`${type} ${from} ${to}`) ?? Number.POSITIVE_INFINITY) <= t + RESPONSE_US
    return keepIf(type.endsWith('vote') && !isAnswered && sender.role.endsWith('candidate'), true)
  })
  const rank = ({ type, entries }: ObservedMessage) =>
    type === 'vote' ? Number.MAX_SAFE_INTEGER : (entries.at(-1)?.index ?? 0)
  found.sort((a, b) => rank(b) - rank(a) || b.entries.length - a.entries.length)
  const links = found.map(({ from, to, response }) => `${from} ${to} ${response === null}`)
  return [...new Set(links)].flatMap((link) => found[links.indexOf(link)] ?? [])
}

/** Returns the number of votes that form a majority. */
export const quorumOf = ({ voters }: Pick<ObservedMember, 'voters'>): number =>
  Math.floor(voters.length / 2) + 1
