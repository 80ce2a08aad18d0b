import type { YamlValue } from '../../base/go/yaml-v1-scalar.ts'
import type { TypedValue } from './decode.ts'
import { findElements, findKey, indexLines, type LineIndex } from './line-locator.ts'
import { CLOUD_CONFIG_SCHEMA, type CloudConfigSchema } from './schema.ts'

export type ValueType = 'null' | 'string' | 'int' | 'bool' | 'float64' | 'list' | 'map'

/** One key or list item of a cloud-config, paired with what the schema expects there. */
export interface Setting {
  /** Location in the schema, with `*` for a list item: `write_files.*.path`. Empty for the root. */
  readonly path: string
  /** Name in messages: the key with `_` for `-`, or `units[0]` for a list item. */
  readonly name: string
  /** 1-based; 0 if the line search does not find it. */
  readonly line: number
  readonly type: ValueType
  /** The value of a scalar; empty for other types. */
  readonly text: string
  /** Undefined for an unknown key. */
  readonly schema: CloudConfigSchema | undefined
  /** An enclosing value has the wrong type. */
  readonly isInsideMismatch: boolean
  /** This key or an enclosing one repeats an earlier key in another spelling (`-` for `_`). */
  readonly isShadowed: boolean
  /** The settings of the enclosing map or list, this one included, in line order. */
  readonly siblings: readonly Setting[]
}

const ACCEPTED_TYPES: Readonly<Record<CloudConfigSchema['kind'], readonly ValueType[]>> = {
  string: ['string', 'int', 'float64', 'bool'],
  float64: ['float64', 'int'],
  int: ['int'],
  bool: ['bool'],
  list: ['list'],
  struct: ['map'],
}

export function hasExpectedType({ schema, type }: Setting): boolean {
  return schema !== undefined && ACCEPTED_TYPES[schema.kind].includes(type)
}

/** A value as written in the document and as decoded, before it is paired with the schema. */
interface Slot {
  readonly name: string
  readonly line: number | undefined
  readonly written: YamlValue
  readonly decoded: TypedValue | undefined
}

/**
 * Flattens a cloud-config into its settings: parents before children, siblings in line order. The
 * contents of unknown keys are not listed.
 *
 * @param decoded - The document decoded against the schema. It supplies the spelling of scalars:
 *   `on` is the string "on" for a string option, not a boolean.
 */
export function listSettings(
  text: string,
  written: YamlValue,
  decoded: TypedValue | undefined,
): readonly Setting[] {
  const index = indexLines(text)
  const settings: Setting[] = []
  const add = (setting: Setting, slot: Slot, searchFrom: number): void => {
    settings.push(setting)
    const { schema } = setting
    if (schema?.kind !== 'list' && (schema?.kind !== 'struct' || setting.type !== 'map')) return
    const siblings: Setting[] = []
    const names = new Set<string>()
    const isInsideMismatch = setting.isInsideMismatch || !hasExpectedType(setting)
    for (const inner of slotsIn(slot, index, searchFrom)) {
      const step = schema.kind === 'list' ? '*' : inner.name
      const child: Setting = {
        ...describe(inner),
        path: setting.path === '' ? step : `${setting.path}.${step}`,
        schema: schema.kind === 'list' ? schema.of : schema.fields.get(inner.name),
        isInsideMismatch,
        isShadowed: setting.isShadowed || (schema.kind === 'struct' && names.has(inner.name)),
        siblings,
      }
      names.add(inner.name)
      siblings.push(child)
      add(child, inner, inner.line ?? Number.POSITIVE_INFINITY)
    }
  }
  const root: Slot = { name: '', line: undefined, written, decoded }
  const flags = { isInsideMismatch: false, isShadowed: false }
  add({ ...describe(root), ...flags, path: '', schema: CLOUD_CONFIG_SCHEMA, siblings: [] }, root, 1)
  return settings
}

function slotsIn({ name, written, decoded }: Slot, index: LineIndex, from: number): Slot[] {
  if (written.kind === 'map') {
    const fields = decoded?.kind === 'struct' ? decoded.fields : undefined
    return [...written.entries]
      .map(([key, value]): Slot => {
        const name = key.replaceAll('-', '_')
        return { name, line: findKey(index, key, from), written: value, decoded: fields?.get(name) }
      })
      .sort((a, b) => (a.line ?? 0) - (b.line ?? 0))
  }
  if (written.kind !== 'list') return []
  const items = decoded?.kind === 'list' ? decoded.items : []
  const lines = findElements(index, from, written.items.length)
  return written.items.map((value, i) => ({
    name: `${name}[${i}]`,
    line: lines[i],
    written: value,
    decoded: items[i],
  }))
}

function describe(slot: Slot): Pick<Setting, 'name' | 'line' | 'type' | 'text'> {
  const { name, line = 0, written, decoded } = slot
  if (written.kind === 'null' || written.kind === 'list' || written.kind === 'map') {
    return { name, line, type: written.kind, text: '' }
  }
  if (decoded?.kind === 'string') return { name, line, type: 'string', text: decoded.value }
  const type = written.kind === 'float' || decoded?.kind === 'float64' ? 'float64' : written.kind
  return { name, line, type, text: String(written.value) }
}
