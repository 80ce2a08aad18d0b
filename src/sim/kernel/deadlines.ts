import { assert } from '../../base/assert.ts'
import { NEVER, type SimTime } from '../../base/time.ts'
import { DeadlineTable } from './deadline-table.ts'
import type { ScheduledEvent } from './event-priority.ts'
import type { EventQueue } from './event-queue.ts'

/**
 * Resettable timers on top of an event queue, keyed by rank and serial, with one queue entry each.
 *
 * Most deadlines are postponed many times before they expire, so postponing is lazy: it only
 * updates the table. When the stale queue entry is popped, it is requeued at the new time. That
 * does not count as an event, so the trace is the same as with eager rescheduling.
 */
export class Deadlines<P> {
  /** The cause of the last deadline for which `isDue` returned true. */
  cause = 0
  private readonly queue: EventQueue<P>
  private readonly payload: P
  private table = new DeadlineTable(16)

  /** @param payload The payload of every deadline's queue entry. */
  constructor(queue: EventQueue<P>, payload: P) {
    this.queue = queue
    this.payload = payload
  }

  /**
   * Sets a deadline, replacing any with the same rank and serial.
   *
   * @param at Finite, and not before `queue.at`.
   * @param cause Sequence number of the causing trace event; 0 for none. Replaces the previous
   *   cause.
   */
  arm(rank: number, serial: number, at: SimTime, cause: number): void {
    assert(
      at >= this.queue.at && at <= Number.MAX_SAFE_INTEGER,
      'a deadline must be finite and not in the past',
    )
    const { table, queue } = this
    let index = table.find(rank, serial)
    if (index < 0) {
      const handle = queue.push(at, rank, serial, this.payload, cause)
      index = table.insert(rank, serial)
      table.setEntry(index, at, handle)
    } else if (at < table.wakesAt(index)) {
      queue.cancel(table.handle(index))
      table.setEntry(index, at, queue.push(at, rank, serial, this.payload, cause))
    }
    table.setDeadline(index, at, cause)
  }

  /**
   * Cancels a deadline if it is armed. Its queue entry is removed eagerly; otherwise the timeouts
   * of completed requests, each with its own serial, would soon dominate the queue.
   */
  disarm(rank: number, serial: number): void {
    const index = this.table.find(rank, serial)
    if (index < 0) return
    this.queue.cancel(this.table.handle(index))
    this.table.remove(index)
  }

  /**
   * Disarms a deadline but leaves its entry in the queue, which makes rearming it at a later time
   * cheap. Used for the timeouts of keep-alive connections, which every request rearms.
   */
  suspend(rank: number, serial: number): void {
    const index = this.table.find(rank, serial)
    if (index >= 0) this.table.setDeadline(index, NEVER, 0)
  }

  /**
   * Checks the entry just popped from the queue. If its deadline has expired, removes it, sets
   * `cause` and returns true. If it was postponed, requeues it.
   */
  isDue(rank: number, serial: number): boolean {
    const { table, queue } = this
    const index = table.find(rank, serial)
    if (index < 0) return false
    const at = table.deadline(index)
    const cause = table.cause(index)
    if (at === NEVER) {
      table.remove(index)
      return false
    }
    if (at > queue.at) {
      table.setEntry(index, at, queue.push(at, rank, serial, this.payload, cause))
      return false
    }
    table.remove(index)
    this.cause = cause
    return true
  }

  /** Reschedules every deadline with this rank to `move(at)`, keeping its cause. */
  rearm(rank: number, move: (at: SimTime) => SimTime): void {
    for (const serial of this.table.serialsOf(rank)) {
      const index = this.table.find(rank, serial)
      const at = this.table.deadline(index)
      if (at !== NEVER) this.arm(rank, serial, move(at), this.table.cause(index))
    }
  }

  /** Returns all armed deadlines, in unspecified order. */
  armed(): readonly ScheduledEvent[] {
    return this.table.before(NEVER)
  }

  /** Cancels every deadline with this rank. */
  disarmAll(rank: number): void {
    for (const serial of this.table.serialsOf(rank)) this.disarm(rank, serial)
  }

  /** Returns the time of a deadline; undefined if it is not armed. */
  dueAt(rank: number, serial: number): SimTime | undefined {
    const index = this.table.find(rank, serial)
    const at = index < 0 ? NEVER : this.table.deadline(index)
    return at === NEVER ? undefined : at
  }

  /** The number of armed and suspended deadlines. */
  get size(): number {
    return this.table.size
  }

  /** @param queue A clone of this object's queue, in which the same handles are valid. */
  clone(queue: EventQueue<P>): Deadlines<P> {
    const copy = new Deadlines(queue, this.payload)
    copy.cause = this.cause
    copy.table = this.table.clone()
    return copy
  }
}
