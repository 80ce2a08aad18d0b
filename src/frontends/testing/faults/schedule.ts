import { formatDuration } from '../../../base/text/duration.ts'
import type { Micros, SimTime } from '../../../base/time.ts'
import { markGenerated } from '../../../harness/run/evidence/faults.ts'
import { parseSteps } from '../../../harness/scenario/parse-steps.ts'
import type { ScenarioStep } from '../../../harness/scenario/scenario.ts'
import type { Step } from '../../../harness/scenario/schema.ts'
import { isDisruptive, isFault } from '../../../world/runtime/action-properties.ts'
import { withoutTrigger } from '../../../world/runtime/triggers.ts'
import type { Scheduler } from '../runtime/scheduler.ts'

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
  private isCancelled = false
  private extraUs = 0

  constructor(scheduler: Scheduler) {
    this.scheduler = scheduler
  }

  /**
   * Schedules steps whose times count from now.
   * @throws {SimError} The `SCENARIO_*` codes.
   */
  start(faults: readonly Step[]): void {
    const { scheduler } = this
    const parsed = parseSteps(faults, { ...scheduler.simulation.stepScope, now: 0 })
    const ends = [
      ...parsed.map(endOf),
      ...scheduler.lagging.scenario.steps.map((step) => endOf(step) - scheduler.now),
    ]
    this.extraUs = 2 * Math.max(0, ...ends)
    for (const [index, step] of faults.entries()) {
      // The events of the current microsecond have already run, and a step precedes all events.
      const at = scheduler.now + Math.max(1, parsed[index]?.at ?? 0)
      const run = () => this.apply(step, at)
      if (at === scheduler.now + 1) run()
      else scheduler.schedule({ at: at - 1, run, isCancelled: () => this.isCancelled })
    }
  }

  /**
   * The extra time that applications get because faults may slow them down: twice the time until
   * the last fault of the schedule or the scenario ends.
   */
  get extraTimeUs(): Micros {
    return this.extraUs
  }

  /**
   * Cancels the steps that have not started, so that no new fault begins after a test has applied
   * `heal: true`.
   */
  cancel(): void {
    this.isCancelled = true
  }

  private apply({ at: _, ...untimed }: Step, at: SimTime): void {
    const { simulation } = this.scheduler
    const step = { at: formatDuration(at), ...untimed }
    this.started.push(step)
    // A generated fault may have no effect, for example on a machine that another one has crashed.
    simulation.scheduleSteps(markGenerated(parseSteps(step, simulation.stepScope)))
  }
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
