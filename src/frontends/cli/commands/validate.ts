import type { Issue } from '../../../base/errors.ts'
import { SimError } from '../../../base/errors.ts'
import { minutes } from '../../../base/time.ts'
import { mentionsNotSimulated } from '../../../etcd/server/options/not-simulated.ts'
import { NOT_SIMULATED_FLAGS } from '../../../etcd/v04/options/flag-table.ts'
import { diagnoseFiles } from '../../../harness/deployment/diagnose.ts'
import { detectFormat, type FileFormat } from '../../../harness/deployment/formats.ts'
import { Simulation } from '../../../harness/run/simulation.ts'
import { detectDocumentKind, lintDocument } from '../../../harness/scenario/lint-document.ts'
import { parseScenario } from '../../../harness/scenario/parse.ts'
import { IncludedFiles, readDocument } from '../../../load-scenario.ts'
import { DATASOURCES } from '../../../machine/cloudinit/datasource.ts'
import { runCloudinitValidator } from '../../../machine/cloudinit/validate.ts'
import { runButane } from '../../../machine/ignition/butane.ts'
import { quotePath } from '../../../platform.ts'
import { readRelative, readSource } from '../deployment-files.ts'
import { renderIssue } from '../error-handler.ts'
import type { ExitCode, Terminal } from '../terminal.ts'

export interface ValidateOptions {
  /** Print the upstream validator's report instead of ours. */
  readonly asUpstream?: boolean
  /** Treat warnings as errors. */
  readonly strict?: boolean
  /**
   * The provider whose metadata supplies variables such as `$private_ipv4`. A key of `DATASOURCES`.
   */
  readonly provider?: string
}

/**
 * Implements `etcdsim validate`: prints the errors and warnings in user-data and scenario files.
 * @throws {SimError} FILE_MISSING, FILE_IS_FOLDER, FILE_UNREADABLE, FILE_TOO_LARGE.
 */
export async function validateCommand(
  files: readonly string[],
  options: ValidateOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const exitCodes = files.map((file) =>
    options.asUpstream === true
      ? printUpstreamReport(file, terminal)
      : validateFile(file, files, options, terminal),
  )
  return exitCodes.find((code) => code !== 0) ?? 0
}

/**
 * Prints the report of the upstream tool (coreos-cloudinit's validator or Butane) and returns its
 * exit code.
 */
function printUpstreamReport(file: string, terminal: Terminal): ExitCode {
  const { lines, exitCode } = upstreamReport(readDocument(file))
  for (const line of lines) {
    if (REPORT_LINE.test(line)) terminal.out(`${line}\n`)
    else terminal.err(`${line}\n`)
  }
  return exitCode
}

const REPORT_LINE = /^(line \d+: (error|warning|info)|(error|warning|info) at \$.*?): /

function upstreamReport(raw: string): { lines: readonly string[]; exitCode: 0 | 1 } {
  if (detectDocumentKind(raw) === 'butane') {
    const { stderr, exitCode } = runButane(raw)
    return { lines: stderr.split('\n').slice(0, -1), exitCode }
  }
  const { stderr, exitCode } = runCloudinitValidator(raw)
  return { lines: stderr, exitCode }
}

function validateFile(
  file: string,
  all: readonly string[],
  options: ValidateOptions,
  terminal: Terminal,
): ExitCode {
  const raw = readDocument(file)
  const format = detectFormat(raw)
  const isDeployment = DEPLOYMENT_FORMATS.has(format)
  const datasource = options.provider === undefined ? undefined : DATASOURCES.get(options.provider)
  const issues = isDeployment
    ? checkDeployment(file, all)
    : [
        ...lintDocument(file, raw, {
          read: new IncludedFiles(file).read,
          ...(datasource === undefined ? {} : { datasource }),
        }),
        ...findNotSimulatedSettings(file, raw),
      ]
  for (const issue of issues) terminal.out(`${issue.severity}: ${renderIssue(issue)}`)
  const errors = issues.filter(({ severity }) => severity === 'error').length
  const warnings = issues.length - errors
  terminal.err(
    `${file} (${isDeployment ? format : detectDocumentKind(raw)}): ${formatCount(errors, 'error')}, ${formatCount(warnings, 'warning')}\n`,
  )
  return errors > 0 || (options.strict === true && warnings > 0) ? 2 : 0
}

/**
 * The formats that have no linter and are checked by simulation. Each maps to the formats of the
 * files that it may refer to.
 */
const DEPLOYMENT_FORMATS: ReadonlyMap<FileFormat, readonly FileFormat[]> = new Map([
  ['compose', []],
  ['kubernetes', []],
  ['systemd unit', ['environment file', 'etcd configuration']],
  ['environment file', []],
  ['etcd configuration', []],
])

/**
 * Simulates the cluster that one file describes, as `diagnose` does, and returns the causes of any
 * problems.
 */
function checkDeployment(file: string, all: readonly string[]): readonly Issue[] {
  const source = readSource(file)
  const companions = DEPLOYMENT_FORMATS.get(detectFormat(source.text)) ?? []
  const others = all.map(readSource).filter(({ text }) => companions.includes(detectFormat(text)))
  const hint = `Run \`etcdsim diagnose ${quotePath(file)}\` for details.`
  try {
    const { isHealthy, health, findings, warnings } = diagnoseFiles([source, ...others], {
      readRelative,
      readOriginal: readDocument,
    })
    const issue = {
      severity: 'error',
      code: 'DEPLOYMENT_UNHEALTHY',
      file,
      message: health,
      hint,
    } as const
    const errors = findings.map(({ at, cause }) => ({
      ...issue,
      ...(at && { file: at.source.file, line: at.line }),
      message: cause,
    }))
    return [...(errors.length > 0 || isHealthy ? errors : [issue]), ...toIssues(file, warnings)]
  } catch (thrown) {
    if (thrown instanceof SimError) return thrown.issues
    throw thrown
  }
}

/** How long a machine may take from its boot to the start of etcd. */
const BOOT_TIME_US = minutes(2)

/**
 * Warns about the flags and feature gates in a scenario or user-data that are not simulated. Only a
 * simulation shows which settings reach etcd, so one is run if the file mentions such a setting.
 */
function findNotSimulatedSettings(file: string, raw: string): readonly Issue[] {
  try {
    if (detectDocumentKind(raw) !== 'scenario') {
      if (!mayHaveNotSimulated(raw)) return []
      const options = { readRelative, readOriginal: readDocument }
      return toIssues(file, diagnoseFiles([readSource(file)], options).warnings)
    }
    const scenario = parseScenario(raw, { file, read: new IncludedFiles(file).read })
    const { machines, steps, endsAt } = scenario
    const launches = steps.filter(({ actions }) => mayHaveNotSimulated(JSON.stringify(actions)))
    if (launches.length === 0 && !mayHaveNotSimulated(JSON.stringify(machines))) return []
    const lastAt = Math.max(
      ...steps.map(({ at }) => at),
      ...machines.map(({ bootAt }) => bootAt ?? 0),
    )
    const simulation = Simulation.start(scenario)
    simulation.runUntil(Math.min(endsAt, lastAt + BOOT_TIME_US))
    return toIssues(file, simulation.warnings)
  } catch (thrown) {
    // The linter has already reported why the file is invalid.
    if (thrown instanceof SimError) return []
    throw thrown
  }
}

/** Matches the flags of etcd 0.4 that are not simulated, also as variables and keys. */
const NOT_SIMULATED_ON_04 = new RegExp(NOT_SIMULATED_FLAGS.join('|').replaceAll('-', '[-_]'), 'i')

const mayHaveNotSimulated = (text: string): boolean =>
  mentionsNotSimulated(text) || NOT_SIMULATED_ON_04.test(text)

const toIssues = (file: string, warnings: readonly string[]): readonly Issue[] =>
  warnings.map((message) => ({
    severity: 'warning',
    code: 'FLAGS_NOT_SIMULATED',
    file,
    message,
    hint: 'Test these settings on real etcd.',
  }))

const formatCount = (number: number, noun: string): string =>
  `${number === 0 ? 'no' : number} ${noun}${number === 1 ? '' : 's'}`
