// etcd 3.6 gave the `--experimental-*` flags new spellings: a boolean flag became a feature gate,
// and other flags lost the prefix. This file maps the new spellings to the original names, which
// are the only ones that the rest of the server reads.

import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { ALL_FLAGS, type GateSpec } from './flag-table.ts'

/** The pseudo-gates that set all gates of a stage, except those that are set by name. */
const STAGE_GATES = { alpha: 'AllAlpha', beta: 'AllBeta' }

function splitGates(text: string): readonly (readonly [gate: string, value: string | undefined])[] {
  return text
    .split(',')
    .filter((pair) => pair !== '')
    .map((pair) => {
      const [gate = '', ...value] = pair.split('=')
      return [gate.trim(), value.length === 0 ? undefined : value.join('=').trim()]
    })
}

/**
 * Returns an error message if the value of `--feature-gates` is invalid.
 *
 * Source: etcd v3.6.14, pkg/featuregate/feature_gate.go, Set.
 */
export function validateFeatureGates(text: string, known: readonly GateSpec[]): string | undefined {
  const gates = splitGates(text)
  for (const [gate, value] of gates) {
    if (value === undefined) return `missing bool value for ${gate}`
    if (parseGoBool(value) !== undefined) continue
    const reason = `strconv.ParseBool: parsing ${goQuote(value)}: invalid syntax`
    return `invalid value of ${gate}=${value}, err: ${reason}`
  }
  const names = [...Object.values(STAGE_GATES), ...known.map(({ name }) => name)]
  const unknown = gates.find(([gate]) => !names.includes(gate))
  return unknown && `unrecognized feature gate: ${unknown[0]}`
}

/** Returns the gates that a value of `--feature-gates` sets, by name or through their stage. */
export function resolveGates(
  text: string,
  known: readonly GateSpec[],
): readonly (readonly [gate: GateSpec, isOn: boolean])[] {
  const values = new Map(splitGates(text))
  return known.flatMap((gate) => {
    const isOn = parseGoBool(values.get(gate.name) ?? values.get(STAGE_GATES[gate.stage]) ?? '')
    return isOn === undefined ? [] : [[gate, isOn] as const]
  })
}

/**
 * Copies the value of each feature gate and renamed flag to the original `experimental-*` name.
 * Returns an error message if both spellings are set.
 */
export function applyNewSpellings(
  settings: Map<string, string>,
  known: readonly GateSpec[],
): string | undefined {
  const text = settings.get('feature-gates') ?? ''
  const named = new Map(splitGates(text))
  for (const [{ name, flag }, isOn] of resolveGates(text, known)) {
    if (flag === undefined) continue
    if (!settings.has(flag)) settings.set(flag, String(isOn))
    else if (named.has(name)) {
      const both = `--${flag}=${settings.get(flag)} and --feature-gates=${name}=${isOn}`
      return `cannot specify both flags: ${both} at the same time, please just use --feature-gates=${name}=${isOn}`
    }
  }
  for (const [name, value] of [...settings]) {
    const original = `experimental-${name}`
    if (settings.has(original)) {
      return `cannot set --${original} and --${name} at the same time, please use --${name} only`
    }
    if (ALL_FLAGS.has(original)) settings.set(original, value)
  }
  return undefined
}
