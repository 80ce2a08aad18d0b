import { formatFailure } from '../../../harness/report/format-failures.ts'
import { withProgramName } from '../program-name.ts'
import { formatSeedList } from '../seed-range.ts'
import type { JobInfo } from './reporter.ts'
import {
  formatRunFacts,
  formatSubject,
  hasExpectedOutcome,
  type RunReport,
  runLabel,
  runUnit,
} from './run-report.ts'

/** A failure at one source location, with all seeds that trigger it. */
export interface FailedLine {
  readonly name: string
  /** The path as the user typed it. */
  readonly file: string
  /** Undefined if the failure has no source location. */
  readonly line: string | undefined
  readonly column: string | undefined
  readonly text: string
  /** The failing seeds or faults. Empty if the file itself is invalid. */
  readonly seeds: string[]
  readonly unit: 'seed' | 'fault'
  /** Total number of runs of the scenario. */
  runCount: number
  /** Command that reproduces the first failing seed. */
  readonly command: string | undefined
  /** The rest of the report of the first failing seed. Only a run's first failure has it. */
  readonly facts: readonly string[]
}

/**
 * Groups failures by scenario and source line, because many seeds usually fail for the same reason.
 */
export class FailedLines {
  private readonly scenarios = new Map<string, Map<string, FailedLine>>()
  private readonly runs = new Map<string, number>()
  private readonly program: string

  constructor({ invalidFiles }: JobInfo, program: string) {
    this.program = program
    for (const { file, issues } of invalidFiles) {
      for (const [index, issue] of issues.entries()) {
        const { line, column, message, hint, code } = issue
        this.getOrCreateLines(file).set(`${index}`, {
          name: file,
          file: issue.file ?? file,
          line: line?.toString(),
          column: column?.toString(),
          text: `${message} ${hint} [${code}]`,
          seeds: [],
          unit: 'seed',
          runCount: 0,
          command: undefined,
          facts: [],
        })
      }
    }
  }

  add(report: RunReport): void {
    const { name, file, reproCommand: command } = report
    const seed = runLabel(report)
    const subject = formatSubject(report)
    this.runs.set(subject, (this.runs.get(subject) ?? 0) + 1)
    if (hasExpectedOutcome(report)) return
    const lines = this.getOrCreateLines(subject)
    for (const [position, reason] of report.reasons.entries()) {
      const cause = report.failures[position]
      const location = cause?.location
      const reasonFile = location?.file ?? file
      const [line, column] = [location?.line.toString(), location?.column.toString()]
      const key = line === undefined ? reason.replace(/\d+/g, '') : `${reasonFile}:${line}`
      const existing = lines.get(key)
      if (existing !== undefined) {
        if (existing.seeds.at(-1) !== seed) existing.seeds.push(seed)
        continue
      }
      const text =
        cause === undefined ? reason : formatFailure({ ...cause, location: null }).join('\n')
      const reproCommand = withProgramName(command, this.program)
      const failure = {
        name,
        file: reasonFile,
        line,
        column,
        text,
        facts:
          cause?.message === report.facts?.failures[0]?.message ? formatRunFacts(report, text) : [],
        command: reproCommand,
      }
      lines.set(key, { ...failure, seeds: [seed], unit: runUnit(report), runCount: 0 })
    }
  }

  /**
   * Returns the failures in round-robin order across scenarios, because GitHub shows only the first
   * ten annotations.
   */
  interleaved(): readonly FailedLine[] {
    const lists = [...this.scenarios].map(([file, lines]) => {
      for (const line of lines.values()) line.runCount = this.runs.get(file) ?? 0
      return [...lines.values()]
    })
    const maxLength = Math.max(0, ...lists.map((list) => list.length))
    return Array.from({ length: maxLength }, (_, round) =>
      lists.flatMap((list) => list.slice(round, round + 1)),
    ).flat()
  }

  private getOrCreateLines(file: string): Map<string, FailedLine> {
    const lines = this.scenarios.get(file) ?? new Map<string, FailedLine>()
    this.scenarios.set(file, lines)
    return lines
  }
}

/** Formats the seeds of a failure. Returns '' if the file itself is invalid. */
export function formatFailingSeeds({ seeds, unit, runCount }: FailedLine): string {
  if (seeds.length === 0) return ''
  if (runCount === 1) return `${unit} ${seeds[0]}`
  return `with ${seeds.length} of ${runCount} ${unit}s: ${formatSeedList(seeds, 20)}`
}
