import { formatAction, formatHealedFault } from '../../../analysis/render/format-action.ts'
import { throwIssue } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { type Micros, seconds } from '../../../base/time.ts'
import { findLeader } from '../../../sim/host/cluster-status.ts'
import {
  hasProperty,
  isFault,
  isKnownAction,
  isRequestAction,
} from '../../../world/runtime/action-properties.ts'
import { DISCOVERY_HOST, isDiscoveryHost } from '../../../world/runtime/host-roles.ts'
import { requireHost } from '../cluster.ts'
import { toMicros } from '../duration.ts'
import type { Call, CallListener } from '../network/calls.ts'
import { validateOptions } from '../options.ts'
import type { Apps } from '../runtime/apps.ts'
import { outsideApps, type Runtime } from '../runtime/process.ts'
import {
  type AppFaultAction,
  type Fault,
  type FaultAction,
  type FaultTrigger,
  formatLiteral,
} from './fault.ts'
import { FAULT_KIND_SPECS, FAULT_KINDS } from './kinds.ts'
import { Maintenance } from './maintenance.ts'

const ROLES: ReadonlySet<unknown> = new Set(['leader', 'follower', 'caller', 'callee'])
const MIN_IDLE_US = seconds(1)
const MAX_LISTED_PATHS = 10

interface AppFaultContext {
  readonly runtime: Runtime
  readonly apps: Apps
  readonly maintenance: Maintenance
  readonly host: string
}

/**
 * For each kind of application fault, a function that injects the fault. The function returns a
 * callback that heals the fault, or undefined if there is nothing to heal.
 */
const APP_FAULTS: Readonly<
  Record<AppFaultAction['kind'], (context: AppFaultContext) => (() => void) | undefined>
> = {
  'reset-connections'({ runtime, host }) {
    for (const server of runtime.network.connectionsOf(host)) server.fail('ECONNRESET', true)
    return undefined
  },
  'lose-response'({ runtime: { network }, host }) {
    const fault = ({ caller, callee }: Call) =>
      caller === host || callee === host ? 'lost' : undefined
    network.calls.responseFaults.add(fault)
    return () => network.calls.responseFaults.delete(fault)
  },
  'half-open'({ runtime, host }) {
    for (const server of runtime.network.connectionsOf(host)) server.fail('ETIMEDOUT')
    return undefined
  },
  'idle-drop'({ runtime: { network, scheduler }, host }) {
    const idle = network
      .connectionsOf(host)
      .filter(({ lastActiveAt }) => scheduler.now - lastActiveAt >= MIN_IDLE_US)
      .flatMap((server) => [server, server.peer ?? server])
    for (const socket of idle) socket.forgottenUntil = Number.POSITIVE_INFINITY
    return () => {
      for (const socket of idle) socket.forgottenUntil = scheduler.now
    }
  },
  'pause-app': ({ apps, host }) => apps.pause(host),
  'kill-app': ({ apps, host }) => apps.killUntilReleased(host),
  compact: ({ maintenance }) => void maintenance.compact(),
  'replace-member': ({ maintenance, host }) => maintenance.replaceMember(host),
}

const isCallOf = (call: Call, of: string): boolean =>
  of === 'stream' ? call.isStream : call.path.includes(of)

const isAppFault = (action: FaultAction): action is AppFaultAction =>
  Object.hasOwn(APP_FAULTS, action.kind)

/** Injects the faults of a test as they become due, and records all faults in the timeline. */
export class FaultInjector {
  private readonly runtime: Runtime
  private readonly apps: Apps
  private readonly maintenance: Maintenance
  /** IDs of injected faults that have to be healed by ID. */
  private readonly faultIds = new Set<string>()
  private readonly healers = new Set<() => void>()
  /** The `FaultTrigger.of` values of all scheduled faults. */
  private readonly selectors = new Set<string>()
  /** Incremented to cancel the faults that have not started. */
  private epoch = 0

  constructor(runtime: Runtime, apps: Apps) {
    this.runtime = runtime
    this.apps = apps
    this.maintenance = new Maintenance(runtime.scheduler)
    const { scheduler, timeline } = runtime
    scheduler.on('action.applied', ({ event: { action } }) => {
      const isTraffic = isRequestAction(action) || hasProperty(action, 'traffic')
      if (!isTraffic && action.kind !== 'boot') timeline.add('fault', '', formatAction(action))
    })
    scheduler.on('fault.healed', ({ event }) =>
      timeline.add('fault', '', formatHealedFault(event.action)),
    )
    scheduler.on('raft.became-leader', ({ machine }) => {
      if (!isDiscoveryHost(machine)) timeline.add('cluster', machine ?? '', "becomes etcd's leader")
    })
  }

  /**
   * Schedules a fault, with its start time relative to now.
   * @throws {SimError} TESTING_BAD_FAULT, TESTING_BAD_DURATION, TESTING_UNKNOWN_MACHINE.
   */
  schedule(fault: Fault): void {
    validateShape(fault)
    validateOptions('a fault', fault, { at: true, on: true, duration: true, action: true })
    validateOptions('a trigger', fault.on ?? {}, { step: true, nth: true, of: true })
    validateAction(fault.action)
    const { scheduler } = this.runtime
    const { at, on, duration, action } = fault
    const durationUs =
      duration === undefined ? Number.POSITIVE_INFINITY : toMicros(duration, 'fault duration')
    if (isAppFault(action) && 'host' in action && !ROLES.has(action.host)) {
      requireHost(scheduler.lagging.scenario, action.host)
    }
    if (on?.of !== undefined) this.selectors.add(on.of)
    const { epoch } = this
    const inject = (call?: Call): void => {
      if (epoch === this.epoch) this.inject(action, durationUs, call)
    }
    const delay = toMicros(at, 'fault time')
    if (on !== undefined) scheduler.after(delay, () => this.arm(on, inject))
    else if (delay === 0) inject()
    else scheduler.after(delay, inject)
  }

  /** Heals all active faults, cancels the pending ones, and resumes or powers on every machine. */
  healAll(): void {
    this.epoch += 1
    for (const heal of this.healers) heal()
    this.runtime.scheduler.apply({ kind: 'heal' })
    for (const id of this.faultIds) this.runtime.scheduler.apply({ kind: 'heal', id })
    for (const { name, power, paused } of this.runtime.scheduler.simulation.machines()) {
      if (paused) this.runtime.scheduler.apply({ kind: 'resume', machine: name })
      if (power === 'off' && name !== this.maintenance.replacing)
        this.runtime.scheduler.apply({ kind: 'boot', machine: name })
    }
  }

  /** @throws {SimError} TESTING_UNUSED_TRIGGER if a trigger selects none of the run's calls. */
  requireTriggersMatched(): void {
    const calls = this.runtime.network.calls.all
    const unused = [...this.selectors].find((of) => !calls.some((call) => isCallOf(call, of)))
    if (unused === undefined) return
    const paths = [...new Set(calls.map(({ path }) => path))].slice(0, MAX_LISTED_PATHS)
    throwIssue({
      code: 'TESTING_UNUSED_TRIGGER',
      message: `A fault was never injected, because no call matched of: '${unused}'.`,
      hint: `Use a part of the path of a call. The test called: ${paths.join(', ') || 'nothing'}.`,
    })
  }

  /** True while a member is being replaced. A replacement continues after `healAll`. */
  get isReplacingMember(): boolean {
    return this.maintenance.replacing !== undefined
  }

  private arm({ step, nth = 1, of = '' }: FaultTrigger, inject: (call: Call) => void): void {
    const { network, scheduler } = this.runtime
    const armedAt = scheduler.now
    let left = nth
    const listener: CallListener = (reached, call) => {
      if (reached !== step || call.at < armedAt || !isCallOf(call, of)) return
      left -= 1
      if (left > 0) return
      network.calls.listeners.delete(listener)
      // Inject a request fault immediately, because a server in an application could respond before
      // the scheduler's next task.
      if (step === 'request') outsideApps(() => inject(call))
      else scheduler.after(0, () => inject(call))
    }
    network.calls.listeners.add(listener)
  }

  private inject(unresolved: FaultAction, durationUs: Micros, call: Call | undefined): void {
    const action = this.resolveRoles(unresolved, call)
    if (action === undefined) return
    if (isAppFault(action)) {
      this.injectAppFault(action, durationUs)
      return
    }
    const hosts = this.runtime.scheduler.lagging.machines().map(({ name }) => name)
    if ('machine' in action && 'machine' in unresolved && ROLES.has(unresolved.machine)) {
      if (!hosts.includes(action.machine ?? '')) return
    }
    if (action.kind === 'member') this.maintenance.changeMembership(action.change, action.timeoutUs)
    else if (!isFault(action)) this.runtime.scheduler.apply(action)
    else {
      // `healAll` ends link faults with a plain `heal`, and outages with a boot or a resume.
      const needsId = !hasProperty(action, 'link') && !hasProperty(action, 'outage')
      const id = action.id ?? (needsId ? action.kind : undefined)
      if (id !== undefined) this.faultIds.add(id)
      this.runtime.scheduler.apply({
        ...action,
        ...(action.kind === 'partition' ? { groups: this.expandWildcard(action.groups) } : {}),
        ...(id === undefined ? {} : { id }),
        ...(Number.isFinite(durationUs) ? { durationUs } : {}),
      })
    }
  }

  private injectAppFault(action: AppFaultAction, durationUs: Micros): void {
    const { runtime, apps, maintenance } = this
    const host = 'host' in action ? action.host : ''
    // Never kill or pause applications on `operator`, where the test's own clients run.
    if (host === 'operator' && (action.kind === 'kill-app' || action.kind === 'pause-app')) return
    const name = `${action.kind} ${host}`.trimEnd()
    const isInstant = ['reset-connections', 'half-open', 'compact'].includes(action.kind)
    const period =
      isInstant || !Number.isFinite(durationUs) ? '' : ` for ${formatDuration(durationUs)}`
    runtime.timeline.add('fault', '', `${name}${period}`)
    const undo = APP_FAULTS[action.kind]({ runtime, apps, maintenance, host })
    if (undo === undefined) return
    const heal = (): void => {
      if (!this.healers.delete(heal)) return
      runtime.timeline.add('fault', '', `healed: ${name}`)
      undo()
    }
    this.healers.add(heal)
    if (Number.isFinite(durationUs)) runtime.scheduler.after(durationUs, heal)
  }

  /**
   * Replaces the roles in an action, such as `leader`, with host names. Returns undefined if a role
   * has no host.
   */
  private resolveRoles(action: FaultAction, call: Call | undefined): FaultAction | undefined {
    let isUnresolved = false
    const text = JSON.stringify(action, (_, value: unknown) => {
      if (!ROLES.has(value)) return value
      const host = this.findHost(value, call)
      isUnresolved ||= host === undefined
      return host
    })
    // Only strings were replaced, so the type is unchanged.
    return isUnresolved ? undefined : (JSON.parse(text) as FaultAction)
  }

  private findHost(role: unknown, call: Call | undefined): string | undefined {
    if (role === 'caller' || role === 'callee') return call?.[role]
    const members = this.runtime.scheduler.simulation.members()
    if (role === 'leader') return findLeader(members)?.machine
    return members.find(({ view }) => view.role === 'follower')?.machine
  }

  private expandWildcard(groups: readonly (readonly string[])[]): readonly (readonly string[])[] {
    const { machines, discovery } = this.runtime.scheduler.lagging.scenario
    const all = [...machines.map(({ name }) => name), 'operator']
    if (discovery !== null) all.push(DISCOVERY_HOST)
    const named = new Set(groups.flat())
    const running = this.runtime.scheduler.simulation.members().map(({ machine }) => machine)
    const members = machines
      .filter(({ name, bare }) => !bare || running.includes(name))
      .map(({ name }) => name)
    const expand = (name: string): readonly string[] => {
      if (name !== '*' && name !== 'peers') return [name]
      return (name === '*' ? all : members).filter((host) => !named.has(host))
    }
    return groups.map((group) => group.flatMap(expand))
  }
}

function validateShape(fault: Fault): void {
  const { step, nth = 1 } = fault?.on ?? { step: 'request' }
  const isTriggerValid =
    (step === 'request' || step === 'response') && Number.isInteger(nth) && nth > 0
  if (typeof fault?.action?.kind === 'string' && isTriggerValid) return
  throwIssue({
    code: 'TESTING_BAD_FAULT',
    message: `Invalid fault ${JSON.stringify(fault)}.`,
    hint: "Write a fault as { at: '1s', on: { step: 'response', nth: 2 }, duration: '5s', action: { kind: 'pause', machine: 'm1' } }, where on and duration are optional.",
  })
}

/**
 * Checks that an action has a known kind, and all the fields of a generated action of that kind.
 */
function validateAction(action: FaultAction): void {
  const kind = FAULT_KINDS.find((name) => name === action.kind)
  const example = kind && FAULT_KIND_SPECS[kind].createAction('m1', 0.5)
  const isKnown = isAppFault(action) || isKnownAction(action)
  const fields = example?.kind === action.kind ? Object.keys(example) : []
  if (isKnown && fields.every((field) => field in action)) return
  throwIssue({
    code: 'TESTING_BAD_FAULT',
    message: `Invalid action ${formatLiteral(action)}.`,
    hint: example
      ? `Write it like ${formatLiteral(example)}.`
      : `Use a kind such as ${FAULT_KINDS.join(', ')}.`,
  })
}
