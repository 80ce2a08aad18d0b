// Defines what each kind of action must touch to have an effect. A rule is evaluated just before
// its action is applied. Packets, processes and disk operations that the action affects later are
// counted as they occur: see effects.ts.

import { capabilitiesOf } from '../../base/version.ts'
import {
  connectionsOf,
  halfOpenConnectionsOf,
  idleConnectionsOf,
} from '../../sim/network/connection-faults.ts'
import { hasUnits } from '../config.ts'
import type { Core } from '../core.ts'
import { isEtcd } from '../processes/is-etcd.ts'
import { listProcesses } from '../processes/process-lifecycle.ts'
import type { Process } from '../processes/processes.ts'
import { findEntry, listRunningMembers } from '../view.ts'
import type { Action, Fault } from './action.ts'
import { isFault } from './action-properties.ts'
import { isPauseOn, isPermanentFault, keepsPaused, keepsPoweredOff } from './active-faults.ts'
import { findCommand, findRelay } from './clients.ts'
import type { Effect } from './effects.ts'
import { listExpiringProcesses } from './expire.ts'
import { findMemberFiles } from './wipe.ts'

type Of<K extends Action['kind']> = Extract<Action, { readonly kind: K }>
type InitialEffect = Pick<Effect, 'touched' | 'reason' | 'isFinal'>

/** An effect that is final: the action touches `touched` targets at once, and none afterwards. */
const now = (touched: number | boolean, reason: string): InitialEffect => ({
  touched: Number(touched),
  reason,
  isFinal: true,
})

/** An effect that is not final: the action can still touch targets after it has been applied. */
const later = (reason: string, touched = 0): InitialEffect => ({ touched, reason, isFinal: false })

const impossible = (reason: string): InitialEffect => now(0, reason)

/** For an action that always takes effect, or whose failure is reported as an event. */
const always = (): InitialEffect => now(1, '')

const NOTHING_SYNCED = {
  disk: 'made no fsync on its disk',
  wal: 'made no fsync of its WAL',
  database: 'committed nothing to its database',
  defrag: 'copied no database in a defragmentation',
  snapshot: 'saved no snapshot',
} as const

const RULES: {
  readonly [K in Action['kind']]: (core: Core, action: Of<K>) => InitialEffect
} = {
  partition: (core, { groups }) =>
    groups.filter((group) => group.length > 0).length < 2
      ? impossible('all of its hosts were on one side')
      : later(`no packet crossed it${whileActive(core, groups.flat())}`),
  'partition-oneway': onLink,
  delay: onLink,
  'packet-loss': onLink,
  hold: onLink,
  duplicate: (core, action) => onLink(core, action, 'packet of a simulated program'),
  reorder: onLink,
  firewall: onFirewall,
  dns: (_, { from, name = 'a host name' }) =>
    later(
      `${from === '*' ? 'no host' : `nothing on ${from}`} looked up ${name} while the fault was active, and established connections need no lookup`,
    ),
  host: (core, { host, state }) =>
    state === 'up'
      ? always()
      : later(`no ${HOST_TRAFFIC[state]} reached ${host}${whileActive(core, [host])}`),
  // `storage-down` kills the service's etcd, which needs an election even if nobody asks meanwhile.
  discovery: (_, { state }) =>
    state === 'up' || state === 'storage-down'
      ? always()
      : later('no machine contacted the discovery service while the fault was active'),
  'tamper-response': () => later('no request matched'),
  'drop-message': () => later('no message matched'),
  'reset-connections': onConnections,
  'half-open': onConnections,
  'idle-drop': (core, { host }) =>
    now(
      idleConnectionsOf(core.network, core.now, core.machineByName(host).number).length,
      `${host} had no idle connection`,
    ),
  heal: ({ effects }, { id, isFinal }) =>
    now(
      isFinal ??
        effects.all.some(({ action }) => isFault(action) && (id === undefined || action.id === id)),
      id === undefined ? 'no fault had been injected' : `"${id}" had not been injected`,
    ),

  stop: onPower,
  crash: onPower,
  pause(core, { machine }) {
    if (isOff(core, machine)) return impossible(`${machine} was powered off`)
    if (isUnused(core, machine)) return impossible(`no process had run on ${machine}`)
    const earlier = core.faults.filter((fault) => keepsPaused(fault, machine))
    return earlier.length === 0 ? always() : prolong(earlier, `${machine} was already paused`)
  },
  // The test library counts its applications with `Effects.countFor`.
  'pause-program': (_, { machine, program }) =>
    impossible(`${program} was not running on ${machine}`),
  'clock-skew'(core, { machine, byUs, driftPpm }) {
    if (byUs === 0 && driftPpm === 0 && core.machineByName(machine).clock.driftPpm === 0)
      return impossible(`the clock of ${machine} had no drift to remove`)
    const reason = `no process ran on ${machine} while its clock was skewed`
    return later(reason, processesOn(core, machine).length)
  },
  boot: onBoot,
  reboot: onBoot,
  resume: ({ faults }, { machine }) =>
    now(
      faults.some((fault) => isPauseOn(fault, machine)),
      `${machine} was not paused`,
    ),

  start(core, { machine }) {
    const { power, config } = core.machineByName(machine)
    const reason =
      power === 'off'
        ? `${machine} was powered off. Use a "boot" step, which takes "flags" too`
        : `${machine} had not finished booting`
    return now(power === 'on' || config?.bare === true, reason)
  },
  respawn: onRespawn,
  upgrade(core, { machine, etcdVersion }) {
    const running = processesOn(core, machine).filter(runsEtcd)
    return running.length > 0 && running.every((process) => process.etcdVersion === etcdVersion)
      ? impossible(`${machine} was already running etcd ${etcdVersion}`)
      : later(`no etcd ran on ${machine} afterwards`, running.length)
  },
  kill: (core, { machine, program }) =>
    now(countProcesses(core, machine, program), `${program} was not running on ${machine}`),
  expire: (core, { target }) =>
    now(listExpiringProcesses(core, target).length, NOTHING_TO_EXPIRE[target.kind]),

  'slow-disk': (core, { machine, file }) =>
    later(`${machine} ${NOTHING_SYNCED[file ?? 'disk']}${whileActive(core, [machine])}`),
  'full-disk': (_, { machine }) =>
    later(
      `no etcd 3.x on ${machine} started or saved a snapshot while the disk was full, and other writes go to files that exist`,
    ),
  wipe(core, { machine, file }) {
    if (file && findMemberFiles(core.machineByName(machine), file).paths.length === 0)
      return impossible(`${machine} had no ${file} file`)
    return listFiles(core, machine).length === 0
      ? impossible(`the disk of ${machine} was empty`)
      : atNextStart(machine, 'the wipe')
  },
  'backup-disk': (core, { machine }) =>
    now(listFiles(core, machine).length, `the disk of ${machine} was empty`),
  'restore-disk': (core, { machine, of }) =>
    core.machineByName(of).backup === null
      ? impossible(`there was no backup of ${of}`)
      : atNextStart(machine, 'the restore'),
  'corrupt-disk': (core, { machine }) =>
    [...core.machineByName(machine).disks.values()].some((disk) => disk.hasRecords())
      ? atNextStart(machine, 'the corruption')
      : impossible(`${machine} had no log file`),
  'move-dir': onDirectory,
  'copy-dir': onDirectory,

  request: always,
  etcdctl: always,
  'raw-request': always,
  send: (core, { id }) =>
    now(findRelay(core, id)?.status === 'running', `the request "${id}" was not open`),
  disconnect: (core, { id }) =>
    now(
      (findRelay(core, id) ?? findCommand(core, id)) !== undefined,
      `the request "${id}" was not in progress`,
    ),
  'app-call': always,
  workload: always,

  join: always,
  promote: always,
  'remove-member': always,
  'replace-member'(core, { machine }) {
    const members = listRunningMembers(core).filter(({ view }) => view.members.length > 0)
    const isListed = members.some((one) => findEntry(core.machineByName(machine), one))
    // Without a member list to check, as during discovery, assume that the machine is
    // on it unless the machine has never been used.
    const mayBeListed = members.length === 0 && !isUnused(core, machine)
    return now(isListed || mayBeListed, `${machine} was not a member`)
  },

  select: (_, { role, machines = [] }) =>
    now(machines.length, `there was no ${role.replace(/s$/, '')}`),
  trigger: always,
  bug: () => later('no etcd started afterwards, and a running etcd keeps its code'),
}

/** Returns what an action that is about to be applied touches at once. */
export function initialEffectOf(core: Core, action: Action): InitialEffect {
  const rule: (core: Core, action: never) => InitialEffect = RULES[action.kind]
  return rule(core, action as never)
}

/** The kind of traffic that a `host` fault affects, by the state that it sets. */
const HOST_TRAFFIC = {
  silent: 'packet',
  absent: 'packet',
  refusing: 'new connection',
  hanging: 'new request',
}

const NOTHING_TO_EXPIRE = {
  lease: 'no running leader had a leased key with that prefix',
  history: 'no running leader had a revision to compact',
  'discovery-history': 'no running leader of the discovery service had a revision to compact',
  'auth-tokens': 'no running member had an auth token',
}

const isOff = (core: Core, host: string): boolean => core.machineByName(host).power === 'off'

/**
 * Returns true for a bare machine that has run no program and has no files. A test's applications
 * are not visible here; the test library counts them separately.
 */
function isUnused(core: Core, name: string): boolean {
  const { config, lastStart } = core.machineByName(name)
  if (config?.bare !== true || lastStart !== null) return false
  return processesOn(core, name).length === 0 && listFiles(core, name).length === 0
}

/**
 * Returns the suffix for an effect's `reason`. It names the hosts that are off or paused at the start.
 */
function whileActive(core: Core, hosts: readonly string[]): string {
  const notes = hosts.flatMap((host) => {
    if (host === '*') return []
    if (isOff(core, host)) return `${host} was powered off`
    return core.machineByName(host).paused ? `${host} was paused` : []
  })
  return ` while the fault was active${notes.length === 0 ? '' : ` (${notes.join(', ')} when it began)`}`
}

function onLink(
  core: Core,
  { from, to }: { from: string; to: string },
  packet = 'packet',
): InitialEffect {
  if (from === to && from !== '*') return impossible(`both ends of the link were ${from}`)
  const [sender, receiver] = [from, to].map((host) => (host === '*' ? 'any host' : host))
  return later(`no ${packet} got from ${sender} to ${receiver}${whileActive(core, [from, to])}`)
}

function onFirewall(core: Core, { from, to, port, action }: Of<'firewall'>): InitialEffect {
  if (action === 'accept') return always()
  const { etcdVersion } = core.worldConfig
  const { clientPort, peerPort } = capabilitiesOf(etcdVersion)
  return later(
    typeof port === 'number' && port !== clientPort && port !== peerPort
      ? `no new connection to port ${port} matched it (etcd ${etcdVersion} uses ${clientPort} and ${peerPort} by default)`
      : `it applies only to new connections, and it matched none except for the probes between peers${whileActive(core, [from, to])}`,
  )
}

function onConnections(core: Core, action: Of<'reset-connections' | 'half-open'>): InitialEffect {
  const { number } = core.machineByName(action.host)
  const halfOpen = action.kind === 'half-open' ? [] : halfOpenConnectionsOf(core.network, number)
  const count = connectionsOf(core.network, number).length + halfOpen.length
  return now(count, `${action.host} had no connection`)
}

function onPower(core: Core, action: Of<'stop' | 'crash'>): InitialEffect {
  const { machine } = action
  if (!isOff(core, machine) && isUnused(core, machine))
    return impossible(`no process had run on ${machine}`)
  const isWipe = action.kind === 'crash' && action.disk === 'wiped'
  if (!isOff(core, machine) || (isWipe && listFiles(core, machine).length > 0)) return always()
  const earlier = core.faults.filter((fault) => keepsPoweredOff(fault, machine))
  return prolong(earlier, `${machine} was already powered off`)
}

/** An outage that begins during earlier outages has an effect only if it outlasts one of them. */
const prolong = (earlier: readonly { readonly action: Fault }[], reason: string): InitialEffect =>
  earlier.every(({ action }) => isPermanentFault(action)) ? impossible(reason) : later(reason)

const processesOn = (core: Core, name: string): readonly Process[] =>
  listProcesses(core, core.machineByName(name))

const countProcesses = (core: Core, machine: string, program: string): number =>
  processesOn(core, machine).filter((process) => process.program === program).length

const runsEtcd = ({ program }: Process): boolean => isEtcd(program)

function onRespawn(core: Core, { machine }: Of<'respawn'>): InitialEffect {
  const { power, lastStart } = core.machineByName(machine)
  if (power === 'off')
    return impossible(`${machine} was powered off, which only a "boot" step changes`)
  if (power !== 'on') return impossible(`${machine} had not finished booting`)
  if (lastStart === null) return impossible(`no earlier "start" step gave the flags for ${machine}`)
  const { program } = lastStart
  const isRunning = countProcesses(core, machine, program) > 0
  return now(!isRunning, `${program} was already running on ${machine}`)
}

const listFiles = (core: Core, machine: string): readonly string[] =>
  [...core.machineByName(machine).disks.values()].flatMap((disk) => disk.names())

const atNextStart = (machine: string, change: string): InitialEffect =>
  later(`no etcd started on ${machine} after ${change}, and only a starting etcd reads its files`)

function onDirectory(core: Core, action: Of<'move-dir' | 'copy-dir'>): InitialEffect {
  const { kind, machine, from } = action
  const files = listFiles(core, machine)
  if (files.some((file) => file.startsWith(`${from}/`)))
    return atNextStart(machine, kind === 'move-dir' ? 'the move' : 'the copy')
  const [example] = files.filter((file) => file.includes('/'))
  const hint = example === undefined ? '' : ` (it has files such as ${example})`
  return impossible(`${machine} had no directory ${from}${hint}`)
}

function onBoot(core: Core, { kind, machine, change }: Of<'boot' | 'reboot'>): InitialEffect {
  const { config, shutdown } = core.machineByName(machine)
  if (change?.flags !== undefined && config !== null && !hasUnits({ ...config, ...change }))
    return impossible(`${machine} has no etcd service that could take the flags`)
  if (isOff(core, machine) || shutdown === 'power-off') return always()
  return kind === 'boot'
    ? impossible(`${machine} was already powered on`)
    : now(!isUnused(core, machine), `no process had run on ${machine}`)
}
