// Short runs of etcd 3.x with exactly one fault. With overlapping faults almost any delay is
// acceptable, and a later fault often frees a member that was stuck. A single fault allows stricter
// expectations.

import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import type { EtcdVersion } from '../../base/version.ts'
import { v3Call } from '../../etcd/client/v3-call.ts'
import { withJoinFlags } from '../../etcd/shared/member-flags.ts'
import type { ScheduledStep } from '../../world/config.ts'
import {
  type Cluster,
  createStaticCluster,
  drawQuickCluster,
  drawTuning,
  type FuzzPlan,
  ipOf,
  memberFlags,
  peerUrlOf,
  settledAt,
  toPlan,
} from './cluster.ts'
import { delayBy, endOf, onEvent } from './faults.ts'
import { ALL_KEYS, callGateway, moveLeader } from './sequences.ts'
import { createAudit, drawWorkload } from './workload.ts'

export function generateSingleFaultPlan(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const drawCluster = (...flags: readonly string[]) =>
    createStaticCluster({ etcdVersion, size: 3, spares: 0, flags }, drawTuning(random, 3))
  const generate = random.pick([
    () => loseDisk(random, drawCluster()),
    () => loseMember(random, drawCluster()),
    () => isolateAll(drawCluster()),
    () => isolateOne(random, drawCluster('--pre-vote=true')),
    () => restartAfterCompaction(random, drawQuickCluster(random, etcdVersion)),
    () => missNewMember(random, drawQuickCluster(random, etcdVersion, 1)),
  ])
  return generate()
}

/**
 * A member loses its disk and restarts, and must be refused because its peers report it as already
 * bootstrapped. If another fault kept it from asking its peers, it would rejoin without its votes
 * and its log, and Raft guarantees nothing in that case.
 */
function loseDisk(random: Random, cluster: Cluster): FuzzPlan {
  const machine = random.pick(cluster.members)
  const withinUs = 10 * cluster.electionUs
  // Wait for 25 applied entries, by which time the peers know that the member has started.
  const loss = onEvent({ when: [{ kind: 'raft.applied', machine }], nth: 25, withinUs }, [
    { at: 0, action: { kind: 'crash', machine, disk: 'wiped', durationUs: ms(100) } },
    { at: ms(101), action: { kind: 'respawn', machine } },
  ])
  const healedAt = endOf(loss) + seconds(1)
  const workload = drawWorkload(random, cluster, { kv: 1 }, healedAt - cluster.formedAt)
  const retire = { at: healedAt, action: { kind: 'crash', machine, disk: 'kept' } } as const
  return toPlan(cluster, [{ at: cluster.formedAt, action: workload }, ...loss, retire], healedAt)
}

/**
 * A member fails permanently. The leader must abort any attempt to transfer leadership to that
 * member.
 */
function loseMember(random: Random, cluster: Cluster): FuzzPlan {
  const { formedAt, electionUs, members } = cluster
  const lengthUs = 12 * electionUs
  const workload = drawWorkload(random, cluster, { kv: 6, transfer: 1 }, lengthUs)
  const crash = { kind: 'crash', machine: random.pick(members), disk: 'kept' } as const
  const steps = [
    { at: formedAt, action: workload },
    { at: formedAt + 4 * electionUs, action: crash },
  ]
  return toPlan(cluster, steps, formedAt + lengthUs)
}

/**
 * All members are cut off from each other. The leader must step down within two election timeouts,
 * and after four more timeouts every member must have ended the streams that require a leader.
 */
function isolateAll(cluster: Cluster): FuzzPlan {
  const { members, electionUs, etcdVersion } = cluster
  const [at, durationUs] = [settledAt(cluster), 8 * electionUs]
  const watches = members.map((machine) => ({
    ...v3Call({
      id: `require-leader-${machine}`,
      from: 'operator',
      to: { host: ipOf(machine), port: 2379 },
      method: 'etcdserverpb.Watch/Watch',
      messages: [{ createRequest: { key: 'k' } }],
      metadata: [['hasleader', 'true']],
    }),
    timeoutUs: durationUs,
  }))
  const partition = {
    kind: 'partition',
    groups: members.map((name) => [name]),
    durationUs,
  } as const
  const actions = [...watches, partition, createAudit(members, etcdVersion, durationUs)]
  return {
    ...toPlan(
      cluster,
      actions.map((action) => ({ at, action })),
      at + durationUs,
    ),
    expect: watches.map(({ id }) => ({ pattern: { kind: 'client.responded', id }, count: null })),
  }
}

/**
 * A member is cut off and returns. With PreVote, that must not cause an election.
 *
 * Source: Raft thesis, section 9.6.
 */
function isolateOne(random: Random, cluster: Cluster): FuzzPlan {
  const { members, electionUs, etcdVersion } = cluster
  // If the isolated member was the leader, the others need time to replace it.
  const [at, durationUs] = [settledAt(cluster), 24 * electionUs]
  const names = random.shuffle(members)
  const groups = [names.slice(0, 1), names.slice(1)]
  const partition = { kind: 'partition', groups, durationUs } as const
  const actions = [partition, createAudit(members, etcdVersion, durationUs)]
  const healedAt = at + durationUs
  return {
    ...toPlan(
      cluster,
      actions.map((action) => ({ at, action })),
      healedAt,
    ),
    expect: [{ pattern: { kind: 'raft.became-leader' }, count: 0, from: healedAt }],
  }
}

const restart = (machine: string, from: Micros, until: Micros): readonly ScheduledStep[] => [
  { at: from, action: { kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' } },
  { at: until, action: { kind: 'respawn', machine } },
]

/**
 * The members restart from a snapshot whose latest revision is a deletion and is compacted. Clients
 * that keep writing never leave a store in that state.
 *
 * Source: etcd issues 17780 and 18089.
 */
function restartAfterCompaction(random: Random, cluster: Cluster): FuzzPlan {
  const { members, electionUs, etcdVersion } = cluster
  const keys = ['a', 'b', 'c'].slice(random.between(0, 2)).map((key) => ({ key: btoa(key) }))
  const revision = keys.length + 2
  const requests = [
    ...keys.map((key) => ['kv/put', key] as const),
    ['kv/deleterange', random.pick([ALL_KEYS, ...keys])] as const,
    ['kv/compaction', { revision }] as const,
    // Lease grants add log entries, which trigger a snapshot, without creating a revision.
    ...Array.from({ length: 5 }, () => ['lease/grant', { TTL: 60 }] as const),
  ]
  const after = (elections: number) => settledAt(cluster) + elections * electionUs
  const call = (at: number, request: Parameters<typeof callGateway>[2]): ScheduledStep => ({
    at: after(at),
    action: callGateway(`request-${at}`, ipOf(random.pick(members)), request, 4 * electionUs),
  })
  const end = requests.length
  const steps = [
    { at: after(0), action: createAudit(members, etcdVersion, (end + 12) * electionUs) },
    ...requests.map((request, index) => call(index, request)),
    ...members.flatMap((machine) => restart(machine, after(end), after(end + 1))),
    call(end + 8, ['watch', { create_request: { ...ALL_KEYS, start_revision: revision } }]),
  ]
  return toPlan(cluster, steps, after(end + 12))
}

/**
 * A member is down while another one is added, and learns of the new member from a snapshot. It
 * then becomes the leader, and must bring the new member up to date.
 */
function missNewMember(random: Random, cluster: Cluster): FuzzPlan {
  const { members, spares, electionUs, etcdVersion, flags } = cluster
  const [absent = '', ...present] = random.shuffle(members)
  const [joiner = ''] = spares
  const after = (elections: number) => settledAt(cluster) + elections * electionUs
  const add = ['cluster/member/add', { peerURLs: [peerUrlOf(joiner)] }] as const
  const args = withJoinFlags(
    [...memberFlags(joiner, etcdVersion), ...flags],
    [...members, joiner].map((name) => ({ name, peerUrl: peerUrlOf(name) })),
  )
  const steps: readonly ScheduledStep[] = [
    // Make sure that `absent` is not the leader when it stops.
    ...delayBy(after(0), moveLeader(members, random.pick(present))),
    { at: after(2), action: drawWorkload(random, cluster, { kv: 1 }, 22 * electionUs) },
    ...restart(absent, after(2), after(12)),
    { at: after(3), action: callGateway('add', ipOf(random.pick(present)), add) },
    { at: after(4), action: { kind: 'start', machine: joiner, program: 'etcd', env: {}, args } },
    ...delayBy(after(18), moveLeader([...present, joiner], absent)),
    ...restart(joiner, after(20), after(23)),
  ]
  const added = { pattern: { kind: 'client.responded', id: 'add', status: 200 }, count: 1 }
  return { ...toPlan(cluster, steps, after(24)), expect: [added] }
}
