// The commands of an operator of etcd 3.x. Each is one change, and leaves the cluster as that change
// has made it: with learners, with members that are down or have never started, with former members
// that still run, or without a quorum. The model predicts which changes etcd must refuse.
//
// Source: etcd v3.6, "Runtime reconfiguration", "Learner" and "Disaster recovery".

import { isMajority } from '../../../base/majority.ts'
import { ROOT_CREDENTIALS } from '../../../etcd/workload/admin.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import {
  BOOT,
  type Command,
  ELECTION,
  isServing,
  type Life,
  type Member,
  NO_MACHINE,
  RESPONSE,
} from './life.ts'

/** The seconds for which a peer must be connected before `--strict-reconfig-check` counts it, and a margin. */
const CONNECTED = 6

/** The seconds in which every running member applies a change that needs no election. */
const APPLIED = 1

const MAX_MEMBERS = 6

/** The seconds between two writes that only fill the log, or between two steps that belong together. */
const MOMENT = 0.1

/** The seconds in which a healthy cluster answers a promotion or elects the successor of a leader that hands over. */
const PROMPTLY = 0.5

/** The seconds that a starting member can spend on a peer that does not answer. */
const PEER_TIMEOUT = 10

/** The seconds after which a leader gives up asking a member that is off for its version. */
const VERSION_TIMEOUT = 2

/** The default `timeout` of the step `join`, in seconds. */
const JOIN_TIMEOUT = 30

/** The chances of the operator's choices, in percent. Changing one changes the scenarios of many seeds. */
const CHANCE = {
  /** A repetition of a change of members could hide a lost change, so most get none. */
  repeat: 30,
  /** The machine of a former member stays on. */
  staysOn: 50,
  /** With `removeByEtcdctl`, this gives the v2 API, etcdctl and `remove-member` about a third of the removals each. */
  removeByV2: 40,
  removeByEtcdctl: 60,
  /** An added member is also started. A voter that stays unstarted makes etcd refuse many later changes. */
  startNewMember: 70,
  /** A new member runs on a machine that has been used before, if there is one. */
  reuseMachine: 60,
  /** The proxy's machine may be reused for a new member. A run has only one proxy, so this is rare. */
  reuseProxy: 30,
  /** The operator tries `member add` just after a member has returned, while etcd must still refuse it. */
  addAfterReturn: 40,
  /** A member that is down misses enough writes to need a snapshot. */
  fillLog: 50,
  /** A learner loses power just before its promotion. */
  loseLearner: 50,
  promoteByEtcdctl: 50,
  /** An update changes the peer URL, and otherwise sets the one that the member has. */
  movePeerPort: 70,
  updateByV2: 60,
  /** A lease exists while the leadership moves. That takes three transfers and two TTLs. */
  leaseDuringTransfer: 40,
  /** The survivor of a disaster has a write that it could not commit. */
  uncommittedWrite: 50,
  compactOnRestore: 50,
} as const

const NOT_STARTED = 'not enough started members'
const UNHEALTHY = 'unhealthy cluster'

const countStarted = (members: readonly Member[]): number =>
  members.filter(({ state }) => state !== 'unstarted').length

/** Returns the error with which etcd must refuse an addition. */
function predictAdd({ setup, members, voters, serving }: Life, isLearner: boolean) {
  const size = voters.length + 1
  if (setup.isStrict && size > 2) {
    if (!isLearner && !isMajority(countStarted(voters), size)) return NOT_STARTED
    const needsAll = setup.memberAddNeeds === 'all'
    if (needsAll ? serving.length < voters.length : !isMajority(serving.length, size))
      return UNHEALTHY
  }
  const isOverLimit = isLearner && members.length - voters.length >= setup.maxLearners
  return isOverLimit ? 'too many learner members' : undefined
}

/** Returns the error with which etcd must refuse a removal. */
function predictRemoval({ setup, voters }: Life, member: Member) {
  if (!setup.isStrict || member.isLearner) return undefined
  const others = voters.filter((other) => other !== member)
  if (!isMajority(countStarted(others), others.length)) return NOT_STARTED
  return isMajority(others.filter(isServing).length, others.length) ? undefined : UNHEALTHY
}

export const formatAdd = (life: Life, machine: string, isLearner = false): string =>
  `member add ${machine} --peer-urls=${life.peerUrl(machine)}${isLearner ? ' --learner' : ''}`

/** The operator may repeat a change of members, as after a lost response. That must change nothing. */
export function runEtcdctl(life: Life, command: string, to = life.anyServer()): void {
  const step = { etcdctl: { run: command, to } }
  life.do(step, RESPONSE)
  if (command.startsWith('member') && life.random.chance(CHANCE.repeat))
    life.do({ ...step, 'allow-failure': true }, RESPONSE)
}

/**
 * Makes every member count exactly its running peers as connected. Waiting is not enough: a
 * connection from before a peer's boot or power loss can fail much later, and the peer then counts
 * as new again, at a time that the model cannot predict.
 */
export function reconnect(life: Life, isNeeded = life.setup.isStrict): void {
  if (isNeeded && life.members.length > 1)
    life.do({ 'reset-connections': life.running, 'allow-failure': true }, CONNECTED)
}

/**
 * Avoids the known bug `shutdown-waits-for-frozen-peer` before a member exits cleanly. The leader's
 * request to a peer that has lost power can outlast that peer's return or removal, but not a reset.
 */
export function prepareCleanExit(life: Life): void {
  const { setup, steps, running } = life
  const lost = steps.findLastIndex(({ crash, duration }) => crash && !duration)
  const reset = steps.findLastIndex((step) => Array.isArray(step['reset-connections']))
  if (!setup.stopsBesideLostPeer && lost > reset)
    life.do({ 'reset-connections': running, 'allow-failure': true }, 1)
}

/** Tries every addition and removal that etcd must refuse now. */
export const tryRefusedChanges: Command = {
  write(life) {
    const refusals = [
      ...[false, true].map((isLearner) => ({
        command: formatAdd(life, NO_MACHINE, isLearner),
        error: predictAdd(life, isLearner),
      })),
      ...life.members.map((member) => ({
        command: `member remove $${member.machine}`,
        error: life.voters.length > 1 ? predictRemoval(life, member) : undefined,
      })),
    ]
    if (refusals.some(({ error }) => error !== undefined)) reconnect(life)
    for (const { command, error } of refusals) if (error) life.expectRejection(command, error)
  },
}

/** Writes enough for a member that is down to need a snapshot, and for the others to restart from one. */
export function fillLog(life: Life): void {
  for (let index = 0; index <= (life.setup.snapshotCount ?? -1); index += 1)
    life.do({ put: { key: '/filler', to: life.anyServer() } }, MOMENT)
}

const canGrow = ({ members }: Life): boolean => members.length < MAX_MEMBERS

/** Runs `join` for a member that the model already has. */
function join(life: Life, machine: string, isLearner = false): void {
  // It asks each peer for the member list and for its version, and waits for those that are off.
  const waits = PEER_TIMEOUT * (life.members.length - life.running.length)
  // If it is needed for the quorum, its first request to each running peer times out.
  const isNeeded = !isLearner && !isMajority(life.serving.length - 1, life.voters.length)
  const length = BOOT + ELECTION + waits + (isNeeded ? PEER_TIMEOUT * (life.running.length - 1) : 0)
  const timeout = length > JOIN_TIMEOUT ? { timeout: `${length}s` } : {}
  const options = { ...(isLearner && { learner: true }), ...timeout }
  life.joinTimes.set(machine, life.now)
  life.do({ join: Object.keys(options).length > 0 ? { machine, ...options } : machine }, length)
  life.forgetFormer(machine)
}

/** Adds a member on a new machine, or on that of a former member or a proxy, and starts it or not. */
export const add = (isLearner: boolean): Command => ({
  applies: (life) => canGrow(life) && predictAdd(life, isLearner) === undefined,
  // Whether a voter may be added depends on each of the others.
  ...(!isLearner && { isAbout: (_, member) => !member.isLearner }),
  write(life) {
    const { random, listed } = life
    const starts = random.chance(CHANCE.startNewMember)
    const former = life.formerMembers.flatMap(({ member: { machine }, isOn }) =>
      listed.includes(machine) || (isOn && !starts) ? [] : machine,
    )
    const used = [
      ...former,
      ...(life.proxy && starts && random.chance(CHANCE.reuseProxy) ? [life.proxy.machine] : []),
    ]
    const machine =
      used.length > 0 && random.chance(CHANCE.reuseMachine) ? random.pick(used) : life.newMachine()
    if (machine === life.proxy?.machine) life.proxy = undefined
    reconnect(life)
    if (starts) {
      life.addMember(machine, { isLearner })
      join(life, machine, isLearner)
    } else {
      runEtcdctl(life, formatAdd(life, machine, isLearner))
      life.addMember(machine, { isLearner, state: 'unstarted' })
    }
  },
})

/**
 * A new member must find or complete a quorum. It exits if it reads the member list from a peer that
 * has missed a change, so without a quorum it starts last, and a learner stays down.
 */
export const start: Command = {
  needsNoQuorum: true,
  isAbout({ hasQuorum, serving, voters }, { state, isLearner }) {
    if (state !== 'down' && state !== 'unstarted') return false
    if (hasQuorum || isLearner) return hasQuorum
    const isLast = voters.every((one) => one.state !== 'down') && serving.length > 0
    return state === 'down' || (isLast && isMajority(serving.length + 1, voters.length))
  },
  write(life, member) {
    const { machine, state, isLearner } = member
    const hadQuorum = life.hasQuorum
    const error = hadQuorum ? predictAdd(life, false) : undefined
    const triesAdd =
      state === 'down' && error !== undefined && life.random.chance(CHANCE.addAfterReturn)
    if (triesAdd) reconnect(life)
    member.state = 'running'
    if (state === 'unstarted') {
      join(life, machine, isLearner)
      return
    }
    life.powerOn(machine, { boot: machine }, BOOT + 1)
    if (triesAdd) {
      // The member counts only once it has been connected for a while.
      life.do({ 'reset-connections': machine }, 1)
      life.expectRejection(formatAdd(life, NO_MACHINE), error, life.anyServer(machine))
    }
    life.wait(hadQuorum ? ELECTION : 2 * ELECTION)
  },
}

export const stop: Command = {
  isAbout: ({ running }, { state }) => state === 'running' && running.length > 1,
  write(life, member) {
    const { machine } = member
    const fault = life.random.pick([{ stop: machine }, { crash: machine }])
    if (fault.stop) prepareCleanExit(life)
    life.do(fault, ELECTION)
    member.state = 'down'
    if (life.hasQuorum && life.random.chance(CHANCE.fillLog)) fillLog(life)
  },
}

/** Returns the member that gets a promotion. In some releases, a follower forwards one without the auth token. */
const choosePromoter = (life: Life): string =>
  life.setup.hasAuth && !life.setup.forwardsPromotionToken ? 'leader' : life.anyServer()

/** A learner serves only serializable reads, cannot lead, and is promoted once it has caught up. */
const promote: Command = {
  applies: ({ latestKey }) => latestKey !== undefined,
  // Whether a learner that is down lags too much depends on the length of the log.
  isAbout: (_, { isLearner, state }) => isLearner && (state === 'running' || state === 'unstarted'),
  write(life, member) {
    const { random, setup, latestKey: key = '', now: start } = life
    const { machine } = member
    const run = `member promote $${machine}`
    const to = choosePromoter(life)
    const needsLeader = to === 'leader'
    if (member.state === 'unstarted') {
      life.expectRejection(run, 'in sync with leader', to)
      return
    }
    // A learner rejects the Authenticate request, so etcdctl cannot log in through it.
    if (!setup.hasAuth)
      life.request({ get: { key, serializable: true, to: machine } }, { value: 'v' })
    life.expectRejection('put a 1', 'rpc not supported for learner', machine)
    life.expectRejection(`move-leader $${machine}`, 'bad leader transferee', 'leader')
    const lag = random.pick([0, 0, 2, 8, 24])
    if (lag > 0) {
      // The writes and the promotion fall into the pause. An invariant decides whether this lag is too much.
      life.do({ pause: machine, duration: '1s' })
      for (let index = 0; index < lag; index += 1)
        life.do({ put: { key: '/filler', to: life.anyServer() } }, 0.6 / lag)
      life.do({ etcdctl: { run, to }, 'allow-failure': true }, 3)
    }
    // A learner that has just lost power has not fallen behind, and does not hear of its promotion.
    const isLost = lag === 0 && random.chance(CHANCE.loseLearner)
    if (isLost) life.do({ crash: machine }, MOMENT)
    if (lag === 0 && (needsLeader || random.chance(CHANCE.promoteByEtcdctl)))
      runEtcdctl(life, run, to)
    else if (needsLeader) life.do({ etcdctl: { run, to }, 'allow-failure': true }, PROMPTLY)
    else life.do({ promote: machine }, PROMPTLY)
    life.expectSince(start, { event: { kind: 'member.promoted' } })
    if (life.voters.length === 1) for (const voter of life.voters) voter.mayElectItself = true
    member.isLearner = false
    if (isLost) member.state = 'down'
    else runEtcdctl(life, `get ${key}`, machine)
  },
}

/** Gives a running member another peer port, and any other member the URL that it has. */
export const update: Command = {
  isAbout: ({ setup }, { isLearner }) => !isLearner || setup.keepsLearnerOnUpdate,
  write(life, member) {
    const { machine } = member
    const moves = member.state === 'running' && life.random.chance(CHANCE.movePeerPort)
    if (moves) life.movePeerPort(machine)
    const url = life.peerUrl(machine)
    const run = `member update $${machine} --peer-urls=${url}`
    if (!moves) {
      if (life.setup.hasV2Api && life.random.chance(CHANCE.updateByV2))
        life.request(callMembersApi(life, 'PUT', `/$${machine}`, url), { status: 204 })
      else runEtcdctl(life, run)
      return
    }
    prepareCleanExit(life)
    life.beginWithEtcdctl(run)
    // If a fault has kept the machine from joining, it must not bootstrap a cluster of its own.
    const flags = life.flagsOf(machine, '--initial-cluster-state=existing')
    life.powerOn(machine, { reboot: { machine, etcd: { flags } } }, BOOT + 2 * ELECTION)
    life.request(
      { etcdctl: { run: 'member list', to: life.anyServer() } },
      { output: { contains: `started, ${machine}, ${url}, ${life.clientUrl(machine)}` } },
    )
    life.removeMember(member)
    life.members = [...life.members, { ...member }]
  },
}

/** A running member stops when it is removed. Its machine may stay on, where systemd restarts it. */
export const remove: Command = {
  isAbout({ voters }, member) {
    const others = voters.filter((other) => other !== member)
    return isMajority(others.filter(isServing).length, others.length)
  },
  write(life, member) {
    const { random, setup } = life
    const { machine, state } = member
    reconnect(life)
    if (state === 'running') prepareCleanExit(life)
    const [start, to] = [life.now, life.anyServer(machine)]
    const url = `${life.clientUrl(to)}/v2/members/$${machine}`
    const staysOn = state === 'running' && random.chance(CHANCE.staysOn)
    const lowersQuorum = !member.isLearner && life.voters.length % 2 === 0
    // A machine is powered off only once the step has seen that its member is gone.
    if (state === 'running' && !staysOn)
      life.begin({ 'remove-member': machine }, { kind: 'member-change.finished', machine }, 0)
    else if (setup.hasV2Api && random.chance(CHANCE.removeByV2))
      life.request({ curl: { url, method: 'DELETE' } }, { status: 204 })
    else if (random.chance(CHANCE.removeByEtcdctl))
      runEtcdctl(life, `member remove $${machine}`, to)
    else life.do({ 'remove-member': machine })
    life.retire(member, staysOn)
    if (state === 'running') {
      member.mayElectItself = false
      life.wait(ELECTION)
      life.expectSince(start, { event: { kind: 'process.exited', program: 'etcd', machine } })
      // The power goes later by the time that the removal has taken.
      if (!staysOn) life.do({ crash: machine }, BOOT)
    } else life.wait(APPLIED)
    // The commit index reaches the WAL only with the next entry. Without a write, a power loss would
    // make the others need the old quorum again: see the known bug `removed-before-commit-spread`.
    if (lowersQuorum) life.settle()
  },
}

/**
 * A former member never serves again, unless it can elect itself. It exits once a member that it knows
 * has refused it. Only one runs at a time, because several could be the majority of their old cluster.
 */
export const startFormerMember: Command = {
  needsNoQuorum: true,
  applies: ({ formerMembers }) =>
    formerMembers.length > 0 && !formerMembers.some(({ isOn }) => isOn),
  write(life) {
    const former = life.random.pick(life.formerMembers)
    const { machine, settled, mayElectItself } = former.member
    // A forced member has rewritten its log, and sends that to a former member until it has applied
    // the removal. It is the oldest member, and answers a read only after that.
    if (life.wasForced && life.hasQuorum) life.beginWithEtcdctl('get /k1', life.serving[0])
    const start = life.now
    life.powerOn(machine, { boot: machine }, BOOT + ELECTION)
    const isRefused = life.members.some((one) => isServing(one) && settled?.members.includes(one))
    if (isRefused && life.hasQuorum)
      life.expectSince(start, { event: { kind: 'process.exited', program: 'etcd', machine } })
    if (!mayElectItself) life.expectNoneSince(start, { kind: 'server.listening', machine })
    // At the URL of a new member, it would give its old member list to the machines that join.
    former.isOn = !life.listed.includes(machine) && life.random.chance(CHANCE.staysOn)
    if (!former.isOn) life.do({ crash: machine })
  },
}

/** Each new leader gives a lease its whole TTL again, and the last one lets it expire. */
const moveLeader: Command = {
  isAbout: ({ serving }, member) => isServing(member) && serving.length > 1,
  write(life, { machine }) {
    const [key, ttl] = ['/leased', 5]
    const hasLease = life.random.chance(CHANCE.leaseDuringTransfer)
    reconnect(life, true)
    if (hasLease) life.do({ put: { key, value: 'v', ttl, to: machine } }, RESPONSE)
    for (const leader of hasLease ? [machine, life.anyServer(machine), machine] : [machine]) {
      runEtcdctl(life, `move-leader $${leader}`, 'leader')
      life.expect({ leader })
      // The next transfer comes before the lease expires, but three of them outlast its TTL.
      if (hasLease) life.wait(ttl - 1.5)
    }
    if (!hasLease) return
    life.expect({ store: { [key]: 'v' }, on: machine })
    life.wait(ttl)
    life.expect({ store: { [key]: null }, on: machine })
  },
}

/**
 * Powers off every other machine that has been a member, as disaster recovery requires, and leaves one
 * member. The machines of an earlier recovery still run if a fault has kept that from taking place.
 */
function loseOthers(life: Life, survivor: Member): void {
  const former = life.formerMembers.map(({ member }) => member.machine)
  const others = [...life.listed, ...former].filter((name) => name !== survivor.machine)
  if (others.length > 0) life.do({ crash: [...new Set(others)], 'allow-failure': true })
  for (const member of life.members) if (member !== survivor) life.retire(member)
  for (const one of life.formerMembers) one.isOn = false
}

/** The survivor keeps what it has applied. It may also have a write that it could not commit. */
export const forceNewCluster: Command = {
  needsNoQuorum: true,
  isAbout: ({ members, setup }, member) =>
    isServing(member) && (setup.forcesOutLearners || !members.some(({ isLearner }) => isLearner)),
  write(life, member) {
    const { machine, settled } = member
    if (settled?.at !== life.settledAt) life.data = {}
    // A fault may have kept the survivor from joining. Its peer port answers even without a quorum.
    const as = `request-${life.steps.length + 1}`
    const curl = { url: `${life.listenPeerUrl(machine)}/members` }
    life.begin({ curl, as }, { kind: 'client.responded', id: as, status: 200 })
    loseOthers(life, member)
    if (life.random.chance(CHANCE.uncommittedWrite))
      life.do({ put: { key: '/lost', to: machine, timeout: '1s' }, 'allow-failure': true })
    life.wait(3)
    life.do({ crash: machine }, 1)
    life.do({ boot: { machine, flags: ['--force-new-cluster'] } }, BOOT + ELECTION)
    life.do({ reboot: { machine, flags: [] } }, BOOT + ELECTION)
    life.wasForced = true
  },
}

/** The restored cluster has another ID, and no v2 keys. */
const restore: Command = {
  isAbout: ({ steps }, member) => isServing(member) && !steps.some(({ put }) => put?.api === 'v2'),
  write(life, member) {
    const { machine } = member
    const url = life.peerUrl(machine)
    const compacts = life.random.chance(CHANCE.compactOnRestore)
    life.beginWithEtcdctl('snapshot save backup.db', machine)
    loseOthers(life, member)
    life.do({ crash: { machine, disk: 'wiped' } }, 1)
    // With `--version`, etcd exits without creating the data directory that the restore needs to create.
    life.do({ boot: { machine, etcd: { flags: ['--version'] } } }, BOOT)
    const identity = `--name=${machine} --data-dir=${machine}.etcd --initial-cluster=${machine}=${url} --initial-advertise-peer-urls=${url} --initial-cluster-token=restored-${life.steps.length}`
    const run = (flags: string) => ({
      etcdutl: { from: machine, run: `snapshot restore backup.db ${identity}${flags}` },
    })
    life.request(run(' --name=other'), { output: { contains: "couldn't find local name" } })
    life.do(run(compacts ? ' --bump-revision=1000 --mark-compacted' : ''), 1)
    life.do({ crash: machine }, 1)
    const flags = life.flagsOf(machine, '--initial-cluster-state=existing')
    life.do({ boot: { machine, etcd: { flags } } }, BOOT + ELECTION)
    life.removeMember(member)
    life.addMember(machine)
    if (life.steps.some(({ etcdutl }) => JSON.stringify(etcdutl)?.includes('--mark-compacted')))
      life.expectRejection('get /k1 --rev=1', 'has been compacted')
    else runEtcdctl(life, 'get /k1 --rev=1')
  },
}

/** A machine that has lost its disk must not bootstrap again. Its member can only be removed. */
const reinstall: Command = {
  isAbout: (life, member) =>
    life.isWhole &&
    life.canSpare(member) &&
    life.initialMembers.length === life.setup.size &&
    life.initialMembers.includes(member) &&
    life.setup.size > 1 &&
    (!life.setup.hasToken || life.setup.detectsDuplicates),
  write(life, member) {
    const { machine } = member
    const start = life.now
    life.do({ crash: { machine, disk: 'wiped' }, duration: '1s' }, ELECTION)
    life.expectExit(
      start,
      machine,
      life.setup.hasToken ? 'registered with discovery service' : 'has already been bootstrapped',
    )
    life.do({ crash: { machine, disk: 'wiped' } })
    member.state = 'wiped'
  },
}

const callMembersApi = (
  life: Life,
  method: 'GET' | 'POST' | 'PUT' | 'DELETE',
  path: string,
  peerUrl?: string,
): Step => ({
  curl: {
    url: `${life.clientUrl(life.anyServer())}/v2/members${path}`,
    method,
    ...(peerUrl && {
      headers: { 'Content-Type': 'application/json' },
      body: JSON.stringify({ peerURLs: [peerUrl] }),
    }),
  },
})

const sendInvalidRequests: Command = {
  isAbout: ({ serving }, member) => isServing(member) && serving.length > 1,
  write(life, { machine }) {
    reconnect(life)
    const [taken, free] = [life.peerUrl(life.anyServer(machine)), life.peerUrl(NO_MACHINE)]
    const addError = predictAdd(life, false)
    life.expectRejection(
      `member add other --peer-urls=${free},${taken}`,
      addError ?? 'Peer URLs already exists',
    )
    life.expectRejection(
      `member update $${machine} --peer-urls=${taken}`,
      'Peer URLs already exists',
    )
    runEtcdctl(life, `member update $${machine} --peer-urls=${life.peerUrl(machine)}`)
    life.expectRejection(
      `member promote $${machine}`,
      'can only promote a learner member',
      choosePromoter(life),
    )
    const removal = life.isWhole ? ['remove abc'] : []
    for (const command of [...removal, 'promote abc', `update abc --peer-urls=${free}`])
      life.expectRejection(`member ${command}`, 'member not found', choosePromoter(life))
    if (!life.setup.hasV2Api) return
    for (const [status, ...call] of [
      [200, 'GET', ''],
      [200, 'GET', '/leader'],
      [404, 'GET', '/abc'],
      ...(addError === undefined ? ([[409, 'POST', '', taken]] as const) : []),
      [400, 'POST', '', 'no-url'],
      [415, 'POST', ''],
      [409, 'PUT', `/$${machine}`, taken],
      [400, 'PUT', `/$${machine}`, 'no-url'],
      [404, 'PUT', '/abc', free],
      ...(life.isWhole ? ([[404, 'DELETE', '/abc']] as const) : []),
      [404, 'DELETE', '/no-id'],
      [405, 'DELETE', ''],
    ] as const)
      life.request(callMembersApi(life, call[0], call[1], call[2]), { status })
  },
}

/** A leader that is stopped hands over first, so that the others need not wait for a timeout. */
const stopLeader: Command = {
  isAbout: (life, member) => isServing(member) && life.canSpare(member),
  write(life) {
    reconnect(life, true)
    const [start, downtime] = [life.now, 3]
    life.do({ stop: 'leader', duration: `${downtime}s` }, PROMPTLY)
    life.expectSince(start, { event: { kind: 'raft.became-leader' } })
    // The leader exits only after its version requests, one to each member that is off.
    life.wait(downtime - PROMPTLY + VERSION_TIMEOUT * (life.members.length - life.running.length))
    life.expectSince(start, { event: { kind: 'machine.powered-off' } })
    life.wait(BOOT + ELECTION)
  },
}

export function enableAuth(life: Life): void {
  for (const command of [
    `user add ${ROOT_CREDENTIALS}`,
    'role add root',
    'user grant-role root root',
    'auth enable',
  ])
    runEtcdctl(life, command)
}

/** The changes, which a run may repeat. A learner is added twice as often, because it has more states. */
export const CHANGES = [
  add(false),
  add(true),
  add(true),
  start,
  stop,
  promote,
  update,
  remove,
  startFormerMember,
  moveLeader,
  forceNewCluster,
]

export const INCIDENTS = [restore, reinstall, sendInvalidRequests, stopLeader]
