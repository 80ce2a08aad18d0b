import { throwIssue } from '../../../base/errors.ts'
import { escapeOutput } from '../../../base/text/escape.ts'
import type { Terminal } from '../terminal.ts'
import { appendToFile, writeWithDirectory } from '../write-file.ts'
import { githubReporter } from './github.ts'
import { htmlReporter } from './html.ts'
import { jsonReporter, ndjsonReporter } from './json.ts'
import { junitReporter } from './junit.ts'
import { prettyReporter } from './pretty.ts'
import type { JobInfo, Reporter, ReporterName, ReportOutput } from './reporter.ts'
import { tapReporter } from './tap.ts'

/** One value of `--reporter`. */
export interface ReporterSpec {
  readonly name: ReporterName
  /** Undefined for stdout. */
  readonly file: string | undefined
}

/**
 * Creates a reporter that forwards to all requested reporters. Adds the pretty reporter if no other
 * writes to stdout.
 * @throws {SimError} CLI_REPORTER_CONFLICT, CLI_CANNOT_WRITE.
 */
export function openReporters(
  specs: readonly ReporterSpec[],
  terminal: Terminal,
  job: JobInfo,
): Reporter {
  const onStdout = specs.filter(({ file }) => file === undefined)
  if (onStdout.length > 1) throwStdoutConflict(onStdout.map(({ name }) => name))
  const all =
    onStdout.length === 0 ? [{ name: 'pretty', file: undefined } as const, ...specs] : specs
  const reporters = all.map((spec) => openReporter(spec, terminal, job))
  const broadcast = (call: (reporter: Reporter) => void): void => {
    for (const reporter of reporters) call(reporter)
  }
  return {
    begin: (group) => broadcast((reporter) => reporter.begin?.(group)),
    add: (...args) => broadcast((reporter) => reporter.add(...args)),
    close: (group) => broadcast((reporter) => reporter.close?.(group)),
    end: (end) => broadcast((reporter) => reporter.end(end)),
  }
}

function throwStdoutConflict(names: readonly string[]): never {
  return throwIssue({
    code: 'CLI_REPORTER_CONFLICT',
    message: `Only one reporter can write to standard output, but got ${names.join(' and ')}.`,
    hint: `Send one to a file, as in \`--reporter ${names.at(-1)}=out/report\`.`,
  })
}

/** @throws {SimError} CLI_CANNOT_WRITE. */
function createOutput(file: string | undefined, name: string, terminal: Terminal): ReportOutput {
  const { name: program, env, out, outRaw, status } = terminal
  const common = { name: program, env }
  if (file === undefined) {
    const canRedraw = terminal.isErrTerminal && env.TERM !== 'dumb'
    return { ...common, out, outRaw, progress: canRedraw ? status : undefined }
  }
  const report = { path: file, example: `--reporter ${name}=out/report` }
  // Create the file now, so that an unwritable path fails before the runs start.
  writeWithDirectory(report, '')
  const append = (text: string): void => appendToFile(report, text)
  return {
    ...common,
    out: (text) => append(escapeOutput(text)),
    outRaw: append,
    progress: undefined,
  }
}

/** @throws {SimError} CLI_CANNOT_WRITE. */
export function openReporter(
  { name, file }: ReporterSpec,
  terminal: Terminal,
  job: JobInfo,
): Reporter {
  const output = createOutput(file, name, terminal)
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
    case 'html':
      return htmlReporter(output, job)
  }
}
