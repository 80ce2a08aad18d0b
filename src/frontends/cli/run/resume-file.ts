import { appendFileSync, mkdirSync, readFileSync, truncateSync } from 'node:fs'
import { dirname } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import { commandOf } from '../../../harness/run/run.ts'
import type { RunReport } from '../reporters/run-report.ts'
import type { PlannedRun } from './plan.ts'

/**
 * Runs that have been made, one in each line of a file: what is written there is never made again. Several
 * processes may write to it at once; one that was killed leaves half a line at most.
 */
export class Ledger {
  private readonly path: string
  private readonly bugs: readonly string[]
  private readonly known = new Map<string, RunReport>()

  /**
   * @param isFirst True for the process that begins the job: it takes away what is left of a cut-off line.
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
      for (const report of reportsIn(bytes.toString('utf8', 0, end)))
        this.known.set(keyOf(report), report)
    } catch (thrown) {
      throwIssue({
        code: 'CLI_CANNOT_WRITE',
        message: `"${path}" cannot be written: ${thrown instanceof Error ? thrown.message : thrown}.`,
        hint: 'Name a file that can, such as `--resume out/part-1.ndjson`.',
      })
    }
  }

  /** The report of a run that has been made; undefined for one that has not. */
  find({ scenario, seed }: PlannedRun): RunReport | undefined {
    return this.known.get(commandOf(scenario, seed, this.bugs))
  }

  /** Writes a run down, at once. */
  add(report: RunReport): void {
    appendFileSync(this.path, `${JSON.stringify(report)}\n`)
  }
}

/** The command that repeats a run says which one it is: file, seed and bugs. */
const keyOf = ({ command }: RunReport): string => command.replace(/ --twice$/, '')

/** The reports of a ledger's text; lines that are none are left out. */
export function reportsIn(text: string): readonly RunReport[] {
  return text.split('\n').flatMap((line): readonly RunReport[] => {
    try {
      const report = JSON.parse(line)
      return typeof report?.command === 'string' && typeof report.verdict === 'string'
        ? [report]
        : []
    } catch {
      return []
    }
  })
}
