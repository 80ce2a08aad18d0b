import type { Disk } from '../../../src/sim/host/disk.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { findFlag, startOperations } from './topology.ts'

type DiskEntry = Extract<EnvironmentEntry, { kind: 'disk' }>
type DiskContents = ReadonlyMap<
  string,
  { readonly value: object | undefined; records: readonly object[] }
>

interface MountedDirectory {
  readonly name: string
  readonly disk: Disk
}

/**
 * Saves data directories by machine and name. A simulated process has only its own data directory
 * on disk.
 */
export class DataDirectories {
  private readonly recording: Recording
  private readonly savedByName = new Map<string, DiskContents>()
  private readonly inUse = new Map<string, MountedDirectory>()

  constructor(recording: Recording) {
    this.recording = recording
  }

  /** Replaces the disk contents with the data directory that this boot found in the recording. */
  prepare(machine: string, boot: number, disk: Disk): void {
    for (const { name, disk: currentDisk } of this.inUse.values())
      this.savedByName.set(name, save(currentDisk))
    const name = `${machine} ${this.directoryOf(machine, boot)}`
    this.inUse.set(machine, { name, disk })
    for (const file of disk.files()) disk.remove(file)
    restore(disk, this.findContents(machine, boot, name), this.directoryOf(machine, boot))
  }

  private findContents(machine: string, boot: number, name: string): DiskContents | undefined {
    const entry = this.recording.environment.find(
      (candidate): candidate is DiskEntry =>
        candidate.kind === 'disk' && candidate.machine === machine && candidate.boot === boot,
    )
    if (entry?.state === 'wiped') return undefined
    if (entry?.state !== 'copied') return this.savedByName.get(name)
    return this.savedByName.get(`${entry.source?.machine} ${entry.source?.dir}`)
  }

  private directoryOf(machine: string, boot: number): string {
    const start = startOperations(this.recording).find(
      (candidate) => candidate.machine === machine && candidate.boot === boot,
    )
    return findFlag(start?.args ?? [], 'data-dir') ?? ''
  }
}

function save(disk: Disk): DiskContents {
  return new Map(
    disk.files().map((file) => [file, { value: disk.value(file), records: disk.records(file) }]),
  )
}

/** Writes saved files to the disk, renaming a copied data directory to `directory`. */
function restore(disk: Disk, saved: DiskContents | undefined, directory: string): void {
  for (const [file, { value, records }] of saved ?? []) {
    const name = file.replace(/^[^/]*\.etcd(?=\/)/, directory)
    if (value === undefined) disk.rewrite(name, records)
    else disk.replace(name, value)
  }
  disk.flush()
}
