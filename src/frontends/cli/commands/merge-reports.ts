import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { COVERAGE_POINTS } from '../../../harness/explore/coverage.ts'
import { pathKind } from '../path-kind.ts'
import { withProgramName } from '../program-name.ts'
import { hasExpectedOutcome, type RunReport } from '../reporters/run-report.ts'
import { parseResumeFile } from '../run/resume-file.ts'
import { formatSeedList } from '../seed-range.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** Maximum number of seeds or seed ranges listed per failure. */
const MAX_SEEDS = 30

/**
 * Implements `etcdsim merge-reports`: merges files written by `--resume` into one report. The
 * result does not depend on how the job was sharded.
 */
export function mergeReportsCommand(paths: readonly string[], terminal: Terminal): ExitCode {
  const files = paths.flatMap(findResultFiles)
  const runs = new Map<string, RunReport>()
  for (const file of files) {
    for (const run of parseResumeFile(readFileSync(file, 'utf8'))) runs.set(run.reproCommand, run)
  }
  if (runs.size === 0) throwNoResults(paths)
  const all = [...runs.values()].sort(byFileAndSeed)
  const failed = all.filter((run) => !hasExpectedOutcome(run))
  const expectedFailures = all.filter(({ verdict }) => verdict === 'expected-failure').length
  const lines = [
    ...formatSummaries(all),
    ...formatFailures(failed, terminal.name),
    ...formatCoverage(all),
    `${all.length - failed.length - expectedFailures} passed, ${failed.length} failed, ${expectedFailures} failed as expected`,
  ]
  terminal.out(`${lines.join('\n')}\n`)
  return failed.length === 0 ? 0 : 1
}

function findResultFiles(path: string): readonly string[] {
  const kind = pathKind(path)
  if (kind === 'missing') throwNoResults([path])
  if (kind !== 'directory') return [path]
  return readdirSync(path, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.ndjson'))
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
  if (a.file !== b.file) return a.file < b.file ? -1 : 1
  const difference = Number(a.seed) - Number(b.seed)
  if (difference !== 0 && !Number.isNaN(difference)) return difference
  return a.reproCommand < b.reproCommand ? -1 : a.reproCommand > b.reproCommand ? 1 : 0
}

function formatSummaries(all: readonly RunReport[]): readonly string[] {
  const files = new Map<string, RunReport[]>()
  for (const run of all) files.set(run.file, [...(files.get(run.file) ?? []), run])
  return [...files].map(([file, runs]) => {
    const okCount = runs.filter(hasExpectedOutcome).length
    return `${okCount === runs.length ? 'ok    ' : 'FAILED'}  ${file.padEnd(22)} ${okCount} of ${runs.length} as expected`
  })
}

/**
 * Groups failures by scenario and by their first reason, ignoring numbers, and lists the seeds of
 * each group.
 */
function formatFailures(failed: readonly RunReport[], program: string): readonly string[] {
  const groups = new Map<string, RunReport[]>()
  for (const run of failed) {
    const reason = (run.reasons[0] ?? '').replace(/\d+(\.\d+)?/g, '#').slice(0, 80)
    const key = `${run.file} ${reason}`
    groups.set(key, [...(groups.get(key) ?? []), run])
  }
  return [...groups.values()].flatMap((group) => {
    const [first] = group
    if (first === undefined) return []
    const seeds = formatSeedList(
      group.map(({ seed }) => seed),
      MAX_SEEDS,
    )
    return [
      `${first.file}, seeds ${seeds}: ${first.reasons[0] ?? ''}`,
      `  Reproduce: ${withProgramName(first.reproCommand, program)}`,
    ]
  })
}

/**
 * Summarizes fuzz coverage: the points that were reached in under 2% of the runs, and those never
 * reached.
 */
function formatCoverage(all: readonly RunReport[]): readonly string[] {
  const counts = new Map<string, number>()
  let fuzzRuns = 0
  for (const { coverage = [] } of all) {
    if (coverage.length > 0) fuzzRuns += 1
    for (const name of coverage) counts.set(name, (counts.get(name) ?? 0) + 1)
  }
  if (fuzzRuns === 0) return []
  const rare = COVERAGE_POINTS.filter((name) => (counts.get(name) ?? fuzzRuns) * 50 < fuzzRuns)
  const never = COVERAGE_POINTS.filter((name) => !counts.has(name))
  return [
    `coverage: the fuzz runs reached ${counts.size} of ${COVERAGE_POINTS.length} coverage points`,
    ...(rare.length === 0 ? [] : [`  rare: ${rare.join(', ')}`]),
    ...(never.length === 0 ? [] : [`  never: ${never.join(', ')}`]),
  ]
}
