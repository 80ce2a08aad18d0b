// Scenarios that end their discovery service for good, to show that a cluster needs it only once.
//
// A generated fault that delays the bootstrap beyond that step would leave a cluster that can never
// form, which is no bug. The faults of such a scenario therefore start after its bootstrap.

import { isMajority } from '../base/majority.ts'
import type { SimTime } from '../base/time.ts'
import type { DiscoveryRequest } from '../harness/engine/discovery-requests.ts'
import { recordsOf } from '../harness/engine/run-view.ts'
import type { Simulation } from '../harness/engine/simulation.ts'
import { toCanonicalName } from '../sim/network/dns.ts'
import { evaluateFirewall } from '../sim/network/firewall.ts'
import type { Action } from '../world/actions/action.ts'
import { erasesDisk, hasProperty } from '../world/actions/action-properties.ts'
import { disturbs } from '../world/actions/active-faults.ts'
import type { Effect } from '../world/actions/effects.ts'
import { isV3Registry } from '../world/config.ts'
import { listDiscoveryBackends } from '../world/discovery-storage.ts'
import { DISCOVERY_HOSTS } from '../world/host-roles.ts'
import type { ClusterProfile } from './faults/cluster-profile.ts'

/**
 * If a step of a baseline ends the discovery service for good, returns the time at which the last
 * machine that has used the service before that step first served its clients.
 */
export function findBootstrapEnd(
  baseline: Simulation,
  { discoveryRequests }: ClusterProfile,
): SimTime | undefined {
  if (discoveryRequests.length === 0) return undefined
  const endedAt = findServiceEnd(baseline, discoveryRequests)
  if (endedAt === undefined) return undefined
  const times = discoveryRequests
    .flatMap(({ client }) => recordsOf(baseline, 'server.listening', client)[0]?.t ?? [])
    .filter((t) => t < endedAt)
  return times.length === 0 ? undefined : Math.max(...times)
}

/**
 * Returns the time at which the discovery service ends for good. That is when its clients have lost a
 * majority of its hosts or, except with v3 discovery, the host that the discovery URL names.
 */
function findServiceEnd(
  baseline: Simulation,
  requests: readonly DiscoveryRequest[],
): SimTime | undefined {
  const { scenario } = baseline
  const hosts = DISCOVERY_HOSTS.slice(0, listDiscoveryBackends(scenario).length)
  // A client of v2 or 0.4 starts at its URL each time, even if that host redirects it.
  const urlHost = isV3Registry(scenario.discovery) ? undefined : requests[0]?.server
  const lasting = listLastingEffects(baseline.world.effects.all)
  const rules = lasting.flatMap(({ action }) => (action.kind === 'firewall' ? [action] : []))
  const names = scenario.discovery?.names.map(toCanonicalName) ?? []

  /** Returns true if an action keeps a host of the service from answering a request at all. */
  function blocks(action: Action, { client, port }: DiscoveryRequest, host: string): boolean {
    switch (action.kind) {
      case 'host':
        return action.host === host && action.state !== 'up'
      case 'firewall': {
        const dial = { from: client, to: host, port }
        // A later rule can accept the connection again.
        return [[action], rules].every((some) => evaluateFirewall(some, dial) !== 'accept')
      }
      case 'dns':
        return (
          disturbs(action, client, client) &&
          names.some((name) => name === toCanonicalName(action.name ?? name))
        )
      case 'discovery':
        // A service that has only an address needs no lookup.
        if (action.state === 'unknown-host') return names.length > 0
        return disturbs(action, client, host)
      case 'packet-loss':
        return action.perMillion === 1_000_000 && disturbs(action, client, host)
      case 'partition':
      case 'partition-oneway':
      case 'hold':
        return disturbs(action, client, host)
      default:
        return (
          (hasProperty(action, 'outage') || erasesDisk(action)) &&
          'machine' in action &&
          action.machine === host
        )
    }
  }

  return lasting.find((_, index) => {
    const soFar = lasting.slice(0, index + 1)
    const lost = hosts.filter((host) =>
      requests.every((request) => soFar.some(({ action }) => blocks(action, request, host))),
    )
    const hasMajority = isMajority(hosts.length - lost.length, hosts.length)
    return !hasMajority || lost.some((host) => host === urlHost)
  })?.at
}

/** Lists the effects that no later step undoes, and that have no duration or erase a disk. */
const listLastingEffects = (effects: readonly Effect[]): readonly Effect[] =>
  effects.filter(({ action, endedAt }, index) => {
    const restoresDisk = ({ action: later }: Effect) =>
      later.kind === 'restore-disk' && 'machine' in action && later.machine === action.machine
    const hasDuration = 'durationUs' in action && action.durationUs !== undefined
    return erasesDisk(action)
      ? !effects.slice(index).some(restoresDisk)
      : !hasDuration && endedAt === null
  })
