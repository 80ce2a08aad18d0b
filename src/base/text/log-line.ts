import { isJsonObject } from '../json.ts'

/**
 * Returns a JSON log record of etcd 3.5 or later as `message (error)`, or undefined if the line is
 * in another format.
 */
export function summarizeJsonLogLine(text: string): string | undefined {
  if (!text.startsWith('{"level":')) return undefined
  try {
    const record: unknown = JSON.parse(text)
    if (!isJsonObject(record)) return undefined
    return record.error === undefined ? String(record.msg) : `${record.msg} (${record.error})`
  } catch {
    // The line is not valid JSON, which can happen because a custom program may print anything.
    return undefined
  }
}
