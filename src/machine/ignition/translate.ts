import {
  stringField,
  structField,
  structListField,
  type TypedStruct,
  type TypedValue,
} from '../cloudinit/decode.ts'
import type { ButaneEntry, ButanePath } from './butane-report.ts'
import type { ButaneField, ButaneStruct, ButaneType, SchemaGeneration } from './butane-type.ts'
import { encodeDataUrl } from './data-url.ts'
import { generateMountUnits } from './mount-unit.ts'

/** A config reduced to the fields that Ignition supports, still keyed by Butane's field names. */
export interface Translation {
  readonly config: TypedStruct
  /** Errors for fields that cannot be translated. */
  readonly entries: readonly ButaneEntry[]
  /** Maps a path in the translated config back to its path in the source, for error reporting. */
  readonly originOf: (path: ButanePath) => ButanePath
}

interface TranslationState {
  readonly generation: SchemaGeneration
  readonly asUpstream: boolean
  readonly entries: ButaneEntry[]
}

const NO_FILES =
  'local file paths are relative to a files directory that must be specified with -d/--files-dir'

/** Takes the place of `NO_FILES`, because the config is valid and only etcdsim cannot use it. */
const LOCAL_NOT_READ =
  'etcdsim does not read local units, trees or configs. Run `butane --files-dir DIR` first.'

/**
 * Translates Butane-only features: `inline` becomes a data URL and `with_mount_unit` becomes a
 * unit. A local file becomes a remote one, whose content is equally unknown. A local unit, tree or
 * config is an error, because it decides what the machine runs.
 *
 * @param asUpstream - True to reject every local file, as Butane does without `--files-dir`.
 *
 * Source: Butane 0.19.0, base/v0_4/translate.go, ToIgn3_3Unvalidated.
 */
export function translateToIgnition(
  schema: ButaneStruct,
  document: TypedStruct,
  generation: SchemaGeneration,
  asUpstream: boolean,
): Translation {
  const state: TranslationState = { generation, asUpstream, entries: [] }
  const plain = translateStruct(state, { type: schema, struct: document, path: [] })
  const storage = structField(document, 'storage')
  if (structListField(storage, 'trees').length > 0) reportLocalFile(state, ['storage', 'trees', 0])
  const units = generateMountUnits(storage)
  const merged = mergeUnits(structListField(structField(plain, 'systemd'), 'units'), units)
  const originOf = (path: ButanePath) => findOrigin(document, merged, path)
  const config = units.length === 0 ? plain : withField(plain, 'systemd', systemdOf(merged))
  return { config, entries: state.entries, originOf }
}

interface StructLocation<Type extends ButaneType> {
  readonly type: Type
  readonly struct: TypedStruct
  readonly path: ButanePath
}

function translateStruct(
  state: TranslationState,
  location: StructLocation<ButaneStruct>,
): TypedStruct {
  const { type, struct, path } = location
  const fields = new Map<string, TypedValue>()
  for (const field of type.fields) {
    const value = struct.fields.get(field.name)
    if (value === undefined || DROPPED.has(field.name)) continue
    const at = [...path, field.name]
    if (!LOCAL.has(field.name)) fields.set(field.name, translateValue(state, field, value, at))
    else if (state.asUpstream || path[0] === 'systemd' || path[1] === 'config')
      reportLocalFile(state, at)
    if (field.name === 'local' && value.kind === 'string') {
      // A remote source keeps local files out of Ignition's checks, which know only URLs. Like the
      // data URL that Butane writes, this scheme allows no `http_headers`.
      const source = `tftp://files-dir/${encodeURIComponent(value.value)}`
      fields.set('source', { kind: 'string', value: source })
    }
  }
  const inline = struct.fields.get('inline')
  if (type.name === 'Resource' && inline?.kind === 'string') {
    const mayCompress = state.generation > 1 && stringField(struct, 'compression') === ''
    const { url, compression } = encodeDataUrl(inline.value, mayCompress)
    // The first schema generation always uses percent-encoding.
    const source = state.generation === 1 ? `data:,${encodeURIComponent(inline.value)}` : url
    fields.set('source', { kind: 'string', value: source })
    if (mayCompress) fields.set('compression', { kind: 'string', value: compression })
  }
  return { kind: 'struct', fields }
}

/** Butane-only fields that are not copied to the output. */
const DROPPED = new Set(['inline', 'with_mount_unit', 'trees', 'variant', 'version'])
/** Fields that refer to local files. */
const LOCAL = new Set(['local', 'contents_local', 'ssh_authorized_keys_local'])

function translateValue(
  state: TranslationState,
  { type }: Pick<ButaneField, 'type'>,
  value: TypedValue,
  path: ButanePath,
): TypedValue {
  if (type.kind === 'struct' && value.kind === 'struct') {
    return translateStruct(state, { type, struct: value, path })
  }
  if (type.kind !== 'list' || value.kind !== 'list') return value
  const items = value.items.map((item, position) =>
    translateValue(state, { type: type.of }, item, [...path, position]),
  )
  return { kind: 'list', items }
}

function reportLocalFile(state: TranslationState, path: ButanePath): void {
  const message = state.asUpstream ? NO_FILES : LOCAL_NOT_READ
  state.entries.push({ kind: 'error', path, isLocalFile: true, message })
}

/** An output unit and its source path: a unit, or a filesystem's `with_mount_unit`. */
interface UnitWithOrigin {
  readonly unit: TypedStruct
  readonly from: ButanePath
}

/**
 * Puts generated units first. A unit that the config also defines is merged, and the config's
 * fields take precedence.
 */
function mergeUnits(
  declared: readonly TypedStruct[],
  generated: readonly UnitWithOrigin[],
): readonly UnitWithOrigin[] {
  const declaredUnits = declared.map((unit, position) => ({
    unit,
    from: ['systemd', 'units', position],
  }))
  const named = new Map(declaredUnits.map((item) => [stringField(item.unit, 'name'), item]))
  const first = generated.map((item) => {
    const same = named.get(stringField(item.unit, 'name'))
    if (same === undefined) return item
    const fields = new Map([...item.unit.fields, ...same.unit.fields])
    return { unit: { kind: 'struct', fields } as const, from: same.from }
  })
  const taken = new Set(generated.map(({ unit }) => stringField(unit, 'name')))
  return [...first, ...declaredUnits.filter(({ unit }) => !taken.has(stringField(unit, 'name')))]
}

function systemdOf(units: readonly UnitWithOrigin[]): TypedStruct {
  const items = units.map(({ unit }) => unit)
  return { kind: 'struct', fields: new Map([['units', { kind: 'list', items }]]) }
}

function withField(struct: TypedStruct, name: string, value: TypedValue): TypedStruct {
  return { kind: 'struct', fields: new Map([...struct.fields, [name, value]]) }
}

function findOrigin(
  document: TypedStruct,
  units: readonly UnitWithOrigin[],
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

function valueAt(struct: TypedStruct, path: ButanePath): TypedValue | undefined {
  let value: TypedValue | undefined = struct
  for (const step of path) {
    if (value?.kind === 'struct' && typeof step === 'string') value = value.fields.get(step)
    else if (value?.kind === 'list' && typeof step === 'number') value = value.items[step]
    else return undefined
  }
  return value
}

/** Rejects Clevis, which the stable specs of Butane for Flatcar do not have. */
export function findUnsupportedFields(config: TypedStruct): readonly ButaneEntry[] {
  const volumes = structListField(structField(config, 'storage'), 'luks')
  return volumes.flatMap((volume, position): ButaneEntry[] => {
    const clevis = structField(volume, 'clevis')
    if (!isClevisSet(clevis)) return []
    const path = ['storage', 'luks', position, 'clevis']
    return [{ kind: 'error', path, message: 'clevis is not supported in this spec version' }]
  })
}

function isClevisSet(struct: TypedStruct): boolean {
  const custom = structField(struct, 'custom')
  return (
    custom.fields.size > 0 || ['tang', 'threshold', 'tpm2'].some((name) => struct.fields.has(name))
  )
}
