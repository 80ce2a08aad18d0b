import { formatRole } from '../../analysis/render/format-role.ts'
import { describeArgument } from '../../base/arguments.ts'
import { throwIssue } from '../../base/errors.ts'
import { seconds } from '../../base/time.ts'
import { capabilitiesOf } from '../../base/version.ts'
import { isHealthy } from '../../harness/engine/assertions/state.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { loadScenarioArgument } from '../../harness/files/load-scenario.ts'
import type { ScenarioArgument } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { EVENT_MACHINE, EVENT_PEER } from '../../world/actions/triggers.ts'
import { latestBootOf, type MachineConfig } from '../../world/config.ts'
import { DISCOVERY_HOST, DISCOVERY_HOSTS } from '../../world/host-roles.ts'
import { machineIdOf } from '../../world/machine-id.ts'

/** If a machine has not started a member this long after booting, it is assumed not to run one. */
const START_TIME_US = seconds(10)
const MAX_APP_HOSTS = 254
const RESERVED_NAMES = [
  'operator',
  ...DISCOVERY_HOSTS,
  'localhost',
  'leader',
  'follower',
  'followers',
  EVENT_MACHINE,
  EVENT_PEER,
]

/**
 * Resolves the first argument of `simulate`, and adds a bare machine for each application host, at
 * 10.10.20.1 and up. The steps of the argument can name those hosts.
 * @throws {SimError} TESTING_BAD_HOST, and the codes of `scenario`.
 */
export function loadWithAppHosts(argument: ScenarioArgument, hosts: readonly string[]): Scenario {
  const machines = hosts.map((name, index): MachineConfig => {
    const taken = [...RESERVED_NAMES, ...hosts.slice(0, index)]
    if (
      taken.includes(name) ||
      !/^[a-z][a-z0-9-]*(\.[a-z0-9-]+)*$/.test(name) ||
      index >= MAX_APP_HOSTS
    )
      throwBadHost(name, taken)
    const addresses = { privateIpv4: `10.10.20.${index + 1}`, publicIpv4: null }
    const unprovisioned = { bare: true, bootAt: null, userData: null, userDataFile: null }
    return { name, machineId: machineIdOf(name), ...addresses, ...unprovisioned }
  })
  const cluster = loadScenarioArgument(argument, machines)
  const declared = cluster.machines.map(({ name }) => name)
  const clash = hosts.find((name) => declared.includes(name))
  if (clash !== undefined) throwBadHost(clash, [...RESERVED_NAMES, ...declared])
  return { ...cluster, machines: [...cluster.machines, ...machines] }
}

function throwBadHost(name: string, taken: readonly string[]): never {
  return throwIssue({
    code: 'TESTING_BAD_HOST',
    message: `Cannot add a host named "${name}".`,
    hint: `Use at most ${MAX_APP_HOSTS} names of lower-case letters, digits, hyphens and dots, other than ${taken.join(', ')}.`,
  })
}

/** @throws {SimError} TESTING_UNKNOWN_MACHINE unless an application can run on the host. */
export function requireHost(cluster: Scenario, name: string): void {
  if (name !== 'operator' && (name !== DISCOVERY_HOST || cluster.discovery === null))
    clientUrl(cluster, name)
}

/** Returns the client URL of the etcd on a machine. */
export function clientUrl({ machines, etcdVersion }: Scenario, name: string): string {
  const machine = machines.find((candidate) => candidate.name === name)
  if (machine !== undefined) {
    return `http://${machine.privateIpv4 || machine.publicIpv4}:${capabilitiesOf(etcdVersion).clientPort}`
  }
  const names = machines.map((candidate) => candidate.name).join(', ')
  return throwIssue({
    code: 'TESTING_UNKNOWN_MACHINE',
    message: `Unknown machine ${describeArgument(name)}.`,
    hint: `Use one of ${names}, or add it to the hosts option.`,
  })
}

/**
 * Returns true if the machines that boot are powered on and form a healthy cluster.
 */
export function isClusterUp(run: Simulation): boolean {
  const members = run.members()
  const hasStarted = (config: MachineConfig): boolean =>
    config.bootAt === null ||
    members.some(({ machine }) => machine === config.name) ||
    (run.machine(config.name)?.power === 'on' && run.now >= latestBootOf(config) + START_TIME_US)
  return run.scenario.machines.every(hasStarted) && isHealthy(run)
}

/**
 * Formats the state of every machine: `m1 follows m2 in term 3, m2 is candidate in term 4, m3 is
 * off`.
 */
export function formatClusterStatus(run: Simulation): string {
  const members = run.members()
  return run
    .machines()
    .map(({ name, power, paused }) => {
      if (power !== 'on') return `${name} is ${power}`
      if (paused) return `${name} is paused`
      const view = members.find(({ machine }) => machine === name)?.view
      if (view === undefined) return `${name} is not running etcd`
      const { role, term, leader } = view
      if (role !== 'follower') return `${name} is ${formatRole(view)}`
      if (leader === '') return `${name} has no leader in term ${term}`
      const followed = run.machineOf(leader)
      return `${name} follows ${followed} in term ${term}`
    })
    .join(', ')
}
