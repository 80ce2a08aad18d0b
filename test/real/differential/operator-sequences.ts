// Generates scenarios in which an operator does six random things to a cluster of three, whether or
// not they are wise. A write, a read and a member list follow each of them. A handoff is a shorter
// sequence: one change of the membership while a member is unavailable, with requests throughout. An
// outage is a lasting network fault or a slow disk, during which a member restarts or the members change.

import { Random } from '../../../src/base/random.ts'
import type { EtcdVersion } from '../../../src/base/version.ts'
import { type Scenario, type Step, scenario } from '../../../src/index.ts'

const OPERATIONS = 6
const MACHINES = ['m1', 'm2', 'm3', 'm4', 'm5']
const DATA_DIR = '/var/lib/etcd'

/**
 * The seconds between two operations. The next one then does not race with an election, or with the
 * five seconds for which `--strict-reconfig-check` wants members to have been connected.
 */
const INTERVAL_SECONDS = 11

const addressOf = (machine: string): string => `10.0.0.${machine.slice(1)}`
const peerUrl = (machine: string): string => `http://${addressOf(machine)}:2380`
const initialClusterFlag = (machines: readonly string[]): string =>
  `--initial-cluster=${machines.map((machine) => `${machine}=${peerUrl(machine)}`).join()}`
const identityFlags = (machine: string): readonly string[] => [
  `--name=${machine}`,
  `--data-dir=${DATA_DIR}`,
  `--initial-advertise-peer-urls=${peerUrl(machine)}`,
]

/**
 * Generates the steps, assuming that each operation succeeds. If etcd rejects one, the later steps
 * act on a membership that does not exist, as those of a careless operator would.
 */
class Operator {
  readonly steps: (Step & { readonly at: string })[] = []
  private readonly random: Random
  private readonly flags: readonly string[]
  private members = MACHINES.slice(0, 3)
  private readonly running = new Set<string>()
  private readonly unused = MACHINES.slice(3)
  /** The time of the current operation. This and every `after` are in seconds. */
  private now = 0

  constructor(seed: string) {
    this.random = new Random(`operator ${seed}`)
    this.flags = this.random.chance(30) ? ['--snapshot-count=3'] : []
    for (const machine of this.members) this.start(0, machine)
    this.etcdctl(5, 'put first 1', 'm1')
  }

  operate(number: number): void {
    this.now = 1 + number * INTERVAL_SECONDS
    const target = this.random.pick(this.members)
    const isUp = this.running.has(target)
    this.random.weighted<() => void>([
      [isUp ? 2 : 0, () => this.restart(target)],
      [isUp ? 2 : 0, () => this.stop(target)],
      [isUp ? 1 : 0, () => this.crash(target)],
      [isUp ? 1 : 0, () => this.add(0, { pause: target, duration: '4s' })],
      [isUp ? 1 : 0, () => this.add(0, { isolate: target, duration: '4s' })],
      [isUp ? 1 : 0, () => this.loseDisk(target)],
      [isUp ? 1 : 0, () => this.etcdctl(0, 'defrag', target)],
      [isUp ? 0 : 8, () => this.start(0, target)],
      [this.unused.length > 0 ? 4 : 0, () => this.addMember()],
      [this.members.length > 1 ? 3 : 0, () => this.remove(target)],
      [2, () => this.etcdctl(0, `member promote $${this.members.at(-1)}`)],
      [1, () => this.etcdctl(0, `member update $${target} --peer-urls=${peerUrl(target)}`)],
      [1, () => this.etcdctl(0, 'compaction $revision')],
      [1, () => this.forceNewCluster(target)],
      [isUp ? 1 : 0, () => this.restore(target)],
    ])()
    this.etcdctl(8, `put key-${number} ${number}`)
    this.etcdctl(8.5, 'get key --prefix')
    this.etcdctl(8.5, 'member list')
  }

  /** Adds or removes a member while one is down, paused or cut off. */
  handOff(): void {
    this.now = 9
    const target = this.random.pick(this.members)
    this.random.pick([
      () => this.stop(target),
      () => this.crash(target),
      () => this.add(0, { pause: target, duration: '31s' }),
      () => this.add(0, { isolate: target, duration: '31s' }),
    ])()
    this.running.delete(target)
    this.now += 4
    if (this.random.chance(60)) this.addMember()
    else this.remove(this.random.pick(this.members))
    for (const after of [1, 6, 13, 24]) {
      this.etcdctl(after, `put key-${after} ${after}`)
      this.etcdctl(after + 0.5, 'get first')
    }
  }

  /** Restarts, pauses, adds or removes a member while a link or a disk is faulty, and then uses every member. */
  endureOutage(): void {
    const { random } = this
    this.now = 9
    const [faulty = '', peer = ''] = random.shuffle(this.members)
    const slow = (file: 'wal' | 'database' | 'defrag'): Step => ({
      'slow-disk': { machine: faulty, file, by: random.pick(['200ms', '9s', '30s']) },
      duration: '3s',
    })
    const fault = random.pick<Step>([
      { partition: [[faulty], [peer]] },
      { 'partition-oneway': { from: faulty, to: random.pick([peer, '*']) } },
      { 'partition-oneway': { from: '*', to: faulty } },
      { firewall: { from: faulty, port: 2380, action: random.pick(['drop', 'reject'] as const) } },
      { firewall: { to: faulty, port: 2380, action: random.pick(['drop', 'reject'] as const) } },
      slow('wal'),
      slow('database'),
      slow('defrag'),
    ])
    this.add(0, fault)
    if (fault['slow-disk']?.file === 'defrag') this.etcdctl(0.5, 'defrag', faulty)
    // A slow disk needs a write to block on. Under a network fault, that write would race with an election.
    if (fault['slow-disk']) this.etcdctl(1, 'put second 2', peer)
    this.now += 6
    const target = random.pick(this.members)
    random.pick([
      () => this.restart(target),
      () => this.add(0, { pause: target, duration: '7s' }),
      () => this.addMember(),
      () => this.remove(target),
    ])()
    // A new member can wait 20 s for a peer that is cut off, and an election follows.
    for (const [index, machine] of MACHINES.slice(0, 3).entries()) {
      this.etcdctl(30 + 3 * index, `put ${machine} 1`, machine)
      this.etcdctl(30.5 + 3 * index, 'get first', machine)
    }
  }

  private add(after: number, step: Step): void {
    this.steps.push({ ...step, at: `${this.now + after}s` })
  }

  private etcdctl(after: number, run: string, to = this.pickEndpoint()): void {
    this.add(after, { etcdctl: { run, to, timeout: '2s' }, 'allow-failure': true })
  }

  private pickEndpoint(): string {
    const up = this.members.filter((machine) => this.running.has(machine))
    return this.random.pick(up.length > 0 ? up : this.members)
  }

  private start(after: number, machine: string, ...extra: readonly string[]): void {
    const clientUrl = `http://${addressOf(machine)}:2379`
    const flags = [
      ...identityFlags(machine),
      `--listen-peer-urls=${peerUrl(machine)}`,
      `--listen-client-urls=${clientUrl}`,
      `--advertise-client-urls=${clientUrl}`,
      initialClusterFlag(this.members),
      `--initial-cluster-state=${this.now === 0 ? 'new' : 'existing'}`,
      ...this.flags,
      ...extra,
    ]
    this.add(after, { start: { machine, flags } })
    this.running.add(machine)
  }

  private stop(
    machine: string,
    after = 0,
    signal = this.random.pick(['SIGTERM', 'SIGKILL'] as const),
  ): void {
    if (this.running.delete(machine))
      this.add(after, { kill: { machine, signal }, 'allow-failure': true })
  }

  private restart(machine: string): void {
    this.stop(machine)
    this.start(3, machine)
  }

  private crash(machine: string): void {
    this.add(0, { crash: machine })
    this.running.delete(machine)
  }

  private loseDisk(machine: string): void {
    this.stop(machine, 0, 'SIGKILL')
    this.add(1, { wipe: machine })
    this.start(3, machine)
  }

  private addMember(): void {
    const machine = this.unused.shift() ?? ''
    const learner = this.random.chance(50) ? ' --learner' : ''
    this.etcdctl(0, `member add ${machine} --peer-urls=${peerUrl(machine)}${learner}`)
    this.members.push(machine)
    if (this.random.chance(80)) this.start(3, machine)
  }

  private remove(machine: string): void {
    this.members = this.members.filter((member) => member !== machine)
    this.etcdctl(0, `member remove $${machine}`)
  }

  private forceNewCluster(survivor: string): void {
    for (const machine of MACHINES) this.stop(machine, 0, 'SIGKILL')
    this.members = [survivor]
    this.start(3, survivor, '--force-new-cluster')
  }

  private restore(source: string): void {
    const file = `backup-${this.now}.db`
    this.etcdctl(0, `snapshot save ${file}`, source)
    for (const machine of MACHINES) this.stop(machine, 2.5, 'SIGKILL')
    for (const machine of this.members) {
      const flags = [
        ...identityFlags(machine),
        initialClusterFlag(this.members),
        `--initial-cluster-token=${file}`,
      ]
      const run = `snapshot restore ${file} ${flags.join(' ')}`
      this.add(2.8, { boot: machine, 'allow-failure': true })
      this.add(3, { wipe: machine })
      this.add(3.2, { etcdutl: { run, from: machine }, 'allow-failure': true })
      this.start(4, machine, '--initial-cluster-state=new')
    }
  }
}

export function generateOperatorSequence(version: EtcdVersion, seed: string): Scenario {
  const operator = new Operator(seed)
  for (let number = 1; number <= OPERATIONS; number += 1) operator.operate(number)
  return toScenario('operator sequence', operator, version, seed)
}

export function generateHandoff(version: EtcdVersion, seed: string): Scenario {
  const operator = new Operator(seed)
  operator.handOff()
  return toScenario('handoff', operator, version, seed)
}

export function generateOutage(version: EtcdVersion, seed: string): Scenario {
  const operator = new Operator(seed)
  operator.endureOutage()
  return toScenario('outage', operator, version, seed)
}

function toScenario(
  name: string,
  { steps }: Operator,
  version: EtcdVersion,
  seed: string,
): Scenario {
  const lastSeconds = Math.max(...steps.map(({ at }) => Number.parseFloat(at)))
  return scenario({
    title: `${name} ${seed}`,
    'etcd-version': version,
    seed,
    machines: MACHINES.map((name) => ({ name, 'private-ipv4': addressOf(name), bare: true })),
    steps: steps.sort((a, b) => Number.parseFloat(a.at) - Number.parseFloat(b.at)),
    // A member that joins can spend 10 s on each peer that does not answer, before it starts or exits.
    duration: `${lastSeconds + 21.5}s`,
  })
}
