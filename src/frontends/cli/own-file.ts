// Recognizes the files that a user has written, which no output may replace.

import { statSync } from 'node:fs'
import { unlessInvalid } from '../../base/errors.ts'
import { parseJsonObject } from '../../base/json.ts'
import { isUtf16 } from '../../base/text/encoding.ts'
import { createSourceText } from '../../base/text/source.ts'
import { MAX_TEXT_LENGTH } from '../../base/text/text-length.ts'
import { parseYaml, toPlainValue } from '../../base/text/yaml.ts'
import { readDocument } from '../../harness/files/load-scenario.ts'

/** The top-level keys of a scenario or of user-data, with their values. */
export type OwnDocument = Readonly<Record<string, unknown>>

/** The extensions of scenarios, cloud-configs, Butane, Ignition and tests. */
const OWN_EXTENSION = /\.(ya?ml|bu|butane|fcc|ign|[cm]?[jt]s)$/i

/** A cloud-config, a script or gzip, as user-data may be. No output of etcdsim begins so. */
const OWN_PREFIXES = ['#cloud-config', '#!', '\x1f\x8b']

/** Each scenario, base, Butane, Container Linux or Ignition config has one of these, and no report does. */
const OWN_KEYS = 'cluster machines steps extends variant ignition systemd storage etcd'.split(' ')

/**
 * Returns the content of a regular file if it is a scenario, its steps, user-data or code, even an invalid one. It
 * has no keys unless it is a mapping.
 */
export function readOwnDocument(path: string): OwnDocument | undefined {
  const { size } = statSync(path)
  if (size === 0) return undefined
  const hasOwnName = OWN_EXTENSION.test(path)
  if (size > MAX_TEXT_LENGTH) return hasOwnName ? {} : undefined
  const text = unlessInvalid(() => readDocument(path))
  if (text === undefined || isUtf16(text)) return {}
  if (OWN_PREFIXES.some((start) => text.trimStart().startsWith(start))) return {}
  if ('at' in (parseJsonObject(text.trimStart().split('\n', 1).join()) ?? {})) return {}
  const { document, issues } = parseYaml(createSourceText(path, text))
  const content: OwnDocument = Object(issues.length === 0 && toPlainValue(document))
  return hasOwnName || OWN_KEYS.some((key) => key in content) ? content : undefined
}
