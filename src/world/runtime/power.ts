import { assert } from '../../base/assert.ts'
import { hashDigits } from '../../base/hash.ts'
import type { Micros } from '../../base/time.ts'
import { isButane, isIgnitionText } from '../../machine/cloudinit/user-data.ts'
import type { InitOptions } from '../../machine/init/boot.ts'
import type { DiskEnd, MachineEvent } from '../../machine/init/event.ts'
import { monotonicDelay, skew, trueDelay } from '../../sim/kernel/clock.ts'
import { classOf, rankOf, TIMER } from '../../sim/kernel/event-priority.ts'
import { arrive } from '../../sim/network/deliver.ts'
import { placeHost } from '../../sim/network/dns.ts'
import { hostWentDark } from '../../sim/network/teardown.ts'
import { keepsOff, keepsStill, repeal } from './actions/active-faults.ts'
import type { MachineConfig } from './config.ts'
import type { Core } from './core.ts'
import { placeOf } from './hosts.ts'
import { CLOUD_INIT_PID, type Deferred, diskOf, type Machine } from './machines.ts'
import { signalProcess, spawnProcess, stopExisting } from './process-lifecycle.ts'
import { sourcesOf } from './user-data-sources.ts'

/** Switches a machine on: after its boot time init reads the user-data. Nothing happens when it is on. */
export function powerOn(core: Core, machine: Machine): void {
  if (machine.power !== 'off' || machine.worldConfig === null) return
  repeal(core, (fault) => keepsOff(fault, machine.name))
  const worldConfig = { ...machine.worldConfig, ...machine.change }
  if (machine.change !== null) {
    machine.worldConfig = worldConfig
    machine.change = null
  }
  placeHost(core.network, machine.number, placeOf(worldConfig))
  machine.boot += 1
  const options = initOptions(core, machine, worldConfig)
  machine.nextPid = CLOUD_INIT_PID + new Set(options.sources.map(({ unit }) => unit)).size
  if (worldConfig.bare) connect(core, machine)
  const event: MachineEvent = {
    kind: 'machine.powered-on',
    boot: machine.boot,
    machineId: worldConfig.machineId,
  }
  core.tell(machine.number, event)
  if (worldConfig.bare) return
  machine.power = 'booting'
  const { from, to } = core.worldConfig.network.bootTime
  const delayUs = core.chance.between(core.chance.stream(`boot-time ${machine.name}`), from, to)
  machine.init = spawnProcess(core, machine, {
    program: 'init',
    source: 'systemd',
    options,
    parent: 0,
    delayUs,
  })
}

/** What the machine's datasources tell it. */
function initOptions(core: Core, machine: Machine, worldConfig: MachineConfig): InitOptions {
  const sources = sourcesOf(worldConfig, { clock: machine.clock, now: core.now })
  const isForIgnition = sources.some(
    ({ userData }) => userData !== null && (isButane(userData) || isIgnitionText(userData)),
  )
  const setUpBy = core.worldConfig.edition === '3.4' && isForIgnition ? 'ignition' : 'cloudinit'
  const { machineId } = worldConfig
  const bootId = hashDigits(`boot-id ${machineId} ${machine.boot}`)
  // Without a date a run begins in 2014: whoever uses etcd 2 has a later image all the same.
  const hasOldFleet = core.worldConfig.edition === '0.4'
  return { env: new Map(), args: [], machineId, bootId, setUpBy, hasOldFleet, sources }
}

/** Puts a host on the network: when its init begins, or at once where nothing boots. */
export function connect(core: Core, machine: Machine): void {
  machine.power = 'on'
  const host = core.network.hosts[machine.number]
  assert(host !== undefined, 'every machine is a host of the network')
  host.powered = true
}

/** Orderly: init ends the units, then the machine goes off. */
export function shutDown(core: Core, machine: Machine): void {
  const init = core.processes.get(machine.init)
  if (machine.power === 'off') return
  if (init?.status === 'running') signalProcess(core, init, 'SIGTERM')
  else powerOff(core, machine, { kind: 'machine.powered-off' }, 'kept')
}

/** Init has ended: the machine is off, and on again if that was wanted. */
export function initEnded(core: Core, machine: Machine): void {
  powerOff(core, machine, { kind: 'machine.powered-off' }, 'kept')
  if (!machine.rebooting) return
  machine.rebooting = false
  powerOn(core, machine)
}

/** Power loss, with what is left of the disk. */
export function crash(core: Core, machine: Machine, disk: DiskEnd): void {
  if (machine.power === 'off') {
    if (disk === 'wiped') wipe(core, machine)
    return
  }
  powerOff(core, machine, { kind: 'machine.crashed', disk }, disk)
}

function powerOff(core: Core, machine: Machine, event: MachineEvent, end: DiskEnd): void {
  const waiting = machine.deferred
  repeal(core, (fault) => keepsStill(fault, machine.name))
  machine.power = 'off'
  machine.paused = false
  machine.deferred = []
  machine.init = 0
  machine.listeners = []
  core.tell(machine.number, event)
  for (const process of [...core.processes.values()]) {
    if (process.machine !== machine.number) continue
    if (process.status !== 'ended') stopExisting(core, process, { code: null, signal: null })
    core.forget(process)
  }
  hostWentDark(core.network, core, machine.number)
  const host = core.network.hosts[machine.number]
  if (host !== undefined) host.powered = false
  for (const { packet } of waiting) if (packet !== null) arrive(core.network, core, packet)
  for (const disk of machine.disks.values()) disk.crash(end)
}

/** Keeps a copy of the disk as it is. */
export function copyDisk(machine: Machine): void {
  const copy = new Map([...machine.disks].map(([program, disk]) => [program, disk.clone()]))
  // What is on its way to the disk is in the copy.
  for (const disk of copy.values()) disk.crash('kept')
  machine.copy = copy
}

/** Puts a copy of a disk in the place of a machine's own. */
export function restoreDisk(core: Core, machine: Machine, { copy }: Machine): void {
  if (copy === null) return
  wipe(core, machine)
  for (const [program, disk] of copy) machine.disks.set(program, disk.clone())
}

/** Empties the disk. Processes that run go on with files that nobody else finds any more. */
export function wipe(core: Core, machine: Machine): void {
  for (const process of core.processes.values()) {
    if (process.machine !== machine.number || process.status !== 'running') continue
    machine.deletedFiles.set(process.id, diskOf(machine, process))
  }
  machine.disks.clear()
  core.tell(machine.number, { kind: 'machine.wiped' } satisfies MachineEvent)
}

/** Stops all of a machine's processes where they are; what arrives meanwhile waits. */
export function pause(core: Core, machine: Machine): void {
  if (machine.power === 'off' || machine.paused) return
  machine.paused = true
  core.tell(machine.number, { kind: 'machine.paused' } satisfies MachineEvent)
}

/** So many things wait before those of connections that are given up are looked for. */
const DEFERRED_LOOKED_AT = 1024

/** Lets a packet wait for a paused machine; those of connections that are given up go meanwhile. */
export function deferPacket(core: Core, machine: Machine, deferred: Deferred): void {
  machine.deferred.push(deferred)
  if (machine.deferred.length % DEFERRED_LOOKED_AT !== 0) return
  machine.deferred = machine.deferred.filter(
    ({ packet }) => packet === null || core.network.connections.has(packet.connection),
  )
}

/** Lets a paused machine go on: what came due meanwhile is handled now, in its order. */
export function resume(core: Core, machine: Machine): void {
  if (!machine.paused) return
  machine.paused = false
  core.tell(machine.number, { kind: 'machine.resumed' } satisfies MachineEvent)
  const { deferred } = machine
  machine.deferred = []
  const seen = new Set<string>()
  for (const { rank, serial, packet } of deferred) {
    // The same signal twice is one signal, and so is the news that one write is durable.
    const identity = `${rank} ${serial}`
    if (seen.has(identity)) continue
    seen.add(identity)
    if (classOf(rank) === TIMER) core.deadlines.arm(rank, serial, core.now, core.cause)
    else core.queue.push(core.now, rank, serial, packet, core.cause)
  }
}

/** Moves a machine's wall clock and sets its drift; timers that are armed move along. */
export function skewClock(core: Core, machine: Machine, byUs: Micros, driftPpm: number): void {
  const before = machine.clock
  machine.clock = skew(before, core.now, byUs, driftPpm)
  core.tell(machine.number, { kind: 'clock.skewed', byUs, driftPpm } satisfies MachineEvent)
  for (const process of core.processes.values()) {
    if (process.machine !== machine.number) continue
    core.deadlines.rearm(rankOf(TIMER, process.id), (at) => {
      const left = monotonicDelay(before, Math.max(0, at - core.now))
      return core.now + trueDelay(machine.clock, left)
    })
  }
}
