import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { isFault } from '../../harness/scenario/steps/registry.ts'
import type { Action } from '../../world/runtime/action.ts'

/**
 * A fault with a start time and a duration. It is plain data, so it can be printed, saved and
 * shrunk.
 *
 * The action may name `leader` or `follower` instead of a machine. The role is resolved when the
 * fault is injected, and the fault is skipped if no member has it. In a partition, `*` stands for
 * all other machines and the discovery service.
 */
export interface Fault {
  /**
   * Start time in microseconds, measured from when the cluster is up or from power-on (see
   * `WorldOptions.from`).
   */
  readonly at: SimTime
  /** Time until the fault is healed, in microseconds. */
  readonly duration: SimTime
  /** The action that injects the fault. */
  readonly action: Action
}

/**
 * The invariant that the last run with a given fault list violated, for printing in
 * counterexamples.
 */
export const violatedInvariants = new WeakMap<readonly Fault[], string>()

/** Kinds that need no ID to be healed: a plain `heal`, a boot or a resume ends them. */
const HEALED_WITHOUT_ID: ReadonlySet<Action['kind']> = new Set([
  'partition-oneway',
  'block',
  'delay',
  'packet-loss',
  'duplicate',
  'reorder',
  'partition',
  'crash',
  'pause',
])

/** Advances virtual time and injects the faults of a test as they become due. */
export class FaultInjector {
  private readonly run: Simulation
  /** Faults not yet injected, sorted by start time. */
  private pending: readonly Fault[] = []
  /** IDs of injected faults that have to be healed by ID. */
  private readonly faultIds = new Set<string>()
  private memberChangeCount = 0

  constructor(run: Simulation) {
    this.run = run
  }

  /** Schedules faults, with start times relative to now. */
  schedule(faults: readonly Fault[]): void {
    const { now } = this.run
    this.pending = faults
      .map((fault) => ({ ...fault, at: now + fault.at }))
      .sort((a, b) => a.at - b.at)
  }

  /** Advances virtual time until `by`, or until `isDone` returns true. */
  advance(by: SimTime, isDone?: () => boolean): void {
    const { run } = this
    for (;;) {
      this.injectDue()
      // Stop 1 µs before the next fault, so that it is scheduled as the first event of its start
      // time.
      const next = Math.max(run.now, Math.min(by, (this.pending[0]?.at ?? Infinity) - 1))
      // Idle periods are fast-forwarded only when there is no predicate.
      if (isDone === undefined) run.runUntil(next)
      else run.runUntil(isDone, { by: next })
      if (run.now >= by || isDone?.() === true) return
    }
  }

  /** Heals all active faults, cancels the pending ones, and resumes or powers on every machine. */
  healAll(): void {
    const { run } = this
    this.pending = []
    this.apply({ kind: 'heal' })
    for (const id of this.faultIds) this.apply({ kind: 'heal', id })
    for (const { name, power, paused } of run.machines()) {
      if (paused) this.apply({ kind: 'resume', machine: name })
      if (power === 'off') this.apply({ kind: 'boot', machine: name })
    }
  }

  private injectDue(): void {
    const soon = this.run.now + 1
    const due = this.pending.filter(({ at }) => at <= soon)
    if (due.length === 0) return
    this.pending = this.pending.slice(due.length)
    for (const { action, duration } of due) {
      const resolved = this.resolve(action)
      if (resolved !== undefined)
        this.apply(isFault(resolved) ? { ...resolved, durationUs: duration } : resolved)
    }
  }

  private apply(action: Action): void {
    this.run.schedule(this.run.now, action)
  }

  /**
   * Replaces roles and `*` in an action with machine names. Returns undefined if no member has a
   * role that it names.
   */
  private resolve(action: Action): Action | undefined {
    let isUnresolved = false
    const text = JSON.stringify(action, (_, value: unknown) => {
      if (value !== 'leader' && value !== 'follower') return value
      const machine = this.findMachineWithRole(value)
      isUnresolved ||= machine === undefined
      return machine
    })
    if (isUnresolved) return undefined
    // Only strings were replaced, so the type is unchanged.
    const resolved = JSON.parse(text) as Action
    if (resolved.kind === 'partition')
      return { ...resolved, groups: this.expandWildcard(resolved.groups) }
    if (resolved.kind === 'member') return this.resolveMemberChange(resolved)
    if (!isFault(resolved) || HEALED_WITHOUT_ID.has(resolved.kind)) return resolved
    const { id = resolved.kind } = resolved
    this.faultIds.add(id)
    return { ...resolved, id }
  }

  private findMachineWithRole(role: 'leader' | 'follower'): string | undefined {
    return this.run.members().find(({ view }) => view.role === role)?.machine
  }

  private expandWildcard(groups: readonly (readonly string[])[]): readonly (readonly string[])[] {
    const { machines, discovery } = this.run.scenario
    const all = machines.map(({ name }) => name)
    if (discovery !== null) all.push('discovery')
    const named = new Set(groups.flat())
    const others = all.filter((name) => !named.has(name))
    return groups.map((group) => group.flatMap((name) => (name === '*' ? others : [name])))
  }

  /** Fills in the request ID and the addresses of a membership change. */
  private resolveMemberChange(action: Extract<Action, { readonly kind: 'member' }>): Action {
    const { change } = action
    const machine = this.run.scenario.machines.find(({ name }) => name === change.member)
    const ip = machine?.privateIpv4 ?? ''
    this.memberChangeCount += 1
    const hosts = change.kind === 'add' ? {} : { hosts: [ip] }
    return {
      ...action,
      id: `member-${this.memberChangeCount}`,
      endpoint: `http://${ip}:2379`,
      change: { ...change, ...hosts },
    }
  }
}
