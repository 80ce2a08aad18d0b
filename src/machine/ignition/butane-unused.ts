import type { LibyamlDocument } from '../../base/go/yaml-node.ts'
import type { TypedStruct } from '../cloudinit/decode.ts'
import { type ButaneEntry, formatPath, keyText, nodeAt } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { allStructs } from './butane-walk.ts'

/**
 * Warnings about keys that the schema does not know, and about what is no map where one is expected: a null,
 * or an alias.
 *
 * Departure: several unknown keys of one map come in the order of the document; the program's own order
 * is random.
 *
 * Source: Ignition 2.17, config/validate/validate.go, ValidateUnusedKeys.
 */
export function unusedKeys(
  document: LibyamlDocument,
  schema: ButaneStruct,
  value: TypedStruct,
): readonly ButaneEntry[] {
  const { root } = document
  if (root === null) return []
  return allStructs(schema, value).flatMap(({ type, path }): ButaneEntry[] => {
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

const CONSEQUENCE =
  'Line and column reporting may be inconsistent. Unused keys may not be reported.'
