import { formatStampMs } from '../../base/date.ts'
import type { Micros } from '../../base/time.ts'
import type { System } from '../../sim/host/system.ts'

/** Priorities that etcd 0.4.9 prints without `-v`. */
export type Priority = 'INFO' | 'WARNING' | 'CRITICAL'

/**
 * Prints a line to the journal in the format of etcd 0.4.9, with the machine's own wall clock:
 * `[etcd] Nov 23 17:21:53.556 INFO      | text`.
 *
 * Source: etcd v0.4.9, log/log.go, with go-log's default format.
 */
export function say(system: System, priority: Priority, text: string): void {
  system.log(`${priority.padEnd(9)} | ${text}`, dateLine)
}

/** How it begins. `us`: microseconds since 1970. */
export const dateLine = (us: Micros): string => `[etcd] ${formatStampMs(us)} `
