// etcd repeats its settings in events, logs, errors and requests. So an etcd that user-data starts is
// not given the values that no simulated etcd reads: those of unknown flags and variables, passwords,
// and the user parts of URLs. A configuration file stays as it is: etcd masks the values once it has
// parsed them.

import { flagOfArgument, variableOf } from '../../base/text/flag-variable.ts'
import { REDACTED } from '../../base/text/redact.ts'
import { PASSWORD_FLAGS, showName, showSetting } from '../../base/text/shown.ts'
import { ALL_FLAGS } from '../../etcd/server/options/flag-table.ts'
import { isBooleanFlag } from '../../etcd/server/options/flags.ts'
import { DEPRECATED_FLAGS, FLAGS } from '../../etcd/v04/options/flag-table.ts'
import type { StartOptions } from '../../sim/host/program.ts'

const KNOWN_FLAGS = [...ALL_FLAGS.keys(), ...FLAGS.keys(), ...DEPRECATED_FLAGS.keys()]
const SHOWN_FLAGS = new Set(KNOWN_FLAGS.filter((name) => !PASSWORD_FLAGS.includes(name)))
const SHOWN_VARIABLES = new Set([
  ...[...SHOWN_FLAGS].map(variableOf),
  ...[...FLAGS.values()].map(({ variable }) => variable),
])
/** The proxies, the settings of Flatcar's wrapper, and the addresses and names that the metadata agent writes. */
const OTHER_VARIABLES =
  /^((https?|no)_proxy|ETCD_(IMAGE_(TAG|URL)|USER|SSL_DIR)|(COREOS|AFTERBURN)_(\w+_)?(IP(V4)?(_\w+)?|HOSTNAME|REGION|AVAILABILITY_ZONE|INSTANCE_(ID|TYPE)))$/i

function takesValue(arg: string): boolean {
  const name = arg.includes('=') ? '' : flagOfArgument(arg)
  const spec = ALL_FLAGS.get(name)
  return spec
    ? !isBooleanFlag(spec)
    : KNOWN_FLAGS.includes(name) && FLAGS.get(name)?.type !== 'bool'
}

const showValue = (name: string, isShown: boolean, value: string): string =>
  isShown || value === '' ? showSetting(value, name) : REDACTED

function showFlagValue(flag: string, value: string): string {
  const name = flagOfArgument(flag)
  return showValue(name, SHOWN_FLAGS.has(name), value)
}

/** Returns a word of the command line that is not the value of the word before it. */
function showWord(word: string): string {
  const [, flag, value = ''] = /^(-[^=]*)=(.*)$/s.exec(word) ?? []
  if (flag !== undefined) return `${showName(flag)}=${showFlagValue(flag, value)}`
  if (word.startsWith('-')) return showName(word)
  return /^(\W*|(\/[\w/]*)?etcd2?|true|false)$/.test(word) ? word : REDACTED
}

export function withShownSettings(options: StartOptions): StartOptions {
  const args = options.args.map((arg, position) => {
    const before = options.args[position - 1] ?? ''
    // A flag without its value takes the next flag for it.
    const isValue = takesValue(before) && !arg.startsWith('--')
    return isValue ? showFlagValue(before, arg) : showWord(arg)
  })
  const env = new Map(
    [...options.env].map(([name, value]) => [
      showName(name),
      showValue(name, SHOWN_VARIABLES.has(name) || OTHER_VARIABLES.test(name), value),
    ]),
  )
  return { ...options, args, env }
}
