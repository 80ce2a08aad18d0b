import type { AppendOnlyList } from '../../base/append-only-list.ts'
import type { Micros } from '../../base/time.ts'
import type { StoredDisk } from '../../machine/init/disk.ts'
import {
  type Disk,
  type DiskFile,
  type DiskStalled,
  MIN_STALL_US,
  type WriteId,
} from '../../sim/host/disk.ts'
import { type DiskStep, type DiskStepReached, isFrequentStep } from '../../sim/host/disk-steps.ts'
import { eventRank, WRITE_EVENT } from '../../sim/kernel/event-priority.ts'
import type { Fault } from '../actions/action.ts'
import { type Core, HALTED } from '../core.ts'
import { getOrCreateDisk, type Machine } from '../machines.ts'
import type { Process } from './processes.ts'

/** A process, and the program whose files it accesses. */
type DiskUser = Pick<Process, 'id' | 'program'>

/** The faults whose kind ends in `-disk`. */
export type DiskFault = Extract<Fault, { readonly kind: `${string}-disk` }>

const isDiskFault = (fault: Fault): fault is DiskFault => fault.kind.endsWith('-disk')

/** The creation of any file, or the fsync of this one. */
type Operation = 'create' | DiskFile

/** Returns true if a fault makes the creation of a file fail, or delays an fsync by its `byUs`. */
function affects(fault: DiskFault, operation: Operation): boolean {
  switch (fault.kind) {
    case 'full-disk':
      return operation === 'create'
    case 'slow-disk':
      return fault.file ? operation === fault.file : operation === 'wal' || operation === 'database'
  }
}

/** A process's view of its machine's disk. */
export class ProcessDisk implements Disk {
  private readonly core: Core
  private readonly machine: Machine
  private readonly process: DiskUser
  /** PRNG stream for fsync latencies, or -1 before the first fsync. */
  private syncStream = -1

  constructor(core: Core, machine: Machine, process: DiskUser) {
    this.core = core
    this.machine = machine
    this.process = process
  }

  private get stored(): StoredDisk {
    return getOrCreateDisk(this.machine, this.process)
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

  commit(file: string, value: object | undefined): void {
    this.stored.commit(file, value)
  }

  rewrite(file: string, records: readonly object[] | AppendOnlyList<object>): WriteId {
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
    return this.meetFaults('create').length > 0
  }

  flush(): void {
    this.stored.markDurable(this.stored.lastWriteId)
  }

  sync(): WriteId {
    if (this.stored.isSyncing(this.process.id)) return this.stored.lastWriteId
    const upTo = this.stored.beginSync(this.process.id)
    const { from, to } = this.core.worldConfig.network.fsyncLatency
    if (this.syncStream < 0) this.syncStream = this.core.prng.stream(`sync ${this.machine.name}`)
    const latencyUs = this.core.prng.between(this.syncStream, from, to)
    const lengthUs = latencyUs + this.meetDelays('wal')
    if (lengthUs >= MIN_STALL_US) this.reportStall('log', lengthUs)
    const at = this.core.now + lengthUs
    this.core.queue.push(at, eventRank(WRITE_EVENT, this.process.id), upTo, null, this.core.cause)
    return upTo
  }

  get maxSyncUs(): Micros {
    let sumUs = this.core.worldConfig.network.fsyncLatency.to
    for (const { action } of this.core.faults) {
      if (
        action.kind === 'slow-disk' &&
        action.machine === this.machine.name &&
        affects(action, 'wal')
      )
        sumUs += action.byUs
    }
    return sumUs
  }

  beginFsync(file: DiskFile): Micros {
    const lengthUs = this.meetDelays(file)
    if (lengthUs > 0) this.reportStall('backend', lengthUs)
    return lengthUs
  }

  reach(step: DiskStep): void {
    const { core, machine } = this
    core.waiter.logDiskStep(machine.name, step)
    const isObserved = core.waiter.observesDiskSteps()
    if (isObserved) core.observedStepAt = core.now
    const isPublished = isObserved || !isFrequentStep(step)
    if (!isPublished && !core.waiter.awaitsKind('disk.step')) return
    const process = core.processes.get(this.process.id)
    if (process === undefined || process.status === 'ended') return
    const event: DiskStepReached = { kind: 'disk.step', step, program: process.program }
    if (!core.waiter.awaits({ machine: machine.name, event })) {
      if (isPublished) core.publishTransient(machine.number, event)
      return
    }
    const { length } = core.haltingSteps
    core.record(machine.number, event)
    if (core.haltingSteps.length === length) return
    process.status = 'halted'
    throw HALTED
  }

  private reportStall(of: DiskStalled['of'], lengthUs: Micros): void {
    const { machine, process } = this
    const until = this.core.now + lengthUs
    if (machine.slowSync?.process !== process.id || machine.slowSync.until < until)
      machine.slowSync = { process: process.id, until }
    const event: DiskStalled = { kind: 'disk.stalled', of, lengthUs }
    this.core.publishTransient(this.machine.number, event)
  }

  private meetDelays(file: DiskFile): Micros {
    if (this.core.faults.length === 0) return 0
    return this.meetFaults(file).reduce((sumUs, one) => sumUs + ('byUs' in one ? one.byUs : 0), 0)
  }

  /** Returns this disk's active faults that affect an operation, and counts it for each. */
  private meetFaults(operation: Operation): readonly DiskFault[] {
    const isMet = (fault: Fault): fault is DiskFault =>
      isDiskFault(fault) && fault.machine === this.machine.name && affects(fault, operation)
    this.core.effects.countActive(isMet)
    return this.core.faults.map(({ action }) => action).filter(isMet)
  }
}
