import { AppendOnlyList } from '../../base/append-only-list.ts'
import { DAMAGED_RECORD, TORN_RECORD, type WriteId } from '../../sim/host/disk.ts'
import type { ProcessId } from '../../sim/host/process.ts'
import type { DiskCrashMode } from './event.ts'

/** A file is either a log of immutable records or a single value that is replaced as a whole. */
type StoredFile =
  | { readonly kind: 'log'; readonly records: AppendOnlyList<object> }
  | { readonly kind: 'value'; readonly value: object }

/** Reverts one write that is not yet durable. */
type Undo =
  | { readonly kind: 'append'; readonly file: string }
  | { readonly kind: 'restore-tail'; readonly file: string; readonly tail: readonly object[] }
  | {
      readonly kind: 'restore-file'
      readonly file: string
      readonly before: StoredFile | undefined
    }

/** The files of one program on one machine. Synced writes survive a crash. */
export class StoredDisk {
  private files = new Map<string, StoredFile>()
  private undos: { readonly id: WriteId; readonly undo: Undo }[] = []
  private lastId: WriteId = 0
  /**
   * The last write covered by each process's most recent fsync. Two processes of a program may
   * share a disk.
   */
  private syncing = new Map<ProcessId, WriteId>()
  /** The process that holds the lock on each file. */
  private locks = new Map<string, ProcessId>()
  /** The deleted files that a process still has open. */
  private unlinked = new Map<string, ProcessId>()

  append(file: string, record: object): WriteId {
    this.log(file).push(record)
    return this.recordWrite({ kind: 'append', file })
  }

  /** Truncates a log file to its first `length` records. */
  truncate(file: string, length: number): WriteId {
    const records = this.log(file)
    const from = Math.min(records.first + length, records.next)
    const tail = records.slice(from, records.next)
    records.truncate(from)
    return this.recordWrite({ kind: 'restore-tail', file, tail })
  }

  /** Replaces the value of a file. */
  replace(file: string, value: object): WriteId {
    return this.put(file, { kind: 'value', value })
  }

  /** Replaces or deletes a file durably. The file must have no pending write. */
  commit(file: string, value: object | undefined): void {
    if (value === undefined) this.unlink(file)
    else this.files.set(file, { kind: 'value', value })
  }

  /** Replaces all records of a log file. */
  rewrite(file: string, records: readonly object[] | AppendOnlyList<object>): WriteId {
    const list = records instanceof AppendOnlyList ? records.clone() : listOf(records)
    return this.put(file, { kind: 'log', records: list })
  }

  remove(file: string): WriteId {
    const before = this.files.get(file)
    this.files.delete(file)
    return this.recordWrite({ kind: 'restore-file', file, before })
  }

  /** Deletes a file durably: now, or when the process that has it open ends. */
  unlink(file: string, user?: ProcessId): void {
    if (user !== undefined) {
      this.unlinked.set(file, user)
      return
    }
    this.unlinked.delete(file)
    this.files.delete(file)
    this.undos = this.undos.filter(({ undo }) => undo.file !== file)
  }

  /** Returns the current records of a log file; empty if the file does not exist. */
  records(file: string): readonly object[] {
    const stored = this.files.get(file)
    return stored?.kind === 'log'
      ? stored.records.slice(stored.records.first, stored.records.next)
      : []
  }

  /** Returns the value of a file, or undefined if the file does not exist. */
  value(file: string): object | undefined {
    const stored = this.files.get(file)
    return stored?.kind === 'value' ? stored.value : undefined
  }

  /** Returns all file names in creation order. */
  names(): readonly string[] {
    return [...this.files.keys()]
  }

  get lastWriteId(): WriteId {
    return this.lastId
  }

  /** Marks all writes up to and including `upTo` as durable. */
  markDurable(upTo: WriteId): void {
    if (this.undos.length === 0) return
    if (upTo >= this.lastId) this.undos = []
    else this.undos = this.undos.filter((entry) => entry.id > upTo)
  }

  /** Returns true if this process has an fsync in flight that covers every write so far. */
  isSyncing(process: ProcessId): boolean {
    return this.syncing.get(process) === this.lastId && this.undos.length > 0
  }

  /** Starts an fsync of all writes so far and returns the ID of the last one. */
  beginSync(process: ProcessId): WriteId {
    this.syncing.set(process, this.lastId)
    return this.lastId
  }

  /** Handles a process exit: its pending fsync completes and its locks are released. */
  releaseProcess(process: ProcessId): void {
    this.markDurable(this.syncing.get(process) ?? 0)
    this.syncing.delete(process)
    for (const [file, user] of this.unlinked) if (user === process) this.unlink(file)
    for (const [file, owner] of this.locks) if (owner === process) this.locks.delete(file)
  }

  /** Locks a file. Returns false if another process holds the lock. */
  lock(file: string, process: ProcessId): boolean {
    const owner = this.locks.get(file) ?? process
    this.locks.set(file, owner)
    return owner === process
  }

  /**
   * Corrupts the last record of each log file. A process that has already read it is not affected.
   */
  corrupt(): void {
    for (const [name, file] of this.files) {
      if (file.kind !== 'log') continue
      const records = this.records(name)
      if (records.length === 0) continue
      const damaged = listOf([...records.slice(0, -1), DAMAGED_RECORD])
      this.files.set(name, { kind: 'log', records: damaged })
    }
  }

  /** Returns true if any log file has a record. */
  hasRecords(): boolean {
    return [...this.files.values()].some((file) => file.kind === 'log' && file.records.length > 0)
  }

  /** Returns the processes that hold a lock on a directory or on a file in it. */
  findLockOwners(directory: string): readonly ProcessId[] {
    const locks = [...this.locks].filter(([file]) => `${file}/`.startsWith(`${directory}/`))
    return [...new Set(locks.map(([, owner]) => owner))]
  }

  /** Copies or moves the files in a directory, after making all writes durable. */
  copyDirectory(from: string, to: string, isMove: boolean): void {
    this.undos = []
    for (const [name, file] of [...this.files]) {
      if (!name.startsWith(`${from}/`) || this.unlinked.has(name)) continue
      this.files.set(`${to}${name.slice(from.length)}`, copyOf(file))
      if (isMove) this.files.delete(name)
    }
  }

  /** Applies the effect of a crash to the disk. */
  crash(mode: DiskCrashMode): void {
    if (mode === 'wiped') this.files.clear()
    if (mode === 'unsynced-lost' || mode === 'torn') this.loseUnsynced(mode === 'torn')
    this.undos = []
    this.syncing.clear()
    this.locks.clear()
    for (const file of this.unlinked.keys()) this.unlink(file)
  }

  /** Returns a copy that shares the immutable records and values. */
  clone(): StoredDisk {
    const copy = new StoredDisk()
    for (const [name, file] of this.files) copy.files.set(name, copyOf(file))
    copy.undos = [...this.undos]
    copy.lastId = this.lastId
    copy.syncing = new Map(this.syncing)
    copy.locks = new Map(this.locks)
    copy.unlinked = new Map(this.unlinked)
    return copy
  }

  private loseUnsynced(isTorn: boolean): void {
    const first = this.undos[0]
    for (let position = this.undos.length - 1; position >= 0; position -= 1) {
      const entry = this.undos[position]
      if (entry !== undefined) this.revert(entry.undo)
    }
    // Torn write: the oldest unsynced append was only partly written.
    if (isTorn && first?.undo.kind === 'append') this.log(first.undo.file).push(TORN_RECORD)
  }

  private revert(undo: Undo): void {
    if (undo.kind === 'append') {
      const records = this.log(undo.file)
      records.truncate(records.next - 1)
    } else if (undo.kind === 'restore-tail') {
      const records = this.log(undo.file)
      for (const record of undo.tail) records.push(record)
    } else if (undo.before === undefined) this.files.delete(undo.file)
    // A fork may share this undo entry, so restore a copy that can be modified.
    else this.files.set(undo.file, copyOf(undo.before))
  }

  private put(file: string, stored: StoredFile): WriteId {
    const before = this.files.get(file)
    this.files.set(file, stored)
    return this.recordWrite({ kind: 'restore-file', file, before })
  }

  /** Returns the records of a log file, creating the file if needed. */
  private log(file: string): AppendOnlyList<object> {
    const stored = this.files.get(file)
    if (stored?.kind === 'log') return stored.records
    const fresh = listOf([])
    this.files.set(file, { kind: 'log', records: fresh })
    return fresh
  }

  private recordWrite(undo: Undo): WriteId {
    this.lastId += 1
    this.undos.push({ id: this.lastId, undo })
    return this.lastId
  }
}

/** Shallow copy: records and values are shared. */
const copyOf = (file: StoredFile): StoredFile =>
  file.kind === 'log' ? { kind: 'log', records: file.records.clone() } : file

function listOf(records: readonly object[]): AppendOnlyList<object> {
  const list = new AppendOnlyList<object>(0)
  for (const record of records) list.push(record)
  return list
}
