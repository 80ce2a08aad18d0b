import { parseJsonObject } from '../json.ts'

/**
 * Returns a JSON log record of etcd 3.5 or later as `message (error)`, or undefined if the line is
 * in another format.
 */
export function summarizeJsonLogLine(text: string): string | undefined {
  if (!text.startsWith('{"level":')) return undefined
  // A custom program may print anything.
  const record = parseJsonObject(text)
  if (record === undefined) return undefined
  return record.error === undefined ? String(record.msg) : `${record.msg} (${record.error})`
}

/** The time, level and package at the start of a log line of etcd 0.4 or 3.4. */
const LOG_PREFIX =
  /^(?:\[etcd\] \w+ +\d+ [\d:.]+ +[A-Z]+ +\| |\d{4}-\d\d-\d\d [\d:.]+ [A-Z] \| (?:[\w/.-]+: )?)/

/** Returns the message of a log line of any etcd version, without its time and level. */
export const summarizeLogLine = (text: string): string =>
  summarizeJsonLogLine(text) ?? text.replace(LOG_PREFIX, '')

/** Returns true if a line in the log of etcd 3.5 and later, 3.4 or 0.4 has the level "info". */
export const isRoutineLogLine = (text: string): boolean =>
  /^\{"level":"info"|^[\d :.-]+ I \| |^\[etcd\][^|]+ INFO +\| /.test(text)

/**
 * The error with which a removed member stops. etcd logs it as a warning, and not as its last line.
 *
 * Source: etcd v3.4.23, etcdserver/api/rafthttp/http.go, errMemberRemoved.
 */
export const REMOVED_ERROR = 'the member has been permanently removed from the cluster'

/** Begins the error of a joining etcd whose initial cluster is not the cluster's member list. */
export const MEMBER_MISMATCH_ERROR = 'error validating peerURLs'
