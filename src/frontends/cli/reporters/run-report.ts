import { renderDivergence } from '../../../analysis/render/divergence.ts'
import { formatDiagnosis } from '../../../analysis/render/format-diagnosis.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { findKnownUpstreamBug } from '../../../harness/explore/known-upstream-bugs.ts'
import type { DeterminismResult } from '../../../harness/run/determinism-check.ts'
import type { Run } from '../../../harness/run/run.ts'
import { explainFirstFailure } from '../../../harness/run/view/violation-timeline.ts'
import { hashEvents } from '../../../world/trace/ndjson.ts'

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
  /** Null if the worker crashed. */
  readonly stats: RunStats | null
  /** Failure reasons, as full sentences. Empty if the run passed. */
  readonly reasons: readonly string[]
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

export function createRunReport(run: Run, inputs: RunReportInputs): RunReport {
  const { scenario, seed, end, fingerprint, verdict, reproCommand, trace } = run
  const { determinism, comparison, seconds, needsTraceHash } = inputs
  const details = determinism === null ? [] : formatNondeterminism(determinism)
  const failures = verdict.kind === 'passed' ? [] : verdict.reasons
  const expectedReason =
    scenario.expectedFailure ?? (failures.length > 0 ? findKnownUpstreamBug(run) : null)
  const isExpected = expectedReason !== null && failures.length > 0
  const runReasons =
    expectedReason === null ? failures : formatExpectedFailure(expectedReason, failures)
  const reasons = details.length === 0 ? runReasons : [...runReasons, NONDETERMINISM_MESSAGE]
  const failureVerdict = isExpected && details.length === 0 ? 'expected-failure' : 'failed'
  const diagnoses = reasons.length === 0 ? [] : run.verifyFixes().map(formatDiagnosis)
  const timeline = reasons.length === 0 ? [] : explainFirstFailure(run)
  const timelineLines =
    timeline.length === 0 ? [] : ['Events leading to the violation:', ...timeline]
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    verdict: reasons.length === 0 ? 'passed' : failureVerdict,
    stats: {
      endedAt: end.at,
      events: end.events,
      fingerprint,
      traceHash: needsTraceHash ? hashEvents(trace) : null,
      seconds,
    },
    reasons,
    details: [...details, ...timelineLines, ...diagnoses.flat()],
    diagnoses: diagnoses.map((lines) => lines.join(' ')),
    comparison,
    reproCommand: details.length === 0 ? reproCommand : `${reproCommand} --check-determinism`,
  }
}

const NONDETERMINISM_MESSAGE =
  'The run is not deterministic: a second run with the same seed gave a different result.'

function formatExpectedFailure(
  expectedReason: string,
  failures: readonly string[],
): readonly string[] {
  if (failures.length > 0) return [`Expected failure: ${expectedReason}.`, ...failures]
  return [
    `The scenario passed, but is marked as an expected failure (${expectedReason}). Remove the "expected-failure" key.`,
  ]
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
