// Finds the settings and steps that `confirm` cannot repeat on real hosts. Each function returns the
// reason, or undefined if there is none.

import { formatDuration } from '../../base/text/duration.ts'
import { ms, seconds } from '../../base/time.ts'
import { hasV3Api } from '../../base/version.ts'
import { readCommand } from '../../etcd/etcdctl/command-line.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import type { Action } from '../../world/actions/action.ts'
import { changesDisk } from '../../world/actions/action-properties.ts'
import { isDiscoveryHost } from '../../world/host-roles.ts'
import { backendVersionOf } from '../../world/hosts.ts'

export const MAX_DURATION_US = seconds(3600)
export const MAX_MACHINES = 12
/**
 * The longest link or fsync latency that a scenario may have. The sandbox adds no latency, and a
 * delay up to this size is within the timing noise of a real host.
 */
export const MAX_DELAY_US = ms(20)

export function findScenarioLimit(scenario: Scenario): string | undefined {
  const { etcdVersion, endsAt, machines, network, discovery, limits, credentials } = scenario
  const delays = [network.latency, network.fsyncLatency, ...network.links.map((l) => l.latency)]
  if (!hasV3Api(etcdVersion)) return `etcd ${etcdVersion} is not supported`
  if (endsAt > MAX_DURATION_US) return `it would take ${formatDuration(endsAt)} of real time`
  if (machines.length > MAX_MACHINES) return `it has more than ${MAX_MACHINES} machines`
  if (limits !== undefined) return '"limits" changes constants that are compiled into etcd'
  if (credentials !== undefined)
    return '"credentials" is not supported. Give each etcdctl step --user'
  if (machines.some(({ region, isBehindNat }) => region !== undefined || isBehindNat === true))
    return 'regions and NAT are not supported'
  if (delays.some(({ to }) => to > MAX_DELAY_US))
    return 'slow links are not supported, and slow disks only with the step slow-disk'
  if ((network.srv ?? []).length > 0) return 'DNS SRV records are not supported'
  if (discovery?.service?.kind === 'registry' && discovery.service.isHttps)
    return 'a discovery service with TLS is not supported'
  return undefined
}

/** A real etcd 3 replaces the etcd 0.4 of the public service of 2014, and uses its disk differently. */
function findServiceLimit(action: Action, scenario: Scenario): string | undefined {
  const isOnService = 'machine' in action && isDiscoveryHost(action.machine)
  if (!isOnService || hasV3Api(backendVersionOf(scenario))) return undefined
  // A member of 0.4 that has lost its data rejoins its cluster, whereas a member of 3.x exits.
  return action.kind === 'slow-disk' || (changesDisk(action) && scenario.discovery?.members === 3)
    ? 'the real etcd 3 that replaces the etcd 0.4 of this discovery service would react differently. Set "discovery.service" to public-2019'
    : undefined
}

export function findActionLimit(action: Action, scenario: Scenario): string | undefined {
  if (JSON.stringify(action).includes('\\u0000')) return 'a command line cannot contain a NUL byte'
  const serviceLimit = findServiceLimit(action, scenario)
  if (serviceLimit !== undefined) return serviceLimit
  switch (action.kind) {
    case 'trigger':
      return action.when.some(({ kind }) => kind === 'disk.step')
        ? 'a real process cannot be stopped at a disk.step'
        : findActionLimit(action.action, scenario)
    case 'start':
    case 'kill':
      return action.program === 'etcd' ? undefined : 'only etcd is run'
    case 'etcdctl': {
      const line = readCommand(action)
      const runsProgram = line.name === 'lock' && line.positionals.length > 1
      return runsProgram ? 'only etcd is run, and this command starts another program' : undefined
    }
    case 'crash':
      return action.disk === 'kept' || action.disk === 'wiped'
        ? undefined
        : 'a real disk cannot be made to lose writes'
    case 'boot':
    case 'reboot':
      return (action.change?.privateIpv4 ?? action.change?.publicIpv4) === undefined
        ? undefined
        : 'a change of address is not supported'
    case 'host':
    case 'discovery':
      return ['up', 'silent', 'refusing'].includes(action.state)
        ? undefined
        : `the state "${action.state}" is not supported`
    case 'backup-disk':
    case 'bug':
    case 'copy-dir':
    case 'disconnect':
    case 'firewall':
    case 'heal':
    case 'join':
    case 'move-dir':
    case 'partition':
    case 'partition-oneway':
    case 'pause':
    case 'promote':
    case 'remove-member':
    case 'replace-member':
    case 'request':
    case 'respawn':
    case 'restore-disk':
    case 'resume':
    case 'select':
    case 'slow-disk':
    case 'stop':
    case 'upgrade':
    case 'wipe':
      return undefined
    default:
      return 'this kind of step exists only in the simulator'
  }
}
