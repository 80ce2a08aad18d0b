// Adds frames for what the trace does not record: Raft messages in flight, changes of a member's
// Raft state, and election timers running out. Most of this activity is the heartbeats of an idle
// cluster, so only the first one or two rounds of heartbeats after any other event get frames.

import { type SimTime, seconds } from '../../../base/time.ts'
import type { ObservedMember, RaftHistory } from '../../../world/raft-history.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import type { Frame } from './frames.ts'
import type { KeyEvent } from './key-events.ts'
import { isInFlight, isPeriodic, memberAt } from './raft-state.ts'
import { STOPPED } from './scene.ts'

/** A time at which a frame is added, and the reason for the frame. */
type Instant = Pick<Frame, 't' | 'source'>

/** The maximum number of frames added between two trace frames, and in a whole run. */
const [MAX_BETWEEN, MAX_ADDED] = [48, 8000]
/** The points at which a frame shows an election timer running out, as fractions of the timeout. */
const COUNTDOWN = [0.5, 0.75, 1]

export function addRaftFrames(
  frames: readonly Frame[],
  history: RaftHistory,
  events: readonly TraceRecord[],
): readonly Frame[] {
  const instants = findInstants(history)
  const maxIdle = 2 * Object.keys(history.members).length
  const limit = Math.min(MAX_BETWEEN, Math.floor(MAX_ADDED / frames.length))
  let [from, event] = [0, 0]
  return frames.flatMap((frame, position) => {
    const end = frames[position + 1]?.t ?? Number.POSITIVE_INFINITY
    const between: Instant[] = []
    let idle = 0
    for (let next = instants[from]; next !== undefined && next.t < end; next = instants[++from]) {
      if (next.t <= frame.t) continue
      idle = next.source === 'heartbeat' ? idle + 1 : 0
      if (idle <= maxIdle) between.push(next)
    }
    const added = keepBothEnds(between, limit).map(({ t, source }) => {
      while ((events[event + 1]?.t ?? Number.POSITIVE_INFINITY) <= t) event += 1
      return { ...frame, t, source, seq: events[event]?.seq ?? frame.seq }
    })
    return [frame, ...added]
  })
}

function keepBothEnds<T>(items: readonly T[], limit: number): readonly T[] {
  if (items.length <= limit) return items
  const half = Math.floor(limit / 2)
  return [...items.slice(0, half), ...items.slice(items.length - half)]
}

function findInstants({ members, messages }: RaftHistory): readonly Instant[] {
  const sources = new Map<SimTime, Frame['source']>()
  for (const message of messages) {
    if (!isPeriodic(message) || message.fate === 'dropped') sources.set(message.sentAt, 'raft')
    else if (!sources.has(message.sentAt)) sources.set(message.sentAt, 'heartbeat')
  }
  for (const states of Object.values(members)) {
    let summary = ''
    for (const [position, state] of states.entries()) {
      const next = summarize(state)
      if (next !== summary) sources.set(state.t, 'raft')
      summary = next
      const before = states[position - 1]
      // Only a follower's timeout gets a countdown, not the repeated timeouts of a member that
      // keeps campaigning.
      if (before?.role !== 'follower' || before.timer?.to !== state.t) continue
      const { from, to } = before.timer
      for (const part of COUNTDOWN) sources.set(from + Math.floor((to - from) * part) - 1, 'timer')
    }
  }
  return [...sources].map(([t, source]) => ({ t, source })).sort((a, b) => a.t - b.t)
}

/**
 * Returns a summary of a member's state, which is compared to detect changes. The summary omits the
 * changes that periodic entries cause in an idle cluster.
 */
function summarize(state: ObservedMember): string {
  const { isRunning, role, term, votedFor, votes, voters, learners, commitIndex, progress } = state
  const last = state.log.findLast(({ kind }) => kind !== 'periodic')
  const indexes = [commitIndex, ...progress.map(({ match }) => match)].map((index) =>
    Math.min(index, last?.index ?? 0),
  )
  const fields = [isRunning, role, term, votedFor, votes, voters, learners, last?.index, last?.term]
  return [...fields, ...indexes].join(' ')
}

/** Drops the states and messages that no frame shows. */
export function keepShown(history: RaftHistory, frames: readonly Frame[]): RaftHistory {
  const members = Object.keys(history.members).map((machine) => {
    const shown = new Set(frames.flatMap((frame) => memberAt(history, machine, frame) ?? []))
    return [machine, [...shown]]
  })
  let next = 0
  const messages = history.messages.filter((message) => {
    while ((frames[next]?.t ?? Number.POSITIVE_INFINITY) < message.sentAt) next += 1
    return isInFlight(message, frames[next]?.t ?? -1)
  })
  return { ...history, members: Object.fromEntries(members), messages }
}

/** Marks the members whose Raft has stopped while their etcd runs on. The trace has no event for that. */
export function markStoppedMembers(frames: readonly Frame[], history: RaftHistory): Frame[] {
  /** When each machine last became a member. An earlier observation describes the machine's previous process. */
  const memberSince = new Map<string, SimTime>()
  return frames.map((frame) => {
    const stopped = Object.entries(frame.actors).flatMap(([name, { term }]) => {
      if (term === null) {
        memberSince.delete(name)
        return []
      }
      const since = memberSince.get(name) ?? frame.t
      memberSince.set(name, since)
      const member = memberAt(history, name, frame)
      return member?.isRunning === false && member.t > since ? [[name, STOPPED] as const] : []
    })
    if (stopped.length === 0) return frame
    return { ...frame, actors: { ...frame.actors, ...Object.fromEntries(stopped) } }
  })
}

/**
 * How long a member's Raft must stay stopped to get a caption. A shorter stop is part of a shutdown,
 * which takes a second, or precedes an exit or a change to standby. Those have their own captions.
 */
const LASTING_STOP_US = seconds(2)

/**
 * Returns a key event for each lasting stop that `markStoppedMembers` has marked, at the first event
 * whose frame shows it.
 */
export function findStopEvents(
  frames: readonly Frame[],
  events: readonly TraceRecord[],
): KeyEvent[] {
  return Object.keys(frames[0]?.actors ?? {}).flatMap((machine) => {
    const isStopped = (frame: Frame | undefined) => frame?.actors[machine]?.phase === 'stopped'
    const changes = frames.filter((frame, at) => isStopped(frame) !== isStopped(frames[at - 1]))
    return changes.flatMap((first, at): KeyEvent | [] => {
      const next = changes[at + 1]
      if (!isStopped(first)) return []
      if (next !== undefined && next.t - first.t < LASTING_STOP_US) return []
      const shown = events.find(({ t, seq }) => t >= first.t && seq >= first.seq)
      if (shown === undefined || shown.t >= (next?.t ?? Number.POSITIVE_INFINITY)) return []
      const { seq, t } = shown
      const text = `Raft has stopped on ${machine}, although its etcd still runs.`
      return { seq, endSeq: seq, t, machine, text, shownAs: 'step', isOfCluster: true }
    })
  })
}
