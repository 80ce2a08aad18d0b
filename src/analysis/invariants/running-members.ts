import type { ProcessId } from '../../sim/host/process.ts'
import type { TraceEvent } from '../../world/trace/event.ts'
import { isEtcd } from '../../world/trace/is-etcd.ts'
import type { Heard } from './invariant.ts'

/**
 * The etcd processes that run, each with the name under which it has shown itself.
 *
 * Events give a member's name and no process; a machine may have several of them. The first new
 * name is that of the oldest process without one.
 */
export interface Residents {
  readonly byMachine: Map<string, Map<ProcessId, string>>
  /** How many have not shown themselves yet: none, as a rule. */
  nameless: number
}

/** Nobody runs yet. */
export const createResidents = (): Residents => ({ byMachine: new Map(), nameless: 0 })

/** The kinds of event that `follow` wants to see, besides those that give a member's name. */
export const RESIDENT_KINDS: readonly TraceEvent['kind'][] = [
  'process.started',
  'process.exited',
  'machine.powered-off',
  'machine.crashed',
]

/** A process that has not shown itself under a name of its own. */
const NAMELESS = ''

/** Keys by machine and name: each event asks for one, and a text made anew is hashed anew. */
const KEYS = new Map<string, Map<string, string>>()
const MAX_MACHINES = 4096

/**
 * Key of a member among all: two on one machine are two, one name on two machines is two. Begins
 * with the machine's name and a space.
 */
export function memberKey(machine: string, name: string): string {
  const known = KEYS.get(machine)?.get(name)
  if (known !== undefined) return known
  if (KEYS.size === MAX_MACHINES) KEYS.clear()
  const named = KEYS.get(machine) ?? new Map<string, string>()
  KEYS.set(machine, named.size < MAX_MACHINES ? named : new Map())
  // Joined, it is one piece of text, which V8 compares without a call.
  const key = [machine, name].join(' ')
  named.set(name, key)
  return key
}

/** The machine of a member's key. */
export function machineOfKey(key: string): string {
  return key.slice(0, key.indexOf(' '))
}

/** Two members in words: their machines, and their own names where they share one. */
export function sayTwo(one: string, two: string): string {
  const machine = machineOfKey(one)
  if (machineOfKey(two) !== machine) return `${machine} and ${machineOfKey(two)}`
  return `${nameOfKey(one)} and ${nameOfKey(two)} on ${machine}`
}

const nameOfKey = (key: string): string => key.slice(key.indexOf(' ') + 1)

/** Notes that a member showed itself on a machine; gives its key. */
export function showName(residents: Residents, machine: string, name: string): string {
  if (residents.nameless > 0) giveName(residents, machine, name)
  return memberKey(machine, name)
}

function giveName(residents: Residents, machine: string, name: string): void {
  const running = residents.byMachine.get(machine)
  for (const [process, known] of running ?? []) {
    if (known === name) return
    if (known !== NAMELESS) continue
    running?.set(process, name)
    residents.nameless -= 1
    return
  }
}

/**
 * Takes the start and end of processes into account.
 *
 * @returns Whose process has ended; undefined when nobody's has: another kind of event, or a process
 * that never showed itself, such as one that found its port taken.
 */
export function follow(residents: Residents, { machine, event }: Heard): Gone | undefined {
  if (machine === null) return undefined
  switch (event.kind) {
    case 'process.started':
      if (isEtcd(event.program)) enter(residents, machine, event.process)
      return undefined
    case 'process.exited':
      return isEtcd(event.program) ? leave(residents, machine, event.process) : undefined
    case 'machine.powered-off':
    case 'machine.crashed':
      for (const process of residents.byMachine.get(machine)?.keys() ?? []) {
        leave(residents, machine, process)
      }
      return { machine, member: null }
    default:
      return undefined
  }
}

/** Whose processes have ended. */
export interface Gone {
  readonly machine: string
  /** Key of the one member; null: every one of the machine. */
  readonly member: string | null
}

/** Whether a member's key is among those that are gone. */
export function isGone({ machine, member }: Gone, key: string): boolean {
  return member === null ? machineOfKey(key) === machine : key === member
}

/** A copy that goes on by itself. */
export function cloneResidents({ byMachine, nameless }: Residents): Residents {
  const copies = [...byMachine].map(([machine, names]) => [machine, new Map(names)] as const)
  return { byMachine: new Map(copies), nameless }
}

function enter(residents: Residents, machine: string, process: ProcessId): void {
  const running = residents.byMachine.get(machine) ?? new Map<ProcessId, string>()
  residents.byMachine.set(machine, running.set(process, NAMELESS))
  residents.nameless += 1
}

function leave(residents: Residents, machine: string, process: ProcessId): Gone | undefined {
  const running = residents.byMachine.get(machine)
  const name = running?.get(process)
  running?.delete(process)
  // Of a process whose start is not in the history nobody knows the name.
  if (name === undefined) return { machine, member: null }
  if (name !== NAMELESS) return { machine, member: memberKey(machine, name) }
  residents.nameless -= 1
  return undefined
}
