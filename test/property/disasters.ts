import fc from 'fast-check'
import { type Action, Simulation, scenario, seconds } from '../../src/index.ts'
import { etcdctl, followCommands } from './operator-shell.ts'

/** A cluster that the test sets up and damages, with its own record of where each key is. */
class Deployment {
  readonly simulation: Simulation
  readonly members: readonly string[]
  /** The machines that should serve in the end. */
  readonly wanted: Set<string>
  /** The machines whose disk has each acknowledged key. */
  readonly holders = new Map<string, Set<string>>()
  private readonly addresses = new Map<string, string>()
  private readonly extraFlags = new Map<string, Record<string, string>>()

  constructor({ version, size, seed }: Disaster) {
    this.members = Array.from({ length: size }, (_, index) => `m${index + 1}`)
    this.wanted = new Set(this.members)
    for (const [index, name] of [...this.members, SPARE].entries())
      this.addresses.set(name, `10.0.0.${index + 1}`)
    const machines = [...this.addresses].map(([name, ip]) => ({
      name,
      'private-ipv4': ip,
      bare: true,
    }))
    this.simulation = Simulation.start(
      scenario({ 'etcd-version': version, seed: `${seed}`, machines, duration: '1s' }),
    )
  }

  peerUrl = (machine: string): string => `http://${this.addresses.get(machine)}:2380`
  list = (machines: readonly string[]): string =>
    machines.map((name) => `${name}=${this.peerUrl(name)}`).join()
  apply = (action: Action): void => this.simulation.apply(action)
  wait = (duration: number) => this.simulation.runUntil(this.simulation.now + seconds(duration))
  etcdctl = (machine: string, ...args: string[]) =>
    etcdctl(this.simulation, machine, [
      ...args,
      `--endpoints=http://${this.addresses.get(machine)}:2379`,
    ])
  kill = (machine: string) =>
    this.apply({ kind: 'kill', machine, program: 'etcd', signal: 'SIGKILL' })

  /** Restarts etcd. Changed flags stay for later restarts. */
  restart(machine: string, changed: Record<string, string> = {}): void {
    this.extraFlags.set(machine, { ...this.extraFlags.get(machine), ...changed })
    const flags = {
      name: machine,
      'listen-peer-urls': 'http://0.0.0.0:2380',
      'listen-client-urls': 'http://0.0.0.0:2379',
      'initial-advertise-peer-urls': this.peerUrl(machine),
      'advertise-client-urls': `http://${this.addresses.get(machine)}:2379`,
      'initial-cluster': this.list(this.members),
      ...this.extraFlags.get(machine),
    }
    const args = Object.entries(flags).map(([flag, value]) => `--${flag}=${value}`)
    this.apply({ kind: 'resume', machine })
    this.kill(machine)
    this.wanted.add(machine)
    this.apply({ kind: 'start', machine, program: 'etcd', env: {}, args })
  }

  write(key: string, holders: readonly string[]): void {
    if (this.etcdctl(holders[0] ?? '', 'put', key, `value-of-${key}`).code === 0)
      this.holders.set(key, new Set(holders))
    this.wait(1)
  }

  wipe(machine: string): void {
    this.apply({ kind: 'crash', machine, disk: 'wiped' })
    this.apply({ kind: 'boot', machine })
    for (const holders of this.holders.values()) holders.delete(machine)
  }

  move(machine: string): void {
    const privateIpv4 = this.addresses.get(machine)?.replace('10.0.0.', '10.0.1.') ?? ''
    this.addresses.set(machine, privateIpv4)
    this.apply({ kind: 'reboot', machine, change: { privateIpv4 } })
  }

  join(isAdded: boolean, flags: Record<string, string>, ...options: string[]): void {
    if (isAdded)
      this.etcdctl('m1', 'member', 'add', SPARE, `--peer-urls=${this.peerUrl(SPARE)}`, ...options)
    const list = this.list([...this.members, SPARE])
    this.restart(SPARE, { 'initial-cluster': list, 'initial-cluster-state': 'existing', ...flags })
  }
}

const SPARE = 'spare'

type Problem = (deployment: Deployment, victims: readonly [string, ...string[]]) => void

/** Does something to all victims, then restarts them with some flags. */
const restarting =
  (
    flags: Record<string, string>,
    before?: (deployment: Deployment, machine: string) => void,
  ): Problem =>
  (deployment, victims) => {
    for (const machine of victims) deployment.kill(machine)
    for (const machine of victims) before?.(deployment, machine)
    for (const machine of victims) deployment.restart(machine, flags)
  }

const PROBLEMS = {
  'lose disks': (deployment, victims) => {
    for (const machine of victims) deployment.wipe(machine)
    // If all disks are gone and nothing is started again, there is no cluster to speak of.
    for (const machine of victims) deployment.wanted.delete(machine)
  },
  'lose disks, restart': restarting({}, (deployment, machine) => deployment.wipe(machine)),
  'lose disks, rejoin': restarting({ 'initial-cluster-state': 'existing' }, (deployment, machine) =>
    deployment.wipe(machine),
  ),
  'corrupt logs': restarting({}, (deployment, machine) =>
    deployment.apply({ kind: 'corrupt-disk', machine }),
  ),
  'new addresses': restarting({}, (deployment, machine) => deployment.move(machine)),
  'other data directory': restarting({ 'data-dir': '/other' }),
  'unknown flag': restarting({ 'no-such-flag': '1' }),
  'bad timeout': restarting({ 'election-timeout': '100' }),
  'loopback listener': restarting({ 'listen-peer-urls': 'http://127.0.0.1:2380' }),
  'wrong peer port': restarting({ 'listen-peer-urls': 'http://0.0.0.0:2390' }),
  'force new cluster': (deployment, [machine]) =>
    deployment.restart(machine, { 'force-new-cluster': 'true' }),
  'power failure': (deployment, victims) => {
    for (const machine of victims) {
      deployment.apply({ kind: 'crash', machine, disk: 'unsynced-lost' })
      deployment.wanted.delete(machine)
    }
  },
  partition: (deployment, [machine]) => {
    const others = [...deployment.members, SPARE].filter((name) => name !== machine)
    deployment.apply({ kind: 'partition', groups: [[machine], others] })
  },
  firewall: (deployment, victims) => {
    deployment.apply({ kind: 'firewall', from: '*', to: '*', port: 2380, action: 'reject' })
    restarting({})(deployment, victims)
  },
  'join without member add': (deployment) => deployment.join(false, {}),
  'join as new': (deployment) => deployment.join(true, { 'initial-cluster-state': 'new' }),
  'join with a typo': (deployment) =>
    deployment.join(true, {
      'initial-cluster': `${deployment.list(deployment.members)},${SPARE}=http://10.0.0.99:2380`,
    }),
  'join as a learner': (deployment) => deployment.join(true, {}, '--learner'),
} as const satisfies Readonly<Record<string, Problem>>

export interface Disaster {
  readonly version: '3.4' | '3.5' | '3.6'
  readonly size: number
  readonly seed: number
  /** Whether the last member is down during the second write. */
  readonly hasLaggard: boolean
  readonly problems: readonly {
    readonly name: keyof typeof PROBLEMS
    readonly victims: readonly number[]
  }[]
}

export const disasters: fc.Arbitrary<Disaster> = fc.record({
  version: fc.constantFrom('3.4', '3.5', '3.6'),
  size: fc.constantFrom(1, 2, 3, 3, 3, 3, 5),
  seed: fc.nat({ max: 999 }),
  hasLaggard: fc.boolean(),
  problems: fc.array(
    fc.record({
      name: fc.constantFrom(...(Object.keys(PROBLEMS) as (keyof typeof PROBLEMS)[])),
      victims: fc.uniqueArray(fc.nat({ max: 4 }), { minLength: 1, maxLength: 4 }),
    }),
    { minLength: 1, maxLength: 2 },
  ),
})

/** Writes two keys, and then lets the disaster happen. */
export function causeDisaster(disaster: Disaster): Deployment {
  const deployment = new Deployment(disaster)
  const { members } = deployment
  for (const machine of members) deployment.restart(machine)
  deployment.wait(7)
  deployment.write('early', members)
  const laggard = disaster.hasLaggard && members.length > 2 ? members.at(-1) : undefined
  if (laggard !== undefined) {
    deployment.kill(laggard)
    deployment.wanted.delete(laggard)
    deployment.wait(4)
  }
  deployment.write(
    'late',
    members.filter((machine) => machine !== laggard),
  )
  for (const { name, victims } of disaster.problems) {
    const [first = 'm1', ...others] = new Set(
      victims.map((index) => members[index % members.length] ?? ''),
    )
    PROBLEMS[name](deployment, [first, ...others])
    deployment.wait(4)
  }
  deployment.wait(3)
  return deployment
}

/**
 * Follows printed commands, and then checks with etcdctl alone that one cluster has every key that
 * survived on a disk. Returns what is wrong.
 */
export function checkRecovery(
  deployment: Deployment,
  commands: readonly string[],
): readonly string[] {
  const { simulation, wanted, holders } = deployment
  followCommands(simulation, commands)
  deployment.wait(8)
  const running = simulation.members().map(({ machine }) => machine)
  const [first] = running
  const missing = [...wanted].filter((machine) => !running.includes(machine))
  if (first === undefined || missing.length > 0)
    return missing.map((machine) => `${machine} is not running`)
  const written = deployment.etcdctl(first, 'put', 'after', 'value-of-after')
  if (written.code !== 0) return [`a write fails: ${written.output}`]
  const keys = [
    'after',
    ...[...holders].flatMap(([key, machines]) => (machines.size === 0 ? [] : [key])),
  ]
  return running.flatMap((machine) =>
    keys
      .filter(
        (key) => deployment.etcdctl(machine, 'get', key).output !== `${key}\nvalue-of-${key}\n`,
      )
      .map((key) => `${machine} does not return "${key}"`),
  )
}
