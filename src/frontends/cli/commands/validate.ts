import type { Issue } from '../../../base/errors.ts'
import { formatIssue } from '../../../base/errors.ts'
import { documentIssues, documentKind } from '../../../harness/scenario/user-data-issues.ts'
import { readDocument, readDocumentBeside } from '../../../load-scenario.ts'
import { DATASOURCES } from '../../../machine/cloudinit/datasource.ts'
import { validateAsUpstream } from '../../../machine/cloudinit/validate.ts'
import { runButane } from '../../../machine/ignition/butane.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

/** What `etcdsim validate` was asked. */
export interface ValidateOptions {
  /** The report of the real tool instead of our own. */
  readonly asUpstream?: boolean
  /** Warnings count as mistakes. */
  readonly strict?: boolean
  /** Whose addresses fill the variables; a name of `DATASOURCES`. */
  readonly provider?: string
}

/**
 * Looks through files for everything their writer should know.
 *
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE, FILE_TOO_LARGE.
 */
export async function validate(
  files: readonly string[],
  options: ValidateOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const verdicts = files.map((file) =>
    options.asUpstream === true ? asUpstream(file, terminal) : look(file, options, terminal),
  )
  return verdicts.find((code) => code !== 0) ?? 0
}

/** Prints what the real tool reports, coreos-cloudinit's validator or Butane, and ends as it does. */
function asUpstream(file: string, terminal: Terminal): ExitCode {
  const { lines, exitCode } = upstreamReport(readDocument(file))
  for (const line of lines) {
    if (REPORT.test(line)) terminal.out(`${line}\n`)
    else terminal.err(`${line}\n`)
  }
  return exitCode
}

const REPORT = /^(line \d+: (error|warning|info)|(error|warning|info) at \$.*?): /

function upstreamReport(raw: string): { lines: readonly string[]; exitCode: 0 | 1 } {
  if (documentKind(raw) === 'butane') {
    const { stderr, exitCode } = runButane(raw)
    return { lines: stderr.split('\n').slice(0, -1), exitCode }
  }
  const { stderr, exitCode } = validateAsUpstream(raw)
  return { lines: stderr, exitCode }
}

function look(file: string, options: ValidateOptions, terminal: Terminal): ExitCode {
  const raw = readDocument(file)
  const datasource = options.provider === undefined ? undefined : DATASOURCES.get(options.provider)
  const issues = documentIssues(file, raw, {
    read: (beside) => readDocumentBeside(file, beside),
    ...(datasource === undefined ? {} : { datasource }),
  })
  for (const issue of issues) terminal.out(renderLintIssue(issue))
  const errors = issues.filter(({ severity }) => severity === 'error').length
  const warnings = issues.length - errors
  terminal.err(
    `${file} (${documentKind(raw)}): ${count(errors, 'error')}, ${count(warnings, 'warning')}\n`,
  )
  return errors > 0 || (options.strict === true && warnings > 0) ? 2 : 0
}

function renderLintIssue(issue: Issue): string {
  const { severity, excerpt } = issue
  const shown = excerpt === undefined ? '' : `${excerpt}\n`
  return `${severity}: ${formatIssue(issue)}\n${shown}`
}

const count = (number: number, what: string): string =>
  `${number === 0 ? 'no' : number} ${what}${number === 1 ? '' : 's'}`
