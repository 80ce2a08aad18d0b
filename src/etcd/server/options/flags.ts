import { validateGoDuration } from '../../../base/go/duration.ts'
import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { createLogLine } from '../logger.ts'
import { validateFeatureGates } from './feature-gates.ts'
import { ALL_FLAGS, type FlagSpec, type FlagTable } from './flag-table.ts'
import type { OutputLine } from './output-line.ts'
import { parseEtcdUrls } from './urls.ts'

/** The normalized values of the flags that are set, by flag name. */
export type Settings = ReadonlyMap<string, string>

/** The result of parsing a command line. */
export type ParsedFlags =
  | {
      readonly kind: 'flags'
      readonly settings: Settings
      /** The arguments that follow the flags. */
      readonly positionals: readonly string[]
      readonly lines: readonly OutputLine[]
    }
  | { readonly kind: 'help'; readonly lines: readonly OutputLine[] }
  | { readonly kind: 'failed'; readonly reason: string; readonly lines: readonly OutputLine[] }

type Argument =
  | { readonly kind: 'flag'; readonly name: string; readonly value: string | undefined }
  | { readonly kind: 'bad-syntax' }
  /**
   * The end of the flags. `isSkipped` is true for `--`, which is not a positional argument either.
   */
  | { readonly kind: 'end'; readonly isSkipped: boolean }

/**
 * Parses a command line like Go's flag package: one or two dashes, `-x=v` or `-x v`, and no
 * separate value for booleans. Parsing stops at `--` or the first non-flag argument. A repeated
 * flag keeps its last value.
 *
 * Source: Go 1.19, flag/flag.go, FlagSet.parseOne.
 */
export function parseEtcdFlags(args: readonly string[], flags: FlagTable): ParsedFlags {
  const settings = new Map<string, string>()
  const lines: OutputLine[] = []
  let position = 0
  for (; position < args.length; position += 1) {
    const text = args[position] ?? ''
    const argument = parseArgument(text)
    if (argument.kind === 'end') {
      if (argument.isSkipped) position += 1
      break
    }
    if (argument.kind === 'bad-syntax') {
      return { kind: 'failed', reason: `bad flag syntax: ${text}`, lines }
    }
    const spec = flags.get(argument.name)
    if (spec === undefined) return unknownFlag(argument.name, lines)
    let value = argument.value
    if (value === undefined && !isBooleanFlag(spec)) {
      position += 1
      value = args[position]
      if (value === undefined) {
        return { kind: 'failed', reason: `flag needs an argument: -${spec.name}`, lines }
      }
    }
    const reason = setFlag(settings, lines, { spec, value: value ?? 'true' })
    if (reason !== undefined) {
      const quoted = goQuote(value ?? '')
      const detail = isBooleanFlag(spec)
        ? `boolean value ${quoted} for`
        : `value ${quoted} for flag`
      return { kind: 'failed', reason: `invalid ${detail} -${spec.name}: ${reason}`, lines }
    }
  }
  return { kind: 'flags', settings, positionals: args.slice(position), lines }
}

/**
 * Sets a flag, with a warning if it is obsolete. Returns an error message if the value is invalid.
 */
function setFlag(
  settings: Map<string, string>,
  lines: OutputLine[],
  given: { readonly spec: FlagSpec; readonly value: string },
): string | undefined {
  const { spec, value } = given
  const parsed = parseFlagValue(spec, value, settings.get(spec.name) ?? spec.defaultValue)
  if (parsed.kind === 'invalid') return parsed.reason
  settings.set(spec.name, parsed.value)
  if (spec.type.kind === 'ignored') {
    const text = `flag "-${spec.name}" is no longer supported - ignoring.`
    lines.push(createLogLine('W', 'pkg/flags', text))
  }
  return undefined
}

/**
 * Adds this version's default for each flag whose default differs from the one in `ALL_FLAGS`,
 * which `getSetting` falls back to.
 */
export function withDefaults(given: Settings, flags: FlagTable): Map<string, string> {
  const changed = [...flags.values()].filter(
    ({ name, defaultValue }) => defaultValue !== ALL_FLAGS.get(name)?.defaultValue,
  )
  return new Map([
    ...changed.map(({ name, defaultValue }) => [name, defaultValue] as const),
    ...given,
  ])
}

/** Returns a flag's value, or its default if it is not set. */
export function getSetting(settings: Settings, flag: string): string {
  return settings.get(flag) ?? ALL_FLAGS.get(flag)?.defaultValue ?? ''
}

/** Returns the URLs in a comma-separated flag. */
export function getUrlsSetting(settings: Settings, flag: string): readonly string[] {
  const text = getSetting(settings, flag)
  return text === '' ? [] : text.split(',')
}

export const isBooleanFlag = ({ type }: FlagSpec): boolean =>
  type.kind === 'switch' || type.kind === 'ignored'

function parseArgument(text: string): Argument {
  if (text.length < 2 || !text.startsWith('-')) return { kind: 'end', isSkipped: false }
  if (text === '--') return { kind: 'end', isSkipped: true }
  const bare = text.slice(text.startsWith('--') ? 2 : 1)
  if (bare.startsWith('-') || bare.startsWith('=')) return { kind: 'bad-syntax' }
  const equals = bare.indexOf('=')
  if (equals === -1) return { kind: 'flag', name: bare, value: undefined }
  return { kind: 'flag', name: bare.slice(0, equals), value: bare.slice(equals + 1) }
}

function unknownFlag(name: string, lines: readonly OutputLine[]): ParsedFlags {
  if (name === 'help' || name === 'h') return { kind: 'help', lines }
  return { kind: 'failed', reason: `flag provided but not defined: -${name}`, lines }
}

/** A normalized flag value, or Go's error message. */
type ParsedValue =
  | { readonly kind: 'value'; readonly value: string }
  | { readonly kind: 'invalid'; readonly reason: string }

const INTEGER =
  /^[+-]?(?:0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO]?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/
const MAX_UNSIGNED = 2n ** 64n - 1n
const MAX_SIGNED = 2n ** 63n - 1n

/**
 * Parses and normalizes a flag value: numbers become decimal, booleans `true` or `false`, and URL
 * lists are sorted and joined with commas.
 *
 * @param current - The flag's current value, which a URL list keeps if `text` is one of its
 *   exceptions.
 *
 * Source: Go 1.19, flag/flag.go, the Set methods; etcd v3.4.23, pkg/flags/unique_urls.go, Set.
 */
function parseFlagValue(spec: FlagSpec, text: string, current: string): ParsedValue {
  const { type } = spec
  switch (type.kind) {
    case 'text':
    case 'ignored':
      return { kind: 'value', value: text }
    case 'switch':
      return parseGoBool(text) === undefined
        ? invalid('parse error')
        : { kind: 'value', value: String(parseGoBool(text)) }
    case 'unsigned':
      if (/^[+-]/.test(text)) return invalid('parse error')
      return parseInteger(text, 0n, MAX_UNSIGNED)
    case 'signed':
      return parseInteger(text, -MAX_SIGNED - 1n, MAX_SIGNED)
    case 'unsigned-32':
      return parseUint32(text)
    case 'duration':
      return validateGoDuration(text) === undefined && fitsDuration(text)
        ? { kind: 'value', value: text }
        : invalid('parse error')
    case 'feature-gates': {
      const reason = validateFeatureGates(text, type.gates)
      const value = current === '' ? text : `${current},${text}`
      return reason === undefined ? { kind: 'value', value } : invalid(reason)
    }
    case 'choice':
      return type.choices.includes(text) ? { kind: 'value', value: text } : invalid('invalid value')
    case 'urls': {
      // An exception, or a URL that is already in the list, leaves the list unchanged.
      const isKept = type.exceptions.includes(text) || current.split(',').includes(text)
      if (isKept) return { kind: 'value', value: current }
      const parsed = parseEtcdUrls(text.split(','), type.acceptsSocketPaths)
      if (parsed.kind === 'error') return invalid(parsed.message)
      return { kind: 'value', value: parsed.urls.join(',') }
    }
  }
}

/** Source: etcd v3.4.23, pkg/flags/uint32.go, Set. */
function parseUint32(text: string): ParsedValue {
  const syntaxError = (reason: string) =>
    invalid(`strconv.ParseUint: parsing ${goQuote(text)}: ${reason}`)
  const parsed = /^[+-]/.test(text) ? invalid('') : parseInteger(text, 0n, 2n ** 32n - 1n)
  if (parsed.kind === 'value') return parsed
  return syntaxError(parsed.reason === 'value out of range' ? parsed.reason : 'invalid syntax')
}

const SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 1e-3 }

/** Returns true if a duration fits in int64 nanoseconds (about 292 years). */
function fitsDuration(text: string): boolean {
  let total = 0
  for (const [, count = '', unit = ''] of text.matchAll(/([\d.]+)([a-zµμ]+)/g)) {
    total += Number(count) * (SECONDS[unit] ?? 0)
  }
  return total < Number(MAX_SIGNED) / 1e9
}

const invalid = (reason: string): ParsedValue => ({ kind: 'invalid', reason })

/**
 * Parses an integer like Go's `strconv.ParseInt` with base 0, which accepts base prefixes and
 * underscores.
 */
function parseInteger(text: string, min: bigint, max: bigint): ParsedValue {
  if (!INTEGER.test(text)) return invalid('parse error')
  const digits = text.replace(/^[+-]/, '').replaceAll('_', '')
  const octal = /^0(?=[0-7])/.test(digits) ? `0o${digits.slice(1)}` : digits
  const value = text.startsWith('-') ? -BigInt(octal) : BigInt(octal)
  if (value < min || value > max) return invalid('value out of range')
  return { kind: 'value', value: value.toString() }
}

/** The result of merging environment variables into the flags. */
export type EnvironmentResult =
  | {
      readonly kind: 'settings'
      readonly settings: Settings
      readonly lines: readonly OutputLine[]
    }
  /** A setting was given as both a flag and a variable, which is fatal. */
  | { readonly kind: 'conflict'; readonly lines: readonly OutputLine[] }
  | { readonly kind: 'failed'; readonly reason: string; readonly lines: readonly OutputLine[] }

/**
 * Sets the flags that are not on the command line from `ETCD_*` variables, in order of flag name.
 * An empty variable is ignored, but still conflicts with its flag. If several values are invalid,
 * the last error is reported.
 *
 * @param env - The process's environment. Its order determines the order of the warnings.
 *
 * Source: etcd v3.4.23, pkg/flags/flag.go, SetFlagsFromEnv and verifyEnv.
 */
export function setFlagsFromEnv(
  given: Settings,
  env: ReadonlyMap<string, string>,
  flags: FlagTable,
): EnvironmentResult {
  const settings = new Map(given)
  const lines: OutputLine[] = []
  const used = new Set<string>()
  const flagVariables = new Set([...given.keys()].map((name) => flags.get(name)?.variable))
  const [conflict] = listConflicts(given, env, flags)
  let failure: string | undefined
  for (const spec of flags.values()) {
    const { variable } = spec
    const value = env.get(variable) ?? ''
    if (value === '' || flagVariables.has(variable)) continue
    used.add(variable)
    const reason = setFlag(settings, lines, { spec, value })
    if (reason !== undefined) failure = `invalid value ${goQuote(value)} for ${variable}: ${reason}`
    else {
      const msg = 'recognized and used environment variable'
      lines.push({
        level: 'info',
        msg,
        fields: { 'variable-name': variable, 'variable-value': value },
        capnslog: [['I', 'pkg/flags', `${msg} ${variable}=${value}`]],
      })
    }
  }
  for (const [variable, value] of env) {
    if (used.has(variable)) continue
    if (variable === conflict?.variable) {
      return { kind: 'conflict', lines: [...lines, conflictLine(variable)] }
    }
    if (variable.startsWith('ETCD_')) {
      const msg = 'unrecognized environment variable'
      lines.push({
        level: 'warn',
        msg,
        fields: { 'environment-variable': `${variable}=${value}` },
        capnslog: [['W', 'pkg/flags', `${msg} ${variable}=${value}`]],
      })
    }
  }
  if (failure !== undefined) return { kind: 'failed', reason: failure, lines }
  return { kind: 'settings', settings, lines }
}

/** Returns the flags that are given although their variables are set, in the order of `env`. */
export function listConflicts(
  given: Settings,
  env: ReadonlyMap<string, string>,
  flags: FlagTable,
): readonly FlagSpec[] {
  const specs = [...given.keys()].flatMap((name) => flags.get(name) ?? [])
  return [...env.keys()].flatMap((name) => specs.filter(({ variable }) => variable === name))
}

function conflictLine(variable: string): OutputLine {
  const detail =
    'is shadowed by corresponding command-line flag (either unset environment variable or disable flag)'
  return {
    level: 'fatal',
    // The unmatched closing parenthesis is in upstream's message too.
    msg: `conflicting environment variable ${detail})`,
    fields: { 'environment-variable': variable },
    capnslog: [
      ['C', 'pkg/flags', `conflicting environment variable ${goQuote(variable)} ${detail}`],
    ],
  }
}
