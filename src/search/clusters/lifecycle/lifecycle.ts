// Scenarios that follow a cluster through its life: a bootstrap, and then a random series of commands.
// This is model-based testing. Each command adds steps to a `Life` (life.ts), and states what the
// model predicts as ordinary expectations, which the baseline checks. A failure is shrunk by writing
// the life again without some of its commands, so that the predictions stay true.
//
// This file has the commands of every version. Those of etcd 3.x are in operator.ts and
// outsiders.ts, and those of etcd 0.4 in etcd-04.ts. docs/internals/guarantees.md lists their rules.

import { Random } from '../../../base/random.ts'
import { seconds } from '../../../base/time.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import { ROOT_CREDENTIALS } from '../../../etcd/workload/admin.ts'
import { nameMachines } from '../../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput } from '../../../harness/scenario/schema.ts'
import { DISCOVERY_HOST } from '../../../world/host-roles.ts'
import type { EvenChoices } from '../even-choices.ts'
import {
  awaitRemovals,
  CHANGES_04,
  endRegistration,
  expectRegistrations,
  INCIDENTS_04,
  startRegistration,
} from './etcd-04.ts'
import {
  BOOT,
  type Command,
  DAY,
  ELECTION,
  formatSeconds,
  hostNameOf,
  isServing,
  Life,
  type Member,
  MINUTE,
  NO_MACHINE,
} from './life.ts'
import {
  CHANGES,
  enableAuth,
  fillLog,
  forceNewCluster,
  INCIDENTS,
  prepareCleanExit,
  start,
  tryRefusedChanges,
} from './operator.ts'
import { OUTSIDERS, startProxy } from './outsiders.ts'
import { drawSetup, SPARE_TOKEN } from './setup.ts'

/** The seconds in which a settled cluster passes an audit. */
const AUDIT = 4

/** The chance that a run uses a change, and that it has an incident. */
const [CHANGE_PERCENT, INCIDENT_PERCENT] = [80, 30]

/** One use of a command, with all that is needed to repeat it in a life that lacks other turns. */
interface Turn {
  readonly command: Command
  /** The machine of the member that the command is about. */
  readonly machine: string
  /** The number of machines before the turn, so that those which it adds keep their names. */
  readonly machineCount: number
  readonly seed: string
}

export function generateLifecycle(random: Random, choices: EvenChoices, version: EtcdVersion) {
  const setup = drawSetup(random, choices, version)
  const seed = drawSeed(random)
  const draft = new Life(new Random(seed), setup)
  const { toleratesFaults } = bootstrap(draft, true)
  const faultsFrom = seconds(random.chance(25) && toleratesFaults ? 0 : draft.now)
  const turns = drawTurns(draft)

  /** @param kept The numbers of the turns to take. 0 stands for the disturbances of the bootstrap. */
  const rewrite = (kept: readonly number[]) => {
    const life = new Life(new Random(seed), setup)
    const { bootAt } = bootstrap(life, kept.includes(0))
    for (const [index, turn] of turns.entries()) if (kept.includes(index + 1)) take(life, turn)
    const turnsEndAt = seconds(Math.ceil(life.now))
    regainQuorum(life)
    life.settle()
    life.do({ audit: setup.hasAuth ? { mix: { auth: 1 } } : true }, AUDIT)
    const { size, method, flags, hasToken, discovery, limits } = setup
    const spares = life.machineCount - size
    const input: ScenarioInput = {
      'etcd-version': version,
      ...(hasToken && { discovery }),
      cluster: { size, bootstrap: method, 'boot-at': bootAt.map(formatSeconds), spares, flags },
      ...(setup.hasNames && { machines: nameHosts(life.machineCount, new Life(random, setup)) }),
      ...(setup.hasAuth && { credentials: ROOT_CREDENTIALS }),
      ...(limits && { limits }),
      ...(life.skipped.size > 0 && { 'allow-skipped': [...life.skipped] }),
      steps: life.steps,
      expect: life.expectations,
      duration: formatSeconds(life.now + ELECTION),
      'end-with-workload': true,
    }
    const members = nameMachines(life.machineCount).filter((name) => life.listed.includes(name))
    return { input, members, turnsEndAt }
  }
  const all = [...Array(turns.length + 1).keys()]
  return { ...rewrite(all), faultsFrom, life: { turns: all, rewrite } }
}

/** Gives each machine a host name, and makes it advertise that. @param unchanged A life without commands. */
function nameHosts(count: number, unchanged: Life): ScenarioInput['machines'] {
  const { method, size } = unchanged.setup
  return nameMachines(count).map((name, index) => ({
    name,
    // A bootstrap by DNS names the machines itself.
    ...(method !== 'dns' && { names: [hostNameOf(name)] }),
    etcd: {
      flags: [
        `--initial-advertise-peer-urls=${unchanged.peerUrl(name)}`,
        ...(method === 'static' && index < size
          ? [`--initial-cluster=${unchanged.initialCluster}`]
          : []),
      ],
    },
  }))
}

const drawSeed = (random: Random): string => `life ${random.between(0, 2 ** 30)}`

/**
 * Each life uses a random subset of the commands, so that it reaches the states that the others would
 * undo. On 3.x it is long, because a bootstrap costs as much as four changes.
 */
function drawTurns(life: Life): readonly Turn[] {
  const { hasV3Api } = life.setup
  const own = hasV3Api
    ? { changes: CHANGES, incidents: [...INCIDENTS, ...OUTSIDERS] }
    : { changes: CHANGES_04, incidents: INCIDENTS_04 }
  const draw = (percent: number, commands: readonly Command[]) =>
    commands.filter(() => life.random.chance(percent))
  const changes = draw(CHANGE_PERCENT, [restart, ...own.changes])
  let incidents = draw(INCIDENT_PERCENT, [serveClients, idle, requestToken, ...own.incidents])
  const turns: Turn[] = []
  const length = hasV3Api ? life.random.between(8, 20) : life.random.between(4, 9)
  for (let left = length; left > 0; left -= 1) {
    const [turn] = takeAny(life, [...changes, ...incidents])
    incidents = incidents.filter((other) => other !== turn?.command)
    turns.push(...(turn ? [turn] : takeAny(life, [life.hasQuorum ? restart : start])))
    if (!hasV3Api) continue
    // A restart shows whether a change was stored. A write would put everything before it on disk.
    const sequels = [
      ...draw(35, [tryRefusedChanges]),
      ...draw(70, [putKey]),
      ...draw(12, [restart]),
    ]
    for (const command of sequels) turns.push(...takeAny(life, [command]))
  }
  return [...turns, ...regainQuorum(life), ...(hasV3Api ? takeAny(life, [restart]) : [])]
}

/** A life ends with a quorum, so that its recovery can be checked. */
function regainQuorum(life: Life): readonly Turn[] {
  const turns: Turn[] = []
  while (!life.hasQuorum) turns.push(...takeAny(life, [start, forceNewCluster]))
  return turns
}

/** Returns the members that a command can be about now. */
function listSubjects(life: Life, command: Command): readonly Member[] {
  const isPossible = (life.hasQuorum || command.needsNoQuorum) && (command.applies?.(life) ?? true)
  return life.members.filter((member) => isPossible && (command.isAbout?.(life, member) ?? true))
}

/** Takes a turn with one of the commands, and returns it. Returns none if no command is possible. */
function takeAny(life: Life, commands: readonly Command[]): readonly Turn[] {
  const { random, members, machineCount } = life
  const possible = commands
    .map((command) => ({ command, subjects: listSubjects(life, command) }))
    .filter(({ subjects }) => subjects.length > 0)
  if (possible.length === 0) return []
  // Half of the commands are about a member that an earlier one has left half done, or has just added.
  const added = members.findLast((one) => !life.initialMembers.includes(one))
  const focused = possible.flatMap(({ command, subjects }) => {
    const unusual = subjects.filter((one) => !isServing(one) || one === added)
    return command.isAbout && unusual.length > 0 ? { command, subjects: unusual } : []
  })
  const { command, subjects } = random.pick(
    focused.length > 0 && random.chance(50) ? focused : possible,
  )
  const { machine } = random.pick(subjects)
  const turn = { command, machine, machineCount, seed: drawSeed(random) }
  take(life, turn)
  return [turn]
}

/** Takes a turn, unless it has become impossible without an earlier one. */
function take(life: Life, { command, machine, machineCount, seed }: Turn): void {
  const subjects = listSubjects(life, command)
  const subject = subjects.find((one) => command.isAbout === undefined || one.machine === machine)
  if (subject === undefined) return
  life.random = new Random(seed)
  life.machineCount = Math.max(life.machineCount, machineCount)
  command.write(life, subject)
  if (!life.setup.hasV3Api) awaitRemovals(life)
  life.settle(command.endsWithWrite === true || !life.setup.hasV3Api)
  life.wait(life.random.pick([0, 0, 0, 2]))
}

const putKey: Command = { endsWithWrite: true, write() {} }

/** Returns the time at which each of the first members boots, and whether a fault may delay them. */
function bootstrap(life: Life, isDisturbed: boolean) {
  const { random, listed: members, setup } = life
  // The discovery service needs a few seconds to elect its own leader.
  life.wait(setup.hasToken ? 5 : 0)
  // After a restart, the service's first member is a follower, and redirects requests.
  if (isDisturbed && setup.discovery.members === 3)
    life.do({ discovery: 'storage-down', duration: '3s' }, ELECTION)
  const bootAt = members.map((_, index) => life.now + (setup.hasV3Api ? 0 : BOOT * index))
  life.now = Math.max(...bootAt)
  let toleratesFaults = true
  const waitsForToken = setup.hasV3Api && setup.hasToken && members.length > 1
  if (isDisturbed && waitsForToken && random.chance(70)) {
    awaitLastMember(life, members.slice(0, -1))
    bootAt[members.length - 1] = life.now
    if (setup.method === 'discovery-v3' && random.chance(40)) {
      registerAgain(life)
      // The surplus registration would take the place of a delayed member, and deleting it would
      // then split the cluster.
      toleratesFaults = false
    }
  } else if (isDisturbed && random.chance(30)) {
    life.wait(random.between(1, 10))
    bootAt[members.length - 1] = life.now
  }
  life.wait(BOOT + (setup.hasV3Api ? members.length + ELECTION : 0))
  if (setup.hasToken) {
    life.expect({ registry: [...members] })
    for (const machine of members) startRegistration(life, machine)
  }
  if (setup.hasAuth) enableAuth(life)
  if (setup.proxyMode) startProxy(life)
  life.settle()
  return { bootAt, toleratesFaults }
}

/** Machines retry while the service is down, and wait for the last one however late it is. */
function awaitLastMember(life: Life, early: readonly string[]): void {
  const { random, setup } = life
  const isV3 = setup.method === 'discovery-v3'
  const interrupt = () => {
    const length = random.scaled(4, 40)
    const state = isV3 ? random.pick(['refusing', 'silent', 'hanging'] as const) : 'refusing'
    // An outage that starts after a machine has listed its peers makes its registration fail.
    // v3 discovery retries that request, but v2 discovery does not.
    const start = isV3 && random.chance(60) ? { when: { kind: 'discovery.peers-listed' } } : {}
    // The delay between two attempts doubles.
    life.do({ ...start, discovery: state, duration: formatSeconds(length) }, 3 * length + 15)
  }
  if (random.chance(60)) interrupt()
  else life.wait(BOOT + 1)
  life.expect({ registry: [...early] })
  // The watch of one machine or of all breaks. A machine whose watch is intact must not notice.
  const affected = random.chance(70) ? [random.pick(early)] : [...early]
  if (random.chance(60)) {
    // In an outage of the service, the first attempt to renew a watch may fail too.
    const isOutage = random.chance(30)
    if (isOutage) life.do({ discovery: 'refusing', duration: '1s' })
    life.do({ 'reset-connections': isOutage ? DISCOVERY_HOST : affected }, life.now + 5)
  } else if (random.chance(50)) life.do({ 'half-open': affected }, 2 * MINUTE)
  if (random.chance(30) && isV3) life.do({ reboot: random.pick(early) }, ELECTION)
  life.wait(random.pick([0, 70, 130]))
  life.expectNoneSince(0, { kind: 'cluster.bootstrapped', machine: [...early] })
}

/** A machine that restarts keeps its position, even if a surplus one has registered in the meantime. */
function registerAgain(life: Life): void {
  const { serviceUrl, token } = life.setup
  const [endpoints, key] = [
    `--endpoints=${serviceUrl}`,
    `/_etcd/registry/${token}/members/${'f'.repeat(16)}`,
  ]
  life.do({ crash: 'm1' }, BOOT)
  life.do({ etcdctl: `${endpoints} put ${key} surplus=${life.peerUrl(NO_MACHINE)}` }, 1)
  life.do({ boot: 'm1' }, BOOT)
  life.do({ etcdctl: `${endpoints} del ${key}` })
}

const serveClients: Command = {
  write(life) {
    const mix = life.setup.hasV3Api ? { kv: 2, lease: 1 } : { v2: 2, 'v2-ttl': 1 }
    life.do({ workload: { for: '1s', to: life.serving, mix } }, 5)
  },
}

/** For minutes or days nothing happens, except that each key expires on time. */
const idle: Command = {
  write(life) {
    const { random, setup, now: start } = life
    const isV2 = !setup.hasV3Api || (setup.hasV2Api && random.chance(50))
    // Idle time is costly while a member is missing or a proxy polls, or if etcd 3.x has a v2 key with a TTL, for which it
    // appends two entries a second.
    const isCostly = !life.isWhole || life.proxy || (isV2 && setup.hasV3Api)
    const length = random.pick(isCostly ? [0, 0, MINUTE] : [0, 2 * MINUTE, 8 * DAY])
    const keys = [1, 2, 3].map((index) => ({ key: `/ttl${index}`, ttl: length + 3 + 3 * index }))
    const put = (key: string, ttl?: number) =>
      life.do(
        {
          put: {
            key,
            value: 'v',
            ...(ttl && { ttl }),
            api: isV2 ? 'v2' : 'v3',
            to: life.anyServer(),
          },
        },
        0.1,
      )
    // A second write replaces the TTL of the first.
    const renewed = random.pick(keys)
    for (const key of [renewed.key, '/kept']) put(key, 3)
    put('/kept')
    for (const { key, ttl } of random.shuffle(keys)) put(key, ttl)
    for (const { key, ttl } of keys) {
      life.now = start + ttl - 1
      life.expect({ store: { [key]: 'v' }, on: life.anyServer() })
      life.wait(3)
      life.expect({ store: { [key]: null, '/kept': 'v' }, on: life.anyServer() })
    }
    life.expectNoneSince(start, { kind: 'raft.became-leader', machine: life.serving })
    if (!setup.hasV3Api) expectRegistrations(life)
  },
}

/**
 * Returns the machines that the operator may restart. If a member of etcd 0.4 has joined by a snapshot,
 * only such a member may restart. After a restart of the leader, that member could fail to catch up: see
 * the known bug `stuck-snapshotting`.
 */
const listRestartable = ({ canRestartAll, running, joinedBySnapshot }: Life): readonly string[] =>
  running.filter((machine) => canRestartAll || joinedBySnapshot.has(machine))

/** A proxy, and members with a log, need no discovery service, and those of etcd 3.x never contact it again. */
export const restart: Command = {
  applies: (life) => listRestartable(life).length > 0,
  write(life) {
    if (life.random.chance(65)) fillLog(life)
    const { random, setup, now: start } = life
    const candidates = listRestartable(life)
    const maxCount = life.canRestartAll ? candidates.length : 1
    const count = random.chance(70) ? maxCount : random.between(1, maxCount)
    // After a fallback, the data directory is that of both a member and a proxy, and unusable.
    const proxy =
      life.proxy && setup.proxyMode !== 'off' && random.chance(50) ? [life.proxy.machine] : []
    const machines = [...random.shuffle(candidates).slice(0, count), ...proxy]
    // A process of etcd 0.4 that starts without the service never refreshes its registration.
    if (setup.hasToken && random.chance(50)) {
      life.do({ discovery: 'refusing', duration: '15s' })
      for (const machine of machines) endRegistration(life, machine)
    } else for (const machine of machines) startRegistration(life, machine)
    const fault = random.pick([{ stop: machines }, { crash: machines }])
    if (fault.stop) prepareCleanExit(life)
    life.do({ ...fault, duration: '2s' }, 2 + BOOT + 2 * ELECTION)
    if (setup.hasV3Api && setup.hasToken)
      life.expectNoneSince(start, { kind: 'discovery.peers-listed', machine: machines })
  },
}

/** The public service issues tokens, lets an operator edit registrations, and protects the rest. */
const requestToken: Command = {
  applies: ({ setup }) => setup.method === 'discovery' || /public/.test(setup.service ?? ''),
  write(life) {
    const { registryUrl, service } = life.setup
    const get = (path: string) => ({ curl: { url: `${registryUrl}/${path}` } })
    const token = { status: 200, body: { matches: `^${registryUrl}/[0-9a-f]{32}$` } }
    life.request(get('health'), { status: 200, body: 'OK' })
    life.request(get('new'), token)
    const start = life.now
    life.request(get('new?size=5'), token)
    life.expectSince(start, {
      event: { kind: 'store.changed', machine: DISCOVERY_HOST, key: { contains: '_config/size' } },
    })
    const key = `${SPARE_TOKEN}/by-hand`
    for (const [method, path, in2014, in2019] of [
      ['GET', '', 301, 301],
      ['GET', 'no-token', 404, 404],
      ['GET', 'new?size=many', 200, 400],
      ['PUT', `${key}?value=v`, 201, 200],
      ['GET', key, 200, 200],
      ['POST', key, 404, 405],
      ['DELETE', key, 200, 200],
      ['GET', key, 404, 400],
      ['DELETE', SPARE_TOKEN, 404, 405],
      ['PUT', `${SPARE_TOKEN}/_config/size?value=1`, 404, 405],
    ] as const) {
      const status = service === 'public-2019' ? in2019 : in2014
      life.request({ curl: { url: `${registryUrl}/${path}`, method } }, { status })
    }
    if (service === 'public-2019' && life.isWhole && life.random.chance(30)) {
      const deletion = { kind: 'store.changed', machine: DISCOVERY_HOST, operation: 'delete' }
      const issuedAt = life.now
      life.wait(7 * DAY - MINUTE)
      life.expectNoneSince(issuedAt, deletion)
      life.wait(7 * MINUTE)
      life.expectSince(issuedAt, { event: deletion })
    }
    if (life.setup.discovery.members === 3) return
    life.do({ discovery: 'storage-down', duration: '3s' }, 1)
    life.request(get('health'), { status: 400, body: { contains: 'health failed' } })
    life.request(get('new'), { status: 400, body: { contains: 'generate token' } })
    life.wait(ELECTION)
  },
}
