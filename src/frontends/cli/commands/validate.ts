import { realpathSync } from 'node:fs'
import type { Issue } from '../../../base/errors.ts'
import { inFile, unlessInvalid } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { isUtf16, UTF16_ISSUE } from '../../../base/text/encoding.ts'
import { DEFAULT_ETCD_VERSION } from '../../../base/version.ts'
import type { NotSimulatedWarning } from '../../../harness/engine/not-simulated.ts'
import { IncludedFiles, isOnlyBase, readDocument } from '../../../harness/files/load-scenario.ts'
import { scenario as buildScenario } from '../../../harness/scenario/build.ts'
import { detectDocumentKind, lintDocument } from '../../../harness/scenario/lint-document.ts'
import { parseScenario } from '../../../harness/scenario/parse.ts'
import { reduceUserData } from '../../../harness/scenario/reduce/reduce.ts'
import type { Scenario } from '../../../harness/scenario/scenario.ts'
import { DATASOURCES } from '../../../machine/cloudinit/datasource.ts'
import { looksLikeIgnition } from '../../../machine/cloudinit/user-data.ts'
import { runCloudinitValidator } from '../../../machine/cloudinit/validate.ts'
import { runButane } from '../../../machine/ignition/butane.ts'
import { readSetup } from '../../../machine/init/setup.ts'
import { renderIssue } from '../error-handler.ts'
import { BOOT_TIME_US, probeSkipped } from '../probe-skipped.ts'
import { isTraceFile } from '../saved-trace.ts'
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
  const exitCodes = options.asUpstream
    ? files.map((file) => inFile(file, () => printUpstreamReport(file, terminal)))
    : validateFiles(files, options, terminal)
  return exitCodes.find((code) => code !== 0) ?? 0
}

/**
 * Prints the report of the upstream tool (coreos-cloudinit's validator or Butane) and returns its
 * exit code.
 */
function printUpstreamReport(file: string, terminal: Terminal): ExitCode {
  const { lines, exitCode } = upstreamReport(reduceUserData(readDocument(file)))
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

function validateFiles(
  files: readonly string[],
  options: ValidateOptions,
  terminal: Terminal,
): readonly ExitCode[] {
  const datasource = options.provider === undefined ? undefined : DATASOURCES.get(options.provider)
  const linted = files.map((file) => {
    const raw = readDocument(file)
    const { read, paths } = new IncludedFiles(file)
    const unsupported = checkFormat(file, raw)
    const issues = unsupported
      ? []
      : inFile(file, () => lintDocument(file, raw, { read, ...(datasource && { datasource }) }))
    return { file, raw, paths, unsupported, issues }
  })
  const included = linted.flatMap(({ paths }) => [...paths.values()])
  /** A scenario that includes a file warns about each of its items that it does not accept. */
  const listAccepted = (file: string) =>
    linted
      .filter(({ paths }) => [...paths.values()].includes(realpathSync(file)))
      .flatMap((user) => readAllowedSkips(user.file, user.raw))
  return linted.map(({ file, raw, unsupported, issues }) => {
    if (unsupported !== undefined) {
      terminal.out(`error: ${renderIssue(unsupported)}`)
      return 2
    }
    if (isOnlyBase(file, issues, included)) {
      terminal.err(`${file} (base): checked with the scenarios that extend it\n`)
      return 0
    }
    const skipped = inFile(file, () => findNotSimulatedSettings(file, raw, listAccepted(file)))
    return reportFile(file, raw, [...issues, ...skipped], options, terminal)
  })
}

function reportFile(
  file: string,
  raw: string,
  issues: readonly Issue[],
  options: ValidateOptions,
  terminal: Terminal,
): ExitCode {
  for (const issue of issues) terminal.out(`${issue.severity}: ${renderIssue(issue)}`)
  const errors = issues.filter(({ severity }) => severity === 'error').length
  const warnings = issues.length - errors
  terminal.err(
    `${file} (${detectDocumentKind(raw)}): ${formatCount(errors, 'error')}, ${formatCount(warnings, 'warning')}\n`,
  )
  return errors > 0 || (options.strict === true && warnings > 0) ? 2 : 0
}

/** Other files that configure etcd. YAML formats come first, because they may embed the others. */
const OTHER_FORMATS: readonly (readonly [name: string, signature: RegExp])[] = [
  ['a Kubernetes manifest', /(^|[{,])[ \t]*"?apiVersion"?\s*:/m],
  ['a Compose file', /^services\s*:|"services"\s*:\s*\{|^[ \t]+image:/m],
  ['a systemd unit', /^[ \t]*\[(Unit|Service|Container)\]/m],
  ['an environment file', /^[ \t]*(export\s+)?ETCD_\w+\s*=/m],
  [
    'an etcd configuration file',
    /(^|")(data-dir|[a-z-]+-(peer|client)-urls|initial-cluster[a-z-]*)"?\s*:/m,
  ],
]

/** Matches a script, or a cloud-config even if its header is missing or misspelt. */
const USER_DATA_SIGNATURE =
  /^#!|^\W{0,9}cloud.?config|^(coreos|write[_-]files|ssh[_-]authorized[_-]keys|users|hostname)\s*:/im

/** Returns an error for a file that the linter would mistake for a scenario or a cloud-config. */
function checkFormat(file: string, raw: string): Issue | undefined {
  if (isTraceFile(file))
    return describeUnsupported(file, 'a trace', 'To read it, pass it to `walk` or `playground`.')
  if (isUtf16(raw)) return { severity: 'error', ...UTF16_ISSUE, file }
  if (detectDocumentKind(raw) !== 'user-data') return undefined
  if (looksLikeIgnition(raw) || USER_DATA_SIGNATURE.test(raw)) return undefined
  // The linter has its own messages for empty and compressed user-data.
  if (raw.trim() === '' || raw.startsWith('\x1f\x8b')) return undefined
  const [format = 'another kind of file'] =
    OTHER_FORMATS.find(([, signature]) => signature.test(raw)) ?? []
  const hint =
    'To test its etcd flags, put them in a scenario: `cluster: { size: 3, flags: [...] }`.'
  return describeUnsupported(file, format, hint)
}

function describeUnsupported(file: string, format: string, hint: string): Issue {
  return {
    severity: 'error',
    code: 'FILE_UNSUPPORTED_FORMAT',
    file,
    message: `This looks like ${format}, but only scenarios and user-data (cloud-config, Butane or Ignition) can be validated.`,
    hint,
  }
}

/**
 * Warns about the settings in a scenario or user-data that are not simulated. Only a simulation
 * shows which settings take effect, so one is run if the file may have such a setting.
 * @param accepted The items to leave out for user-data.
 */
function findNotSimulatedSettings(file: string, raw: string, accepted: readonly string[]) {
  const issues = unlessInvalid(() => {
    const isScenario = detectDocumentKind(raw) === 'scenario'
    const scenario = isScenario
      ? parseFile(file, raw)
      : provisionOneMachine(file, reduceUserData(raw))
    const { warnings = [], unusedItems = [] } = probeSkipped(scenario) ?? {}
    const open = warnings.filter(({ subject }) => isScenario || !accepted.includes(subject))
    const unused = scenario.saved?.failure === undefined ? unusedItems : []
    return [...open, ...unused].map((warning) => toIssue(file, warning))
  })
  // The linter has already reported why a file is invalid.
  return issues ?? []
}

const parseFile = (file: string, raw: string): Scenario =>
  parseScenario(raw, { file, read: new IncludedFiles(file).read })

const readAllowedSkips = (file: string, raw: string): readonly string[] =>
  unlessInvalid(() => parseFile(file, raw))?.allowedSkips?.map(({ item }) => item) ?? []

/** Returns a scenario in which one machine boots with the user-data. */
function provisionOneMachine(userDataFile: string, userData: string): Scenario {
  const scenario = buildScenario({
    'etcd-version': readSetup(userData).etcdVersion ?? DEFAULT_ETCD_VERSION,
    machines: [
      {
        name: 'm1',
        'private-ipv4': '10.10.10.1',
        'public-ipv4': '203.0.113.1',
        'boot-at': '0s',
        'user-data': `${userData}\n`,
      },
    ],
    duration: formatDuration(BOOT_TIME_US),
  })
  const machines = scenario.machines.map((machine) => ({ ...machine, userData, userDataFile }))
  return { ...scenario, machines }
}

const toIssue = (file: string, warning: NotSimulatedWarning): Issue => ({
  severity: 'warning',
  code: warning.kind === 'not-simulated' ? 'NOT_SIMULATED' : 'SCENARIO_UNUSED_ALLOW_SKIPPED',
  ...(warning.file !== file && { file }),
  ...warning.location,
  message: warning.message,
  hint:
    warning.kind === 'not-simulated'
      ? 'Test this on real machines.'
      : 'Copy each item from the warning that it accepts.',
})

const formatCount = (number: number, noun: string): string =>
  `${number === 0 ? 'no' : number} ${noun}${number === 1 ? '' : 's'}`
