import type { SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/run/simulation.ts'
import { isFault } from '../../harness/scenario/steps/registry.ts'
import type { Action } from '../../world/runtime/action.ts'

/**
 * Something that goes wrong for a while: plain data that can be printed, saved and shrunk.
 *
 * In place of a machine it may name `leader` or `follower`: whoever that is when it strikes; it strikes nobody when
 * there is none. In a partition `*` is every other machine, and the discovery service.
 */
export interface Fault {
  /** From the moment when the cluster is up, or from power-on: see `from`. */
  readonly at: SimTime
  readonly lasts: SimTime
  readonly does: Action
}

/** What invariant broke in the last world with these faults: a counterexample tells it. */
export const brokenWith = new WeakMap<readonly Fault[], string>()

/** Faults that end when links heal, or when their machine boots or goes on. */
const WITHOUT_NAME: ReadonlySet<string> = new Set([
  ...['cut', 'block', 'slow', 'lose', 'duplicate', 'reorder', 'partition'],
  ...['crash', 'pause'],
])

/** Lets faults strike while time passes. */
export class FaultPlan {
  private readonly run: Simulation
  /** Those to come, by time. */
  private coming: readonly Fault[] = []
  /** Names of faults that have struck. */
  private readonly named = new Set<string>()
  private members = 0

  constructor(run: Simulation) {
    this.run = run
  }

  /** Takes faults whose times count from now on. */
  begin(faults: readonly Fault[]): void {
    const { now } = this.run
    this.coming = faults
      .map((fault) => ({ ...fault, at: now + fault.at }))
      .sort((one, other) => one.at - other.at)
  }

  /** Lets time pass, until `by` or until something has happened. */
  advance(by: SimTime, happened?: () => boolean): void {
    const { run } = this
    for (;;) {
      this.strike()
      // The last microsecond before a fault: it is planned as the first thing of its own.
      const next = Math.max(run.now, Math.min(by, (this.coming[0]?.at ?? Infinity) - 1))
      // Without a predicate quiet times are leapt over.
      if (happened === undefined) run.runUntil(next)
      else run.runUntil(happened, { by: next })
      if (run.now >= by || happened?.() === true) return
    }
  }

  /** Ends what is at work, forgets what was still to come, and powers all machines on. */
  endAll(): void {
    const { run } = this
    this.coming = []
    this.act({ kind: 'heal' })
    for (const id of this.named) this.act({ kind: 'heal', id })
    for (const { name, power, paused } of run.machines()) {
      if (paused) this.act({ kind: 'resume', machine: name })
      if (power === 'off') this.act({ kind: 'boot', machine: name })
    }
  }

  private strike(): void {
    const soon = this.run.now + 1
    const due = this.coming.filter(({ at }) => at <= soon)
    if (due.length === 0) return
    this.coming = this.coming.slice(due.length)
    for (const { does, lasts } of due) {
      const found = this.settle(does)
      if (found !== undefined) this.act(isFault(found) ? { ...found, lastsUs: lasts } : found)
    }
  }

  private act(does: Action): void {
    this.run.plan(this.run.now, does)
  }

  /** The fault with the names of machines that it strikes now; undefined when it strikes nobody. */
  private settle(does: Action): Action | undefined {
    let isVain = false
    const text = JSON.stringify(does, (_, value: unknown) => {
      if (value !== 'leader' && value !== 'follower') return value
      const machine = this.playing(value)
      isVain ||= machine === undefined
      return machine
    })
    if (isVain) return undefined
    // The same fields with values of the same types.
    const found = JSON.parse(text) as Action
    if (found.kind === 'partition') return { ...found, groups: this.wholeGroups(found.groups) }
    if (found.kind === 'member') return this.memberChange(found)
    if (!isFault(found) || WITHOUT_NAME.has(found.kind)) return found
    const { id = found.kind } = found
    this.named.add(id)
    return { ...found, id }
  }

  private playing(role: 'leader' | 'follower'): string | undefined {
    return this.run.members().find(({ view }) => view.role === role)?.machine
  }

  private wholeGroups(groups: readonly (readonly string[])[]): readonly (readonly string[])[] {
    const { machines, discovery } = this.run.scenario
    const all = machines.map(({ name }) => name)
    if (discovery !== null) all.push('discovery')
    const named = new Set(groups.flat())
    const others = all.filter((name) => !named.has(name))
    return groups.map((group) => group.flatMap((name) => (name === '*' ? others : [name])))
  }

  /** A change of the members with the addresses of the machine that it is about. */
  private memberChange(does: Extract<Action, { readonly kind: 'member' }>): Action {
    const { change } = does
    const machine = this.run.scenario.machines.find(({ name }) => name === change.member)
    const ip = machine?.privateIpv4 ?? ''
    this.members += 1
    const hosts = change.kind === 'add' ? {} : { hosts: [ip] }
    return {
      ...does,
      id: `member-${this.members}`,
      endpoint: `http://${ip}:2379`,
      change: { ...change, ...hosts },
    }
  }
}
