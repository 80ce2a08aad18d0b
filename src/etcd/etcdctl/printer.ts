import type { Message } from '../api/schema.ts'
import { isOn, type Typed } from './args.ts'

type KeyValue = Message<'KeyValue'>

// Source: etcd v3.4.23, etcdctl/ctlv3/command/printer_simple.go.

/** Bytes as they are, or each as `\x61`. */
function show(typed: Pick<Typed, 'flags'>, bytes: string): string {
  if (!isOn(typed, 'hex')) return bytes
  return Array.from(bytes, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`).join(
    '',
  )
}

/** A key and its value, a line each. */
export function printPair(
  typed: Pick<Typed, 'flags'>,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
) {
  const line = `${show(typed, value)}\n`
  return isOn(typed, 'print-value-only') ? line : `${show(typed, key)}\n${line}`
}

/** What a read found. */
export const printRange = (
  typed: Pick<Typed, 'flags'>,
  { kvs }: Message<'RangeResponse'>,
): string => kvs.map((pair) => printPair(typed, pair)).join('')

/** What a write did, and what was there before if that was asked for. */
export const printPut = (typed: Pick<Typed, 'flags'>, { prevKv }: Message<'PutResponse'>): string =>
  `OK\n${prevKv === undefined ? '' : printPair(typed, prevKv)}`

/** How many keys are gone, and which if that was asked for. */
export const printDelete = (
  typed: Pick<Typed, 'flags'>,
  { deleted, prevKvs }: Message<'DeleteRangeResponse'>,
): string => `${deleted}\n${prevKvs.map((pair) => printPair(typed, pair)).join('')}`

/** Which path a transaction took, and what each of its requests came to. */
export function printTxn({ succeeded, responses }: Message<'TxnResponse'>): string {
  const plain = { flags: new Map<string, string>() }
  const parts = responses.map(({ responseRange, responsePut, responseDeleteRange }) => {
    if (responseRange !== undefined) return printRange(plain, responseRange)
    if (responsePut !== undefined) return printPut(plain, responsePut)
    return responseDeleteRange === undefined ? '' : printDelete(plain, responseDeleteRange)
  })
  return [`${succeeded ? 'SUCCESS' : 'FAILURE'}\n`, ...parts].join('\n')
}

/** One change that a watcher hears of. */
export function printChange(
  typed: Pick<Typed, 'flags'>,
  { type, kv, prevKv }: Message<'Event'>,
): string {
  const before = prevKv === undefined ? '' : printPair(typed, prevKv)
  return `${type === 1 ? 'DELETE' : 'PUT'}\n${before}${kv === undefined ? '' : printPair(typed, kv)}`
}

/** Alarms that stand, a line each. */
export const printAlarms = ({ alarms }: Message<'AlarmResponse'>): string =>
  alarms
    .map(
      ({ memberId, alarm }) =>
        `memberID:${memberId} alarm:${['NONE', 'NOSPACE', 'CORRUPT'][alarm]} \n`,
    )
    .join('')

/** Bytes as people read them. Source: github.com/dustin/go-humanize v1.0.0, bytes.go, Bytes. */
export function humanBytes(bytes: number): string {
  if (bytes < 10) return `${bytes} B`
  const units = ['B', 'kB', 'MB', 'GB', 'TB']
  let [size, unit] = [bytes, 0]
  while (size >= 1000 && unit < units.length - 1) {
    size /= 1000
    unit += 1
  }
  const rounded = Math.floor(size * 10 + 0.5) / 10
  return `${rounded < 10 ? rounded.toFixed(1) : Math.round(rounded)} ${units[unit]}`
}
