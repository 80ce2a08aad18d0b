// The server's log. A call site describes what happened as a `LogEvent`, and the profile of the
// process selects the renderer: capnslog text for 3.4, one JSON object per line from 3.5 on.

import { formatStampMicros } from '../../base/date.ts'
import type { Micros } from '../../base/time.ts'
import type { System, TimestampFormatter } from '../../sim/host/system.ts'
import { emitEvent } from '../shared/emit.ts'
import type { CapnslogLine, LogEvent, LogLevel, ZapLevel } from '../shared/log-event.ts'
import { profileOf } from './profile.ts'

export type { CapnslogLine, LogEvent, LogLevel }

/** Writes an event to the journal, timestamped with the machine's wall clock. */
export function logEvent(system: System, event: LogEvent): void {
  if (profileOf(system).hasJsonLogs) renderJson(system, event)
  else for (const line of event.capnslog ?? []) renderCapnslog(system, line)
  const error = event.level === 'info' ? undefined : fatalErrorOf(event)
  if (error !== undefined) emitEvent(system, { kind: 'etcd.failed', error })
}

/**
 * Returns the error text of a fatal log event, in the same wording for every version. Returns
 * undefined if the event is not fatal.
 */
function fatalErrorOf({ level, msg, capnslog = [] }: LogEvent): string | undefined {
  const line = capnslog.find(
    ([each, source]) => each === 'C' || (each === 'E' && source === 'etcdmain'),
  )
  return line?.[2].split('\n')[0] ?? (level === 'fatal' ? msg : undefined)
}

const ZAP_LEVELS: Readonly<Record<LogLevel, ZapLevel>> = {
  D: 'debug',
  I: 'info',
  N: 'info',
  W: 'warn',
  E: 'error',
  C: 'fatal',
}

/**
 * Creates a log event from a line in the text format of etcd 3.4, for messages whose JSON form in
 * later versions is not known.
 *
 * Departure: later versions omit such a line if it is informational, and otherwise print its text
 * as `msg`.
 */
export function createLogLine(level: LogLevel, source: string, text: string): LogEvent {
  const zapLevel = ZAP_LEVELS[level]
  const capnslog = [[level, source, text]] as const
  const isInformational = zapLevel === 'debug' || zapLevel === 'info'
  return isInformational ? { level: zapLevel, capnslog } : { level: zapLevel, msg: text, capnslog }
}

/**
 * Logs a line in the text format of etcd 3.4. See `createLogLine` for what later versions print.
 */
export function logLine(system: System, level: LogLevel, source: string, text: string): void {
  logEvent(system, createLogLine(level, source, text))
}

/** Logs a line of the Raft library, whose wording is the same in both formats. */
export function logRaftLine(system: System, level: LogLevel, text: string): void {
  const zapLevel = level === 'C' ? 'panic' : ZAP_LEVELS[level]
  logEvent(system, {
    level: zapLevel,
    logger: 'raft',
    msg: text,
    capnslog: [[level, 'raft', text]],
  })
}

/**
 * Writes a line in the format `2026-11-23 17:21:53.556012 I | etcdserver: text`.
 *
 * Source: coreos/pkg capnslog, formatters.go, PrettyFormatter.
 */
function renderCapnslog(system: System, [level, source, text]: CapnslogLine): void {
  const line = `${level} | ${source}: ${text}`
  if (!line.includes('\n')) system.log(line, formatTimestamp)
  else {
    // The journal records each line of a multi-line message as a separate entry.
    const [first = '', ...others] = line.split('\n')
    system.log(first, formatTimestamp)
    for (const other of others) system.log(other)
  }
}

const formatTimestamp = (us: Micros): string => `${formatStampMicros(us)} `

/**
 * Writes a line in the format
 * `{"level":"info","ts":"2026-11-23T17:21:53.556012Z","msg":"text","field":1}`.
 *
 * Departure: there is no `caller` and no `stacktrace`.
 * Source: etcd v3.5.30, client/pkg/logutil/zap.go, DefaultZapLoggerConfig.
 */
function renderJson(system: System, { level, logger, msg, fields }: LogEvent): void {
  if (msg === undefined) return
  system.log(JSON.stringify({ logger, msg, ...fields }).slice(1), JSON_PREFIXES[level])
}

const jsonPrefix =
  (level: ZapLevel): TimestampFormatter =>
  (us) =>
    `{"level":"${level}","ts":"${formatStampMicros(us).replace(' ', 'T')}Z",`

/**
 * The formatter of the line prefix for each level. Each is created only once, because
 * fast-forwarding recognizes a repeated line by the identity of its formatter.
 */
const JSON_PREFIXES: Readonly<Record<ZapLevel, TimestampFormatter>> = {
  debug: jsonPrefix('debug'),
  info: jsonPrefix('info'),
  warn: jsonPrefix('warn'),
  error: jsonPrefix('error'),
  panic: jsonPrefix('panic'),
  fatal: jsonPrefix('fatal'),
}

/**
 * Logs the receipt of a handled signal.
 *
 * Source: etcd v3.4.23, pkg/osutil/interrupt_unix.go, HandleInterrupts.
 */
export function logInterrupt(signal: 'SIGTERM' | 'SIGINT', system: System): void {
  const name = signal === 'SIGTERM' ? 'terminated' : 'interrupt'
  logEvent(system, {
    level: 'info',
    msg: 'received signal; shutting down',
    fields: { signal: name },
    capnslog: [['N', 'pkg/osutil', `received ${name} signal, shutting down...`]],
  })
}
