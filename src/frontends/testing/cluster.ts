import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../base/errors.ts'
import { formatDuration } from '../../base/text/duration.ts'
import { type SimTime, seconds } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { scenario } from '../../harness/scenario/build.ts'
import type { Scenario } from '../../harness/scenario/scenario.ts'
import { PACKAGE_FOLDER } from '../../package.ts'

/** The documents that the package brings along, and where their clusters listen. */
const ETCD_VERSIONS = {
  '0.4': {
    port: 4001,
    token: '506f6c1bc729377252232a0121247119',
    file: 'new-cluster.cloud-config.yaml',
    // Whoever comes to a fresh token while another founds the cluster waits for long.
    boots: seconds(4),
  },
  '3.4': {
    port: 2379,
    token: '6a28e078895c5ec737174db2419bb2f3',
    file: 'new-cluster.butane.yaml',
    boots: 0,
  },
} as const

/** Which etcd runs on the machines. */
export type EtcdVersion = keyof typeof ETCD_VERSIONS

/** More machines than a cluster has members. */
const MOST = 9

/** Clusters that were asked for: a property asks for the same one again and again. */
const known = new Map<string, Scenario>()

/**
 * Machines m1, m2, ... that find each other by a discovery service.
 *
 * @throws {SimError} TESTING_BAD_SIZE.
 */
export function clusterOf(size: number, edition: EtcdVersion): Scenario {
  const key = `${size} ${edition}`
  const cluster = known.get(key) ?? buildCluster(size, edition)
  known.set(key, cluster)
  return cluster
}

function buildCluster(size: number, edition: EtcdVersion): Scenario {
  if (!Number.isInteger(size) || size < 1 || size > MOST) {
    throwIssue({
      code: 'TESTING_BAD_SIZE',
      message: `A cluster cannot have ${size} members.`,
      hint: `Give a whole number from 1 to ${MOST}, such as 3, or a scenario of your own.`,
    })
  }
  const { token, file, boots } = ETCD_VERSIONS[edition]
  const userData = readFileSync(join(PACKAGE_FOLDER, 'scenarios/user-data', file), 'utf8')
  return scenario({
    title: `A cluster of ${size}`,
    edition,
    seed: '0',
    discovery: {
      url: `https://discovery.etcd.io/${token}`,
      ...(edition === '3.4' ? { size } : {}),
    },
    machines: Array.from({ length: size }, (_, place) => ({
      name: `m${place + 1}`,
      'private-ipv4': `10.10.10.${place + 1}`,
      boots: `${place * boots}us`,
      'user-data': userData,
    })),
    ends: '1h',
  })
}

/** Where clients find the etcd of a machine. */
export function urlOf({ machines, edition }: Scenario, name: string): string {
  const machine = machines.find((one) => one.name === name)
  if (machine !== undefined) {
    return `http://${machine.privateIpv4 || machine.publicIpv4}:${ETCD_VERSIONS[edition].port}`
  }
  const known = machines.map((one) => one.name).join(', ')
  return throwIssue({
    code: 'TESTING_UNKNOWN_MACHINE',
    message: `No machine is called "${name}".`,
    hint: `Use one of ${known}.`,
  })
}

const VOTERS: ReadonlySet<string> = new Set([
  ...['follower', 'candidate', 'pre-candidate', 'leader', 'snapshotting'],
])
const BEFORE: ReadonlySet<string> = new Set(['discovering', 'joining', 'initialized'])

/**
 * Whether all machines have power and there is one cluster: all its members run, and follow one leader. True
 * without any etcd.
 *
 * @param atLeast Members that there must be.
 */
export function isUp(run: Simulation, atLeast: number): boolean {
  if (!run.machines().every(({ name, power }) => power === 'on' || isNeverOn(run, name)))
    return false
  const members = run.members()
  if (members.length < atLeast) return false
  if (members.length === 0) return true
  const voters = members.filter(({ view }) => VOTERS.has(view.role))
  const [leader, second] = voters.filter(({ view }) => view.role === 'leader')
  if (leader === undefined || second !== undefined) return false
  return (
    members.every(({ view }) => !BEFORE.has(view.role)) &&
    voters.length === leader.view.members.length &&
    voters.every(({ view }) => view.leader === leader.view.leader && view.leader !== '')
  )
}

const isNeverOn = ({ scenario, now }: Simulation, name: string): boolean =>
  scenario.machines.some(
    (machine) => machine.name === name && machine.bootsAt === null && !machine.bare && now >= 0,
  )

/** Who stands how: `m1 follows m2 in term 3, m2 is candidate in term 4, m3 is off`. */
export function sayStanding(run: Simulation): string {
  const members = run.members()
  return run
    .machines()
    .map(({ name, power, paused }) => {
      if (power !== 'on') return `${name} is ${power}`
      if (paused) return `${name} stands still`
      const view = members.find(({ machine }) => machine === name)?.view
      if (view === undefined) return `${name} runs no etcd`
      const { role, term, leader } = view
      if (role !== 'follower') return `${name} is ${role} in term ${term}`
      const followed = leader === '' ? 'nobody' : run.machineOf(leader)
      return `${name} follows ${followed} in term ${term}`
    })
    .join(', ')
}

/** How a time that was waited in vain is told. */
export const sayWaited = (span: SimTime): string => `after ${formatDuration(span)}`
