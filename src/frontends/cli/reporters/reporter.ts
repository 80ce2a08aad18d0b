// Reporters format the results of `etcdsim run` and `etcdsim fuzz`.
//
// A job is all the runs of one command. A `Reporter` receives them as `RunReport`s (run-report.ts),
// grouped by scenario and in a fixed order, however many processes ran them. pretty.ts, tap.ts,
// junit.ts, json.ts, github.ts and html.ts each implement a format, and open-reporter.ts combines
// those that `--reporter` selects.

import type { Issue } from '../../../base/errors.ts'
import { formatShare } from '../../../base/text/format-count.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import type { SeedRange } from '../seed-range.ts'
import type { RunReport } from './run-report.ts'

/** The runs of one scenario, with a single seed, a range of seeds or a range of faults. */
export interface RunGroup {
  readonly name: string
  /** Null for a single run. */
  readonly range: SeedRange | null
  /** Whether `range` holds seeds or fault numbers. */
  readonly unit: 'seed' | 'fault'
  /** Number of runs. Infinity if only a time limit ends them. */
  readonly count: number
  /** A remark on all the runs, such as why the requested seeds were not used. */
  readonly note: string | null
}

/** A file, directory or scenario name that could not be loaded. */
export interface InvalidFile {
  /** The path as the user typed it. */
  readonly file: string
  readonly issues: readonly Issue[]
}

/** The facts about a job that are known before its first run. */
export interface JobInfo {
  /** Number of planned runs. Infinity if only a time limit ends them. */
  readonly count: number
  readonly invalidFiles: readonly InvalidFile[]
  readonly versions: { readonly etcdsim: string; readonly node: string }
  /** Injected bugs that are enabled in every run. */
  readonly bugs: readonly string[]
  /** The value of `--etcd-version`. */
  readonly etcdVersion?: EtcdVersion | undefined
  /** True with `--verbose`. */
  readonly isVerbose?: boolean
}

export interface JobResult {
  readonly completed: number
  /** True if some planned runs did not run. */
  readonly stoppedEarly: boolean
  /** True if the job passes although it stopped early, as after `--max-time`. Default: false. */
  readonly isStopAllowed?: boolean
  /**
   * Full sentences about problems that belong to no run: why a search is inconclusive, or which
   * runs `merge-reports` is missing.
   */
  readonly problems?: readonly string[]
  /** The file of each of the `problems` that concerns only one scenario. */
  readonly unmetFiles?: readonly string[]
  /** For a search, the lines that say what it has reached, and what it has not tested. */
  readonly coverage?: readonly string[]
}

/** Receives the results of runs, ordered by scenario and then by seed. */
export interface Reporter {
  readonly begin?: (group: RunGroup) => void
  /** @param isInconclusive True if the job would have `problems` if it ended now. */
  readonly add: (report: RunReport, isInconclusive?: boolean) => void
  /** Called after the last run of a group. */
  readonly close?: (group: RunGroup) => void
  /** Called once, after the last group. */
  readonly end: (end: JobResult) => void
}

export interface ReportOutput {
  readonly out: (text: string) => unknown
  /** Writes without escaping; see `Terminal`. */
  readonly outRaw: (text: string) => unknown
  /** The command that started the program. Used in suggested commands. */
  readonly name: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** Replaces the progress line. Undefined if the output cannot be redrawn. */
  readonly progress: ((text: string) => void) | undefined
}

export type ReporterName = (typeof REPORTERS)[number]

/** All reporter names, in the order that `--help` lists them. */
export const REPORTERS = ['pretty', 'tap', 'junit', 'github', 'json', 'ndjson', 'html'] as const

export const formatVersions = ({ versions: { etcdsim, node } }: JobInfo): string =>
  `etcdsim ${etcdsim}, Node ${node}`

/** Returns the number of planned runs without a result, or null if only a time limit ends them. */
export const countNotRun = ({ count }: JobInfo, { completed }: JobResult): number | null =>
  count === Infinity ? null : count - completed

/** Returns the sentence that marks a job as incomplete, or '' if it completed. */
export function formatEarlyStop(job: JobInfo, end: JobResult): string {
  if (!end.stoppedEarly) return ''
  const notRun = countNotRun(job, end)
  const rest = notRun === null ? '' : `, so ${notRun} did not run`
  return `Incomplete: stopped after ${formatShare(end.completed, job.count)} runs${rest}.`
}
