// What the 3.x server and its discovery clients log. `etcd/server/logger.ts` renders it.

/** capnslog levels: debug, info, notice, warning, error, critical. */
export type LogLevel = 'D' | 'I' | 'N' | 'W' | 'E' | 'C'

export type ZapLevel = 'debug' | 'info' | 'warn' | 'error' | 'panic' | 'fatal'

/** A line as etcd 3.4 words it. */
export type CapnslogLine = readonly [level: LogLevel, source: string, text: string]

/** The fields of a structured record, in output order. Undefined values are left out. */
export type LogFields = Readonly<
  Record<string, string | number | boolean | readonly string[] | undefined>
>

/** Something that the server logs. Plain data. */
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
