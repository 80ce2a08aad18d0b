import { formatHexByte } from '../../base/text/bytes.ts'
import type { Message } from '../api/schema.ts'
import { type Invocation, isFlagSet } from './args.ts'

type KeyValue = Message<'KeyValue'>

// Source: etcd v3.4.23, etcdctl/ctlv3/command/printer_simple.go.

/** Returns the bytes unchanged or, with `--hex`, as escapes such as `\x61`. */
function formatBytes(invocation: Pick<Invocation, 'flags'>, bytes: string): string {
  if (!isFlagSet(invocation, 'hex')) return bytes
  return Array.from(bytes, (byte) => `\\x${formatHexByte(byte)}`).join('')
}

/** Formats a key and its value on separate lines. */
export function formatKeyValue(
  invocation: Pick<Invocation, 'flags'>,
  { key, value }: Pick<KeyValue, 'key' | 'value'>,
) {
  const line = `${formatBytes(invocation, value)}\n`
  return isFlagSet(invocation, 'print-value-only')
    ? line
    : `${formatBytes(invocation, key)}\n${line}`
}

export const formatRangeResponse = (
  invocation: Pick<Invocation, 'flags'>,
  { kvs }: Message<'RangeResponse'>,
): string => kvs.map((pair) => formatKeyValue(invocation, pair)).join('')

export const formatPutResponse = (
  invocation: Pick<Invocation, 'flags'>,
  { prevKv }: Message<'PutResponse'>,
): string => `OK\n${prevKv === undefined ? '' : formatKeyValue(invocation, prevKv)}`

export const formatDeleteResponse = (
  invocation: Pick<Invocation, 'flags'>,
  { deleted, prevKvs }: Message<'DeleteRangeResponse'>,
): string => `${deleted}\n${prevKvs.map((pair) => formatKeyValue(invocation, pair)).join('')}`

export function formatTxnResponse({ succeeded, responses }: Message<'TxnResponse'>): string {
  const noFlags = { flags: new Map<string, string>() }
  const parts = responses.map(({ responseRange, responsePut, responseDeleteRange }) => {
    if (responseRange !== undefined) return formatRangeResponse(noFlags, responseRange)
    if (responsePut !== undefined) return formatPutResponse(noFlags, responsePut)
    return responseDeleteRange === undefined
      ? ''
      : formatDeleteResponse(noFlags, responseDeleteRange)
  })
  return [`${succeeded ? 'SUCCESS' : 'FAILURE'}\n`, ...parts].join('\n')
}

export function formatWatchEvent(
  invocation: Pick<Invocation, 'flags'>,
  { type, kv, prevKv }: Message<'Event'>,
): string {
  const before = prevKv === undefined ? '' : formatKeyValue(invocation, prevKv)
  return `${type === 1 ? 'DELETE' : 'PUT'}\n${before}${kv === undefined ? '' : formatKeyValue(invocation, kv)}`
}

export const ALARM_NAMES = ['NONE', 'NOSPACE', 'CORRUPT']

export const formatAlarms = ({ alarms }: Message<'AlarmResponse'>): string =>
  alarms
    .map(({ memberId, alarm }) => `memberID:${memberId} alarm:${ALARM_NAMES[alarm]} \n`)
    .join('')

/**
 * Formats a size in SI units, such as `25 kB`.
 *
 * Source: github.com/dustin/go-humanize v1.0.0, bytes.go, Bytes.
 */
export function humanizeBytes(bytes: number): string {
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
