// What the captions and the rows of a walkthrough say about the removal of a member.

import type { SimTime } from '../../base/time.ts'
import { isByOperator } from '../../world/actions/action-properties.ts'
import { isEtcd, PANIC_CODE } from '../../world/processes/is-etcd.ts'
import type { TraceRecord } from '../../world/trace-record.ts'
import { hasSucceeded, type RequestOutcome } from '../requests/outcome.ts'

/** Events by their sequence numbers. */
export interface Removals {
  /** The exits of an etcd that has applied its own removal, at its start or later. */
  readonly exits: ReadonlyMap<number, 'at-start' | 'later'>
  /** A removed member that restarts is a follower only until it has read its log. These are not shown. */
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

/** Whether a result says nothing new: its step has named the request, and the change of members its effect. */
export const isImpliedByStep = (outcome: RequestOutcome | undefined): boolean =>
  outcome !== undefined && isByOperator(outcome.action) && hasSucceeded(outcome)
