import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import { seconds } from '../../base/time.ts'
import {
  capabilitiesOf,
  type EtcdVersion,
  hasV3Api,
  requireEtcdVersion,
} from '../../base/version.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { PACKAGE_FOLDER } from '../../package.ts'
import { clusterStatus } from '../../sim/host/cluster-status.ts'
import type { MachineConfig } from '../../world/runtime/config.ts'
import { DISCOVERY_HOST, DISCOVERY_HOSTS } from '../../world/runtime/host-roles.ts'
import { machineIdOf } from '../../world/runtime/machine-id.ts'

/**
 * For the etcd 0.4 and 3.x servers: the discovery token, the bundled user-data file and the delay
 * between boots.
 */
const BOOTSTRAPS = {
  '0.4': {
    token: '506f6c1bc729377252232a0121247119',
    file: 'new-cluster.cloud-config.yaml',
    // Boots are staggered: a member that registers while another is still bootstrapping the cluster
    // waits a long time.
    bootIntervalUs: seconds(4),
  },
  '3.x': {
    token: '6a28e078895c5ec737174db2419bb2f3',
    file: 'new-cluster.butane.yaml',
    bootIntervalUs: 0,
  },
} as const

const MAX_CLUSTER_SIZE = 9
const MAX_APP_HOSTS = 254
const RESERVED_NAMES = [
  'operator',
  ...DISCOVERY_HOSTS,
  'localhost',
  'leader',
  'follower',
  'followers',
  'caller',
  'callee',
]

/**
 * Memoizes `createClusterScenario`, since a property test requests the same cluster in every run.
 */
const cache = new Map<string, Scenario>()

/**
 * Returns a scenario in which machines m1, m2, ... bootstrap a cluster.
 * @throws {SimError} TESTING_BAD_SIZE.
 */
export function createClusterScenario(size: number, etcdVersion: EtcdVersion): Scenario {
  const key = `${size} ${etcdVersion}`
  const cluster = cache.get(key) ?? buildCluster(size, requireEtcdVersion(etcdVersion))
  cache.set(key, cluster)
  return cluster
}

function buildCluster(size: number, etcdVersion: EtcdVersion): Scenario {
  if (!Number.isInteger(size) || size < 1 || size > MAX_CLUSTER_SIZE) {
    throwIssue({
      code: 'TESTING_BAD_SIZE',
      message: `A cluster cannot have ${size} members.`,
      hint: `Use an integer from 1 to ${MAX_CLUSTER_SIZE}, such as 3, or pass a scenario.`,
    })
  }
  // The bundled user-data needs the v2 API, so versions without that API bootstrap statically.
  if (!capabilitiesOf(etcdVersion).hasV2Api) {
    return scenario({
      title: `A cluster of ${size}`,
      'etcd-version': etcdVersion,
      seed: '0',
      // Listen on all interfaces, as the bundled user-data does, so that an application can reach
      // its own machine's member at localhost.
      cluster: { size, flags: ['--listen-client-urls=http://0.0.0.0:2379'] },
      duration: '1h',
    })
  }
  const { token, file, bootIntervalUs } = hasV3Api(etcdVersion)
    ? BOOTSTRAPS['3.x']
    : BOOTSTRAPS['0.4']
  const userData = readFileSync(join(PACKAGE_FOLDER, 'scenarios/user-data', file), 'utf8')
  return scenario({
    title: `A cluster of ${size}`,
    'etcd-version': etcdVersion,
    seed: '0',
    discovery: {
      url: `https://discovery.etcd.io/${token}`,
      ...(hasV3Api(etcdVersion) ? { size } : {}),
    },
    machines: Array.from({ length: size }, (_, index) => ({
      name: `m${index + 1}`,
      'private-ipv4': `10.10.10.${index + 1}`,
      'boot-at': `${index * bootIntervalUs}us`,
      'user-data': userData,
    })),
    duration: '1h',
  })
}

/**
 * Adds a bare machine for each application host, at 10.10.20.1 and up.
 * @throws {SimError} TESTING_BAD_HOST.
 */
export function withAppHosts(cluster: Scenario, hosts: readonly string[]): Scenario {
  const taken = new Set([...RESERVED_NAMES, ...cluster.machines.map(({ name }) => name)])
  const machines = hosts.map((name, index): MachineConfig => {
    if (taken.has(name) || !/^[a-z][a-z0-9-]*$/.test(name) || index >= MAX_APP_HOSTS) {
      throwIssue({
        code: 'TESTING_BAD_HOST',
        message: `Cannot add a host named "${name}".`,
        hint: `Use at most ${MAX_APP_HOSTS} names of lower-case letters, digits and hyphens, other than ${[...taken].join(', ')}.`,
      })
    }
    taken.add(name)
    const addresses = { privateIpv4: `10.10.20.${index + 1}`, publicIpv4: null }
    const unprovisioned = { bare: true, bootAt: null, userData: null, userDataFile: null }
    return { name, machineId: machineIdOf(name), ...addresses, ...unprovisioned }
  })
  return { ...cluster, machines: [...cluster.machines, ...machines] }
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
    message: `Unknown machine "${name}".`,
    hint: `Use one of ${names}, or add it to the hosts option.`,
  })
}

/**
 * Returns true if all machines are powered on and form one cluster whose members all run and follow
 * the same leader. With `minMembers` 0, also true if no etcd is running.
 */
export function isClusterUp(run: Simulation, minMembers: number): boolean {
  if (!run.machines().every(({ name, power }) => power === 'on' || isNeverOn(run, name)))
    return false
  const members = run.members()
  if (members.length < minMembers) return false
  return members.length === 0 || clusterStatus(members).hasConverged
}

const isNeverOn = ({ scenario, now }: Simulation, name: string): boolean =>
  scenario.machines.some(
    (machine) => machine.name === name && machine.bootAt === null && !machine.bare && now >= 0,
  )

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
      if (role !== 'follower') return `${name} is ${role} in term ${term}`
      if (leader === '') return `${name} has no leader in term ${term}`
      const followed = run.machineOf(leader)
      return `${name} follows ${followed} in term ${term}`
    })
    .join(', ')
}
