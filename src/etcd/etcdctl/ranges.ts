import { isOn, type Typed } from './args.ts'

/** One zero byte: up to the last key. */
const TO_THE_END = '\0'

/** The end of the range of all keys with a beginning. Source: etcd v3.4.23, clientv3/op.go, getPrefix. */
function endOfPrefix(prefix: string): string {
  for (let place = prefix.length - 1; place >= 0; place -= 1) {
    const code = prefix.charCodeAt(place)
    if (code < 0xff) return prefix.slice(0, place) + String.fromCharCode(code + 1)
  }
  return TO_THE_END
}

/** Keys as a request names them. */
export interface NamedRange {
  readonly key: string
  readonly rangeEnd: string
}

/** The keys that a command is about, by its arguments and its flags `prefix` and `from-key`. */
export function rangeOf(
  typed: Pick<Typed, 'flags'>,
  [key = '', rangeEnd = '']: readonly string[],
): NamedRange {
  if (isOn(typed, 'prefix')) {
    return key === ''
      ? { key: TO_THE_END, rangeEnd: TO_THE_END }
      : { key, rangeEnd: endOfPrefix(key) }
  }
  if (!isOn(typed, 'from-key')) return { key, rangeEnd }
  return { key: key === '' ? TO_THE_END : key, rangeEnd: TO_THE_END }
}
