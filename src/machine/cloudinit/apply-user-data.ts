import { goQuote } from '../../base/go/quote.ts'
import { type Shown, shown, showQuoted } from '../../base/text/shown.ts'
import type { JobResult } from '../systemd/state.ts'
import { type ApplyPlan, planApply } from './apply-plan.ts'
import { EMPTY_CLOUD_CONFIG, parseCloudConfig } from './cloud-config.ts'
import { type Addresses, resolveAddresses, substituteAddresses } from './substitution.ts'
import { type PlannedCommand, UNIT_COMMAND_NAMES, type UnitCommandName } from './unit-plan.ts'
import { classifyUserData, type DecompressedUserData, decompressUserData } from './user-data.ts'
import { formatReportLine, validateUserData } from './validate.ts'
import type { ProvisionedFile } from './write-files.ts'

export type { PlannedCommand, UnitCommandName } from './unit-plan.ts'

/** The inputs of one coreos-cloudinit run. */
export interface ProvisionInput {
  /** Null if the datasource has no user-data. */
  readonly userData: string | null
  /** The datasource type as logged, e.g. "ec2-metadata-service" or "local-file". */
  readonly datasource: string
  /** Null if the datasource supplies no address. The environment is then used instead. */
  readonly privateIpv4: string | null
  readonly publicIpv4: string | null
  /** The process environment: /etc/environment at the time the unit started. */
  readonly environment: ReadonlyMap<string, string>
  /** Existing files by path, excluding those shipped with the image. */
  readonly files: ReadonlyMap<string, string>
  /** Timestamp that prefixes log lines, e.g. "2014/08/10 14:00:01". Empty for no prefix. */
  readonly logTime: string
  readonly validator: ValidatorVersion
}

/**
 * The validator that runs at boot: `none` for coreos-cloudinit 0.9 and 0.10 (2014), `last` for the
 * final release.
 */
export type ValidatorVersion = 'none' | 'last'

/** The result of applying user-data. The caller writes the files and runs the unit commands. */
export interface ProvisionResult
  extends Pick<ApplyPlan, 'unmasked' | 'enabled' | 'createdUsers' | 'rootOnly'> {
  readonly outcome: ProvisionOutcome
  /** The output of coreos-cloudinit up to the first unit command. */
  readonly journal: readonly OutputLine[]
  /** Exit code of coreos-cloudinit (0 or 1), provided that systemd accepts every command. */
  readonly exitCode: number
  /** Set if the user-data was rejected. */
  readonly rejection?: UserDataRejection
  /** Null if the user-data sets no hostname. */
  readonly hostname: string | null
  /** The users in the group docker. */
  readonly dockerUsers: readonly string[]
  /** Files in the order written. Includes /etc/environment if any address is known. */
  readonly files: readonly ProvisionedFile[]
  /** Unit commands in order. Each waits for the job of the previous one. */
  readonly commands: readonly UnitCommand[]
  /** The fatal error, if any, to log after the commands have run. It has no timestamp. */
  readonly failure?: string
  /**
   * The unsupported command that caused `failure`. Log it with `formatUnitCommandCall` before
   * `failure`.
   */
  readonly unsupportedCommand?: PlannedCommand
}

/**
 * `applied`: a valid cloud-config. `rejected`: a parse error, so nothing is applied. `nothing`:
 * empty user-data. `script`: a script for bash.
 */
export type ProvisionOutcome = 'applied' | 'rejected' | 'nothing' | 'script'

export interface OutputLine {
  readonly stream: 'stdout' | 'stderr'
  /** The line without its newline. Lines on stderr start with a timestamp. */
  readonly text: string
}

export interface UserDataRejection {
  /** 1-based line number; 0 if unknown. */
  readonly line: number
  /** The error from coreos-cloudinit, e.g. "YAML error: line 4: did not find expected key". */
  readonly message: string
}

export interface UnitCommand {
  readonly unit: string
  readonly command: UnitCommandName
}

/**
 * Simulates coreos-cloudinit with a datasource that is available and responds immediately. Never
 * throws.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, main.
 */
export function provision(input: ProvisionInput): ProvisionResult {
  const before = toLogLines(input, [
    formatAvailabilityCheck(input.datasource),
    formatFetchStart('user-data', input.datasource),
    ...userDataReport(input.userData, input.validator),
    formatFetchStart('meta-data', input.datasource),
  ])
  const applied = applyUserData(input)
  return { ...applied, journal: [...before, ...applied.journal] }
}

/**
 * Parses and applies user-data that has already been fetched: the second half of `provision`. Never
 * throws.
 *
 * Source: coreos-cloudinit 1.14, coreos-cloudinit.go, main.
 */
export function applyUserData(input: ProvisionInput): ProvisionResult {
  const addresses = resolveAddresses(input)
  const parsedData = parseUserData(decompressUserData(input.userData ?? ''), addresses)
  const { outcome, rejection } = parsedData
  if (parsedData.isIgnition) {
    const printed: OutputLine = {
      stream: 'stdout',
      text: 'Detected an Ignition config. Exiting...',
    }
    return { ...NO_UNITS, outcome, journal: [printed], exitCode: 0, hostname: null, files: [] }
  }
  const parsed = toLogLines(input, parsedData.log)
  const plan = planApply(parsedData.config, addresses, input.files)
  const after = toLogLines(input, [
    'Merging cloud-config from meta-data and user-data',
    ...plan.log,
  ])
  const failures: OutputLine[] =
    rejection === undefined
      ? []
      : [`Failed to parse user-data: ${rejection.message}`, 'Continuing...'].map((text) => ({
          stream: 'stdout',
          text,
        }))
  return {
    outcome,
    journal: [...parsed, ...failures, ...after],
    exitCode: parsedData.exitCode,
    ...(rejection === undefined ? {} : { rejection }),
    hostname: parsedData.config.hostname || null,
    files: plan.files,
    createdUsers: plan.createdUsers,
    dockerUsers: parsedData.config.users.flatMap(({ name, groups }) =>
      groups.includes('docker') ? name : [],
    ),
    rootOnly: plan.rootOnly,
    unmasked: plan.unmasked,
    enabled: plan.enabled,
    ...resolveCommands(plan),
  }
}

const NO_UNITS = {
  createdUsers: [],
  dockerUsers: [],
  rootOnly: [],
  unmasked: [],
  enabled: [],
  commands: [],
}

export const formatAvailabilityCheck = (type: string): string =>
  `Checking availability of ${goQuote(type)}`

export const formatFetchStart = (document: 'user-data' | 'meta-data', type: string): string =>
  `Fetching ${document} from datasource of type ${goQuote(type)}`

/**
 * Returns the lines logged after user-data is fetched, without timestamps: a decompression error
 * and the validator's report. Neither is fatal.
 */
export function userDataReport(userData: string | null, validator: ValidatorVersion): string[] {
  const { text, problem } = decompressUserData(userData ?? '')
  const log =
    problem === undefined
      ? []
      : [`Failed decompressing user-data from datasource: ${problem}. Continuing...`]
  if (validator === 'none') return log
  const result = validateUserData(text)
  if (result.kind === 'crashed') return [...log, result.message]
  return [...log, ...result.lines.map(formatReportLine)]
}

export function formatUnitCommandCall(command: PlannedCommand): Shown {
  return shown`Calling unit command ${showQuoted(command.command)} on ${showQuoted(command.unit)}`
}

export function formatUnitCommandResult(command: PlannedCommand, result: JobResult): Shown {
  return shown`Result of ${showQuoted(command.command)} on ${showQuoted(command.unit)}: ${result}`
}

interface ParsedUserData {
  readonly outcome: ProvisionOutcome
  readonly isIgnition: boolean
  readonly config: typeof EMPTY_CLOUD_CONFIG
  readonly log: readonly string[]
  readonly exitCode: number
  readonly rejection?: UserDataRejection
}

const NOTHING: ParsedUserData = {
  outcome: 'nothing',
  isIgnition: false,
  config: EMPTY_CLOUD_CONFIG,
  log: [],
  exitCode: 0,
}

function parseUserData(
  { text, problem }: DecompressedUserData,
  addresses: Addresses,
): ParsedUserData {
  switch (classifyUserData(text)) {
    case 'empty':
      return problem === undefined ? NOTHING : { ...NOTHING, exitCode: 1 }
    case 'script':
      return { ...NOTHING, outcome: 'script', log: ['Parsing user-data as script'] }
    case 'ignition':
      return { ...NOTHING, isIgnition: true }
    case 'unknown':
      return rejected([], { line: 1, message: 'Unrecognized user-data format' })
    case 'cloud-config':
      return readCloudConfig(substituteAddresses(text, addresses))
  }
}

function readCloudConfig(text: string): ParsedUserData {
  const log = ['Parsing user-data as cloud-config']
  const result = parseCloudConfig(text)
  if (result.kind === 'failed') return rejected(log, result)
  return { ...NOTHING, outcome: 'applied', config: result.config, log }
}

function rejected(log: readonly string[], reason: UserDataRejection): ParsedUserData {
  const rejection = { line: reason.line, message: reason.message }
  return { ...NOTHING, outcome: 'rejected', log, exitCode: 1, rejection }
}

function toLogLines(input: ProvisionInput, lines: readonly string[]): OutputLine[] {
  const prefix = input.logTime === '' ? '' : `${input.logTime} `
  return lines.map((text) => ({ stream: 'stderr', text: prefix + text }))
}

const isSupported = (command: PlannedCommand): command is UnitCommand =>
  UNIT_COMMAND_NAMES.has(command.command)

/** Returns the commands up to the first unsupported one, which is a fatal error. */
function resolveCommands(
  plan: ApplyPlan,
):
  | Pick<ProvisionResult, 'commands' | 'failure' | 'unsupportedCommand' | 'exitCode'>
  | { commands: UnitCommand[] } {
  const commands: UnitCommand[] = []
  let problem = plan.failure
  let unsupportedCommand: PlannedCommand | undefined
  for (const command of plan.commands) {
    if (isSupported(command)) commands.push(command)
    else {
      unsupportedCommand = command
      problem = `Unsupported systemd command ${showQuoted(command.command)}`
      break
    }
  }
  if (problem === undefined) return { commands }
  const unsupported = unsupportedCommand === undefined ? {} : { unsupportedCommand }
  return {
    commands,
    exitCode: 1,
    failure: `Failed to apply cloud-config: ${problem}`,
    ...unsupported,
  }
}
