import type { EtcdVersion } from '../../base/version.ts'
import { StoredDisk } from '../../machine/init/disk.ts'
import type { ProcessId } from '../../sim/host/program.ts'
import { type MachineClock, TRUE_CLOCK } from '../../sim/kernel/clock.ts'
import type { Packet } from '../../sim/network/packet.ts'
import type { MachineChange } from './action.ts'
import type { MachineConfig } from './config.ts'

/** What came due while a machine was paused; handled in this order when it goes on. */
export interface Deferred {
  readonly rank: number
  readonly serial: number
  readonly packet: Packet | null
}

/** One host of the world. Owned by the world; mutable. */
export interface Machine {
  /** Its host number. */
  readonly number: number
  readonly name: string
  /** As it is since its last boot. Null for the operator's and the discovery service's hosts. */
  worldConfig: MachineConfig | null
  /** What is another on it from its next boot on; null for nothing. */
  change: MachineChange | null
  /** The last copy of its disk, as `disks`; null when there is none. Its content never changes. */
  copy: ReadonlyMap<string, StoredDisk> | null
  /** Which etcd its program "etcd" is. */
  readonly edition: EtcdVersion
  power: 'off' | 'booting' | 'on'
  paused: boolean
  /** How many times it was powered on. */
  boot: number
  clock: MachineClock
  /** What the clock would be without the changes that are in force for a time. */
  clockAsSet: MachineClock
  /** By program: what each has on the disk. */
  readonly disks: Map<string, StoredDisk>
  /** By process: the files that it still has open, and that nobody else finds since the disk was wiped. */
  readonly deletedFiles: Map<ProcessId, StoredDisk>
  listeners: readonly Listener[]
  /** 0 when none runs. */
  init: ProcessId
  /** True: booted again as soon as it is off. */
  rebooting: boolean
  deferred: Deferred[]
  /** Number of the next process; it begins anew with each boot. */
  nextPid: number
  /** Ended processes in order, newest last; at most 64. */
  exits: ProcessExit[]
}

/** An open port. */
export interface Listener {
  readonly port: number
  /** Empty: on all addresses of the machine. */
  readonly address: string
  readonly process: ProcessId
}

/** How a process ended. */
export interface ProcessExit {
  readonly program: string
  readonly process: ProcessId
  readonly code: number | null
  readonly signal: string | null
  readonly at: number
}

/** Process number of the first program of a machine. */
export const INIT_PID = 1
/**
 * Process number of what reads the user-data, the first where several do: the kernel's threads have
 * taken the ones before, and the others follow.
 */
export const CLOUD_INIT_PID = 411
/** Process number of the next one after it, where it is the only one. */
const FIRST_PID = CLOUD_INIT_PID + 1

/** A host that is off and was never on. */
export function createMachine({
  number,
  name,
  worldConfig,
  edition,
}: Pick<Machine, 'number' | 'name' | 'worldConfig' | 'edition'>): Machine {
  // Written out: V8 gives objects that begin with a spread no common shape, and each look into one is a search.
  return {
    number,
    name,
    worldConfig,
    edition,
    change: null,
    copy: null,
    power: 'off',
    paused: false,
    boot: 0,
    clock: TRUE_CLOCK,
    clockAsSet: TRUE_CLOCK,
    disks: new Map(),
    deletedFiles: new Map(),
    listeners: [],
    init: 0,
    rebooting: false,
    deferred: [],
    nextPid: FIRST_PID,
    exits: [],
  }
}

/** A copy that shares blueprints, packets and disk records only. */
export function cloneMachine(machine: Machine): Machine {
  const copies = new Map<StoredDisk, StoredDisk>()
  return {
    ...machine,
    disks: cloneDisks(machine.disks, copies),
    deletedFiles: cloneDisks(machine.deletedFiles, copies),
    deferred: [...machine.deferred],
    exits: [...machine.exits],
  }
}

/** @param copies Those made so far: processes that share files go on sharing them. */
function cloneDisks<K>(
  disks: ReadonlyMap<K, StoredDisk>,
  copies: Map<StoredDisk, StoredDisk>,
): Map<K, StoredDisk> {
  const cloned = new Map<K, StoredDisk>()
  for (const [whose, disk] of disks) {
    const copy = copies.get(disk) ?? disk.clone()
    copies.set(disk, copy)
    cloned.set(whose, copy)
  }
  return cloned
}

/** What a process has on its machine's disk: shared by all of its program, empty at its first use. */
export function diskOf(
  machine: Machine,
  { id, program }: { readonly id: ProcessId; readonly program: string },
): StoredDisk {
  const known = machine.deletedFiles.get(id) ?? machine.disks.get(program)
  if (known !== undefined) return known
  const disk = new StoredDisk()
  machine.disks.set(program, disk)
  return disk
}
