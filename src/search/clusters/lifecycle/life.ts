// A scenario under construction, with a model of what its cluster must look like at each moment.
// The model knows only what etcd documents, and shares no code with the simulated etcd.

import { hostPortOf } from '../../../base/address.ts'
import type { Random } from '../../../base/random.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { ms } from '../../../base/time.ts'
import { staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import { nameMachines } from '../../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput, Step } from '../../../harness/scenario/schema.ts'
import type { Setup } from './setup.ts'

type Expectation = NonNullable<ScenarioInput['expect']>[number]
type EventPattern = NonNullable<Expectation['event']>

/** One thing that happens to a settled cluster. It leaves the cluster settled. */
export interface Episode {
  readonly applies?: (life: Life) => boolean
  /** True if its predictions need a discovery service that it has not used before. */
  readonly happensOnce?: true
  readonly write: (life: Life) => void
}

export const MINUTE = 60
export const HOUR = 60 * MINUTE
export const DAY = 24 * HOUR

/** The seconds in which a machine boots and starts etcd. */
export const BOOT = 3

/** The seconds in which a cluster elects a leader, also after split votes. */
export const ELECTION = 10

export const formatSeconds = (time: number): string => formatDuration(ms(Math.round(1000 * time)))

/** Times and lengths are in seconds. */
export class Life {
  readonly random: Random
  readonly setup: Setup
  readonly steps: NonNullable<ScenarioInput['steps']> = []
  readonly expectations: Expectation[] = []
  now = 0
  /** True while the episodes that will get generated faults are written. */
  hasFaults = true
  /** The voters. Between two episodes, all of them run. */
  members: readonly string[]
  /** The members that still have the settings with which they bootstrapped the cluster. */
  initialMembers: readonly string[]
  /** The former members. They are off, and keep their disks. */
  retired: readonly string[] = []
  machineCount: number
  /** The number of members beyond which a machine of etcd 0.4 stands by. */
  activeSize: number
  /** For each machine that has registered for discovery, the time until which it ran. */
  readonly registeredUntil = new Map<string, number>()
  /** The machines of etcd 0.4 whose discovery URL has been replaced with `-peers`. */
  readonly withoutToken = new Set<string>()
  /** The machines that have joined so late that, on etcd 0.4, they may have needed a snapshot. */
  readonly joinedBySnapshot = new Set<string>()
  private readonly peerPorts = new Map<string, number>()
  /** The machines on which the current episode makes etcd fail. */
  private readonly failing = new Set<string>()
  private episodeStart = 0
  private readonly data: Record<string, string> = {}

  constructor(random: Random, setup: Setup) {
    this.random = random
    this.setup = setup
    this.members = nameMachines(setup.size)
    this.initialMembers = this.members
    this.machineCount = setup.size
    this.activeSize = setup.activeSize
  }

  /** Returns a machine that has never been on. */
  newMachine(): string {
    this.machineCount += 1
    return `m${this.machineCount}`
  }

  anyMember(...except: readonly string[]): string {
    return this.random.pick(this.membersExcept(...except))
  }

  membersExcept(...machines: readonly string[]): readonly string[] {
    return this.members.filter((name) => !machines.includes(name))
  }

  addMember(machine: string): void {
    this.members = [...this.members, machine]
    if (this.now > HOUR) this.joinedBySnapshot.add(machine)
    this.retired = this.retired.filter((name) => name !== machine)
  }

  removeMember(machine: string): void {
    this.members = this.membersExcept(machine)
    this.initialMembers = this.initialMembers.filter((name) => name !== machine)
  }

  movePeerPort(machine: string): void {
    this.peerPorts.set(machine, 3000 + this.steps.length)
  }

  peerUrl(machine: string): string {
    const { peerScheme, peerPort } = this.setup
    return `${peerScheme}://${addressOf(machine)}:${this.peerPorts.get(machine) ?? peerPort}`
  }

  /** Returns the peer URL in the member list, which has host names after a bootstrap by DNS. */
  listedUrl(machine: string): string {
    const isNamed = this.setup.method === 'dns' && this.initialMembers.includes(machine)
    const url = this.peerUrl(machine)
    return isNamed ? url.replace(addressOf(machine), `${machine}.example.com`) : url
  }

  clientUrl(machine: string): string {
    return `http://${addressOf(machine)}:${this.setup.clientPort}`
  }

  /** Returns the flags of a machine, with `more` in place of those that select a cluster. */
  flagsOf(machine: string, ...more: readonly string[]): string[] {
    const [peerUrl, clientUrl] = [this.peerUrl(machine), this.clientUrl(machine)]
    const own = this.setup.hasV3Api
      ? staticMemberFlags({ name: machine, peerUrl, clientUrl })
      : [
          `-name=${machine}`,
          '-data-dir=/var/lib/etcd',
          `-addr=${hostPortOf(clientUrl)}`,
          `-peer-addr=${hostPortOf(peerUrl)}`,
        ]
    const tls = this.setup.peerScheme === 'https' ? ['--peer-auto-tls'] : []
    return [...own, ...tls, ...this.setup.flags, ...more]
  }

  wait(length: number): void {
    this.now += length
  }

  /** Adds a step, and then lets time pass. */
  do(step: Step, length = 0): void {
    this.steps.push({ at: formatSeconds(this.now), ...step })
    this.wait(length)
  }

  /** Adds a request, and expects its result after `length`. */
  request(step: Step, result: Expectation, length = 0.2): void {
    const as = `request-${this.steps.length + 1}`
    this.do({ ...step, as }, length)
    this.expect({ response: as, ...result })
  }

  /** Expects an etcdctl command to fail with an error that contains `text`. */
  expectRejection(run: string, text: string, to = this.anyMember()): void {
    this.request({ etcdctl: { run, to } }, { output: { contains: text } })
  }

  /** Expects a state now, before the next step can change it. */
  expect(assertions: Expectation): void {
    this.expectations.push({ at: formatSeconds(this.now), ...assertions })
    this.wait(0.1)
  }

  /** Expects an event, an exit or a journal line between `since` and now. */
  expectSince(since: number, assertions: Expectation): void {
    this.expectations.push({
      by: formatSeconds(this.now),
      since: formatSeconds(since),
      ...assertions,
    })
  }

  expectNoneSince(since: number, event: EventPattern): void {
    const window = { since: formatSeconds(since), until: formatSeconds(this.now) }
    this.expectations.push({ never: { event }, ...window })
  }

  /** Expects etcd to have logged `text` and exited. Any other error exit fails the scenario. */
  expectExit(since: number, machine: string, text: string): void {
    this.failing.add(machine)
    this.expectSince(since, { 'exit-code': 1, journal: text, on: machine })
  }

  /** Ends an episode. Every member must have the member list, a new write and all earlier ones. */
  settle(): void {
    const [key, value] = [`/k${Object.keys(this.data).length + 1}`, 'v']
    this.data[key] = value
    this.do({ put: { key, value, to: this.anyMember() } }, 0.5)
    this.expect({ members: [...this.members], store: { ...this.data }, on: [...this.members] })
    // A removed member that starts again can exit with code 1.
    const machine = nameMachines(this.machineCount).filter(
      (name) => !this.failing.has(name) && !this.retired.includes(name),
    )
    if (machine.length > 0)
      this.expectNoneSince(this.episodeStart, {
        kind: 'process.exited',
        program: 'etcd',
        machine,
        code: { matches: '^[12]$' },
      })
    this.failing.clear()
    this.now = Math.floor(this.now + 1)
    this.episodeStart = this.now
  }
}

const addressOf = (machine: string): string => `10.10.10.${machine.slice(1)}`
