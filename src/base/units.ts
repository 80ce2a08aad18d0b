// The unit functions of the public API. They compute the same values as those in time.ts, but their
// type tells them from bare numbers, so that `etcdsim/testing` can reject the latter.

import * as time from './time.ts'

declare const unit: unique symbol

/** Integer microseconds that were written with a unit, such as `seconds(30)`. */
export type Measured = number & { readonly [unit]: true }

/** Converts milliseconds to microseconds, rounding to the nearest integer. */
export const ms = (count: number): Measured => time.ms(count) as Measured
/** Converts seconds to microseconds, rounding to the nearest integer. */
export const seconds = (count: number): Measured => time.seconds(count) as Measured
/** Converts minutes to microseconds. */
export const minutes = (count: number): Measured => time.minutes(count) as Measured
/** Converts hours to microseconds. */
export const hours = (count: number): Measured => time.hours(count) as Measured
/** Converts days to microseconds. */
export const days = (count: number): Measured => time.days(count) as Measured
