import { majorityOf } from '../../../base/majority.ts'
import { partitionPoint } from '../../../base/sorted.ts'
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
const hasReached = (frame: FrameTime, { t, seq }: Moment): boolean =>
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
  return states[partitionPoint(states, (state) => hasReached(frame, state)) - 1]
}

/** Returns the members of a frame, by machine. */
export function membersAt(
  raft: RaftHistory | null,
  frame: FrameTime | undefined,
): ReadonlyMap<string, ObservedMember> {
  if (raft === null || frame === undefined) return new Map()
  return new Map(
    Object.keys(raft.members).flatMap((name) => {
      const member = memberAt(raft, name, frame)
      return member === undefined ? [] : [[name, member]]
    }),
  )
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

/** A member handles a message within this time, including its disk write. */
const RESPONSE_US = 20_000

/**
 * Returns the message that a member has just handled at time `t`, and the copies that its sender has
 * delivered to other members. A heartbeat counts only at the moment of its arrival.
 */
export function findCauses({ messages }: RaftHistory, machine: string, t: SimTime) {
  const recent = messages.filter(
    ({ fate, arrivesAt }) => fate === 'delivered' && t - RESPONSE_US < arrivesAt && arrivesAt <= t,
  )
  const cause = recent
    .filter((one) => one.to === machine && (!isPeriodic(one) || one.arrivesAt === t))
    .sort((a, b) => a.arrivesAt - b.arrivesAt)
    .at(-1)
  return recent.filter(
    ({ from, type, sentAt }) =>
      from === cause?.from && type === cause.type && sentAt === cause.sentAt,
  )
}

/** Returns the number of votes that form a majority. */
export const quorumOf = ({ voters }: Pick<ObservedMember, 'voters'>): number =>
  majorityOf(voters.length)

/** Returns the voters that a leader had when it was elected, or the current ones of any other member. */
export function findElectorate(states: readonly ObservedMember[], now: ObservedMember) {
  const elected = states.find(({ role, term }) => role === 'leader' && term === now.term)
  return now.role === 'leader' && elected ? elected.voters : now.voters
}
