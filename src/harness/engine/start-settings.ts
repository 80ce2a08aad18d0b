// Reads the settings with which etcd was started, for the diagnoses and the report.

import { flagOfArgument, flagOfVariable } from '../../base/text/flag-variable.ts'
import type { RecordOf } from './run-view.ts'

/** The text of each setting as it was written, by the name of its flag or variable. */
export type Settings = ReadonlyMap<string, string>

/** The only variables without the prefix ETCD_ that etcd reads. */
export const PROXY_VARIABLE = /_proxy$/i
export const VERSION = 'etcd version'

/** Returns the version, flags and variables of a start. */
export function readSettings(start: RecordOf<'etcd.started'>['event']): Settings {
  const settings = new Map([[VERSION, `etcd ${start.etcdVersion}`]])
  const add = (name: string, text: string) =>
    settings.set(name, settings.has(name) ? `${settings.get(name)} ${text}` : text)
  let flag = ''
  for (const arg of start.args) {
    // A repeated flag replaces the earlier one. An argument without a dash is the value of its flag.
    settings.delete(flagOfArgument(arg))
    flag = flagOfArgument(arg) || flag
    add(flag || arg, arg)
  }
  for (const text of start.env) {
    const [name = ''] = text.split('=', 1)
    if (name.startsWith('ETCD_')) add(flagOfVariable(name), text)
    else if (PROXY_VARIABLE.test(name)) add(name, text)
  }
  return settings
}
