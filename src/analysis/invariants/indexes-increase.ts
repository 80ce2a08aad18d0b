import type { TraceRecord } from '../../world/trace-record.ts'
import { type BuiltInInvariant, normalizeCauses, type Violation } from './invariant.ts'
import {
  cloneRunningMembers,
  createRunningMembers,
  isMemberStopped,
  observeMember,
  PROCESS_LIFECYCLE_KINDS,
  type RunningMembers,
  trackProcesses,
} from './running-members.ts'

interface Change {
  readonly index: number
  readonly seq: number
}

interface State {
  checked: number
  /** The latest store change, by member. */
  readonly last: Map<string, Change>
  readonly running: RunningMembers
}

/**
 * Within one process, the v2 store index increases with every change. It starts over when the log
 * is replayed after a restart or after an etcd 0.4 standby is promoted, and a snapshot can skip
 * ahead.
 *
 * Source: etcd v3.4.23, etcdserver/api/v2store/store.go: CurrentIndex counts changes.
 */
export const indexesIncrease: BuiltInInvariant<State> = {
  name: 'indexes-increase',
  label: 'an index decreases',
  description: 'The v2 store index increases with every change.',
  kinds: ['store.changed', 'store.expired', 'standby.promoted', ...PROCESS_LIFECYCLE_KINDS],
  unit: 'changes',
  countChecked: ({ checked }) => checked,
  create: () => ({ checked: 0, last: new Map(), running: createRunningMembers() }),
  clone: ({ checked, last, running }) => ({
    checked,
    last: new Map(last),
    running: cloneRunningMembers(running),
  }),
  onEvent,
}

function onEvent(state: State, recorded: TraceRecord): Violation | undefined {
  const { event, machine, seq, t } = recorded
  const stopped = trackProcesses(state.running, recorded)
  if (stopped !== undefined) {
    for (const key of state.last.keys()) if (isMemberStopped(stopped, key)) state.last.delete(key)
  }
  if (machine === null) return undefined
  if (event.kind === 'standby.promoted') {
    state.last.delete(observeMember(state.running, machine, event.name))
  }
  if (event.kind !== 'store.changed' && event.kind !== 'store.expired') return undefined
  const member = observeMember(state.running, machine, event.name)
  state.checked += 1
  const before = state.last.get(member)
  state.last.set(member, { index: event.storeIndex, seq })
  if (before === undefined || before.index < event.storeIndex) return undefined
  return {
    invariant: 'indexes-increase',
    message: `On ${machine}, the store index did not increase: ${event.key} changed at index ${event.storeIndex}, after index ${before.index}.`,
    data: { machines: [machine], storeIndex: event.storeIndex, keys: [event.key] },
    at: t,
    seq,
    causes: normalizeCauses(before.seq, seq),
  }
}
