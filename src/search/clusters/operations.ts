// Scenarios in which one thing happens to a quiet cluster of three. Under random faults any request
// may time out and any election may occur, so a feature that never works would go unnoticed. Here the
// baseline holds each step to its result, and the cluster to what the operation guarantees.

import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { endOfSteps } from '../faults/space.ts'
import { drawCluster } from './cluster.ts'

type Expectations = NonNullable<ScenarioInput['expect']>

interface Operation {
  readonly steps: NonNullable<ScenarioInput['steps']>
  readonly expect?: Expectations
}

/** @param at Returns the time after a number of election timeouts, counted from when the cluster is up. */
type OperationGenerator = (random: Random, at: (elections: number) => string) => Operation

const MEMBERS = ['m1', 'm2', 'm3']
const ELECTION_MS = 300

const lasting = (elections: number): string => formatDuration(ms(elections * ELECTION_MS))

const noElection = (since: string): Expectations[number] => ({
  never: { event: { kind: 'raft.became-leader' } },
  since,
})

/** No part of a request waits for a timer, so it is answered promptly. */
const serveClients: OperationGenerator = (_, at) => ({
  steps: [{ at: at(0), workload: { for: lasting(3), mix: { kv: 1, txn: 1 }, timeout: '100ms' } }],
  expect: [{ never: { event: { kind: 'client.failed' } } }, noElection(at(0))],
})

/** The new leader must stay the leader with a minimal majority. */
const transferLeadership: OperationGenerator = (_, at) => ({
  steps: [
    { at: at(0), workload: { for: lasting(3) } },
    { at: at(1), select: { role: 'follower', as: 'next' } },
    { at: at(1), etcdctl: { run: 'move-leader $next', to: 'leader' } },
    { at: at(3), stop: 'follower', duration: lasting(4) },
  ],
  expect: [{ always: { leader: 'next' }, since: at(2) }],
})

/** A leader without a quorum must step down, and with PreVote its return must cause no election. */
const isolateMember: OperationGenerator = (random, at) => ({
  steps: [
    {
      at: at(0),
      isolate: random.pick(['leader', 'follower']),
      as: 'cut-off',
      duration: lasting(16),
    },
  ],
  expect: [
    {
      by: at(3),
      since: at(0),
      event: { kind: 'raft.leader-changed', machine: 'cut-off', peerName: '' },
    },
    noElection(at(16)),
  ],
})

/** A learner that never starts must not count towards the quorum. */
const addAbsentLearner: OperationGenerator = (random, at) => ({
  steps: [
    { at: at(0), etcdctl: 'member add m9 --learner --peer-urls=http://10.10.10.9:2380' },
    { at: at(1), crash: random.pick(MEMBERS) },
  ],
})

/** A member that is down learns of a new member from a snapshot, and must then be able to lead it. */
const missNewMember: OperationGenerator = (_, at) => ({
  steps: [
    { at: at(0), crash: 'follower', as: 'absent', duration: lasting(4) },
    { at: at(1), join: { machine: 'm4', learner: true } },
    ...['1', '2', '3', '4', '5', '6'].map((value) => ({
      at: at(2),
      put: { key: 'a', value, to: 'leader' },
    })),
    { at: at(50), etcdctl: { run: 'move-leader $absent', to: 'leader' } },
    { at: at(51), etcdctl: { run: 'member promote $m4', to: 'absent' } },
  ],
})

/**
 * The members restart from a snapshot whose latest revision is a deletion and is compacted. Clients
 * that keep writing never leave a store in that state.
 *
 * Source: etcd issues 17780 and 18089.
 */
const restartAfterCompaction: OperationGenerator = (random, at) => {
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
      { at: at(5), crash: MEMBERS, duration: lasting(1) },
      { at: at(12), etcdctl: `watch "" --prefix --rev=${revision}`, 'allow-failure': true },
    ],
  }
}

const OPERATIONS = [
  serveClients,
  transferLeadership,
  isolateMember,
  addAbsentLearner,
  missNewMember,
  restartAfterCompaction,
]

export function generateOperations(
  random: Random,
  version: EtcdVersion,
): { readonly input: ScenarioInput; readonly faultsFrom: Micros } {
  const { hosts } = drawCluster(random, version, {
    size: MEMBERS.length,
    flags: ['--strict-reconfig-check=false'],
    hasPreVote: true,
    electionMs: ELECTION_MS,
    shortLogsPercent: 80,
    isFast: true,
  })
  // A member that receives its own publish request in a snapshot serves only after it has repeated
  // that request, which times out after 5 s plus two election timeouts.
  const settledAt = seconds(9)
  const { steps, expect } = random.pick(OPERATIONS)(random, (elections) =>
    formatDuration(settledAt + ms(elections * ELECTION_MS)),
  )
  const endsAt = endOfSteps(steps) + seconds(1)
  const audit = { at: formatDuration(endsAt), audit: true } as const
  const duration = formatDuration(endsAt + seconds(30))
  return {
    input: {
      ...hosts,
      steps: [...steps, audit],
      ...(expect && { expect }),
      duration,
      'end-with-workload': true,
    },
    faultsFrom: settledAt,
  }
}
