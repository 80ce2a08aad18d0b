import type { DiskStepReached } from './disk-steps.ts'

/**
 * A trace event: a plain object whose kind is a dotted name in the past tense, such as
 * `http.requested`. Each folder declares its kinds in its own `event.ts`; `TraceEvent` is
 * their union.
 */
export interface DomainEvent {
  readonly kind: `${string}.${string}`
}

/** Events emitted by a machine's operating system. */
export type HostEvent = JournalLine | DiskStepReached

/** A line was written to the machine's journal. */
export interface JournalLine {
  readonly kind: 'journal.line'
  /**
   * The unit or syslog identifier, as matched by `journalctl -u` or `_EXE=`: "etcd",
   * "coreos-cloudinit", "systemd".
   */
  readonly source: string
  readonly pid: number
  readonly text: string
}
