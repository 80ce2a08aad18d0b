import type { GrowingList } from '../../base/append-only-list.ts'
import type { StoredDisk } from '../../machine/init/disk.ts'
import type { Disk, WriteId } from '../../sim/host/disk.ts'
import { rankOf, WRITE } from '../../sim/kernel/event-priority.ts'
import type { FaultInForce } from './action.ts'
import type { Core } from './core.ts'
import { diskOf, type Machine } from './machines.ts'
import type { Process } from './processes.ts'

/** A machine's disk as one of its processes sees it. */
export class DiskFace implements Disk {
  private readonly core: Core
  private readonly machine: Machine
  private readonly process: Process
  /** From which the time of a sync is drawn; -1 until the first. */
  private syncStream = -1

  constructor(core: Core, machine: Machine, process: Process) {
    this.core = core
    this.machine = machine
    this.process = process
  }

  private get stored(): StoredDisk {
    return diskOf(this.machine, this.process)
  }

  append(file: string, record: object): WriteId {
    return this.stored.append(file, record)
  }

  truncate(file: string, length: number): WriteId {
    return this.stored.truncate(file, length)
  }

  replace(file: string, value: object): WriteId {
    return this.stored.replace(file, value)
  }

  rewrite(file: string, records: readonly object[] | GrowingList<object>): WriteId {
    return this.stored.rewrite(file, records)
  }

  remove(file: string): WriteId {
    return this.stored.remove(file)
  }

  records(file: string): readonly object[] {
    return this.stored.records(file)
  }

  value(file: string): object | undefined {
    return this.stored.value(file)
  }

  files(): readonly string[] {
    return this.stored.names()
  }

  lock(file: string): boolean {
    return this.stored.lock(file, this.process.id)
  }

  get isFull(): boolean {
    const { name } = this.machine
    return this.core.faults.some(({ does }) => does.kind === 'full-disk' && does.machine === name)
  }

  flush(): void {
    this.stored.markDurable(this.stored.last)
  }

  sync(): WriteId {
    if (this.stored.isSyncing(this.process.id)) return this.stored.last
    const upTo = this.stored.beginSync(this.process.id)
    const { from, to } = this.core.worldConfig.network.syncTime
    if (this.syncStream < 0) this.syncStream = this.core.chance.stream(`sync ${this.machine.name}`)
    const takes = this.core.chance.between(this.syncStream, from, to)
    const at = this.core.now + takes + slownessOf(this.core.faults, this.machine)
    this.core.queue.push(at, rankOf(WRITE, this.process.id), upTo, null, this.core.cause)
    return upTo
  }
}

/** By how much the faults in force make each sync of a machine longer. */
function slownessOf(faults: readonly FaultInForce[], { name }: Machine): number {
  let slower = 0
  for (const { does } of faults) {
    if (does.kind === 'slow-disk' && does.machine === name) slower += does.byUs
  }
  return slower
}
