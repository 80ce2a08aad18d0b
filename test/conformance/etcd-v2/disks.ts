import type { Disk } from '../../../src/sim/host/disk.ts'
import type { EnvironmentEntry, Recording } from './recording.ts'
import { flagIn, startsOf } from './topology.ts'

type DiskEntry = Extract<EnvironmentEntry, { kind: 'disk' }>
type Saved = ReadonlyMap<string, { readonly value: object | undefined; records: readonly object[] }>

/** A directory in use. */
interface InUse {
  readonly name: string
  readonly disk: Disk
}

/** Data directories by machine and name: a process of the world sees one at a time. */
export class Directories {
  private readonly recording: Recording
  private readonly left = new Map<string, Saved>()
  private readonly inUse = new Map<string, InUse>()

  constructor(recording: Recording) {
    this.recording = recording
  }

  /** Lays out the directory that this start finds. */
  prepare(machine: string, boot: number, disk: Disk): void {
    for (const { name, disk: held } of this.inUse.values()) this.left.set(name, save(held))
    const name = `${machine} ${this.directoryOf(machine, boot)}`
    this.inUse.set(machine, { name, disk })
    for (const file of disk.files()) disk.remove(file)
    restore(disk, this.found(machine, boot, name), this.directoryOf(machine, boot))
  }

  private found(machine: string, boot: number, name: string): Saved | undefined {
    const entry = this.recording.environment.find(
      (one): one is DiskEntry =>
        one.kind === 'disk' && one.machine === machine && one.boot === boot,
    )
    if (entry?.state === 'wiped') return undefined
    if (entry?.state !== 'copied') return this.left.get(name)
    return this.left.get(`${entry.source?.machine} ${entry.source?.dir}`)
  }

  private directoryOf(machine: string, boot: number): string {
    const start = startsOf(this.recording).find(
      (one) => one.machine === machine && one.boot === boot,
    )
    return flagIn(start?.args ?? [], 'data-dir') ?? ''
  }
}

function save(disk: Disk): Saved {
  return new Map(
    disk.files().map((file) => [file, { value: disk.value(file), records: disk.records(file) }]),
  )
}

/** A copied directory has the name that its new owner gives it. */
function restore(disk: Disk, saved: Saved | undefined, directory: string): void {
  for (const [file, { value, records }] of saved ?? []) {
    const name = file.replace(/^[^/]*\.etcd(?=\/)/, directory)
    if (value === undefined) disk.rewrite(name, records)
    else disk.replace(name, value)
  }
  disk.flush()
}
