// Scenarios that end as soon as their cluster has formed. Machines boot together or far apart, there
// may be more of them than the cluster needs, and those that wait may lose contact with the service.

import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import { nameMachines } from '../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput, Step } from '../../harness/scenario/schema.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import type { EvenChoices } from './even-choices.ts'
import { drawBootstrap } from './lifecycle/setup.ts'

/** Allows for TCP's keep-alive probe and the backoff of discovery. */
const AUDIT_US = seconds(120)

/** The timing of a step that is applied only if a machine of etcd 3.x has to wait for the others. */
const whileWaiting = (machine: string, spreadUs: Micros) => ({
  at: '0s',
  when: { kind: 'discovery.waiting', machine },
  within: formatDuration(spreadUs + seconds(5)),
  'allow-failure': true,
})

/** Disturbs the watch with which a machine waits for the others. */
function disturbWatch(random: Random, machine: string, spreadUs: Micros) {
  const duration = formatDuration(Math.min(spreadUs, seconds(6)) + seconds(1))
  const disturbance = random.pick<Step>([
    { hold: { from: machine, to: DISCOVERY_HOST }, duration },
    { isolate: machine, duration, after: '100ms' },
    { pause: machine, duration },
    { 'half-open': machine, after: '100ms' },
    { 'reset-connections': machine, after: '100ms' },
  ])
  return { ...disturbance, ...whileWaiting(machine, spreadUs) }
}

/** Stops a machine for good while it waits for the others, who must form the cluster without it. */
function stopWhileWaiting(random: Random, machine: string, spreadUs: Micros) {
  const after = formatDuration(ms(random.between(100, 100 + spreadUs / 2000)))
  return { stop: machine, after, ...whileWaiting(machine, spreadUs) }
}

export function generateBootstrap(
  random: Random,
  choices: EvenChoices,
  version: EtcdVersion,
): { readonly input: ScenarioInput; readonly faultsFrom: Micros } {
  const size = random.pick([1, 2, 3, 3, 3, 3, 4, 5])
  const { method: bootstrap, hasToken, discovery } = drawBootstrap(random, choices, version)
  const hasSize = hasV3Api(version) && hasToken
  const hasStandbys = !hasV3Api(version) && size === 3
  const hasSurplus = (hasSize || hasStandbys) && choices.pick([false, true])
  const count = size + (hasSurplus ? random.between(1, 3) : 0)
  const spreadUs = choices.pick([ms(1), seconds(4), ms(500), seconds(20)])
  // Delaying packets to the discovery service makes the requests of different machines interleave.
  const distance = {
    at: '0s',
    delay: { from: '*', to: DISCOVERY_HOST, by: `${random.between(1, 4) * 100}ms` },
    duration: '5s',
  }
  const disturbances =
    hasSize && size >= 3 && spreadUs > seconds(1) && random.chance(35)
      ? [stopWhileWaiting(random, random.pick(nameMachines(count)), spreadUs)]
      : nameMachines(hasSize ? count : 0).flatMap((machine) =>
          random.chance(70) ? disturbWatch(random, machine, spreadUs) : [],
        )
  // Registrations are found by name, so each name here is a prefix of another.
  const names = random.shuffle(nameMachines(count)).map((name, index) => ({
    name,
    etcd: { flags: [`--name=node1${'0'.repeat(index)}`] },
  }))
  const input: ScenarioInput = {
    'etcd-version': version,
    // A surplus machine exits, and so does one of etcd 0.4 that finds no running peer yet.
    ...((hasSurplus || !hasV3Api(version)) && { 'allow-etcd-failure': true }),
    ...(hasToken && { discovery: { ...discovery, ...(hasSize && hasSurplus && { size }) } }),
    cluster: {
      size: count,
      bootstrap,
      'boot-at': `0s..${formatDuration(spreadUs)}`,
      ...(hasStandbys && { flags: [`-cluster-active-size=${size}`] }),
    },
    ...(hasToken && random.chance(40) && { machines: names }),
    steps: [
      ...(hasToken && random.chance(40) ? [distance] : []),
      ...disturbances,
      { at: formatDuration(spreadUs + seconds(2)), audit: { 'min-members': size } },
    ],
    duration: formatDuration(spreadUs + AUDIT_US),
    'end-with-workload': true,
  }
  return { input, faultsFrom: 0 }
}
