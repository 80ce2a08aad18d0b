import { throwIssue } from '../../../base/errors.ts'
import { DEFAULT_ETCD_VERSION } from '../../../base/version.ts'
import type { FuzzKind } from '../../../harness/scenario/fuzz-options.ts'
import { formatFuzzName } from '../../../search/clusters/names.ts'
import { DEFAULT_RUNS } from '../../../search/search.ts'
import {
  chooseSeeds,
  formatFaultArgs,
  type SearchCommandOptions,
  toFaultOptions,
} from '../search-options.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { type RunCommandOptions, runCommand } from './command.ts'
import type { SearchSettings } from './run-task.ts'

export interface FuzzCommandOptions extends RunCommandOptions, SearchCommandOptions {
  readonly generate?: readonly FuzzKind[]
  readonly everyStep?: boolean
}

/**
 * Implements `etcdsim fuzz`, which is `etcdsim run --shrink` with generated faults. Its subject is a
 * file, a directory of files, or a generated scenario such as `fuzz:3.4`.
 * @throws {SimError} CLI_BAD_COMMAND, and the codes of `validateFaultOptions`.
 */
export function fuzzCommand(
  file: string | undefined,
  options: FuzzCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const { seed, runs, maxTime, everyStep, generate: kinds = [] } = options
  if (file !== undefined && kinds.length > 0)
    throwIssue({
      code: 'CLI_BAD_COMMAND',
      message: '`fuzz` accepts --generate only without a scenario.',
      hint: 'To choose the kinds of fault, use --kind.',
    })
  // The runs of `--every-step` differ in their faults, and a single seed need not be a number.
  const keepsSeeds = everyStep || (seed !== undefined && (runs ?? maxTime) === undefined)
  const job = {
    ...options,
    ...(!keepsSeeds && { seeds: chooseSeeds(options, DEFAULT_RUNS) }),
    shrink: true,
  }
  if (file !== undefined)
    return runCommand([file], { ...job, search: toSearchSettings(options) }, terminal)
  // The name holds the version, so that other commands can repeat the run.
  const { etcdVersion = DEFAULT_ETCD_VERSION, ...rest } = job
  return runCommand(
    [formatFuzzName({ etcdVersion, kinds })],
    { ...rest, search: toSearchSettings(options) },
    terminal,
  )
}

function toSearchSettings(options: FuzzCommandOptions): SearchSettings {
  const settings = { faults: toFaultOptions(options), args: formatFaultArgs(options) }
  if (!options.everyStep) return settings
  return { ...settings, strategy: 'every-step', args: [...settings.args, '--every-step'] }
}
