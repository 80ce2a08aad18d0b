import { type KeyRange, OPEN_RANGE_END, prefixRange } from '../mvcc/key-range.ts'
import { type Invocation, isFlagSet } from './args.ts'

/** Returns the key range selected by the arguments and by `--prefix` or `--from-key`. */
export function parseKeyRange(
  invocation: Pick<Invocation, 'flags'>,
  [key = '', rangeEnd = '']: readonly string[],
): KeyRange {
  if (isFlagSet(invocation, 'prefix')) return prefixRange(key)
  if (!isFlagSet(invocation, 'from-key')) return { key, rangeEnd }
  return { key: key === '' ? '\0' : key, rangeEnd: OPEN_RANGE_END }
}
