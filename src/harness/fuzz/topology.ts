import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import {
  DEFAULT_NETWORK,
  type MachineConfig,
  type ScheduledStep,
} from '../../world/runtime/config.ts'
import { machineIdOf } from '../../world/runtime/machine-id.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { JoiningMember } from './membership-workload.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { COREOS_USER_DATA, drawEtcdFlags, FUZZ_TOKEN, flatcarUserData } from './user-data.ts'

/** The cluster of a fuzz run, before faults and workloads are added. */
export interface Topology {
  /** A scenario with the machines but no steps. */
  readonly base: Scenario
  /** Steps of the bootstrap phase: starting etcd on bare machines, or discovery faults. */
  readonly steps: readonly ScheduledStep[]
  /** The time by which the cluster has bootstrapped. */
  readonly bootstrappedAt: Micros
  readonly startAction?: (machine: string) => Action
  /** A machine that joins after bootstrap. */
  readonly joiner?: JoiningMember
  /** Whether the election timeout is 100 ms instead of 1 s. */
  readonly hasFastElections: boolean
}

/** 10 August 2014, the default start date of scenarios. */
const START_US = 1_407_628_800_000_000
const TITLE = 'Fuzz run'

/** Creates a bare machine, which is on from the start. */
const createBareMachine = (name: string, index: number): MachineConfig => ({
  name,
  machineId: machineIdOf(name),
  privateIpv4: `10.10.10.${index + 1}`,
  publicIpv4: null,
  bootAt: null,
  bare: true,
  userData: null,
  userDataFile: null,
})

type ScenarioBasics = Pick<Scenario, 'etcdVersion' | 'seed' | 'machines'>

/**
 * Creates a scenario without steps.
 *
 * @param size The cluster size of the discovery token. Null means no discovery service.
 */
function createBaseScenario(basics: ScenarioBasics, size: number | undefined | null): Scenario {
  const discovery = { ip: '10.10.10.200', names: ['discovery.etcd.io'], tokens: [FUZZ_TOKEN] }
  return {
    name: '',
    file: null,
    title: TITLE,
    source: null,
    fixedSeed: false,
    expectedFailure: null,
    ...basics,
    startUs: START_US,
    network: DEFAULT_NETWORK,
    discovery: size === null ? null : { ...discovery, ...(size === undefined ? {} : { size }) },
    token: size === null ? null : FUZZ_TOKEN,
    steps: [],
    bugs: [],
    expect: [],
    endsAt: 0,
    narration: { title: TITLE, source: '', description: '', takeaway: '', steps: [] },
  }
}

/** Creates a cluster of CoreOS machines that bootstrap with 0.4 discovery. */
export function generateTopology04(names: readonly string[], seed: string): Topology {
  const machines = names.map((name, index) => {
    const bootAt = seconds(index * 2)
    return { ...createBareMachine(name, index), bootAt, bare: false, userData: COREOS_USER_DATA }
  })
  const base = createBaseScenario({ etcdVersion: '0.4', seed, machines }, undefined)
  return { base, steps: [], bootstrappedAt: seconds(2 * names.length + 4), hasFastElections: true }
}

/**
 * Creates an etcd 3.4 cluster. Usually it is statically configured on bare machines, where etcd can
 * be restarted immediately. Otherwise it uses v2 discovery on Flatcar, where systemd restarts etcd.
 */
export function generateTopology34(
  random: FuzzRandom,
  names: readonly string[],
  seed: string,
): Topology {
  const hasFastElections = random.happens('quick', 50)
  const flags = drawEtcdFlags(random, hasFastElections)
  return random.happens('bare', 75)
    ? generateBareTopology(random, names, { seed, flags, hasFastElections })
    : generateFlatcarTopology(random, names, { seed, flags, hasFastElections })
}

interface Settings {
  readonly seed: string
  readonly flags: readonly string[]
  readonly hasFastElections: boolean
}

const JOINER = 'guest'

function generateBareTopology(
  random: FuzzRandom,
  names: readonly string[],
  { seed, flags, hasFastElections }: Settings,
): Topology {
  const hasJoiner = names.length > 1 && random.happens('guest', 30)
  const hosts = hasJoiner ? [...names, JOINER] : names
  const ipOf = (name: string): string => `10.10.10.${hosts.indexOf(name) + 1}`
  const initialCluster = (members: readonly string[]): string =>
    members.map((name) => `${name}=http://${ipOf(name)}:2380`).join(',')
  // With faults active, the strict reconfiguration check would reject most membership changes.
  const extraFlags = hasJoiner ? [...flags, '--strict-reconfig-check=false'] : flags
  const startEtcd = (machine: string, cluster: readonly string[]): Action => {
    const [peers, clients] = [2380, 2379].map((port) => `http://${ipOf(machine)}:${port}`)
    const args = [
      `--name=${machine}`,
      `--listen-peer-urls=${peers}`,
      `--initial-advertise-peer-urls=${peers}`,
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      ...cluster,
      '--enable-v2=true',
      ...extraFlags,
    ]
    return { kind: 'start', machine, program: 'etcd', env: {}, args }
  }
  const startAction = (machine: string): Action =>
    startEtcd(machine, [`--initial-cluster=${initialCluster(names)}`])
  const joining = [`--initial-cluster=${initialCluster(hosts)}`, '--initial-cluster-state=existing']
  const joiner = { name: JOINER, ip: ipOf(JOINER), startAction: startEtcd(JOINER, joining) }
  const base = createBaseScenario(
    { etcdVersion: '3.4', seed, machines: hosts.map(createBareMachine) },
    null,
  )
  const steps = names.map((name): ScheduledStep => {
    return { at: ms(random.between('starts', 0, 300)), action: startAction(name) }
  })
  const topology = { base, steps, bootstrappedAt: seconds(5), startAction, hasFastElections }
  return hasJoiner ? { ...topology, joiner } : topology
}

function generateFlatcarTopology(
  random: FuzzRandom,
  names: readonly string[],
  { seed, flags, hasFastElections }: Settings,
): Topology {
  const discoveryFault = random.happens('discovery trouble', 40)
    ? generateDiscoveryFault(random, names)
    : undefined
  const bootstrappedAt = seconds(8) + (discoveryFault?.delayUs ?? 0)
  // A machine that registers after the token is full must not become a member.
  const late = random.happens('late', 40) ? ['late'] : []
  const userData = flatcarUserData(flags)
  const machines = [...names, ...late].map((name, index) => {
    const bootAt = name === 'late' ? bootstrappedAt : ms(random.between('boots', 0, 1500))
    return { ...createBareMachine(name, index), bootAt, bare: false, userData }
  })
  const base = createBaseScenario({ etcdVersion: '3.4', seed, machines }, names.length)
  return { base, steps: discoveryFault?.steps ?? [], bootstrappedAt, hasFastElections }
}

/** Generates a fault that disrupts discovery, and the time by which it can delay the bootstrap. */
function generateDiscoveryFault(
  random: FuzzRandom,
  names: readonly string[],
): { readonly steps: readonly ScheduledStep[]; readonly delayUs: Micros } {
  const at = ms(random.between('trouble begins', 0, 3000))
  const durationUs = random.duration('trouble lasts', ms(300), seconds(8))
  const from = random.pick('troubled', [...names, '*'])
  const link = { from, to: 'discovery', durationUs } as const
  // `storage-down` is excluded: a restarting etcd 0.4 briefly reports that it has no tokens, and a
  // client that sees this gives up permanently, as the real one does.
  const states = ['refusing', 'silent', 'hanging', 'unknown-host'] as const
  const action: Action = random.pick('trouble', [
    ...states.map((state) => ({ kind: 'discovery', state, durationUs }) as const),
    {
      kind: 'delay',
      byUs: random.duration('discovery delay', ms(50), seconds(2)),
      ...link,
    } as const,
    {
      kind: 'packet-loss',
      perMillion: random.between('discovery loss', 5, 50) * 10_000,
      ...link,
    } as const,
  ])
  // Discovery retries use exponential backoff.
  return { steps: [{ at, action }], delayUs: 3 * durationUs + seconds(10) }
}
