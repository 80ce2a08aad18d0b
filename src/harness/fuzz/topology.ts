import { type Micros, ms, seconds } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import {
  DEFAULT_NETWORK,
  type MachineConfig,
  type PlannedStep,
} from '../../world/runtime/config.ts'
import { machineIdOf } from '../../world/runtime/machine-id.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Guest } from './membership-workload.ts'
import type { FuzzRandom } from './prng-streams.ts'
import { COREOS_DOCUMENT, drawFlags, flatcarDocument, TOKEN } from './user-data.ts'

/** A cluster before its storm. */
export interface Ground {
  /** Its machines, without anything that happens. */
  readonly base: Scenario
  /** What founds it, where the machines do not do that by themselves. */
  readonly steps: readonly PlannedStep[]
  /** By when it has found itself. */
  readonly founded: Micros
  readonly starting?: (machine: string) => Action
  /** Who comes when the cluster is founded. */
  readonly guest?: Guest
  /** True: elections take a tenth of the usual time. */
  readonly isQuick: boolean
}

/** 10 August 2014, as stories begin that say nothing else. */
const START_US = 1_407_628_800_000_000
const TITLE = 'A storm'

/** A machine that is on from the start, and bare. */
const machineOf = (name: string, place: number): MachineConfig => ({
  name,
  machineId: machineIdOf(name),
  privateIpv4: `10.10.10.${place + 1}`,
  publicIpv4: null,
  bootsAt: null,
  bare: true,
  userData: null,
  userDataFile: null,
})

type Named = Pick<Scenario, 'edition' | 'seed' | 'machines'>

/** A scenario in which nothing happens. @param size Of the token; null without a discovery service. */
function baseOf(named: Named, size: number | undefined | null): Scenario {
  const discovery = { ip: '10.10.10.200', names: ['discovery.etcd.io'], tokens: [TOKEN] }
  return {
    ...{ name: '', file: null, title: TITLE, source: null, anySeed: true, fails: null },
    ...named,
    startUs: START_US,
    network: DEFAULT_NETWORK,
    discovery: size === null ? null : { ...discovery, ...(size === undefined ? {} : { size }) },
    token: size === null ? null : TOKEN,
    ...{ steps: [], bugs: [], expect: [], endsAt: 0 },
    story: { title: TITLE, source: '', why: '', remember: '', steps: [] },
  }
}

/** Machines of CoreOS that find each other by a token. */
export function groundOf04(names: readonly string[], seed: string): Ground {
  const machines = names.map((name, place) => {
    const bootsAt = seconds(place * 2)
    return { ...machineOf(name, place), bootsAt, bare: false, userData: COREOS_DOCUMENT }
  })
  const base = baseOf({ edition: '0.4', seed, machines }, undefined)
  return { base, steps: [], founded: seconds(2 * names.length + 4), isQuick: true }
}

/**
 * Members of etcd 3.4: most often on bare machines that are told of each other, where a process can be back at once;
 * otherwise on Flatcar, found by a token, where systemd starts it again.
 */
export function groundOf34(random: FuzzRandom, names: readonly string[], seed: string): Ground {
  const isQuick = random.happens('quick', 50)
  const flags = drawFlags(random, isQuick)
  return random.happens('bare', 75)
    ? bareGround(random, names, { seed, flags, isQuick })
    : flatcarGround(random, names, { seed, flags, isQuick })
}

interface Settings {
  readonly seed: string
  readonly flags: readonly string[]
  readonly isQuick: boolean
}

const GUEST = 'guest'

function bareGround(
  random: FuzzRandom,
  names: readonly string[],
  { seed, flags, isQuick }: Settings,
): Ground {
  const hasGuest = names.length > 1 && random.happens('guest', 30)
  const hosts = hasGuest ? [...names, GUEST] : names
  const ipOf = (name: string): string => `10.10.10.${hosts.indexOf(name) + 1}`
  const listed = (members: readonly string[]): string =>
    members.map((name) => `${name}=http://${ipOf(name)}:2380`).join(',')
  // Checks of the members' health refuse most changes in a storm.
  const more = hasGuest ? [...flags, '--strict-reconfig-check=false'] : flags
  const startOf = (machine: string, cluster: readonly string[]): Action => {
    const [peers, clients] = [2380, 2379].map((port) => `http://${ipOf(machine)}:${port}`)
    const args = [
      `--name=${machine}`,
      `--listen-peer-urls=${peers}`,
      `--initial-advertise-peer-urls=${peers}`,
      `--listen-client-urls=${clients}`,
      `--advertise-client-urls=${clients}`,
      ...[...cluster, '--enable-v2=true', ...more],
    ]
    return { kind: 'start', machine, program: 'etcd', env: {}, args }
  }
  const starting = (machine: string): Action =>
    startOf(machine, [`--initial-cluster=${listed(names)}`])
  const joining = [`--initial-cluster=${listed(hosts)}`, '--initial-cluster-state=existing']
  const guest = { name: GUEST, ip: ipOf(GUEST), starting: startOf(GUEST, joining) }
  const base = baseOf({ edition: '3.4', seed, machines: hosts.map(machineOf) }, null)
  const steps = names.map((name): PlannedStep => {
    return { at: ms(random.between('starts', 0, 300)), does: starting(name) }
  })
  const ground = { base, steps, founded: seconds(5), starting, isQuick }
  return hasGuest ? { ...ground, guest } : ground
}

function flatcarGround(
  random: FuzzRandom,
  names: readonly string[],
  { seed, flags, isQuick }: Settings,
): Ground {
  const trouble = random.happens('discovery trouble', 40) ? troubleOf(random, names) : undefined
  const founded = seconds(8) + (trouble?.costs ?? 0)
  // One who comes too late must not become a member.
  const late = random.happens('late', 40) ? ['late'] : []
  const userData = flatcarDocument(flags)
  const machines = [...names, ...late].map((name, place) => {
    const bootsAt = name === 'late' ? founded : ms(random.between('boots', 0, 1500))
    return { ...machineOf(name, place), bootsAt, bare: false, userData }
  })
  const base = baseOf({ edition: '3.4', seed, machines }, names.length)
  return { base, steps: trouble?.steps ?? [], founded, isQuick }
}

/** What keeps machines from the discovery service while they look for each other, and how much longer that takes. */
function troubleOf(
  random: FuzzRandom,
  names: readonly string[],
): { readonly steps: readonly PlannedStep[]; readonly costs: Micros } {
  const at = ms(random.between('trouble begins', 0, 3000))
  const lastsUs = random.span('trouble lasts', ms(300), seconds(8))
  const from = random.pick('troubled', [...names, '*'])
  const link = { from, to: 'discovery', lastsUs } as const
  // Not its storage: an etcd 0.4 that starts again says for a moment that it has no tokens. Who asks then gives up for
  // ever, as with the real one.
  const states = ['refusing', 'silent', 'hanging', 'unknown-host'] as const
  const does: Action = random.pick('trouble', [
    ...states.map((state) => ({ kind: 'discovery', state, lastsUs }) as const),
    { kind: 'slow', byUs: random.span('discovery delay', ms(50), seconds(2)), ...link } as const,
    { kind: 'lose', perMillion: random.between('discovery loss', 5, 50) * 10_000, ...link } as const,
  ])
  // Each further try waits twice as long as the last.
  return { steps: [{ at, does }], costs: 3 * lastsUs + seconds(10) }
}
