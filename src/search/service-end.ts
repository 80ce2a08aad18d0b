// Scenarios that end their discovery service for good, to show that a cluster needs it only once.
//
// A generated fault that delays the bootstrap beyond that step would leave a cluster that can never
// form, which is no bug. The faults of such a scenario therefore start after its bootstrap.

import { isMajority } from '../base/majority.ts'
import type { SimTime } from '../base/time.ts'
import { recordsOf } from '../harness/engine/run-view.ts'
import type { Simulation } from '../harness/engine/simulation.ts'
import type { Action } from '../world/actions/action.ts'
import { erasesDisk, hasProperty, isFinalHeal } from '../world/actions/action-properties.ts'
import { disturbs } from '../world/actions/active-faults.ts'
import type { Effect } from '../world/actions/effects.ts'
import { isV3Registry } from '../world/config.ts'
import { listDiscoveryBackends } from '../world/discovery-storage.ts'
import { DISCOVERY_HOST, DISCOVERY_HOSTS } from '../world/host-roles.ts'
import type { ClusterProfile } from './faults/cluster-profile.ts'

/**
 * If a step of a baseline ends the discovery service for good, returns the time at which the last
 * machine that has used the service before that step first served its clients.
 */
export function findBootstrapEnd(
  baseline: Simulation,
  { discoveryRequests }: ClusterProfile,
): SimTime | undefined {
  const clients = [...new Set(discoveryRequests.map(({ client }) => client))]
  const endedAt = clients.length === 0 ? undefined : findServiceEnd(baseline, clients)
  if (endedAt === undefined) return undefined
  const times = clients
    .flatMap((client) => recordsOf(baseline, 'server.listening', client)[0]?.t ?? [])
    .filter((t) => t < endedAt)
  return times.length === 0 ? undefined : Math.max(...times)
}

/** Returns the time from which the service lacks its majority, or the one host at its URL. */
function findServiceEnd(baseline: Simulation, clients: readonly string[]): SimTime | undefined {
  const { scenario, world } = baseline
  const hosts = DISCOVERY_HOSTS.slice(0, listDiscoveryBackends(scenario).length)
  const finalHeal = recordsOf(baseline, 'action.applied').find(({ event }) =>
    isFinalHeal(event.action),
  )
  const isLasting = ({ action, endedAt }: Effect) =>
    !('durationUs' in action && action.durationUs !== undefined) &&
    (endedAt === null || endedAt === finalHeal?.t)
  const lost = new Set<string>()
  return world.effects.all.find((effect) => {
    const { action } = effect
    const isEnded = (host: string) =>
      (erasesDisk(action) && 'machine' in action && action.machine === host) ||
      (isLasting(effect) && clients.every((client) => blocks(action, client, host)))
    for (const host of hosts.filter(isEnded)) lost.add(host)
    const needsUrlHost = !isV3Registry(scenario.discovery)
    return (
      !isMajority(hosts.length - lost.size, hosts.length) ||
      (needsUrlHost && lost.has(DISCOVERY_HOST))
    )
  })?.at
}

/** Returns true if an action keeps a host of the service from answering a client at all. */
function blocks(action: Action, client: string, host: string): boolean {
  if (hasProperty(action, 'outage')) return action.machine === host
  if (action.kind === 'host') return action.host === host && action.state !== 'up'
  const isCut = action.kind === 'partition' || action.kind === 'partition-oneway'
  return (isCut || action.kind === 'discovery') && disturbs(action, client, host)
}
