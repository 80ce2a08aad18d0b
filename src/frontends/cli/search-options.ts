// The options that `fuzz` and `exec` share.

import { throwIssue } from '../../base/errors.ts'
import { type Duration, formatDuration } from '../../base/text/duration.ts'
import { shellQuote } from '../../base/text/shell-quote.ts'
import type { Micros } from '../../base/time.ts'
import { builtinScenarios } from '../../harness/files/package.ts'
import type { FaultKind } from '../../search/faults/catalogue.ts'
import {
  EXCLUDABLE_KINDS,
  type FaultOptions,
  validateFaultOptions,
} from '../../search/faults/space.ts'
import { pathKind } from './path-kind.ts'
import { MAX_SEEDS, type SeedRange } from './seed-range.ts'

/** See `FaultOptions` for the options that select faults. */
export interface SearchCommandOptions {
  readonly kind?: readonly FaultKind[]
  readonly exclude?: FaultOptions['exclude']
  readonly maxFaults?: number
  readonly after?: Micros
  readonly within?: Micros
  readonly maxDuration?: Micros
  readonly keepQuorum?: boolean
  readonly permanent?: boolean
  readonly runs?: number
  readonly seed?: string
  readonly seeds?: SeedRange
  /** The real time after which no run starts. */
  readonly maxTime?: Micros
}

const formatTime = (time: Micros) => formatDuration(time) as Duration

/** An option with a list of values also takes a file name that follows the list. */
function rejectFileInList(option: string, kinds: readonly string[] = []): void {
  const unknown = kinds.find((kind) => !EXCLUDABLE_KINDS.includes(kind))
  if (unknown === undefined) return
  if (pathKind(unknown) !== 'file' && !builtinScenarios().includes(unknown)) return
  throwIssue({
    code: 'CLI_BAD_COMMAND',
    message: `${option} takes a list, so "${unknown}" was read as a kind of fault.`,
    hint: `End the list with two dashes: \`-- ${shellQuote(unknown)}\`.`,
  })
}

/** @throws {SimError} CLI_BAD_COMMAND, and the codes of `validateFaultOptions`. */
export function toFaultOptions(options: SearchCommandOptions): FaultOptions {
  const { kind, exclude, maxFaults, after, within, maxDuration, keepQuorum, permanent } = options
  rejectFileInList('--kind', kind)
  rejectFileInList('--exclude', exclude)
  const faults = {
    ...(kind && { kinds: kind }),
    ...(exclude && { exclude }),
    ...(maxFaults !== undefined && { max: maxFaults }),
    ...(after !== undefined && { after: formatTime(after) }),
    ...(within !== undefined && { within: formatTime(within) }),
    ...(maxDuration !== undefined && { maxDuration: formatTime(maxDuration) }),
    ...(keepQuorum && { keepQuorum }),
    ...(permanent !== undefined && { permanent }),
  }
  validateFaultOptions(faults)
  return faults
}

/** Returns the arguments that repeat the options which select faults, quoted for a shell. */
export function formatFaultArgs(options: SearchCommandOptions): string[] {
  const { kinds, exclude, max, after, within, maxDuration, keepQuorum } = toFaultOptions(options)
  const values = {
    kind: kinds,
    exclude,
    'max-faults': max,
    after,
    within,
    'max-duration': maxDuration,
  }
  const args = Object.entries(values).flatMap(([name, value]) =>
    value === undefined ? [] : [`--${name}`, ...[value].flat().map((one) => shellQuote(`${one}`))],
  )
  if (options.permanent !== undefined)
    args.push(options.permanent ? '--permanent' : '--no-permanent')
  return keepQuorum ? [...args, '--keep-quorum'] : args
}

/**
 * Returns the seeds of a search. `--seed` alone is one run. With `--runs` or `--max-time`, it is the
 * first seed.
 * @throws {SimError} CLI_BAD_COMMAND if the seed is not a number.
 */
export function chooseSeeds(options: SearchCommandOptions, defaultRuns: number): SeedRange {
  const { seed, seeds, runs, maxTime } = options
  if (seeds !== undefined) return seeds
  if (seed !== undefined && !/^(0|[1-9]\d{0,14})$/.test(seed))
    throwIssue({
      code: 'CLI_BAD_COMMAND',
      message: `A search cannot count its seeds from "${seed}".`,
      hint: 'Pass an integer, as in `--seed 1`.',
    })
  const from = Number(seed ?? 1)
  if (runs === undefined && maxTime !== undefined)
    return { from, to: from + MAX_SEEDS - 1, step: 1, isOpen: true }
  return { from, to: from + (runs ?? (seed === undefined ? defaultRuns : 1)) - 1, step: 1 }
}
