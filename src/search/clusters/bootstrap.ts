// Scenarios that end as soon as their cluster has formed. Machines boot together or far apart, there
// may be more of them than the cluster needs, and one may stop while it waits for the others.

import type { Random } from '../../base/random.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, seconds } from '../../base/time.ts'
import { type EtcdVersion, hasV3Api } from '../../base/version.ts'
import { nameMachines } from '../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput } from '../../harness/scenario/schema.ts'
import { DISCOVERY_HOST } from '../../world/host-roles.ts'
import type { EvenChoices } from './even-choices.ts'
import { drawBootstrap } from './lifecycle/setup.ts'

/** Allows for TCP's keep-alive probe and the backoff of discovery. */
const AUDIT_US = seconds(120)

/** The time that a discovery service of three members takes to form. Faults start only then. */
export const SERVICE_FORMS_US = seconds(5)

/** Stops a machine of etcd 3.x for good if it has to wait for the others, who must form the cluster without it. */
const stopWhileWaiting = (random: Random, machine: string, fromUs: Micros, spreadUs: Micros) => ({
  at: formatDuration(fromUs),
  when: { kind: 'discovery.waiting', machine },
  within: formatDuration(spreadUs + seconds(5)),
  after: formatDuration(ms(random.between(100, 100 + spreadUs / 2000))),
  stop: machine,
  'allow-failure': true,
})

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
  const fromUs = discovery.members === 3 ? SERVICE_FORMS_US : 0
  const bootedUs = fromUs + spreadUs
  // Delaying packets to the discovery service makes the requests of different machines interleave.
  const distance = {
    at: formatDuration(fromUs),
    delay: { from: '*', to: DISCOVERY_HOST, by: `${random.between(1, 4) * 100}ms` },
    duration: '5s',
  }
  const losesMachine = hasSize && size >= 3 && spreadUs > seconds(1) && random.chance(35)
  const stops = losesMachine
    ? [stopWhileWaiting(random, random.pick(nameMachines(count)), fromUs, spreadUs)]
    : []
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
      'boot-at': `${formatDuration(fromUs)}..${formatDuration(bootedUs)}`,
      ...(hasStandbys && { flags: [`-cluster-active-size=${size}`] }),
    },
    ...(hasToken && random.chance(40) && { machines: names }),
    steps: [
      ...(hasToken && random.chance(40) ? [distance] : []),
      ...stops,
      { at: formatDuration(bootedUs + seconds(2)), audit: { 'min-members': size } },
    ],
    duration: formatDuration(bootedUs + AUDIT_US),
    'end-with-workload': true,
  }
  return { input, faultsFrom: 0 }
}
