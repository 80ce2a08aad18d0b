import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { describeOtherRelease } from '../../../base/release.ts'
import { compareStrings } from '../../../base/sorted.ts'
import { formatShare } from '../../../base/text/format-count.ts'
import { packageVersion } from '../../../harness/files/package.ts'
import { readText } from '../../../harness/files/read-file.ts'
import { parseFuzzName } from '../../../search/clusters/names.ts'
import { listCoveragePoints } from '../../../search/coverage.ts'
import { SearchTally } from '../../../search/tally.ts'
import { formatUntested } from '../../../search/untested.ts'
import { formatSkipped } from '../error-handler.ts'
import { openScenarios } from '../open-scenario.ts'
import { pathKind } from '../path-kind.ts'
import { withProgramName } from '../program-name.ts'
import { MarginTally } from '../reporters/margins.ts'
import { listReportFiles, openReporter, type ReporterSpec } from '../reporters/open-reporter.ts'
import { formatInconclusive } from '../reporters/pretty.ts'
import {
  failureKey,
  formatExemptions,
  formatKnownCauses,
  formatSubject,
  hasExpectedOutcome,
  type RunReport,
  runLabel,
  runUnit,
} from '../reporters/run-report.ts'
import { countRuns, type Shard } from '../run/plan.ts'
import {
  listReleases,
  type PlannedBatch,
  type PlanRecord,
  parseResumeFile,
  type ResumeContent,
  type RunRecord,
  requireCompleteLines,
} from '../run/resume-file.ts'
import { formatSeedList, includesSeed } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Maximum number of seeds or seed ranges listed per failure. */
const MAX_SEEDS = 30

export interface MergeReportsOptions {
  /** Report missing runs without failing. */
  readonly allowIncomplete?: boolean
  /** HTML and JUnit reports to write as well. */
  readonly reporter?: readonly ReporterSpec[]
}

/**
 * Implements `etcdsim merge-reports`: merges files written by `--resume` into one report. The
 * result does not depend on how the job was sharded. It fails if a planned run has no result.
 */
export async function mergeReportsCommand(
  paths: readonly string[],
  { allowIncomplete = false, reporter: reporters = [] }: MergeReportsOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const parts = paths.flatMap((path) => readResumeFiles(path, allowIncomplete, terminal))
  if (parts.length === 0) throwNoResults(paths)
  const jobs = mergeJobs(parts)
  const all = [...new Set(jobs.flatMap(({ runs }) => runs))].sort(byFileAndSeed)
  // An HTML report embeds scenarios and the files that they include.
  if (reporters.length > 0) {
    const { paths: sources } = await openScenarios([...new Set(all.map(({ file }) => file))])
    for (const path of sources) terminal.files.addInput(path)
  }
  terminal.files.claim(listReportFiles(reporters, terminal.env))
  const invalidFiles = [...new Set(jobs.flatMap(({ plan }) => plan.invalidFiles))]
  const gaps = jobs.flatMap(formatMissingRuns)
  const isComplete = gaps.length === 0 || (allowIncomplete && all.length > 0)
  const failed = all.filter((run) => !hasExpectedOutcome(run))
  const expectedFailures = all.filter(({ verdict }) => verdict === 'expected-failure').length
  const tally = new SearchTally()
  for (const run of all) tally.add(run)
  const isSearch = tally.faults.applied > 0 || all.some(({ injected }) => injected !== undefined)
  const searchProblems = isSearch
    ? tally.listProblems()
    : tally.listProblemsWithoutSearch(all.some(({ isStrict }) => isStrict))
  const { unmetFiles } = tally
  const isInconclusive = (file: string) =>
    searchProblems.length > unmetFiles.length || unmetFiles.includes(file)
  const releases = listReleases(jobs.map(({ plan }) => plan)).toSorted()
  const lines = [
    ...releases.flatMap((one) => describeOtherRelease('A result', one, packageVersion()) ?? []),
    ...formatSummaries(all, isInconclusive),
    ...formatKnownCauses(all),
    ...formatFailures(failed, terminal.name),
    ...invalidFiles.map((file) => `FAILED  ${file} is not a valid scenario`),
    ...formatCoverage(all),
    ...(isSearch ? [tally.formatGeneratedFaults()] : []),
    ...tally.formatClients(),
    ...formatUntested(tally.untested),
    ...searchProblems,
    ...gaps,
    `${all.length - failed.length - expectedFailures} passed, ${failed.length} failed, ${expectedFailures} failed as expected${gaps.length === 0 ? '' : ', incomplete'}`,
  ]
  const invalid = invalidFiles.map((file) => `${file} is not a valid scenario.`)
  const versions = { etcdsim: releases.join(' and '), node: process.versions.node }
  const notRun = jobs.reduce((sum, job) => sum + countMissingRuns(job), 0)
  for (const spec of reporters) {
    const job = { count: all.length + notRun, invalidFiles: [], versions, bugs: [] }
    const reporter = openReporter(spec, terminal, job)
    for (const run of all) reporter.add(run)
    reporter.end({
      completed: all.length,
      stoppedEarly: notRun > 0,
      isStopAllowed: isComplete,
      // In a JUnit report every problem is an error.
      problems: [
        ...invalid,
        ...searchProblems,
        ...(isComplete && spec.name === 'junit' ? [] : gaps),
      ],
    })
  }
  terminal.out(`${lines.join('\n')}\n`)
  const problemCount = failed.length + invalidFiles.length + searchProblems.length
  return problemCount === 0 && isComplete ? 0 : 1
}

/**
 * Reads the resume files at a path. In a directory, other NDJSON files such as traces are named and
 * skipped. A file that is named directly must contain a plan.
 */
function readResumeFiles(
  path: string,
  allowIncomplete: boolean,
  terminal: Terminal,
): readonly ResumeContent[] {
  return findResultFiles(path).flatMap((file) => {
    terminal.files.addInput(file)
    const text = readText(file)
    if (!allowIncomplete) requireCompleteLines(text, file)
    const content = parseResumeFile(text)
    if (content.plans.length > 0) {
      const reason = 'it is damaged or incomplete'
      terminal.err(
        formatSkipped(content.damagedLines.map((line) => ({ path: `${file}:${line}`, reason }))),
      )
      return [content]
    }
    if (file === path) throwNoResults([path])
    terminal.err(formatSkipped([{ path: file, reason: 'it holds no results of --resume' }]))
    return []
  })
}

interface MergedJob {
  readonly plan: PlanRecord
  /** The shards that have started. */
  readonly shards: readonly Shard[]
  /** The results of the planned runs. */
  readonly runs: readonly RunRecord[]
}

function mergeJobs(parts: readonly ResumeContent[]): readonly MergedJob[] {
  const runs = [...new Map(parts.flatMap((part) => [...part.runs])).values()]
  const plans = parts.flatMap((part) => part.plans)
  return [...new Map(plans.map((plan) => [plan.job, plan])).values()].map((plan) => ({
    plan,
    shards: plans.filter(({ job }) => job === plan.job).map(({ shard }) => shard),
    runs: runs.filter((run) => plan.batches.some((batch) => isInBatch(batch, run))),
  }))
}

const isInBatch = ({ input, seeds, faults }: PlannedBatch, run: RunRecord): boolean =>
  input === run.input &&
  (faults === undefined) === (run.fault === undefined) &&
  (typeof seeds === 'string' ? seeds === run.seed : includesSeed(seeds, run.seed))

/** A scenario that was named twice on the command line has two batches, but one result for each seed. */
const listDistinctBatches = ({ batches }: PlanRecord): readonly PlannedBatch[] => [
  ...new Map(batches.map((batch) => [JSON.stringify(batch), batch])).values(),
]

const listMissingShards = ({
  plan: {
    shard: { total },
  },
  shards,
}: MergedJob): readonly number[] =>
  Array.from({ length: total }, (_, index) => index + 1).filter(
    (number) => !shards.some((shard) => shard.index === number && shard.total === total),
  )

/** Returns Infinity for an incomplete job that only a time limit ends. */
function countMissingRuns(job: MergedJob): number {
  const { plan, runs } = job
  const batches = listDistinctBatches(plan)
  if (batches.some(({ seeds }) => typeof seeds !== 'string' && seeds.isOpen))
    return listMissingShards(job).length === 0 && runs.length > 0 ? 0 : Infinity
  return Math.max(0, batches.reduce((sum, batch) => sum + countRuns(batch), 0) - runs.length)
}

/** Describes the runs of a job that have no result. Returns no lines if the job is complete. */
function formatMissingRuns(job: MergedJob): readonly string[] {
  const { plan, runs } = job
  const planned = runs.length + countMissingRuns(job)
  if (planned === runs.length) return []
  const batches = listDistinctBatches(plan)
  const { total } = plan.shard
  const missing = listMissingShards(job)
  const name = batches.length === 1 ? batches[0]?.file : `${batches.length} scenarios`
  const cause =
    missing.length === 0
      ? 'Repeat the command with the same --resume file to finish them.'
      : `Missing shards of ${total}: ${formatSeedList(missing.map(String), MAX_SEEDS)}. All shards must run with the same options, scenario files and etcdsim version.`
  return [`INCOMPLETE  ${name}: ${formatShare(runs.length, planned)} runs have a result. ${cause}`]
}

function findResultFiles(path: string): readonly string[] {
  const kind = pathKind(path)
  if (kind === 'missing') throwNoResults([path])
  if (kind !== 'directory') return [path]
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.ndjson(\.gz)?$/i.test(name))
    .sort()
    .map((name) => join(path, name))
}

function throwNoResults(paths: readonly string[]): never {
  return throwIssue({
    code: 'CLI_NO_RESULTS',
    message: `No run results found in ${paths.map((path) => `"${path}"`).join(', ')}.`,
    hint: 'Pass the files written by `run --resume out/part-1.ndjson`, or their directory.',
  })
}

function byFileAndSeed(a: RunReport, b: RunReport): number {
  const order = compareStrings(formatSubject(a), formatSubject(b))
  if (order !== 0) return order
  const difference =
    a.seed === b.seed ? (a.fault ?? 0) - (b.fault ?? 0) : Number(a.seed) - Number(b.seed)
  if (difference !== 0 && !Number.isNaN(difference)) return difference
  return compareStrings(a.reproCommand, b.reproCommand)
}

function formatSummaries(
  all: readonly RunReport[],
  isInconclusive: (file: string) => boolean,
): readonly string[] {
  const files = new Map<string, RunReport[]>()
  for (const run of all) {
    const runs = files.get(formatSubject(run)) ?? []
    files.set(formatSubject(run), runs)
    runs.push(run)
  }
  return [...files].flatMap(([file, runs]) => {
    const okCount = runs.filter(hasExpectedOutcome).length
    if (runs.some((run) => isInconclusive(run.file)) && okCount === runs.length)
      return formatInconclusive(file, runs.length)
    const margins = runs.reduce((tally, run) => tally.add(run), new MarginTally())
    const summary = `${okCount === runs.length ? 'ok    ' : 'FAILED'}  ${file.padEnd(22)} ${okCount} of ${runs.length} as expected${formatExemptions(runs)}`
    return [summary, ...(runs.length > 1 ? margins.format({}).map((line) => `  ${line}`) : [])]
  })
}

/** Groups the runs that fail in the same way, and lists the seeds or faults of each group. */
function formatFailures(failed: readonly RunReport[], program: string): readonly string[] {
  const groups = new Map<string, RunReport[]>()
  for (const run of failed) {
    const key = failureKey(run)
    groups.set(key, [...(groups.get(key) ?? []), run])
  }
  return [...groups.values()].flatMap((group) => {
    const [first] = group
    if (first === undefined) return []
    const seeds = formatSeedList(group.map(runLabel), MAX_SEEDS)
    return [
      `${formatSubject(first)}, ${runUnit(first)}s ${seeds}: ${first.reasons[0] ?? ''}`,
      `  Reproduce: ${withProgramName(first.reproCommand, program)}`,
    ]
  })
}

/**
 * Summarizes fuzz coverage: the points that were rarely reached, and those never
 * reached.
 */
function formatCoverage(all: readonly RunReport[]): readonly string[] {
  const names = [...new Set(all.map(({ file }) => file))]
  const points = names.flatMap((name) => parseFuzzName(name) ?? []).flatMap(listCoveragePoints)
  const tally = new SearchTally()
  for (const report of all) if (report.coverage?.length) tally.add({ ...report, points })
  return tally.formatCoverage()
}
