import { renderDivergence } from '../../../analysis/render/divergence.ts'
import { formatDiagnosis } from '../../../analysis/render/format-diagnosis.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { formatCount } from '../../../base/text/format-count.ts'
import { classifyRun } from '../../../harness/explore/classify-run.ts'
import type { DeterminismResult } from '../../../harness/run/determinism-check.ts'
import { formatFailureDetails, type RunFailure } from '../../../harness/run/failure.ts'
import type { Run } from '../../../harness/run/run.ts'
import type { RunTotals } from '../../../harness/run/totals.ts'
import { explainFirstFailure } from '../../../harness/run/view/violation-timeline.ts'
import { hashEvents } from '../../../world/trace/ndjson.ts'
import { loadDiagnosis } from '../load-diagnosis.ts'
import { formatSeedList } from '../seed-range.ts'

/** The result of one run. Plain JSON data, so that a worker process can send it. */
export interface RunReport {
  readonly name: string
  /** The scenario as the user named it. Can be passed to another command. */
  readonly file: string
  readonly seed: string
  /**
   * `expected-failure`: the run failed, and the scenario or a known upstream bug says that it
   * should. `crashed`: the worker process exited before reporting the run.
   */
  readonly verdict: 'passed' | 'failed' | 'expected-failure' | 'crashed'
  /** The name of the known upstream bug that explains an expected failure, if one does. */
  readonly knownBug?: string
  /** Null if the worker crashed. */
  readonly stats: RunStats | null
  /**
   * Failure reasons, as full sentences: one for each of `failures`, in order, then any remarks on
   * the run as a whole. Empty if the run passed.
   */
  readonly reasons: readonly string[]
  readonly failures: readonly RunFailure[]
  /** Null if the worker crashed. */
  readonly totals: RunTotals | null
  /** See `Run.warnings`. */
  readonly warnings: readonly string[]
  /**
   * Additional lines about a failure: diverging events, the timeline of a violation, and diagnoses.
   */
  readonly details: readonly string[]
  /**
   * One string per diagnosis, with its cause, effects, fix and verification. Empty if the run
   * passed.
   */
  readonly diagnoses: readonly string[]
  /** Result of the `--baseline` comparison, or null without that option. */
  readonly comparison: BaselineComparison | null
  /** The command that reproduces the run. Always starts with plain `etcdsim`. */
  readonly reproCommand: string
  /**
   * Coverage points that a fuzz run reached. Present only in `--resume` files, for `merge-reports`.
   */
  readonly coverage?: readonly string[]
}

export interface RunStats {
  /** Virtual time, in microseconds. */
  readonly endedAt: number
  readonly events: number
  readonly fingerprint: string
  /** Hash of the trace events only. Null if no reporter prints it. */
  readonly traceHash: string | null
  /** Wall-clock duration of the run. */
  readonly seconds: number
}

/** How a run's trace compares with the baseline trace written by etcdsim `version`. */
export type BaselineComparison =
  | { readonly kind: 'same' | 'missing'; readonly version: string }
  /** `message` describes the first difference. */
  | { readonly kind: 'changed'; readonly version: string; readonly message: string }

/** Inputs to a report that the `Run` itself does not hold. */
export interface RunReportInputs {
  readonly determinism: DeterminismResult | null
  readonly comparison: BaselineComparison | null
  readonly seconds: number
  readonly needsTraceHash: boolean
}

async function describeCauses(run: Run): Promise<readonly (readonly string[])[]> {
  await loadDiagnosis()
  return run.verifyFixes().map(formatDiagnosis)
}

export async function createRunReport(run: Run, inputs: RunReportInputs): Promise<RunReport> {
  const { scenario, seed, end, fingerprint, verdict, reproCommand, trace } = run
  const { determinism, comparison, seconds, needsTraceHash } = inputs
  const details = determinism === null ? [] : formatNondeterminism(determinism)
  const failures = verdict.kind === 'passed' ? [] : verdict.reasons
  const { outcome, remarks, knownBug } = classifyRun(run)
  const runReasons = [...failures, ...remarks]
  const reasons = details.length === 0 ? runReasons : [...runReasons, NONDETERMINISM_MESSAGE]
  const isExpected = outcome === 'expected-failure' || knownBug !== undefined
  const diagnoses = reasons.length === 0 || isExpected ? [] : await describeCauses(run)
  const timeline = reasons.length === 0 ? [] : explainFirstFailure(run)
  const timelineLines =
    timeline.length === 0
      ? []
      : ['Events leading to the failure:', ...timeline.map((line) => `  ${line}`)]
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    verdict: details.length === 0 ? outcome : 'failed',
    ...(knownBug === undefined ? {} : { knownBug }),
    stats: {
      endedAt: end.at,
      events: end.events,
      fingerprint,
      traceHash: needsTraceHash ? hashEvents(trace) : null,
      seconds,
    },
    reasons,
    failures: run.failures,
    totals: run.totals,
    warnings: reasons.length === 0 ? run.warnings : [],
    details: [...details, ...timelineLines, ...diagnoses.flat()],
    diagnoses: diagnoses.map((lines) => lines.join(' ')),
    comparison,
    reproCommand: details.length === 0 ? reproCommand : `${reproCommand} --check-determinism`,
  }
}

const NONDETERMINISM_MESSAGE =
  'The run is not deterministic: a second run with the same seed gave a different result.'

/** Formats each reason, followed by its expected and received values and its code frame. */
export const formatReasons = ({
  reasons,
  failures,
}: Pick<RunReport, 'reasons' | 'failures'>): readonly string[] =>
  reasons.flatMap((reason, position) => {
    const failure = failures[position]
    return failure === undefined ? [reason] : [reason, ...formatFailureDetails(failure)]
  })

/** Accumulates the assertions, operations and invariants that a job's runs have checked. */
export class CheckTally {
  private assertions = 0
  private operations = 0
  /** The invariants that had nothing to check in any run. Null before the first run. */
  private idle: readonly string[] | null = null
  private invariantCount = 0
  /** The distinct warnings, each prefixed with its scenario. */
  readonly warnings = new Set<string>()

  add({ name, totals, warnings }: RunReport): void {
    for (const warning of warnings) this.warnings.add(`${name}: ${warning}`)
    if (totals === null) return
    const { assertions, operations, invariants, idleInvariants } = totals
    this.assertions += assertions
    this.operations += operations
    this.invariantCount = invariants + idleInvariants.length
    this.idle = idleInvariants.filter((idle) => this.idle?.includes(idle) ?? true)
  }

  /** Null before the first run. */
  get totals(): RunTotals | null {
    const { assertions, operations, idle: idleInvariants, invariantCount } = this
    if (idleInvariants === null) return null
    return {
      assertions,
      operations,
      invariants: invariantCount - idleInvariants.length,
      idleInvariants,
    }
  }
}

/** Formats what was checked, as one or two sentences. */
export function formatChecked(totals: RunTotals): string {
  const { assertions, operations, invariants, idleInvariants } = totals
  const history =
    operations === 0 ? '' : `, and the linearizability of ${formatCount(operations, 'operation')}`
  const checked = `Checked ${formatCount(assertions, 'assertion')} and ${formatCount(invariants, 'invariant')}${history}.`
  if (idleInvariants.length === 0) return checked
  return `${checked} Nothing to check for ${idleInvariants.join(', ')}.`
}

function formatNondeterminism(determinism: DeterminismResult): readonly string[] {
  switch (determinism.kind) {
    case 'same':
      return []
    case 'diverged':
      return renderDivergence(determinism.divergence, { left: 'first', right: 'second' })
    case 'fingerprint-mismatch':
      return [
        `The two runs have identical events but different fingerprints: ${determinism.first} and ` +
          `${determinism.second}. They differ in packets, timers or random draws.`,
      ]
  }
}

export function formatRunStats({ seed, stats }: RunReport): string {
  if (stats === null) return `seed ${seed}`
  const { endedAt, events, fingerprint } = stats
  return `seed ${seed}  ${formatDuration(endedAt)}  ${events} events  ${fingerprint}`
}

/** Returns true if the run passed, or failed as expected. */
export const hasExpectedOutcome = ({ verdict }: RunReport): boolean =>
  verdict === 'passed' || verdict === 'expected-failure'

const MAX_KNOWN_BUG_SEEDS = 10

/**
 * Returns one line for each known upstream bug that occurred, with the seeds of the affected runs.
 */
export function formatKnownBugs(
  reports: readonly Pick<RunReport, 'knownBug' | 'seed'>[],
): readonly string[] {
  const names = [...new Set(reports.flatMap(({ knownBug }) => knownBug ?? []))].sort()
  return names.map((name) => {
    const seeds = reports.filter(({ knownBug }) => knownBug === name).map(({ seed }) => seed)
    return `known upstream bug ${name} with ${formatCount(seeds.length, 'seed')}: ${formatSeedList(seeds, MAX_KNOWN_BUG_SEEDS)}`
  })
}
