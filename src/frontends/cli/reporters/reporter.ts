import type { Issue } from '../../../base/errors.ts'
import type { SeedSpan } from '../seed-range.ts'
import type { RunReport } from './run-report.ts'

/** Runs that belong together: one scenario with one seed, or with a span of them. */
export interface RunGroup {
  readonly name: string
  readonly file: string
  /** Null for a single run. */
  readonly seeds: SeedSpan | null
  /** Runs that it has. */
  readonly count: number
  /** Why it runs otherwise than asked; null when it does not. */
  readonly note: string | null
}

/** A file, folder or name of which nothing can be run. */
export interface BrokenFile {
  /** As the person named it. */
  readonly file: string
  readonly issues: readonly Issue[]
}

/** What a report is about, as far as it is known before the first run. */
export interface ReportedJob {
  /** All runs that are planned. */
  readonly count: number
  readonly broken: readonly BrokenFile[]
  /** The program and the engine, as in `etcdsim 0.2.0, Node 20.20.2`. */
  readonly versions: { readonly etcdsim: string; readonly node: string }
  /** Planted bugs that all runs have. */
  readonly bugs: readonly string[]
}

/** How a job has ended. */
export interface JobEnd {
  readonly made: number
  /** True when not all runs were made that were planned. */
  readonly isStopped: boolean
}

/** Tells runs as they end. All calls come in the order of the scenarios and seeds. */
export interface Reporter {
  readonly begin: (group: RunGroup) => void
  readonly add: (report: RunReport) => void
  /** All runs of the group have been added. */
  readonly close: (group: RunGroup) => void
  /** Everything has been told. */
  readonly end: (end: JobEnd) => void
}

/** Where a report goes. */
export interface ReportOutput {
  readonly out: (text: string) => unknown
  /** How the program was started, for commands that are proposed. */
  readonly name: string
  readonly env: Readonly<Record<string, string | undefined>>
  /** A line that tells how far the job is; undefined where none can be taken away again. */
  readonly progress: ((text: string) => void) | undefined
}

/** What reports look like. */
export type ReporterName = (typeof REPORTERS)[number]

/** Every way to tell runs, in the order of the help. */
export const REPORTERS = ['pretty', 'tap', 'junit', 'github', 'json', 'ndjson'] as const

/** The first line of what people read. */
export const sayVersions = ({ versions: { etcdsim, node } }: ReportedJob): string =>
  `etcdsim ${etcdsim}, Node ${node}`

/** The last line of a job that was ended early; empty for others. */
export const sayStop = ({ count }: ReportedJob, { made, isStopped }: JobEnd): string =>
  isStopped ? `stopped after ${made} of ${count} runs` : ''
