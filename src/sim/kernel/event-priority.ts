import { assert } from '../../base/assert.ts'
import type { SimTime } from '../../base/time.ts'

/**
 * A scenario step or external action. This and the following constants are event classes;
 * simultaneous events run in ascending order of class.
 */
export const STEP_EVENT = 0
/**
 * A packet arrives. The entity is the link, and the serial is the packet's sequence number on it.
 */
export const PACKET_EVENT = 1
/** A timer fires. The entity is the process, and the serial encodes the timer's name and key. */
export const TIMER_EVENT = 2
/** An fsync completes. The entity is the process, and the serial is the write ID. */
export const WRITE_EVENT = 3
/** A process starts, exits or receives a signal. The entity is the process. */
export const PROCESS_EVENT = 4
/** Stops the run loop, after all other events at the same time. */
export const STOP_EVENT = 15

const CLASSES = 16
const ENTITIES = 2 ** 27

/** The time, identity and cause of a scheduled event. */
export interface ScheduledEvent {
  readonly at: SimTime
  /** Orders simultaneous events; see `eventRank`. */
  readonly rank: number
  readonly serial: number
  /** Sequence number of the causing trace event; 0 for none. */
  readonly cause: number
}

/**
 * Packs an event class and an entity into a rank, which orders simultaneous events.
 *
 * @param eventClass 0 to 15; one of the constants above.
 * @param entity 0 to 2^27-1.
 */
export function eventRank(eventClass: number, entity: number): number {
  assert(eventClass >= 0 && eventClass < CLASSES, 'the event class must be 0..15')
  assert(entity >= 0 && entity < ENTITIES, 'the entity must be 0..2^27-1')
  return eventClass * ENTITIES + entity
}

/** Extracts the event class from a rank. */
export function eventClassOf(rank: number): number {
  return rank >>> 27
}

/** Extracts the entity from a rank. */
export function entityOf(rank: number): number {
  return rank & (ENTITIES - 1)
}
