import type { GoYamlDocument } from '../../base/go/yaml-node.ts'
import type { TypedStruct } from '../cloudinit/decode.ts'
import type { SkippedKey } from '../cloudinit/event.ts'
import { type ButaneEntry, formatPath, keyText, locateEntry, nodeAt } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { walkStructs } from './butane-walk.ts'

/**
 * Warns about keys that are not in the schema, and about a null or an alias where a map is
 * expected.
 *
 * Departure: the unknown keys of a map are reported in document order; upstream's order is random.
 * Source: Ignition 2.17, config/validate/validate.go, ValidateUnusedKeys.
 */
export function findUnusedKeys(
  document: GoYamlDocument,
  schema: ButaneStruct,
  value: TypedStruct,
): readonly ButaneEntry[] {
  const { root } = document
  if (root === null) return []
  return walkStructs(schema, value).flatMap(({ type, path }): ButaneEntry[] => {
    const node = nodeAt(root, path)
    if (node === undefined) return []
    if (node.kind !== 'map') {
      const where = formatPath(path)
      const message = `context tree does not match content tree at ${where}. ${CONSEQUENCE}`
      return [{ kind: 'warning', path, message }]
    }
    const known = new Set(type.fields.map(({ name }) => name))
    const unknown = node.entries.map(({ key }) => keyText(key)).filter((name) => !known.has(name))
    return unknown.map((name) => ({
      kind: 'warning',
      path: [...path, name],
      isKey: true,
      message: `Unused key ${name}`,
    }))
  })
}

/** Converts entries of `findUnusedKeys` whose keys the config's version may have, unlike our schema. */
export const toSkippedKeys = (
  document: GoYamlDocument,
  entries: readonly ButaneEntry[],
): readonly SkippedKey[] =>
  entries.map((entry) => ({
    key: entry.path.filter((step) => typeof step === 'string').join('.'),
    line: locateEntry(document, entry).line + 1,
  }))

const CONSEQUENCE =
  'Line and column reporting may be inconsistent. Unused keys may not be reported.'
