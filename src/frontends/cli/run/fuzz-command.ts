import { throwIssue } from '../../../base/errors.ts'
import { formatDuration } from '../../../base/text/duration.ts'
import { DEFAULT_ETCD_VERSION } from '../../../base/version.ts'
import { PLACED_FAULT_KINDS } from '../../../harness/explore/enumerate.ts'
import { formatFuzzName } from '../../../harness/fuzz/names.ts'
import { FUZZ_KINDS } from '../../../harness/scenario/fuzz-options.ts'
import type { ExitCode, Terminal } from '../terminal.ts'
import { type RunCommandOptions, runCommand } from './command.ts'
import type { FaultSettings } from './fault-runs.ts'

export interface FuzzCommandOptions extends RunCommandOptions {
  readonly allowQuorumLoss?: boolean
  readonly faults?: '1' | '2'
  readonly kind?: readonly string[]
  /** `duration`, `from` and `to` are in microseconds of virtual time. */
  readonly duration?: number
  readonly from?: number
  readonly to?: number
}

type OptionNames = readonly (keyof FuzzCommandOptions)[]

const NEED_FILE: OptionNames = ['everyStep', 'faults', 'duration', 'from', 'to']
const NEED_NO_FILE: OptionNames = ['allowQuorumLoss', 'checkDeterminism', 'trace', 'baseline']

/**
 * Implements `etcdsim fuzz`, which is `etcdsim run --shrink` on a generated scenario such as
 * `fuzz:3.4`, or on a file with added faults (fault-runs.ts).
 * @throws {SimError} CLI_BAD_COMMAND for an option that does not apply.
 */
export function fuzzCommand(
  file: string | undefined,
  options: FuzzCommandOptions,
  terminal: Terminal,
): Promise<ExitCode> {
  const unusable = (file === undefined ? NEED_FILE : NEED_NO_FILE).find((name) => name in options)
  if (unusable !== undefined) {
    const flag = `--${unusable.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`
    throwIssue({
      code: 'CLI_BAD_COMMAND',
      message: `\`fuzz\` accepts ${flag} only ${file === undefined ? 'with' : 'without'} a scenario.`,
      hint: file === undefined ? 'Name one, as in `fuzz new-cluster`.' : 'Leave the option out.',
    })
  }
  if (file !== undefined) {
    const addedFaults = toFaultSettings(options)
    return runCommand([file], { ...options, addedFaults, shrink: true, isSearch: true }, terminal)
  }
  const {
    etcdVersion = DEFAULT_ETCD_VERSION,
    allowQuorumLoss = false,
    kind = [],
    ...rest
  } = options
  const name = formatFuzzName({
    etcdVersion,
    allowQuorumLoss,
    kinds: parseKinds(kind, FUZZ_KINDS, 'without'),
  })
  return runCommand([name], { ...rest, shrink: true, isSearch: true }, terminal)
}

function parseKinds<K extends string>(
  names: readonly string[],
  choices: readonly K[],
  scenario: 'with' | 'without',
): readonly K[] {
  return names.map(
    (name) =>
      choices.find((choice) => choice === name) ??
      throwIssue({
        code: 'CLI_BAD_COMMAND',
        message: `\`fuzz\` does not accept --kind ${name} ${scenario} a scenario.`,
        hint: `Use one of: ${choices.join(', ')}.`,
      }),
  )
}

function toFaultSettings(options: FuzzCommandOptions): FaultSettings {
  const { faults, kind, duration, from, to } = options
  const times = Object.entries({ duration, from, to }).flatMap(([name, time]) =>
    time === undefined ? [] : [`--${name}`, formatDuration(time)],
  )
  return {
    search: {
      maxFaults: faults === '2' ? 2 : 1,
      kinds: kind && parseKinds(kind, PLACED_FAULT_KINDS, 'with'),
      durationUs: duration,
      from,
      to,
    },
    args: [
      ...(faults === undefined ? [] : ['--faults', faults]),
      ...(kind === undefined ? [] : ['--kind', ...kind]),
      ...times,
    ],
  }
}
