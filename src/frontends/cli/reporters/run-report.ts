import { renderDivergence } from '../../../analysis/render/divergence.ts'
import { sayTrouble } from '../../../analysis/render/format-diagnosis.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { flawIn } from '../../../harness/explore/known-upstream-bugs.ts'
import type { Repetition } from '../../../harness/run/determinism-check.ts'
import type { Run } from '../../../harness/run/run.ts'
import { howItCame } from '../../../harness/run/view/violation-timeline.ts'
import { historyOf } from '../../../world/trace/ndjson.ts'

/** What is told of one run: plain data, so that it can come from another process. */
export interface RunReport {
  readonly name: string
  /** The scenario as it was named; works in a command again. */
  readonly file: string
  readonly seed: string
  /** `known`: it failed, as its file says; `died`: the process that should have run it ended before it told. */
  readonly verdict: 'passed' | 'failed' | 'known' | 'died'
  /** What happened in the run; null when it died. */
  readonly facts: RunFacts | null
  /** Whole sentences; empty when it passed. */
  readonly reasons: readonly string[]
  /** Further lines about a failure: two events that differ, causes and cures. */
  readonly details: readonly string[]
  /** Causes, what follows, cures and what came of trying them, one text each; of failures only. */
  readonly diagnoses: readonly string[]
  /** How the story compares with an earlier trace; null when it was not compared. */
  readonly comparison: Comparison | null
  /** The command that repeats it, as the library writes it. */
  readonly command: string
  /** What a storm has come to; only where it is written down for `etcdsim report`. */
  readonly reached?: readonly string[]
}

export interface RunFacts {
  /** Whole microseconds of virtual time. */
  readonly endedAt: number
  readonly events: number
  readonly fingerprint: string
  /** Hash over what was told alone; null when nobody wants it. */
  readonly history: string | null
  /** Real time. */
  readonly seconds: number
}

/** What became of a story since an earlier version. */
export type Comparison =
  | { readonly kind: 'same' | 'missing'; readonly version: string }
  /** Where it differs first, and how. */
  | { readonly kind: 'changed'; readonly version: string; readonly message: string }

/** What is found out about a run besides itself. */
export interface RunFindings {
  readonly repetition: Repetition | null
  readonly comparison: Comparison | null
  readonly seconds: number
  readonly wantsHistory: boolean
}

/** The report of a run, and of its repetition where it was made. */
export function reportOf(run: Run, findings: RunFindings): RunReport {
  const { scenario, seed, end, fingerprint, verdict, command, trace } = run
  const { repetition, comparison, seconds, wantsHistory } = findings
  const details = repetition === null ? [] : sayRepetition(repetition)
  const failures = verdict.kind === 'passed' ? [] : verdict.reasons
  const why = scenario.fails ?? (failures.length > 0 ? flawIn(run) : null)
  const isKnown = why !== null && failures.length > 0
  const own = why === null ? failures : sayKnown(why, failures)
  const reasons = details.length === 0 ? own : [...own, NOT_REPEATABLE]
  const judged = isKnown && details.length === 0 ? 'known' : 'failed'
  const troubles = reasons.length === 0 ? [] : run.verifyFixes().map(sayTrouble)
  const course = reasons.length === 0 ? [] : howItCame(run)
  const told = course.length === 0 ? [] : ['How it came to this:', ...course]
  return {
    name: scenario.name,
    file: scenario.file ?? scenario.name,
    seed,
    verdict: reasons.length === 0 ? 'passed' : judged,
    facts: {
      endedAt: end.at,
      events: end.events,
      fingerprint,
      history: wantsHistory ? historyOf(trace) : null,
      seconds,
    },
    reasons,
    details: [...details, ...told, ...troubles.flat()],
    diagnoses: troubles.map((lines) => lines.join(' ')),
    comparison,
    command: details.length === 0 ? command : `${command} --twice`,
  }
}

const NOT_REPEATABLE = 'A second run of the same was another one: something from outside got in.'

function sayKnown(why: string, failures: readonly string[]): readonly string[] {
  if (failures.length > 0) return [`Known to fail: ${why}.`, ...failures]
  return [`It passes, and the file says that it fails (${why}). Remove the key "fails".`]
}

function sayRepetition(repetition: Repetition): readonly string[] {
  switch (repetition.kind) {
    case 'same':
      return []
    case 'diverged':
      return renderDivergence(repetition.divergence, { left: 'first', right: 'second' })
    case 'unseen':
      return [
        `Their events are the same, their fingerprints are not: ${repetition.first} and ` +
          `${repetition.second}. Packets, timers or draws differ.`,
      ]
  }
}

/** The facts of a run in one line. */
export function sayFacts({ seed, facts }: RunReport): string {
  if (facts === null) return `seed ${seed}`
  const { endedAt, events, fingerprint } = facts
  return `seed ${seed}  ${formatDuration(endedAt)}  ${events} events  ${fingerprint}`
}

/** Whether a run is as it should be: green, or red as its file says. */
export const isFine = ({ verdict }: RunReport): boolean =>
  verdict === 'passed' || verdict === 'known'
