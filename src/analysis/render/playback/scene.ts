import { isSameJson } from '../../../base/json.ts'
import type { SimTime } from '../../../base/time.ts'
import { readCommand } from '../../../etcd/etcdctl/command-line.ts'
import type { EtcdctlEvent } from '../../../etcd/etcdctl/event.ts'
import { isDiscoveryHost } from '../../../world/host-roles.ts'
import { isEtcd } from '../../../world/processes/is-etcd.ts'
import type {
  Registry,
  RegistrySample,
  RoleSample,
  SceneHistory,
} from '../../../world/scene-observer.ts'
import type { TraceRecord } from '../../../world/trace-record.ts'
import { Learners } from '../../health/learners.ts'
import type { FaultPeriod, FaultTimeline } from '../fault-timeline.ts'
import { formatDiscoveryFailure } from '../format-event.ts'
import { classifyExchange } from '../format-http.ts'
import { MessageTracker, type PlaybackMachine, type PlaybackMessage } from './messages.ts'
import { type ActivePartition, listPartitions } from './partitions.ts'
import { applyServiceFaults, type ServiceState, updateServiceHost } from './service-state.ts'

/** Determines the line style of a machine, both in the diagram and on the timeline. */
export type ParticipantState =
  /** Powered off, booting, or not running etcd. */
  | 'off'
  /** etcd is running but is not a member. */
  | 'running'
  /** A candidate requesting votes. */
  | 'candidate'
  | 'follower'
  | 'leader'

/** Subdivides the states, for decisions that need more than the line style. */
type ParticipantPhase =
  | 'powered-off'
  | 'booting'
  /** A bare machine is on, and no step has started etcd. */
  | 'idle'
  | 'paused'
  | 'config-rejected'
  | 'exited'
  | 'starting'
  | 'discovering'
  | 'discovery-failed'
  | 'joining'
  | 'proxy'
  | 'standby'
  /** etcd 0.4 runs on, but its Raft has stopped. */
  | 'stopped'
  /** The machine runs only clients. */
  | 'client'
  /** A client waits for or holds a lock or an election. */
  | 'locking'
  | 'learner'
  | 'follower'
  | 'pre-candidate'
  | 'candidate'
  | 'leader'
  /** The machine whose view is shown hears nothing from this one. */
  | 'unheard'
  /** The fault that is being previewed would cut the power. */
  | 'crash-previewed'

/** The visible state of a machine in one frame. */
export interface Participant {
  readonly state: ParticipantState
  readonly phase: ParticipantPhase
  /** A short status text, for display only. */
  readonly status: string
  /** Null for non-members. */
  readonly term: number | null
  /** Present while the member's backend is blocked: the status to show afterwards. */
  readonly unblockedStatus?: string
}

/** The visible state after an event. Unchanged fields keep their object identity. */
export interface Scene {
  readonly t: SimTime
  readonly actors: Readonly<Record<string, Participant>>
  /** The latest message, or null if it is no longer recent. */
  readonly message: PlaybackMessage | null
  /** The keys of the scenario's discovery token. Empty if they were not recorded. */
  readonly registry: Registry
  readonly service: ServiceState
  readonly partitions: readonly ActivePartition[]
}

export const ETCD_EXITED = 'etcd exited'
/** Follows the status of a member whose backend is blocked. */
const BLOCKED = ', blocked'
const OFF: Participant = { state: 'off', phase: 'powered-off', status: 'off', term: null }
/** A message is hidden once the scene changes more than this long after it. */
const STALE_US = 100_000

/** Unlike the state `off`, this excludes a machine that is paused or whose etcd has exited. */
export const isPoweredOff = (actor: Participant | undefined): boolean =>
  actor?.phase === 'powered-off'

/** Returns true from the time that a machine is powered on until its etcd has a role or exits. */
export const isStarting = ({ state, phase }: Participant): boolean =>
  state === 'running'
    ? !['proxy', 'standby', 'stopped', 'client', 'idle'].includes(phase)
    : phase === 'booting'

/**
 * Folds trace events into scenes. Roles are first derived from events, which are all that a view-only
 * trace has. If a `SceneObserver` has recorded the run, its samples then override those roles.
 */
export class SceneBuilder {
  private readonly messages: MessageTracker
  private readonly machines: readonly PlaybackMachine[]
  /** The samples that no scene has shown yet, newest first. */
  private readonly registries: RegistrySample[]
  private readonly roles: SceneHistory['roles']
  private readonly faults: FaultTimeline
  /** The faults that the latest scene shows. */
  private active: readonly FaultPeriod[] = []
  private serviceHost: ServiceState = 'up'
  private readonly learners = new Learners()
  /** The state of each paused machine before the pause. */
  private readonly paused = new Map<string, Participant>()
  /** The machines that have run etcd. A command does not make them client-only machines. */
  private readonly servers = new Set<string>()
  /** The statuses to show before and after a lock or election is won, by etcdctl command ID. */
  private readonly lockStatuses = new Map<string, readonly [string, string]>()

  constructor(
    machines: readonly PlaybackMachine[],
    { registries, roles }: SceneHistory,
    faults: FaultTimeline,
  ) {
    this.faults = faults
    this.roles = roles
    this.messages = new MessageTracker(machines)
    this.machines = machines
    this.registries = registries.filter(({ seq }) => seq > 0).reverse()
  }

  /** Returns the scene before the first event, in which only the bare machines are on. */
  static first(machines: readonly PlaybackMachine[]): Scene {
    const actors = Object.fromEntries(
      machines.map((one) => [one.name, one.isBare ? poweredOn(one) : OFF]),
    )
    return { t: 0, actors, message: null, registry: {}, service: 'up', partitions: [] }
  }

  /** Returns the scene after an event, or the same object if nothing visible changed. */
  next(before: Scene, recorded: TraceRecord): Scene {
    const { t, event } = recorded
    const isPromotion = this.learners.observe(event)
    if (event.kind === 'member.promoted' && !isPromotion) return before
    // A promotion changes the learner, whichever member reports it.
    const machine = event.kind === 'member.promoted' ? event.peerMachine : recorded.machine
    const actor = machine === null ? undefined : before.actors[machine]
    const message = this.messages.next(recorded, actor?.state === 'follower')
    const updated =
      actor && machine !== null ? this.updateWithBlockage(machine, actor, recorded) : actor
    let { registry } = before
    while ((this.registries.at(-1)?.seq ?? Number.POSITIVE_INFINITY) <= recorded.seq)
      registry = this.registries.pop()?.rows ?? registry
    const { partitions, service } = this.showFaults(before, recorded)
    const isSame =
      updated === actor &&
      registry === before.registry &&
      service === before.service &&
      partitions === before.partitions
    if (isSame && message === undefined) return before
    // A machine that becomes the leader is no longer trying the peer that it failed to reach.
    const isOvertaken =
      event.kind === 'raft.became-leader' &&
      before.message?.isLost &&
      before.message.from === machine
    const kept = t - before.t > STALE_US || isOvertaken ? null : before.message
    const actors =
      machine === null || updated === undefined || updated === actor
        ? before.actors
        : { ...before.actors, [machine]: updated }
    return { t, actors, registry, service, partitions, message: message ?? kept }
  }

  /** Returns the parts of a scene that show faults, as they are after an event. */
  private showFaults(before: Scene, record: TraceRecord): Pick<Scene, 'partitions' | 'service'> {
    const active = this.faults.activeAfter(record.seq)
    const serviceHost = updateServiceHost(this.serviceHost, record)
    if (active === this.active && serviceHost === this.serviceHost) return before
    this.active = active
    this.serviceHost = serviceHost
    const partitions = listPartitions(active.map(({ fault }) => fault))
    return {
      partitions: isSameJson(partitions, before.partitions) ? before.partitions : partitions,
      service: applyServiceFaults(serviceHost, active),
    }
  }

  /** Updates a participant, and keeps the mark of a blocked backend on a member whose role changes. */
  private updateWithBlockage(machine: string, current: Participant, record: TraceRecord) {
    const { kind } = record.event
    const { unblockedStatus, ...unmarked } = current
    const wasBlocked = unblockedStatus !== undefined
    const plain = wasBlocked ? { ...unmarked, status: unblockedStatus } : current
    const sample = machine === record.machine ? this.roles[record.seq] : undefined
    const told = this.updateParticipant(
      machine,
      kind === 'machine.paused' ? current : plain,
      record,
    )
    const next = sample ? withRole(told, sample) : told
    const isBlocked = kind === 'backend.blocked' || (wasBlocked && kind !== 'backend.unblocked')
    const isMarked = isBlocked && next.term !== null
    return reuseIfEqual(
      current,
      isMarked ? { ...next, status: next.status + BLOCKED, unblockedStatus: next.status } : next,
    )
  }

  private updateParticipant(
    machine: string,
    current: Participant,
    { event }: TraceRecord,
  ): Participant {
    switch (event.kind) {
      case 'machine.powered-on':
        return poweredOn(this.machines.find(({ name }) => name === machine))
      case 'machine.paused':
        this.paused.set(machine, current)
        return reuseIfEqual(current, off('paused'))
      case 'machine.resumed':
        return this.paused.get(machine) ?? current
      case 'raft.became-follower': {
        const phase = this.learners.has(event.memberId) ? 'learner' : 'follower'
        return reuseIfEqual(current, { state: 'follower', phase, status: phase, term: event.term })
      }
      case 'process.started':
        if (isEtcd(event.program)) this.servers.add(machine)
        else if (this.servers.has(machine)) return current
        return reuseIfEqual(current, applyEvent(current, event))
      case 'etcdctl.started':
      case 'etcdctl.output':
      case 'etcdctl.exited':
        return reuseIfEqual(current, this.updateLockStatus(current, event))
      default:
        return reuseIfEqual(current, applyEvent(current, event))
    }
  }

  /** Updates a client's status as its `etcdctl lock` or `etcdctl elect` progresses. */
  private updateLockStatus(current: Participant, event: EtcdctlEvent): Participant {
    const begun =
      event.kind === 'etcdctl.started'
        ? LOCK_STATUSES.get(readCommand(event).name ?? '')
        : undefined
    if (begun !== undefined) this.lockStatuses.set(event.id, begun)
    const statuses = this.lockStatuses.get(event.id)
    if (statuses === undefined || current.state !== 'running') return current
    const [wants, has] = statuses
    if (event.kind === 'etcdctl.exited') return runs('client')
    return runs('locking', begun === undefined ? has : wants)
  }
}

/**
 * Commands that hold a lock or leadership until they exit, with their waiting and holding statuses.
 */
const LOCK_STATUSES: ReadonlyMap<string, readonly [string, string]> = new Map([
  ['lock', ['waits for lock', 'holds lock']],
  ['elect', ['campaigning', 'elected']],
])

function reuseIfEqual(current: Participant, next: Participant): Participant {
  const isSame =
    current.phase === next.phase && current.status === next.status && current.term === next.term
  return isSame ? current : next
}

function runs(phase: ParticipantPhase, status: string = phase): Participant {
  return { state: 'running', phase, status, term: null }
}

function off(phase: ParticipantPhase, status: string = phase): Participant {
  return { state: 'off', phase, status, term: null }
}

/** The member's Raft has stopped, but its etcd runs on. */
export const STOPPED = runs('stopped')

/** Gives a participant the role and the term that the world has, whatever the events have said. */
function withRole(actor: Participant, { role, term, isVoter }: RoleSample): Participant {
  if (actor.phase === 'paused') return actor
  switch (role) {
    case 'proxy':
    case 'standby':
      return runs(role)
    case 'leader':
    case 'candidate':
    case 'pre-candidate':
      return { state: role === 'leader' ? role : 'candidate', phase: role, status: role, term }
    case 'follower':
    case 'snapshotting': {
      const phase = actor.phase === 'learner' && !isVoter ? 'learner' : 'follower'
      return { state: 'follower', phase, status: phase, term }
    }
    default:
      return actor.term === null ? actor : STOPPED
  }
}

function poweredOn({ isClient, isBare }: Partial<PlaybackMachine> = {}): Participant {
  if (isClient) return runs('client')
  return isBare ? runs('idle', 'on, no etcd') : off('booting')
}

function applyEvent(current: Participant, event: TraceRecord['event']): Participant {
  switch (event.kind) {
    case 'machine.powered-off':
    case 'machine.crashed':
      return OFF
    case 'config.rejected':
      return off('config-rejected', 'config rejected')
    case 'process.started':
      if (isEtcd(event.program)) return runs('starting')
      // A client-only machine.
      return event.program === 'etcdctl' && ['idle', 'booting'].includes(current.phase)
        ? runs('client')
        : current
    case 'process.exited':
      return isEtcd(event.program) ? off('exited', ETCD_EXITED) : current
    case 'discovery.failed':
      return runs('discovery-failed', formatDiscoveryFailure(event.reason))
    case 'http.requested':
      if (current.phase !== 'starting' && current.phase !== 'discovering') return current
      if (classifyExchange(event) === 'join') return runs('joining')
      return isDiscoveryHost(event.to) ? runs('discovering', 'discovering peers') : current
    case 'proxy.started':
      return runs('proxy')
    case 'standby.started':
      return runs('standby')
    case 'member.promoted':
      return current.phase === 'learner'
        ? { ...current, phase: 'follower', status: 'follower' }
        : current
    case 'raft.became-pre-candidate':
      return {
        state: 'candidate',
        phase: 'pre-candidate',
        status: 'pre-candidate',
        term: event.term,
      }
    case 'raft.became-candidate':
      return { state: 'candidate', phase: 'candidate', status: 'candidate', term: event.term }
    case 'raft.became-leader':
      return { state: 'leader', phase: 'leader', status: 'leader', term: event.term }
    case 'raft.term-started':
      return current.term === null ? current : { ...current, term: event.term }
    default:
      return current
  }
}
