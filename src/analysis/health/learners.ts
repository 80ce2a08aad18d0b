import type { TraceEvent } from '../../world/trace-record.ts'

/**
 * Follows which members are learners, by member ID. Every member reports each change, and reports it
 * again when it replays its log, so only the first report counts.
 */
export class Learners {
  private readonly added = new Set<string>()
  private readonly promoted = new Set<string>()

  /** Returns true if the event is the first report of a promotion. */
  observe(event: TraceEvent): boolean {
    if (event.kind === 'member.learner-added') this.added.add(event.peerId)
    if (event.kind !== 'member.promoted' || this.promoted.has(event.peerId)) return false
    this.promoted.add(event.peerId)
    return true
  }

  has(memberId: string): boolean {
    return this.added.has(memberId) && !this.promoted.has(memberId)
  }
}
