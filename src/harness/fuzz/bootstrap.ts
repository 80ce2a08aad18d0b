// Short runs that only bootstrap a cluster through discovery: machines boot at about the same time,
// there may be more of them than the cluster needs, and the faults aim at the discovery protocol.

import type { Random } from '../../base/random.ts'
import { ms, seconds } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import {
  DEFAULT_NETWORK,
  type MachineConfig,
  type ScheduledStep,
} from '../../world/runtime/config.ts'
import { EVENT_MACHINE } from '../../world/runtime/triggers.ts'
import { createMachine, type FuzzPlan, memberFlags, nameMachines } from './cluster.ts'
import { delayBy, endOf, onEvent } from './faults.ts'
import { COREOS_USER_DATA, DISCOVERY_SERVICE, DISCOVERY_URL } from './user-data.ts'
import { createAudit } from './workload.ts'

export function generateBootstrapPlan(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const size = random.pick([1, 3, 3, 3, 3, 5])
  const names = nameMachines(size + random.pick([0, 0, 1, 2]))
  const spreadUs = random.pick([0, ms(500), seconds(4)])
  const machines = names.map((name): MachineConfig => {
    const machine = {
      ...createMachine(name),
      bare: false,
      bootAt: ms(random.between(0, spreadUs / 1000)),
    }
    if (!hasV3Api(etcdVersion)) return { ...machine, userData: COREOS_USER_DATA }
    const args = [...memberFlags(name, etcdVersion), `--discovery=${DISCOVERY_URL}`]
    return { ...machine, etcd: { args, env: {}, files: {} } }
  })
  const faults = Array.from({ length: random.between(0, 3) }, () =>
    drawFault(random, names, spreadUs + seconds(2)),
  ).flat()
  const healedAt = Math.max(endOf(faults), spreadUs + seconds(2))
  // A token of etcd 0.4 has no size, so every machine becomes a member.
  const minMembers = hasV3Api(etcdVersion) ? size : names.length
  return {
    machines,
    network: DEFAULT_NETWORK,
    discovery: hasV3Api(etcdVersion) ? { ...DISCOVERY_SERVICE, size } : DISCOVERY_SERVICE,
    steps: [
      ...faults,
      { at: 0, action: { ...createAudit(names, etcdVersion, healedAt), minMembers } },
    ],
    healedAt,
  }
}

/** The steps of a bootstrap after which a machine can fail. */
const MILESTONES = [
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
  withinUs: number,
): readonly ScheduledStep[] {
  const durationUs = random.duration(ms(300), seconds(8))
  const from = random.pick(names)
  const byUs = random.duration(ms(20), seconds(3))
  const link = { from: random.pick([from, '*']), to: 'discovery', durationUs }
  const effect = random.pick([{ kind: 'lost' }, { kind: 'delayed', byUs }] as const)
  const tamper = {
    from,
    method: random.pick(['GET', 'PUT'] as const),
    path: '*',
    nth: random.between(1, 3),
    effect,
  }
  // `storage-down` is excluded: a restarting etcd 0.4 briefly reports that it has no tokens, and a
  // client that sees this gives up permanently, as the real one does.
  const state = random.pick(['refusing', 'silent', 'hanging', 'unknown-host'] as const)
  const kind = random.weighted([
    [2, 'service'],
    [1, 'delay'],
    [1, 'loss'],
    [2, 'response'],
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
    default: {
      const when = [{ kind: random.pick(MILESTONES), machine: { matches: '^m' } }]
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
