// Short runs that only bootstrap a cluster through discovery or DNS: machines boot at about the same
// time, there may be more of them than the cluster needs, and the faults aim at the discovery protocol.

import type { Random } from '../../base/random.ts'
import { ms, seconds } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../base/version.ts'
import { EVENT_MACHINE } from '../../world/actions/triggers.ts'
import { isV3Registry, type ScheduledStep } from '../../world/config.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import { usesDiscovery } from '../scenario/resolve/cluster.ts'
import type { ClusterOptions } from '../scenario/schema.ts'
import { createUserData, type FuzzPlan, nameMachines, resolveHosts } from './cluster.ts'
import { delayBy, endOf, onEvent } from './faults.ts'
import { createAudit } from './workload.ts'

/** Returns the bootstrap methods of a version. Discovery is listed twice, to be drawn more often. */
function listMethods(version: EtcdVersion): readonly Omit<ClusterOptions, 'size'>[] {
  const { hasV3Api, hasV2Discovery, hasV3Discovery, usesPlainSrvRecords } = capabilitiesOf(version)
  if (!hasV3Api) return [{ 'user-data': createUserData() }]
  const bootstraps = [
    ...(hasV2Discovery ? (['discovery-v2', 'discovery-v2'] as const) : []),
    ...(hasV3Discovery ? (['discovery-v3', 'discovery-v3'] as const) : []),
    ...(usesPlainSrvRecords ? (['dns'] as const) : []),
  ]
  return bootstraps.map((bootstrap) => ({ bootstrap }))
}

export function generateBootstrapPlan(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const size = random.pick([1, 3, 3, 3, 4, 5, 5])
  const names = nameMachines(size + random.pick([0, 0, 1, 1, 2]))
  const method = random.pick(listMethods(etcdVersion))
  const spreadUs = random.pick([0, ms(500), seconds(4)])
  const bootTimes = names.map(() => `${random.between(0, spreadUs / 1000)}ms`)
  const cluster = { size: names.length, 'boot-at': bootTimes, ...method }
  // v2 and v3 discovery admit only the first `size` machines. With other methods, all machines
  // become members.
  const hasSize = usesDiscovery(cluster)
  const { machines, network, discovery } = resolveHosts(etcdVersion, {
    cluster,
    ...(hasSize ? { discovery: { size } } : {}),
  })
  const withinUs = spreadUs + seconds(4)
  // Faults last longer for etcd 0.4. It tries to join for 10 s, and the behaviour to test is what
  // it does after giving up.
  const maxUs = seconds(capabilitiesOf(etcdVersion).hasV3Api ? 8 : 24)
  const faults = Array.from({ length: random.between(0, 3) }, () =>
    drawFault(random, names, discovery, withinUs, maxUs),
  ).flat()
  const healedAt = Math.max(endOf(faults), withinUs)
  const audit = {
    ...createAudit(names, etcdVersion, healedAt),
    minMembers: hasSize ? size : names.length,
  }
  // Delaying packets to the discovery service makes the requests of different machines interleave
  // more often.
  const byUs = ms(random.between(100, 600))
  const distance = {
    kind: 'delay',
    from: '*',
    to: DISCOVERY_HOST,
    byUs,
    durationUs: healedAt,
  } as const
  const actions = [
    audit,
    ...(discovery !== null && spreadUs < seconds(1) && random.chance(70) ? [distance] : []),
  ]
  const steps = [...faults, ...actions.map((action) => ({ at: 0, action }))]
  return { machines, network, discovery, steps, healedAt }
}

/** The events of a bootstrap that can trigger a fault. */
const BOOTSTRAP_TRIGGER_EVENTS = [
  'http.requested',
  'http.responded',
  'discovery.registered',
  'discovery.peers-listed',
  'server.listening',
  'raft.appended',
]

function drawFault(
  random: Random,
  names: readonly string[],
  discovery: FuzzPlan['discovery'],
  withinUs: number,
  maxUs: number,
): readonly ScheduledStep[] {
  const durationUs = random.duration(ms(300), maxUs)
  const from = random.pick(names)
  const byUs = random.duration(ms(20), seconds(3))
  const link = { from: random.pick([from, '*']), to: DISCOVERY_HOST, durationUs }
  const effect = random.pick([{ kind: 'lost' }, { kind: 'delayed', byUs }] as const)
  const tamper = {
    from,
    method: isV3Registry(discovery) ? ('POST' as const) : random.pick(['GET', 'PUT'] as const),
    path: '*',
    nth: random.between(1, 5),
    effect,
  }
  // `storage-down` is excluded: a restarting etcd 0.4 briefly reports that it has no tokens, and a
  // client that sees this gives up permanently, as the real one does.
  const state = random.pick(['refusing', 'silent', 'hanging', 'unknown-host'] as const)
  const share = discovery === null ? 0 : 1
  const kind = random.weighted([
    [2 * share, 'service'],
    [share, 'delay'],
    [share, 'loss'],
    [2 * share, 'response'],
    [4 * share, 'pause'],
    [2, 'crash'],
    [3, 'isolate'],
  ] as const)
  const at = ms(random.between(0, withinUs / 1000))
  switch (kind) {
    case 'service':
      return [{ at, action: { kind: 'discovery', state, durationUs } }]
    case 'delay':
      return [{ at, action: { kind: 'delay', byUs, ...link } }]
    case 'loss':
      return [
        {
          at,
          action: { kind: 'packet-loss', perMillion: random.between(5, 50) * 10_000, ...link },
        },
      ]
    case 'response':
      return [{ at: 0, action: { kind: 'tamper-response', ...tamper, durationUs: withinUs } }]
    // Other machines register during the pause, so the paused machine learns of several at once
    // from the discovery service's watch history.
    case 'pause': {
      const when = [{ kind: random.chance(80) ? 'discovery.waiting' : 'discovery.registered' }]
      const action = { kind: 'pause', machine: EVENT_MACHINE, durationUs } as const
      return onEvent({ when, nth: 1, withinUs }, [{ at: 0, action }])
    }
    default: {
      const when = [{ kind: random.pick(BOOTSTRAP_TRIGGER_EVENTS), machine: { matches: '^m' } }]
      const action =
        kind === 'crash'
          ? ({ kind: 'crash', machine: EVENT_MACHINE, disk: 'unsynced-lost', durationUs } as const)
          : ({ kind: 'partition', groups: [[EVENT_MACHINE], names], durationUs } as const)
      const trigger = { when, nth: random.between(1, names.length), withinUs }
      return onEvent(
        trigger,
        delayBy(random.pick([0, ms(random.between(1, 20))]), [{ at: 0, action }]),
      )
    }
  }
}
