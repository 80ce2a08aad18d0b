// Episodes in which an operator changes the members of etcd 3.x, or tries to.
//
// Source: etcd v3.6, "Runtime reconfiguration", "Learner" and "Disaster recovery".

import { majorityOf } from '../../../base/majority.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { BOOT, ELECTION, type Episode, type Life } from './life.ts'

/** The seconds for which a peer must be connected before `--strict-reconfig-check` counts it, and a margin. */
const CONNECTED = 6

const MAX_MEMBERS = 5

export const formatAdd = (life: Life, machine: string, isLearner = false): string =>
  `member add ${machine} --peer-urls=${life.peerUrl(machine)}${isLearner ? ' --learner' : ''}`

/** The operator may repeat a change of members, as after a lost response. That must change nothing. */
export function runEtcdctl(life: Life, command: string, to = life.anyMember()): void {
  const step = { etcdctl: { run: command, to } }
  life.do(step, 0.2)
  if (command.startsWith('member') && life.random.chance(30))
    life.do({ ...step, 'allow-failure': true }, 0.2)
}

/**
 * Makes every member count its peers as connected. Waiting is not enough: a connection from before
 * a peer's boot or power loss can fail much later, and the peer then counts as new again, at a time
 * that the model cannot predict.
 */
export function reconnect(life: Life): void {
  if (life.members.length > 1) life.do({ 'reset-connections': [...life.members] }, CONNECTED)
}

/** If snapshots are frequent, makes every member take one and restart, so that it knows only what it has stored. */
function restartFromSnapshots(life: Life): void {
  const { snapshotCount } = life.setup
  if (snapshotCount === undefined) return
  for (let index = 0; index <= snapshotCount; index += 1)
    life.do({ put: { key: '/filler', to: life.anyMember() } }, 0.1)
  life.do({ crash: [...life.members], duration: '1s' }, BOOT + 2 * ELECTION)
}

export const canGrow = ({ members }: Life): boolean => members.length < MAX_MEMBERS

/** A second member waits for a quorum that depends on itself, until that request times out. */
export function joinCluster(life: Life, machine: string): void {
  life.do({ join: machine }, BOOT + CONNECTED + (life.members.length === 1 ? 2 * ELECTION : 3))
  life.addMember(machine)
}

const addVoter: Episode = {
  applies: canGrow,
  write: (life) => joinCluster(life, life.retired[0] ?? life.newMachine()),
}

/** A learner serves only serializable reads, cannot lead, and is promoted once it has caught up. */
const promoteLearner: Episode = {
  applies: canGrow,
  write(life) {
    const learner = life.newMachine()
    life.do({ join: { machine: learner, learner: true } }, BOOT + CONNECTED + 3)
    if (life.random.chance(30)) life.do({ reboot: learner }, BOOT + CONNECTED)
    life.request({ get: { key: '/k1', serializable: true, to: learner } }, { value: 'v' })
    life.expectRejection('put a 1', 'rpc not supported for learner', learner)
    life.expectRejection(`move-leader $${learner}`, 'bad leader transferee', 'leader')
    const lag = life.random.pick([0, 2, 8, 24])
    const start = life.now
    if (lag > 0) {
      // Whether this lag is too much depends on the length of the log, so an invariant decides.
      life.do({ pause: learner, duration: '1s' })
      for (let index = 0; index < lag; index += 1)
        life.do({ put: { key: '/filler', to: life.anyMember() } }, 0.6 / lag)
      life.do(
        {
          etcdctl: { run: `member promote $${learner}`, to: life.anyMember() },
          'allow-failure': true,
        },
        3,
      )
    }
    const outcome =
      lag > 0 ? 'promoted in cluster|only promote a learner member\\n' : 'promoted in cluster'
    life.request(
      { etcdctl: { run: `member promote $${learner}`, to: life.anyMember() } },
      { output: { matches: outcome } },
    )
    life.expectSince(start, { event: { kind: 'member.promoted', machine: learner } })
    life.addMember(learner)
    restartFromSnapshots(life)
    runEtcdctl(life, 'get /k1', learner)
  },
}

/** A removed member stops, even if it was down at the time, and cannot return with its data. */
const removeMember: Episode = {
  applies: ({ members }) => members.length > 1,
  write(life) {
    const { random, members, setup } = life
    const machine = life.anyMember()
    reconnect(life)
    const isDown = members.length > 2 && random.chance(60)
    if (isDown) life.do({ stop: machine }, ELECTION)
    life.removeMember(machine)
    const url = `${life.clientUrl(life.anyMember())}/v2/members/$${machine}`
    const start = life.now
    if (setup.hasV2Api && random.chance(40))
      life.request({ curl: { url, method: 'DELETE' } }, { status: 204 })
    else runEtcdctl(life, `member remove $${machine}`)
    life.wait(5)
    if (isDown) restartFromSnapshots(life)
    else life.expectSince(start, { event: { kind: 'process.exited', program: 'etcd', machine } })
    const returnedAt = life.now
    life.do(isDown ? { boot: machine } : { reboot: machine }, BOOT + 5)
    life.expectSince(returnedAt, { event: { kind: 'process.exited', program: 'etcd', machine } })
    life.expectNoneSince(returnedAt, { kind: 'server.listening', machine })
    life.do({ crash: machine })
    life.retired = [...life.retired, machine]
  },
}

function replace(life: Life, machine: string): void {
  life.do({ 'replace-member': machine, duration: '1s' }, ELECTION + BOOT + 2 * CONNECTED)
  life.removeMember(machine)
  life.addMember(machine)
}

const replaceMember: Episode = {
  applies: ({ members }) => members.length > 2,
  write: (life) => replace(life, life.anyMember()),
}

/** A machine that has lost its disk must not bootstrap again. It has to be replaced. */
const reinstall: Episode = {
  applies: ({ members, initialMembers, setup }) =>
    members.length > 2 &&
    initialMembers.length === setup.size &&
    setup.size > 1 &&
    (!setup.hasToken || setup.detectsDuplicates),
  write(life) {
    const { random, initialMembers, setup, now: start } = life
    const machine = random.pick(initialMembers)
    life.do({ crash: { machine, disk: 'wiped' }, duration: '1s' }, ELECTION)
    life.expectExit(
      start,
      machine,
      setup.hasToken ? 'registered with discovery service' : 'has already been bootstrapped',
    )
    replace(life, machine)
  },
}

const updatePeerUrl: Episode = {
  write(life) {
    const machine = life.anyMember()
    life.movePeerPort(machine)
    const url = life.peerUrl(machine)
    if (life.setup.hasV2Api && life.random.chance(40))
      life.request(callMembersApi(life, 'PUT', `/$${machine}`, url), { status: 204 })
    else runEtcdctl(life, `member update $${machine} --peer-urls=${url}`)
    // If a fault has kept the machine from joining, it must not bootstrap a cluster of its own.
    const flags = life.flagsOf(machine, '--initial-cluster-state=existing')
    life.do({ reboot: { machine, etcd: { flags } } }, BOOT + 2 * ELECTION)
    restartFromSnapshots(life)
    life.request(
      { etcdctl: { run: 'member list', to: life.anyMember() } },
      { output: { contains: `started, ${machine}, ${url}, ${life.clientUrl(machine)}` } },
    )
    life.initialMembers = life.initialMembers.filter((name) => name !== machine)
  },
}

const callMembersApi = (
  life: Life,
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  peerUrl?: string,
): Step => ({
  curl: {
    url: `${life.clientUrl(life.anyMember())}/v2/members${path}`,
    method,
    ...(peerUrl && {
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ peerURLs: [peerUrl] }),
    }),
  },
})

const sendInvalidRequests: Episode = {
  applies: ({ members }) => members.length > 1,
  write(life) {
    const machine = life.anyMember()
    reconnect(life)
    const [taken, free] = [life.listedUrl(life.anyMember(machine)), life.peerUrl('m99')]
    life.expectRejection(
      `member add other --peer-urls=${free},${taken}`,
      'Peer URLs already exists',
    )
    life.expectRejection(
      `member update $${machine} --peer-urls=${taken}`,
      'Peer URLs already exists',
    )
    runEtcdctl(life, `member update $${machine} --peer-urls=${life.listedUrl(machine)}`)
    life.expectRejection(`member promote $${machine}`, 'can only promote a learner member')
    for (const command of ['remove abc', 'promote abc', `update abc --peer-urls=${free}`])
      life.expectRejection(`member ${command}`, 'member not found')
    if (!life.setup.hasV2Api) return
    for (const [status, ...call] of [
      [200, 'GET', ''],
      [200, 'GET', '/leader'],
      [404, 'GET', '/abc'],
      [409, 'POST', '', taken],
      [400, 'POST', '', 'no-url'],
      [415, 'POST', ''],
      [409, 'PUT', `/$${machine}`, taken],
      [400, 'PUT', `/$${machine}`, 'no-url'],
      [404, 'PUT', '/abc', free],
      [404, 'DELETE', '/abc'],
      [404, 'DELETE', '/no-id'],
      [405, 'DELETE', ''],
    ] as const)
      life.request(callMembersApi(life, call[0], call[1], call[2]), { status })
  },
}

/** The voters that a member sees: those that it reaches, those that are down, and those that never started. */
interface Voters {
  readonly up: number
  readonly down: number
  readonly unstarted: number
}

const NOT_STARTED = 'not enough started members'
const UNHEALTHY = 'unhealthy cluster'

/** Returns the error with which `--strict-reconfig-check` must refuse an addition. */
function predictAdd({ setup }: Life, { up, down, unstarted }: Voters, isLearner: boolean) {
  const count = up + down + unstarted
  if (!isLearner && up + down < majorityOf(count + 1)) return NOT_STARTED
  const needed = setup.memberAddNeeds === 'all' ? count : majorityOf(count + 1)
  return up < needed ? UNHEALTHY : undefined
}

/** Returns the error with which it must refuse the removal of a running voter. */
function predictRemoval({ up, down, unstarted }: Voters) {
  const needed = majorityOf(up + down + unstarted - 1)
  if (up + down - 1 < needed) return NOT_STARTED
  return up - 1 < needed ? UNHEALTHY : undefined
}

/** The operator adds members that never start, until etcd refuses to put its quorum at risk. */
const riskQuorum: Episode = {
  applies: ({ members }) => members.length > 1,
  write(life) {
    const { random, members, setup } = life
    reconnect(life)
    const stopped = random
      .shuffle(members)
      .slice(0, random.between(0, members.length - majorityOf(members.length)))
    for (const machine of stopped) life.do({ stop: machine }, ELECTION)
    const to = life.anyMember(...stopped)
    const voters = { up: members.length - stopped.length, down: stopped.length, unstarted: 0 }
    const added: string[] = []
    for (const isLearner of random.shuffle([true, true, true, false, false, false])) {
      const machine = life.newMachine()
      const isOverLimit = isLearner && added.length - voters.unstarted >= setup.maxLearners
      const error =
        predictAdd(life, voters, isLearner) ??
        (isOverLimit ? 'too many learner members' : undefined)
      if (error !== undefined) {
        life.expectRejection(formatAdd(life, machine, isLearner), error, to)
        continue
      }
      runEtcdctl(life, formatAdd(life, machine, isLearner), to)
      added.push(machine)
      if (isLearner) life.expectRejection(`member promote $${machine}`, 'in sync with leader', to)
      else voters.unstarted += 1
    }
    const error = predictRemoval(voters)
    if (error !== undefined)
      life.expectRejection(`member remove $${life.anyMember(...stopped)}`, error, to)
    for (const machine of random.shuffle(added)) runEtcdctl(life, `member remove $${machine}`, to)
    if (stopped.length === 0) return
    life.do({ boot: stopped }, BOOT + 1)
    const tooSoon = predictAdd(life, { ...voters, unstarted: 0 }, false)
    if (tooSoon !== undefined) life.expectRejection(formatAdd(life, 'm99'), tooSoon, to)
    life.wait(ELECTION)
  },
}

/** A leader that is stopped hands over first, so that the others need not wait for a timeout. */
const stopLeader: Episode = {
  applies: ({ members }) => members.length > 2,
  write(life) {
    reconnect(life)
    // Its successor must be a running member.
    if (life.members.length > 3) life.do({ stop: 'follower', duration: '13s' }, ELECTION)
    const start = life.now
    life.do({ stop: 'leader', duration: '3s' }, 0.5)
    life.expectSince(start, { event: { kind: 'raft.became-leader' } })
    life.wait(2.5)
    life.expectSince(start, { event: { kind: 'machine.powered-off' } })
    life.wait(BOOT + ELECTION)
  },
}

/** Each new leader gives a lease its whole TTL again, and the last one lets it expire. */
const moveLeader: Episode = {
  applies: ({ members }) => members.length > 1,
  write(life) {
    const [key, ttl, first] = ['/leased', 5, life.anyMember()]
    reconnect(life)
    life.do({ put: { key, value: 'v', ttl, to: first } }, 0.2)
    for (const leader of [first, life.anyMember(first), first]) {
      runEtcdctl(life, `move-leader $${leader}`, 'leader')
      life.expect({ leader })
      life.wait(ttl - 1.5)
    }
    life.expect({ store: { [key]: 'v' }, on: first })
    life.wait(ttl)
    life.expect({ store: { [key]: null }, on: first })
  },
}

/** One member is left, and starts a cluster from its log or from a snapshot file. */
const recoverFromDisaster: Episode = {
  applies: ({ members }) => members.length > 1,
  write(life) {
    const machine = life.anyMember()
    const lost = life.membersExcept(machine)
    const reboot = (...flags: string[]) => {
      life.do({ crash: machine }, 1)
      life.do(
        { boot: { machine, etcd: { flags: life.flagsOf(machine, ...flags) } } },
        BOOT + ELECTION,
      )
    }
    const url = life.peerUrl(machine)
    runEtcdctl(life, 'snapshot save backup.db', machine)
    life.do({ crash: { machine: [...lost], disk: 'wiped' } }, 3)
    life.expect({ leader: 'none' })
    // A snapshot file has no v2 keys.
    const usesV2 = life.steps.some(({ put }) => put?.api === 'v2')
    const way = usesV2
      ? 'force'
      : life.random.pick(['force', 'restore', 'restore and compact'] as const)
    if (way === 'force') {
      reboot('--force-new-cluster')
      runEtcdctl(life, `member update $${machine} --peer-urls=${url}`, machine)
    } else {
      life.do({ crash: { machine, disk: 'wiped' } }, 1)
      // With `--version`, etcd exits without creating the data directory that the restore needs to create.
      life.do({ boot: { machine, etcd: { flags: ['--version'] } } }, BOOT)
      const identity = `--name=${machine} --data-dir=${machine}.etcd --initial-cluster=${machine}=${url} --initial-advertise-peer-urls=${url}`
      const restore = (flags: string) => ({
        etcdutl: { from: machine, run: `snapshot restore backup.db ${identity}${flags}` },
      })
      life.request(restore(' --name=other'), { output: { contains: "couldn't find local name" } })
      life.do(restore(way === 'restore' ? '' : ' --bump-revision=1000 --mark-compacted'), 1)
    }
    reboot()
    if (life.steps.some(({ etcdutl }) => JSON.stringify(etcdutl)?.includes('--mark-compacted')))
      life.expectRejection('get /k1 --rev=1', 'has been compacted', machine)
    else runEtcdctl(life, 'get /k1 --rev=1', machine)
    life.members = [machine]
    life.initialMembers = []
    life.retired = [...life.retired, ...lost]
  },
}

export const RECONFIGURATIONS = [
  addVoter,
  promoteLearner,
  removeMember,
  replaceMember,
  reinstall,
  updatePeerUrl,
  sendInvalidRequests,
  riskQuorum,
  stopLeader,
  moveLeader,
  recoverFromDisaster,
]
