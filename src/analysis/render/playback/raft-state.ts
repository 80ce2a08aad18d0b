import type { SimTime } from '../../../base/time.ts'
import type { ObservedMember, ObservedMessage, RaftHistory } from '../../../world/raft-history.ts'
import type { Frame } from './frames.ts'

/** A point in a run: a time, and the last trace event so far. */
export interface Moment {
  readonly t: SimTime
  readonly seq: number
}

/** Returns true if the frame shows this moment or a later one. */
export const hasReached = (frame: Frame, { t, seq }: Moment): boolean =>
  t < frame.t || (t === frame.t && (seq <= frame.seq || frame.source !== 'trace'))

/**
 * Returns the state of a machine's member in a frame, or undefined if the machine has not run a
 * member yet.
 */
export function memberAt(
  { members, until }: RaftHistory,
  machine: string,
  frame: Frame,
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

/**
 * Finds the delivered messages whose effect cannot be seen in any member's state afterwards:
 * forwarded proposals, rejected appends, and vote requests that get no response. Newest first.
 */
export function findTracelessMessages({ messages }: RaftHistory): readonly ObservedMessage[] {
  /** When the next response is sent, by type, requester and responder. */
  const responses = new Map<string, SimTime>()
  return messages.toReversed().filter((message) => {
    const { type, from, to, sentAt, arrivesAt, response, fate } = message
    if (response !== null) responses.set(`${type} ${to} ${from}`, sentAt)
    if (fate !== 'delivered' || isPeriodic(message)) return false
    if (response !== null) return response === 'rejected' && type === 'append'
    if (type !== 'vote' && type !== 'pre-vote') return type === 'proposal'
    return (
      (responses.get(`${type} ${from} ${to}`) ?? Number.POSITIVE_INFINITY) > arrivesAt + RESPONSE_US
    )
  })
}

/** Returns the number of votes that form a majority. */
export const quorumOf = ({ voters }: Pick<ObservedMember, 'voters'>): number =>
  Math.floor(voters.length / 2) + 1
