import { structOf, structsOf, type Typed, type TypedStruct, textOf } from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneField, ButaneStruct, ButaneType, Generation } from './butane-type.ts'
import { dataUrl } from './data-url.ts'
import { mountUnits } from './mount-unit.ts'

/** A document as Ignition knows it, still by Butane's names of the fields. */
export interface Translation {
  readonly config: TypedStruct
  /** What cannot be translated. */
  readonly entries: readonly ButaneEntry[]
  /** Where in the document a value comes from, for messages about it. */
  readonly originOf: (path: ButanePath) => ButanePath
}

interface Translating {
  readonly generation: Generation
  readonly entries: ButaneEntry[]
}

const NO_FILES =
  'local file paths are relative to a files directory that must be specified with -d/--files-dir'

/**
 * Turns what only Butane knows into what Ignition knows: text in place becomes a data URL, `with_mount_unit`
 * becomes a unit.
 *
 * Files beside the document (`local`, `trees`) are an error, as they are for the program without its
 * option `--files-dir`.
 *
 * Source: Butane 0.19.0, base/v0_4/translate.go, ToIgn3_3Unvalidated.
 */
export function translate(
  schema: ButaneStruct,
  document: TypedStruct,
  generation: Generation,
): Translation {
  const state: Translating = { generation, entries: [] }
  const plain = translateStruct(state, { type: schema, struct: document, path: [] })
  const storage = structOf(document, 'storage')
  if (structsOf(storage, 'trees').length > 0) tell(state, ['storage', 'trees', 0])
  const units = mountUnits(storage)
  const merged = mergeUnits(structsOf(structOf(plain, 'systemd'), 'units'), units)
  const originOf = (path: ButanePath) => origin(document, merged, path)
  const config = units.length === 0 ? plain : withField(plain, 'systemd', systemdOf(merged))
  return { config, entries: state.entries, originOf }
}

interface Place<Type extends ButaneType> {
  readonly type: Type
  readonly struct: TypedStruct
  readonly path: ButanePath
}

function translateStruct(state: Translating, place: Place<ButaneStruct>): TypedStruct {
  const { type, struct, path } = place
  const fields = new Map<string, Typed>()
  for (const field of type.fields) {
    const value = struct.fields.get(field.name)
    if (value === undefined || DROPPED.has(field.name)) continue
    if (LOCAL.has(field.name) && type.name !== 'Tree') tell(state, [...path, field.name])
    else fields.set(field.name, translateValue(state, field, value, [...path, field.name]))
  }
  const inline = struct.fields.get('inline')
  if (type.name === 'Resource' && inline?.kind === 'string') {
    const mayPack = state.generation > 1 && textOf(struct, 'compression') === ''
    const { url, compression } = dataUrl(inline.value, mayPack)
    // The first release knew one form only.
    const source = state.generation === 1 ? `data:,${encodeURIComponent(inline.value)}` : url
    fields.set('source', { kind: 'string', value: source })
    if (mayPack) fields.set('compression', { kind: 'string', value: compression })
  }
  return { kind: 'struct', fields }
}

/** Fields that Ignition does not have, and that become others. */
const DROPPED = new Set(['inline', 'with_mount_unit', 'trees', 'variant', 'version'])
/** Fields that name files beside the document. */
const LOCAL = new Set(['local', 'contents_local', 'ssh_authorized_keys_local'])

function translateValue(
  state: Translating,
  { type }: Pick<ButaneField, 'type'>,
  value: Typed,
  path: ButanePath,
): Typed {
  if (type.kind === 'struct' && value.kind === 'struct') {
    return translateStruct(state, { type, struct: value, path })
  }
  if (type.kind !== 'list' || value.kind !== 'list') return value
  const items = value.items.map((item, position) =>
    translateValue(state, { type: type.of }, item, [...path, position]),
  )
  return { kind: 'list', items }
}

function tell(state: Translating, path: ButanePath): void {
  state.entries.push({ kind: 'error', path, message: NO_FILES })
}

/** A unit of the result: where it comes from is the path of a unit or of a filesystem's option. */
interface OriginatedUnit {
  readonly unit: TypedStruct
  readonly from: ButanePath
}

/** Generated units stand first; one that the document has too is made of both, the document's fields winning. */
function mergeUnits(
  own: readonly TypedStruct[],
  generated: readonly OriginatedUnit[],
): readonly OriginatedUnit[] {
  const ownUnits = own.map((unit, position) => ({ unit, from: ['systemd', 'units', position] }))
  const named = new Map(ownUnits.map((item) => [textOf(item.unit, 'name'), item]))
  const first = generated.map((item) => {
    const same = named.get(textOf(item.unit, 'name'))
    if (same === undefined) return item
    const fields = new Map([...item.unit.fields, ...same.unit.fields])
    return { unit: { kind: 'struct', fields } as const, from: same.from }
  })
  const taken = new Set(generated.map(({ unit }) => textOf(unit, 'name')))
  return [...first, ...ownUnits.filter(({ unit }) => !taken.has(textOf(unit, 'name')))]
}

function systemdOf(units: readonly OriginatedUnit[]): TypedStruct {
  const items = units.map(({ unit }) => unit)
  return { kind: 'struct', fields: new Map([['units', { kind: 'list', items }]]) }
}

function withField(struct: TypedStruct, name: string, value: Typed): TypedStruct {
  return { kind: 'struct', fields: new Map([...struct.fields, [name, value]]) }
}

function origin(
  document: TypedStruct,
  units: readonly OriginatedUnit[],
  path: ButanePath,
): ButanePath {
  const [section, list, position, ...rest] = path
  if (section === 'systemd' && list === 'units' && typeof position === 'number') {
    const from = units[position]?.from ?? path
    return from[0] === 'systemd' ? [...from, ...rest] : from
  }
  const last = path.at(-1)
  if (last !== 'source' && last !== 'compression') return path
  const resource = path.slice(0, -1)
  return valueAt(document, [...resource, 'inline']) === undefined ? path : [...resource, 'inline']
}

function valueAt(struct: TypedStruct, path: ButanePath): Typed | undefined {
  let value: Typed | undefined = struct
  for (const step of path) {
    if (value?.kind === 'struct' && typeof step === 'string') value = value.fields.get(step)
    else if (value?.kind === 'list' && typeof step === 'number') value = value.items[step]
    else return undefined
  }
  return value
}

/** Errors about what Flatcar's Ignition cannot do: Clevis. */
export function forbiddenFields(config: TypedStruct): readonly ButaneEntry[] {
  const volumes = structsOf(structOf(config, 'storage'), 'luks')
  return volumes.flatMap((volume, position): ButaneEntry[] => {
    const clevis = structOf(volume, 'clevis')
    if (!isGiven(clevis)) return []
    const path = ['storage', 'luks', position, 'clevis']
    return [{ kind: 'error', path, message: 'clevis is not supported in this spec version' }]
  })
}

function isGiven(struct: TypedStruct): boolean {
  const custom = structOf(struct, 'custom')
  return (
    custom.fields.size > 0 || ['tang', 'threshold', 'tpm2'].some((name) => struct.fields.has(name))
  )
}
