import type { Disk } from '../../../src/sim/host/disk.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'

type DiskEntry = Extract<EnvironmentEntry, { kind: 'disk' }>
type DiskContents = ReadonlyMap<
  string,
  { readonly value: object | undefined; records: readonly object[] }
>

/**
 * Saves the disk contents of each boot, so that a later boot on any machine can start from them.
 */
export class SavedDisks {
  private readonly entries: readonly DiskEntry[]
  private readonly savedByBoot = new Map<string, DiskContents>()
  private readonly current = new Map<string, { readonly boot: number; readonly disk: Disk }>()

  constructor(recording: Recording) {
    this.entries = recording.environment.filter((entry) => entry.kind === 'disk')
  }

  /**
   * Wipes or restores the disk as the recording specifies for this boot. Without a `disk` entry it
   * is unchanged.
   */
  prepare(machine: string, boot: number, disk: Disk): void {
    for (const [name, { boot: latest, disk: currentDisk }] of this.current) {
      this.savedByBoot.set(`${name} ${latest}`, save(currentDisk))
    }
    this.current.set(machine, { boot, disk })
    const entry = this.entries.find(
      (candidate) => candidate.machine === machine && candidate.boot === boot,
    )
    if (entry === undefined || (entry.state === 'kept' && entry.of === undefined)) return
    for (const file of disk.files()) disk.remove(file)
    if (entry.of === undefined) return
    const saved = this.savedByBoot.get(`${entry.of.machine} ${entry.of.boot}`)
    if (saved === undefined) throw new Error(`no disk of ${entry.of.machine} was saved`)
    restore(disk, saved)
  }
}

function save(disk: Disk): DiskContents {
  return new Map(
    disk.files().map((file) => [file, { value: disk.value(file), records: disk.records(file) }]),
  )
}

function restore(disk: Disk, saved: DiskContents): void {
  for (const [file, { value, records }] of saved) {
    if (value === undefined) disk.rewrite(file, records)
    else disk.replace(file, value)
  }
  disk.flush()
}
