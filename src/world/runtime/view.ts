import type { Micros } from '../../base/time.ts'
import type { MemberView } from '../../sim/host/member-view.ts'
import { wallClockAt } from '../../sim/kernel/clock.ts'
import { frontOf } from '../../sim/network/dns.ts'
import { type HostMode, knownLink } from '../../sim/network/state.ts'
import { addressOf } from './config.ts'
import type { Core } from './core.ts'
import type { ProcessExit } from './machines.ts'
import type { Process } from './processes.ts'

/** One machine as a look at the world shows it. */
export interface MachineView {
  readonly name: string
  readonly power: 'off' | 'booting' | 'on'
  readonly paused: boolean
  readonly boot: number
  readonly ip: string
  readonly programs: readonly string[]
  readonly exits: readonly ProcessExit[]
  /** How far its wall clock is ahead of true time; negative when it is behind. */
  readonly clockOffUs: Micros
  /** Hosts, "discovery" included, between which and this one packets are cut off, in one direction at least. */
  readonly cutFrom: readonly string[]
}

/** A port on which a process listens, and how its host treats packets. */
export interface OpenPort {
  /** Name of the machine, or "discovery". */
  readonly host: string
  /** Those at which others find the host and the port is open, the private one first. */
  readonly addresses: readonly string[]
  readonly port: number
  readonly mode: HostMode
}

/** How much a world has on its hands. All of it stays bounded, however long a run lasts. */
export interface WorldLoad {
  /** Events in the queue, those of sleeping timers included. */
  readonly pending: number
  /** Timers and limits, armed or at rest. */
  readonly deadlines: number
  readonly connections: number
  readonly exchanges: number
  readonly processes: number
  /** What waits for paused machines to go on. */
  readonly deferred: number
}

/** A running member of a cluster: where it runs, and what it believes. */
export interface RunningMember {
  readonly machine: string
  /** What runs there as a member: "etcd", or a program of one's own. */
  readonly program: string
  readonly view: MemberView
}

/** See `World.listening`. */
export function portsOf({ machines, network }: Core): readonly OpenPort[] {
  return machines.flatMap(({ name, number, listeners }) => {
    const { addresses, mode } = frontOf(network, number)
    return [...new Set(listeners.map(({ port }) => port))].map((port) => {
      const open = listeners.filter((listener) => listener.port === port)
      const isOpen = (one: string) => open.some(({ address }) => address === '' || address === one)
      return { host: name, addresses: addresses.filter(isOpen), port, mode }
    })
  })
}

/** See `World.load`. */
export function loadOf({ queue, deadlines, network, processes, machines }: Core): WorldLoad {
  return {
    pending: queue.size,
    deadlines: deadlines.size,
    connections: network.connections.size,
    exchanges: network.exchanges.size,
    processes: processes.size,
    deferred: machines.reduce((count, machine) => count + machine.deferred.length, 0),
  }
}

/** See `World.machines`. */
export function machinesOf(core: Core): readonly MachineView[] {
  return core.machines
    .filter((machine) => machine.worldConfig !== null)
    .map((machine) => ({
      name: machine.name,
      power: machine.power,
      paused: machine.paused,
      boot: machine.boot,
      ip: machine.worldConfig === null ? '' : addressOf(machine.worldConfig),
      programs: runningOn(core, machine.number).map(({ program }) => program),
      exits: [...machine.exits],
      clockOffUs: wallClockAt(machine.clock, core.now, 0) - core.now,
      cutFrom: cutFrom(core, machine.number),
    }))
}

function cutFrom({ network }: Core, host: number): readonly string[] {
  const isCut = (from: number, to: number) => knownLink(network, from, to)?.cut === true
  return network.hosts
    .filter((_, other) => isCut(host, other) || isCut(other, host))
    .map(({ name }) => name)
}

/** See `World.members`. */
export function membersOf(core: Core): readonly RunningMember[] {
  return core.machines
    .filter((machine) => machine.worldConfig !== null)
    .flatMap(({ number, name }) => placedOn(core, number).map((one) => ({ machine: name, ...one })))
}

/** The machine that leads the latest term; null when none leads or two lead it. */
export function leadingMachine(members: readonly RunningMember[]): string | null {
  const leading = members.filter(({ view }) => view.role === 'leader')
  const latest = Math.max(...leading.map(({ view }) => view.term))
  const [first, second] = leading.filter(({ view }) => view.term === latest)
  return first === undefined || second !== undefined ? null : first.machine
}

/** The members that run on one host, oldest first. */
export function membersOn(core: Core, host: number): readonly MemberView[] {
  return placedOn(core, host).map(({ view }) => view)
}

function placedOn(core: Core, host: number): readonly Omit<RunningMember, 'machine'>[] {
  return runningOn(core, host).flatMap((process) => {
    const { program } = core.rowOf(process)
    if (program.inspect === undefined) return []
    return [{ program: process.program, view: program.inspect(process.state) }]
  })
}

function runningOn({ processes }: Core, host: number): readonly Process[] {
  return [...processes.values()].filter(
    ({ machine, status }) => machine === host && status === 'running',
  )
}
