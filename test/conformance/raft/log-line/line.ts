import type { EntryId } from '../../../../src/etcd/raft/log/entry.ts'
import type { RaftEvent } from '../../../../src/etcd/raft/trace-events.ts'
import { hex } from '../format/message.ts'

export type LogLevel = 'DEBUG' | 'INFO' | 'WARN' | 'ERROR'

/** A log line of etcd-io/raft, without the newline. */
export interface LogLine {
  readonly level: LogLevel
  readonly text: string
}

export type RaftEventOf<K extends RaftEvent['kind']> = RaftEvent & { readonly kind: K }

/** A log line formatter for each of the given event kinds. */
export type Formatters<K extends RaftEvent['kind']> = {
  readonly [Kind in K]: (event: RaftEventOf<Kind>) => LogLine
}

export function debug(text: string): LogLine {
  return { level: 'DEBUG', text }
}

export function info(text: string): LogLine {
  return { level: 'INFO', text }
}

export function warn(text: string): LogLine {
  return { level: 'WARN', text }
}

export function error(text: string): LogLine {
  return { level: 'ERROR', text }
}

/**
 * Formats a log's last entry as `[logterm: 1, index: 10]`, adding `, vote: 2` if a vote is given.
 */
export function formatLastEntry(end: EntryId, vote?: number): string {
  const suffix = vote === undefined ? '' : `, vote: ${hex(vote)}`
  return `[logterm: ${end.term}, index: ${end.index}${suffix}]`
}
