import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { FLAGS, type FlagSpec } from './flag-table.ts'
import { logLine, type OutputLine } from './output-line.ts'
import { readUrls } from './urls.ts'

/** Values of flags by name: those that are set, in their plain form. */
export type Settings = ReadonlyMap<string, string>

/** What a command line says. */
export type FlagsReading =
  | {
      readonly kind: 'flags'
      readonly settings: Settings
      /** Words behind the flags. */
      readonly words: readonly string[]
      readonly lines: readonly OutputLine[]
    }
  | { readonly kind: 'help'; readonly lines: readonly OutputLine[] }
  | { readonly kind: 'failed'; readonly why: string; readonly lines: readonly OutputLine[] }

type Word =
  | { readonly kind: 'flag'; readonly name: string; readonly value: string | undefined }
  | { readonly kind: 'bad-syntax' }
  /** Flags end here; `--` itself belongs to neither side. */
  | { readonly kind: 'end'; readonly isSkipped: boolean }

/**
 * Reads a command line by the rules of Go's flag package: one or two dashes, `-x=v` or `-x v`,
 * switches without a value; `--` or the first word without a dash ends them. A flag that comes
 * twice holds its last value.
 *
 * Source: Go 1.19, flag/flag.go, FlagSet.parseOne.
 */
export function readFlags(args: readonly string[]): FlagsReading {
  const settings = new Map<string, string>()
  const lines: OutputLine[] = []
  let position = 0
  for (; position < args.length; position += 1) {
    const text = args[position] ?? ''
    const word = readWord(text)
    if (word.kind === 'end') {
      if (word.isSkipped) position += 1
      break
    }
    if (word.kind === 'bad-syntax') {
      return { kind: 'failed', why: `bad flag syntax: ${text}`, lines }
    }
    const spec = FLAGS.get(word.name)
    if (spec === undefined) return unknownFlag(word.name, lines)
    let value = word.value
    if (value === undefined && !isSwitchLike(spec)) {
      position += 1
      value = args[position]
      if (value === undefined) {
        return { kind: 'failed', why: `flag needs an argument: -${spec.name}`, lines }
      }
    }
    const why = setFlag(settings, lines, { spec, value: value ?? 'true' })
    if (why !== undefined) {
      const quoted = goQuote(value ?? '')
      const what = isSwitchLike(spec) ? `boolean value ${quoted} for` : `value ${quoted} for flag`
      return { kind: 'failed', why: `invalid ${what} -${spec.name}: ${why}`, lines }
    }
  }
  return { kind: 'flags', settings, words: args.slice(position), lines }
}

/** Sets a flag; undefined when the value fits, else the complaint. Warns about ignored flags. */
function setFlag(
  settings: Map<string, string>,
  lines: OutputLine[],
  given: { readonly spec: FlagSpec; readonly value: string },
): string | undefined {
  const { spec, value } = given
  const reading = readFlagValue(spec, value, settings.get(spec.name) ?? spec.initial)
  if (reading.kind === 'wrong') return reading.why
  settings.set(spec.name, reading.value)
  if (spec.type.kind === 'ignored') {
    const text = `flag "-${spec.name}" is no longer supported - ignoring.`
    lines.push(logLine('W', 'pkg/flags', text))
  }
  return undefined
}

/** The value of a flag: the one that is set, else its default. */
export function settingOf(settings: Settings, flag: string): string {
  return settings.get(flag) ?? FLAGS.get(flag)?.initial ?? ''
}

/** The URLs that a flag lists. */
export function urlsOf(settings: Settings, flag: string): readonly string[] {
  const text = settingOf(settings, flag)
  return text === '' ? [] : text.split(',')
}

const isSwitchLike = ({ type }: FlagSpec): boolean =>
  type.kind === 'switch' || type.kind === 'ignored'

function readWord(text: string): Word {
  if (text.length < 2 || !text.startsWith('-')) return { kind: 'end', isSkipped: false }
  if (text === '--') return { kind: 'end', isSkipped: true }
  const bare = text.slice(text.startsWith('--') ? 2 : 1)
  if (bare.startsWith('-') || bare.startsWith('=')) return { kind: 'bad-syntax' }
  const equals = bare.indexOf('=')
  if (equals === -1) return { kind: 'flag', name: bare, value: undefined }
  return { kind: 'flag', name: bare.slice(0, equals), value: bare.slice(equals + 1) }
}

function unknownFlag(name: string, lines: readonly OutputLine[]): FlagsReading {
  if (name === 'help' || name === 'h') return { kind: 'help', lines }
  return { kind: 'failed', why: `flag provided but not defined: -${name}`, lines }
}

/** A value in its plain form, or why it does not fit the flag, in Go's words. */
type ValueReading =
  | { readonly kind: 'value'; readonly value: string }
  | { readonly kind: 'wrong'; readonly why: string }

const WHOLE =
  /^[+-]?(?:0[xX](?:_?[\da-fA-F])+|0[bB](?:_?[01])+|0[oO]?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/
const DURATION = /^[+-]?(?:0|(?:(?:\d+\.?\d*|\.\d+)(?:ns|us|µs|μs|ms|s|m|h))+)$/
const MAX_UNSIGNED = 2n ** 64n - 1n
const MAX_SIGNED = 2n ** 63n - 1n

/**
 * Reads the value of a flag. Numbers come out in decimal, switches as `true` or `false`, lists of
 * URLs sorted and joined by commas.
 *
 * @param current What the flag holds so far: a list of URLs keeps it when given an exception.
 *
 * Source: Go 1.19, flag/flag.go, the Set methods; etcd v3.4.23, pkg/flags/unique_urls.go, Set.
 */
function readFlagValue(spec: FlagSpec, text: string, current: string): ValueReading {
  const { type } = spec
  switch (type.kind) {
    case 'text':
    case 'ignored':
      return { kind: 'value', value: text }
    case 'switch':
      return parseGoBool(text) === undefined
        ? wrong('parse error')
        : { kind: 'value', value: String(parseGoBool(text)) }
    case 'unsigned':
      if (/^[+-]/.test(text)) return wrong('parse error')
      return readWhole(text, 0n, MAX_UNSIGNED)
    case 'signed':
      return readWhole(text, -MAX_SIGNED - 1n, MAX_SIGNED)
    case 'unsigned-32':
      return readUnsigned32(text)
    case 'duration':
      return DURATION.test(text) && isSpan(text)
        ? { kind: 'value', value: text }
        : wrong('parse error')
    case 'choice':
      return type.words.includes(text) ? { kind: 'value', value: text } : wrong('invalid value')
    case 'urls': {
      // An exception adds no URL, and one of the URLs that are set already takes none away.
      const isKept = type.exceptions.includes(text) || current.split(',').includes(text)
      if (isKept) return { kind: 'value', value: current }
      const reading = readUrls(text.split(','))
      if (reading.kind === 'error') return wrong(reading.message)
      return { kind: 'value', value: reading.urls.join(',') }
    }
  }
}

/** Source: etcd v3.4.23, pkg/flags/uint32.go, Set. */
function readUnsigned32(text: string): ValueReading {
  const complaint = (why: string) => wrong(`strconv.ParseUint: parsing ${goQuote(text)}: ${why}`)
  const reading = /^[+-]/.test(text) ? wrong('') : readWhole(text, 0n, 2n ** 32n - 1n)
  if (reading.kind === 'value') return reading
  return complaint(reading.why === 'value out of range' ? reading.why : 'invalid syntax')
}

const SECONDS: Readonly<Record<string, number>> = { h: 3600, m: 60, s: 1, ms: 1e-3 }

/** Whether a span fits 64 bits of nanoseconds: some 292 years. */
function isSpan(text: string): boolean {
  let total = 0
  for (const [, count = '', unit = ''] of text.matchAll(/([\d.]+)([a-zµμ]+)/g)) {
    total += Number(count) * (SECONDS[unit] ?? 0)
  }
  return total < Number(MAX_SIGNED) / 1e9
}

const wrong = (why: string): ValueReading => ({ kind: 'wrong', why })

/** Source: Go, strconv, ParseInt with base 0: prefixes and underscores are taken. */
function readWhole(text: string, least: bigint, most: bigint): ValueReading {
  if (!WHOLE.test(text)) return wrong('parse error')
  const digits = text.replace(/^[+-]/, '').replaceAll('_', '')
  const octal = /^0(?=[0-7])/.test(digits) ? `0o${digits.slice(1)}` : digits
  const value = text.startsWith('-') ? -BigInt(octal) : BigInt(octal)
  if (value < least || value > most) return wrong('value out of range')
  return { kind: 'value', value: value.toString() }
}

/** Flags completed by variables. */
export type EnvironmentReading =
  | {
      readonly kind: 'settings'
      readonly settings: Settings
      readonly lines: readonly OutputLine[]
    }
  /** A variable and a flag say the same thing: the process ends at once. */
  | { readonly kind: 'conflict'; readonly lines: readonly OutputLine[] }
  | { readonly kind: 'failed'; readonly why: string; readonly lines: readonly OutputLine[] }

/**
 * Sets the flags that the command line leaves open from `ETCD_*` variables, in order of the flags'
 * names. An empty variable counts as none, but conflicts with its flag like any other. Of several
 * values that do not fit, the last one is told.
 *
 * @param env In the order of the process's environment, which is the order of the warnings.
 *
 * Source: etcd v3.4.23, pkg/flags/flag.go, SetFlagsFromEnv and verifyEnv.
 */
export function readEnvironment(
  given: Settings,
  env: ReadonlyMap<string, string>,
): EnvironmentReading {
  const settings = new Map(given)
  const lines: OutputLine[] = []
  const used = new Set<string>()
  const flagVariables = new Set([...given.keys()].map((name) => FLAGS.get(name)?.variable))
  let failure: string | undefined
  for (const spec of FLAGS.values()) {
    const { variable } = spec
    const value = env.get(variable) ?? ''
    if (value === '' || flagVariables.has(variable)) continue
    used.add(variable)
    const why = setFlag(settings, lines, { spec, value })
    if (why !== undefined) failure = `invalid value ${goQuote(value)} for ${variable}: ${why}`
    else {
      const text = `recognized and used environment variable ${variable}=${value}`
      lines.push(logLine('I', 'pkg/flags', text))
    }
  }
  for (const [variable, value] of env) {
    if (used.has(variable)) continue
    if (flagVariables.has(variable)) {
      return { kind: 'conflict', lines: [...lines, conflictLine(variable)] }
    }
    if (variable.startsWith('ETCD_')) {
      const text = `unrecognized environment variable ${variable}=${value}`
      lines.push(logLine('W', 'pkg/flags', text))
    }
  }
  if (failure !== undefined) return { kind: 'failed', why: failure, lines }
  return { kind: 'settings', settings, lines }
}

function conflictLine(variable: string): OutputLine {
  const what = `conflicting environment variable ${goQuote(variable)} is shadowed by`
  const advice = 'either unset environment variable or disable flag'
  return logLine('C', 'pkg/flags', `${what} corresponding command-line flag (${advice})`)
}
