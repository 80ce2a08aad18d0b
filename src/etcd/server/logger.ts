import { formatStampMicros } from '../../base/date.ts'
import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'

/** Levels of the classic logger: debug, information, notice, warning, error, critical. */
export type Level = 'D' | 'I' | 'N' | 'W' | 'E' | 'C'

/**
 * Prints a line to the journal by the machine's own wall clock, as etcd 3.4's classic logger does:
 * `2026-11-23 17:21:53.556012 I | etcdserver: text`.
 *
 * Source: coreos/pkg capnslog, formatters.go, PrettyFormatter.
 */
export function say(system: System, level: Level, source: string, text: string): void {
  const line = `${level} | ${source}: ${text}`
  if (!line.includes('\n')) system.log(line, date)
  else {
    // The journal takes what is printed line by line.
    const [first = '', ...others] = line.split('\n')
    system.log(first, date)
    for (const other of others) system.log(other)
  }
}

const date = (us: Micros): string => `${formatStampMicros(us)} `

/** A handled signal. Source: etcd v3.4.23, pkg/osutil/interrupt_unix.go, HandleInterrupts. */
export function sayInterrupted(signal: 'SIGTERM' | 'SIGINT', system: System): void {
  const name = signal === 'SIGTERM' ? 'terminated' : 'interrupt'
  say(system, 'N', 'pkg/osutil', `received ${name} signal, shutting down...`)
}
