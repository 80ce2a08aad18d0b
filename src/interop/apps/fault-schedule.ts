import { assertDefined } from '../../base/assert.ts'
import { formatDuration } from '../../base/text/duration.ts'
import type { Micros, SimTime } from '../../base/time.ts'
import type { Simulation } from '../../harness/engine/simulation.ts'
import { listUnstartedFaults } from '../../harness/engine/step-effects.ts'
import { parseSteps } from '../../harness/scenario/parse-steps.ts'
import type { ScenarioStep } from '../../harness/scenario/scenario.ts'
import type { Step } from '../../harness/scenario/schema.ts'
import { toHealable } from '../../harness/scenario/schema-primitives.ts'
import { markGenerated } from '../../harness/verdict/evidence/faults.ts'
import { maxStallAfter } from '../../sim/network/link.ts'
import { isDisruptive, isFault } from '../../world/actions/action-properties.ts'
import { endsLastingOutage } from '../../world/actions/active-faults.ts'
import { withoutTrigger } from '../../world/actions/triggers.ts'
import type { Scheduler } from './runtime/scheduler.ts'

/**
 * Applies the steps of the `faults` option. Their times count from the start of the test body,
 * which depends on the seed, whereas those of a scenario count from power-on.
 */
export class FaultSchedule {
  /**
   * The steps that have started, with times from power-on. Added to the steps of the scenario, they
   * give the same run.
   */
  readonly started: Step[] = []
  private readonly scheduler: Scheduler
  /** The time from which the test has cancelled the steps. */
  cancelledAt: SimTime | undefined
  /**
   * The callbacks that start the generated steps that are due at once. They are deferred so that a
   * body that begins with `stop-faults` can cancel them.
   */
  private readonly first: (() => void)[] = []
  /** Each given step as it was scheduled, or until then as it was parsed. */
  private readonly parsed = new Map<Step, readonly ScenarioStep[]>()
  private extraUs = 0
  private longestUs = 0

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  /**
   * Schedules steps whose times count from now.
   * @param parsed A result of `parseSteps`.
   */
  start(parsed: readonly ScenarioStep[]): void {
    const { scheduler } = this
    const ends = [
      ...parsed.map(endOf),
      ...scheduler.lagging.scenario.steps.map((step) => endOf(step) - scheduler.now),
    ]
    this.extraUs = 2 * Math.max(0, ...ends)
    const actions = parsed.flatMap((step) => step.actions.map(withoutTrigger))
    this.longestUs = Math.max(0, ...actions.filter(isFault).map(({ durationUs = 0 }) => durationUs))
    for (const one of parsed) {
      const { step } = assertDefined(one.written, 'an added step has its text')
      this.parsed.set(step, [one])
      // The events of the current microsecond have already run, and a step precedes all events.
      const at = scheduler.now + Math.max(1, one.at)
      const isCancelled = () => at >= (this.cancelledAt ?? Number.POSITIVE_INFINITY)
      const run = () => isCancelled() || this.apply(step, at)
      if (at > scheduler.now + 1) scheduler.schedule({ at: at - 1, run, isCancelled })
      else this.first.push(run)
    }
    if (this.first.length > 0) scheduler.after(0, () => this.startFirst())
  }

  /** Starts the steps that are due at the start of the body. They precede the body's own steps. */
  startFirst(): void {
    for (const run of this.first.splice(0)) run()
  }

  /** Returns the given faults that have not started. */
  listUnstarted(): readonly Step[] {
    const unstarted = listUnstartedFaults(this.scheduler.lagging, [...this.parsed.values()].flat())
    return [...this.parsed].flatMap(([step, own]) =>
      own.some((one) => unstarted.includes(one)) ? step : [],
    )
  }

  /**
   * The extra time that applications get because faults may slow them down: twice the time until
   * the last fault of the schedule or the scenario ends.
   */
  get extraTimeUs(): Micros {
    return this.extraUs
  }

  /** The time for which TCP's backoff can stall a connection after the faults have ended. */
  get maxStallUs(): Micros {
    return this.longestUs === 0 ? 0 : maxStallAfter(this.longestUs)
  }

  /**
   * Cancels the steps that are due from a time on, so that no new fault begins at or after a
   * test's `stop-faults` step.
   */
  cancel(from: SimTime): void {
    this.cancelledAt = Math.min(from, this.cancelledAt ?? from)
  }

  private apply(written: Step, at: SimTime): void {
    const { at: _, ...untimed } = written
    const { simulation } = this.scheduler
    const step = toHealable({ at: formatDuration(at), ...untimed })
    // A generated fault may have no effect, for example on a machine that another one has crashed.
    const parsed = markGenerated(parseSteps(step, simulation.stepScope))
    if (parsed.some((one) => revivesMachine(simulation, one))) return
    this.started.push(step)
    this.parsed.set(written, parsed)
    simulation.scheduleSteps(parsed)
  }
}

/** The search knows only the faults of the baseline, and this run may have taken down another machine. */
function revivesMachine(run: Simulation, { actions }: ScenarioStep): boolean {
  const mayHit = (target: string, machine: string) => target === machine || !run.machine(target)
  return actions
    .map(withoutTrigger)
    .some(
      (action) =>
        'machine' in action &&
        run.world.activeFaults.some(
          ({ action: fault }) =>
            endsLastingOutage(action.kind, fault) && mayHit(action.machine, fault.machine),
        ),
    )
}

/** Returns the time at which a step's faults end, or 0 if it has none. */
function endOf({ at, actions }: ScenarioStep): SimTime {
  const faults = actions
    .map(withoutTrigger)
    .filter((action) => isFault(action) || isDisruptive(action))
  return Math.max(
    0,
    ...faults.map((action) => at + (isFault(action) ? (action.durationUs ?? 0) : 0)),
  )
}
