// Short runs without faults. In runs with faults any request may time out, so a feature that never
// works would go unnoticed. In these runs, requests must be answered promptly, and no unexpected
// election may occur.

import type { Random } from '../../base/random.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import type { ScheduledStep } from '../../world/config.ts'
import {
  createStaticCluster,
  DEFAULT_TUNING,
  drawCoreOsCluster,
  drawQuickCluster,
  type ExpectedEvent,
  type FuzzPlan,
  initialIdOf,
  ipOf,
  memberFlags,
  settledAt,
  toPlan,
} from './cluster.ts'
import { delayBy } from './faults.ts'
import { callGateway, moveLeader, sendPuts } from './sequences.ts'
import { drawFlagsFor, drawMix, drawWorkload } from './workload.ts'

export function generateFaultFreePlan(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const generate = hasV3Api(etcdVersion)
    ? random.pick([serveClients, transferLeadership, reconfigure])
    : serveClients
  return generate(random, etcdVersion)
}

const expectNoElection = (from: Micros): ExpectedEvent => ({
  pattern: { kind: 'raft.became-candidate' },
  count: 0,
  from,
})

/**
 * Generates a run in which every request must be answered. On etcd 3.x, the response must arrive
 * within half a heartbeat interval, since no part of a request waits for a timer. etcd 0.4 is
 * slower, because it replicates only with its heartbeats.
 */
function serveClients(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const drawn = drawMix(random, etcdVersion)
  const mix = Object.fromEntries(
    (['kv', 'txn', 'lease', 'v2', 'v2-ttl'] as const).flatMap((feature) =>
      feature in drawn ? [[feature, drawn[feature]]] : [],
    ),
  )
  const size = random.pick([1, 3, 3, 3, 5])
  const flags = hasV3Api(etcdVersion) ? drawFlagsFor(random, mix, etcdVersion) : []
  const cluster = hasV3Api(etcdVersion)
    ? createStaticCluster({ etcdVersion, size, spares: 0, flags }, DEFAULT_TUNING)
    : drawCoreOsCluster(random, size)
  const [at, lengthUs] = [settledAt(cluster), seconds(3)]
  const timeoutUs = hasV3Api(etcdVersion) ? ms(50) : ms(500)
  const action = { ...drawWorkload(random, cluster, mix, lengthUs), timeoutUs }
  return {
    ...toPlan(cluster, [{ at, action }], at + lengthUs),
    expect: [{ pattern: { kind: 'client.failed' }, count: 0 }, expectNoElection(at)],
  }
}

/**
 * Generates a run that transfers leadership under load to one member and then to another. The first
 * member is then shut down, and the second must remain the leader with a minimal majority.
 */
function transferLeadership(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const cluster = drawQuickCluster(random, etcdVersion)
  const { members, electionUs } = cluster
  const [first = '', second = ''] = random.shuffle(members)
  const after = (elections: number) => settledAt(cluster) + elections * electionUs
  const steps: readonly ScheduledStep[] = [
    { at: after(0), action: drawWorkload(random, cluster, { kv: 1 }, 12 * electionUs) },
    ...delayBy(after(1), moveLeader(members, first)),
    // These writes force the second member to catch up before it can become the leader.
    ...delayBy(after(4), sendPuts(ipOf(first), 3, electionUs)),
    ...delayBy(after(4) + ms(3), moveLeader([first], second)),
    { at: after(7), action: { kind: 'stop', machine: first } },
  ]
  const elected = { kind: 'raft.became-leader', machine: second }
  return {
    ...toPlan(cluster, steps, after(12)),
    expect: [
      { pattern: elected, count: 1, from: after(4), until: after(5) },
      { pattern: { kind: 'raft.became-follower' }, count: 0, from: after(7) },
      expectNoElection(after(7)),
    ],
  }
}

/**
 * Generates a run in which one member moves to another peer URL, as in etcd's "Runtime
 * reconfiguration" guide, and another member is removed.
 */
function reconfigure(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const cluster = drawQuickCluster(random, etcdVersion)
  const { members, electionUs, flags } = cluster
  const [moved = '', removed = '', other = ''] = random.shuffle(members)
  const after = (elections: number) => settledAt(cluster) + elections * electionUs
  const peerUrl = `http://${ipOf(moved)}:2381`
  const args = [...memberFlags(moved, etcdVersion, peerUrl), ...flags]
  const update = { ID: initialIdOf(moved), peerURLs: [peerUrl] }
  // If the member that moves was the leader, the others need time to replace it.
  const removeAt = after(24)
  const workload = drawWorkload(random, cluster, { kv: 1 }, after(26) - after(0))
  const steps: readonly ScheduledStep[] = [
    { at: after(0), action: { ...workload, minMembers: 2 } },
    { at: after(1), action: callGateway('update', ipOf(other), ['cluster/member/update', update]) },
    { at: after(2), action: { kind: 'kill', machine: moved, program: 'etcd', signal: 'SIGKILL' } },
    { at: after(6), action: { kind: 'start', machine: moved, program: 'etcd', env: {}, args } },
    {
      at: removeAt,
      action: callGateway('remove', ipOf(other), [
        'cluster/member/remove',
        { ID: initialIdOf(removed) },
      ]),
    },
  ]
  const succeeds = (id: string): ExpectedEvent => ({
    pattern: { kind: 'client.responded', id, status: 200 },
    count: 1,
  })
  return { ...toPlan(cluster, steps, after(26)), expect: [succeeds('update'), succeeds('remove')] }
}
