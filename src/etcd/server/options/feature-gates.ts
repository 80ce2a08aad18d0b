// etcd 3.6 gave the `--experimental-*` flags new spellings: a boolean flag became a feature gate,
// and other flags lost the prefix. This file maps the new spellings to the original names, which
// are the only ones that the rest of the server reads.

import { parseGoBool } from '../../../base/go/number.ts'
import { goQuote } from '../../../base/go/quote.ts'
import { ALL_FLAGS } from './flag-table.ts'

/**
 * The flag that each gate replaces, or an empty string if there is none.
 *
 * Source: etcd v3.6.14, features/etcd_features.go.
 */
const GATES: ReadonlyMap<string, string> = new Map([
  ['AllAlpha', ''],
  ['AllBeta', ''],
  ['CompactHashCheck', 'experimental-compact-hash-check-enabled'],
  ['InitialCorruptCheck', 'experimental-initial-corrupt-check'],
  ['LeaseCheckpoint', 'experimental-enable-lease-checkpoint'],
  ['LeaseCheckpointPersist', 'experimental-enable-lease-checkpoint-persist'],
  ['SetMemberLocalAddr', ''],
  ['StopGRPCServiceOnDefrag', 'experimental-stop-grpc-service-on-defrag'],
  ['TxnModeWriteWithSharedBuffer', 'experimental-txn-mode-write-with-shared-buffer'],
])

/** Returns the gate that replaces a flag, or undefined if there is none. */
export const gateOfFlag = (flag: string): string | undefined =>
  [...GATES].find(([, replaced]) => replaced === flag)?.[0]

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
export function validateFeatureGates(text: string): string | undefined {
  const gates = splitGates(text)
  for (const [gate, value] of gates) {
    if (value === undefined) return `missing bool value for ${gate}`
    if (parseGoBool(value) !== undefined) continue
    const reason = `strconv.ParseBool: parsing ${goQuote(value)}: invalid syntax`
    return `invalid value of ${gate}=${value}, err: ${reason}`
  }
  const unknown = gates.find(([gate]) => !GATES.has(gate))
  return unknown && `unrecognized feature gate: ${unknown[0]}`
}

/**
 * Copies the value of each feature gate and renamed flag to the original `experimental-*` name.
 * Returns an error message if both spellings are set.
 */
export function applyNewSpellings(settings: Map<string, string>): string | undefined {
  for (const [gate, text = ''] of new Map(splitGates(settings.get('feature-gates') ?? ''))) {
    const flag = GATES.get(gate) ?? ''
    const value = String(parseGoBool(text))
    if (settings.has(flag)) {
      const both = `--${flag}=${settings.get(flag)} and --feature-gates=${gate}=${value}`
      return `cannot specify both flags: ${both} at the same time, please just use --feature-gates=${gate}=${value}`
    }
    if (flag !== '') settings.set(flag, value)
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
