import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { DEPRECATED_FLAGS, FLAGS, type FlagSpec } from './flag-table.ts'

/** Values by flag name. Each string is valid for its flag's type. */
export type Settings = ReadonlyMap<string, string>

/** The parsed settings with their deprecation warnings, or a parse error. */
export type SettingsResult =
  | { readonly kind: 'settings'; readonly settings: Settings; readonly warnings: readonly string[] }
  | { readonly kind: 'failed'; readonly error: string }

const INTEGER = /^[+-]?\d{1,18}$/
const FLOAT = /^[+-]?(?:\d+\.?\d*|\.\d+)(?:[eE][+-]?\d+)?$/

/**
 * Reads the `ETCD_*` variables. Values are trimmed, and an empty value counts as unset. A boolean
 * is true unless it is `0` or `false`.
 *
 * Source: etcd v0.4.9, config/config.go, LoadEnv.
 */
export function readEnvironment(env: ReadonlyMap<string, string>): SettingsResult {
  const settings = new Map<string, string>()
  for (const spec of FLAGS.values()) {
    const value = spec.variable === null ? '' : (env.get(spec.variable) ?? '').trim()
    if (value === '') continue
    if (spec.type === 'bool') {
      settings.set(spec.name, value === '0' || value === 'false' ? 'false' : 'true')
      continue
    }
    const error = validateValue(spec, value)
    if (error !== undefined)
      return { kind: 'failed', error: `Parse error: ${spec.variable}: ${error}` }
    settings.set(spec.name, value)
  }
  return { kind: 'settings', settings, warnings: [] }
}

/**
 * Parses flags as Go's flag package does: one or two dashes, `-x=v` or `-x v`, and no separate
 * value for booleans. Parsing stops at the first non-flag argument.
 *
 * Source: etcd v0.4.9, config/config.go, LoadFlags.
 */
export function readFlags(args: readonly string[]): SettingsResult {
  const settings = new Map<string, string>()
  const warnings: string[] = []
  for (let index = 0; index < args.length; index += 1) {
    const arg = args[index] ?? ''
    const parts = /^--?([^-=][^=]*)(?:=(.*))?$/s.exec(arg)
    if (arg === '--' || arg === '-' || !arg.startsWith('-')) break
    if (parts === null) return { kind: 'failed', error: `bad flag syntax: ${arg}` }
    const given = parts[1] ?? ''
    const spec = FLAGS.get(DEPRECATED_FLAGS.get(given) ?? given)
    if (spec === undefined) {
      return { kind: 'failed', error: `flag provided but not defined: -${given}` }
    }
    let value = parts[2]
    if (value === undefined && spec.type !== 'bool') {
      index += 1
      value = args[index]
      if (value === undefined) return { kind: 'failed', error: `flag needs an argument: -${given}` }
    }
    const error = setFlag(settings, spec, value ?? 'true')
    if (error !== undefined) {
      const noun = spec.type === 'bool' ? 'boolean value' : 'value'
      const invalid = `invalid ${noun} ${goQuote(value ?? '')} for flag -${given}: ${error}`
      return { kind: 'failed', error: invalid }
    }
    if (spec.name !== given) warnings.push(`[deprecated] use -${spec.name}, not -${given}`)
  }
  return { kind: 'settings', settings, warnings }
}

/**
 * Returns the value of `-config`, or '' if unset. Upstream parses it with a flag set that has only
 * this flag, so any other flag before it hides it.
 *
 * Source: etcd v0.4.9, config/config.go, Load.
 */
export function findConfigFlag(args: readonly string[]): string {
  let path = ''
  for (let index = 0; index < args.length; index += 1) {
    const parts = /^--?config(?:=(.*))?$/s.exec(args[index] ?? '')
    if (parts === null) break
    if (parts[1] === undefined) index += 1
    path = parts[1] ?? args[index] ?? ''
  }
  return path
}

function setFlag(settings: Map<string, string>, spec: FlagSpec, value: string): string | undefined {
  const error = validateValue(spec, value)
  if (error !== undefined) return error
  settings.set(spec.name, spec.type === 'bool' ? String(parseGoBool(value)) : value)
  return undefined
}

/** Returns Go's strconv error if the value is invalid for the flag's type. */
function validateValue(spec: FlagSpec, value: string): string | undefined {
  const syntaxError = (call: string) => `strconv.${call}: parsing ${goQuote(value)}: invalid syntax`
  switch (spec.type) {
    case 'string':
      return undefined
    case 'bool':
      return parseGoBool(value) === undefined ? syntaxError('ParseBool') : undefined
    case 'int':
      return INTEGER.test(value) ? undefined : syntaxError('ParseInt')
    case 'float':
      return FLOAT.test(value) ? undefined : syntaxError('ParseFloat')
  }
}
