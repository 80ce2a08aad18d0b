import { formatIssue, unlessInvalid } from '../../../base/errors.ts'
import { parseFuzzName } from '../../../search/clusters/names.ts'
import type {
  CustomScenario,
  ReportedFailure,
  ReportedScenario,
} from '../../playground/embedded.ts'
import { formatLink } from '../../playground/link.ts'
import { listReportRows } from '../../playground/report/page-report.ts'
import { embedInPage, readCustomScenario, readPage } from '../playground-page.ts'
import { withoutBases } from '../without-bases.ts'
import {
  formatEarlyStop,
  formatVersions,
  type JobInfo,
  type Reporter,
  type ReportOutput,
} from './reporter.ts'
import { CheckTally, formatSubject, hasExpectedOutcome, type RunReport } from './run-report.ts'

/**
 * The maximum number of failed runs to list for one scenario. Additional failures are only counted.
 */
const MAX_FAILURES = 50

/** The data that the page needs to rerun a scenario. */
interface Source {
  /** The scenario to embed. Undefined for a fuzz scenario, which the page generates itself. */
  readonly custom?: CustomScenario
  /** The scenario's default seed. */
  readonly seed?: string
}

interface ScenarioResults {
  passed: number
  expectedFailures: number
  failed: number
  readonly failures: ReportedFailure[]
}

/**
 * Collects results into one HTML file: the playground, opening on a list of results. The file
 * contains the scenarios of the failed runs instead of their traces, and the page reruns them.
 */
class HtmlReport {
  private readonly page = readPage('save')
  private readonly results = new Map<string, ScenarioResults>()
  private readonly sources = new Map<string, Source | null>()

  private readonly release: string

  /** @param release The release of etcdsim that made the runs. */
  constructor(release: string) {
    this.release = release
  }

  add(report: RunReport): void {
    const { seed, verdict, reasons, failures, reproCommand, stats } = report
    const file = formatSubject(report)
    const results = this.results.get(file) ?? {
      passed: 0,
      expectedFailures: 0,
      failed: 0,
      failures: [],
    }
    this.results.set(file, results)
    if (verdict === 'passed') results.passed += 1
    else if (hasExpectedOutcome(report)) results.expectedFailures += 1
    else results.failed += 1
    if (hasExpectedOutcome(report) || results.failures.length >= MAX_FAILURES) return
    results.failures.push({
      seed,
      failure: failures.toSorted((a, b) => a.at - b.at)[0] ?? null,
      remarks: [
        ...reasons.slice(failures.length),
        ...(report.injected ?? []).map((step) => `Fault: ${step}`),
      ],
      failureCount: failures.length,
      rows: report.facts ? listReportRows(report.facts) : [],
      reproCommand,
      fingerprint: stats?.fingerprint ?? '',
      ...this.createLink(report),
    })
  }

  /**
   * Returns the HTML of the report.
   * @param problems Full sentences about invalid files and missing runs.
   */
  render(subtitle: string, problems: readonly string[]): string {
    const results = [...this.results]
      .map(([file, counts]): ReportedScenario => ({ file, ...counts }))
      .sort((a, b) => Math.sign(b.failed) - Math.sign(a.failed))
    const scenarios = [...this.sources.values()].flatMap((source) => source?.custom ?? [])
    return embedInPage(this.page, { scenarios, start: '', report: { subtitle, problems, results } })
  }

  private createLink(report: RunReport): Pick<ReportedFailure, 'link' | 'obstacle'> {
    const { file, seed, bugs, etcdVersion, extensions: { strict, failOnKnownBugs } = {} } = report
    const obstacle = findObstacle(report)
    if (obstacle !== undefined) return { link: null, obstacle }
    if (!this.sources.has(file)) this.sources.set(file, readSource(report))
    const source = this.sources.get(file)
    if (!source) return { link: null, obstacle: 'its scenario file was not found' }
    const run = { scenarioName: file, steps: [], bugs, etcdVersion, strict, failOnKnownBugs }
    const { release } = this
    return { link: formatLink({ release, run: seed === source.seed ? run : { ...run, seed } }) }
  }
}

/** Returns why the page could not repeat the failure from the scenario's file, if it could not. */
function findObstacle(report: RunReport): string | undefined {
  const { injected, extensions, idleBugs, customChecks = [], facts } = report
  if (injected !== undefined) return 'its file lacks the generated faults'
  const dependsOnCode =
    idleBugs !== undefined || customChecks.some(({ holds, file }) => !holds && file === undefined)
  if (extensions?.module !== undefined && dependsOnCode) return 'it needs the code of --module'
  return facts === null ? 'a single run does not show its failure' : undefined
}

/** Returns null if the file cannot be loaded, as when reports are merged without a checkout. */
function readSource({ file, etcdVersion }: RunReport): Source | null {
  if (parseFuzzName(file) !== undefined) return {}
  const source = unlessInvalid(() => readCustomScenario(file, etcdVersion))
  // Use the file path as the name, because scenarios in different directories can have the same name.
  return source === undefined
    ? null
    : { ...source, custom: { ...withoutBases(source.custom), name: file } }
}

/** @throws {SimError} CLI_PLAYGROUND_NOT_BUILT. */
export function htmlReporter({ outRaw }: ReportOutput, job: JobInfo): Reporter {
  const html = new HtmlReport(job.versions.etcdsim)
  const checks = new CheckTally()
  return {
    add(report) {
      html.add(report)
      checks.add(report)
    },
    end(result) {
      const stop = formatEarlyStop(job, result)
      const problems = [
        ...job.invalidFiles.flatMap(({ issues }) => issues.map(formatIssue)),
        ...(result.problems ?? []),
        ...checks.warnings.map((warning) => `Warning: ${warning}`),
        ...(stop === '' ? [] : [stop]),
      ]
      outRaw(html.render(formatVersions(job), problems))
    },
  }
}
