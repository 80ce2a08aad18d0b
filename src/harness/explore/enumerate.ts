// Systematic fault injection: runs a subject (a scenario or an application test) once to record its
// steps, and then again for every combination of a step and a fault. This finds windows that are
// too narrow for random faults.
//
// The search does not depend on how a run is produced: enumerate-scenario.ts forks a simulation,
// and the test library replays application code. It covers only the ordering of events that the
// seed produces, so a result without findings does not prove that no fault can cause a failure.

import { formatCount } from '../../base/text/format-count.ts'
import { type Micros, ms, type SimTime } from '../../base/time.ts'
import type { Action } from '../../world/runtime/action.ts'
import type { ScheduledStep } from '../../world/runtime/config.ts'

/** A moment of a run after which a fault can be injected. */
export interface RunStep {
  /** Virtual time, in microseconds. */
  readonly at: SimTime
  /** The machine that took the step. */
  readonly machine: string
  /** What happened, such as `raft.voted`. */
  readonly description: string
}

/** The kinds of fault that can be injected at a step. */
export const STEP_FAULT_KINDS: readonly StepFaultKind[] = [
  'isolate',
  'outbound',
  'inbound',
  'pause',
  'crash',
]

/**
 * `isolate` cuts a machine off from the other hosts, `outbound` drops what it sends, `inbound` drops
 * what it receives, `pause` freezes it, and `crash` cuts its power and loses unsynced writes.
 */
export type StepFaultKind = 'isolate' | 'outbound' | 'inbound' | 'pause' | 'crash'

/** A temporary fault that starts right after a step. */
export interface StepFault {
  readonly kind: StepFaultKind
  /** The name of the machine that the fault affects. */
  readonly machine: string
  /** How long the fault lasts, in microseconds. */
  readonly durationUs: Micros
  /** The actions that make up the fault, with absolute times, for `Simulation.schedule`. */
  readonly steps: readonly ScheduledStep[]
}

/** A fault together with the step that it follows. */
export type InjectedFault<F = StepFault> = F & {
  /** The step after which the fault starts. */
  readonly step: RunStep
}

/** Why a run did not pass: it `failed` a check, or it was `stuck` after the faults had ended. */
export interface TrialProblem {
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
export interface Trial {
  /** Whether the run passed, and the problem if it did not. */
  readonly outcome: { readonly kind: 'passed' } | TrialProblem
  /** The steps of the run, in order. */
  readonly steps: readonly RunStep[]
}

/**
 * The scenario or test that is enumerated. It must produce the same result whenever it runs with
 * the same faults.
 */
export interface EnumerationSubject<F = StepFault> {
  /**
   * Runs the subject with the given faults, which are in time order. The first call has no faults.
   * Later calls go through the combinations depth first, in order of time.
   */
  run(faults: readonly InjectedFault<F>[]): Trial | Promise<Trial>
  /** Returns the faults to try at a step. */
  faultsAt(step: RunStep): readonly F[]
}

/** Bounds of an enumeration. */
export interface EnumerationOptions<F = StepFault> {
  /**
   * The maximum number of faults per run. With 2, each single-fault run that did not fail is
   * repeated with a second fault at each later step of that run. Default: 1.
   */
  readonly maxFaults?: 1 | 2
  /**
   * Splits the search into `total` shards and runs the one numbered `index` (from 1). A shard tries
   * every `total`th first fault. Default: the whole search.
   */
  readonly shard?: { readonly index: number; readonly total: number }
  /** Called after each run, with the counts so far. */
  readonly onProgress?: (progress: Enumeration<F>) => void
  /** Called before each run. Returning true ends the search, and the result is incomplete. */
  readonly shouldStop?: () => boolean
}

/** A run that did not pass. */
export interface EnumerationFinding<F = StepFault> {
  /**
   * The faults of the run. Empty if the subject does not pass even without faults, in which case no
   * faults are tried.
   */
  readonly faults: readonly InjectedFault<F>[]
  /** Why the run did not pass. */
  readonly outcome: TrialProblem
}

/** The progress and findings of an enumeration. */
export interface Enumeration<F = StepFault> {
  /** The number of runs with faults. */
  readonly runs: number
  /** The number of steps in the run without faults. */
  readonly steps: number
  /** The number of single faults to try in this shard. */
  readonly singleFaults: number
  /** The number of single faults that have been tried. */
  readonly singleFaultsTried: number
  /** False if the search was stopped, or if the subject does not pass without faults. */
  readonly isComplete: boolean
  /** The runs that did not pass. */
  readonly findings: readonly EnumerationFinding<F>[]
}

/** Injects every fault at every step of a subject. Exceptions from the subject are passed on. */
export async function enumerateFaults<F = StepFault>(
  subject: EnumerationSubject<F>,
  options: EnumerationOptions<F> = {},
): Promise<Enumeration<F>> {
  const { maxFaults = 1, shard = { index: 1, total: 1 }, onProgress, shouldStop } = options
  const faultsAfter = (steps: readonly RunStep[], after: SimTime): readonly InjectedFault<F>[] =>
    steps
      .filter(({ at }) => at > after)
      .flatMap((step) => subject.faultsAt(step).map((fault) => ({ ...fault, step })))
  const baseline = await subject.run([])
  const firsts = faultsAfter(baseline.steps, -1).filter(
    (_, index) => index % shard.total === shard.index - 1,
  )
  const findings: EnumerationFinding<F>[] = []
  const result = {
    runs: 0,
    steps: baseline.steps.length,
    singleFaults: firsts.length,
    singleFaultsTried: 0,
    isComplete: false,
    findings,
  }
  if (baseline.outcome.kind !== 'passed')
    return { ...result, findings: [{ faults: [], outcome: baseline.outcome }] }

  /**
   * Runs the scenario or test with the faults in `earlier` plus `fault`. If a run may have more
   * faults, recurses with each fault that can follow. Returns false if the search was stopped.
   */
  const tryFault = async (
    earlier: readonly InjectedFault<F>[],
    fault: InjectedFault<F>,
  ): Promise<boolean> => {
    if (shouldStop?.() === true) return false
    const faults = [...earlier, fault]
    const { outcome, steps } = await subject.run(faults)
    result.runs += 1
    if (outcome.kind !== 'passed') findings.push({ faults, outcome })
    onProgress?.(result)
    if (faults.length === maxFaults || outcome.kind === 'failed') return true
    for (const next of faultsAfter(steps, fault.step.at))
      if (!(await tryFault(faults, next))) return false
    return true
  }
  for (const fault of firsts) {
    if (!(await tryFault([], fault))) return result
    result.singleFaultsTried += 1
  }
  return { ...result, isComplete: true }
}

/** Options for `createStepFaults`. */
export interface StepFaultOptions {
  /** The machines to inject faults into. */
  readonly machines: readonly string[]
  /** The hosts that `isolate` cuts a machine off from. May include the machine itself. */
  readonly hosts: readonly string[]
  /** The kinds of fault to create. Default: all kinds. */
  readonly kinds?: readonly StepFaultKind[]
  /** How long each fault lasts, in microseconds. */
  readonly durationUs: Micros
}

/** Returns each kind of fault for each machine, starting in the microsecond after a step. */
export function createStepFaults(step: RunStep, options: StepFaultOptions): readonly StepFault[] {
  const { machines, hosts, kinds = STEP_FAULT_KINDS, durationUs } = options
  const at = step.at + 1
  return machines.flatMap((machine) => {
    const actions: Readonly<Record<StepFaultKind, Action>> = {
      isolate: {
        kind: 'partition',
        groups: [[machine], hosts.filter((host) => host !== machine)],
        durationUs,
      },
      outbound: { kind: 'partition-oneway', from: machine, to: '*', durationUs },
      inbound: { kind: 'partition-oneway', from: '*', to: machine, durationUs },
      pause: { kind: 'pause', machine, durationUs },
      crash: { kind: 'crash', machine, disk: 'unsynced-lost', durationUs },
    }
    // A bare machine has no systemd, so etcd must be restarted explicitly after a crash.
    const respawn = { at: at + durationUs + ms(1), action: { kind: 'respawn', machine } } as const
    return kinds.map((kind) => {
      return {
        kind,
        machine,
        durationUs,
        steps: [{ at, action: actions[kind] }, ...(kind === 'crash' ? [respawn] : [])],
      }
    })
  })
}

/** Formats what was tried, such as `80 runs: 80 faults at 20 steps`. */
export function formatEnumeration({
  runs,
  steps,
  singleFaults,
  singleFaultsTried,
  isComplete,
}: Enumeration): string {
  const tried = isComplete
    ? formatCount(singleFaults, 'fault')
    : `${singleFaultsTried} of ${singleFaults} faults`
  const pairs =
    runs > singleFaultsTried ? ', each followed by a second fault at every later step' : ''
  return `${formatCount(runs, 'run')}: ${tried} at ${formatCount(steps, 'step')}${pairs}`
}
