// Conformance driver for coreos-cloudinit.
//
// Each recording (vector.ts) holds a user-data document and up to three results of the real
// program: the output of `-validate`, the files and unit commands generated from the document, and
// the output of a full run. The driver compares the simulated implementation with each and returns
// the first difference.

import { planApply } from '../../../src/machine/cloudinit/apply-plan.ts'
import { provision } from '../../../src/machine/cloudinit/apply-user-data.ts'
import { type CloudConfig, parseCloudConfig } from '../../../src/machine/cloudinit/cloud-config.ts'
import {
  type Addresses,
  resolveAddresses,
  substituteAddresses,
} from '../../../src/machine/cloudinit/substitution.ts'
import { planUnits } from '../../../src/machine/cloudinit/unit-plan.ts'
import { classifyUserData, decompressUserData } from '../../../src/machine/cloudinit/user-data.ts'
import { runCloudinitValidator } from '../../../src/machine/cloudinit/validate.ts'
import type { ApplyOutput } from '../../../src/machine/cloudinit/write-files.ts'
import { CONTAINER_LINUX } from '../../../src/machine/image/image.ts'
import { differ } from '../differ.ts'
import type { ConformanceKind } from '../kind.ts'
import { decodeUserData, type Generated, toAddressSources, type Vector } from './vector.ts'

export const cloudConfig: ConformanceKind = {
  extension: '.json',
  play(text) {
    const vector = JSON.parse(text) as Vector
    return compareValidation(vector) ?? compareGenerated(vector) ?? compareApplyRun(vector)
  },
}

function compareValidation(vector: Vector): string | undefined {
  const run = runCloudinitValidator(decodeUserData(vector))
  const printed = [
    'Checking availability of "local-file"',
    'Fetching user-data from datasource of type "local-file"',
    ...run.stderr,
  ]
  return (
    differ('exit code', run.exitCode, vector.exitCode) ??
    differ('stdout', '', vector.stdout) ??
    differLines('stderr', printed, vector.stderr, vector.orderVaries)
  )
}

/** Compares a full run without `-validate`, if one was recorded. */
function compareApplyRun(vector: Vector): string | undefined {
  const { applyRun } = vector
  if (applyRun === undefined) return undefined
  const run = fullRun(vector)
  const printed = (stream: string): string[] =>
    run.journal.filter((line) => line.stream === stream).map((line) => line.text)
  return (
    differ('apply: exit code', run.exitCode, applyRun.exitCode) ??
    differLines('apply: stdout', printed('stdout'), applyRun.stdout, false) ??
    differLines('apply: stderr', printed('stderr'), applyRun.stderr, vector.orderVaries)
  )
}

function fullRun(vector: Vector) {
  return provision({
    ...toAddressSources(vector),
    files: new Map(),
    userData: decodeUserData(vector),
    datasource: 'local-file',
    logTime: '',
    validator: 'last',
  })
}

function compareGenerated(vector: Vector): string | undefined {
  const { generated } = vector
  if (generated === undefined) return undefined
  const { text, problem } = decompressUserData(decodeUserData(vector))
  const addresses = resolveAddresses(toAddressSources(vector))
  const kind = problem === undefined ? classifyUserData(text) : 'empty'
  if (kind !== 'cloud-config') return differ('parsed as', PARSED_AS[kind], generated.parsedAs)
  const substituted = substituteAddresses(text, addresses)
  const result = parseCloudConfig(substituted)
  const textDifference =
    generated.parsedAs === 'error'
      ? undefined
      : differ('substituted', substituted, generated.substituted ?? text)
  if (result.kind === 'failed' || generated.parsedAs === 'error') {
    const message = result.kind === 'failed' ? result.message : undefined
    return textDifference ?? differ('parse error', message, generated.parseError)
  }
  return (
    textDifference ?? comparePlan(result.config, addresses, generated) ?? compareApplyError(vector)
  )
}

/** Compares the error of a run that aborts on a unit command that systemd does not support. */
function compareApplyError(vector: Vector): string | undefined {
  const { failure, unsupportedCommand } = fullRun(vector)
  // The full run ends before its units, which the recording harness processed regardless.
  if (failure !== undefined && unsupportedCommand === undefined) return undefined
  const { applyError } = vector.generated ?? {}
  const recorded =
    applyError === undefined ? undefined : `Failed to apply cloud-config: ${applyError}`
  return differ('apply error', failure, recorded)
}

/**
 * Maps a user-data type to the recording's `parsedAs`. The parser does not recognize Ignition
 * configs.
 */
const PARSED_AS = {
  empty: 'nothing',
  script: 'script',
  ignition: 'error',
  unknown: 'error',
} as const

/**
 * The recording harness read `write_files` and processed the units. It did not generate the files
 * of `coreos.update`, `coreos.oem`, `coreos.flannel` and `manage_etc_hosts`, or reject their values.
 */
function comparePlan(
  config: CloudConfig,
  addresses: Addresses,
  generated: Generated,
): string | undefined {
  const { hostname, users, writeFiles } = config
  // The recordings list the files that a config has, and were not made on a read-only /usr.
  const image = { ...CONTAINER_LINUX, writable: ['/usr'] }
  const written = planApply({ ...emptyConfig(), writeFiles }, addresses, new Map(), image)
  const invalidFile = generated.writeFiles?.find((file) => file.permissionsError !== undefined)
  const first =
    differ('hostname', hostname, generated.hostname ?? '') ??
    differ(
      'users',
      users.map((user) => user.name),
      generated.users ?? [],
    ) ??
    differ('permissions', written.failure, invalidFile?.permissionsError)
  if (first !== undefined || invalidFile !== undefined) return first
  const output: ApplyOutput = { log: [], files: [], existingFiles: new Map() }
  const { actions } = planUnits(config, output)
  const files = written.files.map(({ path, content, mode }) => ({
    path,
    content,
    mode: `0${mode.toString(8)}`,
  }))
  return (
    differ('actions', actions, generated.actions) ??
    differ('unit files', unitFiles(output), generated.unitFiles) ??
    differ('written files', files, recordedFiles(generated)) ??
    differ('log', simulatedLog(output), recordedLog(generated))
  )
}

function emptyConfig(): CloudConfig {
  const result = parseCloudConfig('#cloud-config\n')
  if (result.kind === 'failed') throw new Error(result.message)
  return result.config
}

/** Log lines of file operations, which a stand-in performed in the recording. */
const UNRECORDED_LINES = /^(Writing file|Wrote file)| refusing to unmask$/
/**
 * Log lines outside the apply plan: from the parser before it and from the unit commands after it.
 */
const NON_PLAN_LINES = /^(Parsing|Calling|Result)/

const simulatedLog = ({ log }: ApplyOutput): string[] =>
  log.filter((line) => !UNRECORDED_LINES.test(line))
const recordedLog = (generated: Generated): string[] =>
  linesOf(generated.log).filter((line) => !NON_PLAN_LINES.test(line))

/**
 * Returns the unit files, except masked units, which have no content and are recorded only as
 * actions.
 */
const unitFiles = ({ files }: ApplyOutput) =>
  files.filter(({ content }) => content !== '').map(({ path, content }) => ({ path, content }))

function recordedFiles({ writeFiles, etcEnvironment }: Generated) {
  const files = (writeFiles ?? []).map(({ path, content, mode }) => ({ path, content, mode }))
  if (etcEnvironment === undefined) return files
  const lines = Object.entries(etcEnvironment).map(([name, value]) => `${name}=${value}\n`)
  return [...files, { path: '/etc/environment', content: lines.join(''), mode: '0644' }]
}

const linesOf = (text: string): string[] => text.split('\n').filter((line) => line !== '')

function differLines(
  label: string,
  printed: readonly string[],
  recorded: string,
  orderVaries: boolean | undefined,
): string | undefined {
  const order = (lines: readonly string[]) => (orderVaries ? [...lines].sort() : lines)
  return differ(label, order(printed), order(linesOf(recorded)))
}
