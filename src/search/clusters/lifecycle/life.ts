// A scenario under construction, with a model of what its cluster must look like at each moment.
// The model knows only what etcd documents, and shares no code with the simulated etcd.

import { hostPortOf } from '../../../base/address.ts'
import { isMajority } from '../../../base/majority.ts'
import type { Random } from '../../../base/random.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { ms } from '../../../base/time.ts'
import { staticMemberFlags } from '../../../etcd/shared/member-flags.ts'
import { nameMachines } from '../../../harness/scenario/resolve/cluster.ts'
import type { ScenarioInput, Step } from '../../../harness/scenario/schema.ts'
import type { Setup } from './setup.ts'

type Expectation = NonNullable<ScenarioInput['expect']>[number]
type EventPattern = NonNullable<Expectation['event']>

/** One thing that the operator does, or that happens to the cluster. Nobody tidies up after it. */
export interface Command {
  /** Whether the command is possible now. Default: always. */
  readonly applies?: (life: Life) => boolean
  /** For a command that is about one member, whether that can be this member now. */
  readonly isAbout?: (life: Life, member: Member) => boolean
  /** True if it can also happen to a cluster without a quorum. */
  readonly needsNoQuorum?: true
  /** True if its turn ends with a write, which every running member must get. On etcd 0.4, every turn does. */
  readonly endsWithWrite?: true
  readonly write: (life: Life, member: Member) => void
}

/** An entry of the member list. A member that gets another ID or peer URL is another object. */
export interface Member {
  readonly machine: string
  isLearner: boolean
  /** A `wiped` member is off, and has lost its disk. */
  state: 'running' | 'down' | 'unstarted' | 'wiped'
  /**
   * True if it has promoted a learner as the only voter, and has logged no write since. The commit index
   * reaches the WAL only with the next entry, so after a power loss it can be the only voter again.
   */
  mayElectItself?: boolean
  /** When it last had all the data, and the members that it knew then. */
  settled?: { readonly at: number; readonly members: readonly Member[] }
}

/** A machine that has left the cluster, and still has the disk of its member. */
export interface FormerMember {
  readonly member: Member
  isOn: boolean
}

/** A machine that forwards the v2 API to the members. */
export interface V2Proxy {
  readonly machine: string
  /** The members that served when it started. It stays in touch with the cluster through any of them. */
  readonly contacts: readonly Member[]
}

/** A machine that does not exist, and has no host name. */
export const NO_MACHINE = 'm99'

export const MINUTE = 60
export const HOUR = 60 * MINUTE
export const DAY = 24 * HOUR

/** The seconds in which a machine boots and starts etcd. */
export const BOOT = 3

/** The seconds in which a cluster elects a leader, also after split votes. */
export const ELECTION = 10

/** The seconds in which a cluster with a leader answers a request: a few round trips and writes to disk. */
export const RESPONSE = 0.2

/** The seconds within which the first half of a change ends. */
const MAX_FIRST_HALF = 30

export const formatSeconds = (time: number): string => formatDuration(ms(Math.round(1000 * time)))

/** Times and lengths are in seconds. */
export class Life {
  /** Each command gets a generator of its own, so that it does not depend on the draws of earlier ones. */
  random: Random
  readonly setup: Setup
  readonly steps: NonNullable<ScenarioInput['steps']> = []
  /** The items of `allow-skipped` that the steps need. */
  readonly skipped = new Set<string>()
  readonly expectations: Expectation[] = []
  now = 0
  members: readonly Member[] = []
  /** The members that still have the settings with which they bootstrapped the cluster. */
  initialMembers: readonly Member[]
  formerMembers: readonly FormerMember[] = []
  /** The machine of etcd 0.4 that waits for a free place. With two, either could take it. */
  standby: string | undefined
  proxy: V2Proxy | undefined
  /** True once a member has been started with `--force-new-cluster`. */
  wasForced = false
  /** The keys that every running member must have. */
  data: Record<string, string> = {}
  /** When the running members were last found to agree. */
  settledAt = 0
  machineCount: number
  /** The number of members beyond which a machine of etcd 0.4 stands by. */
  activeSize: number
  /** For each machine that has registered for discovery, the time until which it ran. */
  readonly registeredUntil = new Map<string, number>()
  /** The machines of etcd 0.4 whose discovery URL has been replaced with `-peers`. */
  readonly withoutToken = new Set<string>()
  /** The machines that have joined so late that, on etcd 0.4, they may have needed a snapshot. */
  readonly joinedBySnapshot = new Set<string>()
  /** The time of the latest `join` step of each machine. */
  readonly joinTimes = new Map<string, number>()
  private readonly peerPorts = new Map<string, number>()
  /** The machines on which the current command makes etcd fail. */
  private readonly failing = new Set<string>()
  /** The success for which the rest of the current command waits, and when it began to wait. */
  private precondition: { readonly at: number; readonly when: EventPattern } | undefined
  private commandStart = 0
  private writeCount = 0

  constructor(random: Random, setup: Setup) {
    this.random = random
    this.setup = setup
    for (const machine of nameMachines(setup.size)) this.addMember(machine)
    this.initialMembers = this.members
    this.machineCount = setup.size
    this.activeSize = setup.activeSize
  }

  /** Returns a machine that has never been on. */
  newMachine(): string {
    this.machineCount += 1
    return `m${this.machineCount}`
  }

  /** The machines of all members. */
  get listed(): string[] {
    return this.members.map(({ machine }) => machine)
  }

  get voters(): readonly Member[] {
    return this.members.filter(({ isLearner }) => !isLearner)
  }

  /** The machines of the running members. */
  get running(): string[] {
    return this.members.flatMap(({ machine, state }) => (state === 'running' ? machine : []))
  }

  /** The machines of the running voters. */
  get serving(): string[] {
    return this.members.filter(isServing).map(({ machine }) => machine)
  }

  get hasQuorum(): boolean {
    return isMajority(this.serving.length, this.voters.length)
  }

  /** True if every member is a running voter, and no other machine runs. */
  get isWhole(): boolean {
    const hasOthers = this.standby !== undefined || this.formerMembers.some(({ isOn }) => isOn)
    return this.members.every(isServing) && !hasOthers
  }

  /**
   * False if members that restart together could hit the known bug `told-it-was-removed` of etcd 0.4.
   * They know only the members of their snapshots until a leader commits, and so not a late joiner.
   */
  get canRestartAll(): boolean {
    return this.setup.hasV3Api || !this.listed.some((name) => this.joinedBySnapshot.has(name))
  }

  /** Returns true if the cluster has a quorum while this member is down. */
  canSpare(member: Member): boolean {
    return isMajority(this.serving.length - Number(isServing(member)), this.voters.length)
  }

  /** Returns the machine of a running voter. */
  anyServer(...except: readonly string[]): string {
    return this.random.pick(this.serving.filter((name) => !except.includes(name)))
  }

  addMember(machine: string, fields: Partial<Member> = {}): void {
    this.members = [...this.members, { machine, isLearner: false, state: 'running', ...fields }]
    if (this.now > HOUR) this.joinedBySnapshot.add(machine)
    if (fields.state === undefined) this.forgetFormer(machine)
  }

  removeMember(member: Member): void {
    this.members = this.members.filter((other) => other !== member)
    this.initialMembers = this.initialMembers.filter((other) => other !== member)
  }

  /** Removes a member whose machine keeps its disk, if it has one. */
  retire(member: Member, isOn = false): void {
    this.removeMember(member)
    if (member.state === 'running' || member.state === 'down')
      this.formerMembers = [...this.formerMembers, { member, isOn }]
  }

  /** Ends the time of a machine as a former member, until which its etcd may have failed. */
  forgetFormer(machine: string): void {
    if (this.formerMembers.some(({ member, isOn }) => isOn && member.machine === machine))
      this.failing.add(machine)
    this.formerMembers = this.formerMembers.filter(({ member }) => member.machine !== machine)
  }

  movePeerPort(machine: string): void {
    this.peerPorts.set(machine, 3000 + this.steps.length)
  }

  listenPeerUrl(machine: string): string {
    const { peerScheme, peerPort } = this.setup
    return `${peerScheme}://${addressOf(machine)}:${this.peerPorts.get(machine) ?? peerPort}`
  }

  /** Returns the peer URL that a machine advertises, and that the member list has. */
  peerUrl(machine: string): string {
    const url = this.listenPeerUrl(machine)
    const isNamed = this.setup.hasNames && machine !== NO_MACHINE
    return isNamed ? url.replace(addressOf(machine), hostNameOf(machine)) : url
  }

  /** The value of `--initial-cluster` that lists the members. */
  get initialCluster(): string {
    return this.listed.map((name) => `${name}=${this.peerUrl(name)}`).join()
  }

  clientUrl(machine: string): string {
    return `http://${addressOf(machine)}:${this.setup.clientPort}`
  }

  /** Returns the flags of a machine, with `more` in place of those that select a cluster. */
  flagsOf(machine: string, ...more: readonly string[]): string[] {
    const [peerUrl, clientUrl] = [this.peerUrl(machine), this.clientUrl(machine)]
    const own = this.setup.hasV3Api
      ? staticMemberFlags({
          name: machine,
          peerUrl,
          clientUrl,
          listenPeerUrl: this.listenPeerUrl(machine),
        })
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
    const { at = this.now, when } = this.precondition ?? {}
    const trigger = when && {
      when,
      within: formatSeconds(MAX_FIRST_HALF),
      after: formatSeconds(this.now - at),
    }
    this.steps.push({ at: formatSeconds(at), ...trigger, ...step })
    this.wait(length)
  }

  /**
   * Adds a step that powers a machine on, unless a fault makes its latest `join` fail. It would then
   * have no data, and the flags of a spare. The step therefore waits from the time of that join: for
   * its success, and then for an event that marks the present.
   */
  powerOn(machine: string, step: Step, length = 0): void {
    const joinAt = this.joinTimes.get(machine)
    if (joinAt === undefined) {
      this.do(step, length)
      return
    }
    const { at, when } = this.precondition ?? this.markTime()
    this.steps.push({
      at: formatSeconds(joinAt),
      when: [{ kind: 'member-change.finished', machine, 'action.kind': 'join' }, when],
      within: formatSeconds(at - joinAt + (this.precondition ? MAX_FIRST_HALF : 1)),
      after: formatSeconds(this.now - at),
      ...step,
      // A run that is cut short ends while the step waits.
      'allow-failure': true,
    })
    this.wait(length)
  }

  /** Adds a step that changes nothing, and returns its time and its event. */
  private markTime() {
    const as = `mark-${this.steps.length + 1}`
    this.do({ select: { role: 'leader', as }, 'allow-failure': true })
    return { at: this.now, when: { kind: 'action.applied', 'action.name': as } }
  }

  /**
   * Adds the first half of a change. The later steps of the command take place only if it succeeds,
   * which it may not under faults.
   * @param success The event that shows that.
   */
  begin(step: Step, success: EventPattern, length = RESPONSE): void {
    const at = this.now
    this.do(step, length)
    this.precondition = { at, when: success }
  }

  /** Adds an etcdctl command as the first half of a change. */
  beginWithEtcdctl(run: string, to = this.anyServer()): void {
    const as = `request-${this.steps.length + 1}`
    this.begin({ etcdctl: { run, to }, as }, { kind: 'etcdctl.exited', id: as, code: 0 })
  }

  /** Adds a request, and expects its result after `length`. */
  request(step: Step, result: Expectation, length = RESPONSE): void {
    const as = `request-${this.steps.length + 1}`
    this.do({ ...step, as }, length)
    this.expect({ response: as, ...result })
  }

  /** Expects an etcdctl command to fail with an error that contains `text`. */
  expectRejection(run: string, text: string, to = this.anyServer()): void {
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

  /** Ends a command. With a quorum, every running member must have the member list, a new write and all earlier ones. */
  settle(writes = true): void {
    this.precondition = undefined
    if (this.hasQuorum && writes) {
      this.writeCount += 1
      const [key, value] = [`/k${this.writeCount}`, 'v']
      this.data[key] = value
      this.do({ put: { key, value, to: this.anyServer() } }, 0.5)
      this.expect({ members: this.listed, store: { ...this.data }, on: this.running })
      this.settledAt = this.now
      this.useProxy()
      for (const member of this.members) {
        if (member.state !== 'running') continue
        member.settled = { at: this.now, members: this.members }
        member.mayElectItself = false
      }
    }
    // A removed member that starts again can exit with code 1.
    const former = this.formerMembers.map(({ member }) => member.machine)
    const machine = nameMachines(this.machineCount).filter(
      (name) => !this.failing.has(name) && !former.includes(name),
    )
    if (machine.length > 0 && this.now > this.commandStart)
      this.expectNoneSince(this.commandStart, {
        kind: 'process.exited',
        program: 'etcd',
        machine,
        code: { matches: '^[12]$' },
      })
    this.failing.clear()
    this.now = Math.floor(this.now + 1)
    this.commandStart = this.now
  }

  /** A proxy forwards a write unless it is read-only. It may choose a former member, which never answers. */
  private useProxy(): void {
    const isKnown = (member: Member) => isServing(member) && this.proxy?.contacts.includes(member)
    if (!this.proxy || !this.members.some(isKnown) || this.formerMembers.some(({ isOn }) => isOn))
      return
    const url = `${this.clientUrl(this.proxy.machine)}/v2/keys/missing`
    // A connection from before a member's power loss would fail the request.
    this.do({ 'reset-connections': this.proxy.machine, 'allow-failure': true }, 0.1)
    // It tries the members of its latest list in turn, and waits a second for each that is off. That
    // list can be old, and so have any machine. The proxy's own machine counts for the response.
    const length = this.machineCount - this.running.length
    const status = this.setup.proxyMode === 'readonly' ? 501 : 404
    const timeout = formatSeconds(length)
    this.request({ curl: { url, method: 'DELETE', timeout } }, { status }, length)
  }

  /** The key of the latest write that every running member has, if the model knows of one. */
  get latestKey(): string | undefined {
    return Object.keys(this.data).at(-1)
  }
}

export const isServing = ({ isLearner, state }: Member): boolean =>
  !isLearner && state === 'running'

export const addressOf = (machine: string): string => `10.10.10.${machine.slice(1)}`

export const hostNameOf = (machine: string): string => `${machine}.example.com`
