import { formatDuration } from '../../../base/text/duration.ts'
import { commandHere } from '../program-name.ts'
import { countSeeds, saySeeds, formatElapsed } from '../seed-range.ts'
import type { JobEnd, ReportedJob, Reporter, ReportOutput, RunGroup } from './reporter.ts'
import { sayStop, sayVersions } from './reporter.ts'
import { isFine, type RunReport, sayFacts } from './run-report.ts'

/** Failing seeds that are told in full. */
const MAX_TOLD = 10
/** Pieces of a list of seeds, which may be very long. */
const MAX_SEEDS = 500

/** A line for each run, or one for all seeds of a scenario; failures with their reasons. */
export function prettyReporter(output: ReportOutput, job: ReportedJob): Reporter {
  const { out } = output
  const count = { passed: 0, failed: 0, known: 0 }
  const comparing = new Comparing()
  let failed: string[] = []
  let group: RunGroup | undefined
  let done = 0
  let progress: Progress | undefined
  // Where nothing can be run, only the mistakes are of interest.
  const isTold = job.count > 0 || job.broken.length === 0
  if (isTold) out(`${sayVersions(job)}\n`)
  return {
    begin(next) {
      group = next
      failed = []
      done = 0
      progress = next.seeds === null ? undefined : startProgress(output, next)
    },
    add(report) {
      done += 1
      count[report.verdict === 'died' ? 'failed' : report.verdict] += 1
      if (!isFine(report)) failed.push(report.seed)
      const isShown = progress === undefined || (!isFine(report) && failed.length <= MAX_TOLD)
      const changed = comparing.add(report)
      if (isShown || changed !== undefined) progress?.clear()
      if (isShown) out(`${reportLines(report, output.name, group?.note ?? null).join('\n')}\n`)
      if (changed !== undefined) out(`${changed}\n`)
      progress?.show(done)
    },
    close({ name, seeds }) {
      progress?.clear()
      if (seeds === null) return
      const of = `${done} seeds`
      if (failed.length > 0) {
        out(`failed with ${failed.length} of ${of}: ${saySeeds(failed, MAX_SEEDS)}\n`)
      }
      const word = failed.length === 0 ? 'ok    ' : 'FAILED'
      const span = `seeds ${formatElapsed(seeds)}`
      out(`${word}  ${name.padEnd(22)} ${span}  ${done - failed.length} of ${done} as expected\n`)
    },
    end(end) {
      if (isTold) out(`${[comparing.sum, sayTotals(count, job)].join('')}\n`)
      tellStop(out, job, end)
    },
  }
}

function tellStop(out: ReportOutput['out'], job: ReportedJob, end: JobEnd): void {
  const stop = sayStop(job, end)
  if (stop !== '') out(`${stop}\n`)
}

/** How many runs went how; what did not happen at all is left out. */
export function sayTotals(
  { passed, failed, known }: Readonly<Record<'passed' | 'failed' | 'known', number>>,
  { broken }: ReportedJob,
): string {
  const files = `${broken.length} ${broken.length === 1 ? 'file' : 'files'} with mistakes`
  return [
    `${passed} passed, ${failed} failed`,
    ...(known === 0 ? [] : [`${known} failed as known`]),
    ...(broken.length === 0 ? [] : [files]),
  ].join(', ')
}

/** What `--against` has found. */
class Comparing {
  private readonly count = { same: 0, changed: 0, missing: 0 }
  private version = ''

  /** A line about a run that tells another story than before, or for which there is none. */
  add({ comparison, name, seed }: RunReport): string | undefined {
    if (comparison === null) return undefined
    const { kind, version } = comparison
    this.count[kind] += 1
    if (kind === 'missing') return `new      ${name}  seed ${seed}   there is no trace of it`
    this.version = version
    if (comparison.kind !== 'changed') return undefined
    return `changed  ${name}  seed ${seed}   ${comparison.message}`
  }

  /** Empty when nothing was compared. */
  get sum(): string {
    const { same, changed } = this.count
    const all = same + changed
    if (all === 0) return ''
    const stories = all === 1 ? 'story' : 'stories'
    return `${all} ${stories} compared with etcdsim ${this.version}: ${same} tell the same, ${changed} another. `
  }
}

/** One run: how it went, why not, and the command that repeats it. */
function reportLines(report: RunReport, program: string, note: string | null): readonly string[] {
  const { verdict, name, reasons, details, command } = report
  const word = { passed: 'ok    ', known: 'known ', failed: 'FAILED', died: 'FAILED' }[verdict]
  const said = note === null ? '' : `  (${note})`
  const head = `${word}  ${name.padEnd(22)} ${sayFacts(report)}${said}`
  if (verdict === 'passed') return [head]
  const repeat = `  Repeat it: ${commandHere(command, program)}`
  const all = [...reasons, ...details].flatMap((text) => text.split('\n'))
  return [head, ...all.map((text) => `  ${text}`), repeat]
}

/** A line that tells how far a long job is. */
interface Progress {
  /** Shows the count, now and then. */
  readonly show: (done: number) => void
  /** Takes the line away, so that something else can be printed. */
  readonly clear: () => void
}

const NOTHING: Progress = { show: () => undefined, clear: () => undefined }

/** Updates of the line at most. */
const UPDATES = 200

function startProgress({ progress }: ReportOutput, { name, seeds }: RunGroup): Progress {
  if (progress === undefined || seeds === null) return NOTHING
  const all = countSeeds(seeds)
  const every = Math.ceil(all / UPDATES)
  const begun = Date.now()
  return {
    show: (done) => {
      if (done % every !== 0) return
      const rate = (done * 1000) / Math.max(1, Date.now() - begun)
      const left = formatDuration(Math.ceil((all - done) / rate) * 1_000_000)
      progress(`\r${name}: ${done} of ${all} seeds, ${rate.toFixed(1)} a second, ${left} left  `)
    },
    clear: () => progress('\r\x1b[K'),
  }
}
