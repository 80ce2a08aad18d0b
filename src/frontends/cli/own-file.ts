// Recognizes the files that a user has written, which no output may replace. Every command loads
// this at its start, so it uses no YAML parser.

import { readFileSync, statSync } from 'node:fs'
import { parseJsonObject } from '../../base/json.ts'
import { isUtf16 } from '../../base/text/encoding.ts'
import { MAX_TEXT_LENGTH } from '../../base/text/text-length.ts'

/** The extensions of scenarios, cloud-configs, Butane, Ignition and tests. */
const OWN_EXTENSION = /\.(ya?ml|bu|butane|fcc|ign|[cm]?[jt]s)$/i

/** A cloud-config, a script or gzip, as user-data may be. No output of etcdsim begins so. */
const OWN_PREFIXES = ['#cloud-config', '#!', '\x1f\ufffd']

/** Each scenario, base, step, Butane, Container Linux or Ignition config has one of these, and no report does. */
const OWN_KEYS = 'cluster machines steps extends at variant ignition systemd storage etcd'.split(
  ' ',
)

const OWN_YAML_KEY = new RegExp(`^(${OWN_KEYS.join('|')}):`, 'm')

/** Returns true if a regular file is a scenario, its steps, user-data or code, even if it is invalid. */
export function isOwnFile(path: string): boolean {
  if (OWN_EXTENSION.test(path)) return true
  if (statSync(path).size > MAX_TEXT_LENGTH) return false
  const raw = readFileSync(path, 'utf8')
  const text = raw.trimStart()
  if (isUtf16(raw) || OWN_PREFIXES.some((start) => text.startsWith(start))) return true
  const json = parseJsonObject(text) ?? parseJsonObject(text.split('\n', 1).join())
  if (json !== undefined) return OWN_KEYS.some((key) => key in json)
  return !text.startsWith('<') && OWN_YAML_KEY.test(text)
}
