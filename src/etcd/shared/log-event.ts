// The log events of the 3.x server and its discovery clients. `etcd/server/logger.ts` formats them.

/** capnslog levels: debug, info, notice, warning, error, critical. */
export type LogLevel = 'D' | 'I' | 'N' | 'W' | 'E' | 'C'

export type ZapLevel = 'debug' | 'info' | 'warn' | 'error' | 'panic' | 'fatal'

/** A line in the plain text format of capnslog, the default logger of etcd 3.4. */
export type CapnslogLine = readonly [level: LogLevel, source: string, text: string]

/** The fields of a structured record, in output order. Undefined values are left out. */
export type LogFields = Readonly<
  Record<string, string | number | boolean | readonly string[] | undefined>
>

/** One log entry, in both the structured format (zap) and the format of etcd 3.4 (capnslog). */
export interface LogEvent {
  readonly level: ZapLevel
  /** The name of a sub-logger, such as `raft`. */
  readonly logger?: string
  /** The constant message of the structured record. If it is absent, only 3.4 logs the event. */
  readonly msg?: string
  readonly fields?: LogFields
  /** The lines that 3.4 logs instead. Default: none. */
  readonly capnslog?: readonly CapnslogLine[]
}
