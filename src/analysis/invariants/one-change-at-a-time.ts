import type { SimTime } from '../../base/time.ts'
import { type DiskStalls, findStall, STALL_KINDS, trackStalls } from './disk-stalls.ts'
import {
  type BuiltInInvariant,
  type CheckerEvent,
  normalizeCauses,
  type Violation,
} from './invariant.ts'
import type { KnownBug } from './known-bugs.ts'
import { memberKey } from './running-members.ts'

interface MemberLog {
  /** The term in which the member is the leader, or 0. */
  readonly ledTerm: number
  /**
   * The membership change that the member has appended but not applied yet. `isQueued` if the member
   * has put it into the apply queue as the leader. A follower waits until it is applied.
   */
  readonly pending?: { readonly index: number; readonly seq: number; readonly isQueued?: true }
}

interface State {
  checked: number
  readonly logs: Map<string, MemberLog>
  readonly stalls: DiskStalls
}

/** The commands of the entries that change the membership of etcd 3.x. */
const CHANGES: ReadonlySet<string> = new Set([
  'add member',
  'remove member',
  'promote member',
  'update member',
])

/**
 * The majorities of two configurations overlap only if they differ by one member. A leader that
 * accepts a second change before it has applied the first gives up that guarantee, so this is a
 * violation even if no data is lost in the run. Real etcd does it if the first change is committed
 * but queued behind a slow disk, and never while that change is uncommitted.
 *
 * Source: Raft thesis, section 4.1; etcd v3.4.23, raft/raft.go, stepLeader, pendingConfIndex.
 */
export const oneChangeAtATime: BuiltInInvariant<State> = {
  name: 'one-change-at-a-time',
  label: 'two membership changes overlap',
  description: 'A leader appends a membership change only after it has applied the previous one.',
  kinds: [
    'raft.became-leader',
    'raft.became-follower',
    'raft.appended',
    'raft.applied',
    'membership.queued',
    'raft.snapshot-restored',
    'cluster.bootstrapped',
    ...STALL_KINDS,
  ],
  notOn: { '0.4': 'goraft lets changes overlap' },
  unit: 'membership changes',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, logs: new Map(), stalls: new Map() }),
  clone: ({ checked, logs, stalls }) => ({ checked, logs: new Map(logs), stalls: new Map(stalls) }),
  onEvent,
}

function onEvent(state: State, record: CheckerEvent): Violation | undefined {
  const { event, machine, seq, t } = record
  trackStalls(state.stalls, record)
  if (machine === null || !('name' in event)) return undefined
  const member = memberKey(machine, event.name)
  const { ledTerm = 0, pending } = state.logs.get(member) ?? {}
  if (event.kind === 'cluster.bootstrapped') state.logs.delete(member)
  else if (event.kind === 'raft.became-leader')
    state.logs.set(member, { ...state.logs.get(member), ledTerm: event.term })
  else if (event.kind === 'raft.became-follower')
    state.logs.set(member, { ...state.logs.get(member), ledTerm: 0 })
  else if (event.kind === 'raft.snapshot-restored') state.logs.set(member, { ledTerm })
  else if (event.kind === 'raft.applied' && pending !== undefined && event.index >= pending.index)
    state.logs.set(member, { ledTerm })
  else if (event.kind === 'membership.queued' && event.index === pending?.index && ledTerm !== 0)
    state.logs.set(member, { ledTerm, pending: { ...pending, isQueued: true } })
  if (event.kind !== 'raft.appended') return undefined
  // Appending an entry at or below the index of the pending change means that the log was
  // truncated, which discarded that change.
  const earlier = pending !== undefined && pending.index < event.index ? pending : undefined
  if (!CHANGES.has(event.command)) {
    if (earlier !== pending) state.logs.set(member, { ledTerm })
    return undefined
  }
  state.logs.set(member, { ledTerm, pending: { index: event.index, seq } })
  if (event.term !== ledTerm) return undefined
  state.checked += 1
  if (earlier === undefined) return undefined
  const stall = earlier.isQueued && findStall(state.stalls, machine, 'backend', t)
  return {
    invariant: 'one-change-at-a-time',
    message: `${machine} appended a membership change at index ${event.index} before it had applied the one at index ${earlier.index}.`,
    data: { machines: [machine], index: event.index },
    at: t,
    seq,
    causes: normalizeCauses(earlier.seq, seq),
    ...(stall && { knownBug: blameQueuedChange(machine, stall.since, earlier.index) }),
  }
}

/** Returns the known bug of a leader whose disk has kept a committed change in its apply queue. */
export function blameQueuedChange(machine: string, stalledAt: SimTime, index: number): KnownBug {
  const text = `the disk of ${machine} stalled, which held up the membership change at index ${index}`
  return { name: 'leader-commits-with-old-voters', cause: { at: stalledAt, text } }
}
