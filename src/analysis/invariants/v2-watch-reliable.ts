import type { WatchBegan } from '../../etcd/shared/event.ts'
import { HISTORY_CAPACITY } from '../../etcd/v2store/history.ts'
import {
  type Change,
  cloneWatch,
  isOfInterest,
  judgeChange,
  type Watch,
} from './expected-watch-events.ts'
import {
  type Heard,
  type Invariant,
  type Violation,
  type ViolationData,
  violationAt,
} from './invariant.ts'
import {
  cloneResidents,
  createResidents,
  follow,
  isGone,
  RESIDENT_KINDS,
  type Residents,
  showName,
} from './running-members.ts'

/** What clients of one member may ask for. */
interface Changes {
  /** The last thousand, in no order. */
  readonly recent: Change[]
  count: number
  /** Index of the last one. */
  last: number
  /** Index of a renewal that is told next. */
  renewal: number
  readonly watches: Map<number, Watch>
}

interface State {
  /** By member. */
  readonly members: Map<string, Changes>
  readonly residents: Residents
}

const NAME = 'v2-watch-reliable'

/**
 * Whoever waits for changes of a key or of all below it is sent each of them from the index on that
 * was asked for: once, in order; or is refused because they are forgotten.
 *
 * What a member took over with a snapshot of the leader's it never saw happen: nobody hears of it.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store, watcher_hub.go and event_history.go.
 */
export const watchEventsComplete: Invariant<State> = {
  name: NAME,
  claim: 'Who waits for changes is sent each of them once and in order, or is refused.',
  kinds: [
    'store.changed',
    'store.expired',
    'store.ttl-refreshed',
    'v2watch.started',
    'v2watch.rejected',
    'v2watch.notified',
    'v2watch.ended',
    ...RESIDENT_KINDS,
  ],
  create: () => ({ members: new Map(), residents: createResidents() }),
  clone: ({ members, residents }) => ({
    members: new Map([...members].map(([name, changes]) => [name, cloneChanges(changes)])),
    residents: cloneResidents(residents),
  }),
  fold,
}

function cloneChanges(changes: Changes): Changes {
  const watches = new Map([...changes.watches].map(([id, watch]) => [id, cloneWatch(watch)]))
  return { ...changes, recent: [...changes.recent], watches }
}

function fold(state: State, heard: Heard): Violation | undefined {
  const { event, machine } = heard
  const gone = follow(state.residents, heard)
  if (gone !== undefined) {
    for (const key of state.members.keys()) if (isGone(gone, key)) state.members.delete(key)
  }
  if (machine === null || !('name' in event)) return undefined
  const changes = changesOf(state, showName(state.residents, machine, event.name))
  const claim = judge(changes, heard)
  if (claim === undefined) return undefined
  const { text, data, causes } = claim
  return violationAt(heard, {
    invariant: NAME,
    claim: `On ${machine} ${text}.`,
    data: { machines: [machine], ...data },
    causes,
  })
}

function changesOf({ members }: State, member: string): Changes {
  const known = members.get(member)
  if (known !== undefined) return known
  const changes = { recent: [], count: 0, last: 0, renewal: 0, watches: new Map() }
  members.set(member, changes)
  return changes
}

/** What is wrong, and the events that show it. */
interface PlaybackViolation {
  readonly text: string
  readonly data: Omit<ViolationData, 'machines'>
  readonly causes: readonly number[]
}

function judge(changes: Changes, { event, seq }: Heard): PlaybackViolation | undefined {
  switch (event.kind) {
    case 'store.ttl-refreshed':
      changes.renewal = event.index
      return undefined
    case 'store.changed':
    case 'store.expired': {
      const { key, index } = event
      const action = event.kind === 'store.expired' ? 'expire' : event.action
      const isRemoval = ['delete', 'expire', 'compareAndDelete'].includes(action)
      return takeChange(changes, { key, index, isRemoval, seq })
    }
    case 'v2watch.started':
      return beginWatch(changes, event, seq)
    case 'v2watch.rejected': {
      const { from, index } = event
      if (from <= index - HISTORY_CAPACITY) return undefined
      return {
        text: `changes from ${from} on are refused at ${index}`,
        data: { index: from },
        causes: [seq],
      }
    }
    case 'v2watch.notified':
      return takeTold(changes, event.told, seq)
    case 'v2watch.ended':
      changes.watches.delete(event.watch)
      return undefined
    default:
      return undefined
  }
}

function takeChange(changes: Changes, change: Change): PlaybackViolation | undefined {
  const violation = findOwed(changes)
  changes.last = change.index
  if (change.index === changes.renewal) return violation
  changes.recent[changes.count % HISTORY_CAPACITY] = change
  changes.count += 1
  let wrong = violation
  for (const [id, watch] of changes.watches) {
    const outcome = judgeChange(watch, change)
    if (outcome === 'fulfilled') changes.watches.delete(id)
    if (outcome !== 'unasked') continue
    changes.watches.delete(id)
    wrong ??= sayUnasked(watch, change.index, change.seq)
  }
  return wrong
}

/** Everybody who is owed a change has been told by now. */
function findOwed({ watches }: Changes): PlaybackViolation | undefined {
  for (const [id, { key, owed, seq }] of watches) {
    if (owed.length === 0) continue
    watches.delete(id)
    const [first] = owed
    const text = `who waits for ${key} was not told of change ${first?.index} of ${first?.key}`
    return {
      text,
      data: first === undefined ? { keys: [key] } : { keys: [key, first.key], index: first.index },
      causes: [seq, first?.seq ?? 0],
    }
  }
  return undefined
}

function takeTold(
  changes: Changes,
  told: readonly { readonly watch: number; readonly index: number }[],
  seq: number,
): PlaybackViolation | undefined {
  let wrong: PlaybackViolation | undefined
  for (const { watch: id, index } of told) {
    const watch = changes.watches.get(id)
    if (watch === undefined) continue
    if (watch.owed[0]?.index === index) {
      watch.owed.shift()
      if (!watch.isStream) changes.watches.delete(id)
    } else if (index > changes.last) {
      // Keys that expire together are told together, and then announced one by one.
      watch.ahead.push(index)
    } else {
      changes.watches.delete(id)
      wrong ??= sayUnasked(watch, index, seq)
    }
  }
  return wrong ?? findOwed(changes)
}

function sayUnasked({ key, seq }: Watch, index: number, at: number): PlaybackViolation {
  const text = `who waits for ${key} was told of change ${index}, out of turn or for nothing`
  return { text, data: { keys: [key], index }, causes: [seq, at] }
}

function beginWatch(changes: Changes, began: WatchBegan, seq: number): PlaybackViolation | undefined {
  const { watch, key, answer, from } = began
  if (answer === null) changes.watches.set(watch, { ...began, seq, owed: [], ahead: [] })
  const missed = changes.recent.find(
    (change) =>
      change.index >= from && change.index < (answer ?? Infinity) && isOfInterest(began, change),
  )
  if (missed === undefined) return undefined
  const text = `who asks for ${key} from ${from} on is not told of change ${missed.index}`
  return { text, data: { keys: [key], index: missed.index }, causes: [missed.seq, seq] }
}
