// The commands of etcd 0.4, whose machines join, stand by and are removed without an operator.
//
// Source: CoreOS, "Cluster discovery"; etcd v0.4.9, server/standby_server.go.

import { hostPortOf } from '../../../base/address.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import {
  BOOT,
  type Command,
  DAY,
  ELECTION,
  HOUR,
  isServing,
  type Life,
  type Member,
  MINUTE,
} from './life.ts'

const REGISTRATION_TTL = 7 * DAY

/** A running machine refreshes its registration at least this often. */
const REFRESH = DAY

/** The seconds in which a standby notices a free place and takes it. */
const SYNC = 8

/** The seconds in which a machine tries all the registered peers once, including dead ones. */
const joinTime = ({ machineCount }: Life): number => BOOT + 2 * machineCount

const isFull = ({ members, activeSize }: Life): boolean => members.length >= activeSize

export function startRegistration({ registeredUntil, withoutToken }: Life, machine: string): void {
  if (!withoutToken.has(machine)) registeredUntil.set(machine, Infinity)
}

export function endRegistration({ registeredUntil, now }: Life, machine: string): void {
  if (registeredUntil.get(machine) === Infinity) registeredUntil.set(machine, now)
}

/** Expects the registry to list the machines that ran in the last week, unless one is a borderline case. */
export function expectRegistrations(life: Life): void {
  const younger = (age: number) =>
    [...life.registeredUntil].flatMap(([machine, until]) => (life.now - until < age ? machine : []))
  const registry = younger(REGISTRATION_TTL - REFRESH)
  if (life.setup.hasToken && registry.length === younger(REGISTRATION_TTL + MINUTE).length)
    life.expect({ registry, 'discovery-state': 'started' })
}

const peersFlag = (life: Life): string =>
  `-peers=${life.serving.map((name) => hostPortOf(life.peerUrl(name)))}`

/** Boots a machine that finds the cluster by discovery if it can, and otherwise through `-peers`. */
function bootMachine(life: Life, machine = life.newMachine()): string {
  const { setup, serving, registeredUntil, withoutToken } = life
  if (!setup.hasToken || serving.every((name) => registeredUntil.get(name) !== Infinity))
    withoutToken.add(machine)
  const etcd = { flags: life.flagsOf(machine, peersFlag(life)) }
  life.do({ boot: withoutToken.has(machine) ? { machine, etcd } : machine }, joinTime(life))
  startRegistration(life, machine)
  return machine
}

/**
 * Returns true if the others can elect a leader without this member. One that has joined by a
 * snapshot does not campaign: see the known upstream bug `stuck-snapshotting`.
 */
const isDispensable = (life: Life, member: Member): boolean =>
  isServing(member) &&
  life.canSpare(member) &&
  life.serving.some((name) => name !== member.machine && !life.joinedBySnapshot.has(name))

/** The seconds in which the cluster carries out or refuses a request that is on its way. */
const IN_FLIGHT = 1

/** A machine asks to join by itself and at any time, and its last request outlives it. */
function powerOff(life: Life, ...machines: readonly string[]): void {
  for (const machine of machines) {
    life.do({ crash: machine })
    endRegistration(life, machine)
  }
  life.wait(IN_FLIGHT)
}

const configure = (life: Life, settings: object): void =>
  life.request(
    {
      curl: {
        from: 'leader',
        url: `http://127.0.0.1:7001/v2/admin/config`,
        method: 'PUT',
        body: JSON.stringify(settings),
      },
    },
    { status: 200 },
    1,
  )

/** A standby takes a free place. */
function promoteStandby(life: Life, since: number): void {
  const { standby: machine } = life
  if (machine === undefined || isFull(life)) return
  life.wait(SYNC)
  life.expectSince(since, { event: { kind: 'standby.promoted', machine } })
  life.addMember(machine)
  life.standby = undefined
}

/** The seconds in which a member that starts again is back, or has found that it was removed. */
const RETURN = 30

/**
 * The leader removes a member that has been silent for the remove delay, and each election starts
 * that delay again. If a removal may be near, this waits until it must have happened.
 */
export function awaitRemovals(life: Life): void {
  const { removeDelay } = life.setup
  const down = life.members.filter(({ state }) => state === 'down')
  const silentSince = Math.min(...down.map(({ settled }) => settled?.at ?? 0))
  if (life.now + RETURN < silentSince + removeDelay) return
  if (life.now < silentSince + removeDelay - 2) {
    life.now = silentSince + removeDelay - 2
    life.expect({ members: life.listed })
  }
  life.wait(removeDelay + ELECTION)
  for (const member of down) life.retire(member)
  promoteStandby(life, silentSince)
}

/** A new machine, or a former member with its old disk, joins if there is room and otherwise stands by. */
const grow: Command = {
  applies: (life) => life.standby === undefined,
  write(life) {
    const { random, formerMembers, now: start } = life
    const isFormer = formerMembers.length > 0 && random.chance(70)
    const machine = isFormer ? random.pick(formerMembers).member.machine : life.newMachine()
    bootMachine(life, machine)
    if (isFormer) life.wait(SYNC)
    life.forgetFormer(machine)
    if (!isFull(life)) life.addMember(machine)
    else {
      life.expectSince(start, { event: { kind: 'standby.started', machine } })
      life.standby = machine
    }
  },
}

const stop: Command = {
  isAbout: isDispensable,
  write(life, member) {
    powerOff(life, member.machine)
    member.state = 'down'
    life.wait(1)
  },
}

const start: Command = {
  isAbout: (_, { state }) => state === 'down',
  write(life, member) {
    bootMachine(life, member.machine)
    member.state = 'running'
  },
}

/**
 * A running member that is removed stands by, and joins again because there is room. One that has
 * joined by a snapshot could panic then: see the known upstream bug `snapshot-installed-again`.
 */
const remove: Command = {
  isAbout: (life, member) =>
    member.state === 'down' ||
    (life.standby === undefined &&
      isDispensable(life, member) &&
      !life.joinedBySnapshot.has(member.machine)),
  write(life, member) {
    const { machine } = member
    const start = life.now
    life.do({ 'remove-member': machine }, 2)
    // A process that has registered for discovery hangs after its removal, until it is restarted.
    if (life.registeredUntil.get(machine) === Infinity) powerOff(life, machine)
    else if (member.state === 'running') life.standby = machine
    if (life.standby === machine) life.removeMember(member)
    else life.retire(member)
    promoteStandby(life, start)
  },
}

/** A standby redirects its clients, whatever has happened to it. One that restarts skips discovery. */
const disturbStandby: Command = {
  applies: ({ standby }) => standby !== undefined,
  write(life) {
    const { random, standby = '' } = life
    const outage = random.pick<Step>([
      { isolate: standby },
      { partition: [[standby], ['leader']] },
      { partition: [[standby], [life.anyServer()]] },
      { pause: standby },
      { crash: standby },
    ])
    if (outage.crash) endRegistration(life, standby)
    life.do({ ...outage, duration: '12s' }, 12 + BOOT + SYNC)
    life.request({ get: { key: '/k1', to: standby, redirects: 0 } }, { status: 307 })
    life.request({ put: { key: `/via-${life.steps.length}`, to: standby } }, { status: 201 })
  },
}

/** A standby follows the cluster's settings, and a change of one setting leaves the others as they are. */
const raiseActiveSize: Command = {
  applies: ({ activeSize }) => activeSize < 5,
  write(life) {
    const start = life.now
    life.activeSize += 1
    configure(life, { activeSize: life.activeSize })
    promoteStandby(life, start)
    life.request(
      { curl: { url: `${life.peerUrl(life.anyServer())}/v2/admin/config` } },
      { body: { contains: `"removeDelay":${life.setup.removeDelay},"syncInterval":5}` } },
    )
  },
}

/** The leader removes a member above the active size, which then stands by until there is room again. */
const lowerActiveSize: Command = {
  applies: (life) => life.isWhole && life.members.length === 4 && !life.setup.hasToken,
  write(life) {
    const start = life.now
    configure(life, { activeSize: 3, syncInterval: 1 })
    life.wait(2 * SYNC)
    life.expectNoneSince(start, { kind: 'standby.promoted' })
    configure(life, { activeSize: life.activeSize, syncInterval: 5 })
    life.wait(1)
    life.expectSince(start, { event: { kind: 'standby.promoted' }, count: 1 })
  },
}

/** Boots a new machine with the token, where etcd must give up instead of bootstrapping. */
function failToJoin(life: Life, machine: string, reason: string, error: string): void {
  const start = life.now
  life.do({ boot: machine }, 3 * (joinTime(life) + 10))
  life.expectSince(start, { event: { kind: 'discovery.failed', machine, reason } })
  life.expectExit(start, machine, error)
  powerOff(life, machine)
}

/** A token never bootstraps again, whether the registrations of its cluster have expired or not. */
const useStaleToken: Command = {
  applies: (life) =>
    life.isWhole &&
    life.canRestartAll &&
    life.setup.hasToken &&
    [...life.registeredUntil.values()].includes(Infinity),
  write(life) {
    const machine = life.newMachine()
    powerOff(life, ...life.running)
    const isExpired = life.random.chance(50)
    life.wait(isExpired ? REGISTRATION_TTL + HOUR : life.random.pick([1, 5 * DAY]))
    expectRegistrations(life)
    if (isExpired) failToJoin(life, machine, 'no-peer-listed', 'must register itself')
    else failToJoin(life, machine, 'no-peer-answers', 'fail joining the cluster')
    life.registeredUntil.set(machine, life.now)
    life.do({ boot: life.running }, joinTime(life) + ELECTION)
    for (const member of life.running) startRegistration(life, member)
  },
}

/** Without the service a new machine needs `-peers`, and the members go on refreshing afterwards. */
const loseService: Command = {
  applies: ({ setup, isWhole }) => setup.hasToken && isWhole,
  write(life) {
    const machine = life.newMachine()
    life.do({ discovery: 'refusing', as: 'outage' })
    failToJoin(life, machine, 'service-unreachable', 'must register itself')
    if (!isFull(life)) {
      const flags = life.flagsOf(machine, ...life.setup.tokenFlags(), peersFlag(life))
      life.do({ boot: { machine, etcd: { flags } } }, joinTime(life) + ELECTION)
      life.addMember(machine)
    }
    const isLong = life.now < DAY && life.random.chance(20)
    life.wait(isLong ? REFRESH : 1)
    life.do({ heal: 'outage' }, isLong ? REGISTRATION_TTL : 1)
    expectRegistrations(life)
  },
}

/** A member may return with a new peer address, unless that of another member. */
const changeAddress: Command = {
  isAbout: (life, member) => life.isWhole && isDispensable(life, member) && !life.setup.hasToken,
  write(life, member) {
    const { now: start } = life
    const { machine } = member
    const restart = (...flags: string[]) => {
      life.do({ crash: machine }, 2)
      // Without peers, a machine that a fault has kept from joining would bootstrap a second cluster.
      const etcd = { flags: life.flagsOf(machine, peersFlag(life), ...flags) }
      life.do({ boot: { machine, etcd } }, joinTime(life))
    }
    restart(`-peer-addr=${hostPortOf(life.peerUrl(life.anyServer(machine)))}`)
    life.expectExit(start, machine, 'not allowed to join the cluster with existing URL')
    restart(`-peer-addr=${hostPortOf(life.peerUrl(machine)).replace(':7001', ':7002')}`)
    life.settle()
    restart()
  },
}

/** A reinstalled machine has a new name, and cannot have the peer address of a member. */
const reinstall: Command = {
  isAbout: (life, member) => life.isWhole && isDispensable(life, member) && !isFull(life),
  write(life, member) {
    const { now: start } = life
    const { machine } = member
    powerOff(life, machine)
    life.do({ wipe: machine }, 1)
    life.removeMember(member)
    const flags = life.flagsOf(machine, '-name=reinstalled', peersFlag(life))
    life.do({ boot: { machine, etcd: { flags } } }, 40)
    life.expectExit(start, machine, 'Peer address has existed')
    powerOff(life, machine)
    life.do({ 'remove-member': machine }, 1)
  },
}

/** The changes, which a run may repeat. */
export const CHANGES_04 = [grow, stop, start, remove, disturbStandby, raiseActiveSize]

export const INCIDENTS_04 = [lowerActiveSize, useStaleToken, loseService, changeAddress, reinstall]
