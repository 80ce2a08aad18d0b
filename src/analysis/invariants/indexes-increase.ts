import type { Recorded } from '../../world/trace/event.ts'
import { causesOf, type Invariant, type Violation } from './invariant.ts'
import {
  cloneResidents,
  createResidents,
  follow,
  isGone,
  RESIDENT_KINDS,
  type Residents,
  showName,
} from './running-members.ts'

interface Change {
  readonly index: number
  readonly seq: number
}

interface State {
  /** The last change of the key space, by member. */
  readonly last: Map<string, Change>
  readonly residents: Residents
}

/**
 * Within one process the index of the key space rises with every change.
 *
 * A restart applies the log once more, and so does a standby of etcd 0.4 that becomes a member; a snapshot
 * may jump ahead.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store/store.go: CurrentIndex counts changes.
 */
export const indexesIncrease: Invariant<State> = {
  name: 'indexes-increase',
  claim: 'Every change of a key space has a higher index than the one before.',
  kinds: ['store.changed', 'store.expired', 'standby.promoted', ...RESIDENT_KINDS],
  create: () => ({ last: new Map(), residents: createResidents() }),
  clone: ({ last, residents }) => ({ last: new Map(last), residents: cloneResidents(residents) }),
  fold,
}

function fold(state: State, recorded: Recorded): Violation | undefined {
  const { event, machine, seq, t } = recorded
  const gone = follow(state.residents, recorded)
  if (gone !== undefined) {
    for (const key of state.last.keys()) if (isGone(gone, key)) state.last.delete(key)
  }
  if (machine === null) return undefined
  if (event.kind === 'standby.promoted') {
    state.last.delete(showName(state.residents, machine, event.name))
  }
  if (event.kind !== 'store.changed' && event.kind !== 'store.expired') return undefined
  const member = showName(state.residents, machine, event.name)
  const before = state.last.get(member)
  state.last.set(member, { index: event.index, seq })
  if (before === undefined || before.index < event.index) return undefined
  return {
    invariant: 'indexes-increase',
    claim: `On ${machine} the change of ${event.key} has index ${event.index}, after ${before.index}.`,
    data: { machines: [machine], index: event.index, keys: [event.key] },
    at: t,
    seq,
    causes: causesOf(before.seq, seq),
  }
}
