import { commandHere } from '../program-name.ts'
import { saySeeds } from '../seed-range.ts'
import type { ReportedJob } from './reporter.ts'
import { isFine, type RunReport } from './run-report.ts'

/** Everything that is wrong in one line of one file. */
export interface FailedLine {
  readonly name: string
  /** As the person named it. */
  readonly file: string
  /** Undefined where no line is known. */
  readonly line: string | undefined
  readonly column: string | undefined
  readonly text: string
  /** Seeds with which it is wrong; empty for a mistake of the file. */
  readonly seeds: string[]
  /** Runs that the scenario had. */
  of: number
  /** What repeats the first one. */
  readonly command: string | undefined
  readonly diagnoses: readonly string[]
}

const PLACE = /^(.+?):(\d+):(\d+): /s

/** Failures by scenario, then by line: many seeds fail for one reason. */
export class FailedLines {
  private readonly scenarios = new Map<string, Map<string, FailedLine>>()
  private readonly runs = new Map<string, number>()
  private readonly program: string

  constructor({ broken }: ReportedJob, program: string) {
    this.program = program
    for (const { file, issues } of broken) {
      for (const [place, issue] of issues.entries()) {
        const { line, column, message, hint, code } = issue
        this.linesOf(file).set(`${place}`, {
          name: file,
          file: issue.file ?? file,
          line: line?.toString(),
          column: column?.toString(),
          text: `${message} ${hint} [${code}]`,
          seeds: [],
          of: 0,
          command: undefined,
          diagnoses: [],
        })
      }
    }
  }

  add(report: RunReport): void {
    const { name, seed, file, command, diagnoses } = report
    this.runs.set(file, (this.runs.get(file) ?? 0) + 1)
    if (isFine(report)) return
    const lines = this.linesOf(file)
    for (const reason of report.reasons) {
      const [whole = '', inFile = file, line, column] = PLACE.exec(reason) ?? []
      const key = line === undefined ? reason.replace(/\d+/g, '') : `${inFile}:${line}`
      const known = lines.get(key)
      if (known !== undefined) {
        if (known.seeds.at(-1) !== seed) known.seeds.push(seed)
        continue
      }
      const text = reason.slice(whole.length)
      const repeat = commandHere(command, this.program)
      const found = { name, file: inFile, line, column, text, diagnoses, command: repeat }
      lines.set(key, { ...found, seeds: [seed], of: 0 })
    }
  }

  /** One line of each scenario, then the next of each: GitHub shows the first ten only. */
  inTurns(): readonly FailedLine[] {
    const lists = [...this.scenarios].map(([file, lines]) => {
      for (const line of lines.values()) line.of = this.runs.get(file) ?? 0
      return [...lines.values()]
    })
    const longest = Math.max(0, ...lists.map((list) => list.length))
    return Array.from({ length: longest }, (_, turn) =>
      lists.flatMap((list) => list.slice(turn, turn + 1)),
    ).flat()
  }

  private linesOf(file: string): Map<string, FailedLine> {
    const known = this.scenarios.get(file) ?? new Map<string, FailedLine>()
    this.scenarios.set(file, known)
    return known
  }
}

/** With which seeds it fails; empty for a mistake of the file. */
export function sayWhen({ seeds, of }: FailedLine): string {
  if (seeds.length === 0) return ''
  if (of === 1) return `seed ${seeds[0]}`
  return `with ${seeds.length} of ${of} seeds: ${saySeeds(seeds, 20)}`
}
