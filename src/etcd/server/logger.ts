import { formatStampMicros } from '../../base/date.ts'
import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'

/** capnslog levels: debug, info, notice, warning, error, critical. */
export type LogLevel = 'D' | 'I' | 'N' | 'W' | 'E' | 'C'

/**
 * Writes a line to the journal in capnslog format, timestamped with the machine's wall clock:
 * `2026-11-23 17:21:53.556012 I | etcdserver: text`.
 *
 * Source: coreos/pkg capnslog, formatters.go, PrettyFormatter.
 */
export function logLine(system: System, level: LogLevel, source: string, text: string): void {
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
 * Logs the receipt of a handled signal.
 *
 * Source: etcd v3.4.23, pkg/osutil/interrupt_unix.go, HandleInterrupts.
 */
export function logInterrupt(signal: 'SIGTERM' | 'SIGINT', system: System): void {
  const name = signal === 'SIGTERM' ? 'terminated' : 'interrupt'
  logLine(system, 'N', 'pkg/osutil', `received ${name} signal, shutting down...`)
}
