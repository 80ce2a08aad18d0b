// Turns the `slow-disk` faults of a simulated run into operations. slow-disk.ts carries them out.
//
// A process can have only one strace, whose delay is fixed. The faults of a machine must therefore
// follow each other, with time for the last delayed call to end.

import { formatAction } from '../../analysis/render/format-action.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { SimTime } from '../../base/time.ts'
import type { StartOptions } from '../../sim/host/process.ts'
import type { Action } from '../../world/actions/action.ts'
import type { SimulatedWorld } from '../../world/world.ts'

export type SlowDiskFault = Extract<Action, { readonly kind: 'slow-disk' }>

export type DiskOperation =
  | { readonly kind: 'slow-disk'; readonly host: number; readonly fault: SlowDiskFault }
  | { readonly kind: 'heal-disk'; readonly host: number }

export class SlowDiskPlanner {
  /** Why strace cannot reproduce the `slow-disk` faults seen so far. Undefined if it can. */
  limit: string | undefined
  /** The fault of each machine that has one now. */
  private readonly active = new Map<string, SlowDiskFault>()
  /** For each machine, the time by which the calls that its last fault delayed have ended. */
  private readonly busyUntil = new Map<string, SimTime>()

  /** Returns the operations for the faults that have begun or ended since the last call. */
  update({ activeFaults, network, now }: SimulatedWorld): readonly DiskOperation[] {
    const faults = activeFaults.flatMap(({ action }) => (action.kind === 'slow-disk' ? action : []))
    const hostOf = (machine: string) => network.hosts.findIndex(({ name }) => name === machine)
    const operations: DiskOperation[] = []
    for (const [machine, fault] of this.active) {
      if (faults.some((other) => isSameFault(other, fault))) continue
      this.active.delete(machine)
      this.busyUntil.set(machine, now + fault.byUs)
      operations.push({ kind: 'heal-disk', host: hostOf(machine) })
    }
    for (const fault of faults) {
      const { machine } = fault
      if (faults.filter((other) => other.machine === machine).length > 1)
        this.limit ??= `two slow-disk faults on ${machine} overlap, and strace can add only one delay`
      if (this.active.has(machine)) continue
      const freeAt = this.busyUntil.get(machine) ?? 0
      if (now < freeAt)
        this.limit ??= `"${formatAction(fault)}" cannot begin before ${formatDuration(freeAt)}, because strace may still hold a call for the previous slow-disk fault`
      this.active.set(machine, fault)
      operations.push({ kind: 'slow-disk', host: hostOf(machine), fault })
    }
    return operations
  }

  /** A snapshot replaces the database with the same system call as a defragmentation. */
  onSnapshotRestored(machine: string): void {
    if (this.active.get(machine)?.file === 'defrag')
      this.limit ??= `${machine} receives a snapshot, which strace would delay like a defragmentation`
  }
}

const isSameFault = (a: SlowDiskFault, b: SlowDiskFault): boolean =>
  a.machine === b.machine && a.byUs === b.byUs && a.file === b.file

/** The simulator ignores `--wal-dir`, so it does not know where real etcd then has its WAL. */
export const movesWal = ({ args, env, files }: StartOptions): boolean =>
  [...args, ...env.keys(), ...(files?.values() ?? [])].some((text) => /wal[-_]dir/i.test(text))
