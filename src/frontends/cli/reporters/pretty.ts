import { isSameJson } from '../../../base/json.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { formatCount, formatShare } from '../../../base/text/format-count.ts'
import { formatSeedList, formatSeedRange } from '../seed-range.ts'
import { MarginTally } from './margins.ts'
import type { JobInfo, JobResult, Reporter, ReportOutput, RunGroup } from './reporter.ts'
import { formatEarlyStop, formatVersions } from './reporter.ts'
import {
  CheckTally,
  failureKey,
  formatChecked,
  formatExemptions,
  formatKnownCauses,
  formatOutcome,
  formatRunStats,
  hasExpectedOutcome,
  listKnownCauses,
  type RunReport,
  runLabel,
} from './run-report.ts'
import { TrafficTally } from './traffic.ts'

/** Maximum number of different failures per group that are reported in full. */
const MAX_DETAILED_FAILURES = 10
/** Maximum number of seeds or seed ranges in the list of failing seeds. */
const MAX_SEEDS = 500

/**
 * The default reporter. Prints one line per run or seed range, and the reasons for each failure.
 */
export function prettyReporter(output: ReportOutput, job: JobInfo): Reporter {
  const { out } = output
  const count = { passed: 0, failed: 0, 'expected-failure': 0 }
  const checks = new CheckTally()
  let failed: string[] = []
  /** The `failureKey` of each failed run of the group. */
  const failureKeys = new Set<string>()
  let known: RunReport[] = []
  let group: RunGroup | undefined
  let done = 0
  let progress: Progress | undefined
  let groupChecks = new CheckTally()
  let traffic = new TrafficTally()
  let margins = new MarginTally()
  let groupCount = 0
  /** Verdicts are withheld while a search is inconclusive, because it may still fail. */
  const withheld: { text: string; file: string; inconclusive: string }[] = []
  let isInconclusive = false
  let file = ''
  const outVerdict = (text: string): void => {
    const inconclusive =
      failed.length > 0 ? text : `${formatInconclusive(group?.name ?? '', done)}\n`
    withheld.push({ text, file, inconclusive })
    if (!isInconclusive) for (const verdict of withheld.splice(0)) out(verdict.text)
  }
  return {
    begin(next) {
      group = next
      groupCount += 1
      groupChecks = new CheckTally()
      traffic = new TrafficTally()
      margins = new MarginTally()
      failed = []
      failureKeys.clear()
      known = []
      done = 0
      progress = next.range === null ? undefined : startProgress(output, next)
    },
    add(report, isInconclusiveSoFar = false) {
      isInconclusive = isInconclusiveSoFar
      file = report.file
      done += 1
      checks.add(report)
      groupChecks.add(report)
      traffic.add(report)
      margins.add(report)
      count[report.verdict === 'crashed' ? 'failed' : report.verdict] += 1
      if (!hasExpectedOutcome(report)) failed.push(runLabel(report))
      const isNewFailure = !hasExpectedOutcome(report) && !failureKeys.has(failureKey(report))
      if (isNewFailure) failureKeys.add(failureKey(report))
      const [cause] = listKnownCauses(report)
      // Show the first run with each exemption in detail, so that the user sees the faults that lead to it.
      const isNewExemption =
        report.exemptions !== undefined &&
        report.injected !== undefined &&
        !known.some(
          (one) => one.exemptions && isSameJson(listKnownCauses(one), listKnownCauses(report)),
        )
      if (cause !== undefined) known.push(report)
      const isShown =
        progress === undefined ||
        isNewExemption ||
        (isNewFailure && failureKeys.size <= MAX_DETAILED_FAILURES)
      if (isShown) progress?.clear()
      const note = group?.range === null ? group.note : null
      const write = progress === undefined ? outVerdict : out
      if (isShown) write(`${formatReport(report, note, output, job).join('\n')}\n`)
      progress?.show(done)
    },
    close({ name, range, unit, note, count: planned }) {
      progress?.clear()
      if (range === null || done === 0) return
      const total = `${done} ${unit}s`
      for (const line of formatKnownCauses(known)) out(`${line}\n`)
      if (failed.length > 0) {
        out(`failed with ${failed.length} of ${total}: ${formatSeedList(failed, MAX_SEEDS)}\n`)
      }
      const label = failed.length === 0 ? 'ok    ' : 'FAILED'
      const to = range.isOpen ? range.from + (done - 1) * range.step : range.to
      const runs = `${unit}s ${formatSeedRange({ ...range, to })}`
      const { totals } = groupChecks
      const skipped = done < planned && !range.isOpen ? `, ${planned - done} not run` : ''
      const result = `${done - failed.length} of ${done} as expected${formatExemptions(known)}${skipped}`
      const counts = totals === null || failed.length > 0 ? '' : `  ${formatChecked(totals)}`
      const remarks = [
        ...(note === null ? [] : [`With ${note}.`]),
        ...traffic.format({ namesSeed: unit === 'seed' }),
        ...margins.format({ isVerbose: job.isVerbose === true }),
      ]
      const remark = remarks.map((line) => `  ${line}\n`).join('')
      outVerdict(`${label}  ${name.padEnd(22)} ${runs}  ${result}${counts}\n${remark}`)
    },
    end(end) {
      const subject = groupCount > 1 ? `${groupCount} scenarios` : (group?.name ?? '')
      const { problems = [], unmetFiles = [] } = end
      if (problems.length > unmetFiles.length)
        out(`${formatInconclusive(subject, end.completed)}\n`)
      else
        for (const one of withheld) out(unmetFiles.includes(one.file) ? one.inconclusive : one.text)
      for (const warning of checks.warnings) out(`warning: ${warning}\n`)
      for (const line of checks.formatCustomInvariants()) out(`${line}\n`)
      const idle = job.isVerbose === true ? (checks.totals?.idleInvariants ?? []) : []
      if (idle.length > 0) out(`Nothing to check for ${idle.join(', ')}.\n`)
      // A job with one scenario needs no summary beyond that scenario's line. If every file is
      // invalid, the errors on stderr are the only output.
      const isSummarized = groupCount === 1 && job.invalidFiles.length === 0
      const hasOutput = job.count > 0 || job.invalidFiles.length === 0
      if (hasOutput && (!isSummarized || job.isVerbose === true)) {
        out(`${formatTotals(count, job, end)} (${formatVersions(job)})\n`)
      }
      for (const line of end.coverage ?? []) out(`${line}\n`)
      printEarlyStop(out, job, end)
    },
  }
}

/** Formats the verdict of a search that fails although none of its runs did. */
export const formatInconclusive = (name: string, runs: number): string =>
  `FAILED  ${name.padEnd(22)} ${formatCount(runs, 'run')}, inconclusive`

function printEarlyStop(out: ReportOutput['out'], job: JobInfo, end: JobResult): void {
  const stop = formatEarlyStop(job, end)
  if (stop !== '') out(`${stop}\n`)
}

/** Formats the totals. Expected failures and invalid files are mentioned only if there are any. */
export function formatTotals(
  {
    passed,
    failed,
    'expected-failure': expectedFailures,
  }: Readonly<Record<'passed' | 'failed' | 'expected-failure', number>>,
  { invalidFiles }: JobInfo,
  { problems = [] }: JobResult,
): string {
  const files = formatCount(invalidFiles.length, 'invalid file')
  return [
    `${passed} passed, ${failed} failed`,
    ...(expectedFailures === 0 ? [] : [`${expectedFailures} failed as expected`]),
    ...(invalidFiles.length === 0 ? [] : [files]),
    ...(problems.length === 0 ? [] : ['inconclusive']),
  ].join(', ')
}

/**
 * Formats one run: its verdict and, unless it passed, the reasons and the command that reproduces
 * it.
 */
function formatReport(
  report: RunReport,
  note: string | null,
  output: ReportOutput,
  { isVerbose }: JobInfo,
): readonly string[] {
  const { verdict, name, totals, evidence } = report
  const faults = evidence?.faults.effective ?? 0
  const label = {
    passed: 'ok    ',
    'expected-failure': 'xfail ',
    failed: 'FAILED',
    crashed: 'FAILED',
  }[verdict]
  const suffix = note === null ? '' : `  (${note})`
  const generated = report.evidence?.faults.generated.effective ?? 0
  const counts =
    verdict === 'passed' && totals !== null
      ? `  ${formatChecked({ ...totals, faults, generated })}`
      : ''
  const head = `${label}  ${name.padEnd(22)} ${formatRunStats(report)}${counts}${suffix}`
  const outcome = verdict === 'passed' ? [] : formatOutcome(report, output.name, isVerbose)
  const traffic = new TrafficTally().add(report).format()
  const margins = isVerbose
    ? new MarginTally().add(report).format({ isVerbose, namesSeed: false })
    : []
  return [
    head,
    ...[...traffic, ...margins, ...outcome, ...(report.notes ?? [])].map((line) => `  ${line}`),
  ]
}

/** A progress line that is redrawn in place. */
interface Progress {
  /** Updates the line. Calls are throttled. */
  readonly show: (done: number) => void
  /** Erases the line so that other output can be printed. */
  readonly clear: () => void
}

const NO_PROGRESS: Progress = { show: () => undefined, clear: () => undefined }

const MAX_PROGRESS_UPDATES = 200

function startProgress({ progress }: ReportOutput, { name, count: all, unit }: RunGroup): Progress {
  if (progress === undefined) return NO_PROGRESS
  const interval = all === Infinity ? 1 : Math.ceil(all / MAX_PROGRESS_UPDATES)
  const startedAt = Date.now()
  return {
    show: (done) => {
      if (done % interval !== 0) return
      const rate = (done * 1000) / Math.max(1, Date.now() - startedAt)
      const left =
        all === Infinity
          ? ''
          : `, ${formatDuration(Math.ceil((all - done) / rate) * 1_000_000)} left`
      progress(`${name}: ${formatShare(done, all)} ${unit}s, ${rate.toFixed(1)} per second${left}`)
    },
    clear: () => progress(''),
  }
}
