// Short runs that only bootstrap a cluster through discovery or DNS: machines boot at about the same
// time, there may be more of them than the cluster needs, and the faults aim at the discovery protocol.

import type { Random } from '../../base/random.ts'
import { ms, seconds } from '../../base/time.ts'
import { capabilitiesOf, type EtcdVersion } from '../../base/version.ts'
import { V3_REGISTRY_ROOT } from '../../etcd/discovery/v3/registry.ts'
import { profileOf } from '../../etcd/server/profile.ts'
import {
  DEFAULT_NETWORK,
  isV3Registry,
  type MachineConfig,
  type ScheduledStep,
} from '../../world/runtime/config.ts'
import { DISCOVERY_HOST } from '../../world/runtime/host-roles.ts'
import { EVENT_MACHINE } from '../../world/runtime/triggers.ts'
import { createMachine, type FuzzPlan, memberFlags, nameMachines } from './cluster.ts'
import { delayBy, endOf, onEvent } from './faults.ts'
import { createUserData, DISCOVERY_SERVICE, DISCOVERY_URL } from './user-data.ts'
import { createAudit } from './workload.ts'

/** A bootstrap protocol, by which the machines of a run find each other. */
interface Protocol extends Pick<FuzzPlan, 'discovery' | 'network'> {
  /**
   * Whether the protocol admits only the first `size` machines. Otherwise all machines become
   * members.
   */
  readonly hasSize: boolean
  readonly configure: (name: string) => Partial<MachineConfig>
}

const DOMAIN = 'example.com'

/** Returns the protocols that a version supports. */
function listProtocols(
  version: EtcdVersion,
  names: readonly string[],
  size: number,
): readonly Protocol[] {
  const { hasV3Api, hasV2Discovery, hasV3Discovery } = capabilitiesOf(version)
  const network = DEFAULT_NETWORK
  if (!hasV3Api) {
    return [
      {
        hasSize: false,
        network,
        discovery: DISCOVERY_SERVICE,
        configure: () => ({ userData: createUserData() }),
      },
    ]
  }
  const withFlags = (name: string, ...flags: readonly string[]) => ({
    etcd: { args: [...memberFlags(name, version), ...flags], env: {}, files: {} },
  })
  const { ip, tokens } = DISCOVERY_SERVICE
  const service = { kind: 'registry', port: 2379, directory: V3_REGISTRY_ROOT, api: 'v3' } as const
  const v2: Protocol = {
    hasSize: true,
    network,
    discovery: { ...DISCOVERY_SERVICE, size },
    configure: (name) => withFlags(name, `--discovery=${DISCOVERY_URL}`),
  }
  const v3: Protocol = {
    hasSize: true,
    network,
    discovery: { ip, names: [], tokens, size, service },
    configure: (name) =>
      withFlags(
        name,
        `--discovery-token=${tokens[0]}`,
        `--discovery-endpoints=http://${ip}:${service.port}`,
      ),
  }
  const records = names.map((name) => ({
    name: `_etcd-server._tcp.${DOMAIN}`,
    host: `${name}.${DOMAIN}`,
    port: 2380,
  }))
  const srv: Protocol = {
    hasSize: false,
    network: { ...network, srv: records },
    discovery: null,
    configure: (name) => ({
      names: [`${name}.${DOMAIN}`],
      ...withFlags(name, `--discovery-srv=${DOMAIN}`),
    }),
  }
  return [
    ...(hasV2Discovery ? [v2, v2] : []),
    ...(hasV3Discovery ? [v3, v3] : []),
    ...(profileOf({ etcdVersion: version }).usesPlainSrvRecords ? [srv] : []),
  ]
}

export function generateBootstrapPlan(random: Random, etcdVersion: EtcdVersion): FuzzPlan {
  const size = random.pick([1, 3, 3, 3, 4, 5, 5])
  const names = nameMachines(size + random.pick([0, 0, 1, 1, 2]))
  const { hasSize, discovery, network, configure } = random.pick(
    listProtocols(etcdVersion, names, size),
  )
  const spreadUs = random.pick([0, ms(500), seconds(4)])
  const machines = names.map((name): MachineConfig => {
    return {
      ...createMachine(name),
      bare: false,
      bootAt: ms(random.between(0, spreadUs / 1000)),
      ...configure(name),
    }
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
