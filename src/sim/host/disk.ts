import type { AppendOnlyList } from '../../base/append-only-list.ts'
import { type Micros, ms } from '../../base/time.ts'
import type { DiskStep } from './disk-steps.ts'

/** Sequence number of a write on one disk, starting at 1. */
export type WriteId = number

/**
 * The files of etcd that a `slow-disk` fault tells apart: the write-ahead log, the backend database,
 * the copy of that database that a defragmentation writes, and a snapshot that a member takes or receives.
 */
export const DISK_FILES = ['wal', 'database', 'defrag', 'snapshot'] as const
export type DiskFile = (typeof DISK_FILES)[number]

/** The kinds of file in a member's data directory, which `wipe` can delete separately. */
export const MEMBER_FILES = ['database', 'wal', 'snapshot'] as const
export type MemberFile = (typeof MEMBER_FILES)[number]

/** A `Disk.sync` that takes less than this is not reported as a stall. */
export const MIN_STALL_US = ms(10)

/** A slow fsync has begun. The disk emits this transient event for the invariants. */
export interface DiskStalled {
  readonly kind: 'disk.stalled'
  /** `log` for `Disk.sync`, and `backend` for `Disk.beginFsync`. */
  readonly of: 'log' | 'backend'
  readonly lengthUs: Micros
}

/**
 * A machine's disk as seen by a program. Records and values are immutable and shared by reference.
 *
 * A write is durable once a `synced` input covers its ID (see `sync`). Until then a power loss may
 * discard it.
 */
export interface Disk {
  /** Appends a record to a log file, creating the file if necessary. */
  append(file: string, record: object): WriteId
  /** Truncates a log file to its first `length` records. */
  truncate(file: string, length: number): WriteId
  /** Replaces the content of a file atomically (write, then rename). */
  replace(file: string, value: object): WriteId
  /**
   * Replaces the content of a file in a transaction with its own fsync, as a database does. The new
   * content is durable at once, and writes to other files are not affected. Undefined deletes the file.
   */
  commit(file: string, value: object | undefined): void
  /** Replaces all records of a log file atomically, as in log compaction. */
  rewrite(file: string, records: readonly object[] | AppendOnlyList<object>): WriteId
  /**
   * Blocking fsync: makes all earlier writes durable at once. Its latency counts as part of the
   * caller's service time.
   */
  flush(): void
  /**
   * Starts an fsync of all earlier writes. A `synced` input follows after the disk's fsync latency.
   */
  sync(): WriteId
  /**
   * Starts an fsync that the caller waits for with a timer of its own. Returns the microseconds that a
   * slow disk adds to it, which are 0 on a healthy disk.
   */
  beginFsync(file: DiskFile): Micros
  /**
   * Reports that a step has just been done. If a fault stops the process here, the call throws a
   * value that the program must let pass.
   */
  reach(step: DiskStep): void
  /** Returns the records of a log file in order; empty if the file does not exist. */
  records(file: string): readonly object[]
  /** Returns the content of a file written by `replace`; undefined if the file does not exist. */
  value(file: string): object | undefined
  /** Deletes a file if it exists. */
  remove(file: string): WriteId
  /** Returns the names of all files in order of creation. */
  files(): readonly string[]
  /**
   * Locks a file until this process exits.
   *
   * @returns False if another process holds the lock.
   */
  lock(file: string): boolean
  /** The longest time that a `sync` can take if it starts now. */
  readonly maxSyncUs: Micros
  /** True if there is no space for a new file. Writes to existing files still succeed. */
  readonly isFull: boolean
}

export type ReadonlyDisk = Pick<Disk, 'files' | 'records' | 'value'>

/** Read in place of a record that was only partly written at a power loss (a torn write). */
export const TORN_RECORD: object = Object.freeze({ torn: true })

/** Read in place of a durable record that was later corrupted on disk. */
export const DAMAGED_RECORD: object = Object.freeze({ damaged: true })
