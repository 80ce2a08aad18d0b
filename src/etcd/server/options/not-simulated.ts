// Finds the settings that could change what a client or peer sees, but that the simulator ignores.

import { parseGoDuration } from '../../../base/go/duration.ts'
import type { NotSimulatedSetting } from '../../shared/event.ts'
import { KEYS_UNLIKE_FLAGS } from './config-keys.ts'
import { resolveGates } from './feature-gates.ts'
import { ALL_FLAGS, ALL_GATES, type FlagSpec, type FlagTable, gatesOf } from './flag-table.ts'
import type { Settings } from './flags.ts'
import { isSocketPath } from './urls.ts'

/**
 * Returns the flags and feature gates that are not simulated and differ from their defaults, such
 * as `--cors` and `--feature-gates=CompactHashCheck=true`. The values of flags are left out,
 * because they may be secret.
 */
export function findNotSimulated(
  given: Settings,
  flags: FlagTable,
): readonly NotSimulatedSetting[] {
  const names = [...given].flatMap(([name, value]) => {
    const flag = flags.get(name)
    if (flag?.type.kind === 'urls' && value.split(',').some(isSocketPath))
      return { name: `--${name}`, what: `the Unix socket in --${name}` }
    return flag?.support === 'not-simulated' && !isDefault(flag, value) ? { name: `--${name}` } : []
  })
  const gates = resolveGates(given.get('feature-gates') ?? '', gatesOf(flags))
    .filter(
      ([{ support, stage }, isOn]) => support === 'not-simulated' && isOn !== (stage === 'beta'),
    )
    .map(([{ name }, isOn]) => ({ name: `--feature-gates=${name}=${isOn}` }))
  return [...names, ...gates]
}

function isDefault({ type, defaultValue }: FlagSpec, value: string): boolean {
  if (value === '' || value === defaultValue) return true
  return type.kind === 'duration' && parseGoDuration(value) === parseGoDuration(defaultValue)
}

/**
 * Returns false if no setting in `text` can be one that `findNotSimulated` reports, whether it is
 * written as a flag, a variable or a key.
 */
export function mentionsNotSimulated(text: string): boolean {
  const names = [...ALL_FLAGS.values(), ...ALL_GATES]
    .filter(({ support }) => support === 'not-simulated')
    .map(({ name }) =>
      name.replace(/^(peer|client)-(cert-(?=allowed))?/, '').replaceAll('-', '[-_]'),
    )
  return new RegExp(
    [...names, ...KEYS_UNLIKE_FLAGS, 'AllAlpha', 'AllBeta', 'unixs?:'].join('|'),
    'i',
  ).test(text)
}
