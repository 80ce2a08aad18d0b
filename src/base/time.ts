// Units of simulated time. All times and durations are integer microseconds.
//
// `base` holds utilities that know nothing about the simulation: time and dates, user-facing errors
// (errors.ts), assertions, hashing, memoization and a copy-on-write list. `text/` parses and
// formats text for users, and `go/` reproduces the behaviour of Go libraries.

import { NUMBER, requireArgument } from './arguments.ts'

declare const micros: unique symbol

/** A duration or timestamp in integer microseconds. Any `number` is assignable to it. */
export type Micros = number & { readonly [micros]?: never }

/** Virtual time: integer microseconds since the start of the run, such as `seconds(30)`. */
export type SimTime = Micros

/** Converts milliseconds to microseconds, rounding to the nearest integer. */
export const ms = (count: number): Micros => Math.round(count * 1000)
/**
 * Converts seconds to microseconds, rounded to an integer, for the timers of a `Program`.
 * @experimental
 * @throws {SimError} BAD_ARGUMENT if `count` is not a number.
 * @example `system.setTimer('retry', 0, seconds(0.5))`
 */
export function seconds(count: number): Micros {
  requireArgument('count of seconds', count, NUMBER)
  return Math.round(count * 1_000_000)
}
/** Converts minutes to microseconds. */
export const minutes = (count: number): Micros => seconds(count * 60)
/** Converts hours to microseconds. */
export const hours = (count: number): Micros => minutes(count * 60)
/** Converts days to microseconds. */
export const days = (count: number): Micros => hours(count * 24)

/** A time later than every event. Used for deadlines that are not set. */
export const NEVER: Micros = Number.POSITIVE_INFINITY
