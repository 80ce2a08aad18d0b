// Systematic fault injection: runs a subject (a scenario or an application test) once to record its
// steps, and then again for every combination of a step and a fault. This finds windows that are
// too narrow for random faults.
//
// The search does not depend on how a run is produced: enumerate-scenario.ts forks a simulation,
// and the test library replays application code. It covers only the ordering of events that the
// seed produces, so a result without findings does not prove that no fault can cause a failure.

import { formatDuration } from '../../base/text/duration.ts'
import { type Micros, ms, type SimTime } from '../../base/time.ts'
import type { FaultCounts } from '../run/evidence/faults.ts'
import type { Scenario } from '../scenario/scenario.ts'
import type { Step } from '../scenario/schema.ts'

/** A moment of a run after which a fault can be injected. */
export interface InjectionPoint {
  /** Virtual time, in microseconds. */
  readonly at: SimTime
  /** The machine that took the step. */
  readonly machine: string
  /** What happened, such as `raft.voted`. */
  readonly description: string
  /** The machines that are powered on, and so can be the target of a fault. */
  readonly targets: readonly string[]
}

/** The types of scenario step that can be injected at a step of a run. */
export const PLACED_FAULT_KINDS = ['isolate', 'partition-oneway', 'pause', 'crash'] as const

export type PlacedFaultKind = (typeof PLACED_FAULT_KINDS)[number]

/** A temporary fault that starts right after a step. */
export interface PlacedFault {
  /** The type of the fault's step and its arguments, such as `crash m1`. */
  readonly label: string
  /** The scenario steps that make up the fault. */
  readonly steps: readonly Step[]
}

/** A fault together with the step that it follows. */
export type InjectedFault<F = PlacedFault> = F & {
  /** The step after which the fault starts. */
  readonly step: InjectionPoint
}

/** Why a run did not pass: it `failed` a check, or it was `stuck` after the faults had ended. */
export interface SubjectProblem {
  readonly kind: 'failed' | 'stuck'
  /**
   * The name of the violated invariant or known upstream bug. Runs with the same name are reported
   * together.
   */
  readonly name: string
  /** A description of the problem, for reports. */
  readonly message: string
}

/** The result of one run. */
export interface SubjectResult {
  /** Whether the run passed, and the problem if it did not. */
  readonly outcome: { readonly kind: 'passed' } | SubjectProblem
  /** The steps of the run, in order. */
  readonly steps: readonly InjectionPoint[]
  /** The counts of the injected faults, if the subject reports them. */
  readonly counts?: FaultCounts
}

/**
 * The scenario or test that is enumerated. It must produce the same result whenever it runs with
 * the same faults.
 */
export interface EnumerationSubject<F = PlacedFault> {
  /**
   * Runs the subject with the given faults, which are in time order. The first call has no faults.
   * Later calls go through the combinations depth first, in order of time.
   */
  run(faults: readonly InjectedFault<F>[]): SubjectResult | Promise<SubjectResult>
  /** Returns the faults to try at a step. */
  faultsAt(step: InjectionPoint): readonly F[]
}

/** Bounds of an enumeration. */
export interface EnumerationOptions {
  /**
   * The maximum number of faults per run. With 2, each single-fault run that did not fail is
   * repeated with a second fault at each later step of that run. Default: 1.
   */
  readonly maxFaults?: 1 | 2
  /** Called after each run. Returning true ends the search. */
  readonly shouldStop?: () => boolean
}

/** The faults of one run and how it ended. */
export interface FaultRun<F = PlacedFault> {
  readonly faults: readonly InjectedFault<F>[]
  readonly outcome: SubjectResult['outcome']
  readonly counts?: FaultCounts | undefined
}

/** Returns the faults that can be injected at the steps later than `after`, in order of time. */
export function listFaults<F>(
  subject: EnumerationSubject<F>,
  steps: readonly InjectionPoint[],
  after: SimTime = -1,
): readonly InjectedFault<F>[] {
  return steps
    .filter(({ at }) => at > after)
    .flatMap((step) => subject.faultsAt(step).map((fault) => ({ ...fault, step })))
}

/**
 * Runs a subject with the given faults. If the run does not fail and may have more faults,
 * continues with each fault that can follow.
 */
export async function* runWithFaults<F>(
  subject: EnumerationSubject<F>,
  faults: readonly InjectedFault<F>[],
  maxFaults: number,
): AsyncGenerator<FaultRun<F>> {
  const { outcome, steps, counts } = await subject.run(faults)
  yield { faults, outcome, counts }
  const mayContinue = faults.length === 0 ? outcome.kind === 'passed' : outcome.kind !== 'failed'
  if (!mayContinue || faults.length === maxFaults) return
  for (const next of listFaults(subject, steps, faults.at(-1)?.step.at)) {
    yield* runWithFaults(subject, [...faults, next], maxFaults)
  }
}

/**
 * Injects every fault at every step of a subject. Injects nothing if the subject's run without
 * faults does not pass. Returns the number of runs with faults. Exceptions from the subject are
 * passed on.
 */
export async function enumerateFaults<F = PlacedFault>(
  subject: EnumerationSubject<F>,
  { maxFaults = 1, shouldStop }: EnumerationOptions = {},
): Promise<{ readonly runs: number }> {
  let runs = 0
  for await (const { faults } of runWithFaults(subject, [], maxFaults)) {
    if (faults.length > 0) runs += 1
    if (shouldStop?.() === true) break
  }
  return { runs }
}

/** Options for `createPlacedFaults`. */
export interface PlacedFaultOptions {
  readonly scenario: Pick<Scenario, 'machines' | 'discovery'>
  /** The kinds of fault to create. Default: all kinds. */
  readonly kinds?: readonly PlacedFaultKind[] | undefined
  /** How long each fault lasts, in microseconds. */
  readonly durationUs: Micros
  /** The time that the `at` of the generated scenario steps is relative to. Default: 0. */
  readonly origin?: SimTime
}

/**
 * Returns each kind of fault for each target, starting in the microsecond after a step. A one-way
 * partition is tried in both directions, and a crash with and without the loss of unsynced writes.
 */
export function createPlacedFaults(
  step: InjectionPoint,
  options: PlacedFaultOptions,
): readonly PlacedFault[] {
  const { scenario, kinds = PLACED_FAULT_KINDS, durationUs, origin = 0 } = options
  const at = step.at + 1 - origin
  const create = (label: string, fault: Step, after: readonly Step[] = []): PlacedFault => ({
    label,
    steps: [{ at: formatDuration(at), ...fault, duration: formatDuration(durationUs) }, ...after],
  })
  const hasOtherHosts = scenario.machines.length > 1 || scenario.discovery !== null
  return step.targets.flatMap((machine) => {
    // A bare machine has no systemd, so etcd must be restarted explicitly after a crash.
    const isBare = scenario.machines.some(({ name, bare }) => name === machine && bare)
    const restartAt = formatDuration(at + durationUs + ms(1))
    const restart = isBare ? [{ at: restartAt, start: machine, 'allow-failure': true }] : []
    const faults: Readonly<Record<PlacedFaultKind, readonly PlacedFault[]>> = {
      isolate: hasOtherHosts ? [create(`isolate ${machine}`, { isolate: machine })] : [],
      'partition-oneway': [
        create(`partition-oneway from ${machine}`, {
          'partition-oneway': { from: machine, to: '*' },
        }),
        create(`partition-oneway to ${machine}`, {
          'partition-oneway': { from: '*', to: machine },
        }),
      ],
      pause: [create(`pause ${machine}`, { pause: machine })],
      crash: [
        create(`crash ${machine}`, { crash: machine }, restart),
        create(
          `crash ${machine} (disk: unsynced-lost)`,
          { crash: { machine, disk: 'unsynced-lost' } },
          restart,
        ),
      ],
    }
    return kinds.flatMap((kind) => faults[kind])
  })
}
