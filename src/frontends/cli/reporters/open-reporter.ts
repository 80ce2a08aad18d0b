import { appendFileSync, mkdirSync } from 'node:fs'
import { dirname } from 'node:path'
import { throwIssue } from '../../../base/errors.ts'
import type { Terminal } from '../terminal.ts'
import { writeWhole } from '../write-file.ts'
import { githubReporter } from './github.ts'
import { jsonReporter, ndjsonReporter } from './json.ts'
import { junitReporter } from './junit.ts'
import { prettyReporter } from './pretty.ts'
import type { ReportedJob, Reporter, ReporterName, ReportOutput } from './reporter.ts'
import { tapReporter } from './tap.ts'

/** A report that somebody wants. */
export interface ReporterWish {
  readonly name: ReporterName
  /** Undefined: standard output. */
  readonly file: string | undefined
}

/**
 * Opens all reports as one. Standard output gets the pretty one when no other goes there.
 *
 * @throws {SimError} CLI_TWO_REPORTS, CLI_CANNOT_WRITE.
 */
export function openReporters(
  wishes: readonly ReporterWish[],
  terminal: Terminal,
  job: ReportedJob,
): Reporter {
  const shown = wishes.filter(({ file }) => file === undefined)
  if (shown.length > 1) refuseTwo(shown.map(({ name }) => name))
  const all =
    shown.length === 0 ? [{ name: 'pretty', file: undefined } as const, ...wishes] : wishes
  const reporters = all.map(({ name, file }) => open(name, outputFor(file, name, terminal), job))
  const each = (tell: (reporter: Reporter) => void): void => {
    for (const reporter of reporters) tell(reporter)
  }
  return {
    begin: (group) => each((one) => one.begin(group)),
    add: (report) => each((one) => one.add(report)),
    close: (group) => each((one) => one.close(group)),
    end: (end) => each((one) => one.end(end)),
  }
}

function refuseTwo(names: readonly string[]): never {
  return throwIssue({
    code: 'CLI_TWO_REPORTS',
    message: `Two reports want standard output: ${names.join(' and ')}.`,
    hint: `Give one of them a file, such as \`--reporter ${names.at(-1)}=out/report\`.`,
  })
}

function outputFor(file: string | undefined, name: string, terminal: Terminal): ReportOutput {
  const { name: program, env, err, out } = terminal
  const common = { name: program, env }
  if (file === undefined) {
    const hasLine = terminal.isErrTerminal && env.TERM !== 'dumb'
    return { ...common, out, progress: hasLine ? (text) => void err(text) : undefined }
  }
  // Heard now, and not after all runs.
  const example = `--reporter ${name}=out/report`
  try {
    mkdirSync(dirname(file), { recursive: true })
  } catch {
    // Writing tells what is wrong.
  }
  writeWhole({ path: file, example }, '')
  return { ...common, out: (text) => appendFileSync(file, text), progress: undefined }
}

function open(name: ReporterName, output: ReportOutput, job: ReportedJob): Reporter {
  switch (name) {
    case 'pretty':
      return prettyReporter(output, job)
    case 'tap':
      return tapReporter(output, job)
    case 'junit':
      return junitReporter(output, job)
    case 'github':
      return githubReporter(output, job)
    case 'json':
      return jsonReporter(output, job)
    case 'ndjson':
      return ndjsonReporter(output)
  }
}
