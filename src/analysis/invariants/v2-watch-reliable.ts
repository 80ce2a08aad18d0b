import type { V2WatchStartedEvent } from '../../etcd/shared/event.ts'
import {
  applyChangeToWatch,
  cloneWatch,
  matchesHistory,
  type StoreChange,
  type TrackedWatch,
} from './expected-watch-events.ts'
import {
  type BuiltInInvariant,
  type CheckerEvent,
  createViolation,
  type Violation,
  type ViolationData,
} from './invariant.ts'
import {
  cloneRunningMembers,
  createRunningMembers,
  isMemberStopped,
  observeMember,
  PROCESS_LIFECYCLE_KINDS,
  type RunningMembers,
  trackProcesses,
} from './running-members.ts'

/** The event history and watches of one member. */
interface MemberState {
  /** Ring buffer of the last 1000 changes. */
  readonly recent: StoreChange[]
  count: number
  /** Index of the latest change. */
  last: number
  /** Index of a TTL refresh whose store event comes next. Refreshes do not notify watchers. */
  refreshIndex: number
  readonly watches: Map<number, TrackedWatch>
}

interface State {
  checked: number
  /** By member. */
  readonly members: Map<string, MemberState>
  readonly running: RunningMembers
}

const NAME = 'v2-watch-reliable'

/** The number of past events that the v2 API promises to keep. */
const HISTORY_CAPACITY = 1000

/**
 * A v2 watch receives every matching change from its `waitIndex` onwards, exactly once and in
 * order, or is rejected because that index has been cleared from the event history. Changes that a
 * member received in a snapshot produce no watch events.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store, watcher_hub.go and event_history.go.
 */
export const v2WatchReliable: BuiltInInvariant<State> = {
  name: NAME,
  label: 'a watch misses an event',
  description:
    'A v2 watch receives every matching change exactly once and in order, unless its index was cleared.',
  kinds: [
    'store.changed',
    'store.expired',
    'store.ttl-refreshed',
    'v2watch.started',
    'v2watch.rejected',
    'v2watch.notified',
    'v2watch.ended',
    'raft.restored',
    ...PROCESS_LIFECYCLE_KINDS,
  ],
  unit: 'watches',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, members: new Map(), running: createRunningMembers() }),
  clone: ({ checked, members, running }) => ({
    checked,
    members: new Map(
      [...members].map(([name, memberState]) => [name, cloneMemberState(memberState)]),
    ),
    running: cloneRunningMembers(running),
  }),
  onEvent,
}

function cloneMemberState(memberState: MemberState): MemberState {
  const watches = new Map([...memberState.watches].map(([id, watch]) => [id, cloneWatch(watch)]))
  return { ...memberState, recent: [...memberState.recent], watches }
}

function onEvent(state: State, record: CheckerEvent): Violation | undefined {
  const { event, machine } = record
  const stopped = trackProcesses(state.running, record)
  if (stopped !== undefined) {
    for (const key of state.members.keys())
      if (isMemberStopped(stopped, key)) state.members.delete(key)
  }
  if (machine === null || !('name' in event)) return undefined
  const memberState = getMemberState(state, observeMember(state.running, machine, event.name))
  if (event.kind === 'v2watch.started' || event.kind === 'v2watch.rejected') state.checked += 1
  const violation = checkEvent(memberState, record)
  if (violation === undefined) return undefined
  const { text, data, causes } = violation
  return createViolation(record, {
    invariant: NAME,
    message: `On ${machine}, ${text}.`,
    data: { machines: [machine], ...data },
    causes,
  })
}

function getMemberState({ members }: State, member: string): MemberState {
  const known = members.get(member)
  if (known !== undefined) return known
  const memberState = { recent: [], count: 0, last: 0, refreshIndex: 0, watches: new Map() }
  members.set(member, memberState)
  return memberState
}

/** A violation on one member. `text` is a clause that follows "On <machine>,". */
interface WatchViolation {
  readonly text: string
  readonly data: Omit<ViolationData, 'machines'>
  readonly causes: readonly number[]
}

function checkEvent(
  memberState: MemberState,
  { event, seq }: CheckerEvent,
): WatchViolation | undefined {
  switch (event.kind) {
    case 'store.ttl-refreshed':
      memberState.refreshIndex = event.index
      return undefined
    case 'store.changed':
    case 'store.expired': {
      const { key, storeIndex: index } = event
      const action = event.kind === 'store.expired' ? 'expire' : event.operation
      const isRemoval = ['delete', 'expire', 'compareAndDelete'].includes(action)
      return handleChange(memberState, { key, index, isRemoval, seq })
    }
    case 'v2watch.started':
      return handleWatchStarted(memberState, event, seq)
    case 'v2watch.rejected': {
      const { from, index } = event
      if (from <= index - HISTORY_CAPACITY) return undefined
      return {
        text: `a watch from index ${from} was rejected at index ${index}, although the event history still covers it`,
        data: { storeIndex: from },
        causes: [seq],
      }
    }
    case 'v2watch.notified':
      return handleNotifications(memberState, event.notifications, seq)
    case 'raft.restored':
      for (const watch of memberState.watches.values()) watch.keyExists = undefined
      return undefined
    case 'v2watch.ended':
      memberState.watches.delete(event.watch)
      return undefined
    default:
      return undefined
  }
}

function handleChange(memberState: MemberState, change: StoreChange): WatchViolation | undefined {
  const violation = findUndelivered(memberState)
  memberState.last = change.index
  if (change.index === memberState.refreshIndex) return violation
  memberState.recent[memberState.count % HISTORY_CAPACITY] = change
  memberState.count += 1
  let firstViolation = violation
  for (const [id, watch] of memberState.watches) {
    const outcome = applyChangeToWatch(watch, change)
    if (outcome === 'fulfilled') memberState.watches.delete(id)
    if (outcome !== 'unexpected') continue
    memberState.watches.delete(id)
    firstViolation ??= unexpectedEventViolation(watch, change.index, change.seq)
  }
  return firstViolation
}

/**
 * Reports a watch with an undelivered change. All earlier changes must have been delivered by now.
 */
function findUndelivered({ watches }: MemberState): WatchViolation | undefined {
  for (const [id, { key, pending, seq }] of watches) {
    if (pending.length === 0) continue
    watches.delete(id)
    const [first] = pending
    const text = `the watch on ${key} missed the change to ${first?.key} at index ${first?.index}`
    return {
      text,
      data: first === undefined ? { keys: [key] } : { keys: [key, first.key], index: first.index },
      causes: [seq, first?.seq ?? 0],
    }
  }
  return undefined
}

function handleNotifications(
  memberState: MemberState,
  notifications: readonly { readonly watch: number; readonly index: number }[],
  seq: number,
): WatchViolation | undefined {
  let firstViolation: WatchViolation | undefined
  for (const { watch: id, index } of notifications) {
    const watch = memberState.watches.get(id)
    if (watch === undefined) continue
    if (watch.pending[0]?.index === index || watch.optionalIndex === index) {
      watch.pending.shift()
      if (!watch.isStream) memberState.watches.delete(id)
    } else if (index > memberState.last) {
      // Keys that expire together notify their watchers first, and emit their store events
      // afterwards.
      watch.deliveredEarly.push(index)
    } else {
      memberState.watches.delete(id)
      firstViolation ??= unexpectedEventViolation(watch, index, seq)
    }
  }
  return firstViolation ?? findUndelivered(memberState)
}

function unexpectedEventViolation(
  { key, seq }: TrackedWatch,
  index: number,
  at: number,
): WatchViolation {
  const text = `the watch on ${key} received an unexpected or out-of-order event at index ${index}`
  return { text, data: { keys: [key], storeIndex: index }, causes: [seq, at] }
}

function handleWatchStarted(
  memberState: MemberState,
  started: V2WatchStartedEvent,
  seq: number,
): WatchViolation | undefined {
  const { watch, key, immediateIndex, from } = started
  if (immediateIndex === null)
    memberState.watches.set(watch, { ...started, seq, pending: [], deliveredEarly: [] })
  const missed = memberState.recent.find(
    (change) =>
      change.index >= from &&
      change.index < (immediateIndex ?? Infinity) &&
      matchesHistory(started, change),
  )
  if (missed === undefined) return undefined
  const text = `the watch on ${key} from index ${from} missed the change at index ${missed.index}`
  return { text, data: { keys: [key], storeIndex: missed.index }, causes: [missed.seq, seq] }
}
