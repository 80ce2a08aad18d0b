// Scenarios in which one thing happens to a quiet cluster of three. Under random faults any request
// may time out and any election may occur, so a feature that never works would go unnoticed. Here the
// baseline holds each step to its result, and the cluster to what the operation guarantees.

import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, seconds } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../base/version.ts'
import type { ScenarioInput, Step } from '../../harness/scenario/schema.ts'
import { endOfSteps } from '../faults/space.ts'
import { type ClusterRequest, drawCluster } from './cluster.ts'
import type { EvenChoices } from './even-choices.ts'
import { formatSeconds } from './lifecycle/life.ts'
import { drawFlagsFor } from './workload.ts'

type Expectations = NonNullable<ScenarioInput['expect']>
type Steps = NonNullable<ScenarioInput['steps']>

interface Operation extends Pick<ClusterRequest, 'flags' | 'shortLogsPercent'> {
  readonly steps: Steps
  readonly expect?: Expectations
  /** Replace those that are drawn. */
  readonly limits?: ScenarioInput['limits']
}

type OperationGenerator = (random: Random, version: EtcdVersion) => Operation

const MEMBERS = ['m1', 'm2', 'm3']
const ADD_ABSENT_LEARNER = 'member add m9 --learner --peer-urls=http://10.10.10.9:2380'

/**
 * A member that receives its own publish request in a snapshot serves only after it has repeated
 * that request, which times out after 5 s plus two election timeouts.
 */
const SETTLED_AT = seconds(13)

/** Returns the time a number of seconds after the cluster has settled. The election timeout is 1 s. */
const at = (offset: number): string => formatSeconds(SETTLED_AT / seconds(1) + offset)

/** Takes a member out of the cluster for a while, in one of the ways that its peers can notice. */
const takeOut = (random: Random, machine: string, length: number): Step => ({
  ...random.pick<Step>([
    { isolate: machine },
    { isolate: machine },
    { crash: machine },
    { pause: machine },
  ]),
  duration: formatSeconds(length),
})

/** Returns enough writes for a member that misses them to need a snapshot, if logs are short. */
const fillLog = (offset: number, to: string): Steps =>
  ['1', '2', '3', '4', '5', '6'].map((value) => ({ at: at(offset), put: { key: 'a', value, to } }))

const noElection = (since: string): Expectations[number] => ({
  never: { event: { kind: 'raft.became-leader' } },
  since,
})

/** No part of a request waits for a timer, so it is answered promptly. */
const serveClients: OperationGenerator = () => ({
  steps: [
    { at: at(0), workload: { for: formatSeconds(1), mix: { kv: 1, txn: 1 }, timeout: '100ms' } },
  ],
  expect: [{ never: { event: { kind: 'client.failed' } } }, noElection(at(0))],
})

/** The new leader must stay the leader with a minimal majority. */
const transferLeadership: OperationGenerator = () => ({
  steps: [
    { at: at(0.5), workload: { for: formatSeconds(1) } },
    { at: at(1), select: { role: 'follower', as: 'next' } },
    { at: at(1), etcdctl: { run: 'move-leader $next', to: 'leader' } },
    { at: at(3), stop: 'follower', duration: formatSeconds(4) },
  ],
  expect: [{ always: { leader: 'next' }, since: at(2) }],
})

/**
 * A member without a quorum must give up its leader, and end the watches that require one. With
 * PreVote, its return must cause no election.
 */
const isolateMember: OperationGenerator = (random) => ({
  steps: [
    {
      at: at(0),
      isolate: random.pick(['leader', 'follower']),
      as: 'cut-off',
      duration: formatSeconds(16),
    },
    { at: at(0), etcdctl: { run: 'watch a', to: 'cut-off' }, 'allow-failure': true },
  ],
  expect: [
    {
      by: at(3),
      since: at(0),
      event: { kind: 'raft.leader-changed', machine: 'cut-off', peerName: '' },
    },
    { by: at(10), since: at(0), event: { kind: 'etcdctl.exited' } },
    noElection(at(16)),
  ],
})

/**
 * The members restart from a snapshot whose latest revision is a deletion and is compacted. Clients
 * that keep writing never leave a store in that state.
 *
 * Source: etcd issues 17780 and 18089.
 */
const restartAfterCompaction: OperationGenerator = (random) => {
  const puts = ['put a 1', 'put b 1'].slice(0, random.between(1, 2))
  const revision = puts.length + 2
  // Lease grants add log entries, which trigger a snapshot, without creating a revision.
  const commands = [
    ...puts,
    'del a',
    `compaction ${revision}`,
    ...Array<string>(5).fill('lease grant 60'),
  ]
  return {
    steps: [
      ...commands.map((etcdctl, index) => ({ at: at(index / 2), etcdctl })),
      { at: at(5), crash: MEMBERS, duration: formatSeconds(1) },
      { at: at(14), etcdctl: `watch "" --prefix --rev=${revision}`, 'allow-failure': true },
    ],
  }
}

/** The leader must abandon a transfer to a member that does not answer, and accept writes again. */
const transferToAbsentMember: OperationGenerator = (random) => ({
  steps: [
    { at: at(0), select: { role: 'follower', as: 'absent' } },
    { at: at(0), ...takeOut(random, 'absent', 5) },
    { at: at(0.5), etcdctl: { run: 'move-leader $absent', to: 'leader' }, 'allow-failure': true },
    // A second request repeats the transfer, replaces it or, if it names the leader, changes nothing.
    {
      at: at(0.7),
      etcdctl: {
        run: `move-leader $${random.pick(['absent', 'absent', ...MEMBERS])}`,
        to: 'leader',
      },
      'allow-failure': true,
    },
    { at: at(3), put: { key: 'a', to: 'leader', timeout: '1s' } },
  ],
})

/** The leader must repeat a snapshot that has not arrived. */
const interruptSnapshot: OperationGenerator = (random) => {
  const interruption = random.pick<Step>([
    { 'reset-connections': 'absent' },
    { kill: 'absent' },
    takeOut(random, 'absent', 7),
  ])
  const when = { kind: 'raft.snapshot-sent' }
  return {
    shortLogsPercent: 100,
    steps: [
      { at: at(0), crash: 'follower', as: 'absent', duration: formatSeconds(2) },
      ...fillLog(1, 'leader'),
      { at: at(2), when, within: formatSeconds(3), ...interruption },
    ],
  }
}

/** A follower that has missed the latest writes must wait for them before it serves a read. */
const readFromLaggingFollower: OperationGenerator = (random) => {
  const lags = random.shuffle<Step>([
    { 'slow-disk': { machine: 'lagging', by: '400ms' }, duration: formatSeconds(0.5) },
    { 'drop-message': { from: 'leader', to: 'lagging' } },
    { 'reset-connections': 'lagging' },
  ])
  const rounds = lags.flatMap((lag, round) => [
    { at: at(round), ...lag },
    { at: at(round), put: { key: `k${round}`, value: 'v', to: 'leader' } },
    { at: at(round + 0.05), get: { key: `k${round}`, to: 'lagging' }, as: `read-${round}` },
  ])
  return {
    steps: [{ at: at(0), select: { role: 'follower', as: 'lagging' } }, ...rounds],
    expect: lags.map((_, round) => ({ at: at(4), response: `read-${round}`, value: 'v' })),
  }
}

/**
 * A follower's disk hangs several times under dense traffic, which includes membership changes. The
 * follower must catch up each time, from the log or from a snapshot, and must not disturb the leader.
 */
const outrunFollower: OperationGenerator = (random) => {
  const stalls = [0.2, 0.9, 1.6, 2.3, 3].map((offset) => {
    const by = formatSeconds(random.between(25, 45) / 100)
    return { at: at(offset), 'slow-disk': { machine: 'follower', by }, duration: by }
  })
  const mix = { [random.pick(['kv', 'txn', 'lease'])]: 1, membership: 2 }
  const clients = { clients: 5, mix, pause: '50ms', timeout: '100ms', 'min-members': 3 }
  return {
    shortLogsPercent: 100,
    limits: { 'inflight-messages': random.between(3, 4) },
    steps: [{ at: at(0), workload: { for: formatSeconds(3.5), ...clients } }, ...stalls],
    expect: [noElection(at(0))],
  }
}

/** Every request about a lease gets an answer, also while the lease is being revoked. */
const useExpiringLease: OperationGenerator = (random) => {
  const when = { kind: 'lease.expired' }
  const commands = ['lease keep-alive --once', 'lease timetolive', 'lease revoke']
  const requests = commands.slice(0, random.between(1, 3)).flatMap((command) =>
    ['leader', 'follower'].map((to) => ({
      at: at(1),
      when,
      within: formatSeconds(3),
      etcdctl: { run: `${command} $lease`, to, timeout: '5m' },
      'allow-failure': true,
    })),
  )
  return {
    steps: [
      { at: at(0), etcdctl: 'lease grant 2', as: 'lease' },
      { at: at(1), 'slow-disk': { machine: MEMBERS, by: '100ms' }, duration: formatSeconds(3) },
      ...requests,
    ],
    expect: [
      { by: at(5), since: at(1), event: { kind: 'etcdctl.exited' }, count: requests.length },
    ],
  }
}

/**
 * The leader is lost at the start or at the end of the TTL of a few leases. The calls that a follower has
 * forwarded to it must end, and `lease-never-early` holds the next leader to its renewals.
 */
const loseLeaderDuringCalls: OperationGenerator = (random) => {
  const [leases, ttl] = [['first', 'second', 'third'], 12]
  const call = (offset: number, run: string) => ({
    at: at(offset),
    etcdctl: { run, to: 'other', timeout: '5m' },
  })
  const lostAt = random.pick([1, ttl - 0.3, ttl - 0.1])
  const sentAt = lostAt + random.pick([0, 0.5, 1])
  const calls = [
    ...['put b 1', 'get b', 'lease timetolive $first', 'lease keep-alive --once $first'].map(
      (run) => ({ ...call(sentAt, run), 'allow-failure': true }),
    ),
    // A lease that nobody has renewed within its TTL may have ended.
    ...leases.map((lease) => ({
      ...call(lostAt + 6, `lease keep-alive --once $${lease}`),
      'allow-failure': lostAt + 6 > ttl,
    })),
  ]
  return {
    steps: [
      { at: at(0), select: { role: 'follower', as: 'other' } },
      ...leases.map((as) => ({ at: at(0), etcdctl: `lease grant ${ttl}`, as })),
      { at: at(lostAt), ...takeOut(random, 'leader', random.pick([4, 10])) },
      ...calls,
      call(lostAt + 16, 'lease list'),
    ],
    expect: [
      {
        by: at(lostAt + 11),
        since: at(lostAt),
        event: { kind: 'etcdctl.exited' },
        count: calls.length,
      },
    ],
  }
}

/**
 * A member is absent while it has unfinished work, and later becomes the leader. It must then do all
 * that a leader does, whatever state it has kept or has loaded from a snapshot.
 */
const leadAfterAbsence: OperationGenerator = (random, version) => {
  const { hasV2Api } = capabilitiesOf(version)
  const api = hasV2Api && random.chance(40) ? 'v2' : 'v3'
  const sometimes = (...steps: Steps) => (random.chance(60) ? steps : [])
  const unfinished = [
    'put b 1',
    'lease grant 2',
    'member update $m1 --peer-urls=http://10.10.10.1:2380',
  ]
  return {
    flags: api === 'v2' ? ['--enable-v2=true'] : [],
    steps: [
      { at: at(0), select: { role: random.pick(['leader', 'leader', 'follower']), as: 'absent' } },
      ...[random.between(2, 3), random.between(4, 16)].map((ttl, index) => ({
        at: at(0),
        put: { key: `/ttl${index}`, value: 'v', ttl, api, to: 'absent' } as const,
      })),
      { at: at(1), ...takeOut(random, 'absent', 6) },
      ...unfinished.flatMap((run) =>
        sometimes({ at: at(1), etcdctl: { run, to: 'absent' }, 'allow-failure': true }),
      ),
      ...sometimes(...fillLog(6, 'leader').map((put) => ({ ...put, 'allow-failure': true }))),
      { at: at(18), etcdctl: { run: 'move-leader $absent', to: 'leader' } },
      { at: at(19), etcdctl: ADD_ABSENT_LEARNER },
    ],
  }
}

/** A member that is removed in its absence must stop when it returns, and must not disturb the others. */
const removeAbsentMember: OperationGenerator = (random) => ({
  steps: [
    { at: at(0), select: { role: random.pick(['leader', 'follower']), as: 'absent' } },
    { at: at(0), ...takeOut(random, 'absent', 10) },
    { at: at(8), 'remove-member': 'absent' },
    { at: at(18), crash: 'absent' },
  ],
  expect: [
    { by: at(18), since: at(10), event: { kind: 'process.exited', machine: 'absent' } },
    noElection(at(10)),
  ],
})

/**
 * A few requests change two leases, and then none does. Each lease must end on time without the help
 * of another request, which a busy workload would always supply.
 */
const abandonLeases: OperationGenerator = (random, version) => {
  const leases = ['first', 'second'].slice(0, random.between(1, 2))
  const drawRequests = (count: number) =>
    Array.from({ length: count }, () => {
      const [lease, key] = [random.pick(leases), random.pick(['a', 'a', 'b'])]
      const run = random.weighted([
        [4, `lease keep-alive --once $${lease}`],
        [4, `put ${key} v --lease=$${lease}`],
        [2, `put ${key} v`],
        [1, `del ${key}`],
        [1, `lease timetolive --keys $${lease}`],
      ])
      return { etcdctl: { run, to: random.pick(MEMBERS) } }
    })
  const changesLeader = random.chance(60)
  const change = random.pick<Step>([
    { etcdctl: { run: `move-leader $${random.pick(MEMBERS)}`, to: 'leader' } },
    { crash: MEMBERS, duration: formatSeconds(1) },
    takeOut(random, 'leader', 3),
  ])
  const whenElected = {
    when: { kind: 'raft.became-leader' },
    within: formatSeconds(8),
    after: '500ms',
  }
  const afterChange = drawRequests(random.between(0, 3)).map((request) => ({
    at: at(2.6),
    ...whenElected,
    ...request,
    'allow-failure': true,
  }))
  const endsAt = changesLeader ? 24 : 9
  return {
    flags: drawFlagsFor(random, { lease: 1 }, version),
    steps: [
      ...leases.map((as) => ({ at: at(0), etcdctl: `lease grant ${random.between(3, 5)}`, as })),
      ...drawRequests(random.between(3, 6)).map((request, index) => ({
        at: at(0.4 * (index + 1)),
        ...request,
      })),
      ...(changesLeader ? [...afterChange, { at: at(2.6), ...change }] : []),
      { at: at(endsAt), etcdctl: { run: 'lease list', to: random.pick(MEMBERS) }, as: 'list' },
    ],
    expect: [{ at: at(endsAt + 1), response: 'list', output: { contains: 'found 0 leases' } }],
  }
}

/** A follower that still hears the leader must ignore the campaigns of one that does not. */
const cutOneLink: OperationGenerator = () => ({
  steps: [{ at: at(0), partition: [['leader'], ['follower']], duration: formatSeconds(6) }],
  expect: [noElection(at(0))],
})

/** The check of linearizability compares each result of the v2 API, and each expiry, with a model. */
const useV2Keys: OperationGenerator = () => ({
  flags: ['--enable-v2=true'],
  steps: [
    {
      at: at(0),
      workload: { for: formatSeconds(2), keys: 2, mix: { v2: 2, 'v2-ttl': 2, 'v2-watch': 1 } },
    },
  ],
})

const OPERATIONS = [
  serveClients,
  abandonLeases,
  leadAfterAbsence,
  transferLeadership,
  transferToAbsentMember,
  isolateMember,
  leadAfterAbsence,
  removeAbsentMember,
  interruptSnapshot,
  leadAfterAbsence,
  restartAfterCompaction,
  readFromLaggingFollower,
  outrunFollower,
  useExpiringLease,
  loseLeaderDuringCalls,
  cutOneLink,
  abandonLeases,
  loseLeaderDuringCalls,
]

export function generateOperations(
  random: Random,
  choices: EvenChoices,
  version: EtcdVersion,
): { readonly input: ScenarioInput; readonly faultsFrom: Micros } {
  const operations = [...OPERATIONS, ...(capabilitiesOf(version).hasV2Api ? [useV2Keys] : [])]
  const operation = choices.pick(operations)(random, version)
  const { steps, expect, limits, flags = [], shortLogsPercent = 80 } = operation
  const { hosts } = drawCluster(random, version, {
    size: MEMBERS.length,
    flags: ['--strict-reconfig-check=false', ...flags],
    hasPreVote: true,
    electionMs: 1000,
    shortLogsPercent,
    isFast: true,
  })
  const endsAt = endOfSteps(steps) + seconds(1)
  const audit = { at: formatDuration(endsAt), audit: true } as const
  const duration = formatDuration(endsAt + seconds(30))
  return {
    input: {
      ...hosts,
      limits: { ...hosts.limits, ...limits },
      steps: [...steps, audit],
      ...(expect && { expect }),
      duration,
      'end-with-workload': true,
    },
    faultsFrom: SETTLED_AT,
  }
}
