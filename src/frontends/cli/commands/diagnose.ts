import { statSync } from 'node:fs'
import { formatDiagnosis } from '../../../analysis/render/format-diagnosis.ts'
import { SimError, throwIssue } from '../../../base/errors.ts'
import { formatNameList } from '../../../base/text/name-list.ts'
import { mayHaveSecret } from '../../../base/text/redact.ts'
import { formatCodeFrame, lineText, type SourceText } from '../../../base/text/source.ts'
import type { EtcdVersion } from '../../../base/version.ts'
import {
  formatPosition,
  type Limit,
  type Position,
  redactIssue,
} from '../../../harness/deployment/deployment.ts'
import {
  type DeploymentReport,
  diagnoseFiles,
  diagnoseScenario,
  type Finding,
} from '../../../harness/deployment/diagnose.ts'
import { detectFormat } from '../../../harness/deployment/formats.ts'
import type { RestartReport } from '../../../harness/deployment/restarts.ts'
import { listReleases } from '../../../harness/scenario/releases.ts'
import { serializeScenario } from '../../../harness/scenario/serialize.ts'
import { findAssumptions } from '../../../harness/scenario/warnings.ts'
import { readDocument } from '../../../load-scenario.ts'
import { builtinScenarios } from '../../../package.ts'
import { quotePath } from '../../../platform.ts'
import { readDeploymentFiles, readInput, readRelative } from '../deployment-files.ts'
import { pathKind } from '../path-kind.ts'
import { loadResolvedFile, resolveScenarioFile } from '../scenario-files.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { requireNewFile, writeScenario } from '../write-file.ts'
import { diagnoseLogs } from './diagnose-log.ts'

export interface DiagnoseCommandOptions {
  /** Overrides the etcd version that the deployment files specify. */
  readonly etcdVersion?: EtcdVersion
  /** The scenario file to write. */
  readonly save?: string
  readonly json?: boolean
}

/**
 * Implements `etcdsim diagnose`. Returns 0 for one healthy cluster and 1 for anything else.
 * @throws {SimError} CLI_FILE_EXISTS, CLI_CANNOT_WRITE, and the codes of `diagnoseFiles`, `diagnoseLogs` and
 *   `loadScenario`.
 */
export async function diagnoseCommand(
  args: readonly string[],
  options: DiagnoseCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { save, json = false } = options
  if (save !== undefined)
    requireNewFile(save, 'Choose another name for --save, or remove the file first.')
  const paths = args.length === 0 ? ['-'] : args
  const inputs = await Promise.all(paths.map((path) => readInput(path, terminal)))
  if (inputs.every(isLog)) {
    if (save !== undefined || options.etcdVersion !== undefined) throwOptionOfLog()
    return diagnoseLogs(inputs, json, terminal)
  }
  const report = await createReport(paths, inputs, options)
  const restarts = report.checkRestarts()
  if (save !== undefined)
    writeScenario(
      { path: save, example: '--save cluster.yaml' },
      serializeScenario(report.scenario),
    )
  terminal.out(`${json ? toJson(report, restarts) : formatReport(report, restarts).join('\n')}\n`)
  if (save !== undefined) {
    terminal.err(
      `Saved the scenario. Use it with \`${terminal.name} run ${quotePath(save)}\` or \`${terminal.name} playground ${quotePath(save)}\`.\n`,
    )
  }
  return report.isHealthy ? 0 : 1
}

const isLog = (input: SourceText | undefined): input is SourceText =>
  input !== undefined && detectFormat(input.text) === 'log'

async function createReport(
  paths: readonly string[],
  inputs: readonly (SourceText | undefined)[],
  { etcdVersion }: DiagnoseCommandOptions,
): Promise<DeploymentReport> {
  const [first = ''] = paths
  if (paths.length === 1 && isScenario(first, inputs[0])) {
    if (etcdVersion !== undefined) throwVersionOfScenario(first)
    const { scenario, warnings } = await loadWithoutSecrets(first, inputs[0])
    return diagnoseScenario(
      scenario,
      [...warnings, ...findAssumptions(first, scenario)].map(({ message }) => message),
    )
  }
  const { sources, skipped } = readDeploymentFiles(paths, inputs)
  // Reuse the text of piped input, because a pipe cannot be read a second time.
  const readOriginal = (file: string): string => {
    const isRegular = statSync(file, { throwIfNoEntry: false })?.isFile() === true
    const piped = isRegular ? undefined : inputs.find((input) => input?.file === file)
    return piped?.text ?? readDocument(file)
  }
  const report = diagnoseFiles(sources, { readRelative, readOriginal, etcdVersion })
  const notes = skipped.map(
    (file) => `${file} is not part of the deployment; its format is not recognized.`,
  )
  return { ...report, assumptions: [...notes, ...report.assumptions] }
}

/**
 * Loads a scenario. If that fails, the error does not quote any file that may contain a password.
 */
async function loadWithoutSecrets(path: string, input: SourceText | undefined) {
  try {
    return await loadResolvedFile(resolveScenarioFile(path))
  } catch (thrown) {
    if (!(thrown instanceof SimError) || input === undefined) throw thrown
    throw new SimError(thrown.issues.map((issue) => redactIssue(issue, input)))
  }
}

function isScenario(path: string, input: SourceText | undefined): boolean {
  if (input !== undefined) return path !== '-' && detectFormat(input.text) === 'scenario'
  const isBuiltin = builtinScenarios().includes(path) || path.startsWith('troubleshooting/')
  return isBuiltin && pathKind(path) === 'missing'
}

function formatReport(
  { scenario, assumptions, limits, warnings, health, findings }: DeploymentReport,
  restarts: RestartReport | null,
): readonly string[] {
  return [
    `Simulated ${formatNameList(scenario.machines.map(({ name }) => name))} on etcd ${formatNameList(listReleases(scenario))}.`,
    ...formatList('Assumptions:', assumptions),
    ...formatList(
      'Not simulated:',
      limits.map(({ at, subject }) => `${formatPosition(at)}: ${subject}`),
    ),
    '',
    health,
    ...warnings.map((warning) => `Warning: ${warning}`),
    ...findings.flatMap(formatFinding),
    ...(restarts === null ? [] : formatRestarts(restarts, limits, scenario.machines.length)),
  ]
}

const formatList = (heading: string, items: readonly string[]): readonly string[] =>
  items.length === 0 ? [] : ['', heading, ...items.map((item) => `  - ${item}`)]

function formatFinding(finding: Finding): readonly string[] {
  const { name, at } = finding
  if (at === null) return ['', `[${name}]`, ...formatDiagnosis(finding)]
  const { source, line } = at
  const column = lineText(source, line).search(/\S|$/) + 1
  return [
    '',
    `${formatPosition(at)}: [${name}]`,
    ...(mayHaveSecret(source.text) ? [] : [formatCodeFrame(source, { line, column, width: 120 })]),
    ...formatDiagnosis(finding),
  ]
}

function formatRestarts(
  { survives, warnings }: RestartReport,
  limits: readonly Limit[],
  memberCount: number,
): readonly string[] {
  if (survives === true) {
    return [
      `It survives a restart${memberCount === 1 ? '' : ' of each member, and of all of them at once'}.`,
    ]
  }
  const reasons = limits
    .filter(({ affectsRestarts }) => affectsRestarts)
    .map(({ subject }) => subject)
  return [
    ...(survives === null
      ? [`Restarts were not checked, because they depend on ${reasons.join('; ')}.`]
      : []),
    ...warnings.map(
      ({ at, text }) => `${at === null ? '' : `${formatPosition(at)}: `}Warning: ${text}`,
    ),
  ]
}

const toLocation = (at: Position | null) => ({
  file: at?.source.file ?? null,
  line: at?.line ?? null,
})

function toJson(
  { isHealthy, health, assumptions, limits, warnings, findings }: DeploymentReport,
  restarts: RestartReport | null,
): string {
  const located = findings.map(({ name, at, cause, effects, fix }) => ({
    name,
    ...toLocation(at),
    cause,
    effects,
    fix,
  }))
  return JSON.stringify(
    {
      healthy: isHealthy,
      health,
      assumptions,
      notSimulated: limits.map(({ at, subject, affectsRestarts }) => ({
        ...toLocation(at),
        subject,
        affectsRestarts,
      })),
      warnings,
      findings: located,
      restarts: restarts && {
        survives: restarts.survives,
        warnings: restarts.warnings.map(({ at, text }) => ({ ...toLocation(at), text })),
      },
    },
    null,
    2,
  )
}

function throwOptionOfLog(): never {
  return throwIssue({
    code: 'CLI_BAD_COMMAND',
    message: 'A log is not simulated, so --save and --etcd-version do not apply.',
    hint: 'Leave the option out.',
  })
}

function throwVersionOfScenario(file: string): never {
  return throwIssue({
    code: 'CLI_BAD_COMMAND',
    file,
    message: 'A scenario sets its own etcd version.',
    hint: 'Change its "etcd-version" instead of passing --etcd-version.',
  })
}
