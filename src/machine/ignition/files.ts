import {
  boolField,
  stringField,
  structField,
  structListField,
  type TypedStruct,
} from '../cloudinit/decode.ts'
import { decodeDataUrl } from './data-url.ts'

export interface IgnitionFile {
  readonly path: string
  readonly content: string
}

const UNIT_DIRECTORY = '/etc/systemd/system'
const PRESET = '/etc/systemd/system-preset/20-ignition.preset'

/**
 * Returns the files that Ignition writes, in order: `storage` files, drop-ins and units, and
 * finally the preset that enables units.
 *
 * A masked unit is an empty file, which reads the same as a symlink to /dev/null. Files with a
 * remote source are omitted.
 *
 * Source: Ignition 2.17, internal/exec/stages/files/units.go, createUnits.
 */
export function ignitionFiles(config: TypedStruct): readonly IgnitionFile[] {
  const units = structListField(structField(config, 'systemd'), 'units')
  return [...storedFiles(config), ...units.flatMap(unitFiles), ...presetFile(units)]
}

/** Returns the paths of the files and links under `storage`, including those with a remote source. */
export const storagePaths = (config: TypedStruct): readonly string[] =>
  ['files', 'links']
    .flatMap((key) => structListField(structField(config, 'storage'), key))
    .map((entry) => stringField(entry, 'path'))

function storedFiles(config: TypedStruct): readonly IgnitionFile[] {
  return structListField(structField(config, 'storage'), 'files').flatMap((file) => {
    const contents = structField(file, 'contents')
    const source = stringField(contents, 'source')
    const compression = stringField(contents, 'compression')
    const content = source === '' ? '' : decodeDataUrl(source, compression)
    return content === undefined ? [] : [{ path: stringField(file, 'path'), content }]
  })
}

function unitFiles(unit: TypedStruct): readonly IgnitionFile[] {
  const path = `${UNIT_DIRECTORY}/${stringField(unit, 'name')}`
  const dropIns = structListField(unit, 'dropins').flatMap((dropIn) => {
    if (!dropIn.fields.has('contents')) return []
    const name = stringField(dropIn, 'name')
    return [{ path: `${path}.d/${name}`, content: stringField(dropIn, 'contents') }]
  })
  const content = stringField(unit, 'contents')
  const unitFile = content === '' ? [] : [{ path, content }]
  return [...dropIns, ...unitFile, ...(boolField(unit, 'mask') ? [{ path, content: '' }] : [])]
}

function presetFile(units: readonly TypedStruct[]): readonly IgnitionFile[] {
  const lines = units
    .filter((unit) => unit.fields.has('enabled'))
    .map((unit) => presetLine(stringField(unit, 'name'), boolField(unit, 'enabled')))
  const content = [...new Set(lines)].sort().map((line) => `${line}\n`)
  return lines.length === 0 ? [] : [{ path: PRESET, content: content.join('') }]
}

/** Formats a preset line. The instance `etcd@a.service` becomes `enable etcd@.service a`. */
function presetLine(name: string, isEnabled: boolean): string {
  const verb = isEnabled ? 'enable' : 'disable'
  const [, template, instance, suffix] = /^([^@]+@)([^@]+)(\.[^.]+)$/.exec(name) ?? []
  if (template === undefined || !isEnabled) return `${verb} ${name}`
  return `${verb} ${template}${suffix} ${instance}`
}
