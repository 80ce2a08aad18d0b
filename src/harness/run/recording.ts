import { throwIssue } from '../../base/errors.ts'
import type { SimTime } from '../../base/time.ts'
import { BUG_NAMES } from '../../world/bugs/registry.ts'
import type { PlannedStep } from '../../world/runtime/config.ts'
import type { Scenario } from '../scenario/scenario.ts'
import { bugNames, type CompileOptions } from './compile.ts'

/** What was done to a run from outside, and whether a story can tell it. */
export class Recording {
  /** Besides the scenario's own steps, in the order in which they were planned. */
  readonly steps: PlannedStep[]
  private readonly isKept: boolean
  private obstacle: string | undefined

  /** @param isKept False: nothing is remembered but that something was done. */
  constructor(isKept: boolean, from?: Recording) {
    this.isKept = isKept
    this.steps = [...(from?.steps ?? [])]
    this.obstacle = from?.obstacle
  }

  /** True when the run is more than its scenario, seed and options. */
  get hasExternalActions(): boolean {
    return this.steps.length > 0 || this.obstacle !== undefined
  }

  /** Takes a step that was planned. */
  add(step: PlannedStep): void {
    if (this.isKept) this.steps.push(step)
    else this.hinder('its steps are not kept (`keepSteps`)')
  }

  /** Takes something for which stories have no word: a half sentence about the run. */
  hinder(why: string): void {
    this.obstacle ??= why
  }

  /** A copy that goes on by itself. */
  fork(): Recording {
    return new Recording(this.isKept, this)
  }

  /**
   * The story of a run up to now.
   *
   * @throws {SimError} RUN_NOT_SERIALIZABLE when something was done for which stories have no word.
   */
  scenarioOf(run: {
    readonly scenario: Scenario
    readonly options: CompileOptions
    readonly seed: string
    readonly now: SimTime
  }): Scenario {
    if (this.obstacle !== undefined) refuseStory(this.obstacle)
    const { options, seed } = run
    // What a storm has planned is told step by step.
    const { storm: _, ...scenario } = run.scenario
    // A story takes some time.
    const endsAt = Math.max(run.now, 1)
    const done = this.steps.map(({ at, does }) => ({ at, does: [does] }))
    const named = bugNames(options).filter((name) => BUG_NAMES.includes(name))
    return {
      ...scenario,
      file: null,
      seed,
      bugs: [...new Set([...scenario.bugs, ...named])],
      // Of one moment, what the scenario does comes first: it was planned first.
      steps: [...scenario.steps, ...done]
        .filter(({ at }) => at <= endsAt)
        .sort((one, other) => one.at - other.at),
      machines: scenario.machines.map((machine) => untilEnd(machine, endsAt)),
      expect: [],
      story: { ...scenario.story, why: '', remember: '', steps: [] },
      endsAt,
    }
  }
}

function refuseStory(why: string): never {
  return throwIssue({
    code: 'RUN_NOT_SERIALIZABLE',
    message: `This run cannot be told as a story: ${why}.`,
    hint: 'Repeat it by the same calls, or leave this out.',
  })
}

type Machine = Scenario['machines'][number]

/** Without what would have come after the end: a scenario may not speak of it. */
function untilEnd(machine: Machine, endsAt: SimTime): Machine {
  const { bootsAt, datasources } = machine
  return {
    ...machine,
    bootsAt: bootsAt !== null && bootsAt > endsAt ? null : bootsAt,
    ...(datasources === undefined
      ? {}
      : { datasources: datasources.map((source) => sourceUntilEnd(source, endsAt)) }),
  }
}

function sourceUntilEnd(source: NonNullable<Machine['datasources']>[number], endsAt: SimTime) {
  const { recoversAt, ...rest } = source
  const isLate = (source.availableAt ?? 0) > endsAt
  return {
    ...rest,
    ...(isLate ? { availableAt: null } : {}),
    ...(recoversAt === undefined || recoversAt > endsAt ? {} : { recoversAt }),
  }
}
