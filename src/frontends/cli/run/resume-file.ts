import { appendFileSync, mkdirSync, readFileSync, truncateSync } from 'node:fs'
import { dirname } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { formatReproCommand } from '../../../harness/run/run.ts'
import type { RunReport } from '../reporters/run-report.ts'
import type { PlannedRun } from './plan.ts'

/**
 * The `--resume` file: one line of JSON per finished run. Recorded runs are skipped when the job is
 * restarted. Several processes may append at once; a killed process leaves at most one partial
 * line.
 */
export class ResumeFile {
  private readonly path: string
  private readonly bugs: readonly string[]
  private readonly reports = new Map<string, RunReport>()

  /**
   * @param isFirst True in the parent process, which truncates a trailing partial line.
   * @throws {SimError} CLI_CANNOT_WRITE.
   */
  constructor(path: string, { bugs, isFirst }: { bugs: readonly string[]; isFirst: boolean }) {
    this.path = path
    this.bugs = bugs
    try {
      mkdirSync(dirname(path), { recursive: true })
      appendFileSync(path, '')
      const bytes = readFileSync(path)
      const end = bytes.lastIndexOf(10) + 1
      if (isFirst && end < bytes.length) truncateSync(path, end)
      for (const report of parseResumeFile(bytes.toString('utf8', 0, end)))
        this.reports.set(keyOf(report), report)
    } catch (thrown) {
      throwIssue({
        code: 'CLI_CANNOT_WRITE',
        message: `Cannot write "${path}": ${thrown instanceof Error ? thrown.message : thrown}.`,
        hint: 'Use a writable path, such as `--resume out/part-1.ndjson`.',
      })
    }
  }

  /** Returns the recorded report of a run, or undefined if it has not run yet. */
  find({ scenario, seed }: PlannedRun): RunReport | undefined {
    return this.reports.get(formatReproCommand(scenario, seed, this.bugs))
  }

  /** Appends a report synchronously. */
  add(report: RunReport): void {
    appendFileSync(this.path, `${JSON.stringify(report)}\n`)
  }
}

/** The reproduce command identifies a run: it contains the file, the seed and the injected bugs. */
const keyOf = ({ reproCommand }: RunReport): string =>
  reproCommand.replace(/ --check-determinism$/, '')

/** Parses the contents of a resume file, skipping lines that are not reports. */
export function parseResumeFile(text: string): readonly RunReport[] {
  return text.split('\n').flatMap((line): readonly RunReport[] => {
    try {
      const report: Partial<RunReport> | null = JSON.parse(line)
      return typeof report?.reproCommand === 'string' && typeof report.verdict === 'string'
        ? [report as RunReport]
        : []
    } catch {
      return []
    }
  })
}
