// What the HTML report embeds so that its page can open a run: the scenario, which the page reruns,
// or else the events of the run, if the scenario has user-data that must not leave the machine.

import { unlessInvalid } from '../../../base/errors.ts'
import { formatMebibytes, MEBIBYTE } from '../../../base/limits.ts'
import { parseFuzzName } from '../../../search/clusters/names.ts'
import type { CustomScenario, ReportedFailure } from '../../playground/embedded.ts'
import { formatLink } from '../../playground/link.ts'
import { type PageScenario, readPageScenario, recordRun } from '../playground-page.ts'
import { hasExpectedOutcome, type RunReport } from './run-report.ts'

/** The limit on the compressed events of all runs together. */
const MAX_EVENT_BYTES = 2 * MEBIBYTE
/** The report runs each of them again. */
const MAX_RECORDED_RUNS = 20

type RunLink = Pick<ReportedFailure, 'link' | 'obstacle'>

export class EmbeddedRuns {
  private readonly release: string
  /** Undefined if the file cannot be loaded, as when reports are merged without a checkout. */
  private readonly sources = new Map<string, PageScenario | undefined>()
  private readonly recorded: CustomScenario[] = []
  private room = MAX_EVENT_BYTES

  /** @param release The release of etcdsim that made the runs. */
  constructor(release: string) {
    this.release = release
  }

  /** What the page needs for all links that have been created. */
  get scenarios(): readonly CustomScenario[] {
    // Scenarios in different directories can have the same name, so each has its path instead.
    const whole = [...this.sources].flatMap(([name, source]) =>
      source === undefined || source.isPrivate ? [] : { ...source.custom, name },
    )
    return [...whole, ...this.recorded]
  }

  /** Returns the link that opens a run, or why there is none. */
  createLink(report: RunReport): RunLink {
    const { file, seed, bugs, etcdVersion, extensions: { strict, failOnKnownBugs } = {} } = report
    const obstacle = findObstacle(report)
    if (obstacle !== undefined) return { link: null, obstacle }
    const { release } = this
    const run = { scenarioName: file, steps: [], bugs, etcdVersion, strict, failOnKnownBugs }
    // The page generates such a scenario itself.
    if (parseFuzzName(file)) return { link: formatLink({ release, run: { ...run, seed } }) }
    if (!this.sources.has(file))
      this.sources.set(
        file,
        unlessInvalid(() => readPageScenario(file, etcdVersion)),
      )
    const source = this.sources.get(file)
    if (source === undefined) return { link: null, obstacle: 'its scenario file was not found' }
    if (!source.isPrivate)
      return { link: formatLink({ release, run: seed === source.seed ? run : { ...run, seed } }) }
    if (hasExpectedOutcome(report)) return { link: null, obstacle: 'the report has no user-data' }
    if (this.room < 0 || this.recorded.length === MAX_RECORDED_RUNS) return FULL
    const custom = unlessInvalid(() => recordRun(source.custom, { ...run, seed }))
    if (custom === undefined) return { link: null, obstacle: 'it cannot be run again' }
    this.room -= custom.trace.length
    if (this.room < 0) return FULL
    const name = `${file}, failure ${this.recorded.length + 1}`
    this.recorded.push({ ...custom, name })
    return { link: formatLink({ release, run: { scenarioName: name, steps: [] } }) }
  }
}

const FULL = {
  link: null,
  obstacle: `the report has no user-data, and the events of only ${MAX_RECORDED_RUNS} failures, up to ${formatMebibytes(MAX_EVENT_BYTES)}`,
}

/** Returns why the page could not repeat the failure from the scenario's file, if it could not. */
function findObstacle(report: RunReport): string | undefined {
  const { injected, extensions, idleBugs, customChecks = [], facts } = report
  if (injected !== undefined) return 'its file lacks the generated faults'
  const dependsOnCode =
    idleBugs !== undefined || customChecks.some(({ holds, file }) => !holds && file === undefined)
  if (extensions?.module !== undefined && dependsOnCode) return 'it needs the code of --module'
  return facts === null && !hasExpectedOutcome(report)
    ? 'a single run does not show its failure'
    : undefined
}
