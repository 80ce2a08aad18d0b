import { stringField, type TypedStruct, type TypedValue } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneStruct } from './butane-type.ts'
import { walkStructs } from './butane-walk.ts'

/**
 * Reports duplicate list entries, such as two units with the same name.
 *
 * Source: Ignition 2.17, config/validate/validate.go, ValidateDups; config/v3_4/types, Key.
 */
export function findDuplicates(schema: ButaneStruct, config: TypedStruct): readonly ButaneEntry[] {
  return walkStructs(schema, config).flatMap(({ type, struct, path }) => {
    const seen = new Set<string>()
    return type.fields.flatMap((field): ButaneEntry[] => {
      const value = struct.fields.get(field.name)
      const scope = scopeOf(type.name, field.name)
      if (value?.kind !== 'list' || field.type.kind !== 'list' || scope === undefined) return []
      const itemName = field.type.of.kind === 'struct' ? field.type.of.name : ''
      return value.items.flatMap((item, position) => {
        const key = `${scope} ${keyOf(itemName, item)}`
        const isDuplicate = seen.has(key)
        seen.add(key)
        return isDuplicate ? [duplicate([...path, field.name, position])] : []
      })
    })
  })
}

const duplicate = (path: ButanePath): ButaneEntry => ({
  kind: 'error',
  path,
  message: 'duplicate entry defined',
})

/** Lists that may contain duplicates. */
const DUPLICATES_ALLOWED = new Set([
  'File.append',
  'Filesystem.options',
  'Filesystem.mount_options',
  'Raid.options',
  'Luks.options',
])

/** Lists whose keys must be unique across a group of lists, mapped to the name of that group. */
const SHARED_SCOPES: ReadonlyMap<string, string> = new Map([
  ['Storage.directories', 'node'],
  ['Storage.files', 'node'],
  ['Storage.links', 'node'],
  ['KernelArguments.should_exist', 'argument'],
  ['KernelArguments.should_not_exist', 'argument'],
])

/**
 * Returns the scope in which a list's keys must be unique, or undefined if duplicates are allowed.
 */
function scopeOf(struct: string, field: string): string | undefined {
  const name = `${struct}.${field}`
  return DUPLICATES_ALLOWED.has(name) ? undefined : (SHARED_SCOPES.get(name) ?? name)
}

const KEY_FIELDS: ReadonlyMap<string, string> = new Map([
  ['Directory', 'path'],
  ['File', 'path'],
  ['Link', 'path'],
  ['Disk', 'device'],
  ['Filesystem', 'device'],
  ['Tang', 'url'],
  ['Resource', 'source'],
])

function keyOf(struct: string, item: TypedValue): string {
  if (item.kind === 'string') return item.value
  if (item.kind !== 'struct') return ''
  if (struct !== 'Partition') return stringField(item, KEY_FIELDS.get(struct) ?? 'name')
  const number = item.fields.get('number')
  if (number?.kind === 'int' && number.value !== 0) return `number:${number.value}`
  return item.fields.has('label') ? `label:${stringField(item, 'label')}` : ''
}
