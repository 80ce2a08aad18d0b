import type { RaftEntryView } from '../../../sim/host/raft-view.ts'
import type { ObservedMember, RaftHistory } from '../../../world/raft-history.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { type Moment, quorumOf } from './raft-state.ts'

/** The stages of one membership change. */
export interface Handoff {
  /** The configuration entry's command, such as `add member m4`. */
  readonly command: string
  readonly stages: readonly HandoffStage[]
}

export interface HandoffStage {
  readonly text: string
  /** Replaces `text` until the stage is reached, if `text` states its result. */
  readonly pendingText?: string
  /** When the stage was reached, or null if it never was. */
  readonly at: Moment | null
}

/** The requests that change the membership: 0.4's join, and the v2 and v3 members APIs. */
const MEMBERSHIP_REQUEST =
  /^(PUT|POST|DELETE) \S*\/(join|remove\/|members|admin\/machines\/|Member(Add|Remove|Promote))/

/** Finds the changes that leaders made to a running cluster's membership, oldest first. */
export function findHandoffs(
  { members }: RaftHistory,
  events: readonly TraceRecord[],
): readonly Handoff[] {
  const requests = events.filter(
    ({ event }) =>
      event.kind === 'http.requested' && MEMBERSHIP_REQUEST.test(`${event.method} ${event.path}`),
  )
  const appends = Object.entries(members).flatMap(([leader, states]) =>
    states.flatMap((after, position) => {
      const before = states[position - 1]
      if (before?.role !== 'leader' || !before.isRunning || after.log === before.log) return []
      const entries = after.log.filter(({ index }) => index > before.lastIndex)
      return entries.map((entry) => ({ leader, entry, before, after }))
    }),
  )
  return appends
    .sort((a, b) => a.after.t - b.after.t)
    .flatMap((append) => {
      const request = requests.findLast(({ t }) => t <= append.after.t)
      return traceHandoff(members, append, request ?? append.after) ?? []
    })
}

/** An entry that a leader appended, with the leader's state before and after. */
interface Append {
  readonly leader: string
  readonly entry: RaftEntryView
  readonly before: ObservedMember
  readonly after: ObservedMember
}

const listOf = ({ voters, learners }: ObservedMember) => [...voters, ...learners]

function traceHandoff(
  members: RaftHistory['members'],
  { leader, entry, before, after }: Append,
  request: Moment,
): Handoff | undefined {
  const { index, term, change, command } = entry
  if (change === undefined) return undefined
  const { kind, machine } = change
  // A restarted etcd 0.4 member sends a join again although it is already listed. That entry is not
  // a membership change.
  if (kind === 'add' && listOf(before).includes(machine)) return undefined
  const names = Object.keys(members)
  const first = (machines: readonly string[], holds: (state: ObservedMember) => boolean) =>
    machines
      .flatMap((name) => members[name]?.find((state) => state.t >= after.t && holds(state)) ?? [])
      .sort((a, b) => a.t - b.t)[0]
  const hasEntry = ({ log }: ObservedMember) =>
    log.some((item) => item.index === index && item.term === term)
  const isCommitted = (state: ObservedMember) => state.commitIndex >= index && hasEntry(state)
  const applied = first(
    names.filter((name) => name !== machine),
    (state) =>
      isCommitted(state) &&
      (kind === 'promote' ? state.voters : listOf(state)).includes(machine) === (kind !== 'remove'),
  )
  const followers = names.filter((name) => name !== leader)
  const received = first(
    [machine],
    (state) => state.isRunning && state.commitIndex >= index && listOf(state).includes(machine),
  )
  const [from, to] = [quorumOf(before), applied && quorumOf(applied)]
  const quorum = from === to ? `quorum stays ${from}` : `quorum ${from} → ${to ?? '?'}`
  return {
    command,
    stages: [
      toStage(kind === 'add' ? 'join request' : 'request', request),
      toStage(`appended ${index}`, after),
      toStage('replicated', first(followers, hasEntry)),
      toStage('committed', first(names, isCommitted)),
      { ...toStage(quorum, applied), pendingText: `quorum ${from} → ?` },
      ...(kind === 'add' ? [toStage(`${machine} has the member list`, received)] : []),
    ],
  }
}

function toStage(text: string, at: Moment | undefined): HandoffStage {
  return { text, at: at === undefined ? null : { t: at.t, seq: at.seq } }
}
