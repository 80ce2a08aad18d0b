// Finds the events that follow from a member's removal, so that captions and `walk` describe them alike.

import type { SimTime } from '../../base/time.ts'
import { isByOperator } from '../../world/actions/action-properties.ts'
import { isEtcd, PANIC_CODE } from '../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { hasSucceeded, type RequestOutcome } from '../requests/outcome.ts'

/** The events that follow from removals, identified by their sequence numbers. */
export interface Removals {
  /** The exits of an etcd that has applied its own removal, at its start or later. */
  readonly exits: ReadonlyMap<number, 'at-start' | 'later'>
  /** The `raft.became-follower` events to hide: a removed member that restarts follows only until it has read its log. */
  readonly passingRoles: ReadonlySet<number>
}

export function findRemovals(events: Iterable<TraceRecord>): Removals {
  const [exits, passingRoles] = [new Map<number, 'at-start' | 'later'>(), new Set<number>()]
  const removed = new Map<string | null, 'at-start' | 'later'>()
  const followed = new Map<string | null, { readonly seq: number; readonly t: SimTime }>()
  for (const { seq, t, machine, event } of events) {
    const isOwn = 'peerId' in event && 'memberId' in event && event.peerId === event.memberId
    if (event.kind === 'raft.became-follower') followed.set(machine, { seq, t })
    if (event.kind === 'etcd.configured' || (event.kind === 'member.added' && isOwn))
      removed.delete(machine)
    if (event.kind === 'member.removed' && isOwn) {
      const role = followed.get(machine)
      if (role?.t === t) passingRoles.add(role.seq)
      removed.set(machine, role?.t === t ? 'at-start' : 'later')
    }
    if (event.kind !== 'process.exited' || !isEtcd(event.program)) continue
    const removal = removed.get(machine)
    if (removal && event.code !== null && event.code !== PANIC_CODE) exits.set(seq, removal)
  }
  return { exits, passingRoles }
}

/**
 * Returns true for a successful request of the operator. It needs no row or caption, because those of its
 * step and of the membership change already describe it.
 */
export const isImpliedByStep = (outcome: RequestOutcome | undefined): boolean =>
  outcome !== undefined && isByOperator(outcome.action) && hasSucceeded(outcome)
