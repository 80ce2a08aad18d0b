// Checks of the library's arguments. Test runners do not check types, so any value can arrive.

import { truncate } from './text/truncate.ts'

/** Describes any value for an error message, without calling its methods. */
export function describeArgument(value: unknown): string {
  if (typeof value === 'string') return JSON.stringify(truncate(value, 60))
  if (typeof value === 'function') return 'a function'
  if (typeof value !== 'object' || value === null) return String(value)
  return Array.isArray(value) ? 'an array' : 'an object'
}
