import { type Invocation, isFlagSet } from './args.ts'

/** A zero byte, which as `rangeEnd` means no upper bound. */
const ZERO_BYTE = '\0'

/** Returns the `rangeEnd` for a prefix. Source: etcd v3.4.23, clientv3/op.go, getPrefix. */
function prefixRangeEnd(prefix: string): string {
  for (let index = prefix.length - 1; index >= 0; index -= 1) {
    const code = prefix.charCodeAt(index)
    if (code < 0xff) return prefix.slice(0, index) + String.fromCharCode(code + 1)
  }
  return ZERO_BYTE
}

export interface KeyRangeArgs {
  readonly key: string
  readonly rangeEnd: string
}

/** Returns the range of the keys that start with a prefix. */
export const prefixRange = (key: string): KeyRangeArgs =>
  key === '' ? { key: ZERO_BYTE, rangeEnd: ZERO_BYTE } : { key, rangeEnd: prefixRangeEnd(key) }

/** Returns the key range selected by the arguments and by `--prefix` or `--from-key`. */
export function parseKeyRange(
  invocation: Pick<Invocation, 'flags'>,
  [key = '', rangeEnd = '']: readonly string[],
): KeyRangeArgs {
  if (isFlagSet(invocation, 'prefix')) return prefixRange(key)
  if (!isFlagSet(invocation, 'from-key')) return { key, rangeEnd }
  return { key: key === '' ? ZERO_BYTE : key, rangeEnd: ZERO_BYTE }
}
