import type { ProcessId } from '../../sim/host/process.ts'
import { isEtcd } from '../../world/processes/is-etcd.ts'
import type { TraceEvent } from '../../world/trace-record.ts'
import type { CheckerEvent } from './invariant.ts'

/**
 * The running etcd processes and their member names.
 *
 * Events carry a member name but no process ID, and a machine can run several etcd processes. A new
 * name is therefore assigned to the machine's oldest unnamed process.
 */
export interface RunningMembers {
  readonly byMachine: Map<string, Map<ProcessId, string>>
  /** Number of processes without a name yet; usually 0. */
  unnamed: number
}

export const createRunningMembers = (): RunningMembers => ({ byMachine: new Map(), unnamed: 0 })

/** The event kinds that `trackProcesses` needs. */
export const PROCESS_LIFECYCLE_KINDS: readonly TraceEvent['kind'][] = [
  'process.started',
  'etcd.configured',
  'process.exited',
  'machine.powered-off',
  'machine.crashed',
]

/** Placeholder for a process whose member name is not known yet. */
const UNNAMED = ''

/**
 * Interned keys by machine and name. Every event needs a key, and a newly built string must be
 * hashed again.
 */
const KEYS = new Map<string, Map<string, string>>()
const MAX_MACHINES = 4096

/** Returns a key that identifies a member across machines: `machine name`. */
export function memberKey(machine: string, name: string): string {
  const known = KEYS.get(machine)?.get(name)
  if (known !== undefined) return known
  if (KEYS.size === MAX_MACHINES) KEYS.clear()
  const named = KEYS.get(machine) ?? new Map<string, string>()
  KEYS.set(machine, named.size < MAX_MACHINES ? named : new Map())
  // `join` produces a flat string, which V8 compares without a runtime call.
  const key = [machine, name].join(' ')
  named.set(name, key)
  return key
}

export function machineOfKey(key: string): string {
  return key.slice(0, key.indexOf(' '))
}

/** Formats two members by machine, adding their member names if they share a machine. */
export function formatMemberPair(a: string, b: string): string {
  const machine = machineOfKey(a)
  if (machineOfKey(b) !== machine) return `${machine} and ${machineOfKey(b)}`
  return `${nameOfKey(a)} and ${nameOfKey(b)} on ${machine}`
}

const nameOfKey = (key: string): string => key.slice(key.indexOf(' ') + 1)

/** Records that a member name appeared on a machine, and returns the member's key. */
export function observeMember(members: RunningMembers, machine: string, name: string): string {
  if (members.unnamed > 0) assignName(members, machine, name)
  return memberKey(machine, name)
}

function assignName(members: RunningMembers, machine: string, name: string): void {
  const running = members.byMachine.get(machine)
  for (const [process, known] of running ?? []) {
    if (known === name) return
    if (known !== UNNAMED) continue
    running?.set(process, name)
    members.unnamed -= 1
    return
  }
}

/**
 * Tracks the start and exit of etcd processes.
 * @returns The members that stopped. Undefined for other events, and for a process that exited
 *   before it had a name (for example, because its port was in use).
 */
export function trackProcesses(
  members: RunningMembers,
  { machine, event }: CheckerEvent,
): StoppedMembers | undefined {
  if (machine === null) return undefined
  switch (event.kind) {
    case 'process.started':
      if (isEtcd(event.program)) addProcess(members, machine, event.process)
      return undefined
    case 'etcd.configured':
      return trackDuplicateProcess(members, machine, event.name)
    case 'process.exited':
      return isEtcd(event.program) ? removeProcess(members, machine, event.process) : undefined
    case 'machine.powered-off':
    case 'machine.crashed':
      for (const process of members.byMachine.get(machine)?.keys() ?? []) {
        removeProcess(members, machine, process)
      }
      return { machine, member: null }
    default:
      return undefined
  }
}

export interface StoppedMembers {
  readonly machine: string
  /** The member's key, or null for all members on the machine. */
  readonly member: string | null
}

export function isMemberStopped({ machine, member }: StoppedMembers, key: string): boolean {
  return member === null ? machineOfKey(key) === machine : key === member
}

export function cloneRunningMembers({ byMachine, unnamed }: RunningMembers): RunningMembers {
  const copies = [...byMachine].map(([machine, names]) => [machine, new Map(names)] as const)
  return { byMachine: new Map(copies), unnamed }
}

/**
 * Handles a second process that starts with the name of a running member. It replays the same log
 * before it exits because the port is in use. The events of the two processes cannot be told apart,
 * so the member counts as stopped whenever either process starts or exits.
 */
function trackDuplicateProcess(
  members: RunningMembers,
  machine: string,
  name: string,
): StoppedMembers | undefined {
  const running = members.byMachine.get(machine) ?? new Map<ProcessId, string>()
  const [process] = [...running].findLast(([, known]) => known === UNNAMED) ?? []
  if (process === undefined || ![...running.values()].includes(name)) return undefined
  running.set(process, name)
  members.unnamed -= 1
  return { machine, member: memberKey(machine, name) }
}

function addProcess(members: RunningMembers, machine: string, process: ProcessId): void {
  const running = members.byMachine.get(machine) ?? new Map<ProcessId, string>()
  members.byMachine.set(machine, running.set(process, UNNAMED))
  members.unnamed += 1
}

function removeProcess(
  members: RunningMembers,
  machine: string,
  process: ProcessId,
): StoppedMembers | undefined {
  const running = members.byMachine.get(machine)
  const name = running?.get(process)
  running?.delete(process)
  // The start of the process was not observed, so its name is unknown.
  if (name === undefined) return { machine, member: null }
  if (name !== UNNAMED) return { machine, member: memberKey(machine, name) }
  members.unnamed -= 1
  return undefined
}
